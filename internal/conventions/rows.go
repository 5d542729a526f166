package conventions

// Rows says how the rows of a mapping have matched a trace.
type Rows struct {
	List []Row // in the order of the mapping

	// IsDraft says that the mapping has guessed rows as comments, which nobody has looked at. Their lines may show a fault.
	IsDraft bool

	CountsFromZero bool // the first entry has index 0

	// Earlier has, by the index of a group, that of the group which the last BeginRun has ended. Its servers may still print.
	Earlier map[uint32]uint32

	HasRuns bool              // a row BeginRun or the headings of a test runner divide the log
	Mixed   map[uint32]string // by the index of a group: how its lines may be those of several runs, and how to avoid that

	Misses []Miss // one for each row, and then for each template of every
	Crash  Crash
}

// Miss is the first line that nearly matches a row, as long as no line matches that row.
type Miss struct {
	Ref  uint64 // of the line; 0 if there is none
	Line string
	Word string // where the line parts from the row
	Text string // says so
	Row  string // "the row on line 3 of the mapping"

	Regroups bool // the row decides which lines are compared at all, as BeginRun does
	IsRight  bool // it is one of every, and has matched a line
}

// Crash is the first line that reports a panic or an uncaught exception.
type Crash struct {
	Ref  uint64 // 0 if there is none
	Text string

	MayBeAssertion bool // a test that merely fails prints such a line too
	IsLast         bool // no step follows some crash, so the run was cut short
}

// Row is one row of a mapping.
type Row struct {
	Step   string // its name
	Line   int    // in the mapping file
	Remark string // what is not checked of its holes, as a whole clause; usually empty
	Fitted bool   // by some line

	Shows Topics `state:"-"` // it follows from the mapping
}

// Topics is a set of things that a row shows, such as votes or commits. Package rows has its bits.
type Topics uint16

// Has reports whether the set has any of some topics.
func (t Topics) Has(some Topics) bool { return t&some != 0 }

// Shown returns the topics of all rows, and those of the rows that some line has fitted. Only the programs of users call it.
func (r *Rows) Shown() (stated, fitted Topics) {
	for _, row := range r.List {
		stated |= row.Shows
		if row.Fitted {
			fitted |= row.Shows
		}
	}
	return stated, fitted
}

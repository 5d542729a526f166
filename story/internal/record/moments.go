package record

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Package story exports the types of this file as they are. So what only the later parts need of them is a function, and no method.

// CompareLines orders two lines as they were read. No line at all comes first.
func CompareLines(a, b spec.Ref, backwards bool) int {
	if backwards && a != 0 && b != 0 {
		a, b = b, a
	}
	return cmp.Compare(a, b)
}

// Place is where a line is, and when it was written.
type Place struct {
	Event uint64   // counted from 0 in the order in which the lines were replayed
	Ref   spec.Ref // 0: there is no such line
	Time  int64    // nanoseconds since 1970 by the writer's clock; 0 if the line has no time
}

// Known reports whether there is such a line.
func (p Place) Known() bool { return p.Ref != 0 }

// Lane is one server.
type Lane struct {
	ID    spec.ID
	Turns []Turn // changes only

	last       Place // its last line that was replayed
	role       spec.Role
	term       uint64
	lines      uint64 // how many of its lines were replayed
	spoke      bool   // it wrote a line with only a note
	led        *Reign // its last reign; nil if it has not led
	ended      uint64 // the value of lines when that reign ended
	held       heldTerm
	started    spec.Ref // its last start
	heard      note     // its last note, which may explain why it steps down
	campaigned spec.Ref // the last line in which it became candidate or leader
	proposes   bool     // it has said that it campaigns, in a line that shows no role, and has taken none since
	won        Place    // the line in which it was elected, until a later line shows the term
	voters     spec.Set // of a KRaft quorum, by the last record that its running process has read
}

// Turn is a change of a server's role or term.
type Turn struct {
	Place
	Role spec.Role // UnknownRole: it has stopped
	Term uint64
}

// add appends a turn. Some lines have only whole seconds, and must not be sorted before an earlier line of the same second.
func (l *Lane) add(t Turn) {
	if n := len(l.Turns); n > 0 && t.Time != 0 {
		before := l.Turns[n-1]
		if t.Ref > before.Ref && t.Time == before.Time-before.Time%int64(limit.Second) {
			t.Time = before.Time
		}
	}
	l.Turns = append(l.Turns, t)
}

// Reign is the leadership of one term.
type Reign struct {
	Leader spec.ID
	Term   uint64
	Seen   Place // the first line that shows it, in any server's log
	Own    Place // the first line of the leader that shows it
	Won    Place // the line of the leader that says that it was elected

	End   End
	Until Place   // the first line of the leader that shows it to be over
	By    spec.ID // HandedOver: to whom; Deposed: who was in a later term; Nil if unknown
	noted bool    // a line says why it ended, and so there is a moment
}

// End is how a leadership ended, as the lines of the leader say.
type End uint8

// The ends.
const (
	NotSeen     End = iota // no line says that it has
	SteppedDown            // it follows in the same term
	NoQuorum               // it heard from no majority
	Resigned               // it gave the leadership up by itself
	HandedOver             // it was asked to hand over, and did
	Deposed                // it learned of a later term
	Started                // it restarted
	Stopped                // its process ended; a step Stop does not say whether it crashed
)

// Kind classifies a [Moment].
type Kind uint8

// The kinds of moments.
const (
	Election Kind = iota // Server campaigns in Term, and wins or not
	Leads                // Server leads Term; the lines do not show its election
	Over                 // Server stops leading: End, and By
	Start                // Server starts; Again if it has lines before
	Stop                 // Server stops
	Refused              // Server is refused votes by With, for Reason
	Snapshot             // Server replaces its log by a snapshot up to Index
	Remark               // the test did something: Text
	Troubled             // Server reports trouble: Complaint; With are the other servers involved
)

// Moment is one event of the story, and one row of the timeline.
type Moment struct {
	Place
	Kind   Kind
	Server spec.ID
	With   []spec.ID // Start and Stop: others that did the same right after; Refused: by whom
	Again  bool      // Start: it has run before, as earlier lines show; Election: it has won this term before
	Empty  bool      // Start: its log is empty, as the line says
	Reason spec.NoteKind
	End    End
	By     spec.ID // Over: who was in a later term, or to whom; Refused: who led
	Term   uint64
	Index  uint64
	Ends   Ends // only for Refused
	Text   string

	Complaint *Complaint // only for Troubled

	Last   Place        // if several servers did it: the place of the last one
	States []spec.State // by server ID, after the line; only if [Watch.Detailed]

	// Only for an Election. Its Place is where it was won, or else where it began.
	Won      bool
	Rival    bool // it leads a term in which another server leads
	Transfer bool // it was asked to campaign by the leader
	Votes    []Vote
	Reign    *Reign // Won, Leads and Over
}

// Vote is the answer of one server to a candidate.
type Vote struct {
	Of      spec.ID
	Granted bool
	Reason  spec.NoteKind // why it refused; NoNote if unknown
	Ends    Ends          // if the reason is the log
	Ref     spec.Ref
}

// Ends are the ends of two logs, as a refused vote shows them: their last terms, or else their last
// indexes. Both are 0 if unknown.
type Ends struct {
	Has, Of uint64 // of the candidate, and of the voter
	ByTerm  bool
}

// Begun returns the line that shows best when a leadership began.
func Begun(r *Reign) Place {
	if r.Won.Known() {
		return r.Won
	}
	return r.Seen
}

// LastRole returns the last role and term of a server, and whether its last note says that it shuts down.
func LastRole(l *Lane) (role spec.Role, term uint64, toldToStop bool) {
	return l.role, l.term, l.heard.Kind == spec.ShutsDown
}

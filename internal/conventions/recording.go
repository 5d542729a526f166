package conventions

// Recording says how the lines of one Raft group in our own format were read.
type Recording struct {
	HasCalls   bool // some lines are calls, or what a test adds to those
	EveryCall  bool // their header promises that none is missing
	CallsApart bool // each server has its own file of calls
	// CallsBeside: the calls have other files than the states, so only their folder suggests that both are of one run.
	CallsBeside bool

	Keys    []string // of the states, such as "term" or "voted_for = votedFor"
	Ignored []string // those that no rule looks at
}

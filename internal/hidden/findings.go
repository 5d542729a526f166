package hidden

// These values of the field About say what kind of finding or mistake it is.
const (
	ImpossibleLog    = "impossible log"     // a state has a log that no leader can have had
	MinorityOfCopies = "minority of copies" // a leader's own matchIndex does not justify its commit
	MinorityOfVotes  = "minority of votes"  // a winner's own votesGranted does not justify its win
)

// AloneMark says that a piece of advice is printed by itself, without the list of bugs that it is about.
type AloneMark struct{ standsAlone bool }

func (m *AloneMark) alone() *AloneMark { return m }

type advice interface{ alone() *AloneMark }

// SetStandsAlone sets the [AloneMark] of some advice.
func SetStandsAlone(a advice) { a.alone().standsAlone = true }

// StandsAlone returns the [AloneMark] of some advice.
func StandsAlone(a advice) bool { return a.alone().standsAlone }

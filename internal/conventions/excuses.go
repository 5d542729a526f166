package conventions

import "slices"

// Excuse is a line that has reached the machine as a legal step, because the program may have some habit. Unlike a [Doubt], it does not
// prevent a pass. It becomes a finding if a later line shows that the program lacks the habit.
type Excuse struct {
	Doubt // Why says what the server has done, as a finding would

	Step   ExcusedStep
	Server uint16 // a spec.ID
	Term   uint64
	Text   []byte // of the line

	Refutation string // what the later line shows; empty until there is one
}

// ExcusedStep is what the line of an [Excuse] shows.
type ExcusedStep uint8

// The steps that a habit may explain.
const (
	UnwrittenEntry ExcusedStep = iota // an acknowledgement beside a log without its entry
	RivalVote                         // a candidate's vote for another
	KeptRole                          // a restart as leader
	UnwrittenCopy                     // a follower's write beside a log without its entry
	UnprovenCommit                    // a commit that needs a yes without an index
	KeptLead                          // a Resign that shows a leader
	StaleVote                         // a vote for a candidate whose last line has an older log
	UnshownVotes                      // a win whose voters may have logged before they voted
	UncausedTerm                      // a term whose election may have a late line
	UnaskedVote                       // likewise for a vote
	NeedlessCut                       // a truncation without a conflict, whose entries may be written again
)

// HasExcuse reports whether a habit explains some line already.
func HasExcuse(r *Recording, about string) bool {
	return slices.ContainsFunc(r.excuses, func(e Excuse) bool { return e.About == about })
}

// AddExcuse remembers a line until [Refute] is called for its habit. It replaces an earlier line with that habit.
func AddExcuse(r *Recording, e Excuse) {
	r.excuses = append(slices.DeleteFunc(r.excuses, func(old Excuse) bool { return old.About == e.About }), e)
}

// Refute says how the current line disproves a habit. The finding for the excused line takes the place of any doubt about it.
func Refute(r *Recording, about, refutation string) {
	i := slices.IndexFunc(r.excuses, func(e Excuse) bool { return e.About == about })
	if i < 0 {
		return
	}
	refuted := r.excuses[i]
	refuted.Refutation = refutation
	r.refuted, r.hasRefuted = append(r.refuted, refuted), true
	r.excuses = slices.DeleteFunc(r.excuses, func(e Excuse) bool { return e.Line == refuted.Line }) // a line may need several
	r.doubts = slices.DeleteFunc(r.doubts, func(d Doubt) bool { return d.Line == refuted.Line })
}

// HasRefuted reports whether a line has disproved some habit.
func HasRefuted(r *Recording) bool { return r.hasRefuted }

// TakeRefuted returns the excuses that were refuted since its last call.
func TakeRefuted(r *Recording) (refuted []Excuse) {
	refuted, r.refuted = r.refuted, nil
	return refuted
}

// ShownInTime is the text of the guess about handlers that hide their requests.
const ShownInTime = "each vote and each copy is shown in time, although the handlers log before their steps"

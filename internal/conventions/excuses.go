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
)

// HasExcuse reports whether a habit explains some line already.
func HasExcuse(r *Recording, about string) bool {
	return slices.ContainsFunc(r.excuses, func(e Excuse) bool { return e.About == about })
}

// AddExcuse remembers a line until [Refute] is called for its habit.
func AddExcuse(r *Recording, e Excuse) { r.excuses = append(r.excuses, e) }

// Refute says how the current line disproves a habit. The finding for its excuse takes the place of the doubt about it.
func Refute(r *Recording, about, refutation string) {
	if i := slices.IndexFunc(r.excuses, func(e Excuse) bool { return e.About == about }); i >= 0 {
		r.excuses[i].Refutation = refutation
		r.refuted = append(r.refuted, r.excuses[i])
		r.excuses = slices.Delete(r.excuses, i, i+1)
		Settle(r, about)
	}
}

// TakeRefuted returns the excuses that were refuted since its last call.
func TakeRefuted(r *Recording) (refuted []Excuse) {
	refuted, r.refuted = r.refuted, nil
	return refuted
}

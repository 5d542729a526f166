package spec

// This file defines what the reference machines of Raft, of KRaft and of a user's specification have in common.

// Protocol is a reference machine, such as Raft's or KRaft's. It writes facts and breaches into a [Book].
type Protocol interface {
	// Replay replays one action. [Book.Step] calls it.
	Replay(a *Action)

	// Lose says that lines were lost. The state of every server becomes unknown; facts remain.
	Lose()

	// Decided returns how often a rule was decided; ok is false if the protocol
	// does not have that rule.
	Decided(r *Rule) (t Tally, ok bool)

	// Doubt returns why the trace may not conform although no breach was found, or the zero Doubt.
	Doubt() Doubt

	// State returns the state of a server after the last action. Has says which values are known.
	State(server ID) State

	// StepName names the step that an action is.
	StepName(a *Action) string

	// Before writes what was known of a server before the current action; empty if
	// nothing was.
	Before(server ID) string

	// Behind adds to a breach the lines that last set field f of its server.
	Behind(b *Breach, f Field)
}

// Tally counts how often a rule could be decided.
type Tally struct{ Verified, Assumed, Broken uint64 }

// Doubt says that something which matters is unknown.
type Doubt struct {
	Ref Ref    // since this line; zero if there is no doubt
	Why string // what is unknown; may be empty

	// Unfinished lists the invariants that took too long to check completely. If there is one, the trace does not conform.
	Unfinished []string

	// Undecided lists the invariants whose value was unknown after some step. They too prevent a pass.
	Undecided []string

	// LearnedSets lists the constants that were learned from the log. The invariants were checked only for the members that it shows.
	LearnedSets []string `state:"-"`
}

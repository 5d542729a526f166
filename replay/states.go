package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/ownlog/conventions"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/replay/internal/replies"
	"github.com/tracecheck/tracecheck/spec"
)

// A recording may have both the states of the servers and their calls. The machine replays the states, and the message check judges
// the calls, which lack the order that the machine needs. This file joins the two in one trial, so that a fault counts once.

// recordedStates is the part of a trial for a recording of states.
type recordedStates struct {
	besideCalls bool                // the group has steps for the machine, and calls too
	replicas    *reading            // compares the "applied" lines among those calls; nil unless besideCalls
	replies     *replies.Comparison // nil unless the states are those of a whole run
	announced   spec.Set            // the servers whose next restart has had a line among the calls
	faults      []fault             // the latest; at most maxFaults

	hasLostLine bool     // the run is no longer whole
	changedAt   spec.Ref // the first state with other voters than the header; 0 if there is none
	hiddenKept  evidence // what some restart did not show

}

// fault is a finding, as far as the states and the calls can both show it.
type fault struct {
	rule     *spec.Rule
	server   spec.ID
	term     uint64
	isOpen   bool
	isOfCall bool
}

const maxFaults = 1 << 10

// hasCalls reports whether the message check judges calls, alone or beside the machine.
func (t *trial) hasCalls() bool { return t.calls || t.besideCalls && t.messageCheck.HasMessages() }

// beginCalls prepares a trial for its first call.
func (t *trial) beginCalls() {
	t.messageCheck = msgcheck.New(t.group)
	if t.calls = t.shown.kinds == 0; t.calls {
		t.others = nil
		return
	}
	t.besideCalls, t.replicas = true, new(newReading(t.group, spec.NothingMissing))
	if t.changedAt != 0 {
		t.messageCheck.VotersChange(t.changedAt)
	}
}

// beginSteps prepares a trial that has had only calls for its first step.
func (t *trial) beginSteps(o *Options) {
	t.calls, t.besideCalls, t.replicas = false, true, new(t.first)
	t.openReadings(o)
}

// beforeState runs before the machine gets a step of a recording of states.
func (c *Checker) beforeState(t *trial, a *spec.Action) {
	g := t.group
	if c.gaps > 0 && !t.hasLostLine {
		t.hasLostLine = true
		a.Flags |= spec.LinesLost
	}
	if t.replies == nil && g.WholeRun {
		t.replies = new(replies.Comparison)
		for id := range g.Servers() { // events have come first, or an earlier release has read that far
			t.replies.From(spec.ID(id+1), t.first.MaxTerm)
		}
	}
	t.countSinceRestart(a)
	if a.Kind == spec.Restart && t.besideCalls && !t.announced.Has(a.Server) {
		t.counter().Call(a, &spec.Call{Restart: true})
		t.messageCheck.Restart(a)
	}
	if a.Kind == spec.Restart {
		t.announced.Remove(a.Server)
	}
	if a.After.Config != 0 && a.After.Config != g.Voters && t.changedAt == 0 {
		t.changedAt = a.Ref
		if t.besideCalls {
			t.messageCheck.VotersChange(a.Ref)
		}
	}
}

// compareState gives a replayed state to the comparison with the replies.
func (c *Checker) compareState(t *trial, a *spec.Action) {
	t.replies.State(a, t.first.Book)
	c.listReplies(t)
}

// compareReplies counts the replies of the last calls towards the majorities of the states, and compares them with those.
func (c *Checker) compareReplies(t *trial) {
	for _, r := range t.messageCheck.Agreements() {
		if t.replies == nil || c.gaps > 0 {
			break
		}
		if !r.IsHeartbeat {
			reply := spec.Message{Type: spec.AppendEntriesResponse, From: r.From, To: r.To, Term: r.Term, Match: r.Match}
			if r.IsVote {
				reply.Type = spec.RequestVoteResponse
			}
			t.first.Step(&spec.Action{Kind: spec.Receive, Group: t.index, Server: r.To, Ref: r.Ref, Message: reply, Own: countedReply})
		}
		t.replies.Reply(r, t.first.Book)
		c.listReplies(t)
	}
}

// countedReply marks the action that tells the machine of a reply.
var countedReply = &spec.Call{}

func (c *Checker) listReplies(t *trial) {
	for _, found := range t.replies.Take() {
		if c.gaps == 0 { // otherwise the state may be among the lost lines
			c.listMessageFinding(t, &found)
		}
	}
}

// isRepeated remembers a finding, and reports whether the other kind of line has shown the same fault, with at least its certainty.
func (t *trial) isRepeated(f *Finding, isOfCall bool) bool {
	const ofVotes = ruletopic.SingleVote | ruletopic.KeptVotes
	isSame := func(known fault) bool {
		isSameRule := known.rule == f.Rule || known.rule.Topics.HasAny(ofVotes) && f.Rule.Topics.HasAny(ofVotes)
		isSamePlace := known.term == f.Term && (known.server == f.Server || f.Rule.Invariant() && !f.Rule.Topics.HasAny(ofVotes))
		isSecondVote := isOfCall && f.Rule == spec.OneVotePerTerm // both an earlier reply and a state may contradict it
		isNoWeaker := !known.isOpen || f.Open
		return isSameRule && isSamePlace && isNoWeaker && (known.isOfCall != isOfCall || isSecondVote)
	}
	if slices.ContainsFunc(t.faults, isSame) {
		return true
	}
	if now := (fault{f.Rule, f.Server, f.Term, f.Open, isOfCall}); !slices.Contains(t.faults, now) {
		t.faults = append(t.faults[max(0, len(t.faults)+1-maxFaults):], now)
	}
	return false
}

// silentVoters returns the voters of the header that have no line in a whole run of states, and the other servers that have some.
func (t *trial) silentVoters() (silent, strangers []string) {
	g := t.group
	if !g.Conventions.Holds(conventions.States) || !g.WholeRun || g.Voters == 0 {
		return nil, nil
	}
	for i := range g.Servers() {
		switch id := spec.ID(i + 1); {
		case !t.lines.writer(id).acts && g.ConfigOf(g.Voters).IsVoter(id):
			silent = append(silent, g.NameOf(id))
		case t.lines.writer(id).acts && !g.Configured(id):
			strangers = append(strangers, g.NameOf(id))
		}
	}
	return silent, strangers
}

// guessesOfVoters returns the guess that the header has the right voters, if some of them have no state.
func (t *trial) guessesOfVoters() assume.List {
	silent, _ := t.silentVoters()
	if silent == nil {
		return nil
	}
	return assume.LocalGuess(assume.OwnNames, "the voters without a state have done nothing",
		"the states of "+prose.List(silent)+` are missing; write the state of each server when it starts, under its name in "voters"`)
}

// noteStates says how a recording of states was read, and asks about a header that does not fit it.
func (t *trial) noteStates(s *Summary) {
	g := t.group
	if keys := g.Recording.Keys; keys != nil {
		s.note("reading", strings.Join(keys, ", "))
	}
	if keys := g.Recording.Ignored; keys != nil {
		s.note("unread", "no rule looks at the keys "+strings.Join(keys, ", "))
	}
	if g.Conventions.Holds(conventions.CommitQuorum) {
		s.note("quorum", `a configuration has "commitQuorum", which is outside the proof of Raft, so no commit was checked for its majority`)
	}
	if silent, strangers := t.silentVoters(); silent != nil && strangers != nil && s.Doubt.Ref == 0 {
		s.Doubt.Ref = t.first.Ref()
		s.Doubt.Why = fmt.Sprintf(`the header names %s, and the states are of %s; write the same names under "voters" as under "server"`,
			prose.List(silent), prose.List(strangers))
	}
}

// callTally returns how often the calls have decided a rule.
func (t *trial) callTally(r *spec.Rule) spec.Tally {
	if t.replies != nil && r == spec.AckMatchesLog {
		return t.replies.Acknowledgements
	}
	if t.besideCalls && slices.Contains(rulesOfReplicas, r) {
		return t.replicas.tallies[slices.IndexFunc(invariants.All, func(inv *invariants.Invariant) bool { return &inv.Rule == r })]
	}
	return t.messageCheck.Tally(r)
}

package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/replay/internal/replies"
	"github.com/tracecheck/tracecheck/spec"
)

// A recording may have both the states of the servers and their RPCs, called calls. The machine replays the states. The message check
// (package msgcheck) judges the calls, which lack the order that the machine needs. Package replies compares each granted vote and each
// acknowledgement with the states of its sender. This file joins the three in one trial, so that a fault counts once.

// recordedStates is the part of a trial for a recording of states.
type recordedStates struct {
	besideCalls bool                // the group has steps for the machine, and calls too
	replicas    *reading            // compares the "applied" lines among those calls; nil unless besideCalls
	replies     *replies.Comparison // nil unless the states are those of a whole run
	announced   spec.Set            // the servers whose next restart has had a line among the calls
	faults      []fault             // the latest; at most maxFaults

	beginning          beginningOfRun
	isMisplaced        bool     // a state has broken a rule, and the line that allows it may have the same time
	followsRestartLine bool     `state:"-"` // of the current state
	isDeclaredComplete bool     // by the user, beside what the header says
	skipsSteps         bool     // a finding has shown the result of an election without its beginning
	hasLostLine        bool     // the run is no longer whole
	changedAt          spec.Ref // the first state with other voters than the header; 0 if there is none
	hasChanges         bool     // an entry has shown the configuration that it sets
	hiddenKept         evidence // what some restart did not show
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
	t.calls = t.shown.kinds == 0 // no step has come so far
	if t.calls {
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
	t.calls, t.besideCalls = false, true
	t.replicas = new(t.first) // that reading has seen only the "applied" lines, and goes on with them
	t.openReadings(o)
}

// beforeState runs before the machine gets a step of a recording of states.
func (c *Checker) beforeState(t *trial, a *spec.Action) {
	g := t.group
	if a.Flags&(spec.LinesLost|spec.OwnLinesLost) != 0 || c.gaps > 0 && !t.hasLostLine {
		t.hasLostLine = true
		a.Flags |= spec.LinesLost
		if t.besideCalls {
			t.messageCheck.Lose()
		}
	}
	if t.replies == nil && g.WholeRun {
		t.replies = new(replies.Comparison)
		for id := range g.Servers() { // events have come first, or an earlier release has read that far
			t.replies.From(spec.ID(id+1), t.first.MaxTerm)
		}
	}
	t.isDeclaredComplete = c.groups.Complete
	t.countSinceRestart(a)
	t.pairRestart(a)
	t.noteVoterChange(a)
}

// pairRestart makes a restart count once, whether it has a line among the calls or shows only in a state.
func (t *trial) pairRestart(a *spec.Action) {
	if a.Kind == spec.Restart && t.besideCalls && !t.announced.Has(a.Server) {
		t.counter().Call(a, &spec.Call{Restart: true})
		t.messageCheck.Restart(a)
	}
	t.followsRestartLine = a.Kind == spec.Restart && t.announced.Has(a.Server)
	if a.Kind == spec.Restart {
		t.announced.Remove(a.Server)
	}
}

// noteVoterChange notes the first state with other voters than the header. It also tells the message check.
func (t *trial) noteVoterChange(a *spec.Action) {
	t.hasChanges = t.hasChanges || slices.ContainsFunc(a.Entries, func(e spec.Entry) bool { return e.Config != 0 })
	if t.changedAt == 0 && hasOtherVoters(t.group, a.After.Config) {
		t.changedAt = a.Ref
		if t.besideCalls {
			t.messageCheck.VotersChange(a.Ref)
		}
	}
}

func hasOtherVoters(g *spec.Group, c spec.ConfigID) bool {
	return c != 0 && g.Voters != 0 && !slices.Equal(g.ConfigOf(c).Quorums, g.ConfigOf(g.Voters).Quorums)
}

// compareState gives a replayed state to the comparison with the replies.
func (c *Checker) compareState(t *trial, a *spec.Action) {
	t.replies.State(a, t.first.Book)
	c.listReplies(t)
}

// compareReplies counts the replies of the last calls towards the majorities of the states, and compares each with its sender's states.
// flags are those of the current line.
func (c *Checker) compareReplies(t *trial, flags spec.ActionFlags) {
	for _, r := range t.messageCheck.Agreements() {
		if t.replies == nil || c.gaps > 0 || t.hasLostLine { // the comparison needs every state
			break
		}
		if r.IsRequest {
			c.judgeSender(t, &r, flags)
			continue
		}
		isPreVote := t.hasOneOrder() && t.replies.TakesForPreVote(&r)
		if !r.IsHeartbeat && !isPreVote {
			reply := spec.Message{Type: spec.AppendEntriesResponse, From: r.From, To: r.To, Term: r.Term, Match: r.Match}
			if r.IsVote {
				reply.Type = spec.RequestVoteResponse
			}
			t.first.Step(&spec.Action{Kind: spec.Receive, Group: t.index, Server: r.To, Ref: r.Ref, Message: reply, Own: besideStates})
			t.core.reply(&r)
		}
		t.replies.Reply(r, t.first.Book)
		c.listReplies(t)
	}
}

// besideStates marks the action that tells the machine of a call.
var besideStates = &spec.Call{}

// hasOneOrder reports whether the states and the calls are read in the order in which they were written.
func (t *trial) hasOneOrder() bool { return !t.group.Apart && !t.group.Recording.CallsBeside }

// judgeSender compares the first request of a supposed leader with the states so far. flags are those of its line.
func (c *Checker) judgeSender(t *trial, r *msgcheck.Agreement, flags spec.ActionFlags) {
	if !t.hasOneOrder() {
		return
	}
	request := spec.Message{Type: spec.AppendEntriesRequest, Has: spec.MsgTerm, From: r.From, To: r.To, Term: r.Term}
	a := &spec.Action{Kind: spec.Send, Flags: flags, Group: t.index, Server: r.From, Ref: r.Ref, Message: request, Own: besideStates}
	t.first.Step(a)
	t.first.observe()
	t.found = t.found[:0]
	for _, b := range t.first.Breaches {
		t.found = append(t.found, verdictOf{Breach: b, strength: ifMessages})
	}
	c.judge(t, a)
}

// placeCallFindings moves each finding about a call before those about later lines. Calls are judged late, since they may be
// written in any order.
func (c *Checker) placeCallFindings() {
	for i, f := range c.findings {
		if !f.isOfCall {
			continue
		}
		t := c.trials[f.Group]
		isOneFile := t.hasOneOrder() && !t.group.Conventions.Holds(conventions.InOrder)
		at := slices.IndexFunc(c.findings[:i], func(other *Finding) bool {
			isLater := other.Term > f.Term // the positions in two files cannot be compared
			if isOneFile {
				isLater = other.Ref > f.Ref
			}
			return other.Group == f.Group && isLater
		})
		if at >= 0 {
			copy(c.findings[at+1:], c.findings[at:i])
			c.findings[at] = f
			f.After = slices.ContainsFunc(c.findings[:at], func(other *Finding) bool { return other.Group == f.Group && other.Server == f.Server })
		}
	}
}

func (c *Checker) listReplies(t *trial) {
	for _, found := range t.replies.Take() {
		if c.gaps == 0 && !t.hasLostLine { // otherwise the state may be among the lost lines
			c.listMessageFinding(t, &found)
		}
	}
}

// detectRepeat remembers a finding, and reports whether the other kind of line has shown the same fault, with at least its certainty.
func (t *trial) detectRepeat(f *Finding, isOfCall bool) (isRepeat bool) {
	const ofVotes = ruletopic.SingleVote | ruletopic.KeptVotes
	isSame := func(known fault) bool {
		isSameRule := known.rule == f.Rule || known.rule.Topics.HasAny(ofVotes) && f.Rule.Topics.HasAny(ofVotes)
		mayBlameAnyServer := f.Rule.Invariant() && !f.Rule.Topics.HasAny(ofVotes) // as with two leaders of one term
		isSamePlace := known.term == f.Term && (known.server == f.Server || mayBlameAnyServer)
		isSecondVote := isOfCall && f.Rule == spec.OneVotePerTerm // both an earlier reply and a state may contradict it
		isNoWeaker := !known.isOpen || f.Open
		isOtherEvidence := known.isOfCall != isOfCall || isSecondVote
		isSameFault := isSameRule && isSamePlace
		return isSameFault && isNoWeaker && isOtherEvidence
	}
	if slices.ContainsFunc(t.faults, isSame) {
		return true
	}
	if now := (fault{f.Rule, f.Server, f.Term, f.Open, isOfCall}); !slices.Contains(t.faults, now) {
		t.faults = append(t.faults[max(0, len(t.faults)+1-maxFaults):], now)
	}
	return false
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

// comparesEachReply reports whether each accepted request was compared with the states. No state shows an accepted heartbeat.
func (t *trial) comparesEachReply() bool {
	return t.replies != nil && t.replies.Acknowledgements.Verified > 0 && t.replies.Acknowledgements.Assumed == 0
}

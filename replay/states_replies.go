package replay

import (
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/spec"
)

// This file compares recorded RPCs with the states of their senders. A reply that grants a vote or accepts entries must agree with some
// state of its server, and whoever sends entries must have a state in which it leads. Package replies remembers the states for that.

// besideStates is the [spec.Action.Own] of an action that only tells the machine of a call, and so is no step of a server.
var besideStates = &spec.Call{}

// hasOneOrder reports whether the states and the calls are read in the order in which they were written.
func (t *trial) hasOneOrder() bool { return !t.group.Apart && !t.group.Recording.CallsBeside }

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
		if r.IsRequest { // the list also has the first request of each leader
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
			t.core.reply(&r) // Core.tla counts it too
		}
		t.replies.Reply(r, t.first.Book)
		c.listReplies(t)
	}
}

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
		t.found = append(t.found, verdictOf{Breach: b, strength: ifMessages}) // the other readings get no calls
	}
	c.judge(t, a)
}

func (c *Checker) listReplies(t *trial) {
	for _, found := range t.replies.Take() {
		if c.gaps == 0 && !t.hasLostLine { // otherwise the state may be among the lost lines
			t.doubtByLines(&found)
			c.listMessageFinding(t, &found)
		}
	}
}

// comparesEachReply reports whether each accepted request was compared with the states. No state shows an accepted heartbeat.
func (t *trial) comparesEachReply() bool {
	return t.replies != nil && t.replies.Acknowledgements.Verified > 0 && t.replies.Acknowledgements.Assumed == 0
}

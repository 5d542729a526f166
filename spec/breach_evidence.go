package spec

import (
	"cmp"
	"sort"
	"strings"

	"github.com/tracecheck/tracecheck/internal/hidden"
)

// This file collects the evidence of a breach: the earlier lines that prove it, together with the current one.

// NewBreach begins a breach of an invariant at the current line. The fact may be about a server other than the one
// that acts.
func (m *Book) NewBreach(r *Rule, server ID) *Breach {
	return &Breach{
		Rule: r, Group: m.Group.Index, Server: server, Ref: m.ref,
		Step: m.StepName(m.action), Before: m.Before(server),
	}
}

// NewBreachAt begins a breach that happened at an earlier line and is only detected now. It omits the state before
// that line.
func (m *Book) NewBreachAt(ref Ref, r *Rule, server ID) *Breach {
	return &Breach{Rule: r, Group: m.Group.Index, Server: server, Ref: ref}
}

// Because adds an earlier line to the evidence of a breach.
func (m *Book) Because(b *Breach, ref Ref, server ID, what string) {
	if ref != 0 && ref != m.ref {
		b.Why = append(b.Why, Evidence{Ref: ref, Server: m.Name(server), What: what})
	}
}

// because adds the line that set a bound, and the value that it set.
func (m *Book) because(b *Breach, by Mark, value string) {
	if by.Ref == 0 || by.Ref == m.ref {
		return
	}
	e := Evidence{Ref: by.Ref, Server: m.Name(by.server()), Sends: by.kind() != Receive, What: by.words(), Change: value}
	if by.peer() != Nil {
		e.Peer = m.Name(by.peer())
	}
	b.Why = append(b.Why, e)
}

const inferredRestart = "seems to restart"

// becauseRestart adds the last restart of s.
func (m *Book) becauseRestart(b *Breach, s *server) {
	what := deeds[Restart]
	if s.lines.isStartInferred {
		what = inferredRestart
	}
	m.Because(b, s.lines.start, s.id, what)
}

// BecauseLeader adds the line that showed who leads a term.
func (m *Book) BecauseLeader(b *Breach, term uint64) {
	if r := m.Lineage.Run(m.Lineage.Find(term)); r.Leader != Nil {
		m.Because(b, r.Ref, r.Leader, sprintf("leads term %d", term))
	}
}

// BecauseOf adds the lines that set variables of the server that b is about.
func (m *Book) BecauseOf(b *Breach, variables ...Field) {
	for _, f := range variables {
		m.Behind(b, f)
	}
}

// Finish sorts the evidence by line, removes repeats and appends the current line.
func (m *Book) Finish(b *Breach, what string) *Breach {
	sort.SliceStable(b.Why, func(i, j int) bool { return b.Why[i].Ref < b.Why[j].Ref })
	kept := b.Why[:0]
	for _, e := range b.Why {
		if n := len(kept); n > 0 && kept[n-1].Ref == e.Ref && kept[n-1].Server == e.Server { // one line has set several values
			if last := &kept[n-1]; e.Change != "" && !strings.Contains(last.Change, e.Change) {
				last.Change = joinChanges(last.Change, e.Change)
			}
			continue
		}
		kept = append(kept, e)
	}
	a := m.action
	if hidden.BasisOf(a) == hidden.ResetCommit {
		b.Message += " (no line states this restart; it is inferred from commitIndex 0)"
	}
	e := Evidence{Ref: m.ref, Server: m.Name(a.Server), What: what}
	if peer := a.peer(); peer != Nil {
		e.Peer = m.Name(peer)
		e.Sends = a.Kind != Receive
	}
	b.Why = append(kept, e)
	if m.Group.Epochs {
		b.sayEpochs()
	}
	return b
}

// joinChanges lists what one line shows. The second text replaces the first if it only says more about it.
func joinChanges(first, second string) string {
	if first == "" || strings.HasPrefix(second, first+",") {
		return second
	}
	return first + ", " + second
}

var kafkasWords = strings.NewReplacer(" a term", " an epoch", " term", " epoch", " commit index", " high watermark")

// sayEpochs puts a breach of Raft into Kafka's words.
func (b *Breach) sayEpochs() {
	texts := []*string{&b.Message, &b.Step, &b.Before, &b.Allowed, &b.Help}
	for i := range b.Why {
		texts = append(texts, &b.Why[i].What, &b.Why[i].Change)
	}
	for _, text := range texts {
		*text = kafkasWords.Replace(" " + *text)[1:] // the space lets the first word match
	}
}

// sent and received are what a server does with each type of message, in plain words.
var sent = [NumMessageTypes]string{
	"sends", "asks for a vote", "answers a vote request", "asks for a pre-vote", "answers a pre-vote request",
	"sends entries", "answers its leader", "sends a heartbeat", "answers a heartbeat",
	"sends a snapshot", "answers a snapshot", "asks to campaign",
}

var received = [NumMessageTypes]string{
	"receives a message", "is asked for its vote", "receives a vote", "is asked for a pre-vote", "receives a pre-vote",
	"receives entries", "receives an acknowledgement", "receives a heartbeat", "receives the answer to a heartbeat",
	"receives a snapshot", "receives the answer to a snapshot", "is asked to campaign",
}

// deeds describes the other kinds of actions, where the specification's name is less clear.
var deeds = [NumKinds]string{
	Observe: "shows", Restart: "restarts", Timeout: "becomes candidate", BecomeLeader: "becomes leader", BecomeFollower: "becomes follower",
}

// Does says in plain words what a server does: "asks for a vote".
func (a *Action) Does() string { return deedOf(a).words() }

func (d deed) words() string {
	switch d.basis() {
	case hidden.KnownLeader:
		return "learns who leads"
	case hidden.ResetCommit:
		return inferredRestart
	}
	switch d.kind() {
	case Send:
		return sent[d.message()]
	case Receive:
		return received[d.message()]
	}
	return cmp.Or(deeds[d.kind()], d.kind().String())
}

package replay

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file has the hooks of the replay for KRaft, the quorum of Kafka's controllers, which has its own reference machine in package
// kraft. It also takes the second opinion that the TLA+ module KRaft.tla gives on such a trace, if the user asks for one.

// explain lets KRaft's machine put the breach of an invariant into Kafka's words. It returns false if that was already reported.
func (r *reading) explain(b *spec.Breach) bool {
	m, isKRaft := r.Protocol.(*kraft.Machine)
	return !isKRaft || m.Explain(b)
}

// endQuorum judges what KRaft's machine has kept for the end of the input.
func (c *Checker) endQuorum(t *trial) {
	if _, isKRaft := t.first.Protocol.(*kraft.Machine); !isKRaft || t.first.Ref() == 0 { // Ref is 0 before the first step
		return
	}
	// Two artificial steps end the input. The first passes the last facts to the invariants, and the second reports what is left.
	const anyServer = 1
	for _, kind := range []kraft.Kind{kraft.InputEnds, kraft.InputJudged} {
		a := &spec.Action{Group: t.index, Server: anyServer, Ref: t.first.Ref(), Own: &kraft.Action{Kind: kind}}
		t.first.Step(a)
		t.first.observe()
		t.compareReadings(a)
		c.judge(t, a)
	}
}

// Census returns the state of Kafka's brokers and partitions, or nil if the lines do not show that.
func (c *Checker) Census() *metadata.Census {
	for _, t := range c.trials {
		if t == nil {
			continue
		}
		if m, isKRaft := t.first.Protocol.(*kraft.Machine); isKRaft && m.Census() != nil {
			return m.Census()
		}
	}
	return nil
}

// noteDropped names the records that a disk has and the latest leader lacks.
func (t *trial) noteDropped(s *Summary) {
	if m, isKRaft := t.first.Protocol.(*kraft.Machine); isKRaft {
		for _, text := range m.Dropped() {
			s.Notes = append(s.Notes, Note{Topic: "dropped", Text: text})
		}
	}
}

// coverOutdated lists the rules that are newer than the saved state of a quorum, and need more than it holds.
func (t *trial) coverOutdated(s *Summary) {
	m, isKRaft := t.first.Protocol.(*kraft.Machine)
	if !isKRaft || m.Unchecked() == nil {
		return
	}
	var ids []string
	for _, r := range m.Unchecked() {
		ids = append(ids, r.ID)
	}
	s.Cover(Aspect{
		Topic: "upgrade",
		Text:  "the rules " + strings.Join(ids, ", ") + ", since the saved state is from an earlier release",
		Needs: "a new check from the first record, with a new state",
	})
}

// coverRecords says how many metadata records were replayed, and how many were only read.
func (s *Summary) coverRecords(groups []*trial) {
	at := slices.IndexFunc(s.Coverage, func(c Coverage) bool { return c.Rule.Topics.HasAny(ruletopic.Records) && c.Verified > 0 })
	if at < 0 {
		return
	}
	replayed := s.Coverage[at].Verified // that rule is verified once for each record
	for _, t := range groups {
		m, isKRaft := t.first.Protocol.(*kraft.Machine)
		if !isKRaft {
			continue
		}
		if n, needs := m.Unjudged(); n > 0 {
			replayed -= min(replayed, n)
			s.Cover(Aspect{Topic: "decisions", Text: "the controller's decisions in " + prose.Plural(n, "metadata record"), Needs: needs})
		}
	}
	if replayed > 0 {
		s.Cover(Aspect{Topic: "records", Checked: true, Text: "the replay of " + prose.Plural(replayed, "metadata record")})
	}
}

// coverUnfetched lists the offsets that the copy of a running quorum lacks.
func (t *trial) coverUnfetched(s *Summary) {
	if m, isKRaft := t.first.Protocol.(*kraft.Machine); isKRaft && m.Unfetched() != "" {
		s.Cover(Aspect{Topic: "history", Text: m.Unfetched(), Needs: "the directory __cluster_metadata-0 of a node that still has them"})
	}
}

// Opinion is what KRaft.tla says of a whole trace.
type Opinion struct {
	Module
	Refusal *spec.Breach // of the first step that it does not allow; nil if there is none
	Doubt   spec.Doubt   // from where on it cannot follow the trace

	Inferred string // a sentence on the steps that it was given although the trace does not show them
}

// TakeOpinion adds the module's opinion to the machine's, before [Checker.Finish]. It returns the finding of a refusal, or nil.
func (c *Checker) TakeOpinion(o Opinion) *Finding {
	c.opinion = &o
	if o.Refusal == nil {
		return nil
	}
	t := c.trial(o.Refusal.Group)
	return c.refuse(t, o.Refusal, t.strongestFinding)
}

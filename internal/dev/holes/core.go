package holes

import (
	"slices"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/core"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// This file translates the trace of a random [Walk] into actions of Core.tla ("the core"), the abstract Raft whose safety is proved.
// A [Behaviour] uses it to ask whether the core allows a step. The lines show too little for that, so it also reads the [truth] behind each.

// VariantOf returns the constants of the core for a setting. That must start empty, with one set of voters.
func VariantOf(s Setting) core.Variant {
	const maxTerm = 100
	p := newCluster(s).profile
	return core.Variant{
		Servers: setValue(spec.SetOf(1, 2, 3, 4, 5)), Voters: setValue(s.Voters[0].set()), MaxTerm: maxTerm,
		AsksEarly: p.AsksBeforeVoting, MayFall: p.CommitMayFall, OnApply: p.ConfigOnApply, ByFormer: p.CountsByFormerConfig,
		SendsLate: p.SendsAfterStepDown, PastRequest: p.CommitsPastRequest, AsksItself: !p.SelfVoteOnTimeout,
	}
}

// CoreOf returns the initial state of the core for a setting.
func CoreOf(t testing.TB, s Setting) core.Refinement { return core.New(t, VariantOf(s)) }

// followFrom takes the steps of the core for the lines from an index on. If it refuses one, it returns the Ref of that line.
func (c *cluster) followFrom(r *core.Refinement, from int) (spec.Ref, error) {
	for line := from; line < len(c.lines); line++ {
		if err := c.followLine(r, line); err != nil {
			return c.lines[line].Ref, err
		}
	}
	return 0, nil
}

func (c *cluster) followLine(r *core.Refinement, line int) error {
	a, s := &c.lines[line], &c.truths[line]
	if a.Kind == spec.Receive {
		return nil
	}
	step := c.stepOf(a, s)
	if step.Appends && len(a.Entries) > 1 { // the core writes one entry at a time
		first := step
		first.After.Log = c.logValue(s.log[:len(s.log)-1])
		if err := r.Follow(first); err != nil {
			return err
		}
	}
	if err := r.Follow(step); err != nil {
		return err
	}
	return c.promise(r, a, s)
}

func (c *cluster) stepOf(a *spec.Action, s *truth) core.Step {
	step := core.Step{
		Name:    idValue(s.id),
		After:   core.Server{Term: value.Int(int64(s.term)), Log: c.logValue(s.log), Commit: c.logValue(s.committed), Role: s.role.String()},
		Crashes: a.Kind == spec.Restart, Appends: a.Kind == spec.ClientRequest || a.Kind == spec.ChangeConfiguration,
	}
	if !c.profile.CountsByFormerConfig { // only the configuration in force counts
		log := s.inForce
		for len(log) > 0 && s.configOf(log) == s.configOf(log[:len(log)-1]) {
			log = log[:len(log)-1]
		}
		step.Config = new(c.logValue(log))
	}
	if p := s.message; a.Kind == spec.Send && (p.Success || p.Type == spec.RequestVoteRequest) {
		step.Sends, step.To, step.Index, step.About = p.Type.String(), idValue(p.To), int64(p.Match), new(c.logValue(p.log))
		step.Unstored = c.ShowsWrites && s.storedTerm < s.term
	}
	return step
}

// promise takes the actions of the core for what a line commits its server to, apart from its new state: a stored term, a vote or the
// lack of one, or a commit index that it announces.
func (c *cluster) promise(r *core.Refinement, a *spec.Action, s *truth) error {
	name, p := idValue(s.id), &c.profile
	asks, isWrite := a.Message.Type == spec.RequestVoteRequest, a.Flags&spec.Durable != 0
	if isWrite || asks && p.StoresTermFirst {
		if err := r.Take("Store", name); err != nil {
			return err
		}
	}
	storesOwnVote := p.SelfVoteOnTimeout && s.role == spec.Candidate && (isWrite || asks && !p.AsksBeforeVoting && !c.ShowsWrites)
	switch {
	case a.Kind == spec.Restart && s.vote == spec.Nil:
		return r.Take("HasNoVote", name)
	case isWrite && s.message != nil && s.message.Success && s.message.Type == spec.RequestVoteResponse:
		return r.Take("Vote", name, idValue(s.vote), c.logValue(s.message.log))
	case storesOwnVote:
		return r.Take("Vote", name, name, c.logValue(s.log))
	case a.Message.Type == spec.AppendEntriesRequest:
		return r.Take("Tell", name, value.Int(int64(a.Message.Term)), c.logValue(s.message.committed))
	}
	return nil
}

// logValue returns a log as Logs.tla has it, where the old voters of a joint configuration come first.
func (c *cluster) logValue(log []spec.Entry) value.Value {
	var entries []value.Value
	for _, e := range log {
		var sets []value.Value
		if e.Config != 0 {
			for _, voters := range slices.Backward(c.group.ConfigOf(e.Config).Quorums) {
				sets = append(sets, setValue(voters))
			}
		}
		entries = append(entries, value.Record([]string{"config", "term"}, []value.Value{value.Tuple(sets...), value.Int(int64(e.Term))}))
	}
	return value.Tuple(entries...)
}

func idValue(id spec.ID) value.Value { return value.Int(int64(id)) }

func setValue(s spec.Set) value.Value {
	var members []value.Value
	for _, id := range s.Members() {
		members = append(members, idValue(id))
	}
	return value.SetOf(members...)
}

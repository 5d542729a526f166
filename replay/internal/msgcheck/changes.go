package msgcheck

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file checks changes of the voters (thesis §4), in traces whose servers log each configuration that they begin to use. The
// checks hold whether a configuration counts once it is appended, or once it is applied.
//
// An entry must mean the same voters on all servers. A leader must make one small change at a time. The winner of an election must
// use a configuration from its own log, and may lag behind that log by one change at most.

var configFromLog, configOneBehind = ruleOf("M05"), ruleOf("M09")

// Configure takes a line in which a server says that it begins to use a configuration. It reports whether that is a
// change at the latest leader.
func (w *Checker) Configure(a *spec.Action, text []byte) (byLeader bool) {
	w.lines++
	w.at = sourceLine{ref: a.Ref, text: text, step: "Configuration", from: a.Server}
	if w.voters == 0 {
		w.voters = a.Before.Config
	}
	w.changes = w.changes || a.After.Config != w.voters
	s := w.server(a.Server)
	next := usedConfig{entry{int64(a.Index), a.Term, a.Ref, a.Server}, a.After.Config, s.promise.term}
	w.soleVoter = w.soleVoter || w.group.ConfigOf(next.id).Quorum(spec.SetOf(a.Server))
	isNew := w.meansSameVoters(next)
	if t := w.find(s.led); t != nil && t.leader == a.Server {
		p := t.part(a.Server)
		p.decided = max(p.decided, w.decidable(t, a.Server))
		leads := t.number == w.elected && s.restartedAt < t.ledAt
		byLeader = leads && len(s.configs) > 0 && s.configs[len(s.configs)-1].id != next.id
		if isNew && byLeader && next.term == t.number {
			w.proposes(t, s.configs[len(s.configs)-1], next)
		}
	}
	s.configs = append(s.configs, next)
	return byLeader
}

// decidable returns the highest index that a leader can have committed with its present configuration, or 0.
func (w *Checker) decidable(t *term, leader spec.ID) (index int64) {
	voters := w.electorateOf(w.configsUsed(leader, t, w.at.ref, w.at.ref))
	if len(w.server(leader).configs) == 0 {
		voters = w.electorateOf([]usedConfig{{id: w.voters}})
	}
	repliesMayFollow := w.isApart() && !w.wholeCalls
	if voters == nil || repliesMayFollow || voters.Quorum(spec.SetOf(leader)) {
		return everything
	}
	for _, p := range t.parts {
		if held := w.credit(p).index; voters.Quorum(with(w.followersWith(t, held), leader)) {
			index = max(index, held)
		}
	}
	return index
}

// meansSameVoters checks that an entry has the same voters everywhere, and reports whether it is new.
func (w *Checker) meansSameVoters(u usedConfig) (isNew bool) {
	if u.index == 0 || u.term == 0 {
		return false
	}
	i, known := slices.BinarySearchFunc(w.configs, u.entry, func(c usedConfig, e entry) int { return c.compare(e) })
	if !known {
		w.configs = slices.Insert(w.configs, i, u)
		return true
	}
	if first := w.configs[i]; w.fails(configFromLog, spec.Is(first.id == u.id)) {
		f := w.report(configFromLog, u.by, u.term, &w.at)
		f.Message = sprintf("server %s takes the voters %s from entry %s; server %s took %s from it",
			w.name(u.by), w.describe(w.group.ConfigOf(u.id)), u.entry, w.name(first.by), w.describe(w.group.ConfigOf(first.id)))
		f.Help = "a snapshot may hold other voters than those of its last entry, or a change was applied twice or not at all"
		w.becauseUses(f, first, u)
	}
	return false
}

// proposes checks a configuration that the leader of t has written, and uses before it can be committed.
func (w *Checker) proposes(t *term, old, next usedConfig) {
	decided := t.part(t.leader).decided
	if decided >= next.index || !w.hearsAcknowledgements() || w.predates(t.number) {
		return
	}
	from, to := w.group.ConfigOf(old.id), w.group.ConfigOf(next.id)
	oldIsOpen := old.term == t.number && old.index > decided
	isSingleStep := !from.Joint() && !to.Joint()
	var rule *spec.Rule
	var fault string
	switch {
	case w.fails(spec.OneChangeAtATime, spec.Is(!oldIsOpen)):
		rule, fault = spec.OneChangeAtATime, sprintf("no majority had acknowledged the previous change, entry %d", old.index)
	case w.fails(spec.SingleStepOrJoint, spec.Is(overlap(from, to))):
		rule, fault = spec.SingleStepOrJoint, "that is neither one voter more or less, nor a step of a joint consensus"
	case isSingleStep && w.fails(spec.ChangeAfterOwnCommit, spec.Is(decided > w.inherited(t))):
		rule, fault = spec.ChangeAfterOwnCommit, "no majority had acknowledged an entry of its own term"
	default:
		return
	}
	f := w.report(rule, t.leader, t.number, &w.at)
	f.ByAbsence = true
	f.Message = sprintf("leader %s of term %d changed the voters from %s to %s; %s", w.name(t.leader), t.number, w.describe(from), w.describe(to), fault)
	w.because(f, t.ledAt, t.leader, spec.Nil, "leads term %d", t.number)
	w.becauseUses(f, old, next)
}

// overlap reports whether two configurations have sets of voters that differ in one server at most.
func overlap(a, b *spec.Config) bool {
	for _, x := range a.Quorums {
		if slices.ContainsFunc(b.Quorums, func(y spec.Set) bool { return x.Len()+y.Len()-2*x.Both(y) <= 1 }) {
			return true
		}
	}
	return len(a.Quorums) == 0
}

// winsWithOwnConfig checks that a new leader has the entry of its configuration, and at most one change after it.
func (w *Checker) winsWithOwnConfig(c *claim) {
	t := c.term
	used := w.configsUsed(c.server, t, c.at.ref, c.at.ref)
	if len(used) == 0 || used[0].at == 0 || used[0].index == 0 && used[0].id != w.voters {
		return
	}
	own, l := used[0], w.logOf(t, c.server)
	if truth, against := w.has(l, own.entry); own.index > 0 && w.hasLeader(own.term) && w.fails(configFromLog, truth) {
		f := w.report(configFromLog, c.server, t.number, &c.at, spec.FieldMessageTerm)
		f.Message = sprintf("server %s leads term %d with the voters of entry %s, which is not in its log", w.name(c.server), t.number, own.entry)
		f.Help = "a server that truncates a configuration entry must return to the one before"
		w.becauseUses(f, own)
		w.becauseLacks(f, t, against)
		return
	}
	changes := []usedConfig{own}
	for _, u := range w.configs {
		if u.index <= own.index || u.term >= t.number || u.id == changes[len(changes)-1].id {
			continue
		}
		if truth, _ := w.has(l, u.entry); truth != spec.Holds {
			continue
		}
		if u.id == own.id { // it may have applied the changes up to here at once, which leaves it no other voters to print
			changes = changes[:1]
		} else {
			changes = append(changes, u)
		}
	}
	if w.fails(configOneBehind, spec.Is(len(changes) <= 2)) {
		f := w.report(configOneBehind, c.server, t.number, &c.at, spec.FieldMessageTerm)
		f.Message = sprintf("server %s won term %d with the voters of entry %d, although its log has the later changes %s and %s",
			w.name(c.server), t.number, own.index, changes[1].entry, changes[2].entry)
		f.Help = "it may " + w.orRestart(c.server, 0, f.Ref, "have lost its configuration or its commit index in a restart, or ") + "not take the voters from a snapshot, or from the entries after a truncation"
		w.becauseUses(f, changes[:3]...)
		w.because(f, c.at.ref, c.server, c.at.to, "acts as leader of term %d", t.number)
	}
}

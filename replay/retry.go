package replay

import (
	"fmt"
	"iter"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// This file tests an explanation before it is printed. It replays the trace once more, with the line that is said to be missing,
// or with the key of the profile that is said to help.

// history is the beginning of a group's trace.
type history struct {
	actions []spec.Action
	whole   bool // it has every action so far
}

// Limits for all groups together. Without a history, or beyond maxRetries, a finding names no message.
const (
	maxHistory = 1 << 16
	maxRetries = 8 // findings
	maxExcuses = 4 // messages for each
)

// remember adds an action to the history of its group.
func (c *Checker) remember(t *trial, a *spec.Action) {
	if c.remembered == maxHistory {
		t.history.whole = false
		return
	}
	if n := len(t.history.actions); n == cap(t.history.actions) { // append would grow it by a quarter, and copy it five times over
		t.history.actions = slices.Grow(t.history.actions, min(n, maxHistory-c.remembered))
	}
	c.remembered++
	kept := *a
	kept.Entries = slices.Clone(a.Entries)
	kept.Note = spec.Note{}
	t.history.actions = append(t.history.actions, kept)
}

// retry replays the actions of before, and yields the lines among those of then that break a rule after them.
func (c *Checker) retry(g *spec.Group, before, then []spec.Action) iter.Seq[spec.Ref] {
	return func(yield func(spec.Ref) bool) {
		r := newReading(g, spec.NothingMissing)
		r.Brief, r.Hidden = true, c.hiddenIDs
		for _, a := range before {
			r.Step(&a)
			r.observe()
		}
		for _, a := range then {
			r.Step(&a)
			r.observe()
			if slices.ContainsFunc(r.Breaches, func(b *spec.Breach) bool { return !c.hidden[b.Rule] }) && !yield(a.Ref) {
				return
			}
		}
	}
}

// firstOf returns the first of some lines, or 0.
func firstOf(lines iter.Seq[spec.Ref]) spec.Ref {
	for ref := range lines {
		return ref
	}
	return 0
}

// excuse returns the send of a message whose arrival makes the current line legal, or the zero Mark. It tries first the
// one that the second reading relied on, if there is one.
func (c *Checker) excuse(t *trial, relied spec.Mark) spec.Mark {
	if !t.history.whole || c.retries == maxRetries {
		return spec.Mark{}
	}
	c.retries++
	all := t.history.actions
	before := all[:len(all)-1]
	line := all[len(all)-1]
	for _, send := range unreceived(before, line.Server, relied.Ref) {
		receipt := spec.Action{Kind: spec.Receive, Group: line.Group, Server: line.Server, Ref: line.Ref - 1, Message: send.Message, Entries: send.Entries}
		receipt.Message.Has &^= spec.MsgLeaderMatch
		if firstOf(c.retry(t.group, before, []spec.Action{receipt, line})) == 0 {
			return spec.Mark{Ref: send.Ref}
		}
	}
	return spec.Mark{}
}

// unreceived returns the latest messages to a server that have no receipt. The one at first comes first.
func unreceived(actions []spec.Action, to spec.ID, first spec.Ref) (sends []*spec.Action) {
	receipts := make(map[uint64]int)
	for i := range slices.Backward(actions) {
		a := &actions[i]
		fingerprint := a.Message.Fingerprint()
		switch {
		case a.Message.To != to:
		case a.Kind == spec.Receive:
			receipts[fingerprint]++
		case a.Kind != spec.Send:
		case receipts[fingerprint] > 0:
			receipts[fingerprint]--
		case a.Ref == first:
			sends = slices.Insert(sends, 0, a)
		case len(sends) < maxExcuses:
			sends = append(sends, a)
		}
	}
	return sends
}

// variant is a profile that differs from a trace's own in one key.
type variant struct {
	profile spec.Profile
	setting string // as in a header
	givesUp string
}

// variants returns the profiles that allow more than p in one way.
func variants(p spec.Profile) (all []variant) {
	for term := p.BootstrapTerm + 1; term <= 2; term++ {
		v := variant{p, fmt.Sprintf(`"bootstrapTerm":%d`, term), fmt.Sprintf("a log may have entries up to term %d that no leader wrote", term)}
		v.profile.BootstrapTerm = term
		all = append(all, v)
	}
	for _, key := range spec.ProfileKeys {
		v := variant{profile: p, givesUp: key.IfTrue}
		field := key.Field(&v.profile)
		if *field {
			v.givesUp = key.IfFalse
		}
		*field = !*field
		v.setting = fmt.Sprintf(`"%s":%t`, key.Name, *field)
		if v.givesUp != "" {
			all = append(all, v)
		}
	}
	return all
}

// settingsOfStates are the variants that libraries with recorded states have. The others are about messages, or would only
// switch a rule off.
var settingsOfStates = []string{`"configOnApply":true`, `"configOnApply":false`, `"countsByFormerConfig":true`, `"commitMayFall":true`}

// settingsOfEvents are those that the reader of events takes from a header, and cannot learn from the lines.
var settingsOfEvents = []string{`"asksBeforeVoting":true`, `"replyInRequestTerm":true`}

// takesSetting reports whether a setting is worth trying on a group.
func takesSetting(g *spec.Group, setting string) bool {
	switch {
	case g.OfStates:
		return slices.Contains(settingsOfStates, setting)
	case g.Recorded:
		return true
	}
	return slices.Contains(settingsOfEvents, setting)
}

// noteProfile names a key of the profile with which the first finding goes away, and no new one comes. It only advises: the key
// may just as well describe the bug.
func (c *Checker) noteProfile(t *trial, s *Summary) {
	faultyUnder := func(p spec.Profile) iter.Seq[spec.Ref] {
		g := *t.group
		g.Profile = p
		return c.retry(&g, nil, t.history.actions)
	}
	if t.hasKnownFault {
		return
	}
	faulty := slices.Compact(slices.Collect(faultyUnder(t.group.Profile))) // a line may have several faulty steps
	if faulty == nil {                                                     // the findings are about calls, or come after the history
		return
	}
	for _, v := range variants(t.group.Profile) {
		if !takesSetting(t.group, v.setting) {
			continue
		}
		var what string
		switch first := firstOf(faultyUnder(v.profile)); {
		case first == 0 && t.history.whole:
			what = "this trace has no finding"
		case first == 0:
			what = fmt.Sprintf("the first %d steps have no finding", len(t.history.actions))
		case t.group.OfStates && isSubsequence(faultyUnder(v.profile), faulty[1:]):
			what = "the first finding goes away"
		default:
			continue
		}
		s.note("profile", fmt.Sprintf("%s with %s in the profile of its header. Set that only if your Raft does this on purpose, because then %s",
			what, v.setting, v.givesUp))
		return
	}
}

func isSubsequence(lines iter.Seq[spec.Ref], of []spec.Ref) bool {
	for ref := range lines {
		at := slices.Index(of, ref)
		if at < 0 {
			return false
		}
		of = of[at:]
	}
	return true
}

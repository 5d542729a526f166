package replay

import (
	"fmt"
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

// retry replays the actions of before, and reports whether those of then break no rule after them.
func (c *Checker) retry(g *spec.Group, before, then []spec.Action) bool {
	r := newReading(g, spec.NothingMissing)
	r.Brief = true
	for _, a := range before {
		r.Step(&a)
		r.observe()
	}
	for _, a := range then {
		r.Step(&a)
		r.observe()
		if slices.ContainsFunc(r.Breaches, func(b *spec.Breach) bool { return !c.hidden[b.Rule] }) {
			return false
		}
	}
	return true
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
		if c.retry(t.group, before, []spec.Action{receipt, line}) {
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

// noteProfile names a key of the profile with which a trace has no finding. It only advises: the key may just as well
// describe the bug.
func (c *Checker) noteProfile(t *trial, s *Summary) {
	if t.hasKnownFault {
		return
	}
	for _, v := range variants(t.group.Profile) {
		g := *t.group
		g.Profile = v.profile
		if !c.retry(&g, nil, t.history.actions) {
			continue
		}
		what := "this trace has no finding"
		if !t.history.whole {
			what = fmt.Sprintf("the first %d steps have no finding", len(t.history.actions))
		}
		s.note("profile", fmt.Sprintf("%s with %s in the profile of its header. Set that only if your Raft does this on purpose, because then %s",
			what, v.setting, v.givesUp))
		return
	}
}

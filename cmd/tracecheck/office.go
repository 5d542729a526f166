package main

import (
	"fmt"
	"time"

	"github.com/tracecheck/tracecheck/check"
)

// An office is who has led a cluster, as far as questions at intervals show it.
type office struct {
	check.Leadership
	holder string // the latest leader; empty before the first
	term   uint64
	missed time.Time // when the answers began to show no leader; zero if the last ones had one
}

// see takes the member that answers as leader, or "" if none does. One question may fall into an ordinary election, so the
// leader is lost only the second time.
func (o *office) see(leader string, term uint64, now time.Time) (e check.Event, changed bool) {
	lost, same := !o.Since.IsZero(), leader == o.holder && term == o.term
	switch {
	case leader == "" && o.missed.IsZero():
		o.missed = now
		return e, false
	case leader == "":
		o.Since = o.missed
		return o.event(check.LeaderLost, "no member answers as leader", now), !lost
	case lost:
		o.Leaderless += now.Sub(o.Since)
	}
	o.Since, o.missed = time.Time{}, time.Time{}
	if same {
		return o.event(check.LeaderStays, leader+" still leads", now), lost
	}
	if o.holder != "" {
		o.Changes++
	}
	o.holder, o.term = leader, term
	text := leader + " leads"
	if term > 0 {
		text += fmt.Sprintf(" in term %d", term)
	}
	return o.event(check.Elected, text, now), true
}

func (o *office) event(kind check.EventKind, text string, now time.Time) check.Event {
	return check.Event{Kind: kind, Server: o.holder, Name: o.holder, Term: o.term, Text: text, Time: now}
}

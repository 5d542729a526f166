package merge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// A log that was fetched early, or that has lost its older pieces, hides what its server did at other times. Nothing in it
// shows that, but the other logs do:
//
//	n1   |-------------|                       n1 is not checked after its last line
//	n2   |-------------------vote------|
//	n3                 |-----vote------|       nor is n3 before its first, if n2 shows that it ran by then

// span is the time that the lines of a server cover. All times are corrected, and 0 if there is no such line.
type span struct {
	first, last         int64
	firstStep, lastNews int64 // the first step; the last step or note
	reached             int64 // the first line of another log that shows this server running
	starts              bool  // a start comes before its first step
}

// unseen is for how long the other logs must go on beyond one, before that is worth saying.
const unseen = int64(10 * time.Second)

// cover adds the current line to the spans.
func (c *Merge) cover(m *member, s *slot) {
	at, a := s.line.Time, &s.action
	if at == 0 {
		return
	}
	if m.span.last = max(m.span.last, at); m.span.first == 0 {
		m.span.first = at
	}
	isStep := s.out.Verdict == adapters.Checked
	if !isStep && a.Note.Kind == spec.NoNote {
		return
	}
	if a.Note.Kind != spec.ShutsDown && a.Note.Kind != spec.HasStopped {
		m.span.lastNews = max(m.span.lastNews, at)
	}
	if m.span.firstStep == 0 {
		m.span.starts = m.span.starts || a.Note.Kind == spec.ProcessStarts || isStep && a.Kind == spec.Restart
		if isStep {
			m.span.firstStep = at
		}
	}
	peer := spec.Nil
	switch {
	case isStep && a.Kind == spec.Receive:
		peer = a.Message.From
	case a.Note.Kind == spec.Reaches, a.Note.Kind == spec.Replicates, a.Note.Kind == spec.LeadsTerm:
		peer = a.Note.Peer
	}
	if peer != spec.Nil && int(a.Group) < len(c.groups.List) {
		if other := c.byServer[c.groups.List[a.Group].NameOf(peer)]; other != nil && other.span.first == 0 && other.span.reached == 0 {
			other.span.reached = at
		}
	}
}

// Uncovered says of which servers, and of which times, the logs show nothing although the others do: "n1 after 10:00:05,
// where its log ends". It is empty for traces, and if the clocks cannot be compared.
func (c *Merge) Uncovered() string {
	if len(c.members) < 2 || !c.members[0].ordinary {
		return ""
	}
	var parts []string
	for _, m := range c.members {
		if m.span.first == 0 || m.uncorrected() {
			continue
		}
		anyOther := func(shows func(span) bool) bool {
			return slices.ContainsFunc(c.members, func(other *member) bool { return !other.uncorrected() && shows(other.span) })
		}
		own := m.span
		ranBefore := own.reached != 0 && own.reached < own.first-unseen ||
			!own.starts && anyOther(func(other span) bool { return other.firstStep != 0 && other.firstStep < own.first-unseen })
		if isFinished := c.size >= 0; ranBefore && isFinished { // a resumed run has not read the earlier lines itself
			parts = append(parts, fmt.Sprintf("%s before %s, where its log begins", m.subject(), c.clockAt(own.first)))
		}
		if anyOther(func(other span) bool { return other.lastNews > own.last+unseen }) {
			parts = append(parts, fmt.Sprintf("%s after %s, where its log ends", m.subject(), c.clockAt(own.last)))
		}
	}
	const listed = 4
	if n := len(parts); n > listed {
		parts = append(parts[:listed-1], fmt.Sprintf("%d more such times", n-listed+1))
	}
	return strings.Join(parts, "; ")
}

// subject is the label of a server as it stands in a sentence.
func (m *member) subject() string {
	if label := m.label(); strings.Trim(label, "0123456789") != "" {
		return label
	}
	return "server " + m.label()
}

// clockAt formats a time, with its day if the logs cover several.
func (c *Merge) clockAt(at int64) string {
	const day = int64(24 * time.Hour)
	layout := time.TimeOnly
	if slices.ContainsFunc(c.members, func(m *member) bool {
		return m.span.first != 0 && (m.span.first/day != at/day || m.span.last/day != at/day)
	}) {
		layout = "Jan 02 " + layout
	}
	return time.Unix(0, at).UTC().Format(layout)
}

package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// troubled describes a complaint, without a full stop.
func (s *Story) troubled(m *Moment) string {
	c, x := m.Complaint, s.complainer(m)
	switch c.Kind {
	case spec.CannotReach:
		text := fmt.Sprintf("%s could not reach %s", x, othersIn(s.analysis(), m))
		if d := limit.Span(c.Took); d > 0 {
			return text + " for " + d.String() + errorOf(c)
		}
		return text + errorOf(c) + s.again(m)
	case spec.Because:
		if c.Cause == spec.NoCause {
			return fmt.Sprintf(`%s logged the error "%s"%s`, x, strings.TrimSuffix(c.Text, "."), s.again(m))
		}
		if len(c.Others) == 0 {
			return x + " had a connection that failed" + errorOf(c) + s.again(m)
		}
		if c.Cause == spec.TimedOut || c.Cause == spec.BadTLS { // the other end may have opened it
			return x + " had a connection with " + othersIn(s.analysis(), m) + " that failed" + errorOf(c) + s.again(m)
		}
		return x + " could not connect to " + othersIn(s.analysis(), m) + errorOf(c) + s.again(m)
	case spec.LosesLeader:
		text := x + " heard from no leader" // it may never have had one
		if len(m.With) == 1 {
			text = fmt.Sprintf("%s stopped hearing from its leader %s", x, s.Name(m.With[0]))
		}
		if d := limit.Span(c.Took); d > 0 {
			return text + " for " + d.String()
		}
		return text + s.again(m)
	case spec.DropsLeader:
		return x + " " + cmp.Or(c.Text, "stopped following "+othersIn(s.analysis(), m)) + s.again(m)
	case spec.AsksFirst:
		return x + " started a pre-vote and is not seen to get past it" + s.again(m)
	case spec.NoMajority:
		return x + " asked for votes and got no majority" + s.again(m)
	case spec.Lags:
		return s.lags(m)
	case spec.StartsEmpty:
		return x + " starts without a log, although it is a member: its data is lost, or it was never started before"
	}
	n := c.Note
	n.Text = cmp.Or(n.Text, wordings[n.Kind])
	if record.Varies(c) {
		n.Text = strings.Replace(n.Text, "{took}", "up to {took}", 1)
	}
	text := phrase.Expand(&n, othersIn(s.analysis(), m)) + s.again(m)
	switch over := record.OverAt(c); {
	case !over.Known():
		return x + " " + text
	case c.Repair != spec.NoRepair:
		return x + " said that it " + text + ". That was fixed" + phrase.ClockAt("at", over, m.Place)
	}
	return x + " at first " + text
}

// complainer names the server that has logged a complaint.
func (s *Story) complainer(m *Moment) string { return actorIn(s.analysis(), m) }

// wordings are the texts of notes that need none of their own.
var wordings = map[spec.NoteKind]string{
	spec.Leaderless: "knew no leader", spec.SlowDisk: "waited {took} for its disk", spec.Overdue: "was {took} late",
}

// errorOf returns the words of a connection's error after a colon, or nothing.
func errorOf(c *Complaint) string {
	if c.Cause == spec.NoCause {
		return ""
	}
	return ": " + c.Text
}

// lags says how far a server is behind, and for how long it has applied nothing.
func (s *Story) lags(m *Moment) string {
	c := m.Complaint
	text := fmt.Sprintf("%s has applied %s of %s entries", s.Name(m.Server), prose.Thousands(c.Has), prose.Thousands(c.Of))
	if d := limit.Span(c.Until.Time - m.Time); !record.Varies(c) && d >= limit.Stuck && m.Time != 0 {
		return text + ", and not one more in " + d.String()
	}
	return text
}

// again says how often the trouble was logged: " (12 times in 4 min 3 s)".
func (s *Story) again(m *Moment) string {
	c := m.Complaint
	if c.Lines < 2 {
		return ""
	}
	text := " (" + phrase.Times(int(c.Lines))
	if record.Varies(c) && c.Took == 0 { // the numbers are those of the first line
		text = " (the first of " + prose.Plural(c.Lines, "such line")
	}
	if d := limit.Span(c.Until.Time - m.Time); d >= limit.Second && m.Time != 0 {
		text += " in " + d.String()
	}
	return text + ")"
}

// complaints returns sentences about the most important trouble, up to a limit.
func (s *Story) complaints(most int) (head []Sentence) {
	all := slices.DeleteFunc(s.Troubles(), s.analysis().DuringBootstrap)
	if len(s.Reigns) > 1 { // there is enough to say without remarks
		all = slices.DeleteFunc(all, func(m *Moment) bool { return find.Weight(m) == 0 })
	}
	slices.SortStableFunc(all, func(a, b *Moment) int {
		return cmp.Or(cmp.Compare(find.Weight(b), find.Weight(a)), cmp.Compare(b.Complaint.Lines, a.Complaint.Lines))
	})
	for _, m := range all[:min(len(all), max(most, 0))] {
		head = append(head, stated(phrase.Capital(s.troubled(m))+".", m.Place))
	}
	return head
}

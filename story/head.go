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

// Sentence is one sentence of the head, with the line that shows it best.
type Sentence struct {
	Text string
	At   Place // not known for a sentence about the whole run

	Ground Ground

	// Next is set for a line that names a cause beside incidents, which do not explain it. NextChanges says that this step
	// changes something.
	Next        string
	NextChanges bool
}

// maxChanges is how many changes of the leader the head explains: the latest.
const maxChanges = 3

// maxSentences is how long the head may be.
const maxSentences = 6

// Head sums up the story in a few sentences. The first one is the headline. It leaves out the incidents, and what only
// follows from them.
func (s *Story) Head() []Sentence {
	head := s.sentences()
	for k := range head {
		head[k].Ground = cmp.Or(head[k].Ground, Inferred)
	}
	if s.Since.Known() && len(head) > 0 {
		head = append(head, inferred("The story of this long watch begins here. Earlier lines were checked, but are not part of it.", s.Since))
	}
	return head
}

func (s *Story) sentences() []Sentence {
	switch {
	case len(s.Incidents) > 0:
		return s.besideIncidents()
	case len(s.Parts) > 0:
		return s.overview()
	case s.Unclear:
		return nil
	}
	head, last := s.leaders()
	if len(head) > 0 && s.State == nil && s.found.Leaders.Unended {
		head[0].Text += " " + s.noLeader(s.found.Leaders.LastOutage)
	}
	first := min(1, len(head))
	head = append(head, s.reasons(head)...)
	head = append(head, s.rise()...)
	head = head[:min(len(head), maxSentences-len(last))]
	room := maxSentences - len(head) - len(last)
	if len(s.Reigns) > 1 {
		room = min(room, 2) // the leaders matter more
	}
	head = append(head, s.complaints(room)...)
	byPlace := func(a, b Sentence) int { return s.Compare(a.At, b.At) }
	slices.SortStableFunc(head[first:], byPlace)
	head = append(head, last...)
	if len(head) == 0 {
		head = s.standing()
	}
	if len(head) > 0 {
		slices.SortStableFunc(head[1:], byPlace)
		head[0].Text = s.in(head[0].Text)
	}
	return head
}

// leaders returns the sentences about who led. Last is about failed elections after the last leader.
func (s *Story) leaders() (head, last []Sentence) {
	if len(s.Reigns) == 0 {
		return s.termlessLeader(), s.after(0, "election")
	}
	latest := s.Reigns[len(s.Reigns)-1]
	last = s.after(latest.Term, "later election")
	n, all := s.changes()
	if len(s.Reigns) == 1 && s.State != nil && s.State.Leader != "" {
		return []Sentence{{Text: "No other leader is seen."}}, last
	}
	if n == 0 {
		return []Sentence{{Text: s.onlyLeader()}}, last
	}
	text := "The leader changed "
	if !all {
		text += "at least "
	}
	text += phrase.Times(n)
	if d, ok := s.lasted(); ok && n > 1 {
		text += " in " + d.String()
	}
	head, explained := []Sentence{{Text: text + "."}}, false
	storms := s.worstStorms()
	head = append(head, storms...)
	for k := max(1, len(s.Reigns)-maxChanges+len(storms)); k < len(s.Reigns); k++ {
		text := s.change(s.Reigns[k-1], s.Reigns[k])
		if explained = text != ""; explained {
			head = append(head, stated(text, record.Begun(s.Reigns[k])))
		}
	}
	if !explained && s.State == nil {
		head = append(head, inferred(fmt.Sprintf("The last leader seen is %s (%s %d).", s.Name(latest.Leader), s.Word, latest.Term), record.Begun(latest)))
	}
	if n == 1 && all && explained && len(storms) == 0 {
		head = head[1:] // the next sentence says the same
	}
	return head, last
}

// termlessLeader names the last leader of a log that shows no terms.
func (s *Story) termlessLeader() []Sentence {
	m := s.analysis().LastLeads()
	if m == nil || s.State != nil {
		return nil
	}
	return []Sentence{inferred(fmt.Sprintf("The last leader seen is %s.", s.Name(m.Server)), m.Place)}
}

// rise describes a server that went through many terms without a known leader, which means that elections
// keep failing.
func (s *Story) rise() []Sentence {
	var most *Lane
	terms := 3 + len(s.Reigns) // fewer are not worth a sentence
	if len(s.Reigns) > 1 {
		return nil // the changes of leader say more
	}
	for _, l := range s.Lanes {
		if l == nil {
			continue
		}
		n, last := 0, uint64(0)
		for _, t := range l.Turns {
			if t.Term > last {
				n, last = n+1, t.Term
			}
		}
		if n >= terms {
			most, terms = l, n+1
		}
	}
	if most == nil {
		return nil
	}
	hasTerm := func(t Turn) bool { return t.Term > 0 }
	first, last := most.Turns[slices.IndexFunc(most.Turns, hasTerm)], most.Turns[len(most.Turns)-1]
	text := fmt.Sprintf("The %s of %s rose from %d to %d", s.Word, s.Name(most.ID), first.Term, last.Term)
	if d := limit.Span(last.Time - first.Time); first.Time != 0 && d >= limit.Millisecond {
		text += " in " + d.String()
	}
	if len(s.Reigns) == 0 {
		return []Sentence{stated(text+".", last.Place)} // a line may name its leader, and not the term
	}
	return []Sentence{inferred(text+", and only one of these is seen to have a leader.", last.Place)}
}

// standing gives the last state of each server. It is used if there is nothing else to say.
func (s *Story) standing() (head []Sentence) {
	for _, l := range s.Lanes {
		if l == nil || len(head) == maxNamed {
			continue
		}
		role, term, toldToStop := record.LastRole(l)
		if toldToStop {
			head = append(head, stated(phrase.Sentence("%s was told to stop.", s.Name(l.ID)), Place{}))
			continue
		}
		if role == spec.UnknownRole || term == 0 {
			continue
		}
		last := l.Turns[len(l.Turns)-1]
		head = append(head, inferred(phrase.Sentence("%s was in %s %d, and no line names a leader.", s.Name(l.ID), s.Word, term), last.Place))
	}
	return head
}

// Brief reports whether the run is too short for times in whole seconds, and has finer ones.
func (s *Story) Brief() bool { return s.length < 2*limit.Second && s.fractions }

// Long reports whether the run lasts more than a day, so that its times need a date.
func (s *Story) Long() bool { return s.length > 24*limit.Hour }

// measure finds how long the run lasts, across all its groups.
func (s *Story) measure() {
	var first, last int64
	for _, part := range append([]*Story{s}, s.Parts...) {
		for _, m := range part.Moments {
			if m.Time != 0 {
				first, last = min(cmp.Or(first, m.Time), m.Time), max(last, m.Time)
				s.fractions = s.fractions || m.Time%int64(limit.Second) != 0
			}
		}
	}
	for _, i := range s.Incidents {
		if t := i.From.Time; t != 0 {
			first, last = min(cmp.Or(first, t), t), max(last, t)
		}
	}
	s.length = limit.Span(last - first)
}

// onlyLeader is the headline if no line shows another leader.
func (s *Story) onlyLeader() string {
	last := s.Reigns[len(s.Reigns)-1]
	text := fmt.Sprintf("The only leader seen is %s", s.Name(last.Leader))
	if slices.ContainsFunc(s.Moments, func(m *Moment) bool { return find.ShowsLeaderBeside(m, last.Leader) }) {
		return fmt.Sprintf("%s led %s %d.", phrase.Capital(s.Name(last.Leader)), s.Word, last.Term)
	}
	if len(s.Reigns) > 1 {
		return fmt.Sprintf("%s (%ss %s).", text, s.Word, s.terms())
	}
	return fmt.Sprintf("%s (%s %d).", text, s.Word, last.Term)
}

// terms lists the terms that have a leader: "2, 4 and 8".
func (s *Story) terms() string {
	var words []string
	for k, r := range s.Reigns {
		if k < 3 || k >= len(s.Reigns)-1 {
			words = append(words, fmt.Sprint(r.Term))
		}
	}
	if len(s.Reigns) > len(words) {
		words[len(words)-2] += " …"
	}
	return prose.List(words)
}

// changes counts how often another server came to lead. all says that the leader of every
// term between the first and the last one is known, so that there was no other change.
func (s *Story) changes() (n int, all bool) {
	all = true
	for k, r := range s.Reigns[1:] {
		before := s.Reigns[k]
		if r.Leader != before.Leader {
			n++
		}
		all = all && r.Term == before.Term+1
	}
	return n, all
}

// lasted is the time from the first line that shows a leader to the last election. It is known only if
// every election in between has its line, in order.
func (s *Story) lasted() (limit.Span, bool) {
	first := record.Begun(s.Reigns[0])
	at := first
	if s.Skewed || at.Time == 0 {
		return 0, false
	}
	for _, r := range s.Reigns[1:] {
		if !r.Won.Known() || s.Compare(r.Won, at) < 0 || r.Won.Time <= at.Time {
			return 0, false
		}
		at = r.Won
	}
	return limit.Span(at.Time - first.Time), true
}

// change says how one leader followed another, or returns "" if no more than that is known. Only
// consecutive terms rule out another leader in between.
func (s *Story) change(from, to *Reign) string {
	x, y := s.Name(from.Leader), s.Name(to.Leader)
	next := to.Term == from.Term+1
	gap := ""
	if next {
		gap = s.gap(from, to)
	}
	switch {
	case from.Leader == to.Leader && from.End == NoQuorum:
		return phrase.Sentence("%s stepped down because it heard from no majority, and leads again in %s %d%s.", x, s.Word, to.Term, gap)
	case from.Leader == to.Leader:
		return ""
	case from.End == NoQuorum && next:
		return phrase.Sentence("%s stepped down because it heard from no majority, and %s took over%s.", x, y, gap)
	case from.End == NoQuorum:
		return phrase.Sentence("%s stepped down because it heard from no majority. The next leader seen is %s (%s %d).", x, y, s.Word, to.Term)
	case !next:
		return ""
	case from.End == HandedOver && from.By == to.Leader:
		return phrase.Sentence("%s handed over to %s.", x, y)
	case from.End == Stopped:
		return phrase.Sentence("%s took over from %s, which had stopped%s.", y, x, gap)
	case from.End == Started:
		return phrase.Sentence("%s took over from %s, which restarted%s.", y, x, s.later(to.Won, from.Until))
	}
	return phrase.Sentence("%s took over from %s in %s %d%s.", y, x, s.Word, to.Term, gap)
}

// gap is a lower bound for the time without a leader between consecutive terms. It runs from the first
// line in which the old leader no longer leads to the election of the new one.
func (s *Story) gap(from, to *Reign) string {
	d := limit.Span(to.Won.Time - from.Until.Time)
	if s.Skewed || from.Until.Time == 0 || d < limit.Second || s.Compare(to.Won, from.Until) < 0 {
		return ""
	}
	return "; nobody led for at least " + d.String()
}

// later is how much later one line is than another: " 4.1 s later"; empty if that is not certain.
func (s *Story) later(a, b Place) string {
	if s.Skewed || a.Time == 0 || b.Time < a.Time+int64(limit.Second) || s.Compare(a, b) > 0 {
		return ""
	}
	return " " + limit.Span(b.Time-a.Time).String() + " later"
}

// after describes the elections after a term that have no known winner.
func (s *Story) after(term uint64, noun string) []Sentence {
	n, first := s.unwon(term)
	var who []spec.ID
	var last *Moment
	for _, m := range s.Moments {
		if m.Kind == Election && !m.Won && !m.Rival && m.Term > term {
			if last = m; !slices.Contains(who, m.Server) {
				who = append(who, m.Server)
			}
		}
	}
	switch {
	case n == 0:
		return nil
	case n == 1 && len(who) == 1:
		return []Sentence{inferred(phrase.Capital(strings.NewReplacer(" campaigns in", " campaigned in", " · ", "; ").Replace(s.election(last)))+".", first)}
	case n == 1:
		return []Sentence{inferred(phrase.Capital(fmt.Sprintf("%s campaigned in %s %d, and none of them is seen to win.", s.names(who), s.Word, last.Term)), first)}
	}
	return []Sentence{inferred(fmt.Sprintf("%s have no winner in these lines; %s campaigned.", prose.Plural(n, noun), s.names(who)), first)}
}

// unwon counts the later terms that have a candidate but no known winner. First is the first such
// campaign.
func (s *Story) unwon(after uint64) (n int, first Place) {
	terms := make(map[uint64]bool)
	for _, m := range s.Moments {
		if m.Kind == Election && !m.Won && !m.Rival && m.Term > after && !terms[m.Term] {
			if terms[m.Term] = true; !first.Known() {
				first = m.Place
			}
		}
	}
	return len(terms), first
}

// stated returns a sentence that repeats what a line says.
func stated(text string, at Place) Sentence { return Sentence{Text: text, At: at, Ground: Stated} }

// inferred returns a sentence that also depends on what no line says.
func inferred(text string, at Place) Sentence { return Sentence{Text: text, At: at, Ground: Inferred} }

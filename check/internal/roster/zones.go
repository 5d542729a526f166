package roster

import (
	"cmp"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// Many servers log their local time without a zone. But the servers of a cluster enter a term within moments of each
// other, so the terms that two logs share show how far their clocks are apart.

const (
	zoneStep = int64(15 * time.Minute) // all time zones are multiples of it
	maxTerms = 256                     // that are remembered of a log
)

// termStart is when a log enters a term.
type termStart struct {
	term uint64
	time int64
}

// termStarts lists the terms that a log enters. A server that lost its disk enters some of them twice.
type termStarts []termStart

// see notes the term of an action. That of a start was entered at some other time.
func (e *termStarts) see(a *spec.Action, time int64) {
	term, starts := max(a.Before.CurrentTerm, a.After.CurrentTerm), a.Kind == spec.Restart
	if own, ok := a.Own.(*kraft.Action); ok {
		term, starts = own.To.Epoch, own.From.Name == kraft.Null
	}
	n := len(*e)
	if term == 0 || a.Group != 0 || n == maxTerms || n > 0 && term == (*e)[n-1].term {
		return
	}
	if starts {
		time = 0
	}
	*e = append(*e, termStart{term, time})
}

// repeat reports whether the terms go back.
func (e termStarts) repeat() bool {
	return !slices.IsSortedFunc(e, func(a, b termStart) int { return cmp.Compare(a.term, b.term) })
}

// differences returns by how much later than other the log enters each term that both show, sorted.
func (e termStarts) differences(other termStarts) (all []int64) {
	for _, own := range e {
		for _, o := range other {
			if o.term == own.term && own.time != 0 && o.time != 0 {
				all = append(all, own.time-o.time)
			}
		}
	}
	slices.Sort(all)
	return all
}

// Offset returns how far the clock of a log is ahead of that of another, and whether the logs show it.
func Offset(l, from *Log) (ahead int64, known bool) {
	differences := l.Files[0].terms.differences(from.Files[0].terms)
	if len(differences) == 0 {
		return 0, false
	}
	if slices.ContainsFunc(differences, func(d int64) bool { return Abs(d) < decode.SameMoment }) {
		return 0, true
	}
	usual, agree := mostAgreed(differences)
	zone := int64(time.Duration(usual).Round(time.Duration(zoneStep)))
	// A server that was down enters a term late, but it does so while the others run.
	apart := l.dated() && from.dated() && (l.Survey.First.Time > from.Survey.last || from.Survey.First.Time > l.Survey.last)
	// A cluster that is built again goes through the same terms at the same pace, and perhaps with new servers.
	weak := agree < 3 || l.Files[0].terms.repeat() || from.Files[0].terms.repeat()
	switch {
	case !apart && (agree < 2 || weak && !decode.MergedByTime(l.Oldest.Adapter)):
		return 0, false
	case zone != 0 && Abs(usual-zone) < zoneStep/10 && Abs(zone) <= int64(26*time.Hour):
		return zone, true
	case agree >= 2 && decode.MergedByTime(l.Oldest.Adapter):
		return usual, true
	}
	return 0, false
}

// mostAgreed returns the middle of the largest set of sorted differences that are within a moment, and its size.
func mostAgreed(differences []int64) (usual int64, agree int) {
	from := 0
	for i, d := range differences {
		for d-differences[from] >= decode.SameMoment {
			from++
		}
		if n := i - from + 1; n > agree {
			usual, agree = differences[from+n/2], n
		}
	}
	return usual, agree
}

func Abs(n int64) int64 { return max(n, -n) }

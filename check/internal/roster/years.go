package roster

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
)

// This file finds the year in which a log begins, if its first lines show none.

// Date returns the time of the first line, with a year if any line shows one.
func (s *Server) Date() int64 { return timeNear(s.sum.first.Time, s.sum.beginning) }

// isBeforeNewYear reports whether a is a rotated piece of b that seems the later one only because their lines show no year.
func isBeforeNewYear(a, b *Server) bool {
	began := b.sum.first.Time
	return began < a.sum.first.Time && isNamedOlder(a, b) && a.sum.last <= timeNear(began, a.sum.last)+slack
}

// followsWithoutYear reports whether b begins after a has ended, and seems the earlier one only because its first line shows no year.
func followsWithoutYear(a, b *Server) bool {
	end := ingest.Stamp{Time: a.sum.last}
	return end.HasYear() && !b.sum.first.HasYear() && end.Time <= timeNear(b.Date(), end.Time)+slack
}

const year = 8766 * time.Hour

// period is the time of a log, after it was moved by some years.
type period struct {
	from, to int64
	hasYear  bool
	years    int
}

// Dates returns the [Server.Date] of each server, in a year that fits the others. The logs of a cluster tend to begin or to end together,
// however long they are. So a log without a year takes the one in which it does that best with a dated log, or with a longer one.
func Dates(servers []*Server) []int64 {
	var periods []*period
	for _, s := range servers {
		from := s.Date()
		periods = append(periods, &period{from: from, to: max(s.sum.last, from), hasYear: ingest.Stamp{Time: from}.HasYear()})
	}
	placed := slices.DeleteFunc(slices.Clone(periods), func(p *period) bool { return !p.hasYear })
	open := slices.DeleteFunc(slices.Clone(periods), func(p *period) bool { return p.hasYear || p.from == 0 })
	slices.SortStableFunc(open, func(a, b *period) int { return cmp.Compare(b.to-b.from, a.to-a.from) })
	earliest := 0
	for _, p := range open {
		p.moveBeside(placed)
		placed, earliest = append(placed, p), min(earliest, p.years)
	}
	dates := make([]int64, len(servers))
	for i, p := range periods {
		if dates[i] = servers[i].Date(); slices.Contains(open, p) && p.years > earliest {
			dates[i] = ingest.Stamp{Time: dates[i]}.InYear(1970 + p.years - earliest).Time
		}
	}
	return dates
}

func (p *period) moveBeside(others []*period) {
	nearest := math.Inf(1)
	for _, other := range others {
		for _, apart := range []int64{other.from - p.from, other.to - p.to} {
			years := float64(apart) / float64(year)
			if distance := math.Abs(years - math.Round(years)); distance < nearest {
				nearest, p.years = distance, int(math.Round(years))
			}
		}
	}
	p.from, p.to = p.from+int64(p.years)*int64(year), p.to+int64(p.years)*int64(year)
}

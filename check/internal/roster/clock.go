package roster

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// The servers of a cluster hear of a term or a leader within moments of each other. So each event that two logs share
// gives a difference of their clocks, and the difference on which most events agree is the offset:
//
//	            n1          n2          n2 - n1
//	term 2      10:00:01    10:03:01    3 min
//	term 3      10:00:20    10:03:50    3 min 30 s    n2 was cut off, and heard of it late
//	term 4      10:01:00    10:04:00    3 min
//
// Here the clock of n2 is 3 minutes ahead.

// Clock says how the times of a server compare with those of the others.
type Clock struct {
	Ahead int64 // of the clocks that count as right, in nanoseconds; subtract it from the times of the lines

	// Measured says that events show the offset. Error is then by how much a corrected time may still be off.
	Measured bool
	Error    int64

	// Disputed says that the events contradict the times, and do not show by how much, or only roughly.
	Disputed bool

	// Jump is by how much some lines are out of step even so, because the clock was set while the log was written. The
	// offset then holds for a part of the log only. It is 0 if no line shows that.
	Jump int64

	// Since is the corrected time of its first event that agrees with another log. Earlier lines may have been written
	// before the clock was set forward, which leaves no sign. It is 0 if there is no such event.
	Since int64
}

const (
	zoneStep    = 15 * time.Minute // all time zones are multiples of it
	widestZones = 26 * time.Hour

	// usualDelay is for how long a test may cut a server off again and again. Such a server seems to be ahead.
	usualDelay = time.Minute

	sameClock    = int64(time.Second)      // a smaller offset is not corrected
	largestError = int64(10 * time.Second) // a correction that may be further off is only a guess

	mostCompared = 16 // servers that each is compared with
)

// IsZone reports whether an offset in nanoseconds is the difference of two time zones, which may be 0.
func IsZone(offset int64) bool {
	d := time.Duration(offset)
	return d.Abs() <= widestZones && (d-d.Round(zoneStep)).Abs() <= time.Duration(longestElection)
}

// furtherLines are the steps in which logs are read in search of shared events.
var furtherLines = []int{15_000, 100_000}

// measureClocks sets the clock of each server. Those that most servers agree with count as right.
func measureClocks(servers []*Server) {
	if len(servers) < 2 {
		return
	}
	settled := measure(servers)
	for _, lines := range furtherLines {
		if settled || !decode.TraitsOf(servers[0].Adapter()).Ordinary || !readFurther(servers[:min(len(servers), mostCompared)], lines) {
			return
		}
		settled = measure(servers)
	}
}

// readFurther surveys the logs of some servers up to so many lines, and reports whether there was more to read.
func readFurther(servers []*Server, lines int) (more bool) {
	for _, s := range servers {
		for _, l := range s.entireLogs() {
			if l.readUpTo(lines) {
				more = true
				name := s.Name
				s.sumUp()
				s.Name = name
			}
		}
	}
	return more
}

// link is what the events say about the clocks of two servers.
type link struct {
	a, b int
	estimate
	differences, exchanges []difference
}

// measure sets the clocks by the events so far, and reports whether that is settled: all are measured closely, or further lines
// would hardly help.
func measure(servers []*Server) (settled bool) {
	byServer := eventsOf(servers, func(e *events) []event { return e.list })
	links := linksOf(servers, byServer)
	slices.SortStableFunc(links, func(x, y link) int {
		return cmp.Or(cmp.Compare(x.error/int64(time.Second), y.error/int64(time.Second)), y.moments-x.moments)
	})

	// The best links tie the servers together, so that each has an offset from the others of its set.
	clocks, sets := make([]Clock, len(servers)), newPartition(len(servers))
	for _, l := range links {
		if l.moments == 0 || sets.root(l.a) == sets.root(l.b) {
			continue
		}
		moved, by := sets.root(l.a), clocks[l.b].Ahead+l.ahead-clocks[l.a].Ahead
		joinsTwoSets := clocks[l.a].Measured && clocks[l.b].Measured
		for i := range clocks {
			if sets.root(i) != moved {
				continue
			}
			clocks[i].Ahead += by
			if joinsTwoSets { // they agree with the other set no better than this link says
				clocks[i].Error = max(clocks[i].Error, l.error)
			}
		}
		sets.join(l.a, l.b)
		for _, i := range []int{l.a, l.b} {
			if !clocks[i].Measured || l.ahead != 0 {
				clocks[i].Error = max(clocks[i].Error, l.error)
			}
			clocks[i].Measured = true
		}
	}

	indexes := make([]int, len(servers))
	for i := range indexes {
		indexes[i] = i
	}
	larger := func(a, b []int) int { return len(a) - len(b) }
	main := slices.MaxFunc(lists.GroupBy(indexes, sets.root), larger)
	right := mostUsual(main, clocks)
	for i, s := range servers {
		s.Clock = Clock{}
		if sets.root(i) == sets.root(right) {
			s.Clock = clocks[i]
			s.Clock.Ahead -= clocks[right].Ahead
			if abs(s.Clock.Ahead) < sameClock {
				s.Clock.Ahead, s.Clock.Error = 0, s.Clock.Error+abs(s.Clock.Ahead)
			}
			s.Clock.Disputed = s.Clock.Ahead != 0 && s.Clock.Error > largestError
		}
	}
	for _, l := range links {
		for _, i := range []int{l.a, l.b} {
			if sets.root(i) != sets.root(right) && (l.disputed || l.ahead != 0) {
				servers[i].Clock.Disputed = true
			}
		}
	}
	findJumps(servers, byServer)
	findFirstAgreements(servers, links)
	vague := slices.ContainsFunc(servers, func(s *Server) bool { return s.Clock.Error > largestError })
	return len(main) == len(servers) && !vague || showOnlyOwnEvents(servers, links)
}

// showOnlyOwnEvents reports whether all logs have been through the same many terms without sharing one event. Their program
// then does not log what it hears from others.
func showOnlyOwnEvents(servers []*Server, links []link) bool {
	const many = 10
	if slices.ContainsFunc(links, func(l link) bool { return len(l.differences) > 0 }) {
		return false
	}
	for group, from := range servers[0].sum.events.first {
		to := uint64(math.MaxUint64)
		for _, s := range servers {
			from, to = max(from, s.sum.events.first[group]), min(to, s.sum.events.last[group])
		}
		if to >= from+many {
			return true
		}
	}
	return false
}

// mostUsual returns the first of some clocks that most of them agree with.
func mostUsual(some []int, clocks []Clock) (usual int) {
	most := 0
	for _, i := range some[:min(len(some), mostCompared)] {
		agree := 0
		for _, k := range some {
			if abs(clocks[i].Ahead-clocks[k].Ahead) < sameClock {
				agree++
			}
		}
		if agree > most {
			usual, most = i, agree
		}
	}
	return usual
}

// eventsOf returns some events of each server by their keys.
func eventsOf(servers []*Server, some func(*events) []event) (byServer []map[eventKey][]event) {
	d, dates := newDirectory(servers), Dates(servers)
	for i, s := range servers {
		list := map[eventKey][]event{}
		previous := dates[i]
		for _, e := range some(&s.sum.events) {
			if e.what.kind.isOfOneServer() { // servers call each other by different names
				owners := d.owners[e.what.server]
				if e.what.server == "" {
					owners = []int{i}
				}
				if len(owners) != 1 {
					continue
				}
				e.what.server, e.what.number = "", uint64(owners[0])
			}
			e.time = decode.InYearNear(e.time, previous)
			previous = e.time.Time
			list[e.what] = append(list[e.what], e)
		}
		byServer = append(byServer, list)
	}
	return byServer
}

// linksOf compares each server with the first ones.
func linksOf(servers []*Server, byServer []map[eventKey][]event) (links []link) {
	exchanges := eventsOf(servers, func(e *events) []event { return e.exchanges })
	termsRise := !slices.ContainsFunc(servers, func(s *Server) bool { return s.sum.events.repeats })
	for i, s := range servers {
		for k, other := range servers[:min(i, mostCompared)] {
			shared := differences(byServer[i], byServer[k])
			ofExchanges := slices.Concat(differences(exchanges[i], exchanges[k]), differences(exchanges[i], byServer[k]), differences(byServer[i], exchanges[k]))
			stray := hasStray(exchanges[i], exchanges[k], other) || hasStray(exchanges[k], exchanges[i], s)
			e := pair{
				differences: shared,
				exchanges:   ofExchanges,
				impossible:  stray || termsRise && (leadsTooEarly(byServer[i], byServer[k]) || leadsTooEarly(byServer[k], byServer[i])),
				repeats:     s.sum.events.repeats || other.sum.events.repeats,
				disjoint:    areZonesApart(s, other),
				strict:      decode.TraitsOf(s.Adapter()).MergedByTime,
			}.estimate()
			if !decode.TraitsOf(s.Adapter()).Ordinary && (e.ahead != 0 || e.disputed) { // the messages of a trace show more
				continue
			}
			links = append(links, link{i, k, e, shared, ofExchanges})
		}
	}
	return links
}

// areZonesApart reports whether one log ends before the other begins, by about the least difference of two time zones.
func areZonesApart(a, b *Server) bool {
	gap := max(a.sum.first.Time-b.sum.last, b.sum.first.Time-a.sum.last)
	return a.dated() && b.dated() && a.sum.first.HasYear() == b.sum.first.HasYear() && gap > int64(zoneStep/2)
}

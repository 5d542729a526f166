package roster

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
)

// The signs join the logs of a server on any hint. This file asks what each join rests on. It looks only at the logs, and not
// at the sign that joined them, so a new sign is a guess until the lines or the user confirm it.

// stretches divides the logs of a server where only a guess says that the same server goes on. peers are the servers of
// its cluster, or nil if they may be those of another.
func (s *Server) stretches(peers []*Server) (all [][]*Log) {
	const reach = 8 // how many pieces without a name may lie between two that have one
	begins := []int{0}
	for k := 1; k < len(s.Logs); k++ {
		if s.Logs[k].continues {
			continue
		}
		confirms := func(earlier *Log) bool { return s.showsOneWriter(earlier.entire(), s.Logs[k].entire(), peers) }
		from := max(0, k-reach)
		first := slices.IndexFunc(s.Logs[from:k], confirms)
		if first < 0 {
			begins = append(begins, k)
			continue
		}
		for begins[len(begins)-1] > from+first {
			begins = begins[:len(begins)-1]
		}
	}
	for i, end := range append(begins[1:len(begins):len(begins)], len(s.Logs)) {
		all = append(all, s.Logs[begins[i]:end])
	}
	return all
}

// Certain returns the newest logs of the server, back to where only a guess says that an older one is its own too.
func (s *Server) Certain() []*Log {
	all := s.stretches(nil)
	return all[len(all)-1]
}

// showsOneWriter reports whether it is more than a guess that one server has written two logs.
//
// An id is enough if no other cluster can have it, or if the cluster ran on between the logs. Otherwise they may be from two
// runs of one configuration. Then the later log must lie beside the earlier one, and go on at once in its term.
func (s *Server) showsOneWriter(a, b *Log, peers []*Server) bool {
	switch {
	case a.Given != "" && a.Given == b.Given, a.Empty(), b.Empty(), hasOneOrigin(a, b):
		return true
	case s.overlap && a.last >= b.first.Time: // they have lines in common
		return true
	case s.sideBySide && areUsualPair(a, b):
		return true
	}
	ids := slices.DeleteFunc(a.raftNames(), func(id string) bool { return !slices.Contains(b.raftNames(), id) })
	sameID, atOnce := len(ids) > 0, s.sideBySide && a.last+slack >= b.first.Time
	if sameID && (slices.ContainsFunc(ids, isUnique) || a.Stated != "" && b.Stated != "" || atOnce || s.isSpanned(a, b, peers)) {
		return true
	}
	adjoin := a.last != 0 && b.first.Time-a.last <= int64(time.Minute)
	beside, showsTerm := filepath.Dir(a.Source()) == filepath.Dir(b.Source()), len(b.events.first) > 0
	goesOn := sameID && adjoin && beside && showsTerm
	return goesOn && !b.events.beginsEmpty && !b.events.afresh && !b.events.beginAnew(&a.events) && !beginsAnewIn(pauseBetween(a, b), peers)
}

// Pause is the time between the last line of one piece of a log and the first line of the next.
type Pause struct{ from, to int64 }

func pauseBetween(a, b *Log) Pause { return Pause{a.last, b.first.Time} }

// overlaps reports whether two pauses share more than an instant, such as that in which busy logs are rotated.
func (p Pause) overlaps(other Pause) bool {
	p, other = p.near(other.from), other.near(p.from)
	return min(p.to, other.to)-max(p.from, other.from) > slack
}

func (p Pause) near(other int64) Pause { return Pause{timeNear(p.from, other), timeNear(p.to, other)} }

// timeNear makes the time of one log comparable with that of another, if only that shows its year.
func timeNear(t, other int64) int64 { return decode.InYearNear(ingest.Stamp{Time: t}, other).Time }

func isNoLater(a, b int64) bool { return timeNear(a, b) <= timeNear(b, a) }

// Pauses returns those between the pieces of a log.
func Pauses(pieces []*Log) (all []Pause) {
	for i := 1; i < len(pieces); i++ {
		all = append(all, pauseBetween(pieces[i-1], pieces[i]))
	}
	return all
}

// Breaks returns the pauses between the pieces of a log in which its terms begin again. If another run begins there, it does so
// for all servers.
func Breaks(pieces []*Log) (all []Pause) {
	for i, pause := range Pauses(pieces) {
		if pause.to-pause.from > slack && pieces[i+1].events.beginAnew(&pieces[i].events) {
			all = append(all, pause)
		}
	}
	return all
}

// IsAmong reports whether the pause overlaps one of some others.
func (p Pause) IsAmong(others []Pause) bool { return slices.ContainsFunc(others, p.overlaps) }

// beginsAnewIn reports whether the terms of some server begin again in a pause.
func beginsAnewIn(pause Pause, servers []*Server) bool {
	return slices.ContainsFunc(servers, func(s *Server) bool { return pause.IsAmong(Breaks(s.Logs)) })
}

// hasOneOrigin reports whether a collector says that two logs come from the same program on one host or pod.
func hasOneOrigin(a, b *Log) bool {
	if a.Part == nil || b.Part == nil || serverOf(a) != serverOf(b) {
		return false
	}
	return namesPlace(a.Part.Origin()) || a.Source() == b.Source() && a.Part.Origin() != ingest.Origin{}
}

// areUsualPair reports whether the adapter declares that a server writes two files side by side.
func areUsualPair(a, b *Log) bool {
	isUsual := func(l *Log) bool { return slices.Contains(l.Adapter.Beside, logname.Base(l.Path)) }
	return isUsual(a) && isUsual(b)
}

// isSpanned reports whether another server writes on from before the end of one log to the beginning of the next.
func (s *Server) isSpanned(a, b *Log, peers []*Server) bool {
	return slices.ContainsFunc(peers, func(other *Server) bool { return other != s && other.spans(a, b) })
}

// spans is [Server.isSpanned] for one peer. Its own log may be rotated meanwhile, if that takes only an instant.
func (s *Server) spans(a, b *Log) bool {
	pause, began, since := pauseBetween(a, b), false, int64(0)
	logs := s.entireLogs()
	for i, l := range logs {
		goesOn := began && l.first.Time-logs[i-1].last <= slack && !l.events.beginsEmpty && !l.events.beginAnew(&logs[i-1].events)
		began = l.first.Time != 0 && (goesOn || isNoLater(l.first.Time, pause.from)) && !pause.IsAmong(l.Pauses)
		if !goesOn {
			since = l.first.Time
		}
		isLongEnough := timeNear(l.last, since)-since >= pause.to-pause.from // its two ends may have been given different years
		if began && isLongEnough && isNoLater(pause.to, l.last) {
			return true
		}
	}
	return false
}

// isUnique reports whether an id is so long that it was drawn at random. etcd derives its 16 digits from the configuration.
func isUnique(id string) bool { return len(id) >= randomCluster && !strings.Contains(id, ".") }

// raftNames returns the names by which Raft knows the writer of some lines: its ids and its addresses.
func (s *survey) raftNames() []string {
	own := s.self()
	return slices.Concat(s.named(), s.successors, own.ids, own.addresses)
}

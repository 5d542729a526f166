package roster

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
)

// slack is by how much two pieces of one log may overlap. Threads race, and a rotation may copy a line twice.
const slack = int64(2 * time.Second)

// race is how late a thread may write a line whose time it has taken.
const race = int64(50 * time.Millisecond)

func olderFirst(a, b *Server) int { return cmp.Compare(a.sum.first.Time, b.sum.first.Time) }

// inOrderOfTime returns the servers whose logs have times and are no copies, the oldest first.
func inOrderOfTime(servers []*Server) []*Server {
	dated := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return s.sum.first.Time == 0 || s.isCopy })
	slices.SortStableFunc(dated, olderFirst)
	return dated
}

// overlap reports whether the lines that were read of a go on after b has begun.
func overlap(a, b *Server) bool { return b.sum.first.Time != 0 && a.sum.last > b.sum.first.Time+slack }

// simultaneous reports whether the lines that were read of two servers cover some of the same time.
func simultaneous(a, b *Server) bool { return overlap(a, b) && overlap(b, a) }

// continues reports whether b may be the next piece of the log of a. It is not if its server begins anew: that may be the
// next run of a test, and only a third log can tell; see [joinLives].
func continues(a, b *Server) bool {
	if overlap(a, b) || isNamedOlder(b, a) || !decode.TraitsOf(a.Adapter()).Ordinary {
		return false
	}
	a.readAll()
	ofA, ofB := a.sum.self(), b.sum.self()
	sameID := shares(ofA.ids, ofB.ids)
	switch {
	case a.sum.steps > 0 && !a.sum.stepsDated: // only a banner has a time, so nothing shows when a ends
		return false
	case a.sum.last > b.sum.first.Time+max(b.sum.first.Grain, race), !mayBeOne(a, b), b.sum.events.repeatInOtherZone(&a.sum.events):
		return false
	case differ(ofA.clusters, ofB.clusters), differ(ofA.ids, ofB.ids), differ(ofA.addresses, ofB.addresses) && !sameID:
		return false
	}
	return a.sum.steps == 0 || !b.sum.events.beginAnew(&a.sum.events)
}

// isNamedOlder reports whether a is a rotated piece of the file of b. If its times are later, the clock was set back.
func isNamedOlder(a, b *Server) bool {
	piece := ingest.PieceOf(a.path())
	return !piece.Current() && slices.ContainsFunc(b.Logs, func(l *Log) bool { return l.Path == piece.Log })
}

// missingPiece returns the name of a rotated piece that lies between two of the server's, and is not among all logs, or "".
func (s *Server) missingPiece(all []*Log) string {
	for i := 1; i < len(s.Logs); i++ {
		piece := logname.Between(s.Logs[i-1].Path, s.Logs[i].Path)
		isIt := func(l *Log) bool { return l.Path == piece || strings.HasPrefix(l.Path, piece+".") }
		if piece != "" && !s.sideBySide && !slices.ContainsFunc(all, isIt) {
			return piece
		}
	}
	return ""
}

// dated reports whether it is known when the logs begin and end.
func (s *Server) dated() bool {
	return s.sum.first.Time != 0 && !slices.ContainsFunc(s.Logs, func(l *Log) bool { return !l.entire().whole })
}

// joinLives makes one server of those with the same id that follow each other in time, even if the later one begins anew.
// A third log must span the gap between them: that shows that the cluster is the same, unless the user has stated it. It
// returns nil unless that holds for all of them.
func joinLives(servers []*Server, stated bool) []*Server {
	if slices.ContainsFunc(servers, func(s *Server) bool { return !s.dated() }) {
		return nil
	}
	inOrder := inOrderOfTime(servers)
	latest := map[string]*Server{}
	earlier := map[*Server]*Server{}
	for _, s := range inOrder {
		names := s.identities()
		if i := slices.IndexFunc(names, func(name string) bool { return latest[name] != nil }); i >= 0 {
			earlier[s] = latest[names[i]]
		}
		for _, name := range names {
			latest[name] = s
		}
	}
	for s, before := range earlier {
		spans := func(third *Server) bool {
			return third != s && third != before && third.sum.first.Time <= before.sum.last && third.sum.last >= s.sum.first.Time
		}
		follows := before.sum.last <= s.sum.first.Time && !isNamedOlder(s, before) && !s.sum.events.repeatInOtherZone(&before.sum.events)
		namedApart := s.given != "" && before.given != "" && s.given != before.given
		if !follows || namedApart || !stated && !slices.ContainsFunc(servers, spans) {
			return nil
		}
	}
	for _, s := range inOrder {
		first := s
		for earlier[first] != nil {
			first = earlier[first]
		}
		if first != s {
			first.place = min(first.place, s.place)
			first.take(s)
		}
	}
	return remaining(slices.Clone(servers))
}

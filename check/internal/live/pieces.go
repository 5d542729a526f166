package live

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
)

// joinPieces gives each followed file the files that are named like its rotated pieces; see [feed.sortPieces].
func joinPieces(inputs []*Input) []*Input {
	byPath := map[string]*Input{}
	byLog := map[string][]string{}
	for _, in := range inputs {
		if log := renamedFrom(in.Path); in.Pipe == nil {
			byPath[in.Path] = in
			byLog[log] = append(byLog[log], in.Path)
		}
	}
	for _, paths := range byLog {
		for _, pieces := range ingest.Rotated(paths) {
			last := len(pieces) - 1
			if piece := ingest.PieceOf(pieces[last]); last > 0 && piece.Current() {
				byPath[pieces[last]].older = pieces[:last]
				inputs = slices.DeleteFunc(inputs, func(in *Input) bool { return slices.Contains(pieces[:last], in.Path) })
			}
		}
	}
	return inputs
}

// rotation is the older files of a feed and then its own, with who is who in them.
type rotation struct {
	logs   []*roster.Log
	roster roster.Roster
}

// surveyPieces reads the rotated files of the feeds that begin with those. It also returns their [roster.Breaks].
func surveyPieces(feeds []*feed) (rotations map[*feed]rotation, breaks []roster.Pause) {
	rotations = map[*feed]rotation{}
	for _, f := range feeds {
		if f.err != nil || f.resumed || len(f.older) == 0 {
			continue
		}
		r := f.surveyRotation(func(string) *ingest.Part { return nil })
		if r.restsOnGuess() { // a host in the lines may settle that, but finding it means reading all of them
			r = f.surveyRotation(partOfOneHost)
		}
		rotations[f] = r
		breaks = append(breaks, roster.Breaks(r.logs)...)
	}
	return rotations, breaks
}

func (f *feed) surveyRotation(partOf func(path string) *ingest.Part) (r rotation) {
	for _, path := range append(slices.Clone(f.older), f.Path) {
		l := roster.Read(ingest.File{Path: path}.JudgedBy(f.judge), partOf(path), f.judge.Given)
		l.Alone, r.logs = true, append(r.logs, l)
	}
	r.roster = roster.Group(r.logs)
	return r
}

// restsOnGuess reports whether only a guess joins some pieces.
func (r rotation) restsOnGuess() bool {
	isGuessed := func(s *roster.Server) bool { return len(s.Certain()) < len(s.Logs) }
	return slices.ContainsFunc(r.roster.Clusters, func(c roster.Cluster) bool { return slices.ContainsFunc(c.Servers, isGuessed) })
}

// partOfOneHost returns the only log in a file whose lines name their host, or nil. The roster of the live logs does not know that host.
func partOfOneHost(path string) *ingest.Part {
	if parts := ingest.Parts(path); len(parts) == 1 && parts[0].Origin().Host != "" {
		return parts[0]
	}
	return nil
}

// sinceBreak returns the pieces before the current one that none of some breaks separates from it.
func sinceBreak(older []*roster.Log, current *roster.Log, breaks []roster.Pause) []*roster.Log {
	for i, pause := range slices.Backward(roster.Pauses(append(slices.Clone(older), current))) {
		if pause.IsAmong(breaks) {
			return older[i+1:]
		}
	}
	return older
}

// sortPieces lets the roster decide which of the older files are read before the feed's own, and in which order. It drops
// copies, and returns the files that the log does not continue, such as those of other servers. A file that only a guess
// joins to the log is one of those, so that the roster of the live logs records that guess.
func (f *feed) sortPieces(pieces rotation, breaks []roster.Pause) (others []string) {
	if len(f.older) == 0 {
		return nil
	}
	logs, r := pieces.logs, pieces.roster
	if slices.ContainsFunc(logs, func(l *roster.Log) bool { return l.Err == nil && l.Mixed() }) { // the roster joins only logs of one server
		return nil
	}
	current := logs[len(logs)-1]
	continued := sinceBreak(continuedBy(current, logs, r), current, breaks)
	f.older, f.pauses = nil, roster.Pauses(append(slices.Clone(continued), current))
	next := continued
	for _, l := range logs[:len(logs)-1] {
		switch {
		case slices.Contains(r.Unread, l): // no line says where it belongs, so its name does
			f.older = append(f.older, l.Path)
		case slices.Contains(continued, l):
			f.older, next = append(f.older, next[0].Path), next[1:]
		case !slices.Contains(r.Copies, l):
			others = append(others, l.Path)
		}
	}
	return others
}

// continuedBy returns the logs that the current one goes on from, oldest first. If its own lines show nothing so far,
// it belongs to the server of the newest file that does.
func continuedBy(current *roster.Log, logs []*roster.Log, r roster.Roster) []*roster.Log {
	var newest *roster.Log
	for _, l := range slices.Backward(logs) {
		if !slices.Contains(r.Unread, l) {
			newest = cmp.Or(newest, l)
		}
	}
	for _, c := range r.Clusters {
		for _, s := range c.Servers {
			before := slices.DeleteFunc(slices.Clone(s.Certain()), func(l *roster.Log) bool { return l == current })
			endsThere := newest != current || s.Logs[len(s.Logs)-1] == current
			if slices.Contains(s.Logs, newest) && endsThere && !s.SideBySide() {
				return before
			}
		}
	}
	return nil
}

// gap returns the first piece that is missing between the older ones. Their names are saved, so it outlasts a restart.
func (f *feed) gap() assume.Omissions {
	for i := 1; i < len(f.older); i++ {
		piece := logname.Between(f.older[i-1], f.older[i])
		isIt := func(path string) bool { return path == piece || strings.HasPrefix(path, piece+".") }
		if piece != "" && !slices.ContainsFunc(f.older, isIt) {
			return assume.Omissions{roster.MissingPiece(piece)}
		}
	}
	return nil
}

// refuseEarlier finds the pieces that have arrived while no check ran, and are older than all that a saved cluster has had from
// their server.
func (c *liveCheck) refuseEarlier(pieces []string, q *queue) {
	first := int64(math.MaxInt64)
	for _, g := range q.logs {
		if g.hadOwn { // its own trace has had earlier lines, and nothing says since when
			return
		}
		first = min(first, g.survey.Memory().First)
	}
	for _, path := range pieces {
		if endsBefore(path, first) && adapterOf(path, c.judge()) != "" {
			c.refuse(path, "it is older than the lines that the saved state has of its server")
		}
	}
}

// endsBefore reports whether a file has lines with times, and all of those are before some time.
func endsBefore(path string, end int64) (dated bool) {
	src, err := ingest.Open(path, 0)
	if err != nil {
		return false
	}
	defer src.Close()
	var stamps ingest.Stamps
	for rec := new(ingest.Record); src.Next(rec); {
		stamp, ok := stamps.Logged(rec)
		if ok && stamp.Time >= end {
			return false
		}
		dated = dated || ok
	}
	return dated
}

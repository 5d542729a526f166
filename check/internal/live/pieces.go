package live

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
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

// sortPieces lets the roster decide which of the older files are read before the feed's own, and in which order. It drops
// copies, and returns the files that the log does not continue, such as those of other servers.
func (f *feed) sortPieces(judge decode.Judge) (others []string) {
	if len(f.older) == 0 {
		return nil
	}
	var logs []*roster.Log
	for _, path := range append(slices.Clone(f.older), f.Path) {
		logs = append(logs, roster.Read(ingest.File{Path: path}.JudgedBy(judge), nil, judge.Given))
	}
	r := roster.Group(logs, false)
	if slices.ContainsFunc(logs, func(l *roster.Log) bool { return l.Err == nil && l.Mixed() }) { // the roster joins only logs of one server
		return nil
	}
	current := logs[len(logs)-1]
	continued, doubt := continuedBy(current, logs, r)
	f.older, f.doubt = nil, doubt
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

// continuedBy returns the logs that the current one goes on from, oldest first, and why they must not pass. If its own lines
// show nothing so far, it belongs to the server of the newest file that does.
func continuedBy(current *roster.Log, logs []*roster.Log, r roster.Roster) (older []*roster.Log, doubt string) {
	var newest *roster.Log
	for _, l := range slices.Backward(logs) {
		if !slices.Contains(r.Unread, l) {
			newest = cmp.Or(newest, l)
		}
	}
	for _, c := range r.Clusters {
		for _, s := range c.Servers {
			before := slices.DeleteFunc(slices.Clone(s.Logs), func(l *roster.Log) bool { return l == current })
			endsThere := newest != current || s.Logs[len(s.Logs)-1] == current
			if !slices.Contains(s.Logs, newest) || !endsThere || s.SideBySide() {
				continue
			}
			if len(r.Clusters) > 1 { // the live check decides again on the logs that stay apart
				return before, ""
			}
			return before, c.Doubt
		}
	}
	return nil, ""
}

package live

import (
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
)

// Some writers never rename a log, but go on in a file with a new name: consul-1701406714.log, or the kubelet's 1.log after
// a restart. We call those files a series. Each is a feed of its own, so positions and saved states are those of real files.
// They are read one after the other, and are the log of one server.

// seriesOf returns what the files of a series have in common, or "" for an input that is in none.
func seriesOf(in *Input) string {
	if in.Pipe != nil || in.Path == "" || logname.IsNumbered(in.Path) {
		return ""
	}
	return ingest.PieceOf(in.Path).Log
}

// precedes reports whether a is an earlier file of the series of b.
func precedes(a, b *Input) bool {
	if series := seriesOf(a); a.Path == b.Path || series == "" || series != seriesOf(b) {
		return false
	}
	logs := ingest.Rotated([]string{a.Path, b.Path})
	return len(logs) == 1 && logs[0][0] == a.Path
}

// renamedFrom returns the path that a file had before it was rotated. Unlike [ingest.PieceOf], it does not look at the
// folder, so the kubelet's 1.log.20261201-051720 is from 1.log.
func renamedFrom(path string) string {
	return filepath.Join(filepath.Dir(path), ingest.PieceOf(filepath.Base(path)).Log)
}

// backlog is the inputs that are not opened yet, because an earlier file of their series is still being read.
type backlog struct {
	series [][]*Input // each with its oldest file first
}

func (b *backlog) add(inputs []*Input) {
	at := map[string]int{}
	for i, waiting := range b.series {
		at[seriesOf(waiting[0])] = i
	}
	for _, in := range inputs {
		series := seriesOf(in)
		i, known := at[series]
		if !known || series == "" {
			i = len(b.series)
			at[series] = i
			b.series = append(b.series, nil)
		}
		place := len(b.series[i])
		for place > 0 && precedes(in, b.series[i][place-1]) {
			place--
		}
		b.series[i] = slices.Insert(b.series[i], place, in)
	}
}

// due takes out the next file of each series whose earlier ones are read to their ends.
func (b *backlog) due(feeds []*feed) (inputs []*Input) {
	for i, waiting := range b.series {
		next := waiting[0]
		if !slices.ContainsFunc(feeds, func(f *feed) bool { return f.hasUnread() && precedes(f.Input, next) }) {
			inputs, b.series[i] = append(inputs, next), waiting[1:]
		}
	}
	b.series = slices.DeleteFunc(b.series, func(waiting []*Input) bool { return len(waiting) == 0 })
	return inputs
}

func (f *feed) hasUnread() bool {
	if f.ended || f.err != nil {
		return false
	}
	return f.behind || f.tail != nil && f.tail.Health().Behind > 0 && !f.tail.Health().Barred
}

// predecessor returns the log of the file before that of g in its series, or nil.
func (c *liveCheck) predecessor(g *liveLog) (before *liveLog) {
	if g.series == "" || c.Separate {
		return nil
	}
	for _, other := range c.logs {
		isEarlier := other.series == g.series && precedes(other.feed.Input, g.feed.Input)
		if isEarlier && (before == nil || precedes(before.feed.Input, other.feed.Input)) {
			before = other
		}
	}
	if before != nil && c.givenName(g) != "" && c.givenName(g) != c.givenName(before) { // the user knows better
		return nil
	}
	return before
}

// surveyedBefore returns the latest earlier file of the series that an adapter has recognised, or nil.
func (g *liveLog) surveyedBefore() *liveLog {
	before := g.before
	for before != nil && before.survey == nil {
		before = before.before
	}
	return before
}

// continues reports whether a log goes on from an earlier file of the same server in its cluster.
func (g *liveLog) continues() bool {
	before, t := g.surveyedBefore(), g.cluster
	return before != nil && t != nil && before.cluster == t && before.queue == g.queue
}

// misreads reports whether the next lines of a log, or earlier ones, show another system than the file before it. The
// adapter of that one must not read them.
func (c *liveCheck) misreads(g *liveLog, next []prefixedLine) bool {
	if !g.borrowed {
		return g.misread
	}
	lines := make([][]byte, len(next))
	for i := range next {
		lines[i] = next[i].Data
	}
	if own := g.detector.See(lines); own != nil {
		g.borrowed, g.misread = false, own.Name != g.adapter.Name
		if g.misread {
			c.refuse(g.feed.Name, fmt.Sprintf("it is named like the next file of a log of %s, but has the lines of %s", g.adapter.Name, own.Name))
		}
	}
	return g.misread
}

// retireAfter is how long a file stays open after its server has gone on to the next one.
const retireAfter = time.Minute

// retire stops following the files that their servers have left. A deleted one would keep its space on the disk.
func (c *liveCheck) retire() {
	for _, g := range c.logs {
		if !g.continues() {
			continue
		}
		f := g.surveyedBefore().feed
		if f.stop != nil && !f.ended && c.now-f.deliveredAt > retireAfter && !f.hasUnread() {
			f.stop()
		}
	}
}

package live

import (
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// unknownLog counts the warnings and errors of a log while no adapter recognises it. It has no story, so nothing explains any.
type unknownLog struct {
	tally unexplained.Tally
	news  events.Warnings
}

// countWarning shows a line to the tally of a log that has no adapter so far.
func (g *liveLog) countWarning(line *ingest.Record) {
	if g.adapter != nil {
		g.unknown = nil
		return
	}
	if g.unknown == nil {
		g.unknown = &unknownLog{}
	}
	g.unknown.tally.See(line.Data, line.Ref)
}

func (g *liveLog) warnings() []unexplained.Log {
	if g.unknown == nil || g.adapter != nil {
		return nil
	}
	return []unexplained.Log{{Tally: &g.unknown.tally}}
}

func (g *liveLog) place(ref spec.Ref) report.Position {
	piece, line := ingest.SplitRef(ref)
	if piece < len(g.feed.older) {
		return report.Position{Source: g.feed.older[piece], Line: line}
	}
	return report.Position{Source: g.feed.Name, Line: line}
}

// publishWarnings passes on the new warnings and errors of a log, once the watchers know that it is not checked.
func (c *liveCheck) publishWarnings(g *liveLog) {
	if logs := g.warnings(); logs != nil && g.unchecked {
		g.unknown.news.Tell(logs, g.place, func(_ uint64, e events.Event) { c.publish(g.title(), e) })
	}
}

// unrecognised is the result for a log that no adapter has recognised until its end.
func (c *liveCheck) unrecognised(g *liveLog, err error) drive.Result {
	result := drive.Unopened(&c.Options, g.title(), err)
	result.Report.Unexplained = unexplained.Report(g.warnings(), func(int64) bool { return false }, g.place)
	return result
}

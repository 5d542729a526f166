package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
)

// setBack is how far time may go back between two lines of one log. Threads read the clock before they write.
const setBack = int64(time.Second)

// maxSections is the most logs that are looked for in a file without prefixes.
const maxSections = 256

// sections takes apart what `cat n1.log n2.log` has joined. Time goes back where the next log begins. It does that too
// if a clock is set back, so each section must name a server of its own, and all must be one cluster. Otherwise it
// returns none.
func (o *Options) sections(path string) []*ingest.Part {
	if o.Separate || len(o.Servers) > 0 {
		return nil
	}
	src, err := ingest.Open(path, 0)
	if err != nil {
		return nil
	}
	defer src.Close()
	if !src.MayGoBack(setBack) {
		return nil
	}
	adapter, err := chooseFor(src, o.Adapter)
	if err != nil || !adapter.ordinary() {
		return nil
	}
	var stamps ingest.Stamps
	var latest int64
	name, count := "from line 1", 1
	parts, err := ingest.SplitBy(src.OldestFirst(), func(rec *ingest.Record) string {
		stamp, ok := stamps.Read(rec.Data)
		if ok && stamp.Time < latest-setBack && count <= maxSections {
			_, line := ingest.SplitRef(rec.Ref)
			name, count = fmt.Sprintf("from line %d", line), count+1
		}
		if ok {
			latest = stamp.Time
		}
		return name
	})
	if err != nil || count < 2 || count > maxSections {
		return nil
	}
	var logs []*serverLog
	for _, p := range parts {
		logs = append(logs, newLog(p.Name, []*preview{previewPart(path, p, p.Name, adapter)}))
	}
	nameless := func(l *serverLog) bool { return l.server == l.name && len(l.survey.own()) == 0 }
	if slices.ContainsFunc(logs, nameless) {
		return nil
	}
	if found, _ := clusters(logs, false); len(found) != 1 || len(found[0]) != len(parts) {
		return nil
	}
	return parts
}

// ordinary reports whether the adapter reads a log that a server writes for people, as opposed to a trace.
func (c *Choice) ordinary() bool { return c.Against == "" && (c.Printed || c.Tables != nil) }

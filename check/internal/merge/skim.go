package merge

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/skipped"
)

func (c *Merge) SkipQuiet() {
	c.skims = true
	for _, m := range c.members {
		m.skim()
	}
}

// Skimming says which lines of a server need not arrive.
func (c Live) Skimming(server int) ingest.Skim { return c.members[server].skimming() }

func (m *member) skim() { m.Skim(m.skimming()) }

func (m *member) skimming() ingest.Skim {
	if m.stamps == nil {
		return m.Skimming(0)
	}
	return m.Skimming(decode.SignOfLife)
}

// Current returns the number of the server whose log has the current line, and the time of that line.
func (c *Merge) Current() (server int, time int64) { return slices.Index(c.members, c.last), c.Time() }

// Reread calls each with the finished lines of a server from some line on, until that returns false.
func (c *Merge) Reread(server int, after uint64, each func(skipped.Line) bool) error {
	m := c.members[server]
	var rec ingest.Record
	var stamps ingest.Stamps
	var read uint64
	for next := 0; next < len(m.server.Logs); {
		src, logs, err := m.server.Open(next, m.number+next)
		if err != nil {
			return err
		}
		for next += logs; src.Next(&rec); read++ {
			if read >= after && !each(m.lineOf(&rec, &stamps)) {
				return src.Close()
			}
		}
		if err := src.Close(); err != nil { // the check has reported an error in reading, and has gone on too
			return err
		}
	}
	return nil
}

func (m *member) lineOf(rec *ingest.Record, stamps *ingest.Stamps) skipped.Line {
	file, number := ingest.SplitRef(rec.Ref)
	line := skipped.Line{Source: m.merge.files[file], Number: number, Text: rec.Data}
	if m.stamps != nil {
		stamp, _ := stamps.Of(rec)
		_, line.Time = m.locate(rec.Ref, stamp)
	}
	return line
}

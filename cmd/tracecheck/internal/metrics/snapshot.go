package metrics

import (
	"cmp"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// shownServers limits the series of one trace.
const shownServers = 2000

// Snapshot holds the numbers of one trace at one moment.
type Snapshot struct {
	trace                 string
	checked, ignored      uint64
	unrecognised, damaged uint64
	groups                int
	read                  time.Time // when the last line was read
	broken                []brokenRule
	servers               []serverNow
	left                  int                      // servers that are not shown
	files                 map[string]ingest.Health // those that are followed
}

type brokenRule struct {
	rule       *spec.Rule
	sure, open uint64 // violations, and inconclusive findings
}

type serverNow struct {
	group, server string
	state         spec.State
}

// Tally adds the counters of one trace (sign +1), or takes them out again (-1). Its servers count as not shown.
func (s *Snapshot) Tally(d *check.Driver, sign int) {
	l, by := &d.Report.Lines, uint64(sign)
	s.checked += by * l.Checked
	s.ignored += by * l.Ignored
	s.unrecognised += by * l.Unrecognised
	s.damaged += by * l.Damaged
	s.groups += sign * d.Checker.Groups()
	d.Checker.Broken(func(r *spec.Rule, sure, open uint64) { s.broken = count(s.broken, r, by*sure, by*open) })
	d.Checker.Standings(func(*spec.Group, spec.ID, spec.State) { s.left += sign })
}

func (s *Snapshot) lines() uint64 { return s.checked + s.ignored + s.unrecognised + s.damaged }

// Add adds one trace and shows its servers. Name goes before the names of its groups; it is empty for a single trace.
func (s *Snapshot) Add(d *check.Driver, name string) {
	s.Tally(d, +1)
	d.Checker.Standings(func(g *spec.Group, id spec.ID, state spec.State) {
		group := cmp.Or(name, g.Name)
		if name != "" && g.Name != "" {
			group = name + "/" + g.Name
		}
		if len(s.servers) == shownServers {
			return
		}
		s.left--
		s.servers = append(s.servers, serverNow{report.Plain(group), report.Plain(g.NameOf(id)), state})
	})
}

// count adds to how often a rule was broken.
func count(list []brokenRule, r *spec.Rule, sure, open uint64) []brokenRule {
	if i := slices.IndexFunc(list, func(b brokenRule) bool { return b.rule == r }); i >= 0 {
		list[i].sure += sure
		list[i].open += open
		return list
	}
	return append(list, brokenRule{r, sure, open})
}

// Continued returns a snapshot of a trace that begins with the counters of s. read is when its last line was read.
func (s *Snapshot) Continued(trace string, read time.Time) *Snapshot {
	next := *s
	next.trace, next.read, next.broken = trace, read, slices.Clone(s.broken)
	return &next
}

// Skipped counts lines that belong to no driver.
func (s *Snapshot) Skipped(ignored, unrecognised uint64) {
	s.ignored += ignored
	s.unrecognised += unrecognised
}

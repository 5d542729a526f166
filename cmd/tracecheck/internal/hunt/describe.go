package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// Reach says what a hunt has brought about.
func (s Status) Reach() string {
	return prose.List([]string{prose.Plural(s.Leaders, "leader"), prose.Plural(s.Scenes, "scene"), prose.Plural(s.Operations, "successful operation")})
}

// shownFaults is how many faults before a finding are listed.
const shownFaults = 10

// Describe adds notes to the report of a hunt's files: what was done, what led to the first finding, and where the files
// are if they are kept.
func (o *Outcome) Describe(r *report.Report, run Options, kept bool) {
	note := func(topic, format string, args ...any) {
		r.Summary.Notes = append(r.Summary.Notes, replay.Note{Topic: topic, Text: fmt.Sprintf(format, args...)})
	}
	timeout := "was not measured"
	if o.Timeout > 0 {
		timeout = fmt.Sprint("is about ", o.Timeout.Round(10*time.Millisecond))
	}
	note("hunt", "%v with seed %d: %s; the election timeout %s", o.Elapsed.Round(time.Second), run.Seed, o.Reach(), timeout)
	if r.ExitCode() == 0 {
		note("reached", "%s", reached(r.Summary.Situations))
	} else {
		for _, f := range o.faultsBefore(gravest(r.Findings)) {
			note("fault", "%s", f)
		}
	}
	if len(r.Summary.Gaps) > 0 {
		note("help", `a hunt takes the names of keys as --header '{"keys":{"%s":"YourKey"}}'`, r.Summary.Gaps[0].Key)
	}
	if !run.Durable && r.ExitCode() == 0 {
		note("hunt", "no server was killed; if yours keep their state in their folders, add --durable")
	}
	if kept {
		note("files", "%s has all faults, and what the servers have logged and stored. To check again: tracecheck check %s",
			run.Folder, strings.Join(o.Evidence(), " "))
	}
}

func reached(situations []replay.Situation) string {
	var names []string
	for _, s := range situations {
		if s.Count > 0 {
			names = append(names, s.Name)
		}
	}
	return fmt.Sprintf("%d situations: %s", len(names), strings.Join(names, ", "))
}

// gravest returns the first violation or alarm, or else the first finding that is inconclusive; nil if there is none.
func gravest(findings []*report.Finding) (first *report.Finding) {
	for _, f := range findings {
		switch {
		case f.Rule.Quality():
		case !f.Open:
			return f
		case first == nil:
			first = f
		}
	}
	return first
}

// faultsBefore returns the last faults before a finding, from the start of their scene if that is near. Without a finding
// they are the last of the run.
func (o *Outcome) faultsBefore(finding *report.Finding) []Fault {
	faults := o.Faults
	isLater := func(f Fault) bool {
		if finding.Operations != nil {
			return f.HistoryLine >= finding.Pos.Line
		}
		return f.TraceLine >= finding.Pos.Line
	}
	if finding != nil {
		if end := slices.IndexFunc(faults, isLater); end >= 0 {
			faults = faults[:end]
		}
	}
	faults = faults[max(len(faults)-shownFaults, 0):]
	for i, f := range slices.Backward(faults) {
		if strings.HasPrefix(f.Text, "scene ") && i < len(faults)-1 {
			return faults[i:]
		}
	}
	return faults
}

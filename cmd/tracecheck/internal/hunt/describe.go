package hunt

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/huntstep"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// How much is listed before a finding.
const shownFaults, shownLosses, shownSteps = 10, 5, 120

func (o *Outcome) note(topic, format string, args ...any) {
	o.notes = append(o.notes, replay.Note{Topic: topic, Text: fmt.Sprintf(format, args...)})
}

// Describe adds notes to the report of a hunt's files: what was done, what led to the first finding, and where the files
// are if they are kept. The situations become those of all runs.
func (o Outcome) Describe(r *report.Report, kept bool) {
	ofScript := o.notes
	o.notes = nil
	if o.runs > 0 {
		r.Summary.Situations = o.situations
	}
	if r.Summary.Unseen != nil {
		r.Summary.Unseen.IsFixed = true
	}
	if o.options.script == nil {
		o.noteEffort()
		if r.ExitCode() == 0 || len(r.Findings) == 0 {
			o.noteReach(r)
		}
	}
	o.notePower()
	if r.ExitCode() != 0 {
		for _, f := range o.faultsBefore(gravest(r.Findings)) {
			if f.Text != playsScript {
				o.note("fault", "%s", f)
			}
		}
		if len(o.story) > 0 {
			r.Hunt = &huntstep.Diagram{Servers: o.servers, Steps: outline(o.story, gravest(r.Findings))}
			o.noteStory(r.Hunt.Steps)
		}
	}
	o.notes = append(o.notes, ofScript...)
	if len(r.Summary.Gaps) > 0 {
		o.note("help", `a hunt takes the names of keys as --header '{"keys":{"%s":"YourKey"}}'`, r.Summary.Gaps[0].Key)
	}
	if kept {
		command := "tracecheck check"
		for _, path := range o.Evidence() {
			command += " " + advice.Quote(path)
		}
		o.note("files", "%s has all faults, and what the servers have logged and stored. To check again: %s", o.options.Folder, command)
	}
	r.Summary.Notes = append(r.Summary.Notes, o.notes...)
}

func (o *Outcome) noteEffort() {
	timeout := "was not measured"
	if o.timeout > 0 {
		timeout = fmt.Sprint("is about ", o.timeout.Round(10*time.Millisecond))
	}
	o.note("hunt", "%v with seed %d: %s; the election timeout %s", o.Elapsed.Round(time.Second), o.options.Seed, o.Reach(), timeout)
	if o.runs > 0 && o.timeout > 0 {
		o.note("clock", "virtual: %s with %s in all; this report is about one run", prose.Plural(o.runs, "run"), prose.Plural(int(o.played/o.timeout), "election timeout"))
	}
}

// noteReach says what a hunt without a finding has tried, and what it has not.
func (o *Outcome) noteReach(r *report.Report) {
	var never, untried []string
	for _, s := range scenes {
		switch n, fits := o.completed[s.name]; {
		case n == 0 && o.givenUp[s.name] > 0:
			never = append(never, s.name)
		case n == 0 && fits:
			untried = append(untried, s.name)
		}
	}
	if untried != nil {
		o.note("scenes", "there was no time for %s", strings.Join(untried, ", "))
	}
	if never != nil {
		o.note("scenes", "%d of %d were given up; never completed: %s", o.givenUp.sum(), o.givenUp.sum()+o.completed.sum(), strings.Join(never, ", "))
	}
	if r.ExitCode() != 0 {
		return
	}
	o.note("reached", "%s", reached(r.Summary.Situations))
	if o.undecided > 0 {
		o.note("hunt", "%s showed too little for a verdict", prose.Plural(o.undecided, "run"))
	}
	if o.mayCommand(script.SetVoters) {
		o.note("members", "the leader's voters changed %s", prose.Plural(o.configs, "time"))
	} else if slices.Contains(o.verbs, script.SetVoters) {
		o.note("members", `the voters were not changed, because no server printed {"config":…} when it started`)
	}
	if !o.options.Durable {
		o.note("hunt", "no server was killed; if yours keep their state in their directories, add --durable")
	}
}

func (o *Outcome) notePower() {
	switch {
	case o.unfollowed != "":
		o.note("power", "the program %s, which the hunt cannot follow; what it did not follow has lost nothing", o.unfollowed)
	case o.options.PowerLoss:
		o.note("power", "in the whole hunt, servers lost power %s, and a file lost unsynced writes %s", prose.Plural(o.kills, "time"), prose.Plural(o.losses, "time"))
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

// gravest returns the finding that the report's headline names: the first violation, or else the first alarm, or else the first
// finding that is inconclusive. It is nil if there is none.
func gravest(findings []*report.Finding) *report.Finding {
	findings = slices.DeleteFunc(slices.Clone(findings), func(f *report.Finding) bool { return f.Rule.Quality() })
	if len(findings) == 0 {
		return nil
	}
	rank := func(f *report.Finding) int {
		return slices.Index([]bool{!f.Open && !f.Rule.Alarm(), !f.Open, true}, true)
	}
	return slices.MinFunc(findings, func(a, b *report.Finding) int { return rank(a) - rank(b) })
}

// faultsBefore returns the last faults before a finding, from the start of their scene if that is near. Without a finding
// they are the last of the run. What files have lost earlier is added, because that may show much later.
func (o *Outcome) faultsBefore(finding *report.Finding) []Fault {
	faults := o.faults
	if finding != nil {
		if end := slices.IndexFunc(faults, func(f Fault) bool { return f.isAfter(finding) }); end >= 0 {
			faults = faults[:end]
		}
	}
	first := max(len(faults)-shownFaults, 0)
	for i := first; i < len(faults)-1; i++ {
		if strings.HasPrefix(faults[i].Text, "scene ") {
			first = i
		}
	}
	losses := slices.DeleteFunc(slices.Clone(faults[:first]), func(f Fault) bool { return !strings.HasPrefix(f.Text, lossPrefix) })
	return append(losses[max(len(losses)-shownLosses, 0):], faults[first:]...)
}

package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/skipped"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec/own"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// This file words the first line of a summary, after the verdict and the name of the trace.

// headline returns the text after the verdict and the trace's name. An accident comes first, whatever the verdict is.
func headline(r *Report) string {
	if r.Summary.Verdict == replay.Conforms {
		return r.passHeadline()
	}
	gravest := r.gravest()
	if !r.mayReassure() || r.Summary.Verdict == replay.Loss { // the outcome is worse than any state
		return joinClauses(gravest, outcome(r), r.worstOfState(), r.worstIncident(true)) + r.ofModule() + r.howItEnds()
	}
	state := r.worstOfState()
	return joinClauses(gravest, state, r.worstIncident(gravest+state != ""), outcome(r)) + r.ofModule() + r.howItEnds()
}

// gravest returns the news that comes before any state and any verdict, or "".
func (r *Report) gravest() string {
	return cmp.Or(r.accident(), r.uncleanElections(), r.whoDiffers())
}

// ofModule adds what the built-in specification says, if it was asked.
func (r *Report) ofModule() string {
	s := r.Summary
	m := s.Module
	isKRaft := m != nil && m.Name == "KRaft.tla"
	refusal := slices.IndexFunc(r.Findings, func(f *Finding) bool { return f.Rule == own.Rules[0] })
	switch {
	case m == nil:
		return r.opinionOnPass()
	case refusal >= 0 && r.Findings[refusal].Unless != "":
		return fmt.Sprintf("; %s and the built-in machine disagree about %s", m.Name, r.at(r.Findings[refusal].Pos))
	case refusal >= 0:
		return fmt.Sprintf("; %s rejects %s", m.Name, r.at(r.Findings[refusal].Pos))
	case m.Unchecked && s.Doubt.Ref != 0:
		return fmt.Sprintf("; not checked against %s %s", m.Name, r.doubt())
	case m.Unchecked && m.Allowed == 0 && isKRaft:
		return "; not checked against KRaft.tla, which needs the controllers' logs or the metadata log"
	case m.Unchecked && m.Allowed == 0:
		return fmt.Sprintf("; not checked against %s, which needs a trace that shows the state of each server", m.Name)
	case m.Unchecked:
		return fmt.Sprintf("; only %s of %s were checked against %s", prose.Thousands(m.Allowed), prose.Plural(s.Actions, "step"), m.Name)
	case m.Outside != 0:
		return "; " + m.Name + " " + r.outsideCore(m)
	case s.Violations > 0 && isKRaft:
		return fmt.Sprintf("; %s allows its %s, but sees less than the rules in Go", m.Name, prose.Plural(m.Allowed, "step"))
	case s.Violations > 0:
		return fmt.Sprintf("; %s allows all steps, so it and the built-in machine disagree", m.Name)
	}
	return fmt.Sprintf("; all %s are allowed by %s", prose.Plural(m.Allowed, "step"), m.Name)
}

// noFinding says in how many lines nothing was found. After an incident or at a bad end something is wrong, although no rule may be broken.
func (r *Report) noFinding() string {
	result := "nothing wrong seen"
	if r.showsTrouble() {
		result = "no rule broken"
	}
	checked, all := prose.Thousands(r.Lines.Checked), r.Lines.Read-r.Lines.headers()
	if r.Lines.Checked < all { // or the others would seem to be wrong
		checked = "the checked " + checked
	}
	return fmt.Sprintf("%s in %s of %s%s", result, checked, prose.Plural(all, "line"), r.ofProgram())
}

// headers counts the lines that only say how to read the others. There is nothing in them to check.
func (l *Lines) headers() uint64 {
	for _, reason := range l.Reasons {
		if reason.Kind == "ignored" && reason.Name == skipped.WhyHeader {
			return reason.Count
		}
	}
	return 0
}

// outcome returns the first finding, or what was checked.
func outcome(r *Report) string {
	s := r.Summary
	if r.Empty() {
		return "there is nothing to check"
	}
	if r.unreadable() && r.Story != nil {
		return "these lines show trouble, but no adapter recognises them, so no rule could check them"
	}
	if r.unreadable() {
		return r.Incomplete
	}
	if r.Against != "" {
		return specHeadline(r)
	}
	if text := cmp.Or(r.historyOutcome(), r.dataOutcome()); text != "" {
		return text
	}
	switch s.Verdict {
	case replay.Loss:
		if r.lostEntries() != "" {
			return "committed entries are lost; " + r.scope()
		}
		if s.Account == nil || len(s.Account.Losses) == 0 {
			return "entries may be lost; " + r.scope()
		}
		return lost(s.Account)
	case replay.Violation:
		for i := range r.Findings {
			f := r.Findings[i]
			if f.class() == violation {
				return fmt.Sprintf("first at %s, %s %s (%s)", r.at(f.Pos), f.Rule.ID, f.Rule.Name, prose.Plural(s.Violations, "violation"))
			}
		}
	case replay.Alarm:
		for _, f := range r.Findings {
			if f.class() == alarm && !f.quotesServer() {
				return fmt.Sprintf("%s, at %s, %s %s (%s)", f.Message, r.at(f.Pos), f.Rule.ID, f.Rule.Name, prose.Plural(s.Alarms, "alarm"))
			}
			if f.class() == alarm {
				return fmt.Sprintf("the implementation itself reports that its consensus is broken, first at %s, %s %s (%s)", r.at(f.Pos), f.Rule.ID, f.Rule.Name, prose.Plural(s.Alarms, "alarm"))
			}
		}
	case replay.Inconclusive:
		if hiding := r.Assumed.MayHide(); hiding != nil {
			return hiding[0].Unless + r.ruleOfHeadline()
		}
		if f := r.spoiler(); f != nil && (!f.asksForMapping() || s.Open == 0) {
			return r.spoilt(f)
		}
		for _, f := range r.Findings {
			if f.RestsOn != nil {
				return fmt.Sprintf("a rule is broken if %s; first at %s, %s %s (%s)", f.RestsOn[0].Text, r.at(f.Pos), f.Rule.ID, f.Rule.Name, prose.Plural(s.Open, "finding"))
			}
			if f.hasOtherExplanation() {
				return fmt.Sprintf("something looks wrong, but the input does not prove it, first at %s, %s %s (%s)", r.at(f.Pos), f.Rule.ID, f.Rule.Name, prose.Plural(s.Open, "finding"))
			}
			if f.class() == inconclusive {
				return fmt.Sprintf("either a server is at fault or a line is missing, first at %s, %s %s (%s)", r.at(f.Pos), f.Rule.ID, f.Rule.Name, prose.Plural(s.Open, "finding"))
			}
		}
		if i := r.suspectedLoss(); i != nil {
			return "data is lost if " + i.RestsOn[0].Text
		}
		return tooLittle(r)
	case replay.DamagedInput:
		parts := []string{"no violation in what could be read"}
		if r.Lines.Damaged > 0 && (r.Incomplete == "" || r.Incomplete == "interrupted") { // an error of reading says more
			parts = append(parts, prose.Plural(r.Lines.Damaged, "line")+" could not")
		}
		if r.Incomplete != "" {
			parts = append(parts, r.Incomplete)
		}
		return strings.Join(parts, "; ")
	}
	if d := s.Disks; d.Partitions > 0 && s.Groups == 0 {
		return fmt.Sprintf("%s, %s, %s", prose.Plural(d.Partitions, "partition"), prose.Plural(d.Copies, "copy"), prose.Plural(d.Batches, "batch"))
	}
	if s.Records() && s.Groups == 0 {
		return prose.Plural(r.Lines.Read, "line") + ", " + prose.Plural(s.Account.Clients.Count, "client")
	}
	return r.scope()
}

// scope says how much was read, and of what.
func (r *Report) scope() string {
	s := r.Summary
	servers := prose.Plural(s.Servers, "server")
	if s.Groups > 1 {
		servers = prose.Plural(s.Groups, "group") + ", " + servers
	}
	lines := prose.Plural(r.Lines.Read, "line") + r.ofProgram()
	// If few lines were checked, say how few, so that the pass does not look stronger than it is.
	if r.Lines.Checked < r.Lines.Read/2 || r.Lines.Read < 20 {
		lines = r.noFinding()
	}
	if n := r.Lines.Unrecognised; n > 0 {
		lines += fmt.Sprintf(" (%s not recognised)", prose.Thousands(n))
	}
	return fmt.Sprintf("%s, %s, %s, %s%s", lines, servers, r.lastTerm(), r.electionCount(), r.period())
}

// electionCount returns "3 elections". The lines may show further leaders without their elections, as a follower's log does. Then it
// returns "3 elections (2 implied)".
func (r *Report) electionCount() string {
	shown := r.Summary.Elections
	if r.Story == nil || uint64(len(r.Story.Reigns)) <= shown {
		return prose.Plural(shown, "election")
	}
	all := uint64(len(r.Story.Reigns))
	return fmt.Sprintf("%s (%s implied)", prose.Plural(all, "election"), prose.Thousands(all-shown))
}

// lastTerm returns "term 3", or for Kafka "epoch 3".
func (r *Report) lastTerm() string {
	if strings.HasPrefix(r.Adapter, "kraft") || r.Groups != nil && len(r.Groups.List) > 0 && r.Groups.List[0].Epochs {
		return fmt.Sprint("epoch ", r.Summary.MaxTerm)
	}
	return fmt.Sprint("term ", r.Summary.MaxTerm)
}

// firstUnrecognised says where and why a line was not recognised, since that may be a misspelt step.
func (r *Report) firstUnrecognised() string {
	for _, reason := range r.Lines.Reasons {
		if reason.Kind == "unrecognised" {
			return fmt.Sprintf(", such as %s: %s", r.at(reason.First), reason.Name)
		}
	}
	return ""
}

// specHeadline returns the headline for a check with --spec.
func specHeadline(r *Report) string {
	s, text := r.Summary, ""
	switch s.Verdict {
	case replay.Violation:
		text = fmt.Sprintf("%d of %d steps are not allowed by %s", s.Violations, s.Actions, r.Against)
		if s.Violations == 1 {
			text = fmt.Sprintf("1 of %s is not allowed by %s", prose.Plural(s.Actions, "step"), r.Against)
		}
	case replay.DamagedInput:
		text = cmp.Or(r.Incomplete, "some lines could not be read")
	case replay.Conforms:
		text = fmt.Sprintf("all %d steps are allowed by %s", s.Actions, r.Against)
		if s.Actions == 1 {
			text = "its only step is allowed by " + r.Against
		}
		if n := r.Lines.Unrecognised; n > 0 {
			text += fmt.Sprintf(" (%s not recognised%s)", prose.Plural(n, "more line"), r.firstUnrecognised())
		}
	default:
		text = fmt.Sprintf("nothing that %s forbids was seen, but the lines do not show enough to be sure, %s", r.Against, r.doubt())
		if r.Acquitted > 0 {
			text = fmt.Sprintf("the built-in machine accepts this trace, and %s does not describe %d of %d steps of it", r.Against, r.Acquitted, s.Actions)
		} else if s.Actions == 0 && r.Incomplete == "interrupted" {
			text = "interrupted before a line was checked against " + r.Against
		} else if s.Actions == 0 {
			text = "no line is a step of " + r.Against
		} else if r.FewSteps() {
			text = fmt.Sprintf("only %d of %d steps could be checked against %s", r.Lines.Checked, r.Lines.Checked+r.Lines.Unrecognised, r.Against)
		} else if len(s.Doubt.Unfinished)+len(s.Doubt.Undecided) > 0 && s.Doubt.Ref == 0 && s.Open == 0 {
			text = fmt.Sprintf("nothing that %s forbids was seen", r.Against)
		}
	}
	if names := strings.Join(s.Doubt.Unfinished, ", "); names != "" && r.Incomplete == "interrupted" {
		text += "; not checked to the end: " + names
	} else if names != "" {
		text += "; takes too long, and was not checked to the end: " + names + "; make that cheaper, or leave it out of the configuration"
	}
	if names := strings.Join(s.Doubt.Undecided, ", "); names != "" && s.Verdict == replay.Inconclusive && s.Doubt.Ref == 0 {
		text += "; could not be evaluated after every step: " + names
	}
	return text
}

// doubt says from which line on the result is uncertain, and why.
func (r *Report) doubt() string {
	d := r.Summary.Doubt
	if d.Ref == 0 {
		return "as the findings say"
	}
	text := "since " + r.at(r.Place(d.Ref))
	if d.Why != "" {
		text += ": " + d.Why
	}
	return text
}

// spoiler returns the first finding that makes the trace unreliable, or nil.
func (r *Report) spoiler() *Finding {
	for _, f := range r.Findings {
		if f.Rule.Spoils {
			return f
		}
	}
	return nil
}

// spoilt returns the headline for a finding that makes the trace unreliable. Only some of those are mistakes of its writer.
func (r *Report) spoilt(f *Finding) string {
	what := "the trace has mistakes"
	switch f.Rule {
	case quality.OneServerPerName:
		what = "these lines may be from several clusters, or two servers share a name"
	case quality.OldestLineFirst:
		what = "these lines are not in the order in which they were written"
	}
	if f.isAboutGrouping() {
		return f.Message + r.ruleOfHeadline()
	}
	if f.asksForMapping() {
		return fmt.Sprintf("%s, but %s may show a fault, depending on what it means", r.noFinding(), r.at(f.Pos))
	}
	return fmt.Sprintf("%s, first at %s: %s", what, r.at(f.Pos), f.Message)
}

// isAboutGrouping reports whether a finding says that logs may belong together in another way than they were checked.
func (f *Finding) isAboutGrouping() bool { return f.Rule.ID == "Q21" }

// inHeadline returns the finding about grouping whose whole message is the outcome of the trace, or nil.
func (r *Report) inHeadline() *Finding {
	if r.Summary.Verdict != replay.Inconclusive || r.Against != "" || r.unreadable() || cmp.Or(r.historyOutcome(), r.dataOutcome()) != "" {
		return nil
	}
	f := r.spoiler()
	if hiding := r.Assumed.MayHide(); f == nil || !f.isAboutGrouping() || hiding != nil && hiding[0].Unless != f.Message {
		return nil
	}
	return f
}

// ruleOfHeadline names the rule of the finding that only the headline tells, if there is one.
func (r *Report) ruleOfHeadline() string {
	if f := r.inHeadline(); f != nil {
		return " (" + f.Rule.ID + ")"
	}
	return ""
}

// tooLittle returns the headline for a trace in which too little could be checked.
func tooLittle(r *Report) string {
	l := &r.Lines
	if r.Summary.Doubt.Why != "" && r.Against == "" && r.Summary.Module == nil { // it is no doubt of a specification
		return cmp.Or(r.noteOn("doubt"), r.Summary.Doubt.Why)
	}
	if d := r.Summary.Disks; d.Partitions > 0 && d.Batches == 0 && r.Lines.Read == 0 {
		return "the partitions are empty"
	}
	if a := r.Summary.Account; r.Summary.Exercised == 0 && a != nil && a.Clients != nil {
		return "too little to compare; add the history of a consumer or the disks"
	}
	if r.Summary.Exercised == 0 && r.Summary.Account != nil {
		return "these lines are about data alone, and show no loss"
	}
	if r.hasRows() && r.Groups.Rows.IsDraft {
		return r.noFinding() + ", but " + r.Left.First(assume.Unchecked)
	}
	if r.Summary.Exercised == 0 {
		return nothingChecked(r)
	}
	text := r.noFinding()
	switch {
	case !replay.Understood(l.Checked, l.Unrecognised):
		return fmt.Sprintf("%s, but %s were not recognised", text, prose.Thousands(l.Unrecognised))
	case r.Summary.Unanswered:
		return text + ", but they show no whole election and no replication"
	}
	for _, f := range r.Findings {
		if f.class() == aboutTrace {
			return fmt.Sprintf("%s, but the trace itself has problems, first at %s, %s %s", text, r.at(f.Pos), f.Rule.ID, f.Rule.Name)
		}
	}
	if why := cmp.Or(r.Left.First(assume.Unchecked), r.Left.First(assume.Undecided)); !strings.HasSuffix(r.ofModule(), why) { // which follows
		return text + ", but " + why
	}
	return text
}

// nothingChecked says why no rule had anything to look at.
func nothingChecked(r *Report) string {
	switch {
	case r.hasRows() && r.Lines.Checked == 0:
		return fmt.Sprintf("no row of the mapping matches a line (%s read)", prose.Plural(r.Lines.Read, "line"))
	case len(r.Head()) > 0 || r.nextStep() != "":
		return "these lines show what happened, but no rule could check them"
	case r.foreign():
		return fmt.Sprintf("no line is about consensus (%s read)", prose.Plural(r.Lines.Read, "line"))
	}
	return "nothing could be checked"
}

// foreign reports whether no line is about consensus.
func (r *Report) foreign() bool {
	others := []string{"not a Raft line", "line of another module", "not a quorum line", "blank line"}
	return r.Lines.Checked == 0 && !slices.ContainsFunc(r.Lines.Reasons, func(reason Reason) bool { return !slices.Contains(others, reason.Name) })
}

package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// aspects returns what was checked and what was not, with the input that would allow the rest.
func (r *Report) aspects() []replay.Aspect {
	all := slices.Clone(r.Summary.Aspects)
	for i := range all {
		if a := &all[i]; !a.Checked {
			a.Needs = cmp.Or(a.Needs, r.Needs[a.Topic])
		}
	}
	return all
}

// covered returns what was checked and what was not, each as a list of phrases.
func (r *Report) covered() (checked, unchecked []string) {
	for _, a := range r.aspects() {
		switch {
		case a.Checked && strings.Contains(strings.Join(checked, "; "), a.Text): // both ways of recording a run have checked it
		case a.Checked:
			checked = append(checked, a.Text)
		case a.Needs != "":
			unchecked = append(unchecked, a.Text+" (that needs "+a.Needs+")")
		default:
			unchecked = append(unchecked, a.Text)
		}
	}
	return checked, unchecked
}

// uncheckedInShort is the second result of [Report.covered] without what every report of such logs says: the input that would allow
// more, and the times at which each log begins and ends.
func (r *Report) uncheckedInShort() (unchecked []string) {
	var gaps []string
	for _, a := range r.Summary.Aspects {
		switch {
		case a.Checked:
		case a.Topic == "times":
			gaps = briefGaps(a.Text)
		case a.Needs != "":
			unchecked = append(unchecked, a.Text+" (that needs "+a.Needs+")")
		case a.Topic == replay.TopicData && r.isOfTest(): // their logs may have been compared
			unchecked = append(unchecked, strings.Replace(a.Text, "the servers hold", "the state machines hold", 1))
		default:
			unchecked = append(unchecked, strings.Replace(a.Text, "the replication of entries", "replication", 1))
		}
	}
	return append(unchecked, gaps...)
}

// briefGaps keeps the servers without a log of a list of gaps, and sums up the others.
func briefGaps(text string) []string {
	all := strings.Split(text, "; ")
	absent := slices.DeleteFunc(slices.Clone(all), func(gap string) bool { return !strings.Contains(gap, ", whose log is ") })
	if len(absent) < len(all) {
		return append(absent, "gaps in the logs")
	}
	return absent
}

// mayReassure reports whether a reader may take the verdict to mean that the rest is fine.
func (r *Report) mayReassure() bool {
	s := r.Summary
	return s.Violations+s.Alarms == 0 && s.Verdict != replay.Violation && s.Verdict != replay.Alarm && !r.Empty()
}

// aspects says what a verdict without a violation covers. amount says how many lines and rules that took; it may be empty.
func (w *writer) aspects(r *Report, amount string, inFull bool) {
	checked, unchecked := r.covered()
	if !inFull {
		unchecked = r.uncheckedInShort()
	}
	if !r.mayReassure() {
		checked, unchecked = nil, nil
	}
	if len(checked)+len(unchecked) == 0 {
		if amount != "" {
			w.fitted(w.margin("checked"), amount)
		}
		return
	}
	w.aspect("checked", strings.Join(checked, "; "), amount)
	w.aspect("not checked", strings.Join(unchecked, "; "))
}

// aspect writes texts beside a label that is wider than those of [writer.field]. Each text begins a line.
func (w *writer) aspect(label string, texts ...string) {
	for _, text := range texts {
		if text != "" {
			w.wrapped(wideMargin(label), text)
			label = ""
		}
	}
}

// maxUnchecked is how many different things the last lines about many traces list as not checked.
const maxUnchecked = 8

// uncheckedOfPasses says once what was not checked in the traces that got a single line.
func (w *writer) uncheckedOfPasses(rs []*Report) {
	var texts []string
	traces, passes := map[string]uint64{}, uint64(0)
	for _, r := range rs {
		if r.Summary.Verdict != replay.Conforms || r.ExitCode() != 0 {
			continue
		}
		passes++
		for _, text := range r.uncheckedInShort() {
			if traces[text]++; traces[text] == 1 {
				texts = append(texts, text)
			}
		}
	}
	left := max(0, len(texts)-maxUnchecked)
	texts = texts[:len(texts)-left]
	for i, text := range texts {
		if traces[text] < passes {
			texts[i] += ", in " + prose.Plural(traces[text], "trace")
		}
	}
	if left > 0 {
		texts = append(texts, prose.Thousands(left)+" more, which -v lists for each trace")
	}
	line := strings.Join(texts, "; ")
	if line != "" && passes < uint64(len(rs)) { // it follows the summary of another trace, and is not about that one
		line = "among the passes: " + line
	}
	unseen := unseenInPasses(rs)
	w.aspect("not checked", line, untestedInPasses(rs), missedBugs(unseen))
	w.aspect("next", firstAddition(unseen))
}

package report

import (
	"fmt"
	"io"
	"slices"

	"github.com/fatih/color"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec/loss"
	"github.com/tracecheck/tracecheck/story"
)

// This file tells many findings or losses with one cause as that cause. Each keeps its first line, for which scripts look.

// FindingsText writes findings of a trace that has ended. Those that follow an accident stand below it, and only the first
// is written in full, unless the options are verbose.
func FindingsText(out io.Writer, r *Report, findings []*Finding, o TextOptions) error {
	w := &writer{w: out, columns: o.Width}
	var told *Finding
	if o.BeforeSummary && !o.Verbose {
		told = r.inHeadline()
	}
	var consequences, others []*Finding
	for _, f := range findings {
		switch {
		case f == told, r.isLeftToSummary(f, o):
		case r.followsAccident(f):
			consequences = append(consequences, f)
		default:
			others = append(others, f)
		}
	}
	if len(consequences) == 0 {
		w.inFull(r, others, o)
		return w.err
	}
	before := slices.Index(findings, consequences[0])
	w.inFull(r, others[:before], o)
	w.consequences(r, consequences, o)
	w.inFull(r, others[before:], o)
	return w.err
}

func (w *writer) inFull(r *Report, findings []*Finding, o TextOptions) {
	for _, alike := range r.alikeFaults(findings, o) {
		if w.err == nil && !r.isExplainedEarlier(alike[0].proof, o) {
			w.err = alike[0].text(w.w, o)
		}
	}
}

// consequences writes accidents, and the findings that follow them.
func (w *writer) consequences(r *Report, findings []*Finding, o TextOptions) {
	for _, i := range r.accidents() {
		if slices.ContainsFunc(findings, func(f *Finding) bool { return r.entailed(f, i) }) {
			w.printf("%s %s (%s)\n", o.paint(color.FgRed, "cause:"), i.Gist(), r.at(r.Place(i.From.Ref)))
		}
	}
	w.printf("\n")
	if o.Verbose || len(findings) == 1 {
		w.inFull(r, findings, o)
		return
	}
	proof := max(0, slices.Index(findings, r.worst()))
	w.inFull(r, findings[proof:proof+1], o)
	w.printf("%s may follow from the same cause; -v shows each in full:\n", prose.Plural(len(findings)-1, "more finding"))
	for k, f := range findings {
		if k != proof {
			w.title(f, o)
		}
	}
	w.printf("\n")
}

// followsAccident reports whether a finding is [Report.entailed] by any accident.
func (r *Report) followsAccident(f *Finding) bool {
	return slices.ContainsFunc(r.accidents(), func(i *story.Incident) bool { return r.entailed(f, i) })
}

// entailed reports whether a finding comes with an accident or after it, and rests on a line of the same server.
func (r *Report) entailed(f *Finding, accident *story.Incident) bool {
	shows := slices.ContainsFunc(accident.Evidence, func(c story.Clue) bool { return c.Ref == f.Ref })
	if f.class() == aboutTrace || f.Ref < accident.From.Ref && !shows {
		return false
	}
	log := r.Place(accident.From.Ref).Source
	involved := func(e Evidence) bool { return e.Server == accident.Server || e.Peer == accident.Server }
	if len(f.Why) == 0 || shows && f.Pos.Source == log {
		return f.Pos.Source == log
	}
	inLog := r.Files != "" && (f.Pos.Source == log || slices.ContainsFunc(f.Why, func(e Evidence) bool { return e.Pos.Source == log }))
	return inLog || slices.ContainsFunc(f.labelledWhy(), involved)
}

// laterConsequences counts the findings beside one that follow an accident.
func (r *Report) laterConsequences(first *Finding) (n uint64) {
	for _, f := range r.Findings {
		if f != first && r.followsAccident(f) {
			n++
		}
	}
	return n
}

// manyLosses is how many losses with one cause are no longer all written in full.
const manyLosses = 3

// LossesText writes what was lost. Of many losses with one cause only the first is written in full, unless the options are
// verbose.
func LossesText(out io.Writer, r *Report, o TextOptions) error {
	w := &writer{w: out, columns: o.Width}
	for _, alike := range lists.GroupBy(r.Losses(), func(l *Loss) string { return l.Cause }) {
		full := len(alike)
		if full >= manyLosses && !o.Verbose {
			full = 1
		}
		for _, l := range alike[:full] {
			if w.err == nil {
				w.err = LossText(out, l, o)
			}
		}
		if rest := alike[full:]; len(rest) > 0 {
			w.printf("%s more losses come from %s; -v shows each in full:\n", prose.Thousands(len(rest)), rest[0].Cause)
			for _, l := range rest {
				w.lossTitle(l, o)
			}
			w.printf("\n")
		}
	}
	return w.err
}

// lossCauses writes the "cause" rows of the summary.
func (w *writer) lossCauses(losses []loss.Loss) {
	label := "cause"
	for _, alike := range lists.GroupBy(losses, func(l loss.Loss) string { return l.Cause }) {
		var records uint64
		for _, l := range alike {
			records += l.Records
		}
		of := alike[0].Of
		if n := len(lists.GroupBy(alike, func(l loss.Loss) string { return l.Of })); n > 1 {
			of = prose.Plural(n, "partition")
		}
		w.field(label, fmt.Sprintf("%s of %s: %s", prose.Plural(records, "record"), of, alike[0].Cause))
		label = ""
	}
}

// afterLoss is the next step for the worst loss. It is empty if nobody misses anything.
func afterLoss(a *loss.Account) string {
	switch {
	case a.LostCommitted():
		return "copy the data directory of each broker that may still have the records, before it starts and truncates them. " +
			"Check what the consumers have read, and unclean.leader.election.enable"
	case a.Lost():
		return "producers with acks=1 or acks=0 must send these records again; acks=all prevents such a loss"
	}
	return ""
}

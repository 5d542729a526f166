package check

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// This file says what it can about a log that no rule could judge. People paste a few lines and ask why, and the answer is
// often an error that no adapter knows.

// explain adds to an inconclusive result what the errors in its log say.
func (j *Job) explain(ctx context.Context, o Options, result Result) Result {
	r := result.Report
	if r.Summary.Verdict != replay.Inconclusive || o.DecodeOnly || o.Spec != nil || !j.Rereadable() {
		return result
	}
	var head decode.UnknownLog
	if errors.As(result.Err, &head) {
		return j.explainUnknown(ctx, o, result, head)
	}
	if r.Story != nil && r.Files == "" && len(r.Findings) == 0 {
		adviseOnErrors(r, r.Lines.Read)
	}
	return result
}

// explainUnknown reads a log that no adapter recognises for its alarms, its troubles and its warnings.
func (j *Job) explainUnknown(ctx context.Context, o Options, result Result, head decode.UnknownLog) Result {
	anyLog := j.replay(&Choice{Adapter: AnyLog, How: "no other recognises the lines"})
	anyLog.Rereadable, o.Live, o.Prompt = false, false, false // one pass is enough
	read, err := anyLog.Run(ctx, o, func(Pass) {})
	if err != nil || read.Report.Story == nil {
		return result
	}
	if read.Report.Summary.Verdict == replay.Alarm {
		return read
	}
	r := result.Report
	r.Story, r.Place, r.Unexplained = read.Report.Story, read.Report.Place, read.Report.Unexplained
	adviseOnErrors(r, read.Report.Lines.Read)
	if r.Story.Next == "" && len(r.Story.Incidents) == 0 {
		r.Story = nil
		return result
	}
	if slices.ContainsFunc(r.Story.Incidents, func(i *story.Incident) bool { return i.Kind == story.Misconfigured }) {
		return result // the cause is known, and no mapping would add to it
	}
	help := "to check it against the rules, begin a mapping: tracecheck mapping new " + advice.Log(r.Trace)
	if a := head.Closest(); a != nil {
		help += "; or try -a " + a.Name
	}
	r.Summary.Notes = append(r.Summary.Notes, replay.Note{Topic: "help", Text: help})
	return result
}

const (
	// maxExcerpt is the length in lines up to which a log is taken for an excerpt. In a longer one, the errors need have
	// nothing to do with the trouble.
	maxExcerpt = 1000

	// maxChosen is the length up to which somebody has chosen the lines, so that no error among them counts as ordinary.
	maxChosen = 200
)

// adviseOnErrors gives an excerpt without an incident the next step that its errors call for.
func adviseOnErrors(r *report.Report, lines uint64) {
	if lines > maxExcerpt || len(r.Story.Incidents) > 0 {
		return
	}
	isError := func(u report.Unexplained) bool { return u.Level != "warning" }
	var shown, others []report.Unexplained
	for _, u := range r.Unexplained {
		if u.Ordinary = u.Ordinary && (!isError(u) || lines > maxChosen); u.Ordinary {
			others = append(others, u)
		} else {
			shown = append(shown, u)
		}
	}
	r.Unexplained = append(shown, others...)
	if !slices.ContainsFunc(r.Notable(), isError) {
		return
	}
	var remedy string
	for _, u := range r.Notable() {
		n := spec.Note{Kind: spec.Dies}
		adapters.ReadCause([]byte(u.Text), &n)
		remedy = cmp.Or(remedy, n.Next)
	}
	r.Story.Next = cmp.Or(remedy, r.Story.Next, "begin with the first error; the lines before it, and the logs of the other servers, may say more")
}

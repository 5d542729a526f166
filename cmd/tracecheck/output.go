package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/steps"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/report/html"
)

// output is one report that was asked for with -o FORMAT[=PATH].
type output struct {
	format string // one of formats
	w      io.Writer
	file   *outFile // nil for standard output
	text   report.TextOptions
	around *contextPrinter // text: the lines around a finding; nil if not asked for
	page   *pageOutput     // nil unless the format is html
	steps  *steps.View     // nil unless it is the view of replay, which -o cannot name
}

var formats = []string{"text", "json", "ndjson", "junit", "github", "markdown", "html", "itf", "tlc"}

// checkOutputs checks what -o was given, before anything is read or written.
func (f *checkFlags) checkOutputs() error {
	seen := map[string]bool{}
	for _, o := range f.outputs {
		format, path, named := strings.Cut(o, "=")
		switch {
		case !slices.Contains(formats, format):
			return exit{2, fmt.Errorf("unknown format %q for -o, which takes %s%s", format, strings.Join(formats, ", "), suggest(format, formats))}
		case named && path == "":
			return exit{2, fmt.Errorf("-o %s names no file", o)}
		}
		if named {
			path = filepath.Clean(path)
		}
		if seen[path] {
			return exit{2, fmt.Errorf("-o %s: two reports would go to one place", o)}
		}
		seen[path] = true
		if states := format == "itf" || format == "tlc"; states && f.specification == nil {
			return exit{2, fmt.Errorf("-o %s shows the states of a specification, and needs --spec", o)}
		} else if states {
			f.specification.Keep = true
		}
	}
	return nil
}

// checkNoOverwrite refuses an -o that would overwrite one of the traces.
func (f *checkFlags) checkNoOverwrite(traces []string) error {
	for _, o := range f.outputs {
		_, path, named := strings.Cut(o, "=")
		if !named {
			continue
		}
		report, err := os.Stat(path)
		if err != nil || !report.Mode().IsRegular() {
			continue // nothing there that could be lost
		}
		for _, trace := range traces {
			if info, err := os.Stat(trace); err == nil && os.SameFile(report, info) {
				return exit{2, fmt.Errorf("-o %s: the report would overwrite the trace %s", o, trace)}
			}
		}
	}
	return nil
}

// open opens the outputs; the default is text on standard output. In an endless run, text and ndjson files
// are written in place, so that they can be read meanwhile.
func (f *checkFlags) open(stdout io.Writer, endless bool) (outs outputs, err error) {
	asked := f.outputs
	if f.steps != nil {
		outs = outputs{{format: "steps", steps: f.steps}}
	} else if len(asked) == 0 {
		asked = []string{"text"}
	}
	for _, o := range asked {
		format, path, named := strings.Cut(o, "=")
		out := &output{format: format, w: stdout}
		if named {
			how := atomically
			if endless && (format == "text" || format == "ndjson") {
				how = inPlace
				if f.state != "" {
					how = appending
				}
			}
			if out.file, err = createOut(path, how); err != nil {
				outs.discard()
				return nil, exit{2, err}
			}
			out.w = out.file.File
		}
		out.text = report.TextOptions{Color: colored(f.color, out.w), Width: reportWidth(out.w),
			Verbose: f.verbose, AfterFindings: !endless, BeforeSummary: named || !f.quiet}
		out.text.Asked = new(report.Asked)
		if f.context > 0 && format == "text" {
			out.around = &contextPrinter{n: f.context, w: out.w, text: out.text}
		}
		if format == "html" {
			out.page = &pageOutput{lines: map[*report.Report]*html.Pieces{}}
		}
		outs = append(outs, out)
	}
	return outs, nil
}

// outputs are the reports of one run.
type outputs []*output

// found writes a finding to the streaming outputs: text and ndjson.
func (outs outputs) found(r *report.Report, f *report.Finding) error {
	for _, o := range outs {
		var err error
		switch {
		case o.around != nil: // it waits for the lines after it
			o.around.finding(f)
		case o.steps != nil:
			err = o.steps.Found(r, f)
		case o.format == "text":
			err = report.Text(o.w, f, o.text)
		case o.format == "ndjson":
			err = report.StreamFinding(o.w, r, f)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// foundAtEnd writes the findings that have waited for the end of their trace. Their causes are known by then.
func (outs outputs) foundAtEnd(r *report.Report, findings []*report.Finding) error {
	for _, o := range outs {
		if err := o.foundAtEnd(r, findings); err != nil {
			return err
		}
	}
	return nil
}

func (o *output) foundAtEnd(r *report.Report, findings []*report.Finding) error {
	if o.steps != nil {
		return o.steps.End(r, findings)
	}
	if o.format == "text" && o.around == nil {
		return report.FindingsText(o.w, r, findings, o.text)
	}
	for _, f := range findings {
		if err := (outputs{o}).found(r, f); err != nil {
			return err
		}
	}
	return nil
}

// end writes what is known only at the end of a trace. A text that goes to a
// file ends with the summary, which otherwise is on standard error.
func (outs outputs) end(r *report.Report, many bool) error {
	for _, o := range outs {
		o.text.Many = many
		var err error
		switch o.format {
		case "text":
			if o.around != nil {
				err = o.around.flush()
			}
			err = errors.Join(err, report.Afterwards(o.w, r, o.text), report.LossesText(o.w, r, o.text))
			if o.file != nil {
				err = errors.Join(err, report.Summary(o.w, r, o.text))
			}
		case "ndjson":
			err = report.StreamEnd(o.w, r)
		case "html":
			o.page.ends(r)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// printsText reports whether the text of the findings goes to standard output.
func (outs outputs) printsText() bool {
	return slices.ContainsFunc(outs, func(o *output) bool { return o.format == "text" && o.file == nil })
}

// streamed reports whether no output needs the reports of all traces at the end.
func (outs outputs) streamed() bool {
	return !slices.ContainsFunc(outs, func(o *output) bool { return o.format != "ndjson" && (o.format != "text" || o.file != nil) })
}

// finish writes the outputs that cover all traces.
func (outs outputs) finish(rs []*report.Report) error {
	for _, o := range outs {
		var err error
		switch o.format {
		case "text":
			if o.file != nil && len(rs) > 1 {
				err = report.Overall(o.w, rs)
			}
		case "json":
			err = report.JSON(o.w, rs)
		case "junit":
			err = report.JUnit(o.w, rs)
		case "markdown":
			err = report.Markdown(o.w, rs)
		case "html":
			err = o.page.write(o.w, rs)
		case "itf", "tlc":
			err = writeStates(o.w, o.format, rs)
		case "github":
			err = errors.Join(report.GitHub(o.w, rs), stepSummary(rs))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// keep returns what is needed of a report at the end of the run. A folder may have thousands of traces that conform.
func (outs outputs) keep(r *report.Report) *report.Report {
	for _, o := range outs {
		if o.format != "text" && o.format != "ndjson" && o.steps == nil {
			return r
		}
	}
	if r.Summary.Verdict != replay.Conforms || r.ExitCode() != 0 || len(r.Findings) > 0 {
		return r
	}
	return r.Slim()
}

// writeStates writes the specification's states for the first trace with a violation, or else for the first trace.
func writeStates(w io.Writer, format string, rs []*report.Report) error {
	i := slices.IndexFunc(rs, func(r *report.Report) bool { return r.Path != nil && r.Summary.Verdict == replay.Violation })
	if i < 0 {
		i = slices.IndexFunc(rs, func(r *report.Report) bool { return r.Path != nil })
	}
	switch {
	case i < 0:
		return nil
	case format == "itf":
		return report.ITF(w, rs[i])
	}
	return report.TLC(w, rs[i])
}

// stepSummary appends to the step summary when running in GitHub Actions.
func stepSummary(rs []*report.Report) error {
	path := os.Getenv("GITHUB_STEP_SUMMARY")
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(report.Markdown(file, rs), file.Close())
}

// close finishes the files of the reports.
func (outs outputs) close() error {
	var errs []error
	for _, o := range outs {
		if o.file != nil {
			errs = append(errs, o.file.finish())
		}
	}
	return errors.Join(errs...)
}

// discard removes the reports that are not finished.
func (outs outputs) discard() {
	for _, o := range outs {
		if o.file != nil {
			o.file.discard()
		}
	}
}

// written lists the files and folders that the run writes.
func (f *checkFlags) written() (paths []string) {
	for _, o := range f.outputs {
		if _, path, named := strings.Cut(o, "="); named {
			paths = append(paths, path, partOf(path))
		}
	}
	if f.state != "" {
		paths = append(paths, f.state)
	}
	return paths
}

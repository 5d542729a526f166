package main

import (
	"errors"
	"io"
	"os"
	"strings"

	"github.com/cli/browser"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/report/html"
)

// pageOutput is the page that -o html writes. It shows one trace: of several the worst, and of
// equal ones the first.
type pageOutput struct {
	lines *html.Pieces // of the trace that is being read
	seen  int          // its moments so far

	shown *report.Report
	kept  *html.Pieces
}

// page returns the page that was asked for; nil if none was.
func (outs outputs) page() *pageOutput {
	for _, o := range outs {
		if o.page != nil {
			return o.page
		}
	}
	return nil
}

// begins starts collecting the lines of a trace for the page.
func (p *pageOutput) begins(d *check.Driver, t *check.Trace) {
	p.lines, p.seen = &html.Pieces{}, 0
	d.Detail()
	d.Acts = p.lines.Acts
	seen, found := d.Seen, d.Found
	d.Found = func(f *report.Finding) error {
		if !f.Unlisted {
			p.lines.Breaks()
		}
		return found(f)
	}
	d.Seen = func(rec *ingest.Record) error {
		if n := d.Moments(); n != p.seen { // they came with the line before
			p.seen = n
			p.lines.Happens()
		}
		if err := p.lines.Add(t.Place(rec.Ref), rec.Text()); err != nil {
			return err
		}
		return seen(rec)
	}
}

// ends chooses a finished trace for the page, if its verdict is the worst so far.
func (p *pageOutput) ends(r *report.Report) {
	code := report.ExitCode(r.Summary.Verdict)
	if p.shown != nil {
		if before := report.ExitCode(p.shown.Summary.Verdict); report.Worse(before, code) == before {
			return
		}
	}
	p.shown, p.kept = r, p.lines
}

// write writes the page.
func (p *pageOutput) write(w io.Writer, rs []*report.Report) error {
	if p.shown == nil { // no trace could be read
		return nil
	}
	others := []string{}
	for _, r := range rs {
		if r != p.shown {
			others = append(others, r.Trace)
		}
	}
	return html.Write(w, p.shown, p.kept, others)
}

// checkPageAllowed refuses a page for followed files and for consumer groups, which have no single finished run.
func (f *checkFlags) checkPageAllowed(args []string) error {
	asked := f.browse
	for _, o := range f.outputs {
		format, _, _ := strings.Cut(o, "=")
		asked = asked || format == "html"
	}
	if u, _ := groupIn(args); asked && (f.follow || u != nil) {
		return exit{2, errors.New("-o html and --open cannot be used with --follow or with a consumer group")}
	}
	return nil
}

// temporaryPage adds a page in a temporary file to the outputs.
func (f *checkFlags) temporaryPage() (path string, err error) {
	file, err := os.CreateTemp("", "tracecheck-*.html")
	if err != nil {
		return "", err
	}
	if len(f.outputs) == 0 {
		f.outputs = []string{"text"}
	}
	f.outputs = append(f.outputs, "html="+file.Name())
	return file.Name(), file.Close()
}

// show opens a page in the browser, if it was written.
func show(path string, stderr io.Writer) {
	if info, err := os.Stat(path); err != nil || info.Size() == 0 {
		_ = os.Remove(path) // there is nothing in it
		return
	}
	report.Fprintf(stderr, "tracecheck: the page is %s\n", path)
	if err := browser.OpenFile(path); err != nil {
		report.Fprintf(stderr, "tracecheck: cannot open a browser: %v\n", err)
	}
}

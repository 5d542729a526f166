package main

import (
	"fmt"
	"io"
	"time"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// checkRun is one run of check over several traces.
type checkRun struct {
	*checkFlags
	outs    outputs
	stderr  io.Writer
	stdin   io.Reader
	metrics *metrics // nil if none are served

	reports []*report.Report
	many    bool // there is more than one trace
	endless bool // only an interrupt is expected to end it
	code    int  // the worst exit status so far

	side *liveChecks // nil unless several traces are checked at the same time
}

// all checks the traces.
func (r *checkRun) all(jobs []*check.Job) error {
	if r.checkFlags.follow {
		return r.follow(jobs)
	}
	if r.independent(jobs) {
		return r.parallel(jobs)
	}
	for i, j := range jobs {
		if err := r.trace(j, i); err != nil || r.interrupt.requested.Load() {
			return err
		}
	}
	return nil
}

// open opens a trace. Live is nil unless the trace is still being written.
func (r *checkRun) open(j *check.Job, number int, given *check.Choice) (t *check.Trace, live *pipe, err error) {
	switch {
	case r.checkFlags.follow:
		if live, err = r.tail(j.Path, ingest.Spot{}, number); err == nil {
			t, err = check.OpenReader(live, j.Path, j.Path, given)
		}
	case isTopic(j.Path):
		t, err = openTopic(r.interrupt.ctx, j.Path, given)
	case j.Path == "-":
		live = r.interrupt.stdin(r.stdin)
		t, err = j.Open(live, given)
	default:
		t, err = j.Open(r.stdin, given)
	}
	return t, live, err
}

// trace checks one trace. Bad input is reported at once and changes the exit status. An error means that a report could
// not be written.
//
// A file gets a fast pass in the first reading only. If that finds something, a second pass uses all readings.
func (r *checkRun) trace(j *check.Job, number int) error {
	given := r.given
	if r.specification != nil {
		var err error
		if given, err = r.bind(j); err != nil {
			return exit{2, err}
		}
	}
	if r.checkFlags.follow || !j.Rereadable() {
		_, err := r.read(j, number, given, false)
		return err
	}
	undecided, err := r.read(j, number, given, true)
	if undecided && err == nil {
		_, err = r.read(j, number, given, false)
	}
	return err
}

// read makes one pass over a trace. With once, it uses only the first reading. If it returns undecided, it has reported
// nothing, and a second pass is needed.
func (r *checkRun) read(j *check.Job, number int, given *check.Choice, once bool) (undecided bool, err error) {
	if r.state != "" {
		return false, r.resume(j, number, given)
	}
	t, live, err := r.open(j, number, given)
	if err != nil {
		return false, r.reportUnreadable(j.Title(), number, err)
	}
	return r.examine(t, r.driver(t, once, live != nil || r.endless), live, number, once)
}

// reportUnreadable reports that a trace could not be opened.
func (r *checkRun) reportUnreadable(title string, number int, err error) error {
	unread := check.Unreadable(title, err)
	unread.Version, unread.Strict = version(), r.strict
	report.Fprintf(r.stderr, "tracecheck: %v\n", err)
	r.waitForEarlier(number)
	r.reports = append(r.reports, unread)
	return r.outs.end(unread)
}

// examine checks an open trace, with the same results as [checkRun.read].
func (r *checkRun) examine(t *check.Trace, d *check.Driver, live *pipe, number int, once bool) (undecided bool, err error) {
	defer t.Close()
	bar := progress{trace: t, w: r.stderr, began: time.Now()}
	interrupted := r.interrupt.requested.Load
	d.Stop = interrupted
	d.Seen = func(rec *ingest.Record) error { bar.line(); return nil }
	if r.context > 0 && !once {
		d.Seen = func(rec *ingest.Record) error {
			bar.line()
			return r.outs.seen(t.Place(rec.Ref).Source, rec.Text())
		}
	}
	atOnce := !once && (r.context > 0 || live != nil || r.endless) // otherwise wait for the end, because later lines can withdraw a finding
	if atOnce {
		var seen repeatFilter
		d.Found = func(f *report.Finding) error {
			if !seen.shouldPrint(f, time.Now()) {
				return nil
			}
			bar.clear()
			if live != nil && live.kept != nil { // line numbers restart with a new state, so the text counts too
				return reportOnce(live.kept.store, string(f.Line), d.Report, f, r.outs.found)
			}
			return r.outs.found(d.Report, f)
		}
	}
	if p := r.outs.page(); p != nil {
		p.begins(d, t)
	}
	if r.metrics != nil {
		r.metrics.watch(number, d, live)
	}
	if live != nil && live.kept != nil {
		live.kept.watch(d, live)
	}
	err = d.Run()
	bar.clear()
	if err != nil {
		return false, err
	}
	if once && !interrupted() && (d.Checker.Undecided() || r.context > 0 && len(d.Report.Findings) > 0) {
		return true, nil
	}
	r.waitForEarlier(number)
	(&check.Job{Path: t.Name}).Acquit(d.Report)
	return false, r.conclude(d, !atOnce, time.Since(bar.began))
}

// driver returns a driver that is configured by the flags.
func (f *checkFlags) driver(t *check.Trace, once, live bool) *check.Driver {
	o := f.reported()
	o.Once, o.Live = once, live
	d := check.NewDriver(t, o)
	d.Report.Version, d.Report.Strict, d.Report.FailOn = version(), f.strict, f.failOn
	return d
}

// reported returns the options that select what is checked and reported.
func (f *checkFlags) reported() check.Options {
	return check.Options{Complete: f.complete, Groups: f.groups, Options: replay.Options{Only: f.only, Skip: f.skip, MaxFindings: f.max}}
}

// conclude reports on a finished trace. Set findings if they have not been printed yet.
func (r *checkRun) conclude(d *check.Driver, findings bool, took time.Duration) error {
	if findings {
		for _, f := range d.Report.Findings {
			f.Withdrawn = false // it was never printed, so there is nothing to withdraw
			if err := r.outs.found(d.Report, f); err != nil {
				return err
			}
		}
	}
	if err := r.outs.end(d.Report); err != nil {
		return err
	}
	r.reports = append(r.reports, d.Report)
	if p := r.outs.page(); p != nil {
		p.ends(d.Report)
	}
	if err := d.Err(); err != nil {
		r.complain(err)
	}
	if r.quiet {
		return nil
	}
	return r.summarise(d, took)
}

// complain reports input that cannot be read.
func (r *checkRun) complain(err error) {
	report.Fprintf(r.stderr, "tracecheck: %v\n", err)
	r.code = report.Worse(r.code, 3)
}

// summarise prints the summary, and the speed if the run took a second or more. Report files omit the speed, so that
// they are reproducible.
func (r *checkRun) summarise(d *check.Driver, took time.Duration) error {
	if r.interrupt.requested.Load() {
		fmt.Fprintln(r.stderr, "interrupted: what follows is about the lines read so far")
	}
	o := report.TextOptions{Color: colored(r.color, r.stderr), Verbose: r.verbose, Many: r.many}
	if err := report.Summary(r.stderr, d.Report, o); err != nil {
		return err
	}
	if s := took.Seconds(); s >= 1 && !d.Report.Short(o) {
		fmt.Fprintf(r.stderr, "  speed   %.0f lines/s, %.1f MB/s\n", float64(d.Report.Lines.Read)/s, float64(d.Bytes)/1e6/s)
	}
	return nil
}

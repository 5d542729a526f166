package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"syscall"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// exit is an error with its exit status. If err is nil, the problem is already reported.
type exit struct {
	code int
	err  error
}

func (e exit) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit status %d", e.code)
	}
	return e.err.Error()
}

func (e exit) Unwrap() error { return e.err }

// failure gives an error its exit status: 2 for the command line, and 3 for the input.
func failure(err error) error {
	switch {
	case errors.As(err, new(exit)):
		return err
	case errors.As(err, new(check.OptionError)):
		return exit{2, err}
	}
	return exit{3, err}
}

// isClosedOutput reports whether the reader of standard output has left, as head does. That needs no message, unlike
// the end of any other pipe or connection.
func isClosedOutput(err error) bool {
	closed := syscall.EPIPE
	if runtime.GOOS == "windows" {
		closed = 232 // ERROR_NO_DATA
	}
	failed, ok := errors.AsType[*fs.PathError](err)
	return ok && failed.Path == os.Stdout.Name() && errors.Is(failed, closed)
}

// status holds all that decides the exit status of check.
type status struct {
	worst    []*report.Report // the reports that decide so far
	earlier  bool             // an earlier run has found a violation that no report covers
	damaged  bool             // something besides the traces could not be read or saved
	untested bool             // a required situation never occurred
}

// add counts a finished trace. It keeps only one report for each exit status, because a topic may have millions of keys. A trace
// with nothing to check has one status by itself, and another beside a pass.
func (s *status) add(r *report.Report) {
	pass := &report.Report{Lines: report.Lines{Read: 1}, Summary: &replay.Summary{}}
	besidePass := func(r *report.Report) int { return report.ExitCodeOf([]*report.Report{r, pass}) }
	for _, kept := range s.worst {
		if kept.ExitCode() == r.ExitCode() && besidePass(kept) == besidePass(r) {
			return
		}
	}
	s.worst = append(s.worst, r)
}

// exit is the one place that decides the exit status of check. A live check normally ends by SIGTERM, so its verdict
// counts. After Ctrl-C, or if a signal cut a file short, the status is 130 unless something was found.
func (s *status) exit(in *interrupt, endless bool) error {
	inconclusive := report.ExitCode(replay.Inconclusive)
	code := report.ExitCodeOf(s.worst)
	if len(s.worst) == 0 {
		code = inconclusive
	}
	if s.untested {
		code = report.Worse(code, inconclusive)
	}
	if s.damaged {
		code = report.Worse(code, report.ExitCode(replay.DamagedInput))
	}
	if s.earlier {
		code = report.Worse(code, report.ExitCode(replay.Violation))
	}
	found := code != 0 && code != inconclusive
	cutShort := in.requested.Load() && (!endless || in.ctrlC.Load())
	if cutShort && !found {
		code = 130
	}
	if code == 0 {
		return nil
	}
	return exit{code: code}
}

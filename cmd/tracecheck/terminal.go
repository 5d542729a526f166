package main

import (
	"io"
	"os"
	"sync"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/schollz/progressbar/v3"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// colored says whether to colour what goes to w.
func colored(flag string, w io.Writer) bool {
	switch {
	case flag == "always":
		return true
	case flag == "never" || os.Getenv("NO_COLOR") != "":
		return false
	}
	return terminal(w)
}

// reportWidth returns the width of a terminal, or 0 for a file or a pipe, whose text must not depend on the window.
func reportWidth(w io.Writer) int {
	const narrowest = 40 // the labels and a few words
	if !terminal(w) {
		return 0
	}
	return max(columnsOf(w), narrowest)
}

func terminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// progress is a bar on a terminal, for an input that takes longer than a second.
type progress struct {
	w     io.Writer
	mu    sync.Mutex // traces are checked on other goroutines than the one that prints
	trace *check.Trace
	bar   *progressbar.ProgressBar
}

// barEvery is after how many lines the bar is drawn again. A module of TLA+ may check only some hundreds in a second.
const barEvery = 256

// draw shows how far a trace has come.
func (p *progress) draw(t *check.Trace, began time.Time) {
	if t.Size() <= 0 || time.Since(began) < time.Second {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.trace != t {
		p.trace = t
		p.bar = p.newBar(t.Name, t.Size())
	}
	_ = p.bar.Set64(t.Offset()) // a bar that cannot be drawn is no reason to stop
}

// ofDatabases returns the function that shows how far a comparison of databases has come.
func (p *progress) ofDatabases(w io.Writer) func(read, total int64) {
	began, shows := time.Now(), terminal(w)
	p.w = w
	var bar *progressbar.ProgressBar
	return func(read, total int64) {
		if !shows || time.Since(began) < time.Second {
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if bar == nil {
			bar = p.newBar("reading the databases", total)
			p.trace, p.bar = nil, bar
		}
		bar.ChangeMax64(total + 1) // there are several files and passes, so the bar must not finish by itself
		_ = bar.Set64(read)
	}
}

// ofFiles returns the function that shows how far the sorting of many files has come, or nil if w is no terminal.
func (p *progress) ofFiles(w io.Writer) func(stage string, done, all int) {
	if !terminal(w) {
		return nil
	}
	began, shown := time.Now(), ""
	return func(stage string, done, all int) {
		if time.Since(began) < time.Second {
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if stage != shown {
			shown, p.trace = stage, nil
			p.bar = progressbar.NewOptions(all, progressbar.OptionSetWriter(w), progressbar.OptionShowCount(), progressbar.OptionClearOnFinish(),
				progressbar.OptionSetDescription(stage+" files"), progressbar.OptionThrottle(100*time.Millisecond))
		}
		_ = p.bar.Set(done)
	}
}

func (p *progress) newBar(name string, size int64) *progressbar.ProgressBar {
	return progressbar.NewOptions64(size,
		progressbar.OptionSetWriter(p.w), progressbar.OptionShowBytes(true), progressbar.OptionClearOnFinish(),
		progressbar.OptionSetDescription(report.Plain(name)), progressbar.OptionThrottle(100*time.Millisecond))
}

// clear removes the bar before anything else is written.
func (p *progress) clear() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Clear()
	}
}

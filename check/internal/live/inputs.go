package live

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/check/internal/logname"
)

// This file says what is followed, and which of it is not checked. Nobody stops a watcher to read its report.

// settling is how long a new log gets to show its adapter and its cluster, before anything is said about it.
const settling = 3 * hold

// namedFiles is how many files the first line names.
const namedFiles = 12

// announce says which files and folders are followed.
func (j *Job) announce(c *liveCheck) {
	var names []string
	for _, folder := range j.folders.sources {
		names = append(names, "the directory "+folder.Path)
	}
	for _, in := range j.inputs {
		if in.Live && in.Pipe == nil && in.Folder == "" {
			names = append(names, in.Name)
		}
	}
	if len(names) > namedFiles {
		names = append(names[:namedFiles], "and more")
	}
	if names != nil {
		c.publish(j.Title(), events.Event{Kind: events.Following, Text: "following " + strings.Join(names, ", ")})
	}
}

// publish passes on news of an input.
func (c *liveCheck) publish(name string, e events.Event) {
	if c.InputEvent != nil {
		c.InputEvent(name, e)
	}
}

// publishInputs says once what each trace consists of, and why a log is in none.
func (c *liveCheck) publishInputs() {
	for _, t := range c.traces {
		if t.Report.Adapter == "native" && t.Report.Lines.Read == 1 && t.Report.Lines.Checked == 0 { // states or calls may follow a header
			t.began = c.now
		}
		if t.announced != t.Report.Trace && c.now-t.began >= settling && !t.Covered() {
			t.announced = t.Report.Trace
			c.announceTrace(t)
			for _, g := range t.logs {
				c.withdrawUnknown(g, t.Report.Trace)
			}
		}
	}
	for _, f := range c.feeds {
		if f.err != nil && !f.reportedErr {
			f.reportedErr = true
			c.publish(f.Name, events.Event{Kind: events.NotChecked, Text: f.Name + " is not checked: " + f.err.Error()})
		}
		for _, g := range f.order {
			c.publishUnknown(g)
			c.publishWarnings(g)
		}
	}
}

// announceTrace says that a trace is checked, unless one that it replaces has said the same.
func (c *liveCheck) announceTrace(t *liveTrace) {
	text := "checking " + t.announced + " with adapter " + t.Report.Adapter
	wasCalledUnchecked := slices.ContainsFunc(t.logs, func(g *liveLog) bool { return g.unchecked })
	if wasCalledUnchecked || !c.announced[text] {
		c.announced[text] = true
		c.publish(t.announced, events.Event{Kind: events.Checked, Text: text})
	}
}

// publishUnknown says that no adapter recognises a log. Beside known ones, in a folder or a pipe, that is normal.
func (c *liveCheck) publishUnknown(g *liveLog) {
	if g.adapter != nil || g.reportedUnknown || c.now-g.began < settling {
		return
	}
	head := g.keptLines()
	head = head[:min(len(head), decode.SniffLines)]
	if len(bytes.TrimSpace(bytes.Join(head, nil))) == 0 {
		return
	}
	g.reportedUnknown = true
	if c.skips(g.feed) && !c.mayBeOfServer(g) {
		c.note(skipped + g.label())
		return
	}
	if _, err := decode.Choose(head, g.given); err != nil {
		g.unchecked = true
		c.publish(g.title(), events.Event{Kind: events.NotChecked, Text: g.title() + " is not checked: " + err.Error()})
	}
}

// withdrawUnknown says that a log which nobody recognised is checked after all.
func (c *liveCheck) withdrawUnknown(g *liveLog, trace string) {
	if g.unchecked && g.title() != trace {
		c.publish(g.title(), events.Event{Kind: events.Checked, Text: g.title() + " is recognised now"})
	}
	g.unchecked = false
}

const skipped = "skipped, because no adapter recognises it: "

// skips reports whether the unknown logs of a feed are only neighbours of known ones.
func (c *liveCheck) skips(f *feed) bool {
	return slices.ContainsFunc(f.order, (*liveLog).isChecked) || f.Folder != "" && f.err == nil && len(c.traces) > 0
}

func (g *liveLog) isChecked() bool { return g.alone != nil || g.cluster != nil }

var errNamedAlike = decode.AsUnknown(errors.New("it is named like the logs that are checked, but no adapter recognises any of its lines"))

// mayBeOfServer reports whether an unknown log is more than a neighbour: it is named like the log of another server. If each
// server has a folder, another log in that folder may speak for it.
func (c *liveCheck) mayBeOfServer(g *liveLog) bool {
	if g.adapter != nil || !slices.ContainsFunc(g.kept, func(line *arrival) bool { return len(bytes.TrimSpace(line.Data)) > 0 }) {
		return false
	}
	isBeside := func(other *liveLog) bool {
		return other.isChecked() && filepath.Dir(other.label()) == filepath.Dir(g.label())
	}
	isSpokenFor := slices.ContainsFunc(c.logs, isBeside)
	return slices.ContainsFunc(c.logs, func(other *liveLog) bool {
		return other.isChecked() && logname.ArePeers(g.label(), other.label()) && (isBeside(other) || !isSpokenFor)
	})
}

// label is the prefix of a log, or else its file.
func (g *liveLog) label() string {
	if g.prefix != "" {
		return g.prefix
	}
	return g.feed.Name
}

// maxResuming is how long a saved trace may take to catch up before its metrics are shown all the same.
const maxResuming = 30 * hold

// endResuming notes which saved traces have caught up.
func (c *liveCheck) endResuming() {
	for _, t := range c.traces {
		if t.resuming && t.isBehind() {
			t.behind = c.now
		}
		t.resuming = t.resuming && c.now-t.behind <= hold+hold/2 && c.now-t.began < maxResuming
	}
}

package merge

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/order"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Merge is the [decode.Input] that merges the logs of several servers.
type Merge struct {
	groups   *spec.Groups
	members  []*member
	byServer map[string]*member
	order    *order.Merge
	last     *member   // the log of the current line
	files    []string  // every file of every log, by file number
	of       []*member // by file number: the log it belongs to
	size     int64     // of all files, in bytes
	refs     *refs
	skims    bool // see [drive.skimmable]
	year     int  // for times without a year: the first year that any file shows; 0 if none does

	// For live logs with a specification.
	front  int64 // the latest logical time that was released
	gapped bool  // a logical time was skipped, and a quiet log may still bring it
}

// Open opens the finished logs of several servers.
func Open(logs []*roster.Log, given *decode.Choice, groups *spec.Groups) (*Merge, error) {
	c := &Merge{groups: groups, byServer: make(map[string]*member)}
	var names []string
	var lines []order.Lines
	for _, l := range logs {
		if first := l.Oldest.First; c.year == 0 && first.HasYear() {
			c.year = time.Unix(0, first.Time).UTC().Year()
		}
		m := &member{log: l, number: len(c.files), cluster: c}
		if len(logs) > 1 {
			m.stamps = &ingest.Stamps{}
		}
		for _, path := range l.Paths {
			c.files = append(c.files, l.DisplayName(path))
			c.of = append(c.of, m)
		}
		c.members = append(c.members, m)
		c.byServer[l.Server] = m
		for _, successor := range l.Survey.Successors {
			c.byServer[successor] = cmp.Or(c.byServer[successor], m)
		}
		names, lines = append(names, l.Server), append(lines, m)
	}
	for _, in := range roster.FilesOf(logs) {
		size, _ := in.Size()
		c.size += size
	}
	roster.TieNames(c.groups, logs)
	for _, m := range c.members {
		if err := m.open(given, c.groups); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	c.alignClocks()
	c.refs = newRefs(len(c.files))
	c.order = order.NewMerge(c.groups, names, lines)
	return c, nil
}

// Next returns the next line in the order that [order.Merge] chooses.
func (c *Merge) Next(rec *ingest.Record, a *spec.Action) (out adapters.Outcome, ok bool) {
	i := c.order.Next()
	if i < 0 {
		return out, false
	}
	return c.deliver(i, rec, a), true
}

// deliver hands out the line that a member has just taken.
func (c *Merge) deliver(member int, rec *ingest.Record, a *spec.Action) adapters.Outcome {
	c.last = c.members[member]
	s := c.last.taken
	*rec, *a = s.rec, s.action
	rec.Ref = c.refs.next(ingest.SplitRef(s.rec.Ref))
	a.Ref = rec.Ref
	return s.out
}

// Time returns the corrected time of the current line, or its logical one; 0 if it has none.
func (c *Merge) Time() int64 { return c.last.taken.line.Time }

// Server returns the server whose log has the current line.
func (c *Merge) Server() string { return c.last.log.Server }

// Wrote reports whether the current line is from the log of a server.
func (c *Merge) Wrote(server string) bool { return c.byServer[server] == c.last }

// Logs returns the log of each server.
func (c *Merge) Logs() (logs []*roster.Log) {
	for _, m := range c.members {
		logs = append(logs, m.log)
	}
	return logs
}

// Rename gives each file the name by which the user knows it.
func (c *Merge) Rename(name func(path string) string) {
	for i, file := range c.files {
		c.files[i] = name(file)
	}
}

func (c *Merge) Place(ref spec.Ref) report.Position {
	number, line := c.refs.split(ref)
	return report.Position{Source: c.files[number], Line: line}
}

func (c *Merge) Span(ref spec.Ref, line []byte, f spec.Field) (start, end int) {
	number, _ := c.refs.split(ref)
	return c.of[number].Inner.Span(line, f)
}

func (c *Merge) Close() error {
	var errs []error
	for _, m := range c.members {
		if m.Stream != nil {
			errs = append(errs, m.Close())
		}
	}
	return errors.Join(errs...)
}

func (c *Merge) Err() error {
	var errs []error
	for _, m := range c.members {
		for _, err := range m.errs { // the logs of one file share its error
			if !slices.ContainsFunc(errs, func(other error) bool { return other.Error() == err.Error() }) {
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

func (c *Merge) Size() int64 { return c.size }

func (c *Merge) Offset() (n int64) {
	for _, m := range c.members {
		n += m.passed + m.Offset()
	}
	return n
}

// Flaws reports the flaws of each log, and clock skew: messages that were received before they were sent.
func (c *Merge) Flaws() []spec.Breach {
	flaws := c.clockFlaws()
	for _, m := range c.members {
		for _, flaw := range m.Stream.Flaws() {
			flaw.Ref = c.refs.of(ingest.SplitRef(flaw.Ref))
			flaws = append(flaws, flaw)
		}
	}
	for _, k := range c.order.Clocks() {
		receiver, sender := c.members[k.Receiver].label(), c.members[k.Sender].label()
		message := fmt.Sprintf("the clock of %s is at least %s behind that of %s: the message it receives here was sent at %s",
			receiver, time.Duration(k.Size).Round(time.Millisecond), sender, c.Place(c.refs.of(ingest.SplitRef(k.Sent))))
		if k.Count > 1 {
			message += fmt.Sprintf("; this is the largest difference among %d messages", k.Count)
		}
		flaws = append(flaws, spec.Breach{Rule: adapters.ClockAgainstCausality, Ref: c.refs.of(ingest.SplitRef(k.Received)), Message: message})
	}
	return flaws
}

// Describe says in one line which files are the log of which server.
func (c *Merge) Describe() string {
	var parts []string
	for _, m := range c.members {
		where := m.log.Describe()
		if part := m.log.Oldest.Part; part != nil && !part.Whole {
			where = fmt.Sprintf("(%s in %s)", part.Name, part.File)
		}
		parts = append(parts, m.legend()+" "+where)
	}
	if len(parts) == 1 {
		return "one log of server " + parts[0]
	}
	return fmt.Sprintf("one cluster of %d servers: %s", len(parts), strings.Join(parts, ", "))
}

// Folder returns the folder that holds all files, with its last slash. It is empty for a single log,
// whose name is short enough.
func (c *Merge) Folder() string {
	if len(c.members) < 2 {
		return ""
	}
	folder, _ := filepath.Split(c.files[0])
	for _, file := range c.files[1:] {
		for !strings.HasPrefix(file, folder) {
			folder, _ = filepath.Split(folder[:len(folder)-1])
		}
	}
	if strings.Trim(folder, `./\`) == "" {
		return ""
	}
	return folder
}

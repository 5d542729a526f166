package merge

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/order"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Merge is the [decode.Input] that merges the logs of several servers.
type Merge struct {
	groups    *spec.Groups
	ordered   *spec.Groups // those of the steps that order sees: the same, or those of the scouts
	members   []*member
	byServer  map[string]*member
	order     *order.Merge
	last      *member   // the log of the current line
	files     []string  // every file of every log, by file number
	logs      []string  // by file number: see [roster.Log.Label]
	of        []*member // by file number: the log it belongs to
	headings  []uint64  // by file number: see [roster.Server.Heading]
	size      int64     // of all files, in bytes
	refs      *refs
	elections elections // see [span]
	skims     bool      // quiet lines are skipped
	date      int64     // for the growing logs that show no year: the latest [roster.Server.Date]

	emptyStart emptyStart
	losses     losses

	// For live logs with a specification.
	front  int64 // the latest logical time that was released
	gapped bool  // a logical time was skipped, and a quiet log may still bring it
}

// Open opens the finished logs of several servers.
func Open(servers []*roster.Server, given *decode.Choice, groups *spec.Groups) (*Merge, error) {
	c := &Merge{groups: groups, ordered: groups, byServer: make(map[string]*member)}
	var names []string
	var lines []order.Lines
	dates := roster.Dates(servers)
	for k, s := range servers {
		m := c.add(s)
		m.previous, m.isDated = dates[k], true
		if len(servers) == 1 {
			m.stamps = nil
		}
		for i, l := range s.Logs {
			c.addFile(m, l.Source(), l.Label(), s.Heading(i))
		}
		names, lines = append(names, s.Name), append(lines, m)
	}
	for _, in := range roster.Files(servers) {
		size, _ := in.Size()
		c.size += size
	}
	roster.TieNames(c.groups, servers, len(servers) > 1)
	for _, m := range c.members {
		if err := m.open(given, c.groups); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	if len(c.members) > 1 {
		for _, m := range c.members {
			m.begin()
		}
	}
	c.refs = newRefs(len(c.files))
	c.order = order.NewMerge(c.ordered, names, lines)
	return c, nil
}

// add adds a server, whose files come next.
func (c *Merge) add(s *roster.Server) *member {
	m := &member{server: s, merge: c, number: len(c.files), stamps: &ingest.Stamps{}, ahead: s.Clock.Ahead, clock: s.Clock, wiped: s.LosesData()}
	m.previous = s.Date()
	m.ordinary = decode.TraitsOf(s.Adapter()).Ordinary
	c.members = append(c.members, m)
	c.byServer[s.Name] = m
	for _, successor := range s.Successors() {
		c.byServer[successor] = cmp.Or(c.byServer[successor], m)
	}
	c.date = max(c.date, s.Date())
	return m
}

// addFile gives a member one more file. heading is how many of its first lines have no time.
func (c *Merge) addFile(m *member, name, log string, heading uint64) {
	c.logs = append(c.logs, log)
	c.files, c.of, c.headings = append(c.files, name), append(c.of, m), append(c.headings, heading)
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
	if c.last.scout != nil {
		c.last.decodeInTurn(s)
	}
	if c.last.ordinary {
		c.cover(c.last, s)
	}
	if !c.last.ordinary && s.out.Verdict == adapters.Checked {
		c.markTie(s)
	}
	*rec, *a = s.rec, s.action
	rec.Ref = c.refs.next(ingest.SplitRef(s.rec.Ref))
	a.Ref = rec.Ref
	if c.last.scout != nil && s.out.Verdict == adapters.Checked && int(a.Group) < len(c.groups.List) {
		conventions.MoveDoubts(&c.groups.List[a.Group].Recording, uint64(s.rec.Ref), uint64(rec.Ref))
	}
	if c.last.ordinary && s.out.Verdict == adapters.Checked {
		c.seeEpoch(c.last, a)
	}
	if c.last.ordinary && (s.out.Verdict == adapters.Checked || a.Lifetime != spec.Everlasting || s.line.Afresh) {
		c.seeLoss(c.last, a, s.out.Verdict == adapters.Checked)
	}
	return s.out
}

// Time returns the corrected time of the current line, or its logical one; 0 if it has none.
func (c *Merge) Time() int64 { return c.last.taken.line.Time }

// Server returns the server whose log has the current line.
func (c *Merge) Server() string { return c.last.server.Name }

// EndsWithProcess reports whether the newest log of a server would not show its next process; see [ingest.Part.EndsWithProcess].
func (c *Merge) EndsWithProcess(server string) bool {
	m := c.byServer[server]
	if m == nil || len(m.server.Logs) == 0 {
		return false
	}
	newest := m.server.Logs[len(m.server.Logs)-1]
	return newest.Part != nil && newest.Part.EndsWithProcess
}

// Wrote reports whether the current line is from the log of a server.
func (c *Merge) Wrote(server string) bool { return c.byServer[server] == c.last }

// Servers returns the servers.
func (c *Merge) Servers() (servers []*roster.Server) {
	for _, m := range c.members {
		servers = append(servers, m.server)
	}
	return servers
}

// OfSeveral returns the only log, if several servers have written it. Otherwise it returns nil.
func (c *Merge) OfSeveral() *decode.Stream {
	if len(c.members) != 1 || !c.members[0].server.Mixed() {
		return nil
	}
	return c.members[0].Stream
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
	flaws := append(c.clockFlaws(), c.unwitnessed()...)
	for _, m := range c.members {
		for _, flaw := range m.Stream.Flaws() {
			flaw.Ref = c.refs.of(ingest.SplitRef(flaw.Ref))
			flaws = append(flaws, flaw)
		}
	}
	return append(flaws, c.contradictions()...)
}

// Describe says in one line which files are the log of which server.
func (c *Merge) Describe() string {
	var parts []string
	for _, m := range c.members {
		parts = append(parts, m.legend()+" "+m.server.Describe())
	}
	if len(parts) == 1 && (roster.Cluster{Servers: c.Servers()}).IsWholeTest() {
		return "one recording: " + c.members[0].server.Describe()
	}
	if c.OfSeveral() != nil {
		return "one log: " + c.members[0].server.Describe()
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

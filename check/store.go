package check

import (
	"bufio"
	"bytes"
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/order"
	"github.com/tracecheck/tracecheck/spec"
)

// Store keeps the states of followed files, so that the next run continues where this one has stopped. Each file has a
// state while it is checked alone, and each cluster has one. A state shares memory with the check, so it is valid only
// during the call that saves it. given is the adapter that the options ask for; it may be nil.
type Store struct {
	Load func(path string, given *Choice) (*State, error) // nil begins at the first line
	Save func(path string, s *State)

	Clusters    func() (ids []string)
	LoadCluster func(id string, given *Choice) (*State, error) // called before the first save, too
	SaveCluster func(id string, s *State)                      // nil removes it
}

// savedCluster is the part of a [State] that only a cluster has.
type savedCluster struct {
	servers []savedServer
	logs    []savedLog
	refs    *refs
	order   order.Progress
	year    int
	front   int64
	gapped  bool
}

type savedServer struct {
	server, name string
	decoder      adapters.Decoder
	last         []byte
	dated        *dated
	self         spec.ID
	group        uint32
}

func (s *savedServer) lines(adapter *Choice) lines {
	l := adapter.lines(s.decoder)
	l.last, l.dated = s.last, s.dated
	return l
}

type savedLog struct {
	path, name string // absolute, and in reports
	older      []string
	server     int // its index in servers
	spot       ingest.Spot
	line       uint64 // the number of the last line before spot
	alone      bool   // its own trace goes on beside the cluster

	// What its survey has learned.
	assumed       string
	head          [][]byte
	acting, known []string
	ties          []spec.Names
	first         int64
}

// saveEvery is how often the states are saved.
const saveEvery = 5 * time.Second

// saveIfDue saves the states. That needs all lines to be checked, so it waits for a moment at which none is waiting. If
// there is none, it cuts their wait short, but not while files are still being read in step.
func (c *liveCheck) saveIfDue() error {
	since := c.now - c.saved
	if c.Store == nil || since < saveEvery {
		return nil
	}
	for _, t := range c.traces {
		if t.merged == nil || !t.merged.waits() {
			continue
		}
		if since < 2*saveEvery || slices.ContainsFunc(t.logs, func(g *liveLog) bool { return g.feed.behind }) && since < 12*saveEvery {
			return nil
		}
	}
	c.saved = c.now
	err := c.drain()
	c.save()
	return err
}

// waits reports whether any line is waiting.
func (c *liveCluster) waits() bool {
	return slices.ContainsFunc(c.queues, func(q *queue) bool {
		return q.count > 0 || slices.ContainsFunc(q.logs, func(g *liveLog) bool { return len(g.waiting) > 0 })
	})
}

// save saves the states of all traces. No line may be waiting.
func (c *liveCheck) save() {
	if c.Store == nil {
		return
	}
	for _, t := range c.traces {
		unfit := func(g *liveLog) bool { // a pipe has no position, and a log that is read again is behind its state
			f := g.feed
			return f.pipe != nil || f.line < max(g.aloneHas, g.clusterHas) || f.line == 0 && f.behind
		}
		switch f := t.logs[0].feed; {
		case slices.ContainsFunc(t.logs, unfit):
		case t.merged != nil:
			c.Store.SaveCluster(t.merged.id, t.clusterState())
		case f.tail != nil:
			state := t.stateWith(&t.single.lines)
			state.Spot, state.Older, state.Before = f.spot(), f.older, t.Report.Lines.Read-f.line
			state.Several = t.logs[0].isCluster()
			c.Store.Save(f.Path, state)
		}
	}
}

// spot returns the position behind the last line that was delivered.
func (f *feed) spot() ingest.Spot {
	if f.tail == nil {
		return f.from
	}
	return f.tail.Where(f.passed)
}

func (t *liveTrace) clusterState() *State {
	c := t.merged
	saved := &savedCluster{refs: c.refs, order: c.order.Progress(), year: c.year, front: c.front, gapped: c.gapped}
	for _, m := range c.members {
		saved.servers = append(saved.servers, savedServer{m.log.server, m.log.name, m.decoder, m.lines.last, m.dated, m.self, m.group})
	}
	for _, g := range t.logs {
		f, p := g.feed, g.preview
		saved.logs = append(saved.logs, savedLog{
			path: absolute(f.Path), name: f.Name, older: f.older, server: slices.Index(c.members, c.of[g.number]),
			spot: f.spot(), line: f.line, alone: g.alone != nil,
			assumed: g.name, head: g.head, acting: p.acting, known: slices.Sorted(maps.Keys(p.known)), ties: p.ties, first: p.first.Time,
		})
	}
	state := t.stateWith(&lines{})
	state.Cluster = saved
	return state
}

func absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		return full
	}
	return path
}

// restoreClusters continues the saved clusters that have one of the inputs. A log that is no input any more stays in its
// cluster, as a quiet one.
func (c *liveCheck) restoreClusters(inputs []*input) error {
	if c.Store == nil || c.Separate {
		return nil
	}
	c.restored = map[string]*liveLog{}
	for _, id := range c.Store.Clusters() {
		given, err := c.choice()
		if err != nil {
			return err
		}
		state, err := c.Store.LoadCluster(id, given)
		if err != nil {
			return err
		}
		if state == nil {
			continue
		}
		followed := func(l savedLog) bool {
			return slices.ContainsFunc(inputs, func(in *input) bool { return absolute(in.Path) == l.path })
		}
		taken := func(l savedLog) bool { return c.restored[l.path] != nil }
		if logs := state.Cluster.logs; slices.ContainsFunc(logs, followed) && !slices.ContainsFunc(logs, taken) {
			c.restoreCluster(id, state)
		}
	}
	return nil
}

func (c *liveCheck) restoreCluster(id string, s *State) {
	saved, adapter := s.Cluster, s.choice()
	cluster := newLiveCluster(s.Report.Groups)
	var logs []*liveLog
	previews := make([][]*preview, len(saved.servers))
	for _, l := range saved.logs {
		g := l.restore(cmp.Or(c.Adapter, adapter))
		g.adapter = adapter
		logs, previews[l.server] = append(logs, g), append(previews[l.server], g.preview)
		c.restored[l.path] = g
	}
	for i, was := range saved.servers {
		l := newLog(was.name, previews[i])
		l.server = was.server
		q := cluster.addServer(l, was.lines(adapter))
		q.self, q.group = was.self, was.group
	}
	for i, g := range logs {
		cluster.addLog(cluster.queues[saved.logs[i].server], g)
	}
	cluster.order.Continue(saved.order)
	cluster.id, cluster.refs, cluster.year = id, saved.refs, saved.year
	cluster.front, cluster.gapped = saved.front, saved.gapped
	d := NewDriver(&Trace{Input: cluster.cluster, Name: s.Report.Trace, Groups: cluster.groups, adapter: adapter}, c.Options)
	s.restore(d, c.Options)
	t := c.begin(d, s, logs)
	t.merged = cluster
	for _, g := range logs {
		g.cluster = t
	}
	c.several = true
	c.logs = append(c.logs, logs...)
	for _, g := range logs {
		g.before = c.predecessor(g)
	}
}

// restore returns the log, with a feed that reads nothing yet.
func (l *savedLog) restore(adapter *Choice) *liveLog {
	f := &feed{input: &input{Source: Source{Name: l.name, Path: l.path}, older: l.older}, from: l.spot, line: l.line}
	g := &liveLog{feed: f, name: l.assumed, head: l.head, planned: true, dropped: max(1, l.line), clusterHas: l.line, hadOwn: l.alone}
	g.series = seriesOf(f.input)
	f.logs, f.order = map[string]*liveLog{"": g}, []*liveLog{g}
	g.startSurvey(adapter)
	p := g.preview
	p.head, p.acting, p.ties, p.first.Time = bytes.Join(l.head, []byte("\n")), l.acting, l.ties, l.first
	for _, name := range l.known {
		p.known[name] = true
	}
	return g
}

// resume continues a followed file from its own state, or from that of its cluster.
func (c *liveCheck) resume(f *feed) error {
	g, err := c.log(f, "")
	if err != nil {
		return err
	}
	if g.given == nil { // a log of a saved cluster has none yet
		if g.given, err = c.choice(); err != nil {
			return err
		}
	}
	state, err := c.Store.Load(f.Path, g.given)
	if err != nil {
		f.err = err
		return nil
	}
	f.resumed = g.cluster != nil || state != nil
	if state != nil && (g.cluster == nil || g.hadOwn) {
		g.aloneHas, g.adapter = state.Report.Lines.Read-state.Before, state.choice()
		if g.cluster == nil || g.aloneHas < f.line {
			f.from, f.line, f.older = state.Spot, g.aloneHas, state.Older
		}
		_, d := state.Resume(bytes.NewReader(nil), c.Options)
		c.beginAlone(g, d, state)
	}
	if f.resumed {
		c.note(f.Name + ": continuing at line " + strconv.FormatUint(f.line+1, 10))
	}
	if g.cluster == nil && g.alone != nil {
		g.several = state.Several // its next lines may all be from one server, whose namesake has a cluster
		if c.mayJoin(g) {
			f.rewind()
		}
		g.dropped = state.Before + f.line
	}
	return nil
}

// maxRewind is how many bytes of a file are read again.
const maxRewind = 64 << 20

// rewind goes back to the start of the file that was read last, even if that has been rotated since. The state of a single
// log cannot be added to a cluster, but its lines can.
func (f *feed) rewind() {
	if len(f.from.Head) == 0 || f.from.Head[0] == 0 { // a tail skips the zeros of a file that was emptied under its writer
		return
	}
	back := f.from
	back.Offset, back.Last = max(0, f.from.Offset-maxRewind), nil
	noWaiting := make(chan struct{})
	close(noWaiting)
	tail, err := ingest.NewTail(f.Path, back, noWaiting)
	if err != nil {
		return
	}
	defer tail.Close()
	text, lines := bufio.NewReader(tail), uint64(0)
	for at, aligned := back.Offset, back.Offset == 0; at < f.from.Offset; {
		part, err := text.ReadSlice('\n')
		if err != nil && err != bufio.ErrBufferFull || tail.Missing(0) != "" {
			return
		}
		at += int64(len(part))
		if err == nil && aligned {
			lines++
		} else if err == nil {
			back.Offset, aligned = at, true
		}
	}
	if lines <= f.line {
		f.from = back
		f.line -= lines
	}
}

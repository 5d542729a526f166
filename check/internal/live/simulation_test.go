package live

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/story"
)

var (
	liveSeeds = flag.Int("live-seeds", 0, "play every cluster so often with each delay and on each route; by default only a sample is played")
	liveMore  = flag.String("live-clusters", "", "a pattern for further folders, each with the logs of one cluster")
)

// A delay gives the lines of a recording their times of arrival. The lines of one log keep their order.
type delay struct {
	name string
	// after returns how long after it was written the i-th line arrives. It is negative if the line never does.
	after func(w *weather, i int, l *recordedLine) time.Duration
}

// weather is what a seed decides about one run.
type weather struct {
	*rand.Rand
	victim  string // a log
	dies    int    // a line
	lag     map[string]time.Duration
	flushes map[string]time.Duration // when each log is next flushed
}

func (w *weather) upTo(d time.Duration) time.Duration { return time.Duration(w.Int64N(int64(d) + 1)) }

func jitter(w *weather, _ int, _ *recordedLine) time.Duration  { return w.upTo(300 * time.Millisecond) }
func lagging(w *weather, _ int, l *recordedLine) time.Duration { return w.lag[l.log] }

func bursts(w *weather, _ int, l *recordedLine) time.Duration {
	if w.flushes[l.log] < l.at {
		w.flushes[l.log] = l.at + w.upTo(w.lag[l.log])
	}
	return w.flushes[l.log] - l.at
}

func oneDies(w *weather, i int, l *recordedLine) time.Duration {
	if l.log == w.victim && i >= w.dies {
		return -1
	}
	return bursts(w, i, l)
}

func oneIsAnHourLate(w *weather, _ int, l *recordedLine) time.Duration {
	if l.log == w.victim {
		return time.Hour
	}
	return 0
}

var delays = []delay{{"jitter", jitter}, {"lag", lagging}, {"bursts", bursts}, {"dead", oneDies}, {"hour", oneIsAnHourLate}}

// apply returns the lines in the order of their arrival.
func (d delay) apply(r *recording, random *rand.Rand) (lines []recordedLine) {
	w := &weather{
		Rand: random, victim: r.logs[random.IntN(len(r.logs))], dies: random.IntN(len(r.lines)),
		lag: map[string]time.Duration{}, flushes: map[string]time.Duration{},
	}
	for _, log := range r.logs {
		w.lag[log] = w.upTo([]time.Duration{3 * time.Second, 20 * time.Second, 5 * time.Minute}[w.IntN(3)])
	}
	step := []time.Duration{5 * time.Second, time.Minute, 10 * time.Minute}[w.IntN(3)] / time.Duration(len(r.lines))
	last := map[string]time.Duration{}
	for i, l := range r.lines {
		l.at = time.Duration(i) * step
		after := d.after(w, i, &l)
		if after < 0 {
			continue
		}
		l.at = max(l.at+after, last[l.log])
		last[l.log] = l.at
		lines = append(lines, l)
	}
	slices.SortStableFunc(lines, func(a, b recordedLine) int { return cmp.Compare(a.at, b.at) })
	return lines
}

// witnessed is what the user of a live check gets to see.
type witnessed struct {
	reports []*report.Report
	alarms  []string // violations that were printed as such, whatever the reports say later
	notes   []string
	events  []events.Event
}

func (o *witnessed) found(f *report.Finding) error {
	if !f.Open && !f.Rule.Quality() && !f.Rule.Alarm() {
		o.alarms = append(o.alarms, fmt.Sprint(f.Rule.ID, " ", f.Pos, " ", f.Message))
	}
	return nil
}

// explains reports whether the user is told that the finished files may show more.
func (o *witnessed) explains() bool {
	for _, r := range o.reports {
		unsure := func(f *report.Finding) bool { return f.Open && f.Unless != "" || f.Rule == adapters.LogsCompared }
		if strings.Contains(r.Files, "left undecided") || slices.ContainsFunc(r.Findings, unsure) {
			return true
		}
	}
	return slices.ContainsFunc(o.notes, func(note string) bool { return !strings.HasPrefix(note, "skipped") })
}

// saysReadOnce reports whether a pass says that a file would also be tried as a whole run.
func (o *witnessed) saysReadOnce() bool {
	return slices.ContainsFunc(o.reports, func(r *report.Report) bool {
		return slices.ContainsFunc(r.Summary.Notes, func(n replay.Note) bool { return strings.Contains(n.Text, "a live log is read only once") })
	})
}

// simulation is a live check on a virtual clock.
type simulation struct {
	*liveCheck
	witnessed
	t        testing.TB
	nextTick time.Duration
	byName   map[string]*feed
	drivers  []*drive.Driver // of the traces that still run
}

func newSimulation(t testing.TB, o drive.Options) *simulation {
	s := &simulation{t: t, nextTick: pipe.Tick, byName: map[string]*feed{}}
	o.Note = func(text string) { s.notes = append(s.notes, text) }
	o.Apart = o.Note
	s.liveCheck = newLiveCheck(o, func(p drive.Pass) {
		p.Watch(drive.Watcher{Found: s.witnessed.found, Event: func(e events.Event) { s.events = append(s.events, e) }})
		s.drivers = append(s.drivers, p.Driver)
		p.Watch(drive.Watcher{Withdrawn: func() {
			s.drivers = slices.DeleteFunc(s.drivers, func(d *drive.Driver) bool { return d == p.Driver })
		}})
	}, true)
	s.clock = func() time.Time { return time.Unix(0, 0).Add(s.now) }
	return s
}

// feedOf returns the feed of a name, which appears with its first use.
func (s *simulation) feedOf(name string) *feed {
	if s.byName[name] == nil {
		s.byName[name] = &feed{Input: &Input{Name: name, Path: name}, logs: map[string]*liveLog{}}
		s.feeds = append(s.feeds, s.byName[name])
	}
	return s.byName[name]
}

// waitUntil moves the clock. It skips the ticks of a long silence, which find nothing to do.
func (s *simulation) waitUntil(at time.Duration) {
	for busy := s.now + 4*hold; s.nextTick <= min(at, busy); s.nextTick += pipe.Tick {
		require.NoError(s.t, s.tick(s.nextTick))
	}
	s.nextTick = max(s.nextTick, at.Truncate(pipe.Tick)+pipe.Tick)
}

// deliver hands over lines at their times. With a pipe, the name of each log is the prefix of its lines.
func (s *simulation) deliver(lines []recordedLine, pipe bool) {
	for len(lines) > 0 {
		first := lines[0]
		d := &delivery{}
		for len(lines) > 0 && lines[0].at == first.at && lines[0].log == first.log {
			line := prefixedLine{Record: ingest.Record{Data: lines[0].text, Ref: ingest.MakeRef(0, lines[0].number)}}
			if pipe {
				line.prefix = first.log
			}
			d.lines, lines = append(d.lines, line), lines[1:]
		}
		s.waitUntil(first.at)
		if pipe {
			d.from = s.feedOf("<stdin>")
		} else {
			d.from = s.feedOf(first.log)
		}
		s.skim(d)
		require.NoError(s.t, s.take(d, first.at))
	}
}

// skim leaves out those lines of a delivery that its feed would have skipped.
func (s *simulation) skim(d *delivery) {
	s.allowSkimming(d.from)
	lines := d.lines
	d.lines = nil
	k := skimmer{feed: d.from, source: new(ingest.Source), deliver: func(prefix string, rec *ingest.Record) {
		d.lines = append(d.lines, prefixedLine{prefix, *rec})
		d.lines[len(d.lines)-1].Data = slices.Clone(rec.Data)
	}}
	for i := range lines {
		k.add(lines[i].prefix, &lines[i].Record)
	}
	k.flush()
}

// interrupt ends the check some seconds after its last line.
func (s *simulation) interrupt() *witnessed {
	s.waitUntil(s.now + time.Minute)
	results, err := s.end(true, time.Time{})
	require.NoError(s.t, err)
	for _, r := range results {
		s.reports = append(s.reports, r.Report)
	}
	return &s.witnessed
}

// A route is how lines reach a live check. It returns nil if it does not fit the recording.
type route struct {
	name  string
	check func(t *testing.T, r *recording, lines []recordedLine) *witnessed
}

func followed(t *testing.T, r *recording, lines []recordedLine) *witnessed {
	s := newSimulation(t, r.options(""))
	s.deliver(lines, false)
	return s.interrupt()
}

// followedLong is a check that has run for so long that it cannot go back to the first lines.
func followedLong(t *testing.T, r *recording, lines []recordedLine) *witnessed {
	s := newSimulation(t, r.options(""))
	s.keeps = 24 << 10
	s.deliver(lines, false)
	return s.interrupt()
}

// prefixed returns the lines with the prefixes that Docker Compose would give them in a project.
func prefixed(project string, lines []recordedLine) []recordedLine {
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].log = prefixOf(project, lines[i].log)
	}
	return lines
}

func prefixOf(project, log string) string { return project + "-" + logname.Server(log, true) + "-1" }

func piped(t *testing.T, r *recording, lines []recordedLine) *witnessed {
	o := r.options("")
	o.Servers = map[string]string{}
	for log, server := range r.named {
		o.Servers[prefixOf("raft", log)] = server
	}
	s := newSimulation(t, o)
	s.deliver(prefixed("raft", lines), true)
	return s.interrupt()
}

// keyed gives the lines to one key of a topic. Each record has a header that names its server.
func keyed(t *testing.T, r *recording, lines []recordedLine) *witnessed {
	return throughKey(t, r, lines, r.servers)
}

// keyedWithoutHeaders fits only lines that name their servers, and that are one cluster without --node.
func keyedWithoutHeaders(t *testing.T, r *recording, lines []recordedLine) *witnessed {
	if !r.wasOneFile || r.twoRuns {
		return nil
	}
	return throughKey(t, r, lines, nil)
}

// keyIdle is how often a key is asked for its events.
const keyIdle = 10 * time.Second

func throughKey(t *testing.T, r *recording, lines []recordedLine, servers map[string]string) *witnessed {
	o := &witnessed{}
	k := drive.NewKeyed(r.adapter, "key", drive.Options{})
	k.Watch(drive.Watcher{Found: o.found, Event: func(e events.Event) { o.events = append(o.events, e) }})
	for i, l := range lines {
		require.NoError(t, k.TakeFrom(servers[l.log], &ingest.Record{Data: l.text, Ref: ingest.MakeRef(0, uint64(i+1))}))
		if i+1 == len(lines) || lines[i+1].at/keyIdle != l.at/keyIdle {
			k.Idle()
		}
	}
	require.NoError(t, k.Finish())
	o.reports = append(o.reports, k.Report)
	return o
}

var routes = []route{{"files", followed}, {"long", followedLong}, {"pipe", piped}, {"key", keyed}, {"bare-key", keyedWithoutHeaders}}

// sampled chooses every n-th run, unless all are asked for.
func sampled(i, n int) bool { return *liveSeeds > 0 || i%n == 0 }

// shortly returns n with -short, and otherwise 1.
func shortly(n int) int {
	if testing.Short() {
		return n
	}
	return 1
}

// seeded returns the random numbers of a run.
func seeded(name string) *rand.Rand {
	h := fnv.New64()
	h.Write([]byte(name))
	return rand.New(rand.NewPCG(h.Sum64(), 0))
}

// TestLateLogs plays recorded clusters with logs that are late, come in bursts or end. No run may raise an alarm that the
// finished files do not, and a verdict that differs from theirs must say why.
func TestLateLogs(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	counts := map[string]int{}
	for i, r := range recordings(t) {
		for j, d := range delays {
			for k, route := range routes {
				if !sampled(i+j+2*k, len(delays)) {
					continue
				}
				for seed := range max(1, *liveSeeds) {
					name := fmt.Sprintf("%s/%s/%s/%d", r.name, route.name, d.name, seed)
					t.Run(name, func(t *testing.T) {
						lines := d.apply(r, seeded(name))
						if got := route.check(t, r, lines); got != nil {
							counts[route.name+": "+r.judge(t, lines, got)]++
						}
					})
				}
			}
		}
	}
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%5d %s", counts[what], what)
	}
}

// TestKeyWithoutHeaders: if the lines of etcd or Kafka share a key and no header names their server, the starts and stops of all
// servers seem to be those of one process. That must not invent an accident.
func TestKeyWithoutHeaders(t *testing.T) {
	for i, r := range recordings(t) {
		if r.adapter.Name != "etcd-server" && r.adapter.Name != "kraft" {
			continue
		}
		for j, d := range delays {
			if !sampled(i+j, shortly(len(delays))) {
				continue
			}
			name := r.name + "/" + d.name
			t.Run(name, func(t *testing.T) {
				got := throughKey(t, r, d.apply(r, seeded(name)), nil)
				r.requireNoInventedAccident(t, got)
				if r.accidents == nil && r.verdict != replay.Loss {
					require.NotEqual(t, replay.Loss, worstOf(got.reports))
				}
			})
		}
	}
}

func (r *recording) requireNoInventedAccident(t *testing.T, got *witnessed) {
	for _, e := range got.events {
		if story.IncidentKind(e.Incident).Accident() {
			require.NotEmpty(t, r.accidents, "the finished files show no accident: %s", e.Text)
		}
	}
}

// judge compares the outcome of a run with the verdict of the finished files, and says what kind of run it was.
func (r *recording) judge(t *testing.T, arrived []recordedLine, got *witnessed) string {
	verdict := worstOf(got.reports)
	if r.verdict != replay.Violation {
		require.Empty(t, got.alarms, "false alarm\n%s", got)
		require.NotEqual(t, replay.Violation, verdict, "false alarm at the end")
	}
	r.requireNoInventedAccident(t, got)
	want := r.verdict
	if len(arrived) < len(r.lines) && verdict != want {
		want = r.verdictOf(t, arrived)
	}
	switch {
	case verdict == replay.Violation:
		require.NotEmpty(t, got.alarms, "the violation was not printed")
		return "violation found"
	case verdict == want:
		return "same verdict, no violation"
	case want == replay.Inconclusive && got.saysReadOnce():
		return "not tried as a whole run, and says so"
	}
	require.True(t, got.explains(), "%s, and not %s as the files; nothing says why\n%s", verdict, want, got)
	if want == replay.Violation {
		return "violation is " + string(verdict) + ", and says why"
	}
	return "another verdict, and says why"
}

func (o *witnessed) String() string {
	var text bytes.Buffer
	for _, r := range o.reports {
		fmt.Fprintln(&text, r.Summary.Verdict, r.Trace, r.Files)
		for _, f := range r.Findings {
			fmt.Fprintln(&text, " ", f.Rule.ID, f.Pos, f.Message)
		}
	}
	return text.String() + strings.Join(o.notes, "\n")
}

// TestTwoClustersInOnePipe: two healthy clusters whose servers have the same names are kept apart, both while the pipe is
// live and when it has ended.
func TestTwoClustersInOnePipe(t *testing.T) {
	healthy := slices.DeleteFunc(slices.Clone(recordings(t)), func(r *recording) bool { return r.verdict != replay.Conforms || r.named != nil })
	for i, east := range healthy {
		for seed := range max(1, *liveSeeds) {
			name := fmt.Sprint(east.name, "/", seed)
			random := seeded(name)
			alike := slices.DeleteFunc(slices.Clone(healthy), func(r *recording) bool { return r == east || r.adapter.Name != east.adapter.Name })
			if len(alike) == 0 || !sampled(i, shortly(4)) {
				continue
			}
			west := alike[random.IntN(len(alike))]
			t.Run(name, func(t *testing.T) { inOnePipe(t, east, west, random) })
		}
	}
}

func inOnePipe(t *testing.T, east, west *recording, random *rand.Rand) {
	late := delay{after: lagging}
	lines := slices.Concat(prefixed("east", late.apply(east, random)), prefixed("west", late.apply(west, random)))
	slices.SortStableFunc(lines, func(a, b recordedLine) int { return cmp.Compare(a.at, b.at) })
	var text bytes.Buffer
	for i := range lines {
		lines[i].number = uint64(i + 1)
		fmt.Fprintf(&text, "%s  | %s\n", lines[i].log, lines[i].text)
	}
	s := newSimulation(t, drive.Options{})
	s.deliver(lines, true)
	live := s.interrupt()
	require.Empty(t, live.alarms, "live, beside %s\n%s", west.name, live)
	finished := &witnessed{reports: []*report.Report{CheckReader(&text, "<stdin>", drive.Options{})}}
	require.NotEqual(t, replay.Violation, worstOf(finished.reports), "finished, beside %s\n%s", west.name, finished)
}

// TestClusterBuiltAgain: the logs of a healthy cluster go on with those of a new one whose servers have the same names.
// Live, that raises no alarm unless the replay of the finished files finds a violation.
func TestClusterBuiltAgain(t *testing.T) {
	for i, r := range recordings(t) {
		if r.verdict != replay.Conforms || !sampled(i, shortly(4)) {
			continue
		}
		alike := slices.DeleteFunc(slices.Clone(recordings(t)), func(o *recording) bool {
			return o.verdict != replay.Conforms || o.adapter.Name != r.adapter.Name || !maps.Equal(o.servers, r.servers)
		})
		both := r.then(alike[seeded(r.name).IntN(len(alike))])
		finished := both.reportsOf(t, both.lines)
		doubtedAtEnd := func(f *report.Finding) bool { return strings.Contains(f.Unless, "built again between") }
		if worstOf(finished) == replay.Violation || slices.ContainsFunc(finished[0].Findings, doubtedAtEnd) {
			continue // its servers number their lines, or do not show in each group that they start empty
		}
		atOnce := delay{"finished", func(_ *weather, _ int, l *recordedLine) time.Duration { return 24*time.Hour - l.at }}
		for seed := range max(1, *liveSeeds) {
			for _, route := range []route{{"files", followed}, {"key", keyed}} {
				name := fmt.Sprint(r.name, "/", route.name, "/", seed)
				random := seeded(name)
				d := append([]delay{atOnce}, delays[:3]...)[(i+seed)%4]
				t.Run(name+"/"+d.name, func(t *testing.T) {
					got := route.check(t, both, d.apply(both, random))
					require.Empty(t, got.alarms)
					for _, r := range got.reports {
						if slices.ContainsFunc(r.Lines.Reasons, func(why report.Reason) bool { return why.Name == "arrived after its cluster was built again" }) {
							require.NotEqual(t, replay.Conforms, r.Summary.Verdict, "unread is never a pass")
						}
					}
				})
			}
		}
	}
}

// TestFinishedLogsAreNotLate: followed files that were written before the check began are read in step, however fast each
// is read.
func TestFinishedLogsAreNotLate(t *testing.T) {
	for i, r := range recordings(t) {
		if !sampled(i, shortly(3)) {
			continue
		}
		t.Run(r.name, func(t *testing.T) {
			random := seeded(r.name)
			s := newSimulation(t, r.options(""))
			left := map[string][]prefixedLine{}
			for _, l := range r.lines {
				left[l.log] = append(left[l.log], prefixedLine{Record: ingest.Record{Data: l.text, Ref: ingest.MakeRef(0, l.number)}})
				s.feedOf(l.log).behind = true
			}
			for len(left) > 0 {
				for _, k := range random.Perm(len(r.logs)) {
					log := r.logs[k]
					if left[log] == nil {
						continue
					}
					n := min(len(left[log]), 1+random.IntN(400))
					d := &delivery{from: s.feedOf(log), lines: left[log][:n], behind: n < len(left[log])}
					if left[log] = left[log][n:]; !d.behind {
						delete(left, log)
					}
					at := s.now + time.Duration(random.Int64N(int64(700*time.Millisecond))) // a busy machine
					s.waitUntil(at)
					require.NoError(t, s.take(d, at))
				}
			}
			got := s.interrupt()
			require.NotRegexp(t, "arrived.* late", got.String())
			require.Equal(t, r.verdict, worstOf(got.reports), got)
		})
	}
}

// TestConsulBesideNomad: two clusters on the same hosts, whose servers have the same names and other ports.
func TestConsulBesideNomad(t *testing.T) {
	consul, nomad := load(t, "../../../samples/hashicorp/consul-1.7-healthy-debug/trace"), load(t, "../../../samples/hashicorp/nomad-1.11-mixed/trace")
	reports, err := CheckFiles([]string{write(t, consul.lines), write(t, nomad.lines)}, drive.Options{})
	require.NoError(t, err)
	require.Len(t, reports, 2)
	require.Equal(t, replay.Conforms, worstOf(reports))
	early := delay{after: jitter}.apply(consul, seeded(""))
	unnamed := slices.DeleteFunc(slices.Clone(nomad.lines), func(l recordedLine) bool { return l.log != "n1.log" || l.number > 19 })
	s := newSimulation(t, drive.Options{})
	s.deliver(slices.Concat(prefixed("nomad", unnamed), prefixed("consul", early)), true)
	require.Len(t, s.interrupt().reports, 2, "a server of Nomad that has not shown its name yet")
}

// etcdLine is a synthetic line of the server whose id repeats a letter.
func etcdLine(server string, number uint64, second int, text string) recordedLine {
	const form = `{"level":"info","ts":"2026-01-01T00:00:%02d.000Z","logger":"raft","caller":"raft/raft.go:1","msg":"%s %s"}`
	return recordedLine{log: server + ".log", number: number, text: fmt.Appendf(nil, form, second, strings.Repeat(server, 16), text)}
}

// TestTwoLeadersAtOnce: the alarm does not wait for the log of the third server, which has gone silent.
func TestTwoLeadersAtOnce(t *testing.T) {
	const asks = "[logterm: 1, index: 3] sent MsgVote request to cccccccccccccccc at term 2"
	s := newSimulation(t, drive.Options{})
	s.deliver([]recordedLine{
		etcdLine("c", 1, 0, "became follower at term 1"),
		etcdLine("a", 1, 1, "became candidate at term 2"), etcdLine("a", 2, 1, asks), etcdLine("a", 3, 1, "became leader at term 2"),
		etcdLine("b", 1, 1, "became candidate at term 2"), etcdLine("b", 2, 1, asks),
	}, false)
	second := etcdLine("b", 3, 2, "became leader at term 2")
	second.at = time.Minute
	s.deliver([]recordedLine{second}, false)
	require.Empty(t, s.alarms)
	s.waitUntil(second.at + hold + pipe.Tick)
	require.Len(t, s.alarms, 1)
	require.Contains(t, s.alarms[0], "I01 b.log:3")
}

// TestLateElection: a leader whose election is read after the others have left its term does not count as leading.
func TestLateElection(t *testing.T) {
	s := newSimulation(t, drive.Options{})
	s.deliver([]recordedLine{
		etcdLine("a", 1, 1, "became candidate at term 2"), etcdLine("a", 2, 1, "received MsgVoteResp from bbbbbbbbbbbbbbbb at term 2"),
		etcdLine("a", 3, 1, "became leader at term 2"), etcdLine("b", 1, 10, "became candidate at term 3"),
	}, false)
	got := s.interrupt().events
	require.Len(t, got, 2)
	require.Equal(t, "b has lost its leader a of term 2", got[1].Text)
}

package saved

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

var (
	restartSeeds = flag.Int("restart-seeds", 1, "how often TestRestartChangesNothing plays each recording")
	restartMore  = flag.String("restart-clusters", "", "a pattern for further folders, each with the logs of one cluster")
)

// writtenLine is a line of a recording, and the number of its log.
type writtenLine struct {
	log  int
	text []byte
}

// recording is the logs of one trace, with their lines in the order in which finished files are merged.
type recording struct {
	logs  []string // relative to its folder
	lines []writtenLine

	servers map[string]string // by log, as --node names them
	spec    []string          // the paths of --spec and of its mapping, which may be empty; nil without it
	mapping string            // the path of -m, without --spec
	voters  []string          // of --whole-run
}

// readArguments takes the flags that a sample needs from the file beside it.
func (r *recording) readArguments(t *testing.T, folder string) {
	text, _ := os.ReadFile(filepath.Join(folder, "arguments")) // most have none
	words := strings.Fields(string(text))
	r.servers = map[string]string{}
	for i, word := range words {
		switch {
		case word == "--node":
			server, log, _ := strings.Cut(words[i+1], "=")
			r.servers[log] = server
		case word == "--spec":
			r.spec = []string{filepath.Join(folder, words[i+1]), ""}
		case word == "-m" && r.spec != nil:
			r.spec[1] = filepath.Join(folder, words[i+1])
		case word == "-m":
			r.mapping = filepath.Join(folder, words[i+1])
		case word == "--whole-run": // --voters follows
		case word == "--voters":
			r.voters = strings.Split(words[i+1], ",")
		case strings.HasPrefix(word, "-"):
			t.Fatalf("the test does not know %s", word)
		}
	}
}

// options returns those for the logs of the recording in a folder.
func (r *recording) options(t *testing.T, folder string) (o check.Options) {
	o.Servers = map[string]string{}
	for log, server := range r.servers {
		o.Servers[filepath.Join(folder, log)] = server
	}
	o.WholeRun, o.Voters = r.voters != nil, r.voters
	if r.mapping != "" {
		m, err := check.ReadMapping(r.mapping)
		require.NoError(t, err)
		o.Adapter = &check.Choice{Adapter: m.Adapter()}
	}
	if r.spec != nil {
		var err error
		o.Spec, err = check.ReadSpecification(r.spec[0], r.spec[1], "")
		require.NoError(t, err)
	}
	return o
}

// readRecording returns nil unless a file or folder is one trace of text logs, with so many lines at most.
func readRecording(t *testing.T, path string, most int) *recording {
	r := &recording{}
	r.readArguments(t, filepath.Dir(path))
	o := r.options(t, filepath.Dir(path))
	o.Serial = true
	if o.Spec != nil {
		if _, err := o.Spec.Choice(nil); err != nil {
			t.Skip("it cannot be followed: ", err)
		}
	}
	batch, err := check.Gather(t.Context(), []check.Source{{Path: path}}, o)
	require.NoError(t, err)
	defer batch.Close()
	if len(batch.Jobs) != 1 {
		return nil
	}
	ctx, enough := context.WithCancel(t.Context())
	defer enough()
	for results, err := range batch.Run(ctx, func(p check.Pass) {
		r.logs, r.lines = nil, nil
		p.Watch(check.Watcher{Line: func(rec *ingest.Record) error {
			at := p.Trace.Place(rec.Ref)
			if at.Unit != "" || len(r.lines) == most {
				enough()
			}
			name := strings.TrimSuffix(strings.TrimPrefix(at.Source, filepath.Dir(path)), ".gz")
			if !slices.Contains(r.logs, name) {
				r.logs = append(r.logs, name)
			}
			r.lines = append(r.lines, writtenLine{slices.Index(r.logs, name), bytes.Clone(rec.Text())})
			return nil
		}})
	}) {
		require.NoError(t, err)
		if ctx.Err() != nil || results[0].Report.Adapter == "" || len(r.lines) < 2 {
			return nil
		}
	}
	return r
}

// watcher is check --follow --state on a virtual clock.
type watcher struct {
	t       *testing.T
	folder  string
	logs    []string
	of      *recording
	version string // of the next run
	stop    func()

	dropsStory bool // its states are like those of releases that kept no story
	knewLess   bool // they are like those of a release that learned fewer names from the same lines

	told    []string // findings and events, over all its runs
	drivers []*check.Driver
	dropped int      // traces that were ended without a result, such as a cluster that began again
	ended   []string // what the last run counted and reported
}

func newWatcher(t *testing.T, r *recording) *watcher {
	w := &watcher{t: t, folder: t.TempDir(), of: r}
	for _, name := range r.logs {
		path := filepath.Join(w.folder, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, nil, 0o644))
		w.logs = append(w.logs, path)
	}
	return w
}

func (w *watcher) write(lines []writtenLine) {
	texts := make([][]byte, len(w.logs))
	for _, l := range lines {
		texts[l.log] = append(append(texts[l.log], l.text...), '\n')
	}
	for i, text := range texts {
		file, err := os.OpenFile(w.logs[i], os.O_WRONLY|os.O_APPEND, 0)
		require.NoError(w.t, err)
		_, err = file.Write(text)
		require.NoError(w.t, err)
		require.NoError(w.t, file.Close())
	}
}

func (w *watcher) note(list *[]string, values ...any) {
	*list = append(*list, strings.ReplaceAll(fmt.Sprintln(values...), w.folder, ""))
}

func (w *watcher) start() {
	o := w.of.options(w.t, w.folder)
	o.Version = w.version
	settings := Settings{Mapping: w.of.mapping, Options: o}
	files := &Files{Folder: filepath.Join(w.folder, "state"), Settings: settings, Warn: func(text string) { w.t.Error(text) }}
	var sources []check.Source
	for _, path := range w.logs {
		sources = append(sources, check.Source{Path: path, Live: true})
	}
	ctx, cancel := context.WithCancel(w.t.Context())
	o.Store = files.Store()
	w.loadAsNextBuild(o.Store)
	batch, err := check.Gather(ctx, sources, o)
	require.NoError(w.t, err)
	done := make(chan struct{})
	w.drivers, w.ended = nil, nil
	w.stop = func() {
		cancel()
		<-done
		batch.Close()
	}
	go func() {
		defer close(done)
		for results, err := range batch.Run(ctx, func(p check.Pass) { w.watch(p, files) }) {
			if err != nil {
				w.t.Error(err)
			}
			for _, result := range results {
				w.conclude(result.Report)
			}
		}
	}()
}

// loadAsNextBuild passes each state that a store loads through the reader with which a later build will open it.
func (w *watcher) loadAsNextBuild(store *check.Store) {
	for _, hook := range []*func(string, *check.Choice) (*check.State, error){&store.Load, &store.LoadCluster} {
		load := *hook
		*hook = func(name string, given *check.Choice) (*check.State, error) {
			state, err := load(name, given)
			if state == nil {
				return nil, err
			}
			if w.dropsStory {
				state.Story = nil
			}
			if w.knewLess && state.Cluster != nil {
				state.Cluster.Roster += " as another release saw it"
			}
			return upgraded(Plan(given), state)
		}
	}
}

func upgraded(plan *freeze.Plan, state *check.State) (*check.State, error) {
	frozen, err := plan.Freeze(nil, state)
	if err != nil {
		return nil, err
	}
	upgrade, err := plan.Upgrader(plan.Layout())
	if err != nil {
		return nil, err
	}
	if frozen, err = upgrade(frozen); err != nil {
		return nil, err
	}
	thawed, err := plan.Thaw(frozen)
	state, _ = thawed.(*check.State)
	return state, err
}

func (w *watcher) watch(p check.Pass, files *Files) {
	w.drivers = append(w.drivers, p.Driver)
	p.Watch(check.Watcher{
		Found: func(f *report.Finding) error {
			return files.ReportOnce(p.Report, f, func(_ *report.Report, f *report.Finding) error {
				w.note(&w.told, f.Rule.ID, f.Pos, f.Open)
				return nil
			})
		},
		Withdrawn: func() {
			w.dropped++
			w.drivers = slices.DeleteFunc(w.drivers, func(d *check.Driver) bool { return d == p.Driver })
		},
		Event: func(e check.Event) {
			// Each run begins with the present health, and prints a change only if it lasts. So count compares the health itself.
			if e.Kind != "health" {
				w.note(&w.told, e.Kind, e.Incident, e.Server, e.Term, e.At)
			}
		},
	})
}

var digits = regexp.MustCompile(`\d+`)

func (w *watcher) conclude(r *report.Report) {
	l := r.Lines
	w.note(&w.ended, r.Trace, r.Summary.Verdict, l.Read, l.Checked, l.Ignored, l.Unrecognised, l.Damaged)
	for _, u := range r.Unexplained {
		if u.Level == "info" { // which of its lines is quoted, and its count, come from a sample
			w.note(&w.ended, digits.ReplaceAllString(u.Text, "#"))
		} else {
			w.note(&w.ended, u.Text, u.Count)
		}
	}
	if r.Story != nil {
		for _, i := range r.Story.Incidents {
			w.note(&w.ended, i.Text)
		}
	}
}

// count notes what the metrics of a trace would show.
func (w *watcher) count(d *check.Driver) {
	w.note(&w.ended, d.Report.Trace, d.Incidents(), d.Condition().Data, d.Condition().Warnings, part(d.Condition().LastLine))
	w.note(&w.ended, d.ClusterHealth().Word())
	d.Broken(func(r *spec.Rule, certain, open uint64) { w.note(&w.ended, r.ID, certain, open) })
	d.Leaders(func(g *spec.Group, l check.Leadership) {
		w.note(&w.ended, g.Name, g.NameOf(l.Leader), l.Changes, l.Leaderless, part(l.Since))
	})
}

// partTime is how long the watcher gets for each part of a recording. No line waits that long for others.
const partTime = 20 * time.Second

// part returns in which part a line was read. A watcher that starts takes a little longer over it than one that runs.
func part(read time.Time) int64 { return read.Truncate(partTime).Unix() }

// play writes a recording in parts. With restart, the watcher is stopped while each part is written.
func play(t *testing.T, r *recording, cuts []int, restart bool) (w *watcher) {
	synctest.Test(t, func(t *testing.T) {
		w = newWatcher(t, r)
		from := 0
		for _, to := range append(cuts, len(r.lines)) {
			if restart && from > 0 {
				w.stop()
			}
			w.write(r.lines[from:to])
			if restart || from == 0 {
				w.start()
			}
			time.Sleep(partTime)
			synctest.Wait()
			from = to
		}
		for _, d := range w.drivers {
			w.count(d)
		}
		w.stop()
	})
	slices.Sort(w.told)
	slices.Sort(w.ended)
	return w
}

// warmUp saves and loads a state. The compressors make their channels when they are first used, and those must not belong
// to one virtual clock.
func warmUp(t *testing.T) {
	files := &Files{Folder: t.TempDir(), Warn: func(text string) { t.Error(text) }}
	for range 2 {
		store := files.Store()
		_, err := store.Load("log", nil)
		require.NoError(t, err)
		store.Save("log", &check.State{Report: &report.Report{Lines: report.Lines{Read: 1}}})
	}
}

// TestNameOfOldCluster: the name of a trace is a label of its alerts. It stays the same when a cluster goes on whose first
// lines are gone, although each of its brokers has several logs.
func TestNameOfOldCluster(t *testing.T) {
	warmUp(t)
	r := readRecording(t, "../../../../samples/kraft/lost-records/trace", 100)
	noise := writtenLine{text: fmt.Appendf(nil, "INFO %0100000d (kafka.log.UnifiedLog)", 0)}
	cut := len(r.lines)
	r.lines = append(r.lines, slices.Repeat([]writtenLine{noise}, 50)...) // more than a log keeps
	cuts := []int{cut, len(r.lines) - 1}
	require.Equal(t, play(t, r, cuts, false).ended, play(t, r, cuts, true).ended)
}

// TestUpgradeResolvesNoAlert: a new release has the counters, the verdict and the incidents of the old one.
func TestUpgradeResolvesNoAlert(t *testing.T) {
	warmUp(t)
	r := readRecording(t, "../../../../story/testdata/recordings/etcd-forced", 100_000)
	noise := writtenLine{text: fmt.Appendf(nil, `{"level":"info","msg":"%0100000d"}`, 0)}
	synctest.Test(t, func(t *testing.T) {
		w := newWatcher(t, r)
		w.write(append(r.lines, slices.Repeat([]writtenLine{noise}, 50)...)) // so the cluster cannot begin again
		run := func(version string) []string {
			w.version = version
			w.start()
			time.Sleep(partTime)
			synctest.Wait()
			w.count(w.drivers[0])
			w.stop()
			return w.ended
		}
		old, told := run("old"), len(w.told)
		accident := slices.IndexFunc(old, func(line string) bool { return strings.Contains(line, "was forced") })
		require.NotEqual(t, -1, accident, old)
		upgraded := run("new")
		require.Contains(t, upgraded, old[accident])
		require.Equal(t, old, upgraded)
		require.Len(t, w.told, told)
	})
}

// TestRestartChangesNothing stops the watcher at random lines of each recording, and starts it again. Its findings, events,
// incidents and counters must be those of one that ran throughout.
func TestRestartChangesNothing(t *testing.T) {
	paths, err := filepath.Glob("../../../../samples/*/*/trace*")
	require.NoError(t, err)
	more, err := filepath.Glob(*restartMore)
	require.NoError(t, err)
	warmUp(t)
	most, every := 100_000, 1
	if testing.Short() {
		most, every = 2000, 8
	}
	for i, path := range append(paths, more...) {
		name := strings.TrimPrefix(filepath.Dir(path), "../../../../samples/")
		if i >= len(paths) {
			name = path
		} else if i%every != 0 {
			continue
		}
		t.Run(strings.ReplaceAll(name, "/", "_"), func(t *testing.T) {
			r := readRecording(t, path, most)
			if r == nil {
				t.Skip("it is not one trace of text logs, or is too long")
			}
			for seed := range *restartSeeds {
				random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(name))), uint64(seed)))
				cuts := random.Perm(len(r.lines) - 1)[:min(4, len(r.lines)-1)]
				for k := range cuts {
					cuts[k]++
				}
				slices.Sort(cuts)
				want, got := play(t, r, cuts, false), play(t, r, cuts, true)
				require.Equal(t, want.told, got.told, "stopped after the lines %v", cuts)
				require.Equal(t, want.ended, got.ended, "stopped after the lines %v", cuts)
			}
		})
	}
}

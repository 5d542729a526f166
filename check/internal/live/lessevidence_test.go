package live

import (
	"bytes"
	"compress/gzip"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/report"
)

var lessSeeds = flag.Int("less-seeds", 7, "how many parts of each recording TestLessEvidence tries; -short tries two")

const storyData = "../../../story/testdata/"

// Recordings of real clusters, by whether they took writes at the end.
var (
	takingWrites = []string{
		storyData + "late/*-follower*", storyData + "late/*-leader-*", storyData + "late/*-one-way", storyData + "late/*-sealed",
		storyData + "late/*-disk-full", storyData + "states/etcd-leader-paused", storyData + "states/etcd-links-healed",
		storyData + "recordings/*-faults", storyData + "faults/*-links", storyData + "faults/*-one-*",
		"testdata/witness/etcd-*", "testdata/witness/nats-cut-off",
	}
	rejectingWrites = []string{
		storyData + "late/*-majority-killed", storyData + "late/*-survivor-*", storyData + "late/*-quota", storyData + "states/etcd-*-killed",
		storyData + "present/followers-paused", "testdata/witness/nats-majority-killed",
	}
)

// A serverLog is the lines of one server, of which there may be none.
type serverLog struct {
	name  string
	lines [][]byte
}

func logsIn(t *testing.T, folder string) (logs []serverLog) {
	paths, _ := filepath.Glob(filepath.Join(folder, "*.log*"))
	require.NotEmpty(t, paths, folder)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		if packed, err := gzip.NewReader(bytes.NewReader(text)); err == nil {
			text, err = io.ReadAll(packed)
			require.NoError(t, err)
		}
		name, _, _ := strings.Cut(filepath.Base(path), ".")
		logs = append(logs, serverLog{name, slices.Collect(bytes.Lines(text))})
	}
	return logs
}

// healthsOfFiles returns the health of each trace that some finished logs make up.
func healthsOfFiles(t *testing.T, logs []serverLog) (lines []string) {
	folder := t.TempDir()
	for _, log := range logs {
		require.NoError(t, os.WriteFile(filepath.Join(folder, log.name+".log"), bytes.Join(log.lines, nil), 0o600))
	}
	reports, _ := CheckFiles([]string{folder}, drive.Options{}) // lines that nobody recognises show no health
	for _, r := range reports {
		lines = append(lines, r.Health.Line())
	}
	return lines
}

// attach starts a watcher, whose pipe has all lines of some logs at once.
func attach(t *testing.T, logs []serverLog) *simulation {
	var o drive.Options
	o.Live = true
	return newSimulation(t, o).pipeIn(logs)
}

func (s *simulation) pipeIn(logs []serverLog) *simulation {
	var lines []recordedLine
	for _, log := range logs {
		for _, text := range log.lines {
			lines = append(lines, recordedLine{log: log.name, number: uint64(len(lines) + 1), text: bytes.TrimRight(text, "\n")})
		}
	}
	s.deliver(lines, true)
	return s
}

// healthsWithin lets some time pass, and returns all lines about the health that the watcher has printed.
func (s *simulation) healthsWithin(d time.Duration) (lines []string) {
	for at, end := s.now, s.now+d; at <= end; at += time.Second {
		s.waitUntil(at)
	}
	for _, e := range s.events {
		if e.Kind == events.Health {
			lines = append(lines, e.Text)
		}
	}
	return lines
}

// The ways to keep less of a recording. They are bits, and can be combined.
const (
	someServers = 1 << iota
	lastLines
	onlyWarnings
	allWays = someServers | lastLines | onlyWarnings
)

var (
	warning = regexp.MustCompile(`"level":"(warn|error|fatal|panic)"|\[(WARN|WRN|ERROR|ERR|FTL)\]| [WEC] \| | WARN: `)
	// outage matches the lines that show why one of the recorded clusters is down.
	outage = regexp.MustCompile(`connection refused|i/o timeout|NOSPACE|space exceeded|NO quorum|no metadata leader|Election timeout`)
)

// lessOf returns a part of some logs, and says which.
func lessOf(logs []serverLog, ways int, random *rand.Rand) (kept []serverLog, what string) {
	kept = slices.Clone(logs)
	random.Shuffle(len(kept), func(i, j int) { kept[i], kept[j] = kept[j], kept[i] })
	if ways&someServers != 0 {
		kept = kept[:1+random.IntN(max(1, len(kept)-1))]
	}
	tail := 1 + random.IntN(10<<random.IntN(5))
	for k := range kept {
		log := &kept[k]
		what += " " + log.name
		if ways&onlyWarnings != 0 {
			log.lines = slices.DeleteFunc(slices.Clone(log.lines), func(line []byte) bool { return !warning.Match(line) })
			what += ":warnings"
		}
		if ways&lastLines != 0 {
			log.lines = log.lines[max(0, len(log.lines)-tail):]
			what += fmt.Sprint(":last-", tail)
		}
	}
	return kept, what
}

// TestLessEvidence: with only some servers, the last lines or the warnings, a cluster that takes writes is never down. One that is
// down never works, if a line that is kept shows its trouble. However those lines arrive, they end in the same health.
func TestLessEvidence(t *testing.T) {
	seeds := *lessSeeds
	if testing.Short() {
		seeds = 2
	}
	showsOutage := func(log serverLog) bool { return slices.ContainsFunc(log.lines, outage.Match) }
	tried, decided := 0, 0
	for opposite, patterns := range map[string][]string{isDown: takingWrites, works: rejectingWrites} {
		for n, folder := range foldersOf(t, patterns) {
			logs := logsIn(t, folder)
			for seed := range seeds {
				kept, what := lessOf(logs, 1+(n+seed)%allWays, seeded(fmt.Sprint(folder, seed)))
				closing := assertOneHealth(t, kept, folder+what)
				if opposite == works && !slices.ContainsFunc(kept, showsOutage) {
					continue
				}
				said := attach(t, kept).healthsWithin(time.Minute)
				if n := len(said); n > 0 && strings.Contains(said[n-1], isDown) {
					assert.Equal(t, health.Down, closing, "%s forgets its outage:%s", folder, what)
				}
				files, live := strings.Join(healthsOfFiles(t, kept), "\n"), strings.Join(said, "\n")
				assert.NotContains(t, files, opposite, "%s as files:%s", folder, what)
				assert.NotContains(t, live, opposite, "%s live:%s", folder, what)
				tried++
				if strings.Contains(files, "The cluster is ") && strings.Contains(live, "The cluster is ") {
					decided++
				}
			}
		}
	}
	t.Logf("%d of %d parts are degraded or down, both as files and live", decided, tried)
	require.Greater(t, 8*decided, tried, "the parts show too little to prove anything")
}

// TestAlarmLeavesHealthUnknown: a cluster whose data differ may reject all requests, although its members hear each other.
func TestAlarmLeavesHealthUnknown(t *testing.T) {
	logs := logsIn(t, storyData+"states/etcd-links-healed")
	require.Equal(t, health.Works, assertOneHealth(t, logs, "the recording"))

	lines := logs[0].lines
	stamp := regexp.MustCompile(`"ts":"[^"]+"`).Find(lines[len(lines)-1])
	const alarm = `{"level":"warn",%s,"caller":"etcdserver/apply.go:753","msg":"alarm raised","alarm":"CORRUPT","from":"0"}`
	logs[0].lines = append(lines, fmt.Appendf(nil, alarm, stamp))
	require.Equal(t, health.Unknown, assertOneHealth(t, logs, "the recording with an alarm"))
}

// assertOneHealth demands that a watcher's last health is that of its closing report, and of the same bytes as a file. It returns that
// health. The watcher's clock stands still, because a silence after the last line is evidence that a file does not have.
func assertOneHealth(t *testing.T, logs []serverLog, what string) health.Word {
	var o drive.Options
	o.Live = true
	s := newSimulation(t, o)
	s.clock = func() time.Time { return time.Unix(0, 0) }
	s.pipeIn(logs).healthsWithin(time.Minute)
	var watched []*report.Report
	for _, d := range s.drivers {
		watched = append(watched, &report.Report{Health: d.ClusterHealth()})
	}
	last := worstHealth(watched)

	var closing []*report.Report
	results, _ := s.end(true, time.Time{}) // lines that nobody recognises show no health
	for _, r := range results {
		closing = append(closing, r.Report)
	}
	assert.Equal(t, last, worstHealth(closing), "the closing report of %s", what)

	var text []byte
	for _, log := range logs {
		for _, line := range log.lines {
			text = fmt.Appendf(text, "%s  | %s\n", log.name, bytes.TrimRight(line, "\n"))
		}
	}
	path := filepath.Join(t.TempDir(), "pipe.log")
	require.NoError(t, os.WriteFile(path, text, 0o600))
	ofFile, _ := CheckFiles([]string{path}, drive.Options{})
	assert.Equal(t, last, worstHealth(ofFile), "the file of %s", what)
	return last
}

func worstHealth(reports []*report.Report) health.Word {
	for _, word := range health.WorstFirst {
		if slices.ContainsFunc(reports, func(r *report.Report) bool { return r.Health.Word() == word }) {
			return word
		}
	}
	return health.Unknown
}

func foldersOf(t *testing.T, patterns []string) (all []string) {
	for _, pattern := range patterns {
		folders, _ := filepath.Glob(pattern)
		require.NotEmpty(t, folders, pattern)
		all = append(all, folders...)
	}
	return all
}

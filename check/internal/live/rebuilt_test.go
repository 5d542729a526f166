package live

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
)

// TestClocksThatDiffer: the lines arrive in their true order, but one server's clock is years ahead. That neither raises an
// alarm nor hides a violation.
func TestClocksThatDiffer(t *testing.T) {
	if testing.Short() {
		t.Skip("a long search, which make test-long runs")
	}
	for i, r := range recordings(t) {
		for j, log := range r.logs {
			if !sampled(i+j, 3) {
				continue
			}
			lines := slices.Clone(r.lines)
			for k := range lines {
				if l := &lines[k]; l.log == log {
					l.text = year.ReplaceAll(l.text, []byte("2044$1"))
				}
			}
			for _, route := range []route{{"files", followed}, {"key", keyed}} {
				name := fmt.Sprint(r.name, "/", log, "/", route.name)
				t.Run(name, func(t *testing.T) {
					inTime := delay{after: jitter}.apply(&recording{logs: r.logs, lines: lines}, seeded(name))
					got := route.check(t, r, inTime)
					r.judge(t, inTime, got)
					if r.verdict == replay.Violation {
						require.NotEqual(t, replay.Conforms, worstOf(got.reports), got)
					}
				})
			}
		}
	}
}

// jraftLines makes synthetic lines of SOFAJRaft, which arrive five seconds apart. Each is "server time text".
func jraftLines(lines ...string) (made []recordedLine) {
	const members = "conf=10.0.0.1:7848,10.0.0.2:7848,10.0.0.3:7848, oldConf=."
	texts := strings.NewReplacer("starts empty", "init, term=0, lastLogId=LogId [index=0, term=0]", "wins ", "become leader of group, term=")
	numbers := map[string]uint64{}
	for i, line := range lines {
		words := strings.SplitN(line, " ", 3)
		server := words[0]
		numbers[server]++
		text := fmt.Appendf(nil, "2026-01-01 %s,000 INFO Node <orders/10.0.0.%s:7848> %s, %s", words[1], server, texts.Replace(words[2]), members)
		made = append(made, recordedLine{log: "n" + server + ".log", number: numbers[server], text: text, at: time.Duration(i) * 5 * time.Second})
	}
	return made
}

// jraftCluster follows a cluster through three terms, and then through more lines.
func jraftCluster(t *testing.T, lines ...string) *simulation {
	s := newSimulation(t, drive.Options{Servers: map[string]string{"n1.log": "10.0.0.1:7848", "n2.log": "10.0.0.2:7848", "n3.log": "10.0.0.3:7848"}})
	s.keeps = 1 << 10 // it has run for so long that it cannot begin again
	s.deliver(jraftLines(append([]string{
		"1 10:00:00 starts empty", "2 10:00:00 starts empty", "3 10:00:00 starts empty",
		"1 10:00:05 wins 1", "2 10:01:00 wins 2", "3 10:02:00 wins 3",
	}, lines...)...), false)
	return s
}

// TestFaultAfterALostDisk: the clock of the server that has lost its disk is ahead, so all lines of the others seem older.
func TestFaultAfterALostDisk(t *testing.T) {
	got := jraftCluster(t, "3 11:10:00 starts empty", "1 10:10:05 wins 4", "2 10:10:06 wins 4").interrupt()
	require.Equal(t, replay.Violation, worstOf(got.reports), got)
}

// TestLinesOfAReplacedCluster: lines that cannot be checked any more raise no alarm, but a finding says so.
func TestLinesOfAReplacedCluster(t *testing.T) {
	got := jraftCluster(t, "3 10:10:00 starts empty", "1 10:10:01 starts empty", "3 10:10:05 wins 1", "3 10:12:00 wins 4", "2 10:03:00 wins 4").interrupt()
	require.Empty(t, got.alarms)
	require.Contains(t, got.String(), "Q16 n2.log:3 lines of 10.0.0.2:7848 are not checked")
}

// TestLateLeaderOfAReplacedCluster: the new cluster repeats a term before any line has shown the old cluster's leader of it.
func TestLateLeaderOfAReplacedCluster(t *testing.T) {
	got := jraftCluster(t, "1 10:10:00 starts empty", "1 10:10:05 wins 4", "2 10:03:00 wins 4", "2 10:10:01 starts empty").interrupt()
	require.Empty(t, got.alarms)
	require.Contains(t, got.String(), "Q16 n2.log:3 lines of 10.0.0.2:7848 are not checked")
}

// TestRestoredMajorityInTime: two etcd servers come back with old disks. That is no second cluster, and no log in the wrong
// order, even if the lines are checked in the order of their times.
func TestRestoredMajorityInTime(t *testing.T) {
	r := load(t, "../../../samples/etcd-server/3.4-old-copies/trace")
	require.Equal(t, replay.Violation, r.verdict)
	lines := slices.Clone(r.lines)
	latest := map[string]int64{}
	for i := range lines {
		l := &lines[i]
		stamp, _ := new(ingest.Stamps).Read(l.text)
		latest[l.log] = max(latest[l.log], stamp.Time)
		l.at = time.Duration(latest[l.log])
	}
	slices.SortStableFunc(lines, func(a, b recordedLine) int { return cmp.Compare(a.at, b.at) })
	for i := range lines {
		lines[i].at = time.Duration(i) * 2 * hold
	}
	got := followed(t, r, lines)
	require.Equal(t, replay.Violation, worstOf(got.reports), got)
}

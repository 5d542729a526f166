package saved

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
)

var release = flag.String("release", "", "add the states of clusters that this build has followed to testdata, under this name")

// followedClusters are the recordings of which a release leaves its states. Most have a verdict that rests on their story.
var followedClusters = []string{
	"check/testdata/bundles/consul-merged-late",
	"check/testdata/bundles/consul-volumes-lost",
	"story/testdata/mistakes/consul-all-wiped",
	"story/testdata/mistakes/etcd-all-wiped",
	"story/testdata/mistakes/vault-two-leaders-lost",
	"story/testdata/recordings/etcd-forced",
	"story/testdata/recordings/nomad-wiped",
	"story/testdata/states/rabbitmq-kills",
}

// interruptedRuns match the traces of which a release leaves the state after two thirds of the lines, and the other lines in rest/.
var interruptedRuns = []string{
	"cmd/tracecheck/testdata/plain/*/trace*",
	"samples/kraft/lost-records/trace",
}

// followIn follows the logs in a folder until they are read, and returns the verdicts with their lines and accidents.
// A state belongs to absolute paths, so the folder is reached by a path that is the same in every run.
func followIn(t *testing.T, folder string, w *watcher) (outcome string) {
	return followFor(t, partTime, folder, w)
}

func followFor(t *testing.T, length time.Duration, folder string, w *watcher) (outcome string) {
	if runtime.GOOS != "linux" {
		t.Skip("it needs /proc")
	}
	t.Chdir(folder)
	t.Setenv("PWD", "/proc/self/cwd")
	var lines []string
	var droppedWhileRunning int
	synctest.Test(t, func(t *testing.T) {
		w.t, w.folder, w.logs, w.of = t, "/proc/self/cwd", []string{"logs"}, &recording{}
		w.of.readArguments(t, ".")
		w.start()
		if length > 0 {
			time.Sleep(length)
			synctest.Wait()
		}
		droppedWhileRunning = w.dropped // for its last report, a cluster may begin again in a better order
		w.stop()
	})
	w.dropped = droppedWhileRunning
	for _, d := range w.drivers {
		if r := d.Report; r.Summary != nil {
			lines = append(lines, fmt.Sprintln(r.Trace, r.Summary.Verdict, r.Lines.Read, accidentsOf(d)))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func accidentsOf(d *check.Driver) (list []string) {
	for _, i := range d.Report.Story.Incidents {
		if i.Kind.Accident() || i.LossIfTrue() {
			list = append(list, fmt.Sprint(i.Kind, " ", d.Report.Place(i.From.Ref)))
		}
	}
	return list
}

// afterRestart lists what a release itself reports differently once it has restarted.
var afterRestart = strings.NewReplacer(
	// A state lacks the guesses about which rotated pieces are of one server. The wipes were only suspected because of those.
	"inconclusive 504 []",
	"inconclusive 504 [wiped logs/consul-server-1.log.1:14 wiped logs/consul-server-0.log.1:14 wiped logs/consul-server-2.log:8]",
)

// missedRules adds the findings that a release has missed. In d7822ec8's written-entries, a follower commits an entry that its
// leader has replaced. That release reported only the invariant that this breaks, and not the guard.
var missedRules = strings.NewReplacer("I05 logs/trace.ndjson:23 false\n", "C04 logs/trace.ndjson:23 false\nI05 logs/trace.ndjson:23 false\n")

// TestReleasedClusters: a cluster that a release has followed goes on at the same lines, with the same verdict and accidents.
func TestReleasedClusters(t *testing.T) {
	warmUp(t)
	paths, err := filepath.Glob("testdata/*.zip")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		archive, err := zip.OpenReader(path)
		require.NoError(t, err)
		defer archive.Close()
		folder := t.TempDir()
		require.NoError(t, os.CopyFS(folder, archive))
		clusters, err := fs.ReadDir(archive, ".")
		require.NoError(t, err)
		for _, cluster := range clusters {
			t.Run(filepath.Base(path)+"/"+cluster.Name(), func(t *testing.T) {
				want, err := fs.ReadFile(archive, cluster.Name()+"/outcome.txt")
				require.NoError(t, err)
				w := &watcher{version: "next"}
				got := goOn(t, filepath.Join(folder, cluster.Name()), w)
				outcome := afterRestart.Replace(string(want))
				if filepath.Base(path) == "d7822ec8.zip" {
					outcome = missedRules.Replace(outcome)
				}
				require.Equal(t, outcome, got)
			})
		}
	}
}

// goOn starts a watcher on a saved state, after it has added the lines in rest/ to their logs. Its outcome includes what the
// watcher has told, which shows whether it has read old lines again.
func goOn(t *testing.T, folder string, w *watcher) (outcome string) {
	rest, err := filepath.Glob(filepath.Join(folder, "rest", "*"))
	require.NoError(t, err)
	for _, path := range rest {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		appendTo(t, filepath.Join(folder, "logs", filepath.Base(path)), text)
	}
	outcome = followIn(t, folder, w)
	if len(rest) > 0 {
		return outcome + strings.Join(slices.Sorted(slices.Values(w.told)), "")
	}
	require.Zero(t, w.dropped, "without a new line, the saved state was discarded")
	for _, event := range w.told {
		require.False(t, strings.HasPrefix(event, "elected"), "old lines were read again: %s", event)
	}
	return outcome
}

func appendTo(t *testing.T, path string, text []byte) {
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	require.NoError(t, err)
	_, err = file.Write(text)
	require.NoError(t, err)
	require.NoError(t, file.Close())
}

// TestStateWithoutStory: what rested on a story that was not kept does not become a pass.
func TestStateWithoutStory(t *testing.T) {
	warmUp(t)
	for path, want := range map[string]string{
		"check/testdata/bundles/consul-volumes-lost": " inconclusive ",
		"story/testdata/mistakes/consul-all-wiped":   " inconclusive ",
		"story/testdata/recordings/etcd-forced":      " loss 361 [forced logs/n3.log:92]",
		"story/testdata/recordings/nomad-wiped":      " conforms ",
	} {
		t.Run(path, func(t *testing.T) {
			folder := t.TempDir()
			unpackLogs(t, "../../../../"+path, filepath.Join(folder, "logs"))
			followIn(t, folder, &watcher{})
			require.Contains(t, followIn(t, folder, &watcher{dropsStory: true}), want)
		})
	}
}

// TestUpgradeKeepsYoungCluster: a cluster whose logs are short may begin again when new lines show who is who. That another
// release sees more in the old lines is no reason to, since the files may have lost what the state knows.
func TestUpgradeKeepsYoungCluster(t *testing.T) {
	warmUp(t)
	folder := t.TempDir()
	unpackLogs(t, "../../../../story/testdata/recordings/etcd-forced", filepath.Join(folder, "logs"))
	want := followIn(t, folder, &watcher{})
	require.Contains(t, want, "forced logs/n3.log:92")

	text, err := os.ReadFile("logs/n3.log")
	require.NoError(t, err)
	lines := bytes.Split(text, []byte("\n"))
	for _, line := range lines[85:100] {
		copy(line, bytes.Repeat([]byte(" "), len(line)))
	}
	require.NoError(t, os.WriteFile("logs/n3.log", text, 0o644))
	require.Equal(t, want, goOn(t, folder, &watcher{knewLess: true}))
}

// TestStopJustAfterRestart: a finding that rests on a guess of the roster is no violation before the logs are sorted again.
func TestStopJustAfterRestart(t *testing.T) {
	warmUp(t)
	folder := t.TempDir()
	for _, part := range []string{"prod", "drill"} {
		unpackLogs(t, "../../../../check/testdata/bundles/consul-drill/"+part, filepath.Join(folder, "logs", part))
	}
	require.Contains(t, followIn(t, folder, &watcher{}), " inconclusive ")
	require.Contains(t, followFor(t, 0, folder, &watcher{}), " inconclusive ")
}

// TestAddRelease writes the states of this build, once, each with its own copy of the logs.
func TestAddRelease(t *testing.T) {
	if *release == "" {
		t.Skip("needs -release NAME")
	}
	warmUp(t)
	all := t.TempDir()
	for _, path := range followedClusters {
		t.Run(path, func(t *testing.T) {
			folder := filepath.Join(all, filepath.Base(path))
			unpackLogs(t, "../../../../"+path, filepath.Join(folder, "logs"))
			outcome := followIn(t, folder, &watcher{version: *release})
			require.NoError(t, os.WriteFile("outcome.txt", []byte(outcome), 0o644))
		})
	}
	for _, pattern := range interruptedRuns {
		paths, err := filepath.Glob("../../../../" + pattern)
		require.NoError(t, err)
		for _, path := range paths {
			t.Run(path, func(t *testing.T) { interrupt(t, path, filepath.Join(all, filepath.Base(filepath.Dir(path)))) })
		}
	}
	file, err := os.OpenFile("testdata/"+*release+".zip", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	require.NoError(t, err, "the states of a release are never written again")
	archive := zip.NewWriter(file)
	require.NoError(t, archive.AddFS(os.DirFS(all)))
	require.NoError(t, archive.Close())
	require.NoError(t, file.Close())
}

// interrupt leaves the state of a trace in a folder, with the outcome that this build reaches from there.
func interrupt(t *testing.T, trace, folder string) {
	r := readRecording(t, trace, 100_000)
	for i, line := range r.lines {
		part := "logs"
		if i >= len(r.lines)*2/3 {
			part = "rest"
		}
		appendTo(t, filepath.Join(folder, part, filepath.Base(r.logs[line.log])), append(line.text, '\n'))
	}
	for _, name := range []string{"arguments", "mapping.yaml"} {
		if text, err := os.ReadFile(filepath.Join(filepath.Dir(trace), name)); err == nil {
			appendTo(t, filepath.Join(folder, name), text)
		}
	}
	followIn(t, folder, &watcher{version: *release})
	trial := t.TempDir()
	require.NoError(t, os.CopyFS(trial, os.DirFS(folder)))
	appendTo(t, filepath.Join(folder, "outcome.txt"), []byte(goOn(t, trial, &watcher{version: "next"})))
}

func unpackLogs(t *testing.T, from, to string) {
	paths, err := filepath.Glob(from + "/*.log*.gz")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	require.NoError(t, os.MkdirAll(to, 0o755))
	for _, path := range paths {
		packed, err := os.ReadFile(path)
		require.NoError(t, err)
		log, err := gzip.NewReader(bytes.NewReader(packed))
		require.NoError(t, err)
		text, err := io.ReadAll(log)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(to, strings.TrimSuffix(filepath.Base(path), ".gz")), text, 0o644))
	}
}

package check

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/story"
)

const wipedVoter = "../samples/kraft/4.4-wiped-disk/nodes"

// without returns logs in which some text stands for the lines of the first, from one percentage of them to another.
func without(files []inputtest.File, from, to int, instead string) []inputtest.File {
	files = slices.Clone(files)
	lines := slices.Collect(bytes.Lines(files[0].Text))
	files[0].Text = bytes.Join(slices.Replace(lines, len(lines)*from/100, len(lines)*to/100, []byte(instead)), nil)
	return files
}

// TestStatedGap: the start without data is among the lines that are left out, so the logs must not pass.
func TestStatedGap(t *testing.T) {
	files := logsIn(t, wipedVoter)
	for _, marker := range []string{"[...]", "systemd-journald[301]: Suppressed 400 messages from db.service", "2026-12-01T15:35:12Z [400 lines truncated]"} {
		cut := without(files, 30, 60, marker+"\n")
		assert.Equal(t, "inconclusive Q16", checkFiles(t, cut).says, marker)
		assert.Contains(t, checkFiles(t, cut[:1]).says, "Q16", "%s in a single log", marker)
	}

	journal := written(without(files, 30, 60, "GAP\n"), "journalctl")
	lines := bytes.SplitAfter(journal[0].Text, []byte("\n"))
	at := slices.IndexFunc(lines, func(line []byte) bool { return bytes.HasSuffix(line, []byte("GAP\n")) })
	lines[at] = []byte("Dec 01 15:35:12 node1 systemd-journald[301]: Suppressed 400 messages from db.service\n")
	journal[0].Text = bytes.Join(lines, nil)
	assert.Equal(t, "inconclusive Q16", checkFiles(t, journal).says)
}

// TestUncovered: where nothing says that lines are missing, a pass says which server and time it does not cover.
func TestUncovered(t *testing.T) {
	files := logsIn(t, wipedVoter)
	for want, files := range map[string][]inputtest.File{
		`server 1 after 15:35:1\d, where its log ends`:                     without(files, 45, 100, ""),
		`server 1 before 15:35:3\d, where its log begins`:                  without(files, 0, 55, ""),
		`server 1 from 15:35:\d\d to 15:35:3\d, where its log has no line`: without(files, 30, 60, ""),
		`server 1, whose log is not among these`:                           files[1:],
	} {
		folder := t.TempDir()
		require.NoError(t, inputtest.Save(folder, files))
		reports, err := Files([]string{folder}, Options{})
		require.NoError(t, err)
		first := reports[0].Summary.Aspects[0]
		assert.False(t, first.Checked)
		assert.Regexp(t, want, first.Text)
	}
}

// TestLinesRunTogether: an adapter would read one line of many.
func TestLinesRunTogether(t *testing.T) {
	file := logsIn(t, wipedVoter)[0]
	file.Text = bytes.ReplaceAll(file.Text, []byte("\n"), []byte(`\n`))
	r := Reader(bytes.NewReader(file.Text), "log", Options{})
	assert.Equal(t, 3, r.ExitCode())
	require.NotEmpty(t, r.Findings)
	assert.Contains(t, r.Findings[0].Message, "it has several lines of the log")
}

// TestTwoLinesRunTogether: that may be a quotation, so the log is not damaged. It does not pass either.
func TestTwoLinesRunTogether(t *testing.T) {
	const other = "[2026-12-01 15:35:12,000] INFO the cleaner has nothing to do (kafka.log.LogCleaner)"
	const ofRaft = "[2026-12-01 15:35:12,001] INFO [RaftManager id=1] Completed transition to Leader(epoch=1) (org.apache.kafka.raft.QuorumState)"
	files := logsIn(t, wipedVoter)
	assert.Equal(t, "conforms", checkFiles(t, without(files, 30, 60, other+"\n")).says)
	assert.Equal(t, "inconclusive Q16", checkFiles(t, without(files, 30, 60, other+"    "+ofRaft+"\n")).says)
}

// TestNodesOfReplicas: each node has another id in each range, and only the logs of all show the two leaders.
func TestNodesOfReplicas(t *testing.T) {
	all := logsIn(t, "../samples/cockroachdb/two-leaders")[0].Text
	var files []inputtest.File
	for node := 1; node <= 3; node++ {
		text := fmt.Appendf(nil, "I240511 09:09:00.000001 301 raft/raft.go:880 ⋮ [T1,n%d,s%[1]d,r5%[1]d/7:‹/Min›] 1  7 became candidate at term 9\n", node)
		for line := range bytes.Lines(all) {
			if bytes.Contains(line, fmt.Appendf(nil, "[T1,n%d", node)) {
				text = append(text, line...)
			}
		}
		engine := fmt.Appendf(nil, "I240511 09:09:30.000000 20 storage/pebble.go:431  [n%d,pebble] [JOB 1] WAL created 000002\n", node)
		folder := fmt.Sprintf("node%d/logs/", node)
		files = append(files, inputtest.File{Name: folder + "cockroach.log", Text: text}, inputtest.File{Name: folder + "cockroach-pebble.log", Text: engine})
	}
	assert.Equal(t, "violation I01", checkFiles(t, files).says)
}

// incidentsOf checks some files as one trace, and returns the kinds of its incidents.
func incidentsOf(t *testing.T, files []inputtest.File) (kinds []story.IncidentKind) {
	folder := t.TempDir()
	require.NoError(t, inputtest.Save(folder, files))
	reports, err := Files([]string{folder}, Options{})
	require.NoError(t, err)
	require.Len(t, reports, 1)
	for _, i := range reports[0].Story.Incidents {
		kinds = append(kinds, i.Kind)
	}
	return kinds
}

// TestPiecesInAnotherOrder: after `cat n1.log n1.log.1` each term seems to fall, and no disk is to blame.
func TestPiecesInAnotherOrder(t *testing.T) {
	files := logsIn(t, "../samples/etcd-server/3.7-mixed/trace")
	for i, f := range files {
		middle := len(f.Text)/2 + bytes.IndexByte(f.Text[len(f.Text)/2:], '\n') + 1
		files[i].Text = slices.Concat(f.Text[middle:], f.Text[:middle])
	}
	assert.Empty(t, incidentsOf(t, files))
}

// TestFirstStartWithAWrongClock: Nomad's logs share too few events to measure a clock. The leader then seems to reach a server
// before its first start.
func TestFirstStartWithAWrongClock(t *testing.T) {
	files := logsIn(t, "../samples/hashicorp/nomad-1.11-mixed/trace")
	for server := range files {
		for _, ahead := range []time.Duration{7 * time.Second, 37 * time.Second, -365 * 24 * time.Hour} {
			kinds := incidentsOf(t, inputtest.ClockOff(server, ahead).Write(slices.Clone(files)))
			assert.NotContains(t, kinds, story.Suspected, "clock %d is %s ahead", server, ahead)
			assert.NotContains(t, kinds, story.Wiped, "clock %d is %s ahead", server, ahead)
		}
	}
}

// TestClockAheadAfterRestart: by its times, the voter starts without data when all other logs have ended.
func TestClockAheadAfterRestart(t *testing.T) {
	files := logsIn(t, wipedVoter)
	before, after := without(files, 50, 100, "")[0], without(files, 0, 50, "")[:1]
	files[0].Text = append(before.Text, inputtest.ClockOff(0, 6*time.Hour).Write(after)[0].Text...)
	assert.Contains(t, checkFiles(t, files).says, "inconclusive Q21")
}

// TestTimesInOneLine: etcd's trace of a slow request has three times. Behind a prefix it is still one line.
func TestTimesInOneLine(t *testing.T) {
	const slow = `{"level":"info","ts":"2026-03-01T10:00:0%d.479627Z","caller":"traceutil/trace.go:172","msg":"trace[7] range",` +
		`"duration":"2s","start":"2026-03-01T09:59:58.000000Z","end":"2026-03-01T10:00:00.000000Z","steps":["trace[7] 'agreement'"]}`
	const leads = `{"level":"info","ts":"2026-03-01T10:00:09.000000Z","logger":"raft","msg":"8e9e05c52164694d became leader at term 2"}`
	var text []byte
	for _, line := range []string{fmt.Sprintf(slow, 1), fmt.Sprintf(slow, 2), leads} {
		text = fmt.Appendf(text, "[pod/etcd-0/etcd] %s\n", line)
	}
	r := Reader(bytes.NewReader(text), "log", Options{})
	assert.Equal(t, uint64(1), r.Lines.Checked)
	assert.Zero(t, r.Lines.Damaged)
}

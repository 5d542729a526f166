package check

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/replay"
)

// verdictOfLogs checks some logs that are one trace, and returns its verdict and the rules that are broken for certain.
func verdictOfLogs(t *testing.T, files map[string]string) (verdict replay.Verdict, broken []string) {
	dir := t.TempDir()
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	reports, err := Files([]string{dir}, Options{})
	require.NoError(t, err)
	require.Len(t, reports, 1)
	for _, f := range reports[0].Findings {
		if !f.Open && !f.Rule.Quality() {
			broken = append(broken, f.Rule.ID)
		}
	}
	return reports[0].Summary.Verdict, broken
}

// TestRemovalNearEmptyStart: a member of etcd may start empty once it is removed. Only the clocks say which came first.
func TestRemovalNearEmptyStart(t *testing.T) {
	const folder = "../story/testdata/mistakes/etcd-removed-id-returns/"
	isRemoval := func(line string) bool { return strings.Contains(strings.ToLower(line), "remove") }
	untold := slices.DeleteFunc(unpackedLines(t, folder+"n1.log.gz")[:280], isRemoval)
	behind := strings.NewReplacer("T17:03", "T17:01", "T17:04", "T17:02")
	files := map[string]string{"n1.log": behind.Replace(strings.Join(untold, ""))}
	withoutRemoval := maps.Clone(files)
	for _, name := range []string{"n2.log", "n3.log"} {
		lines := unpackedLines(t, folder+name+".gz")
		files[name] = strings.Join(lines, "")
		withoutRemoval[name] = strings.Join(slices.DeleteFunc(lines, isRemoval), "")
	}

	verdict, broken := verdictOfLogs(t, files)
	require.Equal(t, replay.Inconclusive, verdict)
	require.Empty(t, broken)
	_, broken = verdictOfLogs(t, withoutRemoval)
	require.Contains(t, broken, "P02")
}

// healthyNATS returns the lines of one server of a real recording.
func healthyNATS(t *testing.T, server string) []string {
	return unpackedLines(t, "../samples/nats-jetstream/2.15-healthy-debug/trace/"+server+".log.gz")
}

func unpackedLines(t *testing.T, path string) []string {
	packed, err := os.ReadFile(path)
	require.NoError(t, err)
	r, err := gzip.NewReader(bytes.NewReader(packed))
	require.NoError(t, err)
	text, err := io.ReadAll(r)
	require.NoError(t, err)
	return slices.Collect(strings.Lines(string(text)))
}

// TestAllStartEmpty: NATS is built again on the next day, and the terms of its stream begin again.
func TestAllStartEmpty(t *testing.T) {
	files := map[string]string{}
	for _, server := range []string{"n1", "n2", "n3"} {
		log := strings.Join(healthyNATS(t, server), "")
		files[server+".log.1"], files[server+".log"] = log, strings.ReplaceAll(log, "2026/12/25", "2026/12/26")
	}
	verdict, broken := verdictOfLogs(t, files)
	require.Equal(t, replay.Inconclusive, verdict)
	require.Empty(t, broken)
}

// TestNameThatComesLate: `cat n*.log*` puts the newest piece of each log before the one with its banner.
func TestNameThatComesLate(t *testing.T) {
	var all []string
	for _, server := range []string{"n1", "n2", "n3"} {
		lines := healthyNATS(t, server)
		all = slices.Concat(all, lines[len(lines)/2:], lines[:len(lines)/2])
	}
	verdict, broken := verdictOfLogs(t, map[string]string{"all.log": strings.Join(all, "")})
	require.Equal(t, replay.Inconclusive, verdict)
	require.Empty(t, broken)
}

// TestStrangersWithOnePrefix: the empty start of one server is no loss of another that has the same prefix.
func TestStrangersWithOnePrefix(t *testing.T) {
	c := consul{"10.0.0", "dc1"}
	var text string
	for prefix, log := range map[string]string{
		"host0": c.starts(1, 0, 0) + c.wins(1, 1, 2) + c.idles(40),
		"host1": c.starts(2, 0, 0) + c.wins(2, 5, 3) + c.starts(3, 10, 0) + c.wins(3, 15, 2) + c.wins(2, 20, 4) + c.wins(3, 25, 5),
	} {
		for line := range strings.Lines(log) {
			text += prefix + "  | " + line
		}
	}
	path := filepath.Join(t.TempDir(), "all.log")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	reports, err := Files([]string{path}, Options{})
	require.NoError(t, err)
	require.Len(t, reports, 1)
	require.Equal(t, replay.Inconclusive, reports[0].Summary.Verdict)
	require.Empty(t, reports[0].Story.Incidents)
}

// TestLogInTwoStreams: each of two streams of one server lacks the lines of the other, so neither proves a fault.
func TestLogInTwoStreams(t *testing.T) {
	var out, errs string
	for _, line := range unpackedLines(t, "../story/testdata/mistakes/etcd-removed-id-returns/n1.log.gz") {
		if strings.Contains(line, `"level":"info"`) {
			out += line
		} else {
			errs += line
		}
	}
	require.NotContains(t, violationsIn(t, map[string]string{"n1.out": out, "n1.err": errs}), "P02")
}

// TestExportsOfOnePath: the same path on three hosts is no sign of one server.
func TestExportsOfOnePath(t *testing.T) {
	files := map[string]string{}
	for _, server := range []string{"n1", "n2", "n3"} {
		for _, line := range healthyNATS(t, server) {
			const record = `{"@timestamp":"2026-12-25T23:31:58Z","log":{"file":{"path":"/var/log/db.log"}},"message":%q}` + "\n"
			files[server+".json"] += fmt.Sprintf(record, strings.TrimSpace(line))
		}
	}
	require.Equal(t, "[][][]", violationsIn(t, files))
}

// TestTwoRunsThatLookAlike: two runs go through the same terms at the same pace, so their clocks seem to be measured.
func TestTwoRunsThatLookAlike(t *testing.T) {
	const a, b = "aaaaaaaaaaaaaaa1", "bbbbbbbbbbbbbbb2"
	first := etcd(0, "%s became leader at term 3", a) + etcd(30, "%s became leader at term 4", a) + etcd(60, "%s became leader at term 5", a)
	second := etcd(0, "%s became follower at term 3", b) + etcd(30, "%s became follower at term 4", b) +
		etcd(30, "raft.node: %s elected leader %s at term 4", b, a) + etcd(60, "%s became leader at term 5", b)
	for later, want := range map[string]replay.Verdict{"2031-06-15T09": replay.Inconclusive, "2031-05-06T12": replay.Violation} {
		verdict, _ := verdictOfLogs(t, map[string]string{"n1.log": first, "n2.log": strings.ReplaceAll(second, "2031-05-06T10", later)})
		require.Equal(t, want, verdict, later)
	}
}

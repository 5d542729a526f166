package check

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
)

// collectors are the ways in which people collect the logs of a cluster: the file that a server's log goes to, the
// text before that log, and the wrapper of each line.
var collectors = map[string]struct{ file, heading, line string }{
	"journalctl on each host": {"{host}.log", "-- Logs begin at Sun 2026-03-01 --\n", "{syslog} {host} db[7]: {line}"},
	"compose for each":        {"{host}.log", "", "{host}-1  | {line}"},
	"CRI on each host":        {"{host}.log", "", "{time} stderr F {line}"},
	"journalctl, precise":     {"all", "", "{syslog}.123456 {host} db[7]: {line}"},
	"docker service logs":     {"all", "", "db.1.x3k@{host}    | {line}"},
	"grep":                    {"all", "", "{host}.log:{line}"},
	"grep -rn":                {"all", "", "./{host}/db.log:{number}:{line}"},
	"tail":                    {"all", "==> logs/{host}.log <==\n", "{line}"},
	"ansible":                 {"all", "{host} | CHANGED | rc=0 >>\n", "{line}"},
}

// winsTerm4 is the log of a hashicorp server that becomes leader of term 4, with a vote of peer.
func winsTerm4(self, peer string) []string {
	const at = "2026-03-01T10:00:01.000Z [INFO]  raft: "
	return []string{
		at + `entering candidate state: node="Node at ` + self + ` [Candidate]" term=4`,
		at + `election won: term=4 tally=2`,
		at + `entering leader state: leader="Node at ` + self + ` [Leader]"`,
		at + `added peer, starting replication: peer=` + peer,
	}
}

// TestCollected: a violation that takes several logs to see is found, however the logs were collected.
func TestCollected(t *testing.T) {
	wiped := map[string][]string{}
	for _, host := range []string{"node1", "node2", "node3"} {
		src, err := ingest.Open("../samples/kraft/4.4-wiped-disk/nodes/"+host+".log.gz", 0)
		require.NoError(t, err)
		require.NoError(t, Each(src, func(line []byte) { wiped[host] = append(wiped[host], string(line)) }))
	}
	twoLeaders := map[string][]string{"h1": winsTerm4("10.0.0.1:1", "10.0.0.2:1"), "h2": winsTerm4("10.0.0.2:1", "10.0.0.1:1")}
	for rule, logs := range map[string]map[string][]string{"K18": wiped, "I01": twoLeaders} {
		for name, c := range collectors {
			files := map[string]string{}
			for host, lines := range logs {
				of := strings.NewReplacer("{host}", host).Replace
				files[of(c.file)] += of(c.heading) + wrap(of(c.line), lines)
			}
			assert.Equal(t, "["+rule+"]", violationsIn(t, files), name)
		}
	}
}

// TestCollectedTwice: two logs from one place are not two servers, even if only one of them names its server.
func TestCollectedTwice(t *testing.T) {
	named := winsTerm4("10.0.0.1:1", "10.0.0.2:1")
	unnamed := []string{named[1], named[3] + " leader=10.0.0.1:1"}
	assert.Equal(t, "[]", violationsIn(t, map[string]string{ // they are pieces of one log
		"all": wrap("h1.log:{line}", named) + wrap("h1.log.1:{line}", unnamed),
	}))
	assert.Equal(t, "[]", violationsIn(t, map[string]string{ // so are these
		"whole.log": wrap("{syslog} h1 db[7]: {line}", named), "recent.log": wrap("{syslog} h1 db[7]: {line}", unnamed),
	}))
}

// TestStranger: the log of a server that never joined does not break up the cluster.
func TestStranger(t *testing.T) {
	assert.Equal(t, "[][I01]", violationsIn(t, map[string]string{
		"h0.log": wrap("{line}", winsTerm4("10.9.9.1:1", "10.9.9.2:1")),
		"h1.log": wrap("{line}", winsTerm4("10.0.0.1:1", "10.0.0.2:1")),
		"h2.log": wrap("{line}", winsTerm4("10.0.0.2:1", "10.0.0.1:1")),
	}))
}

// TestJoinedStrangers: the user learns that joined logs are checked one by one, even if other files are checked too.
func TestJoinedStrangers(t *testing.T) {
	joined, other := filepath.Join(t.TempDir(), "all"), "../samples/hashicorp/election/trace.log"
	text := wrap("h1.log:{line}", winsTerm4("a:1", "b:1")) + wrap("h2.log:{line}", winsTerm4("c:1", "d:1"))
	require.NoError(t, os.WriteFile(joined, []byte(text), 0o644))
	_, note, err := Plan([]string{joined, other}, Options{})
	require.NoError(t, err)
	assert.Contains(t, note, "do not name each other's servers")
}

// violationsIn checks a folder with the given files, and lists the broken rules of each trace.
func violationsIn(t *testing.T, files map[string]string) (result string) {
	dir := t.TempDir()
	for name, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	reports, err := Files([]string{dir}, Options{})
	require.NoError(t, err)
	for _, r := range reports {
		var rules []string
		for _, f := range r.Findings {
			if !f.Open && !f.Rule.Quality() {
				rules = append(rules, f.Rule.ID)
			}
		}
		result += fmt.Sprint(rules)
	}
	return result
}

// TestArchives: an archive is checked as its files, and one that is cut off does not pass.
func TestArchives(t *testing.T) {
	logs := fstest.MapFS{"h1.log": {Data: []byte(wrap("{line}", winsTerm4("a:1", "b:1")))}}
	var tarred, zipped bytes.Buffer
	tw, zw := tar.NewWriter(&tarred), zip.NewWriter(&zipped)
	for _, err := range []error{tw.AddFS(logs), tw.Close(), zw.AddFS(logs), zw.Close()} {
		require.NoError(t, err)
	}
	for _, file := range map[string]*bytes.Buffer{"tar xf": &tarred, "unzip": &zipped} {
		plain := Reader(bytes.NewReader(logs["h1.log"].Data), "h1.log", Options{})
		whole := file.Bytes()
		r := Reader(bytes.NewReader(whole), "bundle", Options{})
		assert.Equal(t, filepath.Join("bundle", "h1.log"), r.Trace)
		assert.Equal(t, plain.Lines.Checked, r.Lines.Checked)
		r = Reader(bytes.NewReader(whole[:min(600, len(whole)-30)]), "bundle", Options{})
		assert.Equal(t, replay.DamagedInput, r.Summary.Verdict)
		assert.Contains(t, r.Incomplete, "the archive cannot be read to its end")
	}
}

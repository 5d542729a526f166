package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

// split cuts a trace of several servers into the lines of each. A header is one of
// every server.
func split(trace []byte) map[string][][]byte {
	files := map[string][][]byte{}
	var header [][]byte
	for line := range bytes.Lines(trace) {
		if gjson.GetBytes(line, "tracecheck").Exists() {
			header = append(header, line)
		}
		for _, path := range []string{"node", "server", "restart", "event.nid", "msg.state.node_id"} {
			node := gjson.GetBytes(line, path).String()
			if node == "" {
				continue
			}
			if files[node] == nil {
				files[node] = slices.Clone(header)
			}
			files[node] = append(files[node], line)
		}
	}
	return files
}

var ts = regexp.MustCompile(`"ts":\d+`)

// shifted sets the clock of a line by some nanoseconds: its stamp is in them or, with
// ten digits before the point, in seconds.
func shifted(line []byte, by int64) []byte {
	return ts.ReplaceAllFunc(line, func(m []byte) []byte {
		at, _ := strconv.ParseInt(string(m[len(`"ts":`):]), 10, 64)
		if at < 1e10 {
			return fmt.Appendf(nil, `"ts":%d`, at+by/1e9)
		}
		return fmt.Appendf(nil, `"ts":%d`, at+by)
	})
}

// perServer writes the logs of the servers of a sample as scripts need them: in a
// folder each, as they are; with the clock of n2 ten minutes behind; with that of n1
// in rotated pieces; with that of n3 the newest line first.
func perServer(samples, dir string) error {
	trace, err := os.ReadFile(filepath.Join(samples, "hashicorp-wrapped/cluster/trace.ndjson"))
	if err != nil {
		return err
	}
	var errs error
	write := func(path string, data []byte) {
		path = filepath.Join(dir, path)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			errs = err
		} else if err := os.WriteFile(path, data, 0o644); err != nil {
			errs = err
		}
	}
	for node, lines := range split(trace) {
		all := bytes.Join(lines, nil)
		write("cluster/"+node+".ndjson", all)
		late, third := lines, len(lines)/3
		if node == "n2" {
			late = nil
			for _, l := range lines {
				late = append(late, shifted(l, -600e9))
			}
		}
		write("skewed/"+node+".ndjson", bytes.Join(late, nil))
		if node != "n1" {
			write("rotated/"+node+".log", all)
		} else {
			var packed bytes.Buffer
			z := gzip.NewWriter(&packed)
			_, _ = z.Write(bytes.Join(lines[:third], nil)) // into memory
			_ = z.Close()
			write("rotated/n1.log.2.gz", packed.Bytes())
			write("rotated/n1.log.1", bytes.Join(lines[third:2*third], nil))
			write("rotated/n1.log", bytes.Join(lines[2*third:], nil))
		}
		if node == "n3" {
			slices.Reverse(lines)
		}
		write("newest/"+node+".ndjson", bytes.Join(lines, nil))
		if node != "n3" {
			write("newest-packed/"+node+".ndjson", bytes.Join(lines, nil))
			continue
		}
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		_, _ = z.Write(bytes.Join(lines, nil)) // into memory
		_ = z.Close()
		write("newest-packed/n3.ndjson.gz", packed.Bytes())
	}
	return errs
}

// TestFilesOfOneServerEach: the logs of the servers have the verdict of the whole
// trace, under the same rules, whatever their clocks say. Lines that are numbered across
// all servers have gaps in each file, so some of the findings are only inconclusive there.
func TestFilesOfOneServerEach(t *testing.T) {
	t.Parallel()
	traces, err := filepath.Glob("../../samples/*/*/trace.ndjson")
	require.NoError(t, err)
	require.NotEmpty(t, traces)
	for _, path := range traces {
		if strings.Contains(path, "every-action") {
			continue // not what a cluster does
		}
		trace, err := os.ReadFile(path)
		require.NoError(t, err)
		if len(split(trace)) < 2 {
			continue
		}
		want, _, wantCode := tracecheck(t, "check", "-q", path)
		for seed := range int64(3) {
			dir := t.TempDir()
			for node, lines := range split(trace) {
				skew := seed * (int64(node[len(node)-1]-'0')*7%5 - 2) * 150e9
				var out []byte
				for _, l := range lines {
					out = append(out, shifted(l, skew)...)
				}
				require.NoError(t, os.WriteFile(filepath.Join(dir, node+".ndjson"), out, 0o644))
			}
			got, summary, code := tracecheck(t, "check", "-v", dir)
			require.Contains(t, summary, "one cluster of", path)
			require.Equal(t, wantCode, code, "%s, seed %d: %s%s", path, seed, got, summary)
			require.Equal(t, brokenRules(want), brokenRules(got), "%s, seed %d", path, seed)
		}
	}
}

// TestCopies: a log and a copy of it, whole or as it was before, are not those of two
// servers, where the lines do not say whose they are.
func TestCopies(t *testing.T) {
	text, err := os.ReadFile("../../samples/hashicorp/election/trace.log")
	require.NoError(t, err)
	text = regexp.MustCompile(`(?m)^.*Node at n2.*\n`).ReplaceAll(text, nil)
	for _, cut := range []int{len(text), bytes.LastIndexByte(text[:len(text)*2/3], '\n') + 1} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "n1.log"), text, 0o644))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "n1-copy.log"), text[:cut], 0o644))
		out, stderr, _ := tracecheck(t, "check", dir)
		require.Empty(t, out)
		require.Contains(t, stderr, "skipped, because other logs have the same lines: "+filepath.Join(dir, "n1-copy.log"))
		_, stderr, code := tracecheck(t, "check", "--node", "a="+filepath.Join(dir, "n1.log"), "--node", "b="+filepath.Join(dir, "n1-copy.log"))
		require.Equal(t, 2, code)
		require.Contains(t, stderr, "so one seems to be a copy")
	}
}

// TestPutTogether: the logs of the servers of a cluster, one after the other in one file,
// prove nothing.
func TestPutTogether(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, perServer("../../samples", dir))
	var all []byte
	for _, node := range []string{"n1", "n2", "n3"} {
		text, err := os.ReadFile(filepath.Join(dir, "cluster", node+".ndjson"))
		require.NoError(t, err)
		all = append(all, text...)
	}
	path := filepath.Join(dir, "all.ndjson")
	require.NoError(t, os.WriteFile(path, all, 0o644))
	out, stderr, code := tracecheck(t, "check", path)
	require.NotEqual(t, 1, code, out)
	require.NotContains(t, stderr, "violation")
}

// TestClusterReport: what is reported of several files follows the schema.
func TestClusterReport(t *testing.T) {
	dir := t.TempDir()
	samples, err := filepath.Abs("../../samples")
	require.NoError(t, err)
	require.NoError(t, perServer(samples, dir))
	out, _, code := tracecheck(t, "check", "-q", "-o", "json", filepath.Join(dir, "skewed"))
	require.Zero(t, code)
	schema, err := jsonschema.NewCompiler().Compile("../../docs/report.schema.json")
	require.NoError(t, err)
	v, err := jsonschema.UnmarshalJSON(strings.NewReader(out))
	require.NoError(t, err)
	require.NoError(t, schema.Validate(v))
	require.Contains(t, gjson.Get(out, "traces.0.files").Str, "one cluster of 3 servers")
	require.Equal(t, "clock-against-causality", gjson.Get(out, "traces.0.findings.0.rule.name").Str)
	require.Equal(t, filepath.Join(dir, "skewed", "n2.ndjson"), gjson.Get(out, "traces.0.findings.0.position.source").Str)
}

// brokenRules are the rules that a report finds broken, for certain or not, each once.
func brokenRules(text string) (rules []string) {
	for _, m := range regexp.MustCompile(`(?m)^(?:violation|inconclusive) ([A-Z]\d\d) `).FindAllStringSubmatch(text, -1) {
		rules = append(rules, m[1])
	}
	slices.Sort(rules)
	return slices.Compact(rules)
}

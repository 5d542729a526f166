package check

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/inputtest"
	"github.com/tracecheck/tracecheck/report"
)

// twoLeaders is a recording of Vault, in which n2.log was given n1's line "election won: term=2". Only the two logs
// together show the fault. Each begins with a long banner.
const twoLeaders = "testdata/unread/vault-two-leaders"

// written applies some forms, one after the other.
func written(files []inputtest.File, names ...string) []inputtest.File {
	files = slices.Clone(files)
	for _, name := range names {
		files = inputtest.Named(name).Write(files)
	}
	return files
}

func renamed(files []inputtest.File, extension string) (out []inputtest.File) {
	for _, f := range files {
		out = append(out, inputtest.File{Name: strings.TrimSuffix(f.Name, ".log") + extension, Text: f.Text})
	}
	return out
}

// foreignLines returns about so many bytes of lines that no adapter recognises.
func foreignLines(size int) []byte {
	line := "GET /items " + strings.Repeat("0123456789", 100) + "\n"
	return bytes.Repeat([]byte(line), size/len(line)+1)
}

// containers are the ways in which a log that nobody recognises may be skipped.
var containers = map[string]func([]inputtest.File) []inputtest.File{
	"text files": func(files []inputtest.File) []inputtest.File { return renamed(files, ".txt") },
	"archive": func(files []inputtest.File) []inputtest.File {
		return []inputtest.File{{Name: "a.tar", Text: inputtest.Tar(files)}}
	},
	"joined": func(files []inputtest.File) []inputtest.File { return written(files, "tail") },
}

// TestLongQuietBeginning: a log is searched to its end before it is skipped.
func TestLongQuietBeginning(t *testing.T) {
	files := logsIn(t, twoLeaders)
	files[1].Text = append(foreignLines(decode.MaxSearchBytes+1<<19), files[1].Text...)
	for name, contain := range containers {
		assert.Equal(t, "violation I01", checkFiles(t, contain(files)).says, name)
	}
}

// TestUnrecognisedNamesake: a log that is named like the others of a healthy cluster is not skipped, but any other is.
func TestUnrecognisedNamesake(t *testing.T) {
	healthy := logsIn(t, "testdata/forms/etcd-3.4.23-healthy-2")
	for name, contain := range containers {
		for other, exit := range map[string]int{"n4.log": 4, "web.log": 0} {
			files := append(slices.Clone(healthy), inputtest.File{Name: other, Text: foreignLines(1)})
			assert.Equal(t, exit, checkFiles(t, contain(files)).exit, "%s in %s", other, name)
		}
	}
}

// TestBanners: the servers of a file are told apart even if its first lines are no log lines.
func TestBanners(t *testing.T) {
	files := logsIn(t, twoLeaders)
	for _, form := range []string{"compose up", "script", "GitHub Actions", "aws logs tail", "ticket", "pages"} {
		assert.Equal(t, "violation I01", checkFiles(t, written(files, form)).says, form)
	}
}

// TestPieceWithoutName: a piece of a log goes with the others even if none of its lines names the server. That it is from this
// cluster is a guess, so the report asks.
func TestPieceWithoutName(t *testing.T) {
	east := consul{"10.0.0", "dc1"}
	unnamed := at(1) + " [INFO]  agent.server.raft: election won: term=2 tally=2\n"
	assert.Equal(t, "inconclusive I01", checkFiles(t, []inputtest.File{
		{Name: "a/previous.log", Text: []byte(unnamed)}, {Name: "a/current.log", Text: []byte(east.starts(1, 5, 1))},
		{Name: "b/previous.log", Text: []byte(unnamed + east.idles(2))}, {Name: "b/current.log", Text: []byte(east.starts(2, 5, 1))},
	}).says)
}

// TestShuffledMilliseconds: an export that has lost the order within each millisecond hides this fault, and says so.
func TestShuffledMilliseconds(t *testing.T) {
	files := logsIn(t, "testdata/forms/consul-1.7.3-restored-majority-2")
	assert.Equal(t, "inconclusive Q18", checkFiles(t, written(files, "export by milliseconds")).says)
}

// TestRisingZones: cat has joined Kafka's logs, and time never goes back. The file is taken apart, and if the user
// forbids that, it does not pass.
func TestRisingZones(t *testing.T) {
	files := written(logsIn(t, "../samples/kraft/4.4-wiped-disk/nodes"), "rising time zones", "cat")
	assert.Contains(t, checkFiles(t, files).says, "violation K18")

	reports, err := Files([]string{saved(t, files...)}, Options{Separate: true})
	require.NoError(t, err)
	assert.Equal(t, 4, report.ExitCodeOf(reports))
}

// saved writes files into a new folder, and returns the path of the first.
func saved(t *testing.T, files ...inputtest.File) string {
	folder := t.TempDir()
	require.NoError(t, inputtest.Save(folder, files))
	return filepath.Join(folder, files[0].Name)
}

// TestPastLimits: each limit that docs/inputs.md states ends in exit 3, with its name.
func TestPastLimits(t *testing.T) {
	healthy := logsIn(t, "testdata/forms/etcd-3.4.23-healthy-2")
	export := bytes.TrimSuffix(written(healthy, "Grafana JSON")[0].Text, []byte("]"))
	long := bytes.Repeat([]byte("x"), ingest.MaxLine+1)
	var many bytes.Buffer
	for i := range 50_001 {
		fmt.Fprintf(&many, "[pod/web-%d/web] up\n", i)
	}
	nested := healthy
	for range 5 {
		nested = []inputtest.File{{Name: "a.tar", Text: inputtest.Tar(nested)}}
	}
	for want, text := range map[string][]byte{
		"line too long":             slices.Concat(healthy[0].Text, long),
		"longer than 16 MiB":        long,
		"nested more than 512 deep": slices.Concat(export, []byte(","), bytes.Repeat([]byte("["), 513)),
		"JSON that is nested more":  []byte(`{"tracecheck":1}` + "\n" + `{"x":` + strings.Repeat("[", 600) + strings.Repeat("]", 600) + "}\n"),
		"more than 50,000 logs":     many.Bytes(),
		"more than 4 deep":          nested[0].Text,
	} {
		reports, err := Files([]string{saved(t, inputtest.File{Name: "input", Text: text})}, Options{})
		require.NoError(t, err)
		said := reports[0].Incomplete
		for _, f := range reports[0].Findings {
			said += f.Message
		}
		assert.Equal(t, 3, report.ExitCodeOf(reports), want)
		assert.Equal(t, 1, strings.Count(said, want), said)
	}
}

// TestNamedFields: the user names the fields of an export of their own, and learns if there is no such field.
func TestNamedFields(t *testing.T) {
	table, objects := "Nr,Mein Rechner,Zeile\n", ""
	for _, f := range logsIn(t, twoLeaders) {
		for line := range strings.Lines(string(f.Text)) {
			line = strings.TrimSuffix(line, "\n")
			table += fmt.Sprintf("1,%s,\"%s\"\n", f.Name[:2], strings.ReplaceAll(line, `"`, `""`))
			objects += fmt.Sprintf(`{"wo":{"Mein Rechner":%q},"was":{"zeile":%q}}`+"\n", f.Name[:2], line)
		}
	}
	for _, text := range []string{table, objects} {
		path := []string{saved(t, inputtest.File{Name: "export", Text: []byte(text)})}
		reports, err := Files(path, Options{Fields: ingest.Fields{Line: "zeile", Host: "Mein Rechner"}})
		require.NoError(t, err)
		assert.Equal(t, 1, report.ExitCodeOf(reports))

		_, err = Files(path, Options{Fields: ingest.Fields{Line: "zeile", Host: "wer"}})
		assert.EqualError(t, err, `--host-field: no record has a field "wer"`)
		_, err = Files(path, Options{Fields: ingest.Fields{Line: "text"}})
		assert.EqualError(t, err, `--line-field: no record has a field "text"`)
	}
}

// TestRefusals: a refusal says what the file is.
func TestRefusals(t *testing.T) {
	for text, want := range map[string]string{
		`[{"a":1},{"a":2}]`: "no object looks like a step of Raft or has a field with a log line (the file has a JSON array)",
		`{"rows":[` + strings.Repeat(`{"aaaaaaaaaaaaaaa1 became leader at term 2":1},`, 9) + "{}]}": "this is JSON with many records on a line",
		"a,b,c\n1,2,3\n":             "this is a table without a column of log lines",
		"7z\xbc\xaf\x27\x1c\x00\x04": "this is an archive; unpack it with 7z x",
		string(inputtest.Zip([]inputtest.File{{Name: "README.md", Text: []byte("hello\n")}})): "the archive holds no logs",
	} {
		r := Reader(strings.NewReader(text), "input", Options{})
		assert.Equal(t, 4, r.ExitCode(), want)
		assert.Contains(t, r.Incomplete, want)
	}
}

// TestArchivesInPlace: zip and tar need no temporary folder, and the user can name the servers of their files.
func TestArchivesInPlace(t *testing.T) {
	files := logsIn(t, twoLeaders)
	paths := []string{saved(t, inputtest.File{Name: "a.zip", Text: inputtest.Zip(files)}), saved(t, inputtest.File{Name: "a.tar", Text: inputtest.Tar(files)})}
	t.Setenv("TMPDIR", filepath.Join(os.DevNull, "none"))
	for _, path := range paths {
		reports, err := Files([]string{path}, Options{Servers: map[string]string{filepath.Join(path, "n2.log"): "second"}})
		require.NoError(t, err)
		assert.Equal(t, 1, report.ExitCodeOf(reports))
		assert.Contains(t, reports[0].Files, "second")

		_, err = Files([]string{path}, Options{Servers: map[string]string{filepath.Join(path, "n9.log"): "ninth"}})
		assert.ErrorContains(t, err, "--node: there is no log")
	}
}

// TestFoldedAfterBanner: the short rows of a banner do not hide that the lines after it were broken.
func TestFoldedAfterBanner(t *testing.T) {
	files := logsIn(t, "testdata/forms/consul-1.7.3-restored-majority-2")
	assert.Equal(t, 1, checkFiles(t, written(files, "batches sent twice", "word wrap")).exit)
}

// TestColouredExport: an export is known by its lines even if they have colour codes.
func TestColouredExport(t *testing.T) {
	files := logsIn(t, "testdata/forms/etcd-3.7.4-restored-majority-2")
	assert.Equal(t, 1, checkFiles(t, written(files, "jq -C", "Datadog API")).exit)
}

// TestArchiveOfTables: a tar is no table, even if the text of its first file makes it look like one.
func TestArchiveOfTables(t *testing.T) {
	assert.Equal(t, "violation I01", checkFiles(t, written(logsIn(t, twoLeaders), "spreadsheet", "tar.gz")).says)
}

// TestJSONIsNotFolded: short lines of JSON that begin with different keys are not taken for the rows of a console.
func TestJSONIsNotFolded(t *testing.T) {
	text := `{"tracecheck":1,"voters":[1,2,3]}` + "\n"
	for term := 1; term < 10; term++ {
		text += fmt.Sprintf(`{"ts":"2026-03-01T10:00:0%dZ","action":"Timeout","server":1,"after":{"currentTerm":%d}}`+"\n", term, term)
		text += fmt.Sprintf(`{"action":"Timeout","server":2,"after":{"currentTerm":%d}}`+"\n", term)
	}
	assert.EqualValues(t, 18, Reader(strings.NewReader(text), "input", Options{}).Lines.Checked)
}

// TestNamedLikePieces: files that are named like the pieces of one log are two servers if the user says so.
func TestNamedLikePieces(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "run_of_today", "cluster") // as kubelet names the folders of a container
	require.NoError(t, os.MkdirAll(folder, 0o755))
	o := Options{Servers: map[string]string{}}
	var paths []string
	for _, server := range []string{"7", "9"} {
		path := filepath.Join(folder, server+".log")
		line := `[2024/05/06 10:00:00.036 +00:00] [INFO] [raft.rs:1221] ["became leader at term 6"] [term=6] [raft_id=` + server + "] [region_id=4]\n"
		require.NoError(t, os.WriteFile(path, []byte(line), 0o644))
		o.Servers[path] = server
		paths = append(paths, path)
	}
	jobs, _, err := Plan(paths, o)
	require.NoError(t, err)
	require.Len(t, jobs, 1)
	require.Len(t, jobs[0].planned.Servers, 2)
}

package api

import (
	"compress/gzip"
	"encoding/json"
	"flag"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	release = flag.String("release", "", "add the names of a release to testdata, under this name")
	tree    = flag.String("tree", "../../..", "the checkout of that release")
)

var modules = []string{".", "adapters/etcdraft/recorder", "adapters/hashicorp/recorder"}

func TestReleasedNames(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs the libraries of the recorders; make api runs it")
	}
	today := surfaceOf(importable(t, "../../..", modules...))
	exceptions, additions := linesOf(t, "exceptions.txt"), linesOf(t, "additions.txt")
	var allBroken, sinceLast []string
	released := map[string]bool{}
	for _, name := range linesOf(t, "releases.txt") {
		broken, added, kept := compare(recorded(t, name), today)
		wantNone(t, without(broken, exceptions), "These changes break programs that were written for "+name)
		allBroken, sinceLast = append(allBroken, broken...), added
		maps.Copy(released, kept)
	}
	sinceLast = slices.DeleteFunc(sinceLast, func(name string) bool { return released[name] }) // the last release had lost it
	wantNone(t, without(sinceLast, additions), "Users can reach these new names, so a release would have to keep them for ever. Unexport those that\n"+
		"they do not need. Copy the others into internal/dev/api/additions.txt, below a comment that says who needs them")
	wantNone(t, without(additions, sinceLast), "Delete these lines of internal/dev/api/additions.txt, which are no new names")
	wantNone(t, without(exceptions, allBroken), "Delete these lines of internal/dev/api/exceptions.txt, which excuse nothing")
}

func TestManualNamesEachRelease(t *testing.T) {
	page := linesOf(t, "../../../docs/compatibility.md")
	for _, name := range linesOf(t, "releases.txt") {
		assert.Contains(t, page[0], name)
	}
}

func wantNone(t *testing.T, lines []string, message string) {
	t.Helper()
	if len(lines) > 0 {
		t.Errorf("%s:\n\n%s", message, strings.Join(lines, "\n"))
	}
}

func without(lines, others []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
}

// linesOf returns the lines of a file that are neither empty nor begin with #.
func linesOf(t *testing.T, path string) []string {
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

func recorded(t *testing.T, release string) (s surface) {
	file, err := os.Open("testdata/" + release + ".json.gz")
	require.NoError(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	require.NoError(t, err)
	require.NoError(t, json.NewDecoder(text).Decode(&s))
	require.NotEmpty(t, s[imports])
	return s
}

func TestAddRelease(t *testing.T) {
	if *release == "" {
		t.Skip("it runs once for each release, with -release")
	}
	s := surfaceOf(importable(t, *tree, modules...))
	file, err := os.OpenFile("testdata/"+*release+".json.gz", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	require.NoError(t, err, "the names of a release are never written again")
	packer := gzip.NewWriter(file)
	require.NoError(t, json.NewEncoder(packer).Encode(s))
	require.NoError(t, packer.Close())
	require.NoError(t, file.Close())
}

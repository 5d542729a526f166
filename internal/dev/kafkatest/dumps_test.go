package kafkatest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var dumpedFolder = regexp.MustCompile(`(?m)^Dumping .*/__cluster_metadata-0/`)

// holdDumpsToDisks demands that the dumps of the nodes in a folder get the verdict of their metadata logs, however they are handed
// over. They may miss a fault only if the report names what they lack, or asks whether they are one cluster.
func (c *checker) holdDumpsToDisks(t *testing.T, folder string) {
	t.Helper()
	check := func(input string, paths ...string) (report string, exit int) {
		cmd := exec.Command(c.binary, append([]string{"check"}, paths...)...)
		cmd.Stdin = strings.NewReader(input)
		out, err := cmd.CombinedOutput()
		return string(out), exitCode(err)
	}
	files, _ := filepath.Glob(filepath.Join(folder, "node*/dump.txt"))
	if len(files) == 0 {
		t.Fatalf("%s has no dumps", folder)
	}
	var disks []string
	piped, pieces := "", t.TempDir()
	for node, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		asOnHost := dumpedFolder.ReplaceAllString(string(text), "Dumping /var/lib/kafka/__cluster_metadata-0/")
		piped, disks = piped+asOnHost, append(disks, filepath.Join(filepath.Dir(file), "__cluster_metadata-0"))
		for _, section := range strings.Split(asOnHost, "Dumping ")[1:] {
			name := fmt.Sprintf("host%d-%s.txt", node, filepath.Base(strings.Fields(section)[0]))
			must(t, os.WriteFile(filepath.Join(pieces, name), []byte("Dumping "+section), 0o644))
		}
	}
	_, want := check("", disks...)
	for way, paths := range map[string][]string{"a file for each node": files, "a file for each segment": {pieces}, "one pipe": {"-"}} {
		report, got := check(piped, paths...)
		namesLack := want != 0 && (got == 0 || got == 4) && says(report, "which the dump lacks")
		asks := got == 4 && says(report, "--cluster")
		if got != want && !namesLack && !asks {
			t.Errorf("%s: the disks exit with %d, and their dumps with %d\n%s", way, want, got, report)
		}
	}
}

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

const metadataFolder = "__cluster_metadata-0"

var dumpedFolder = regexp.MustCompile(`(?m)^Dumping .*/__cluster_metadata-0/`)

// answer checks some paths, with a text as standard input.
func (c *checker) answer(input string, paths ...string) (report string, exit int) {
	cmd := exec.Command(c.binary, append([]string{"check"}, paths...)...)
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	return string(out), exitCode(err)
}

// holdDumpsToDisks demands that the dumps of the nodes in a folder get the verdict of their metadata logs, however they are handed
// over. They may miss a fault only if the dumped files alone miss it too and the report names what they lack, or if it asks whether
// they are one cluster.
func (c *checker) holdDumpsToDisks(t *testing.T, folder string) {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(folder, "node*/dump.txt"))
	if len(files) == 0 {
		t.Fatalf("%s has no dumps", folder)
	}
	var disks []string
	piped, pieces, onlyDumped := "", t.TempDir(), t.TempDir()
	for node, file := range files {
		asOnHost := dumpedFolder.ReplaceAllString(read(file), "Dumping /var/lib/kafka/__cluster_metadata-0/")
		piped, disks = piped+asOnHost, append(disks, filepath.Join(filepath.Dir(file), metadataFolder))
		bare := filepath.Join(onlyDumped, fmt.Sprint("host", node), metadataFolder)
		must(t, os.MkdirAll(bare, 0o755))
		for _, section := range strings.Split(asOnHost, "Dumping ")[1:] {
			name := filepath.Base(strings.Fields(section)[0])
			must(t, os.WriteFile(filepath.Join(pieces, fmt.Sprintf("host%d-%s.txt", node, name)), []byte("Dumping "+section), 0o644))
			must(t, copyFile(filepath.Join(disks[node], name), filepath.Join(bare, name)))
		}
	}
	_, want := c.answer("", disks...)
	_, ofDumped := c.answer("", onlyDumped)
	for way, paths := range map[string][]string{"a file for each node": files, "a file for each segment": {pieces}, "one pipe": {"-"}} {
		report, got := c.answer(piped, paths...)
		namesLack := want != 0 && got == ofDumped && says(report, "which the dump lacks")
		asks := want != 0 && got == 4 && says(report, "--cluster")
		t.Logf("%s: the disks exit with %d, and their dumps with %d", way, want, got)
		if got != want && !namesLack && !asks {
			t.Errorf("%s: the disks exit with %d, the dumped files with %d, and their dumps with %d\n%s", way, want, ofDumped, got, report)
		}
	}
}

// playBrokers is [play] for a scenario that leaves the folders of its nodes as they were. It holds their dumps to their disks.
func (c *checker) playBrokers(t *testing.T, r Release, scenario func(folder string) error) string {
	t.Helper()
	folder := play(t, scenario)
	c.holdNodesToDisks(t, r, folder)
	return folder
}

// holdClusterToDisks kills the nodes of a cluster, and holds their dumps to their disks.
func (c *checker) holdClusterToDisks(t *testing.T, cluster *Cluster) {
	t.Helper()
	for _, n := range cluster.Nodes() {
		n.Kill()
	}
	c.holdNodesToDisks(t, cluster.release, cluster.Folder)
}

// holdNodesToDisks dumps the metadata log of each node that still has one, for [checker.holdDumpsToDisks].
func (c *checker) holdNodesToDisks(t *testing.T, r Release, folder string) {
	t.Helper()
	copies := t.TempDir()
	commands, err := NewCommands(r, copies)
	must(t, err)
	defer commands.Close()
	tools := &Cluster{release: r, commands: commands}
	logs, _ := filepath.Glob(filepath.Join(folder, "node*/data", metadataFolder)) // the pattern is valid
	for _, log := range logs {
		node := &Node{Folder: filepath.Join(log, "../..")}
		to := filepath.Join(copies, filepath.Base(node.Folder))
		must(t, node.copyData(to))
		must(t, tools.dump(filepath.Join(to, metadataFolder), filepath.Join(to, "dump.txt")))
	}
	c.holdDumpsToDisks(t, copies)
}

// holdPartitionsToDisk demands that the dump of the partitions of a pair's broker 3 gets the verdict of its disk.
func (c *checker) holdPartitionsToDisk(t *testing.T, folder string) {
	t.Helper()
	dump := filepath.Join(folder, "dump.txt")
	_, want := c.answer("", filepath.Join(folder, "node3/data"))
	for _, path := range []string{dump, "-"} {
		if report, got := c.answer(read(dump), path); got != want {
			t.Errorf("%s: the disk of broker 3 exits with %d, and the dump of its partitions with %d\n%s", path, want, got, report)
		}
	}
}

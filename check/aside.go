package check

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// Expand turns arguments into the paths to check: a folder into its files. Those that are no
// logs of consensus are left out, and listed in left unless they are Kafka's data. See
// [ingest.Expand].
func Expand(args []string) (paths, left []string, err error) {
	paths, err = ingest.Expand(args, isPartition, func(path string) bool {
		if metadatalog.Aside(path) {
			return true
		}
		out := leftOut(path)
		if out {
			left = append(left, path)
		}
		return out
	})
	return paths, left, err
}

// isPartition reports whether a path is read as a whole: the metadata log of a node of Kafka's, or a broker's copy of a
// partition.
func isPartition(path string) bool { return metadatalog.Is(path) || logdir.Is(path) }

// notes are how the names of files end that are rarely logs: people's notes, settings and
// pictures lie beside them.
var notes = []string{".txt", ".md", ".properties", ".conf", ".yaml", ".yml", ".toml", ".xml", ".html", ".csv", ".tsv", ".sh", ".png", ".tla", ".cfg", ".speck", ".go"}

// quiet are logs that Kafka writes beside those that speak of its quorum.
var quiet = []string{
	"log-cleaner.log", "kafka-request.log", "kafka-authorizer.log", "kafkaServer-gc.log", "gc.log",
}

// leftOut reports whether a file of a folder is no log of consensus, by its name and its first
// lines. Such a file is still checked if it is an argument itself.
func leftOut(path string) bool {
	if info, err := os.Stat(path); err != nil || info.IsDir() {
		return false
	}
	return slices.Contains(quiet, base(path)) ||
		slices.Contains(notes, strings.ToLower(filepath.Ext(path))) && !recognised(path)
}

// recognised reports whether an adapter knows the first lines of a file.
func recognised(path string) bool {
	src, err := ingest.Open(path, 0)
	if err != nil {
		return true // whoever opens it later tells why it cannot be read
	}
	defer src.Close()
	_, err = Choose(src.Head(sniffed), nil)
	return err == nil || textKindOf(src.Head(sniffed)) != otherText
}

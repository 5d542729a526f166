package logdir

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// Dir is one of a broker's log.dirs, with what the broker notes there about all its partitions.
type Dir struct {
	Path    string
	Node    string // node.id, or else the name of the folder
	Cluster string // cluster.id; empty if it is unknown
	ID      string // directory.id; empty before Kafka 3.7

	High    map[string]int64 // the high watermark of each partition, some seconds old
	Start   map[string]int64 // the first offset that was not deleted, where it lies within a segment
	Cleaned map[string]int64 // up to where the log cleaner has come
	Clean   bool             // the broker was shut down in an orderly way

	// Until is a time at which the brokers were running, in milliseconds since 1970. It is 0 for a disk.
	Until int64

	// These are set if the folder is a copy of a running cluster.
	Address string           // its address
	Before  map[string]int64 // where the logs of the transaction coordinators ended before anything was copied
}

// MirrorFile marks a folder as the copy of a running cluster. It has the fields Source, Until and Before of a [Dir].
const MirrorFile = ".tracecheck-mirror"

// Open reads the checkpoints and properties of a log.dir. Missing files leave their fields empty.
func Open(path string) *Dir {
	d := &Dir{
		Path:  path,
		High:  checkpoint(filepath.Join(path, "replication-offset-checkpoint")),
		Start: checkpoint(filepath.Join(path, "log-start-offset-checkpoint")), Cleaned: checkpoint(filepath.Join(path, "cleaner-offset-checkpoint")),
	}
	_, err := os.Stat(filepath.Join(path, ".kafka_cleanshutdown"))
	d.Clean = err == nil
	whole, err := filepath.Abs(path)
	if err != nil {
		whole = path
	}
	d.Node = filepath.Base(whole)
	for key, value := range properties(filepath.Join(path, "meta.properties")) {
		switch key {
		case "node.id", "broker.id":
			d.Node = value
		case "cluster.id":
			d.Cluster = value
		case "directory.id":
			d.ID = value
		}
	}
	if about := properties(filepath.Join(path, MirrorFile)); len(about) > 0 {
		d.Address, d.Until, d.Before = about["source"], number(about["time"]), checkpoint(filepath.Join(path, MirrorFile))
		d.Node, d.Cluster = d.Address, whole // Before is true only of this copy, so it is joined with no other
	}
	return d
}

// properties reads a file of keys and values. It is empty if the file cannot be read.
func properties(path string) map[string]string {
	all := map[string]string{}
	text, _ := os.ReadFile(path)
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && value != "" && !strings.HasPrefix(key, "#") {
			all[key] = value
		}
	}
	return all
}

// checkpoint reads a file with a line for each partition: topic, number and offset. It is nil if there is none.
func checkpoint(path string) map[string]int64 {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	all := map[string]int64{}
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		if len(fields) != 3 {
			continue
		}
		if offset, err := strconv.ParseInt(fields[2], 10, 64); err == nil && offset >= 0 {
			all[fields[0]+"-"+fields[1]] = offset
		}
	}
	return all
}

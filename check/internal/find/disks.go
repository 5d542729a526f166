package find

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// maxDisks is how many nodes' metadata logs are read side by side.
const maxDisks = 255

// disks makes one trace per cluster from the Kafka metadata logs in paths, and returns the other paths. meta.properties
// names the cluster. Segments in one folder count as one log.
func (o *Options) disks(paths []string) (traces []*Trace, rest []string, note string) {
	var folders []*Trace
	segments := map[string]*Trace{} // by their folder
	for _, p := range paths {
		switch info, err := os.Stat(p); {
		case p == "-" || isAddress(p) || err != nil:
			rest = append(rest, p)
		case !metadatalog.Is(p):
			held := metadatalog.Holds(p)
			switch {
			case held != "":
				err = fmt.Errorf("%s: this is %s; of Kafka's disks only the metadata log is checked, the directory __cluster_metadata-0", p, held)
			case info.IsDir(): // everything in it was left out
				err = fmt.Errorf("%s: the directory holds no log", p)
			default:
				rest = append(rest, p)
				continue
			}
			traces = append(traces, &Trace{Path: p, Err: decode.AsUnknown(err)})
		case info.IsDir(), o.Separate, isRenamedState(p):
			folders = append(folders, diskTrace(o.Servers[p], p))
		case segments[filepath.Dir(p)] != nil:
			t := segments[filepath.Dir(p)]
			*t = *diskTrace(o.Servers[p], t.Path, append(t.more(), p)...)
		default:
			t := diskTrace(o.Servers[p], p)
			segments[filepath.Dir(p)] = t
			folders = append(folders, t)
		}
	}
	for _, whole := range slices.Clone(folders) {
		folders = slices.DeleteFunc(folders, func(t *Trace) bool { return whole.Err == nil && whole.Disks[0].Includes(t.Path) })
	}
	if o.Separate {
		return append(traces, folders...), rest, ""
	}
	clusters := map[string]*Trace{}
	for _, t := range folders {
		if t.Err != nil {
			traces = append(traces, t)
			continue
		}
		d := t.Disks[0]
		c := clusters[d.Cluster]
		if c == nil {
			clusters[d.Cluster] = t
			traces = append(traces, t)
			continue
		}
		isFetched := d.Node == metadatalog.Mirrored && d.Cluster != "" // at another time, or from another leader
		isUnnamed := d.HasOnlyState() && d.Cluster == ""               // the folders of all nodes may have one name
		if (isFetched || isUnnamed) && c.disk(d.Node) != nil {
			d.Node += fmt.Sprint("#", len(c.Disks)+1)
		}
		// A second disk of the same node is checked separately.
		if other := c.disk(d.Node); other != nil || len(c.Disks) == maxDisks {
			traces = append(traces, t)
			if other != nil {
				note = cmp.Or(note, fmt.Sprintf("%s and %s both belong to node %s", other.Path, d.Path, d.Node))
			}
			continue
		}
		c.Disks = append(c.Disks, d)
	}
	return traces, rest, note
}

// isRenamedState reports whether a file of a metadata log is quorum-state under another name. Its neighbours are then of other nodes.
func isRenamedState(path string) bool {
	f, err := metadatalog.Look(path)
	return err == nil && f.HasOnlyState() && filepath.Base(path) != "quorum-state"
}

// diskTrace makes a trace from a node's folder or from some of its segments. A non-empty name overrides the node id.
func diskTrace(name, path string, more ...string) *Trace {
	d, err := metadatalog.Look(path, more...)
	if err != nil {
		return &Trace{Path: path, Err: err}
	}
	d.Node = cmp.Or(name, d.Node)
	return &Trace{Path: path, Disks: []*metadatalog.Folder{d}}
}

// more returns the segments of a trace after the first.
func (t *Trace) more() []string {
	if t.Err != nil {
		return nil
	}
	return t.Disks[0].More
}

// disk returns the folder of a node, or nil.
func (t *Trace) disk(node string) *metadatalog.Folder {
	for _, d := range t.Disks {
		if d.Node == node {
			return d
		}
	}
	return nil
}

// IsPartition reports whether a folder is read as one unit: a Kafka metadata log, a partition, or a disk that has neither.
func IsPartition(path string) bool {
	return metadatalog.Is(path) || logdir.Is(path) || kafka.IsAside(path) || isFormatted(path)
}

// wasRemovedByBroker reports whether something that was listed in a broker's log directory is gone, as after a topic is deleted.
func wasRemovedByBroker(path string) bool {
	_, err := os.Lstat(path)
	return os.IsNotExist(err) && metadatalog.Holds(filepath.Dir(path)) != ""
}

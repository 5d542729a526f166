package find

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/ingest/logdir"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// partitions takes Kafka's partition folders and segment files out of paths. It leaves the metadata log in rest.
func (o *Options) partitions(paths []string) (found []*logdir.Partition, rest []string) {
	dirs := map[string]*logdir.Dir{}
	segments := map[string][]string{} // by their folder
	var folders []string
	for _, p := range paths {
		info, err := os.Stat(p)
		switch {
		case p == "-" || isAddress(p) || err != nil || metadatalog.Is(p):
			rest = append(rest, p)
		case info.IsDir() && (logdir.Is(p) || kafka.IsAside(p)):
			above := filepath.Join(p, "..")
			if dirs[above] == nil {
				dirs[above] = logdir.Open(above)
			}
			part, err := logdir.Look(p, dirs[above])
			if err != nil {
				rest = append(rest, p) // opening it reports the error
				continue
			}
			found = append(found, part)
		case info.Mode().IsRegular() && logdir.IsSegment(p) && metadatalog.Holds(p) != "":
			folder := filepath.Dir(p)
			if segments[folder] == nil {
				folders = append(folders, folder)
			}
			segments[folder] = append(segments[folder], p)
		default:
			rest = append(rest, p)
		}
	}
	for _, folder := range folders {
		found = append(found, logdir.Some(segments[folder]...))
	}
	return found, rest
}

// attach adds the partitions of each cluster to a trace. It prefers the trace of the brokers' logs, so that a loss that
// both show is reported once. Next best is the trace of the metadata logs, and then a new trace.
func (o *Options) attach(found []*logdir.Partition, files map[string]file, traces []*Trace) []*Trace {
	isNamed := func(p *logdir.Partition) bool { return !files[p.Path].found }
	clusters := map[string][]*logdir.Partition{}
	var order []string
	for _, p := range found {
		id := p.Dir.Cluster
		if o.Separate {
			id = p.Path
		}
		if clusters[id] == nil {
			order = append(order, id)
		}
		clusters[id] = append(clusters[id], p)
	}
	for _, id := range order {
		var folders []*metadatalog.Folder
		var to *Trace
		for _, t := range traces {
			for _, f := range t.Disks {
				if f.Cluster == id && id != "" && metadatalog.Is(f.Path) {
					folders = append(folders, f)
					if to == nil && t.Data == nil {
						to = t
					}
				}
			}
		}
		data := kafka.New(clusters[id], folders, lists.Filter(clusters[id], isNamed)...)
		hasMetadata := to != nil
		if hasMetadata {
			to.Replicas = data
			to.addTopics(clusters[id])
		}
		// Text logs are not matched by cluster id, so use them only if there is a single cluster.
		if logs := o.brokerLogs(traces); len(order) == 1 && logs != nil && !o.Separate {
			to = logs
		}
		if to == nil {
			to = &Trace{}
			traces = append(traces, to)
		}
		if !hasMetadata {
			to.Replicas = data
		}
		to.Cluster.Left = append(to.Cluster.Left, withoutSegments(clusters[id])...)
		to.Data = data
		to.Data.Assume(o.Assumed)
	}
	return traces
}

// withoutSegments returns the damage if a partition has had records, by the checkpoints of its disk, and has no segment. Whatever a
// broker deletes, it keeps an active one. A future or stray log is no replica, so an operator may clear it.
func withoutSegments(partitions []*logdir.Partition) (left assume.Omissions) {
	for _, p := range partitions {
		if len(p.Segments) > 0 || p.Dir.Address != "" || kafka.IsAside(p.Path) {
			continue
		}
		hadSegment := p.Dir.High[p.Name] > 0
		p.Epochs(func(int64, int64) { hadSegment = true })
		if hadSegment {
			left.Add(assume.Unreadable, p.Path+" has no segment, although its checkpoints show that it had one; the *.log files were deleted, renamed, compressed, or not copied")
		}
	}
	return left
}

// addTopics shows the metadata logs the topics of those log directories that have no metadata log among them.
func (t *Trace) addTopics(partitions []*logdir.Partition) {
	for _, p := range partitions {
		isThere := func(f *metadatalog.Folder) bool {
			return f.Path == p.Dir.Path || filepath.Join(f.Path, "..") == p.Dir.Path
		}
		if p.Whole && len(t.Disks) < maxDisks && !slices.ContainsFunc(t.Disks, isThere) {
			t.Disks = append(t.Disks, metadatalog.Topics(p.Dir))
		}
	}
}

// attachTexts makes one trace of all dumps, and adds each history to the trace of its cluster.
func (o *Options) attachTexts(texts []kafka.Text, traces []*Trace) []*Trace {
	if len(texts) == 0 {
		return traces
	}
	var clusters []*Trace
	for _, t := range traces {
		if t.Data != nil {
			clusters = append(clusters, t)
		}
	}
	if logs := o.brokerLogs(traces); clusters == nil && logs != nil {
		clusters = []*Trace{logs}
	}
	shared := map[kafka.Kind]*Trace{} // of the files that belong to no cluster
	for _, text := range texts {
		to := shared[text.Kind]
		if text.Kind != kafka.Dump {
			to = cmp.Or(nearest(clusters, text.Path), to)
		}
		// Two tests use the same partitions and offsets for different records.
		another := text.Kind == kafka.TestHistory && to != nil && slices.ContainsFunc(texts, func(other kafka.Text) bool {
			return other != text && other.Kind == kafka.TestHistory && (to == shared[text.Kind] || nearest(clusters, other.Path) == to)
		})
		if to == nil || another || o.Separate {
			to = &Trace{}
			traces, shared[text.Kind] = append(traces, to), to
		}
		if to.Data == nil {
			to.Data = kafka.New(nil, nil)
		}
		to.Data.Add(text, o.Assumed)
	}
	return traces
}

// nearest returns the cluster whose disks are closest to a file in the tree of folders; nil if several are as close.
func nearest(clusters []*Trace, path string) *Trace {
	if len(clusters) == 1 {
		return clusters[0]
	}
	for folder := filepath.Dir(path); folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		below := slices.DeleteFunc(slices.Clone(clusters), func(t *Trace) bool {
			return !t.Data.Below(folder)
		})
		if len(below) == 1 {
			return below[0]
		}
	}
	return nil
}

// brokerLogs returns the only trace that reads the logs of brokers; nil if there is none, or several.
func (o *Options) brokerLogs(traces []*Trace) (only *Trace) {
	for _, t := range traces {
		adapter := cmp.Or(o.Adapter, t.Adapter)
		if t.Servers != nil {
			adapter = t.Servers[0].Adapter()
		}
		if t.Err != nil || adapter == nil || !adapter.Partitions {
			continue
		}
		if only != nil {
			return nil
		}
		only = t
	}
	return only
}

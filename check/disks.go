package check

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"

	"github.com/tracecheck/tracecheck/adapters/kraftmetadata"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// maxDisks is how many nodes' metadata logs are read side by side.
const maxDisks = 255

// disks makes one job per cluster from the Kafka metadata logs in paths, and returns the other paths. meta.properties
// names the cluster. Segments in one folder count as one log.
func (o *Options) disks(paths []string) (jobs []*Job, rest []string, note string) {
	var folders []*Job
	segments := map[string]*Job{} // by their folder
	for _, p := range paths {
		switch info, err := os.Stat(p); {
		case p == "-" || isAddress(p) || err != nil:
			rest = append(rest, p)
		case !metadatalog.Is(p):
			held := metadatalog.Holds(p)
			switch {
			case held != "":
				err = fmt.Errorf("%s: this is %s; of Kafka's disks only the metadata log is checked, the folder __cluster_metadata-0", p, held)
			case info.IsDir(): // everything in it was left out
				err = fmt.Errorf("%s: the folder holds no log", p)
			default:
				rest = append(rest, p)
				continue
			}
			jobs = append(jobs, &Job{Path: p, err: Unknown{err}})
		case info.IsDir() || o.Separate:
			folders = append(folders, diskJob(o.Servers[p], p))
		case segments[filepath.Dir(p)] != nil:
			j := segments[filepath.Dir(p)]
			*j = *diskJob(o.Servers[p], j.Path, append(j.more(), p)...)
		default:
			j := diskJob(o.Servers[p], p)
			segments[filepath.Dir(p)] = j
			folders = append(folders, j)
		}
	}
	if o.Separate {
		return append(jobs, folders...), rest, ""
	}
	clusters := map[string]*Job{}
	for _, j := range folders {
		if j.err != nil {
			jobs = append(jobs, j)
			continue
		}
		d := j.disks[0]
		c := clusters[d.Cluster]
		if c == nil {
			clusters[d.Cluster] = j
			jobs = append(jobs, j)
			continue
		}
		// A second disk of the same node is checked separately.
		if other := c.disk(d.Node); other != nil || len(c.disks) == maxDisks {
			jobs = append(jobs, j)
			if other != nil {
				note = cmp.Or(note, fmt.Sprintf("%s and %s both belong to node %s", other.Path, d.Path, d.Node))
			}
			continue
		}
		c.disks = append(c.disks, d)
	}
	return jobs, rest, note
}

// diskJob makes a job from a node's folder or from some of its segments. A non-empty name overrides the node id.
func diskJob(name, path string, more ...string) *Job {
	d, err := metadatalog.Look(path, more...)
	if err != nil {
		return &Job{Path: path, err: err}
	}
	d.Node = cmp.Or(name, d.Node)
	return &Job{Path: path, disks: []*metadatalog.Folder{d}}
}

// more returns the segments of a job after the first.
func (j *Job) more() []string {
	if j.err != nil {
		return nil
	}
	return j.disks[0].More
}

// disk returns the folder of a node, or nil.
func (j *Job) disk(node string) *metadatalog.Folder {
	for _, d := range j.disks {
		if d.Node == node {
			return d
		}
	}
	return nil
}

// openDisks opens the metadata logs of a job as one trace.
func openDisks(j *Job, given *Choice) (*Trace, error) {
	if given != nil && given.Adapter != &kraftmetadata.Adapter {
		return nil, Unknown{fmt.Errorf("%s: this is Kafka's binary metadata log, which %s cannot read; leave the adapter out, or use the output of kafka-dump-log", j.Title(), given.Name)}
	}
	src := ingest.NewFeed(metadatalog.Open(j.disks), j.Title(), 0)
	return NewTrace(src, given)
}

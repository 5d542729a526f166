package find

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/held"
	"github.com/tracecheck/tracecheck/check/internal/history"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// Trace is the input of one report: a single file, the logs of one cluster, or Kafka's metadata logs. At most one of
// Servers and Disks is set.
type Trace struct {
	Path    string // of a single file; "-" is standard input
	Servers []*roster.Server
	Disks   []*metadatalog.Folder // one for each node
	Data    *kafka.Data           // partitions that belong to the same cluster; nil if there are none
	Held    *held.Evidence        // data folders, backups and status output of the same cluster; nil if there are none
	History *history.History      // of the cluster's clients; nil if there is none
	Err     error                 // set if Path was found unreadable
	Part    *ingest.Part          // the only log in Path, if its lines say where they come from; otherwise nil

	Doubt string // why it must not pass; see [roster.Cluster]

	// What the search has learned of Path.
	File    ingest.File
	Adapter *decode.Choice // nil if that is left to the first lines
	Foreign bool           // no adapter recognises any line
	Empty   bool
	Undated bool // none of its first lines has a time
}

func (j *Trace) Title() string {
	var names []string
	for _, d := range j.Disks {
		if j.Data != nil {
			names = append(names, filepath.Dir(d.Path)) // with the partitions beside it
			continue
		}
		names = append(names, cmp.Or(d.Address, d.Path))
	}
	if j.OnlyHistory() {
		return j.History.File.Path
	}
	if j.OnlyHeld() {
		names = j.Held.Paths()
	}
	if names == nil && j.Servers == nil && j.Path == "" {
		names = j.Data.Paths()
	}
	if names == nil && j.Servers == nil {
		return j.Path
	}
	return roster.Title(j.Servers, names...)
}

// Input returns the file at Path.
func (j *Trace) Input() ingest.File {
	if j.File.Path == j.Path {
		return j.File
	}
	return ingest.File{Path: j.Path}
}

// Inputs returns the files with the job's lines, each once.
func (j *Trace) Inputs() (files []ingest.File) {
	if j.Path != "" {
		files = append(files, j.Input())
	}
	return append(files, roster.Files(j.Servers)...)
}

// OnlyData reports whether the job has Kafka data but no logs.
func (j *Trace) OnlyData() bool {
	return j.Data != nil && j.Path == "" && j.Servers == nil && j.Disks == nil
}

// OnlyHeld reports whether the job has data folders, backups or status output, but no logs.
func (j *Trace) OnlyHeld() bool { return j.Held != nil && j.Path == "" && j.Servers == nil }

// OnlyHistory reports whether the job has the history of some clients, and nothing of their servers.
func (j *Trace) OnlyHistory() bool {
	return j.History != nil && j.Path == "" && j.Servers == nil && j.Held == nil
}

// AdapterName names the adapter that has recognised the job's logs; it is empty if none has.
func (j *Trace) AdapterName() string {
	a := j.Adapter
	if j.Servers != nil {
		a = j.Servers[0].Adapter()
	}
	if a == nil || j.Err != nil {
		return ""
	}
	return a.Name
}

// Recognised reports whether an adapter reads the file, or some log in it.
func (f File) Recognised() bool {
	return f.Kind != kafka.Other || f.History || f.adapter != nil || slices.ContainsFunc(f.parts, func(p *ingest.Part) bool { return f.adapterOf(p) != nil })
}

// Blank reports whether the file begins without any text, as an empty one does.
func (f File) Blank() bool { return f.adapter != nil && decode.ByDefault(f.adapter) }

// LogPaths returns the files of a job that an adapter reads.
func (j *Trace) LogPaths() (paths []string) {
	for _, in := range roster.Files(j.Servers) {
		paths = append(paths, in.Path)
	}
	for _, d := range j.Disks {
		paths = append(paths, d.Path)
	}
	if j.Path != "" && !j.Foreign && !j.Empty {
		paths = append(paths, j.Path)
	}
	return paths
}

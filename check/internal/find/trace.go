package find

import (
	"cmp"
	"path/filepath"

	"github.com/tracecheck/tracecheck/check/internal/datacheck"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/history"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
)

// Trace is the input of one report: a single file, the logs of one cluster, or Kafka's metadata logs. At most one of
// Servers and Disks is set.
type Trace struct {
	Path       string // of a single file; "-" is standard input
	Servers    []*roster.Server
	Disks      []*metadatalog.Folder // one for each node
	States     []*metadatalog.Folder // the files quorum-state beside the server logs; usually nil
	Replicas   *kafka.Data           // the partitions whose replicas the report shows, whichever trace checks them; may be nil
	Data       *kafka.Data           // partitions that belong to the same cluster; nil if there are none
	ServerData *datacheck.Evidence   // data folders, backups and status output of the same cluster; nil if there are none
	History    *history.History      // of the cluster's clients; nil if there is none
	Err        error                 // set if Path was found unreadable
	Part       *ingest.Part          // the only log in Path, if its lines say where they come from; otherwise nil

	Silent []string // Path and the logs of its peers, if all of them are empty; otherwise nil

	StatesGuessed bool // some of States lie apart from the logs, which are only the nearest
	SharesIDs     bool // Disks have random ids in common, so they are of one cluster even without its id

	Cluster roster.Cluster // as which its logs were sorted; zero for a file that was given alone

	// What the search has learned of Path.
	File         ingest.File
	Adapter      *decode.Choice // nil if that is left to the first lines
	unrecognised bool           // no adapter recognises any line
	empty        bool
	undated      bool // none of its first lines has a time
}

// HasLogs reports whether the trace has lines to replay, and not only Data, Held or History.
func (t *Trace) HasLogs() bool { return t.Path != "" || t.Servers != nil }

// Title names the files of the trace.
func (t *Trace) Title() string {
	names := t.Silent
	for _, d := range t.Disks {
		if t.Data != nil && d.Address == "" && metadatalog.Is(d.Path) {
			names = append(names, filepath.Dir(d.Path)) // with the partitions beside it
			continue
		}
		names = append(names, cmp.Or(d.Address, d.Path))
	}
	switch {
	case t.HasLogs():
	case t.ServerData != nil:
		names = t.ServerData.Paths()
	case t.History != nil:
		names = t.History.Paths()
	case t.Data != nil:
		names = t.Data.Paths()
	}
	if names == nil && t.Servers == nil {
		return t.Path
	}
	return roster.Title(t.Servers, names...)
}

// Inputs returns the files with the trace's lines, each once.
func (t *Trace) Inputs() (files []ingest.File) {
	switch t.Path {
	case "":
	case t.File.Path:
		files = append(files, t.File)
	default:
		files = append(files, ingest.File{Path: t.Path})
	}
	return append(files, roster.Files(t.Servers)...)
}

// AdapterName names the adapter that has recognised the trace's logs; it is empty if none has.
func (t *Trace) AdapterName() string {
	a := t.Adapter
	if t.Servers != nil {
		a = t.Servers[0].Adapter()
	}
	if a == nil || t.Err != nil {
		return ""
	}
	return a.Name
}

// LogPaths returns the files of a trace that an adapter reads.
func (t *Trace) LogPaths() (paths []string) {
	for _, in := range roster.Files(t.Servers) {
		paths = append(paths, in.Path)
	}
	for _, d := range t.Disks {
		paths = append(paths, d.Path)
	}
	if t.Path != "" && !t.unrecognised && !t.empty {
		paths = append(paths, t.Path)
	}
	return paths
}

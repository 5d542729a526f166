package drive

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/kraftmetadata"
	"github.com/tracecheck/tracecheck/check/internal/alias"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/history"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/check/internal/userspec"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/spec"
)

// Open opens the finished files of a trace. names are those by which the user knows them. If no adapter is given, the
// search or the first lines decide.
func Open(found *find.Trace, names alias.List, stdin io.Reader, given *decode.Choice) (*Trace, error) {
	t, err := openLogs(found, names, stdin, given)
	if err != nil {
		return nil, names.InError(err)
	}
	if found.Silent != nil {
		t.Name = found.Title()
	}
	if found.States != nil {
		t.openStates(found.States)
		t.statesGuessed = found.StatesGuessed
	}
	t.replicas = found.Replicas
	if found.Data != nil {
		t.data = found.Data
		t.files = strings.TrimPrefix(strings.Join(append([]string{t.files}, found.Data.Describe()...), "; "), "; ")
	}
	if merged, ok := t.Input.(*merge.Merge); ok { // it names its files in messages
		merged.Rename(names.In)
	}
	t.aliases, t.cluster = &names, &found.Cluster
	t.unnamedDisks = len(found.Disks) > 1 && found.Disks[0].Cluster == "" && found.Cluster.Name == "" && !found.SharesIDs
	t.Name, t.files = names.In(t.Name), names.In(t.files)
	return t, nil
}

func openLogs(found *find.Trace, names alias.List, stdin io.Reader, given *decode.Choice) (*Trace, error) {
	title := names.In(found.Title())
	switch {
	case found.Err != nil:
		return nil, found.Err
	case found.Disks != nil:
		return openDisks(withUserNames(found.Disks, names), title, given)
	case found.Servers != nil:
		return openCluster(found.Servers, title, given, &spec.Groups{})
	case found.Path == "-":
		src, err := ingest.NewReader(stdin, "<stdin>", 0)
		if err != nil {
			return nil, err
		}
		return OpenSource(src, "", given)
	case found.HasLogs():
		return openFile(found.Inputs()[0], found.Part, cmp.Or(given, found.Adapter))
	case found.Data != nil:
		name, how := found.Data.Adapter()
		return withoutLines(title, name, how)
	case found.ServerData != nil:
		return withoutLines(title, found.ServerData.System.Data.Name, "detected from the files")
	case found.History != nil:
		return withoutLines(title, history.Adapter, "detected from the first lines")
	}
	return openFile(ingest.File{}, nil, given) // it fails, as for any path that leads nowhere
}

// withUserNames renames the nodes that are called after the temporary copies of their dumps.
func withUserNames(disks []*metadatalog.Folder, names alias.List) (renamed []*metadatalog.Folder) {
	for _, disk := range disks {
		folder := *disk
		folder.Node = names.In(disk.Node)
		renamed = append(renamed, &folder)
	}
	return renamed
}

// withoutLines returns an empty trace, with what the report says in place of an adapter.
func withoutLines(title, name, how string) (*Trace, error) {
	src, err := ingest.NewReader(strings.NewReader(""), title, 0)
	placeholder := &decode.Choice{Adapter: &adapters.Adapter{Name: name}, How: how}
	return newTrace(&decode.Stream{Source: src}, title, &spec.Groups{}, placeholder), err
}

// openDisks opens Kafka's metadata logs as one trace.
func openDisks(disks []*metadatalog.Folder, title string, given *decode.Choice) (*Trace, error) {
	if given != nil && given.Adapter != &kraftmetadata.Adapter {
		return nil, decode.AsUnknown(fmt.Errorf("%s: this is Kafka's binary metadata log, which %s cannot read; leave the adapter out, or use the output of kafka-dump-log", title, given.Name))
	}
	return OpenSource(ingest.NewFeed(metadatalog.Open(disks), title, 0), "", given)
}

// openCluster opens the finished logs of several servers as one trace.
func openCluster(servers []*roster.Server, title string, given *decode.Choice, groups *spec.Groups) (*Trace, error) {
	adapter := cmp.Or(given, servers[0].Adapter())
	merged, err := merge.Open(servers, adapter, groups)
	if err != nil {
		return nil, err
	}
	t := Merged(merged, title, groups, adapter)
	t.again, t.date = merged, servers[0].Date()
	return t, nil
}

// Merged returns the trace of a cluster, whose logs may be finished or live.
func Merged(logs *merge.Merge, title string, groups *spec.Groups, adapter *decode.Choice) *Trace {
	t := newTrace(logs, title, groups, adapter)
	t.files = logs.Describe()
	return t
}

// openFile opens a file as a trace, or only one of the logs that were joined into it.
func openFile(in ingest.File, part *ingest.Part, given *decode.Choice) (*Trace, error) {
	path := in.Path
	if part == nil && given != nil && given.Against != "" {
		if src, err := userspec.Open(path, given); src != nil || err != nil {
			if err != nil {
				return nil, err
			}
			return OpenSource(src, path, given)
		}
	}
	src, err := in.OpenLog(part, 0)
	if err != nil {
		return nil, err
	}
	if part != nil && part.Name != "" {
		path = part.Name
	}
	t, err := OpenSource(src, path, given)
	if err != nil {
		return nil, err
	}
	if t.adapter.Printed {
		t.date = dateIn(src.Head(roster.HeadLines))
	}
	if _, inOrder := t.Input.(*decode.Stream); inOrder && src.Size() > 0 {
		t.again = &oneFile{in, part}
	}
	if src.Backwards() {
		t.backwards, t.files = true, "read backwards, because its newest line comes first"
	}
	return t, nil
}

// OpenSource chooses the adapter, and tells it the path of the file, if there is one. On failure it closes the source.
func OpenSource(src *ingest.Source, file string, given *decode.Choice) (*Trace, error) {
	a, err := decode.ChooseFor(src, given)
	if err != nil {
		src.Close()
		return nil, err
	}
	groups := &spec.Groups{}
	return newTrace(decode.NewStream(src, file, a, groups), src.Name(), groups, a), nil
}

func newTrace(in decode.Input, name string, groups *spec.Groups, adapter *decode.Choice) *Trace {
	return &Trace{Input: in, Name: name, Groups: groups, adapter: adapter}
}

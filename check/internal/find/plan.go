package find

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// plan is [Paths] for files that were inspected.
func (o *Options) plan(files []file) (traces []*Trace, note string, err error) {
	byPath := map[string]file{}
	var texts []kafka.Text
	var paths, formatted []string
	for _, f := range files {
		_, twice := byPath[f.Path]
		byPath[f.Path] = f
		switch {
		case isFormatted(f.Path):
			formatted = append(formatted, f.Path)
		case f.kafkaKind == kafka.Other:
			paths = append(paths, f.Path)
		case !twice:
			texts = append(texts, kafka.NewText(f.File, f.kafkaKind, o.Servers[f.Path]))
		}
	}
	found, paths := o.partitions(paths)
	// Kafka's data is attached last, when the traces for the logs exist.
	if len(found)+len(texts)+len(formatted) > 0 {
		defer func() {
			if err == nil {
				traces = o.attachTexts(texts, attachFormatted(formatted, o.attach(found, byPath, traces)))
			}
		}()
	}
	before, paths, note := o.disksByCluster(paths)
	var logs []file
	for _, path := range paths {
		logs = append(logs, byPath[path])
	}
	if before, logs = o.joinPrinted(before, logs); len(logs) == 0 {
		return before, note, nil
	}
	if !o.Separate {
		addReplayed(before, logs)
	}
	traces, note, err = o.planFiles(logs)
	if !o.Separate {
		before = attachStates(before, traces)
	}
	return append(before, traces...), note, err
}

// disksByCluster is [Options.disks] for each cluster that the user has stated.
func (o *Options) disksByCluster(paths []string) (traces []*Trace, others []string, note string) {
	byCluster := map[string][]string{}
	for _, path := range paths {
		name := o.stated(&roster.Log{Path: path})
		byCluster[name] = append(byCluster[name], path)
	}
	isOther := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(byCluster)) {
		found, rest, why := o.disks(byCluster[name])
		for _, t := range found {
			t.Cluster.Name = name
		}
		for _, path := range rest {
			isOther[path] = true
		}
		traces, note = append(traces, found...), cmp.Or(note, why)
	}
	return traces, slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return !isOther[path] }), note
}

// isAddress reports whether a path is an address, such as kafka://broker:9092/topic, and
// not a file. An address is a trace of its own, which the caller opens.
func isAddress(path string) bool { return strings.Contains(path, "://") }

// isStream reports whether a path is standard input, a pipe or a device.
func isStream(path string) bool {
	info, err := os.Stat(path)
	return path == "-" || err == nil && !info.Mode().IsRegular()
}

// planFiles is [Paths] for ordinary log files.
func (o *Options) planFiles(files []file) (traces []*Trace, note string, err error) {
	apart := o.Separate || slices.ContainsFunc(files, func(f file) bool { return isAddress(f.Path) })
	for i, f := range files {
		if len(f.parts) > 1 && o.Servers[f.Path] != "" { // the user says that it is one log
			files[i] = file{File: f.File}
		}
		o.noteOthers(files[i])
		if !apart && len(files) > 1 && isStream(f.Path) {
			apart, note = true, f.Path+" can be read only once"
		}
	}
	if !apart {
		return o.planTogether(files)
	}
	alone := *o
	alone.Servers = nil
	for _, f := range files {
		own, why, _ := alone.planTogether([]file{f}) // it fails only for named servers
		traces, note = append(traces, own...), cmp.Or(note, why)
	}
	return traces, note, nil
}

// planTogether finds the clusters among the logs of some files.
func (o *Options) planTogether(files []file) (traces []*Trace, note string, err error) {
	if len(files) == 1 && len(files[0].parts) <= 1 && len(o.Servers) == 0 && o.ClusterOf == nil {
		return []*Trace{files[0].trace()}, "", nil
	}
	shareAdapters(files)
	adoptQuietPieces(files)
	return o.group(files)
}

// Paths inspects files, and at those that only [Options.Servers] names, and groups them into traces.
func Paths(paths []string, o *Options) (traces []*Trace, note string, err error) {
	for _, path := range slices.Sorted(maps.Keys(o.Servers)) {
		if !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	var files []file
	for _, path := range paths {
		files = append(files, o.inspect(ingest.File{Path: path}))
	}
	return o.plan(files)
}

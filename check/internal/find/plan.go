package find

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// Plan is [Paths] for files that were looked at.
func (o *Options) Plan(files []File) (jobs []*Trace, note string, err error) {
	byPath := map[string]File{}
	var texts []kafka.Text
	var paths []string
	for _, f := range files {
		_, twice := byPath[f.Path]
		byPath[f.Path] = f
		if f.Kind == kafka.Other {
			paths = append(paths, f.Path)
		} else if !twice {
			texts = append(texts, kafka.NewText(f.File, f.Kind, o.Servers[f.Path]))
		}
	}
	found, paths := o.partitions(paths)
	// Kafka's data is attached last, when the jobs for the logs exist.
	if len(found)+len(texts) > 0 {
		defer func() {
			if err == nil {
				jobs = o.attachTexts(texts, o.attach(found, jobs))
			}
		}()
	}
	before, paths, note := o.disks(paths)
	if len(paths) == 0 {
		return before, note, nil
	}
	var logs []File
	for _, path := range paths {
		logs = append(logs, byPath[path])
	}
	jobs, note, err = o.planFiles(logs)
	return append(before, jobs...), note, err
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
func (o *Options) planFiles(files []File) (jobs []*Trace, note string, err error) {
	apart := o.Separate || slices.ContainsFunc(files, func(f File) bool { return isAddress(f.Path) })
	for i, f := range files {
		if len(f.parts) > 1 && o.Servers[f.Path] != "" { // the user says that it is one log
			files[i] = File{File: f.File}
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
		own, why, _ := alone.planTogether([]File{f}) // it fails only for named servers
		jobs, note = append(jobs, own...), cmp.Or(note, why)
	}
	return jobs, note, nil
}

// planTogether finds the clusters among the logs of some files.
func (o *Options) planTogether(files []File) (jobs []*Trace, note string, err error) {
	joined := func(f File) bool { return len(f.parts) > 1 }
	if len(files) == 1 && !joined(files[0]) && len(o.Servers) == 0 {
		return []*Trace{files[0].Job()}, "", nil
	}
	shareAdapters(files)
	jobs, note = o.group(files)
	if note != "" && len(o.Servers) > 0 {
		return nil, "", fmt.Errorf("the files do not belong to one cluster: %s", note)
	}
	if len(jobs) == 1 || !slices.ContainsFunc(files, joined) {
		return jobs, note, nil
	}
	for _, f := range files { // the lines may use a shorter name than the prefix does
		nameParts(f.parts, joined(f))
	}
	if short, why := o.group(files); len(short) < len(jobs) {
		return short, why, nil
	}
	return jobs, note, nil
}

// group makes a job of each cluster, in the place of its first log, and of each other log.
func (o *Options) group(files []File) (jobs []*Trace, reason string) {
	var logs []*roster.Log
	var single []File
	byPath := map[string]File{}
	for _, f := range files {
		byPath[f.Path] = f
		switch {
		case f.err != nil:
			jobs = append(jobs, f.Job())
		case len(f.parts) > 1:
			read, unread := o.partLogs(f)
			logs, jobs = append(logs, read...), append(jobs, unread...)
		default:
			single = append(single, f)
		}
	}
	logs = joinPages(append(logs, o.logs(single)...))
	found, reason := roster.Clusters(logs, len(o.Servers) > 0)
	clusterOf := roster.ByLog(found)
	for _, l := range logs {
		f := byPath[l.Paths[0]]
		switch cluster, in := clusterOf[l.Oldest]; {
		case in && cluster[0] == l:
			jobs = append(jobs, &Trace{Logs: cluster})
		case in:
		case len(l.Paths) > 1 || len(f.parts) > 1:
			jobs = append(jobs, &Trace{Logs: []*roster.Log{l}})
		default:
			j := f.Job()
			j.Empty = l.Oldest.Err == nil && roster.Empty(l)
			jobs = append(jobs, j)
		}
	}
	return jobs, reason
}

// Paths looks at files, and at those that only [Options.Servers] names, and groups them into traces.
func Paths(paths []string, o *Options) (jobs []*Trace, note string, err error) {
	for _, path := range slices.Sorted(maps.Keys(o.Servers)) {
		if !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	var files []File
	for _, path := range paths {
		files = append(files, o.Look(ingest.File{Path: path}))
	}
	return o.Plan(files)
}

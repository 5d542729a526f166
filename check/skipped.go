package check

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
)

// skipped is a file of a folder or an archive that is not checked.
type skipped struct {
	path string
	why  error // nil if it cannot be the log of a server
}

var (
	errForeign    = errors.New("no adapter recognises any of its lines")
	errFolderLink = errors.New("it is a link to a folder, which is followed only as an argument")
)

func (b *Batch) skip(path string, why error) { b.skipped = append(b.skipped, skipped{path, why}) }

func isFolderLink(path string) bool {
	link, err := os.Lstat(path)
	if err != nil || link.Mode()&os.ModeSymlink == 0 {
		return false
	}
	target, err := os.Stat(path)
	return err == nil && target.IsDir()
}

// skipForeign drops the jobs of the files in a folder or archive that are empty or that no adapter recognises, since a
// bundle has hundreds. One that may be the log of another server keeps or gets a job, and so keeps the run from
// passing: it is named like a recognised log, or lies in the same folder, unless that is in an archive.
func (b *Batch) skipForeign(jobs []*Job, files []*input) []*Job {
	inputs := map[string]*input{}
	for _, in := range files {
		inputs[in.Path] = in
	}
	names, folders := map[string]bool{}, map[string]bool{}
	for _, j := range jobs {
		for _, path := range j.logPaths() {
			names[unnumbered(path)], folders[filepath.Dir(path)] = true, true
		}
	}
	if len(names) == 0 {
		return jobs
	}
	for folder := range folders {
		names[unnumbered(folder)] = true
	}
	jobs = slices.DeleteFunc(jobs, func(j *Job) bool {
		in := inputs[j.Path]
		if in == nil || !in.found || !j.foreign && !j.empty {
			return false
		}
		namesake := names[unnumbered(j.Path)] && !j.empty
		neighbour := folders[filepath.Dir(j.Path)] && in.member.Path == ""
		if namesake || neighbour {
			return false
		}
		b.skip(j.Path, nil)
		return true
	})
	b.skipped = slices.DeleteFunc(b.skipped, func(s skipped) bool {
		if s.why == nil || !names[unnumbered(s.path)] {
			return false
		}
		jobs = append(jobs, &Job{Path: s.path, err: Unknown{fmt.Errorf("%s: it is named like the logs that are checked, but %w", s.path, s.why)}})
		return true
	})
	return jobs
}

// logPaths returns the files of a job that an adapter reads.
func (j *Job) logPaths() (paths []string) {
	for _, l := range j.logs {
		paths = append(paths, l.paths...)
	}
	for _, d := range j.disks {
		paths = append(paths, d.Path)
	}
	if j.Path != "" && !j.foreign && !j.empty {
		paths = append(paths, j.Path)
	}
	return paths
}

// serial matches what tells apart the names of the servers of a cluster: numbers, and the ids of pods and containers.
var serial = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{12,}|\d+`)

// unnumbered returns the same for the logs of the servers of a cluster, such as n1/raft.log and n2/raft.log.
func unnumbered(name string) string { return serial.ReplaceAllString(name, "0") }

// noteSkipped says in one line which files are not checked.
func (b *Batch) noteSkipped() {
	const listed = 5
	var paths []string
	for _, s := range b.skipped {
		paths = append(paths, s.path)
	}
	switch n := len(paths); {
	case n == 0:
	case n <= listed || b.options.ListSkipped:
		b.options.note(b.aliases.in(skippedBecause(n) + strings.Join(paths, ", ")))
	default:
		b.options.note(b.aliases.in(fmt.Sprintf("skipped %s files that are not logs of a known system, such as %s (-v lists them)", humanize.Comma(int64(n)), paths[0])))
	}
}

func skippedBecause(files int) string {
	if files == 1 {
		return "skipped, because it is not a log: "
	}
	return "skipped, because they are not logs: "
}

package check

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/ingest"
)

// unpack replaces the archives among some inputs by their files, which are unpacked into the temporary folder.
func (b *Batch) unpack(inputs []*input) (all []*input, err error) {
	for _, in := range inputs {
		if info, err := os.Stat(in.Path); in.pipe != nil || in.Live || err != nil || !info.Mode().IsRegular() || !ingest.IsArchive(in.Path) {
			all = append(all, in)
			continue
		}
		root, err := b.spool.root()
		if err != nil {
			return nil, err
		}
		// A server may be named after its folder, and that may be the archive.
		folder := filepath.Join(root, ".archive"+strconv.Itoa(len(b.aliases)), archiveName(in.Name))
		b.aliases.add(folder, in.Name)
		failed := ingest.Unpack(in.Path, folder)
		paths, left, _ := Expand([]string{folder}) // it fails for an empty folder
		paths = slices.DeleteFunc(paths, func(path string) bool { return path == folder && !isPartition(path) })
		if failed == nil && len(paths) == 0 {
			failed = Unknown{fmt.Errorf("the archive holds no logs")}
		}
		if failed != nil {
			b.Jobs = append(b.Jobs, &Job{Path: in.Name, err: b.aliases.inError(fmt.Errorf("%s: %w", in.Name, failed))})
		}
		b.skipped = append(b.skipped, left...)
		for _, path := range paths {
			member := &input{Source: Source{Name: b.aliases.in(path), Path: path}, found: true, packed: true}
			all = append(all, member)
		}
	}
	return all, nil
}

// archiveName returns "n1" for "bundles/n1.tar.gz".
func archiveName(path string) string {
	name := strings.Trim(filepath.Base(path), "<>")
	for _, suffix := range []string{".gz", ".xz", ".zst", ".bz2", ".tar", ".tgz", ".txz", ".zip"} {
		if short := strings.TrimSuffix(name, suffix); strings.Trim(short, ".") != "" {
			name = short
		}
	}
	return name
}

// skipForeign drops the jobs of the files in a folder or archive that are empty or that no adapter recognises, since a
// bundle has hundreds. One that may be the log of another server stays, and so keeps the run from passing: it is named
// like a recognised log, or lies in the same folder, unless that is in an archive.
func (b *Batch) skipForeign(jobs []*Job, files []*input) []*Job {
	inputs := map[string]*input{}
	for _, in := range files {
		inputs[in.Path] = in
	}
	names, folders := map[string]bool{}, map[string]bool{}
	for _, j := range jobs {
		for _, path := range j.logPaths() {
			names[withoutDigits(path)], folders[filepath.Dir(path)] = true, true
		}
	}
	if len(names) == 0 {
		return jobs
	}
	return slices.DeleteFunc(jobs, func(j *Job) bool {
		in := inputs[j.Path]
		if !j.foreign || in == nil || !in.found || names[withoutDigits(j.Path)] && !j.empty || folders[filepath.Dir(j.Path)] && !in.packed {
			return false
		}
		b.skipped = append(b.skipped, j.Path)
		return true
	})
}

// logPaths returns the files of a job that an adapter reads.
func (j *Job) logPaths() (paths []string) {
	for _, l := range j.logs {
		paths = append(paths, l.paths...)
	}
	for _, d := range j.disks {
		paths = append(paths, d.Path)
	}
	if j.Path != "" && !j.foreign {
		paths = append(paths, j.Path)
	}
	return paths
}

func withoutDigits(path string) string {
	return strings.Map(func(c rune) rune {
		if c >= '0' && c <= '9' {
			return -1
		}
		return c
	}, path)
}

// noteSkipped says in one line which files are not checked.
func (b *Batch) noteSkipped() {
	const listed = 5
	switch n := len(b.skipped); {
	case n == 0:
	case n <= listed:
		b.options.note(b.aliases.in("skipped, because it is not a log: " + strings.Join(b.skipped, ", ")))
	default:
		b.options.note(b.aliases.in(fmt.Sprintf("skipped %s files that are not logs of a known system, such as %s", humanize.Comma(int64(n)), b.skipped[0])))
	}
}

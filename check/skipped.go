package check

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/logname"
)

// skipped is a file of a folder or an archive that is not checked.
type skipped struct {
	path string
	why  error // nil if it cannot be the log of a server
}

var errFolderLink = errors.New("it is a link to a folder, which is followed only as an argument")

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
// passing: it is named like a recognised log, or lies in the same folder, unless that is in an archive, or
// it has no times and another extension.
func (b *Batch) skipForeign(jobs []*find.Trace, files []*input) []*find.Trace {
	inputs := map[string]*input{}
	for _, in := range files {
		inputs[in.Path] = in
	}
	names, folders, extensions := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, j := range jobs {
		for _, path := range j.LogPaths() {
			names[logname.Unnumbered(path)], folders[filepath.Dir(path)] = true, true
			extensions[filepath.Ext(logname.Base(path))] = true
		}
	}
	if len(names) == 0 {
		return jobs
	}
	for folder := range folders {
		names[logname.Unnumbered(folder)] = true
	}
	jobs = slices.DeleteFunc(jobs, func(j *find.Trace) bool {
		in := inputs[j.Path]
		if in == nil || !in.found || !j.Foreign && !j.Empty {
			return false
		}
		namedAlike := names[logname.Unnumbered(j.Path)] && !j.Empty
		neighbour := folders[filepath.Dir(j.Path)] && in.member.Path == "" && !(j.Undated && isOtherKind(j.Path, extensions))
		if namedAlike || neighbour {
			return false
		}
		b.skip(j.Path, nil)
		return true
	})
	b.skipped = slices.DeleteFunc(b.skipped, func(s skipped) bool {
		if s.why == nil || !names[logname.Unnumbered(s.path)] {
			return false
		}
		jobs = append(jobs, &find.Trace{Path: s.path, Err: decode.AsUnknown(fmt.Errorf("%s: it is named like the logs that are checked, but %w", s.path, s.why))})
		return true
	})
	return jobs
}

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
		b.note(skippedBecause(n) + strings.Join(paths, ", "))
	default:
		b.note(fmt.Sprintf("skipped %s files that are not logs of a known system, such as %s (-v lists them)", humanize.Comma(int64(n)), paths[0]))
	}
}

func skippedBecause(files int) string {
	if files == 1 {
		return "skipped, because it is not a log: "
	}
	return "skipped, because they are not logs: "
}

// withoutNonLogs drops our own reports, and the binary files of folders, if there are logs beside them. They may have some
// words that an adapter knows. A binary file that is named like a log is a damaged one, and stays.
func (b *Batch) withoutNonLogs(files []*input) []*input {
	names := map[string]bool{}
	for _, in := range files {
		if f := b.look(in.file()); f.Recognised() && !f.IsReport && !f.Binary {
			names[logname.Unnumbered(logname.Timeless(in.Path))] = true
		}
	}
	if len(names) == 0 {
		return files
	}
	return slices.DeleteFunc(slices.Clone(files), func(in *input) bool {
		f := b.look(in.file())
		namedLikeLog := names[logname.Unnumbered(logname.Timeless(in.Path))] || strings.Contains(filepath.Base(in.Path), ".log")
		noLog := f.IsReport || f.Binary && in.found && !namedLikeLog
		if noLog {
			b.skip(in.Path, nil)
		}
		return noLog
	})
}

// withoutClients drops the logs of a system's clients from a folder or an archive that also has logs of servers. One that
// is named like the log of a server, or lies beside one, may be a quiet piece of that log, and stays.
func (b *Batch) withoutClients(files []*input) []*input {
	nameOf := func(in *input) string { return logname.Unnumbered(filepath.Base(logname.Timeless(in.Path))) }
	names, folders := map[string]bool{}, map[string]bool{}
	for _, in := range files {
		if f := b.look(in.file()); f.Recognised() && !f.Blank() && !f.BeginsAsClient() {
			names[nameOf(in)], folders[logname.Unnumbered(filepath.Dir(in.Path))] = true, true
		}
	}
	if len(names) == 0 {
		return files
	}
	return slices.DeleteFunc(slices.Clone(files), func(in *input) bool {
		mayBeServer := names[nameOf(in)] || folders[logname.Unnumbered(filepath.Dir(in.Path))] || b.options.Servers[in.Name] != ""
		if !in.found || mayBeServer || !b.look(in.file()).IsOfClient() {
			return false
		}
		b.skip(in.Path, nil)
		return true
	})
}

// isOtherKind reports whether a file has none of the extensions of the recognised logs, and is not called a log.
// raftlog.db is a database, although its name has that word.
func isOtherKind(path string, extensions map[string]bool) bool {
	name := logname.Base(path)
	calledLog := strings.Contains(name, "log") && filepath.Ext(name) != ".db"
	return !extensions[filepath.Ext(name)] && !calledLog
}

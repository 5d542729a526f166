package find

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// skipped is a file of a folder or an archive that is not checked.
type skipped struct {
	path string
	why  error // nil if it cannot be the log of a server
}

var errFolderLink = errors.New("it is a link to a directory, which is followed only as an argument")

// Skip notes that a file is not checked. why is nil if it cannot be the log of a server. Otherwise the file keeps logs that
// are named like it from passing.
func (s *Search) Skip(path string, why error) { s.skipped = append(s.skipped, skipped{path, why}) }

// Unskip offers each file that was skipped only because no adapter recognises it, and forgets those that are taken.
func (s *Search) Unskip(take func(path string) bool) {
	s.skipped = slices.DeleteFunc(s.skipped, func(skip skipped) bool { return skip.why == errUnrecognised && take(skip.path) })
}

// Skipped returns the paths of the files that are not checked.
func (s *Search) Skipped() (paths []string) {
	for _, skip := range s.skipped {
		paths = append(paths, skip.path)
	}
	return paths
}

func isFolderLink(path string) bool {
	link, err := os.Lstat(path)
	if err != nil || link.Mode()&os.ModeSymlink == 0 {
		return false
	}
	target, err := os.Stat(path)
	return err == nil && target.IsDir()
}

// skipUnrecognised drops the traces of the files in a folder or archive that are empty or that no adapter recognises, since a
// bundle has hundreds. One that may be the log of another server keeps or gets a trace, and so keeps the run from
// passing: it is named like a recognised log, or lies in the same folder. The folder does not count in an archive, nor for a
// file that is written unlike the logs, nor for one that has no times and another extension. An empty file is never a
// trace beside others: if it is the log of a silent member, the roster has counted it.
func (s *Search) skipUnrecognised(traces []*Trace, files []Input) []*Trace {
	inputs := map[string]Input{}
	for _, in := range files {
		inputs[in.Path] = in
	}
	names, folders, extensions := map[string]bool{}, map[string]bool{}, map[string]bool{}
	var ofServers layouts
	for _, t := range traces {
		for _, path := range t.LogPaths() {
			if in, ok := inputs[path]; ok {
				ofServers |= s.file(in.File).layouts
			}
			names[logname.Unnumbered(path)], folders[filepath.Dir(path)] = true, true
			extensions[filepath.Ext(logname.Base(path))] = true
		}
	}
	if len(names) == 0 {
		return joinSilent(oneAnswer(traces, inputs), inputs)
	}
	for folder := range folders {
		names[logname.Unnumbered(folder)] = true
	}
	crowded := crowdedFolders(traces)
	traces = slices.DeleteFunc(traces, func(t *Trace) bool {
		in := inputs[t.Path]
		if !in.Found || !t.unrecognised && !t.empty {
			return false
		}
		namedAlike := names[logname.Unnumbered(t.Path)]
		otherKind := t.undated && isOtherKind(t.Path, extensions) || s.file(in.File).layouts.unlike(ofServers)
		neighbour := folders[filepath.Dir(t.Path)] && !crowded[filepath.Dir(t.Path)] && !in.InArchive && !otherKind
		if !t.empty && (namedAlike || neighbour) {
			return false
		}
		s.Skip(t.Path, nil)
		return true
	})
	s.skipped = slices.DeleteFunc(s.skipped, func(skip skipped) bool {
		if skip.why == nil || !names[logname.Unnumbered(skip.path)] {
			return false
		}
		traces = append(traces, &Trace{Path: skip.path, Err: decode.AsUnknown(fmt.Errorf("%s: it is named like the logs that are checked, but %w", skip.path, skip.why))})
		return true
	})
	return traces
}

// oneAnswer replaces the traces of a bundle in which nothing is recognised by one that says what to bring. A few files keep their
// own answers, which show their errors and begin a mapping: they may be the logs of a system without an adapter.
// Empty files alone are left to [joinSilent]. Nothing in them is unread, so they must not keep other evidence from passing.
func oneAnswer(traces []*Trace, inputs map[string]Input) []*Trace {
	if !slices.ContainsFunc(traces, func(t *Trace) bool { return inputs[t.Path].Found && t.unrecognised && !t.empty }) {
		return traces
	}
	const few = 7
	var logs, others []string
	for _, t := range traces {
		switch in := inputs[t.Path]; {
		case !in.Found || !t.unrecognised && !t.empty:
		case t.undated || t.empty:
			others = append(others, t.Path)
		default:
			logs = append(logs, t.Path)
		}
	}
	if len(logs) > few || len(others) > few {
		logs, others = nil, slices.Concat(logs, others)
	}
	if len(others) < 2 || logs != nil {
		return traces
	}
	folder := cmp.Or(logname.CommonFolder(others), ".")
	err := fmt.Errorf("none of its %s is a log, a trace or a data directory that tracecheck reads; bring the log of each server. "+
		"`tracecheck adapters` lists the systems, and `tracecheck check %s` says more about one file", prose.Plural(len(others), "file"), advice.Log(others[0]))
	traces = slices.DeleteFunc(traces, func(t *Trace) bool { return slices.Contains(others, t.Path) })
	return append(traces, &Trace{Path: folder, Err: decode.AsUnknown(err)})
}

// joinSilent makes one trace of the empty logs in a folder that are named alike. A healthy cluster may write nothing for a long time.
func joinSilent(traces []*Trace, inputs map[string]Input) []*Trace {
	first := map[string]*Trace{}
	return slices.DeleteFunc(traces, func(t *Trace) bool {
		isSilent := t.empty && inputs[t.Path].Found && filepath.Ext(t.Path) == ".log"
		if !isSilent {
			return false
		}
		name := logname.Unnumbered(t.Path)
		first[name] = cmp.Or(first[name], t)
		first[name].Silent = append(first[name].Silent, t.Path)
		return first[name] != t
	})
}

// crowdedFolders returns the folders in which the recognised logs have one name, and many others have their own. That is
// the folder of one server with a log for each of its parts, and not that of a cluster.
func crowdedFolders(traces []*Trace) map[string]bool {
	const many = 5
	known, others := map[string]map[string]bool{}, map[string]map[string]bool{}
	add := func(to map[string]map[string]bool, path string) {
		folder := filepath.Dir(path)
		if to[folder] == nil {
			to[folder] = map[string]bool{}
		}
		to[folder][logname.Unnumbered(logname.Timeless(path))] = true
	}
	for _, t := range traces {
		for _, path := range t.LogPaths() {
			add(known, path)
		}
		if t.unrecognised {
			add(others, t.Path)
		}
	}
	crowded := map[string]bool{}
	for folder := range others {
		crowded[folder] = len(known[folder]) == 1 && len(others[folder]) >= many
	}
	return crowded
}

// withoutNonLogs drops our own reports, and the binary files of folders, if there are logs beside them. They may have some
// words that an adapter knows. A binary file that is named like a log is a damaged one, and stays. So does an archive, which may hold logs.
func (s *Search) withoutNonLogs(files []Input) []Input {
	names := map[string]bool{}
	for _, in := range files {
		if f := s.file(in.File); f.kind().Recognised() && !f.isReport && !f.binary {
			names[logname.Unnumbered(logname.Timeless(in.Path))] = true
		}
	}
	if len(names) == 0 {
		return files
	}
	return slices.DeleteFunc(slices.Clone(files), func(in Input) bool {
		f := s.file(in.File)
		namedLikeLog := names[logname.Unnumbered(logname.Timeless(in.Path))] || strings.Contains(filepath.Base(in.Path), ".log")
		noLog := f.isReport || f.binary && in.Found && !namedLikeLog && !f.packed
		if noLog {
			s.Skip(in.Path, nil)
		}
		return noLog
	})
}

// withoutClients drops the logs of a system's clients, if there are logs of servers too. A log that is named like that of a
// server may be a quiet piece of it, and stays. So does one that is written like the logs of the servers, if it lies beside
// one of them or is an argument itself. Neither counts for a log that says that it is a client agent's.
func (s *Search) withoutClients(files []Input) []Input {
	nameOf := func(in Input) string { return logname.Unnumbered(filepath.Base(logname.Timeless(in.Path))) }
	names, folders := map[string]bool{}, map[string]bool{}
	var ofServers layouts
	for _, in := range files {
		if f := s.file(in.File); f.kind().Recognised() && !f.blank && !f.beginsAsClient() {
			names[nameOf(in)], folders[logname.Unnumbered(filepath.Dir(in.Path))] = true, true
			ofServers |= f.layouts
		}
	}
	if len(names) == 0 {
		return files
	}
	return slices.DeleteFunc(slices.Clone(files), func(in Input) bool {
		f := s.file(in.File)
		near := !in.Found || folders[logname.Unnumbered(filepath.Dir(in.Path))]
		mayBeServer := names[nameOf(in)] || in.Server != "" || near && !f.layouts.unlike(ofServers)
		isAgent := f.ofAgent && in.Server == "" && (f.unrecognised || f.isOfClient())
		if !isAgent && (mayBeServer || !f.isOfClient()) {
			return false
		}
		s.Skip(in.Path, nil)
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

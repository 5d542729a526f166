package disks

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/etcddisk"
	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/survivors"
)

// A location is where a disk, a backup or a separate log of etcd lies. All are found before any is read, since a log and its data
// directory are read together.
type location struct {
	path   string  // as it can be opened
	format *format // nil for a separate log, and for a folder that has lost its data
	isLog  bool
	log    *location // the separate log of this data directory, or nil

	archive, unpacked string // the archive that it lies in, and the temporary folder with its files; usually empty

	id    string   // of its member, if the user has stated it
	notes []string // about what lies beside it
}

// shown replaces the temporary folder in a text by its archive.
func (p location) shown(text string) string {
	if p.unpacked == "" {
		return text
	}
	return strings.ReplaceAll(text, p.unpacked, p.archive)
}

// name is the path as the user knows it.
func (p location) name() string { return p.shown(p.path) }

// locationsIn returns the locations in or below some paths, each once.
func locationsIn(paths []string, find func(path string) ([]location, error), ids map[string]string) (all []location, err error) {
	seen := map[string]int{}
	for _, path := range paths {
		found, err := find(path)
		switch {
		case err != nil:
			return nil, err
		case len(found) == 0 && !isWiped(path):
			return nil, nothingIn(path)
		case len(found) == 0:
			found = []location{{path: path}}
		case len(found) > 1 && ids[path] != "":
			return nil, fmt.Errorf("%s has %d disks, and only one can have the id %s", path, len(found), ids[path])
		}
		for _, p := range found {
			whole, _ := filepath.Abs(p.path) // without a working folder, no relative path was found
			if _, known := seen[whole]; !known {
				seen[whole], all = len(all), append(all, p)
			}
			if id := ids[path]; id != "" {
				all[seen[whole]].id = id
			}
		}
	}
	return all, nil
}

// maxDepth limits the search. /backup/n1/var/lib/etcd is at depth 4 below /backup.
const maxDepth = 6

// isDeepest reports whether the search ends at a folder.
func isDeepest(path, top string) bool {
	return strings.Count(strings.TrimPrefix(path, top), string(filepath.Separator)) == maxDepth
}

// below finds the locations in or below a path.
func below(top string) (found []location, err error) {
	if top, err = filepath.EvalSymlinks(top); err != nil {
		return nil, err
	}
	err = filepath.WalkDir(top, func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		here := locationsAt(path)
		found = append(found, here...)
		if e.IsDir() && (len(here) > 0 || isDeepest(path, top)) {
			return fs.SkipDir
		}
		return nil
	})
	return found, err
}

// locationsAt returns the location that a path is, if any. A data directory of etcd may have its separate log in it too.
func locationsAt(path string) []location {
	if etcddisk.IsLog(path) {
		return []location{{path: path, isLog: true}}
	}
	at := slices.IndexFunc(formats, func(f format) bool { return f.is(path) })
	switch {
	case at < 0 && exists(path, "raft", "peers.info"): // Consul or Nomad has run here
		return []location{{path: path, notes: []string{"its directory \"raft\" has neither a log nor a snapshot"}}}
	case at < 0 || onlyHoldsLog(path):
		return nil
	}
	here := []location{{path: path, format: &formats[at]}}
	if lacksLog(path) {
		folders, _ := os.ReadDir(path) // it has just been listed
		for _, folder := range folders {
			if log := filepath.Join(path, folder.Name()); etcddisk.IsLog(log) {
				here = append(here, location{path: log, isLog: true})
			}
		}
	}
	return here
}

// disk reads the location.
func (p location) disk(progress Progress) (d *survivors.Disk, err error) {
	switch {
	case p.log != nil:
		d, err = etcddisk.ReadWithLog(p.path, p.log.path, progress)
	case p.isLog:
		d, err = etcddisk.ReadWithLog(p.path, p.path, progress)
	case p.format == nil:
		d = &survivors.Disk{Path: p.path}
	default:
		d, err = p.format.read(p.path, progress)
	}
	switch {
	case err != nil && p.unpacked != "":
		return nil, errors.New(p.shown(err.Error()))
	case err != nil:
		return nil, err
	}
	d.Archive, d.Path, d.DataPath = p.archive, p.shown(d.Path), p.shown(d.DataPath)
	for i := range d.Damage {
		d.Damage[i].What = p.shown(d.Damage[i].What)
	}
	for i := range d.Notes {
		d.Notes[i] = p.shown(d.Notes[i])
	}
	d.Notes = append(d.Notes, p.notes...)
	return d, p.addStatements(d)
}

// addStatements adds to a disk what the command line says of it, and how to say that again.
func (p location) addStatements(d *survivors.Disk) error {
	d.Arguments = []string{advice.Path(p.name())}
	if p.id != "" {
		if d.Member != "" && d.Member != p.id {
			return fmt.Errorf("%s has the id %s, and not %s", p.name(), d.Member, p.id)
		}
		d.Member, d.Arguments = p.id, []string{"--node", p.id + "=" + p.name()}
	}
	if p.log != nil {
		d.Arguments = append(d.Arguments, advice.Path(p.log.name()))
		d.Notes = append(d.Notes, "its write-ahead log is read from "+p.log.name())
	}
	return nil
}

package saved

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/checkpoint"
	"github.com/tracecheck/tracecheck/checkpoint/freeze"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
)

// Files is what --state saves for followed files: the state of each trace, the position in each file, and the findings
// that were printed. Each file has a folder of its own, and so has each cluster.
type Files struct {
	Folder   string
	Settings Settings
	Warn     func(text string) // tells what went wrong

	Damaged bool // a state could not be read or saved

	files    map[string]*file // by absolute path
	clusters map[string]*file // by id
}

// file is the store of one followed file.
type file struct {
	name   string // in messages
	folder string
	store  *checkpoint.Partition
	states *freeze.Plan

	failures Failures
}

// fileKey is the only key of the partition as which a file is stored.
const fileKey = "file"

// Store returns the hooks through which a check loads and saves its states.
func (fs *Files) Store() *check.Store {
	fs.files = map[string]*file{}
	fs.clusters = map[string]*file{}
	return &check.Store{Load: fs.load, Save: fs.save, Clusters: fs.listClusters, LoadCluster: fs.loadCluster, SaveCluster: fs.saveCluster}
}

// folderOf returns the name of a file's folder. The digest is there because several folders may have a file of this name.
func folderOf(path string) string {
	sum := sha256.Sum256([]byte(absolute(path)))
	return fmt.Sprintf("%s-%x", filepath.Base(path), sum[:4])
}

func (fs *Files) open(name, folder string, given *check.Choice) (*file, error) {
	f := &file{name: name, folder: filepath.Join(fs.Folder, folder)}
	f.failures.Warn = func(text string) {
		fs.Warn(name + ": " + text)
		fs.Damaged = true
	}
	store, err := checkpoint.NewFolder(f.folder)
	isFirst := len(fs.files)+len(fs.clusters) == 0
	if err != nil && isFirst && !IsDiskFull(err) { // the path is wrong. Any other failure shows at the next save
		return nil, fmt.Errorf("--state: %w", err)
	}
	var form checkpoint.Form
	if f.states, form, err = fs.Settings.Form(given); err == nil {
		f.store, err = checkpoint.Open(context.Background(), store, 0, form) // even after a signal: the verdict needs it
	}
	if err != nil {
		return nil, fmt.Errorf("--state: %w", err)
	}
	return f, nil
}

func (fs *Files) load(path string, given *check.Choice) (*check.State, error) {
	f, err := fs.open(path, folderOf(path), given)
	if err != nil {
		return nil, err
	}
	fs.files[absolute(path)] = f
	return fs.thaw(f), nil
}

// clusterFolder begins the name of a cluster's folder. That of a file always has a dash.
const clusterFolder = "cluster."

func (fs *Files) listClusters() (ids []string) {
	entries, _ := os.ReadDir(fs.Folder) // the first run has no folder yet, and loading a file reports other errors
	for _, e := range entries {
		if id, is := strings.CutPrefix(e.Name(), clusterFolder); is && !strings.Contains(id, "-") {
			ids = append(ids, id)
		}
	}
	return ids
}

func (fs *Files) loadCluster(id string, given *check.Choice) (*check.State, error) {
	f, err := fs.open("cluster "+id, clusterFolder+id, given)
	if err != nil {
		return nil, err
	}
	known := fs.clusters[id] != nil
	fs.clusters[id] = f
	if known { // it begins again, and the user knows why
		f.store.Next = 0
		return nil, nil
	}
	return fs.thaw(f), nil
}

func (fs *Files) saveCluster(id string, state *check.State) {
	if state != nil {
		fs.put(fs.clusters[id], state)
	} else if err := os.RemoveAll(fs.clusters[id].folder); err != nil { // its findings are stored with their files
		fs.Warn(fmt.Sprintf("--state: %v", err))
	}
}

// thaw returns the saved state, or nil if the check must start at the first line.
func (fs *Files) thaw(f *file) (state *check.State) {
	was, err := f.store.Get(fileKey)
	if was != nil && err == nil {
		var thawed any
		thawed, err = f.states.Thaw(was.Frozen)
		state, _ = thawed.(*check.State)
	}
	if err != nil {
		f.store.Lose(fileKey, err)
	}
	for _, err := range f.store.Damaged {
		fs.Warn(fmt.Sprintf("%s: skipped in %s: %v", f.name, f.folder, err))
	}
	switch {
	case state != nil:
		f.store.Release(fileKey)
		return state
	case f.store.Begun:
		fs.Warn(f.name + ": the saved state is damaged; starting again at line 1 of the current file")
		fs.Damaged = true
	case f.store.Unusable != nil:
		fs.Warn(fmt.Sprintf("%s: %v; starting again at line 1 of the current file", f.name, f.store.Unusable))
	}
	f.store.Next = 0
	return nil
}

func (fs *Files) save(path string, state *check.State) {
	fs.put(fs.files[absolute(path)], state)
}

// put saves a state. If the trace cannot be frozen at this line, the next call tries again.
func (fs *Files) put(f *file, state *check.State) {
	lines := state.Report.Lines.Read
	if lines == f.store.Next { // nothing new since the last save
		return
	}
	cannotFreeze := false
	err := f.store.SaveFrom(fileKey, lines, func(w io.Writer) error {
		err := f.states.FreezeTo(w, state)
		_, isOfDisk := errors.AsType[*os.PathError](err)
		cannotFreeze = err != nil && !isOfDisk
		return err
	})
	if err == nil {
		f.store.Next = lines
	}
	if !cannotFreeze {
		f.failures.Note(err)
	}
}

// ReportOnce prints a finding, unless an earlier run has.
func (fs *Files) ReportOnce(r *report.Report, f *report.Finding, print func(*report.Report, *report.Finding) error) error {
	in := cmp.Or(fs.files[absolute(f.Pos.Source)], fs.files[absolute(ingest.PieceOf(f.Pos.Source).Log)])
	if in == nil {
		return print(r, f)
	}
	return ReportOnce(in.store, &in.failures, string(f.Line), r, f, print) // line numbers restart with a new state, so the text counts too
}

// Earlier reports whether an earlier run has found a violation that the finished reports lack. It warns of each file
// that has one.
func (fs *Files) Earlier(reports []*report.Report) (found bool) {
	for _, path := range slices.Sorted(maps.Keys(fs.files)) {
		f := fs.files[path]
		stored := Violations{}
		stored.Read(f.store)
		all := slices.Concat(slices.Collect(maps.Values(stored))...)
		for _, r := range reports {
			here := slices.DeleteFunc(slices.Clone(r.Findings), func(x *report.Finding) bool {
				return absolute(x.Pos.Source) != path && absolute(ingest.PieceOf(x.Pos.Source).Log) != path
			})
			all = slices.DeleteFunc(all, func(v storedViolation) bool { return v.among(here) })
			if len(here) > 0 && r.ExitCode() == 1 {
				all = nil // the verdict says it already
			}
		}
		if len(all) > 0 {
			fs.Warn(fmt.Sprintf("%s: violation: an earlier run found one in lines that this summary does not cover. "+
				"See the findings in %s, and delete that directory to forget them", f.name, f.folder))
			found = true
		}
	}
	return found
}

// absolute returns one spelling for all paths of a file. Without a working directory, that is the path as it stands.
func absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		return full
	}
	return path
}

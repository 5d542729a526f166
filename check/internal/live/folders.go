package live

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/ingest"
)

// folders finds the files that appear in followed folders.
type folders struct {
	sources []Folder
	known   map[string]bool // every path that is followed, or never will be
	unsure  map[string]int  // the sizes of the short files that do not look like logs so far; they may when they grow
	files   []knownFile     // the followed files, whatever they are called by now
	looked  time.Duration
}

// knownFile identifies a file. Its inode alone does not, because a new file may get that of a deleted one.
type knownFile struct {
	info os.FileInfo
	head []byte
}

// lookEvery is how often a followed folder is listed.
const lookEvery = time.Second

// Folder is a folder whose new files are followed.
type Folder struct {
	Path   string
	Except []string // files and folders that the run writes itself
}

// newFolders watches those of some paths that are folders. files are the ones that are known already.
func newFolders(sources []Folder, files []string) *folders {
	fs := &folders{known: map[string]bool{}, unsure: map[string]int{}}
	for _, s := range sources {
		if info, err := os.Stat(s.Path); err == nil && info.IsDir() {
			fs.sources = append(fs.sources, s)
		}
	}
	for _, path := range files {
		fs.add(path)
	}
	return fs
}

// add reports whether a path is a new file, and not a known one under a new name.
func (fs *folders) add(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	fs.known[filepath.Clean(path)] = true
	head := firstBytes(path)
	if slices.ContainsFunc(fs.files, func(known knownFile) bool {
		return os.SameFile(known.info, info) && len(known.head) > 0 && bytes.HasPrefix(head, known.head)
	}) {
		return false
	}
	fs.files = append(fs.files, knownFile{info, head})
	return true
}

// firstBytes returns enough of a file to tell it from others, or what can be read.
func firstBytes(path string) []byte {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	head := make([]byte, 1<<10)
	n, _ := io.ReadFull(file, head) // it may be shorter
	return head[:n]
}

// Excepts reports whether a path is one that the run writes itself.
func (f Folder) Excepts(path string) bool {
	return slices.ContainsFunc(f.Except, func(own string) bool {
		rel, err := filepath.Rel(absolute(own), absolute(path))
		return err == nil && filepath.IsLocal(rel)
	})
}

// appeared returns the new logs. A rotated piece of a followed file is none, because the file's tail reads it.
func (fs *folders) appeared(now time.Duration, judge decode.Judge) (inputs []*Input) {
	if now-fs.looked < lookEvery {
		return nil
	}
	fs.looked = now
	for _, s := range fs.sources {
		seen := func(path string) bool { return fs.known[filepath.Clean(path)] || s.Excepts(path) }
		paths, _ := ingest.Expand([]string{s.Path}, find.IsPartition, seen) // the next look may have more luck
		for _, path := range paths {
			head, err := pipe.HeadOf(path)
			if err != nil || len(head) == fs.unsure[path] || fs.known[renamedFrom(path)] {
				continue
			}
			isLog := !pipe.Compressed(head) && pipe.HasLines(head, judge) && find.MayBeLog(path)
			if !isLog && len(head) < pipe.HeadSize && !pipe.Compressed(head) {
				fs.unsure[path] = len(head)
				continue
			}
			delete(fs.unsure, path)
			if fs.add(path) && isLog {
				inputs = append(inputs, &Input{Name: path, Path: path, Live: true, Folder: s.Path})
			}
		}
	}
	return inputs
}

// joinPieces gives each followed file the pieces that were rotated from it, which are read before it.
func joinPieces(inputs []*Input) []*Input {
	byPath := map[string]*Input{}
	byLog := map[string][]string{}
	for _, in := range inputs {
		if log := renamedFrom(in.Path); in.Pipe == nil {
			byPath[in.Path] = in
			byLog[log] = append(byLog[log], in.Path)
		}
	}
	for _, paths := range byLog {
		for _, pieces := range ingest.Rotated(paths) {
			last := len(pieces) - 1
			if piece := ingest.PieceOf(pieces[last]); last > 0 && piece.Current() {
				byPath[pieces[last]].older = pieces[:last]
				inputs = slices.DeleteFunc(inputs, func(in *Input) bool { return slices.Contains(pieces[:last], in.Path) })
			}
		}
	}
	return inputs
}

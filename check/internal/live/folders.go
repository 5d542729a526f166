package live

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/check/internal/pipe"
	"github.com/tracecheck/tracecheck/ingest"
)

// folders finds the files that appear in followed folders.
type folders struct {
	sources []Folder
	known   map[string]bool     // every path that has been decided on
	unsure  map[string]sighting // the new files that have not
	files   []knownFile         // the known files, whatever they are called by now
	looked  time.Duration
}

// sighting is how a new file looked last.
type sighting struct {
	size  int64
	looks int  // how often it was seen
	noLog bool // at this size
}

// knownFile identifies a file. Its inode alone does not, because a new file may get that of a deleted one.
type knownFile struct {
	path string // where it was found
	info os.FileInfo
	head []byte
}

// identify returns false unless there is a regular file at a path.
func identify(path string) (knownFile, bool) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return knownFile{}, false
	}
	return knownFile{path, info, ingest.HeadOf(path)}, true
}

// became reports whether a file is the same as a later one.
func (f knownFile) became(later knownFile) bool {
	return os.SameFile(f.info, later.info) && len(f.head) > 0 && bytes.HasPrefix(later.head, f.head)
}

// isPieceOf reports whether a file has the text that a log began with, now or before a rotation. A short head may be the
// banner of any server, so it counts only under the same name.
func (f knownFile) isPieceOf(log string, head []byte) bool {
	const distinctive = 256
	n := min(len(f.head), len(head))
	sameName := filepath.Base(renamedFrom(f.path)) == filepath.Base(renamedFrom(log))
	return n > 0 && bytes.Equal(f.head[:n], head[:n]) && (sameName || n >= distinctive)
}

const (
	// lookEvery is how often a followed folder is listed.
	lookEvery = time.Second
	// mostLooks is for how many looks a file that can be read only once may go on growing, before it is read as it is.
	mostLooks = 10
)

// Folder is a folder whose new files are followed.
type Folder struct {
	Path   string
	Except []string // files and folders that the run writes itself
}

// newFolders watches those of some paths that are folders. files are the ones that are known already.
func newFolders(sources []Folder, files []string) *folders {
	fs := &folders{known: map[string]bool{}, unsure: map[string]sighting{}}
	for _, s := range sources {
		if info, err := os.Stat(s.Path); err == nil && info.IsDir() {
			fs.sources = append(fs.sources, s)
		}
	}
	for _, path := range files {
		if file, ok := identify(path); ok {
			fs.add(file)
		}
	}
	return fs
}

// add reports whether a file is new, and not a known one under a new name.
func (fs *folders) add(file knownFile) bool {
	fs.known[filepath.Clean(file.path)] = true
	delete(fs.unsure, file.path)
	if slices.ContainsFunc(fs.files, func(known knownFile) bool { return known.became(file) }) {
		return false
	}
	fs.files = append(fs.files, file)
	return true
}

// Excepts reports whether a path is one that the run writes itself.
func (f Folder) Excepts(path string) bool {
	return slices.ContainsFunc(f.Except, func(own string) bool {
		rel, err := filepath.Rel(logname.Absolute(own), logname.Absolute(path))
		return err == nil && filepath.IsLocal(rel)
	})
}

// appeared returns the new logs. feeds are those that are read already.
func (fs *folders) appeared(now time.Duration, judge decode.Recogniser, feeds []*feed) (inputs []*Input) {
	if now-fs.looked < lookEvery {
		return nil
	}
	fs.looked = now
	for _, s := range fs.sources {
		seen := func(path string) bool { return fs.known[filepath.Clean(path)] || s.Excepts(path) }
		paths, _ := ingest.Expand([]string{s.Path}, find.IsPartition, seen) // the next look may have more luck
		for _, path := range paths {
			if in := fs.look(path, judge, feeds); in != nil {
				in.Folder = s.Path
				inputs = append(inputs, in)
			}
		}
	}
	return inputs
}

// look returns the input for a new file. It returns nil if the file is no log, has nothing new, or is to be looked at again.
//
// Only a plain file of lines is followed, and only if no rotation will put another file in its place. Other logs are
// taken once they have stopped growing.
func (fs *folders) look(path string, judge decode.Recogniser, feeds []*feed) *Input {
	file, ok := identify(path)
	last := fs.unsure[path]
	if !ok || last.noLog && file.info.Size() == last.size {
		return nil
	}
	head, err := pipe.HeadOf(path)
	if err != nil || len(head) == 0 {
		return nil
	}
	in := &Input{Name: path, Path: path, Whole: !pipe.HasLines(head, judge)}
	in.Live = !in.Whole && !pipe.Compressed(head) && !fs.known[renamedFrom(path)]
	if !in.Live && fs.hasRead(file, feeds) {
		fs.add(file)
		return nil
	}
	now := sighting{size: file.info.Size(), looks: last.looks + 1}
	grows := now.size != last.size && now.looks <= mostLooks
	if !in.Live && (grows || slices.ContainsFunc(feeds, func(f *feed) bool { return f.mayReach(path) })) {
		fs.unsure[path] = now
		return nil
	}
	now.noLog = !find.MayBeLog(path) || !in.Live && adapterOf(path, judge) == ""
	if now.noLog && len(head) < pipe.HeadSize { // it may turn out to be one when it grows
		fs.unsure[path] = now
		return nil
	}
	if isNew := fs.add(file); !isNew || now.noLog {
		return nil
	}
	return in
}

// hasRead reports whether a rotated or compressed file is one that was read under another name.
func (fs *folders) hasRead(file knownFile, feeds []*feed) bool {
	for _, f := range feeds {
		if f.tail != nil && slices.ContainsFunc(f.tail.Heads(), func(head []byte) bool { return file.isPieceOf(f.Path, head) }) {
			return true
		}
	}
	return slices.ContainsFunc(fs.files, func(known knownFile) bool { return file.isPieceOf(known.path, known.head) })
}

// mayReach reports whether a feed is behind, and may yet come to a file that was rotated from its own.
func (f *feed) mayReach(piece string) bool {
	return filepath.Clean(f.Path) == renamedFrom(piece) && f.hasUnread()
}

// adapterOf names the adapter that would read a finished file, or returns "".
func adapterOf(path string, judge decode.Recogniser) string {
	traces, _, _ := find.Paths([]string{path}, &find.Options{Adapter: judge.Given, Fields: judge.Fields}) // only named servers make it fail
	for _, t := range traces {
		if name := t.AdapterName(); name != "" {
			return name
		}
	}
	return ""
}

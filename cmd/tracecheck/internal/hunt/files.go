package hunt

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
)

// Files are the paths of what a hunt has written.
type Files struct {
	Trace   string // every message between servers
	History string // what the clients were told
	Log     string // the faults
	Script  string // exists only after a finding on the virtual clock
}

func filesIn(folder string) Files {
	in := func(name string) string { return filepath.Join(folder, name) }
	return Files{in("trace.ndjson"), in("history.ndjson"), in("faults.txt"), in("script.json")}
}

// addUnfinished adds to a closed trace why it must not pass.
func (f Files) addUnfinished(why string) error {
	file, err := os.OpenFile(f.Trace, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.Write(unfinished(why))
	return cmp.Or(err, file.Close())
}

// removeRun removes the files of a run. The user's reports in that folder stay.
func removeRun(folder string) error {
	f := filesIn(folder)
	old := []string{f.Trace, f.History, f.Log}
	for _, name := range script.Names(script.MaxNodes) {
		path := filepath.Join(folder, name)
		old = append(old, path, path+".stderr", path+".stderr.old")
	}
	for _, path := range old {
		if err := os.RemoveAll(path); err != nil {
			return err
		}
	}
	return nil
}

// replaceFiles puts the files of one run in the place of another's.
func replaceFiles(folder, from string) error {
	if err := removeRun(folder); err != nil {
		return err
	}
	_ = filepath.WalkDir(from, func(path string, e fs.DirEntry, err error) error { // the copy reports what cannot be read
		if err == nil && e.Type()&(fs.ModeSocket|fs.ModeNamedPipe) != 0 {
			return os.Remove(path)
		}
		return err
	})
	return os.CopyFS(folder, os.DirFS(from))
}

// Evidence returns the files that the check reads.
func (f Files) Evidence() []string {
	if info, err := os.Stat(f.History); err == nil && info.Size() == 0 { // the hunt has ended before the first client
		return []string{f.Trace}
	}
	return []string{f.Trace, f.History}
}

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// outFile is a report file. It has a temporary name until it is complete, so readers never see half a
// report, and the old report stays until then.
type outFile struct {
	*os.File
	path string // its final name; empty if it is written in place
}

// growth is how a report comes into being.
type growth int

const (
	whole  growth = iota // at the end of the run
	grows                // it is read while it is written, in its place
	goesOn               // so too, and it begins with what a run before has written
)

// createOut creates the file of a report. One that goes to a device or a pipe is written in its place, too.
func createOut(path string, how growth) (*outFile, error) {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real // the link stays
	}
	info, err := os.Stat(path)
	there := err == nil
	if how == whole && (!there || info.Mode().IsRegular()) {
		file, err := os.OpenFile(fmt.Sprintf("%s.%d.part", path, os.Getpid()), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o666)
		if err == nil {
			if there {
				_ = file.Chmod(info.Mode().Perm()) // not every file system has modes
			}
			return &outFile{file, path}, nil
		}
		if !there || !errors.Is(err, fs.ErrPermission) {
			return nil, fmt.Errorf("%s: %w", path, errors.Unwrap(err)) // without the other name
		}
	} // else only the file itself may be written to, and not its folder
	flags := os.O_CREATE | os.O_WRONLY | os.O_TRUNC
	if how == goesOn {
		flags = os.O_CREATE | os.O_WRONLY | os.O_APPEND
	}
	file, err := os.OpenFile(path, flags, 0o666)
	return &outFile{file, ""}, err
}

// finish closes the report and gives it its final name.
func (f *outFile) finish() error {
	part, err := f.Name(), f.Close()
	if f.path == "" {
		return err
	}
	if err != nil {
		return errors.Join(err, os.Remove(part))
	}
	if os.Rename(part, f.path) == nil {
		return nil
	}
	text, err := os.ReadFile(part) // a file that is mounted by itself cannot be replaced
	if err == nil {
		err = os.WriteFile(f.path, text, 0o666)
	}
	return errors.Join(err, os.Remove(part))
}

// discard removes a report that was not finished.
func (f *outFile) discard() {
	if f.Close() == nil && f.path != "" { // else it is finished
		_ = os.Remove(f.Name())
	}
}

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

// writeMode says how a report file is written.
type writeMode int

const (
	atomically writeMode = iota // under a temporary name, then renamed
	inPlace                     // directly, so that it can be read meanwhile
	appending                   // directly, after the output of earlier runs
)

// createOut creates a report file. Devices and pipes are always written directly.
func createOut(path string, how writeMode) (*outFile, error) {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real // replace the target, not the link
	}
	info, err := os.Stat(path)
	there := err == nil
	if how == atomically && (!there || info.Mode().IsRegular()) {
		file, err := os.OpenFile(partOf(path), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o666)
		if err == nil {
			if there {
				_ = file.Chmod(info.Mode().Perm()) // not every file system has modes
			}
			return &outFile{file, path}, nil
		}
		if !there || !errors.Is(err, fs.ErrPermission) {
			return nil, fmt.Errorf("%s: %w", path, errors.Unwrap(err)) // hide the temporary name
		}
	} // the folder is read-only, but the file may be writable
	flags := os.O_CREATE | os.O_WRONLY | os.O_TRUNC
	if how == appending {
		flags = os.O_CREATE | os.O_WRONLY | os.O_APPEND
	}
	file, err := os.OpenFile(path, flags, 0o666)
	return &outFile{file, ""}, err
}

// partOf returns the temporary name of a report.
func partOf(path string) string { return fmt.Sprintf("%s.%d.part", path, os.Getpid()) }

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
	text, err := os.ReadFile(part) // a bind-mounted file cannot be replaced by renaming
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

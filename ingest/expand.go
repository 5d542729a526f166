package ingest

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Expand turns command-line arguments into paths. A folder becomes its files, sorted by name and without hidden ones.
// "-" is standard input and may appear once. Links to folders are followed only as arguments. Missing paths are kept,
// so that they fail later without stopping the other checks.
//
// A folder for which whole is true stays one path. Entries for which aside is true are skipped.
func Expand(args []string, whole, aside func(path string) bool) ([]string, error) {
	var paths []string
	stdin := false
	for _, arg := range args {
		if arg == "-" {
			if stdin {
				return nil, fmt.Errorf("stdin is named twice")
			}
			stdin = true
			paths = append(paths, arg)
			continue
		}
		if info, err := os.Stat(arg); err != nil || !info.IsDir() || whole(arg) {
			paths = append(paths, arg)
			continue
		}
		files, left, err := filesOf(arg, whole, aside)
		switch {
		case err != nil:
			return nil, err
		case len(files) == 0 && left:
			files = []string{arg} // opening it reports the problem
		case len(files) == 0:
			return nil, fmt.Errorf("%s: the directory holds no files", arg)
		}
		paths = append(paths, files...)
	}
	return paths, nil
}

// filesOf lists the inputs in a folder. left reports whether any were skipped.
func filesOf(dir string, whole, aside func(string) bool) (files []string, left bool, err error) {
	root := dir + string(filepath.Separator) // a link to a folder is that folder
	err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if os.IsNotExist(err) { // a running server has removed this folder since its parent was listed
			return nil
		}
		if err != nil {
			return err
		}
		if path != root && strings.HasPrefix(d.Name(), ".") {
			if d.IsDir() {
				return filepath.SkipDir
			}
			return nil
		}
		if d.IsDir() && path != root {
			switch {
			case whole(path):
				files = append(files, path)
				return filepath.SkipDir
			case aside(path):
				left = true
				return filepath.SkipDir
			}
		}
		if !d.IsDir() && aside(path) {
			left = true
			return nil
		}
		if d.Type().IsRegular() || isFileLink(path, d) {
			files = append(files, path)
		}
		return nil
	})
	return files, left, err
}

// isFileLink reports whether path is a link to a file, or a broken link.
func isFileLink(path string, d fs.DirEntry) bool {
	if d.Type()&fs.ModeSymlink == 0 {
		return false
	}
	info, err := os.Stat(path)
	return err != nil || info.Mode().IsRegular()
}

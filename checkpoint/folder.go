package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// Folder is a [Store] of files: a folder for each partition, in which a record is the
// file of its name. Processes on several machines may share one.
type Folder struct{ root string }

// NewFolder returns a store in a folder, which is made if it is not there. If that fails, the store comes with the error,
// and each Put tries again.
func NewFolder(root string) (*Folder, error) {
	return &Folder{root}, os.MkdirAll(root, 0o755)
}

func (f *Folder) of(partition int) string {
	return filepath.Join(f.root, fmt.Sprintf("partition-%d", partition))
}

func (f *Folder) path(partition int, name string) string {
	return filepath.Join(f.of(partition), filepath.FromSlash(name))
}

// unfinished ends the names of files that are being written.
const unfinished = ".part"

// removeUnfinished removes the temporary files that a killed process has left. Those that cannot be removed only take space.
func (f *Folder) removeUnfinished(partition int) {
	_ = filepath.WalkDir(f.of(partition), func(path string, _ fs.DirEntry, _ error) error {
		number, isUnfinished := strings.CutSuffix(filepath.Base(path), unfinished)
		if isUnfinished && strings.Trim(number, "0123456789") == "" { // as os.CreateTemp names them
			os.Remove(path)
		}
		return nil
	})
}

// All implements [Store].
func (f *Folder) All(ctx context.Context, partition int) (records []Record, err error) {
	for {
		records, whole, err := f.look(partition)
		if whole || err != nil || ctx.Err() != nil {
			return records, errors.Join(err, ctx.Err())
		}
	}
}

// look reads all files in the order of their names. Whole is false if one was removed meanwhile, because
// its replacement may have been missed.
func (f *Folder) look(partition int) (records []Record, whole bool, err error) {
	root := f.of(partition)
	whole = true
	err = filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) && path == root {
			return nil // nothing yet
		}
		if err != nil && path != root {
			return fs.SkipDir // a folder that is not ours
		}
		if err != nil || e.IsDir() || strings.HasSuffix(path, unfinished) {
			return err
		}
		value, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			whole = false
			return nil
		}
		name, _ := filepath.Rel(root, path) // an unreadable file has no value, so it counts as damaged
		records = append(records, Record{filepath.ToSlash(name), value})
		return nil
	})
	return records, whole, err
}

// writers is how many files are written at a time: each waits for the disk.
const writers = 16

// Put implements [Store]. Each file is synced before it gets its name.
func (f *Folder) Put(_ context.Context, partition int, records []Record) error {
	folders := map[string]bool{}
	for _, r := range records {
		folders[filepath.Dir(f.path(partition, r.Name))] = true
	}
	for folder := range folders {
		if err := os.MkdirAll(folder, 0o755); err != nil {
			return err
		}
	}
	errs := make([]error, len(records))
	var all sync.WaitGroup
	turn := make(chan struct{}, writers)
	for i, r := range records {
		turn <- struct{}{}
		all.Go(func() {
			errs[i] = put(f.path(partition, r.Name), r.writeValue)
			<-turn
		})
	}
	all.Wait()
	for folder := range folders {
		errs = append(errs, settle(folder))
	}
	return errors.Join(errs...)
}

// putFrom is [Folder.Put] for one record, whose value comes from write. If write fails, nothing is saved.
func (f *Folder) putFrom(partition int, name string, write func(io.Writer) error) error {
	path := f.path(partition, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := put(path, write); err != nil {
		return err
	}
	return settle(filepath.Dir(path))
}

func (r Record) writeValue(w io.Writer) error {
	_, err := w.Write(r.Value)
	return err
}

// put writes one record. A process that starts meanwhile removes the temporary file, so that is worth a second try.
func put(path string, write func(io.Writer) error) error {
	err := writeAndRename(path, write)
	if errors.Is(err, fs.ErrNotExist) {
		err = writeAndRename(path, write)
	}
	return err
}

// writeAndRename writes a temporary file and renames it, so that a reader never sees half a record.
func writeAndRename(path string, write func(io.Writer) error) (err error) {
	file, err := os.CreateTemp(filepath.Dir(path), "*"+unfinished)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			os.Remove(file.Name())
		}
	}()
	err = write(file)
	if err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return err
	}
	return os.Rename(file.Name(), path)
}

// settle syncs a folder, so that its renames survive a power failure.
func settle(folder string) error {
	d, err := os.Open(folder)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// Has implements [Store].
func (f *Folder) Has(_ context.Context, partition int, name string) (bool, error) {
	_, err := os.Stat(f.path(partition, name))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// Remove implements [Store].
func (f *Folder) Remove(_ context.Context, partition int, names []string) error {
	for _, name := range names {
		if err := os.Remove(f.path(partition, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Close implements [Store].
func (f *Folder) Close() error { return nil }

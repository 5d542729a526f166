package disks

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/hashicorpdisk"
	"github.com/tracecheck/tracecheck/survivors"
)

// Unpacker reads disks that may lie in archives. It unpacks those into temporary folders, which the disks need until they
// are compared. The zero value is ready to use.
type Unpacker struct {
	mu      sync.Mutex
	folders []string
}

// Read is [ReadWithProgress] for paths that may be archives too. The archives in a folder count only if it has no data
// directory, since they are otherwise most likely older copies.
func (u *Unpacker) Read(paths []string, progress Progress) ([]*survivors.Disk, error) {
	return read(paths, func(path string) ([]*survivors.Disk, error) {
		if isArchive(path) {
			return u.named(path, progress)
		}
		found, err := below(path, progress)
		if err != nil || slices.ContainsFunc(found, func(d *survivors.Disk) bool { return !d.Backup }) {
			return found, err
		}
		for _, archive := range archivesBelow(path) {
			more, _, err := u.unpack(archive, progress)
			if err != nil {
				return nil, err
			}
			found = append(found, more...)
		}
		return found, nil
	})
}

// Close deletes what was unpacked. Another goroutine may call it at any time.
func (u *Unpacker) Close() (err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, folder := range u.folders {
		err = errors.Join(err, removeWhileWritten(folder))
	}
	return err
}

// removeWhileWritten removes a folder into which an archive may still be unpacked. That ends once the folder is gone.
func removeWhileWritten(folder string) (err error) {
	const tries = 100
	for range tries {
		if err = os.RemoveAll(folder); err == nil {
			break
		}
	}
	return err
}

// named reads an archive that is an argument. Like a folder, it may be that of a wiped member.
func (u *Unpacker) named(archive string, progress Progress) ([]*survivors.Disk, error) {
	found, wiped, err := u.unpack(archive, progress)
	switch {
	case err != nil || len(found) > 0:
		return found, err
	case wiped:
		return []*survivors.Disk{{Path: archive, Archive: archive}}, nil
	}
	return nil, fmt.Errorf("%s: the archive holds no data directory of etcd, hashicorp/raft or a Kafka controller", archive)
}

// unpack reads the disks in an archive, and gives them paths as if it were a folder.
func (u *Unpacker) unpack(archive string, progress Progress) (found []*survivors.Disk, wiped bool, err error) {
	folder, err := u.newFolder()
	if err != nil {
		return nil, false, err
	}
	a, err := ingest.OpenArchive(archive)
	if err == nil {
		err = a.Extract(folder)
	}
	if err = errors.Join(err, a.Close()); err != nil {
		return nil, false, fmt.Errorf("%s: %w", archive, err) // a disk that is cut short would look like one that is behind
	}
	inArchive := strings.NewReplacer(folder, filepath.Clean(archive)).Replace
	if found, err = below(folder, progress); err != nil {
		return nil, false, errors.New(inArchive(err.Error()))
	}
	for _, d := range found {
		d.Archive, d.Path, d.DataPath = filepath.Clean(archive), inArchive(d.Path), inArchive(d.DataPath)
		for i := range d.Damage {
			d.Damage[i].What = inArchive(d.Damage[i].What)
		}
		for i := range d.Notes {
			d.Notes[i] = inArchive(d.Notes[i])
		}
	}
	// tar stores a link to a data directory without the directory, and that says nothing about the disk.
	return found, len(a.Links) == 0 && isWiped(folder), nil
}

// newFolder makes a temporary folder, and returns it as [below] spells it.
func (u *Unpacker) newFolder() (string, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	folder, err := os.MkdirTemp("", "tracecheck")
	if err != nil {
		return "", err
	}
	u.folders = append(u.folders, folder)
	return filepath.EvalSymlinks(folder)
}

// isArchive reports whether a path is a tar or a zip. A backup of Consul, Nomad or Vault is a tar too, and does not count.
func isArchive(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || hashicorpdisk.IsBackup(path) {
		return false
	}
	src, err := ingest.File{Path: path}.Open(0)
	if err != nil {
		return false
	}
	defer src.Close()
	return src.IsArchive()
}

// archivesBelow lists the archives in a folder that [below] has read without an error.
func archivesBelow(top string) (archives []string) {
	top = filepath.Clean(top)
	_ = filepath.WalkDir(top+string(filepath.Separator), func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && isDeepest(path, top):
			return fs.SkipDir
		case isArchive(path):
			archives = append(archives, path)
		}
		return nil
	})
	return archives
}

// stem returns the name of an archive without its extensions: n1 for n1.tar.gz.
func stem(name string) string {
	return strings.TrimSuffix(strings.TrimSuffix(name, filepath.Ext(name)), ".tar")
}

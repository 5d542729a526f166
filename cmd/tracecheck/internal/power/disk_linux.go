//go:build amd64 || arm64

package power

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// Disk knows what one process and its children have synced in their folder.
type Disk struct {
	folder   string // absolute, and without symbolic links
	group    int    // of the processes
	listener *listener

	mu sync.Mutex
	fuse
	images map[uint64]*image // by inode, so that they follow a rename; nil after Close
}

// image is a file as it was last synced.
type image struct {
	content
	file     *os.File // is kept open, so that no other file gets its inode
	shortest int      // the least size that the file has had since
}

// maxFile is the most data that is copied of one file.
const maxFile = 256 << 20

// Available says why no process can lose power here, or returns nil.
func Available() error {
	if _, err := os.Stat("/proc/self/fd"); err != nil {
		return errors.New("it needs /proc")
	}
	l, err := listen(func() error { return nil })
	if err == nil {
		l.close()
	}
	return err
}

// Start starts a command that has a folder and a process group of its own. What the folder holds counts as synced. The cut
// may be nil.
func Start(cmd *exec.Cmd, cut *Cut) (*Disk, error) {
	folder, err := filepath.Abs(cmd.Dir)
	if err == nil {
		folder, err = filepath.EvalSymlinks(folder)
	}
	if err != nil {
		return nil, err
	}
	d := &Disk{folder: folder, images: map[uint64]*image{}}
	d.report.Operations = map[string]int{}
	d.Arm(cut)
	d.eachFile(d.keep)
	if d.listener, err = listen(cmd.Start); err != nil {
		d.release()
		return nil, err
	}
	d.group = cmd.Process.Pid
	go d.listener.serve(d.decide)
	return d, nil
}

// Arm lets the power fail at a file operation, or with nil at none.
func (d *Disk) Arm(cut *Cut) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.cut, d.reached = nil, false; cut != nil {
		d.cut = new(*cut)
	}
}

// Report returns what was seen so far.
func (d *Disk) Report() Report {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := d.report
	r.Operations = maps.Clone(r.Operations)
	return r
}

// Close is for a process that has ended.
func (d *Disk) Close() {
	d.listener.close()
	d.release()
}

func (d *Disk) release() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, kept := range d.images {
		kept.file.Close()
	}
	d.images = nil
}

// eachFile follows no symbolic link, so it stays within the folder.
func (d *Disk) eachFile(do func(path string)) {
	_ = filepath.WalkDir(d.folder, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			do(path)
		} else if errors.Is(err, fs.ErrPermission) {
			d.cannotFollow("has a directory that cannot be read")
		}
		return nil
	})
}

func (d *Disk) cannotFollow(why string) { d.report.Unfollowed = cmp.Or(d.report.Unfollowed, why) }

func statOf(info fs.FileInfo) *syscall.Stat_t { return info.Sys().(*syscall.Stat_t) }

// keep copies a file that is synced.
func (d *Disk) keep(path string) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	kept := d.images[statOf(info).Ino]
	if kept == nil {
		d.forgetDeleted()
		kept = &image{}
		if kept.file, err = os.Open(path); errors.Is(err, fs.ErrNotExist) {
			return // the process was killed meanwhile
		}
		d.images[statOf(info).Ino] = kept
	}
	if err == nil {
		kept.content, err = read(kept.file, int(info.Size()), kept.data)
		kept.shortest = kept.size
	}
	if err != nil {
		d.cannotFollow(fmt.Sprintf("has a file that cannot be copied (%v)", err))
	}
}

func (d *Disk) forgetDeleted() {
	for inode, kept := range d.images {
		if info, err := kept.file.Stat(); err == nil && statOf(info).Nlink == 0 {
			kept.file.Close()
			delete(d.images, inode)
		}
	}
}

// shorten notes that a file is truncated.
func (d *Disk) shorten(path string, size int) {
	if info, err := os.Stat(path); err == nil && size >= 0 {
		if kept := d.images[statOf(info).Ino]; kept != nil {
			kept.shortest = min(kept.shortest, size)
		}
	}
}

// read returns what a file holds, and may reuse a buffer for it.
func read(file *os.File, size int, buffer []byte) (content, error) {
	end := endOfData(file, size)
	if end > maxFile {
		return content{}, fmt.Errorf("it has more than %d MiB", maxFile>>20)
	}
	buffer = append(buffer[:0], make([]byte, end)...)
	if _, err := file.ReadAt(buffer, 0); err != nil && err != io.EOF {
		return content{}, err
	}
	return content{bytes.TrimRight(buffer, "\x00"), size}, nil
}

// endOfData returns where the hole at the end of a file begins. That saves reading the unused part of a preallocated log.
func endOfData(file *os.File, size int) int {
	const small = 64 << 10
	if size <= small {
		return size
	}
	_ = unix.Fadvise(int(file.Fd()), 0, 0, unix.FADV_RANDOM) // what is read ahead no longer counts as a hole
	for end := int64(0); ; {
		start, err := file.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) {
			return min(int(end), size)
		}
		if err == nil {
			end, err = file.Seek(start, unix.SEEK_HOLE)
		}
		if err != nil {
			return size
		}
	}
}

// Unsynced names the files that have changed since their last sync. To be quick, it compares large ones only by their size.
func (d *Disk) Unsynced() (names string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.eachFile(func(path string) {
		if info, err := os.Lstat(path); err == nil && !cmp.Or(d.images[statOf(info).Ino], &image{}).isCurrent(int(info.Size())) {
			names += number.ReplaceAllString(info.Name(), "#") + " "
		}
	})
	return names
}

func (i *image) isCurrent(size int) bool {
	if size != i.size || size == 0 || size > sector {
		return size == i.size
	}
	written, err := read(i.file, size, nil)
	return err != nil || written.equal(i.content)
}

// Lose takes from the files of a process that has ended what it has not synced, and says which file has lost what.
func (d *Disk) Lose(seed uint32) (losses []string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.report.Unfollowed != "" {
		return nil, nil
	}
	d.eachFile(func(path string) {
		lost, failed := d.loseIn(path, seed)
		if err = cmp.Or(err, failed); lost != "" {
			losses = append(losses, lost)
		}
	})
	return losses, err
}

func (d *Disk) loseIn(path string, seed uint32) (lost string, err error) {
	file, err := os.OpenFile(path, os.O_RDWR|unix.O_NOFOLLOW, 0)
	if err != nil {
		return "", nil // a read-only file keeps everything, as any file may
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil || statOf(info).Nlink > 1 { // its other name may be outside the folder
		return "", err
	}
	kept := cmp.Or(d.images[statOf(info).Ino], &image{})
	written, err := read(file, int(info.Size()), nil)
	if err != nil {
		d.cannotFollow(fmt.Sprintf("has a file that cannot be copied (%v)", err))
		return "", nil
	}
	// Each file has its own dice, so that its fate stays the same when a script is shrunk.
	name := path[len(d.folder)+1:]
	dice := rand.New(rand.NewPCG(uint64(seed), uint64(crc32.ChecksumIEEE([]byte(name)))))
	left := survivor(kept.content, written, kept.shortest, dice)
	if left.equal(written) {
		return "", nil
	}
	_, err = file.WriteAt(left.data, 0)
	return loss(name, written, left), cmp.Or(err, file.Truncate(int64(len(left.data))), file.Truncate(int64(left.size)))
}

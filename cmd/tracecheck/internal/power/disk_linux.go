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
	"slices"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// This file keeps a copy of each file of a server as it was last synced. The handlers in calls_linux.go update the copies while the
// process runs. After it is killed, [Disk.Lose] rewrites the real files, so that they lose some or all of their unsynced writes.

// Disk knows what one process and its children have synced in their folder.
type Disk struct {
	folder   string // absolute, and without symbolic links
	group    int    // of the processes
	calls    []call // that its filter stops
	listener *listener

	mu sync.Mutex
	countdown
	images map[inode]*image // by inode, so that a copy follows its file through a rename; nil after Close
	blind  bool             // the process may have synced in a way that we cannot see, so no file loses anything
}

// inode identifies a file under all its names.
type inode struct{ device, number uint64 }

func inodeOf(info fs.FileInfo) inode { return inode{statOf(info).Dev, statOf(info).Ino} }

// image is a file as it was last synced.
type image struct {
	content
	file     *os.File // is kept open, so that no other file gets its inode
	shortest int      // the least size that the file has had since
	wasNamed bool     // a file from O_TMPFILE has no name at first, although it is not deleted
}

// maxFile is the most data that is copied of one file.
const maxFile = 256 << 20

// Available says why no process can lose power here, or returns nil.
func Available() error {
	if _, err := os.Stat("/proc/self/fd"); err != nil {
		return errors.New("it needs /proc")
	}
	l, err := listen(watched, func() error { return nil }, func() {})
	if err == nil {
		l.close()
	}
	return err
}

// Start starts a command that has a folder and a process group of its own. What the folder holds counts as synced.
func Start(cmd *exec.Cmd, o Options) (*Disk, error) {
	folder, err := filepath.Abs(cmd.Dir)
	if err == nil {
		folder, err = filepath.EvalSymlinks(folder)
	}
	if err != nil {
		return nil, err
	}
	d := &Disk{folder: folder, images: map[inode]*image{}}
	d.report.Operations = map[string]int{}
	d.Arm(o.Cut)
	d.keepAll()
	d.calls = slices.Concat(watched, callsOfTracers)
	attend := func() { restartInterruptedCalls(cmd.Process.Pid) }
	if o.Untraced {
		d.calls, attend = watched, func() {}
	}
	if d.listener, err = listen(d.calls, cmd.Start, attend); err != nil {
		d.release()
		return nil, err
	}
	d.group = cmd.Process.Pid
	go d.listener.serve(d.decide)
	return d, nil
}

// AwaitExit returns when the process has ended. Call it before [exec.Cmd.Wait], which would take a stop of the process for its end.
func (d *Disk) AwaitExit() {
	<-d.listener.attended // at once, if nothing traces the process
	for unix.Waitid(unix.P_PID, d.group, new(unix.Siginfo), unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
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
		} else if err == nil && e.Type()&fs.ModeSymlink != 0 {
			d.noteLink(path)
		}
		return nil
	})
}

// noteLink takes a symbolic link. What it leads to outside the folder loses nothing.
func (d *Disk) noteLink(path string) {
	target, _ := filepath.EvalSymlinks(path)
	info, err := os.Stat(target)
	holdsData := err == nil && (info.Mode().IsRegular() || info.IsDir())
	if _, inside := d.nameOf(target); holdsData && !inside {
		d.spare(fmt.Sprintf("links %s to a place outside its directory", filepath.Base(path)))
	}
}

// spare notes why one file loses nothing, and cannotFollow why none does.
func (d *Disk) spare(why string) { d.report.Unfollowed = cmp.Or(d.report.Unfollowed, why) }

func (d *Disk) cannotFollow(why string) {
	d.spare(why)
	d.blind = true
}

func statOf(info fs.FileInfo) *syscall.Stat_t { return info.Sys().(*syscall.Stat_t) }

func (d *Disk) keepAll() { d.eachFile(func(path string) { d.keep(path) }) }

// keep copies a file that is synced, and returns the copy. It returns nil for anything but a regular file.
func (d *Disk) keep(path string) *image {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	kept := d.images[inodeOf(info)]
	if kept == nil {
		d.forgetDeleted()
		kept = &image{wasNamed: statOf(info).Nlink > 0}
		if kept.file, err = os.Open(path); errors.Is(err, fs.ErrNotExist) {
			return nil // the process was killed meanwhile
		}
		d.images[inodeOf(info)] = kept
	}
	if err == nil {
		kept.content, err = read(kept.file, int(info.Size()), kept.data)
		kept.shortest = kept.size
	}
	if err != nil {
		d.cannotFollow(fmt.Sprintf("has a file that cannot be copied (%v)", err))
	}
	return kept
}

func (d *Disk) forgetDeleted() {
	for id, kept := range d.images {
		info, err := kept.file.Stat()
		if err != nil || statOf(info).Nlink > 0 {
			kept.wasNamed = true
		} else if kept.wasNamed {
			kept.file.Close()
			delete(d.images, id)
		}
	}
}

// imageAt returns the copy of a file, or nil if it was never synced.
func (d *Disk) imageAt(path string) *image {
	info, err := os.Stat(path)
	if err != nil {
		return nil
	}
	return d.images[inodeOf(info)]
}

// shorten notes that a file is truncated.
func (d *Disk) shorten(path string, size int) {
	if kept := d.imageAt(path); kept != nil && size >= 0 {
		kept.shortest = min(kept.shortest, size)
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
		if info, err := os.Lstat(path); err == nil && !cmp.Or(d.images[inodeOf(info)], &image{}).isCurrent(int(info.Size())) {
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
	if d.blind {
		return nil, nil
	}
	namesSeen := map[inode]int{}
	d.eachFile(func(path string) {
		if info, err := os.Lstat(path); err == nil {
			namesSeen[inodeOf(info)]++
		}
	})
	d.eachFile(func(path string) {
		lost, failed := d.loseIn(path, seed, namesSeen)
		if err = cmp.Or(err, failed); lost != "" {
			losses = append(losses, lost)
		}
	})
	return losses, err
}

// loseIn deals with one file, under the first of its names. names counts those in the folder, for the files that remain to be done.
func (d *Disk) loseIn(path string, seed uint32, names map[inode]int) (lost string, err error) {
	name := path[len(d.folder)+1:]
	info, err := os.Lstat(path)
	if err != nil || names[inodeOf(info)] == 0 {
		return "", err
	}
	hasNameOutside := names[inodeOf(info)] < int(statOf(info).Nlink)
	delete(names, inodeOf(info))
	written, err := readFile(path, int(info.Size()))
	if err != nil {
		d.spare(fmt.Sprintf("has a file that cannot be copied (%v)", err))
		return "", nil
	}
	kept := cmp.Or(d.images[inodeOf(info)], &image{})
	if hasNameOutside { // nothing outside the folder may change
		if !written.equal(kept.content) {
			d.spare(fmt.Sprintf("has a hard link to %s outside its directory", name))
		}
		return "", nil
	}
	// Each file has its own random numbers, so that its fate stays the same when a script is shrunk.
	random := rand.New(rand.NewPCG(uint64(seed), uint64(crc32.ChecksumIEEE([]byte(name)))))
	left := survivor(kept.content, written, kept.shortest, random)
	if left.equal(written) {
		return "", nil
	}
	file, err := os.OpenFile(path, os.O_WRONLY|unix.O_NOFOLLOW, 0)
	if err != nil {
		d.spare(fmt.Sprintf("has made %s read-only without syncing it", name))
		return "", nil
	}
	defer file.Close()
	_, err = file.WriteAt(left.data, 0)
	return loss(name, written, left), cmp.Or(err, file.Truncate(int64(len(left.data))), file.Truncate(int64(left.size)))
}

func readFile(path string, size int) (content, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|unix.O_NOFOLLOW, 0)
	if err != nil {
		return content{}, err
	}
	defer file.Close()
	return read(file, size, nil)
}

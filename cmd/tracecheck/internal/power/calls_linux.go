//go:build amd64 || arm64

package power

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// This file lists the system calls that the seccomp filter stops (seccomp_linux.go), and has a handler for each. A handler records
// what the call makes durable, and may cut the power before the call runs. If a process syncs in a way that we cannot follow, such as
// through Linux AIO, none of its files loses anything.

// call is a system call that the filter stops.
type call struct {
	number uint32
	handle func(*Disk, *notification) answer

	flagsArg, flags uint32 // it is stopped only if that argument has one of these flags; 0 for always
	fromCwd         bool   // it is an old form that lacks the first argument, the descriptor of a folder
}

// openFlags are those with which opening a file matters. O_SYNC includes O_DSYNC.
const openFlags = unix.O_DSYNC | unix.O_TRUNC

var watched = append([]call{
	{number: unix.SYS_FSYNC, handle: (*Disk).fsync},
	{number: unix.SYS_FDATASYNC, handle: (*Disk).fsync},
	{number: unix.SYS_SYNC, handle: (*Disk).syncAll},
	{number: unix.SYS_SYNCFS, handle: (*Disk).syncAll},
	{number: unix.SYS_MSYNC, handle: (*Disk).msync, flagsArg: 2, flags: unix.MS_SYNC},
	{number: unix.SYS_RENAMEAT, handle: (*Disk).rename},
	{number: unix.SYS_RENAMEAT2, handle: (*Disk).rename},
	{number: unix.SYS_UNLINKAT, handle: (*Disk).unlink},
	{number: unix.SYS_FTRUNCATE, handle: (*Disk).ftruncate},
	{number: unix.SYS_TRUNCATE, handle: (*Disk).truncate, fromCwd: true},
	{number: unix.SYS_OPENAT, handle: (*Disk).open, flagsArg: 2, flags: openFlags},
	{number: unix.SYS_OPENAT2, handle: (*Disk).openat2},
	{number: unix.SYS_PWRITEV2, handle: unfollowed("writes with RWF_SYNC or RWF_DSYNC"), flagsArg: 5, flags: unix.RWF_SYNC | unix.RWF_DSYNC},
	{number: unix.SYS_IO_URING_SETUP, handle: (*Disk).setUpRing},
	{number: unix.SYS_IO_SETUP, handle: unfollowed("uses Linux AIO")},
}, oldCalls...)

// decide takes a stopped call.
func (d *Disk) decide(n *notification) answer {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case n.number == unix.SYS_PTRACE && isOurs(n.thread): // the thread that traces the process has the filter too
		return proceed
	case d.report.CutBefore != "":
		return hang
	case n.arch != architecture:
		d.cannotFollow("is built for another architecture")
		return proceed
	}
	c := d.calls[slices.IndexFunc(d.calls, func(c call) bool { return c.number == n.number })]
	if c.fromCwd {
		cwd := int64(unix.AT_FDCWD)
		n.args = [6]uint64{uint64(cwd), n.args[0], n.args[1]}
	}
	return c.handle(d, n)
}

func isOurs(thread uint32) bool { return unix.Tgkill(unix.Getpid(), int(thread), 0) == nil }

func unfollowed(why string) func(*Disk, *notification) answer {
	return func(d *Disk, _ *notification) answer {
		d.cannotFollow(why)
		return proceed
	}
}

// setUpRing refuses io_uring, whose operations no filter sees. Runtimes such as Node's libuv always ask for a ring, and use
// ordinary calls if they get none.
func (d *Disk) setUpRing(*notification) answer {
	d.report.RefusedRing = true
	return refuse
}

// operate counts an operation on a file of the folder, and cuts the power if its time has come.
func (d *Disk) operate(kind, path string) answer {
	if name, inside := d.nameOf(path); inside && d.failsBefore(kind, name) {
		_ = unix.Kill(-d.group, unix.SIGKILL) // it fails only if they have all ended
		return hang
	}
	return proceed
}

func (d *Disk) nameOf(path string) (name string, inside bool) {
	if path == d.folder {
		return "its directory", true
	}
	return strings.CutPrefix(path, d.folder+"/")
}

// fsync copies the file as its durable content. For a file in the folder that copy is enough, so the real sync is skipped. A file outside
// is really synced, and is copied too, since it may be moved into the folder later.
func (d *Disk) fsync(n *notification) answer {
	path := d.fileOf(n)
	if d.operate(Sync, path) == hang {
		return hang
	}
	isFile := d.keep(n.descriptor()) != nil
	if _, inside := d.nameOf(path); inside {
		d.report.Syncs = d.report.Syncs || isFile
		return succeed
	}
	return proceed
}

func (d *Disk) syncAll(*notification) answer {
	if d.operate(Sync, d.folder) == hang {
		return hang
	}
	d.keepAll()
	d.report.Syncs = d.report.Syncs || len(d.images) > 0
	return succeed
}

func (d *Disk) rename(n *notification) answer { return d.operate(Rename, d.pathOf(n)) }
func (d *Disk) unlink(n *notification) answer { return d.operate(Unlink, d.pathOf(n)) }

// The filter stops a call before it runs, and never learns its result. A truncation that fails must not let a file lose synced
// data, so each of the next three handlers first finds out whether its call can succeed.

func (d *Disk) truncate(n *notification) answer {
	path := d.pathOf(n)
	return d.resize(path, n.args[2], opensForWriting(path, 0))
}

func (d *Disk) ftruncate(n *notification) answer {
	link, err := os.Lstat(n.descriptor()) // the mode of this link says how the descriptor was opened
	isWritable := err == nil && link.Mode()&unix.S_IWUSR != 0
	return d.resize(d.fileOf(n), n.args[1], isWritable)
}

func (d *Disk) open(n *notification) answer {
	const exclusive = unix.O_CREAT | unix.O_EXCL
	path, flags := d.pathOf(n), n.args[2]
	if flags&unix.O_DSYNC != 0 {
		d.cannotFollow(fmt.Sprintf("opens %s with O_SYNC or O_DSYNC", filepath.Base(path)))
	}
	if flags&unix.O_TRUNC == 0 {
		return proceed
	}
	mustBeNew := flags&exclusive == exclusive
	onlyLocates := flags&unix.O_PATH != 0
	return d.resize(path, 0, !mustBeNew && !onlyLocates && opensForWriting(path, int(flags)))
}

// opensForWriting tries to open a regular file with those of some flags that can make that fail. It changes nothing.
func opensForWriting(path string, flags int) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := os.OpenFile(path, os.O_WRONLY|flags&(unix.O_NOFOLLOW|unix.O_DIRECTORY|unix.O_DIRECT), 0)
	return err == nil && file.Close() == nil
}

func (d *Disk) resize(path string, size uint64, succeeds bool) answer {
	if d.operate(Truncate, path) == hang {
		return hang
	}
	if succeeds {
		d.shorten(path, int(size))
	}
	return proceed
}

// openat2 has its flags at the start of a struct.
func (d *Disk) openat2(n *notification) answer {
	n.args[2] = binary.NativeEndian.Uint64(d.memory(n, n.args[2], 8))
	return d.open(n)
}

// descriptor returns the link in /proc to the file or folder that the first argument stands for.
func (n *notification) descriptor() string {
	if fd := int32(n.args[0]); fd != unix.AT_FDCWD {
		return fmt.Sprintf("/proc/%d/fd/%d", n.thread, fd)
	}
	return fmt.Sprintf("/proc/%d/cwd", n.thread)
}

// fileOf returns where that link leads, or "".
func (d *Disk) fileOf(n *notification) string {
	path, err := os.Readlink(n.descriptor())
	d.noteRefusal(err)
	return path
}

// pathOf returns the path that the first two arguments name.
func (d *Disk) pathOf(n *notification) string {
	path := unix.ByteSliceToString(d.memory(n, n.args[1], unix.PathMax))
	if !filepath.IsAbs(path) {
		return filepath.Join(d.fileOf(n), path)
	}
	folder, _ := filepath.EvalSymlinks(filepath.Dir(path)) // if there is none, the call fails too
	return filepath.Join(folder, filepath.Base(path))
}

// memory returns some bytes of the calling process. Those that cannot be read are 0.
func (d *Disk) memory(n *notification, address uint64, size int) []byte {
	data := make([]byte, size)
	fd, err := unix.Open(fmt.Sprintf("/proc/%d/mem", n.thread), unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if d.noteRefusal(err); err == nil {
		_, _ = unix.Pread(fd, data, int64(address))
		unix.Close(fd)
	}
	return data
}

func (d *Disk) noteRefusal(err error) {
	if errors.Is(err, fs.ErrPermission) {
		d.cannotFollow("may not be inspected through /proc")
	}
}

//go:build amd64 || arm64

package power

import (
	"fmt"
	"os"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file intercepts the system calls of a server with seccomp's user notification; see seccomp_unotify(2). A BPF filter stops the
// calls in [watched], and the kernel hands each to a listener in this process, which answers as [Disk.decide] says.

// notification is the kernel's struct seccomp_notif: a system call that waits for an answer.
type notification struct {
	id           uint64
	thread, _    uint32
	number, arch uint32
	_            uint64
	args         [6]uint64
}

// response is the kernel's struct seccomp_notif_resp, with a result of 0.
type response struct {
	id, _ uint64
	error int32 // 0, or a negated errno
	flags uint32
}

// answer is what becomes of a stopped call.
type answer int

const (
	proceed answer = iota // the kernel performs it
	succeed               // it returns 0 without being performed
	refuse                // it fails as on a kernel that does not have it
	hang                  // its process is being killed
)

// filter stops some calls, and all calls of another architecture, whose numbers mean something else.
func filter(calls []call) []unix.SockFilter {
	const (
		load, equals, hasBits    = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ, unix.BPF_JMP | unix.BPF_JSET
		numberAt, archAt, argsAt = 0, 4, 16 // in struct seccomp_data
	)
	stop := unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF}
	allow := unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW}
	program := []unix.SockFilter{{Code: load, K: archAt}, {Code: equals, K: architecture, Jt: 1}, stop, {Code: load, K: numberAt}}
	for _, c := range calls {
		then := []unix.SockFilter{stop}
		if c.flags != 0 {
			then = []unix.SockFilter{{Code: load, K: argsAt + 8*c.flagsArg}, {Code: hasBits, K: c.flags, Jf: 1}, stop, allow}
		}
		program = append(program, unix.SockFilter{Code: equals, K: c.number, Jf: uint8(len(then))})
		program = append(program, then...)
	}
	return append(program, allow)
}

// listener gets the calls that a filter has stopped.
type listener struct {
	file     *os.File
	attended chan struct{} // closed when the function attend of [listen] has returned
	closed   chan struct{}
}

// listen runs start on a thread of its own that has the filter, so that only the processes which it starts inherit that.
// That thread then runs attend.
func listen(calls []call, start func() error, attend func()) (*listener, error) {
	l, started := &listener{attended: make(chan struct{}), closed: make(chan struct{})}, make(chan error)
	go func() {
		runtime.LockOSThread() // for good: a filter cannot be removed, so the thread must end with this goroutine
		err := l.install(calls)
		if err == nil {
			err = start()
		}
		if started <- err; err == nil {
			attend()
		}
		close(l.attended)
		<-l.closed // a child that dies with its parent dies with this thread
	}()
	if err := <-started; err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

func (l *listener) install(calls []call) error {
	// Without WAIT_KILLABLE_RECV, a signal would repeat a stopped call.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
	code := filter(calls)
	program := unix.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	_ = unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) // if this fails, so does the next call
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return fmt.Errorf("it needs Linux 5.19 or later, and the right to install a seccomp filter with a listener (%w)", errno)
	}
	err := unix.SetNonblock(int(fd), true) // so that Go's poller waits for it
	l.file = os.NewFile(fd, "seccomp")
	return err
}

// serve answers calls until the listener is closed.
func (l *listener) serve(decide func(*notification) answer) {
	conn, err := l.file.SyscallConn()
	if err != nil {
		return // it is closed already
	}
	_ = conn.Read(func(fd uintptr) (done bool) {
		for hasCall(fd) {
			var n notification
			if ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&n)) != 0 {
				continue // its thread has been interrupted or killed
			}
			r := response{id: n.id}
			switch decide(&n) {
			case hang:
				continue
			case refuse:
				r.error = -int32(unix.ENOSYS)
			case proceed:
				r.flags = unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE
			}
			_ = ioctl(fd, unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&r)) // it fails only for a thread that was killed
		}
		return false
	})
}

// hasCall reports whether a call waits. Receiving one would otherwise block, even on a non-blocking descriptor.
func hasCall(fd uintptr) bool {
	for {
		fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
		_, err := unix.Poll(fds, 0)
		if interrupted := err == unix.EINTR || fds[0].Revents&unix.POLLERR != 0; !interrupted {
			return fds[0].Revents&unix.POLLIN != 0
		}
	}
}

func ioctl(fd, request uintptr, arg unsafe.Pointer) unix.Errno {
	for {
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, fd, request, uintptr(arg)); errno != unix.EINTR {
			return errno
		}
	}
}

func (l *listener) close() {
	l.file.Close()
	close(l.closed)
}

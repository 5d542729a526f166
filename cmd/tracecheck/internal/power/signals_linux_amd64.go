package power

import (
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A call that the filter has stopped waits until the listener receives it. A signal can interrupt that wait, and unless its
// handler has SA_RESTART, the call fails with EINTR. No program expects that of rename or fsync on a local disk.
//
// So the processes are also traced. A tracer sees each signal before its handler runs, and tells the kernel to repeat the
// interrupted call afterwards. Calls that the filter does not watch keep their usual behaviour.

// callsOfTracers show that a process wants to trace another. It cannot while we do, since a thread has at most one tracer.
var callsOfTracers = []call{{number: unix.SYS_PTRACE, handle: (*Disk).noteTracer, flags: beginsToTrace}}

// beginsToTrace has a bit of PTRACE_ATTACH and one of PTRACE_SEIZE. PTRACE_CONT, which we need for each signal, has neither.
const beginsToTrace = 0x10 | 0x4000

func (d *Disk) noteTracer(*notification) answer {
	d.report.Traces = true
	return proceed
}

// The kernel's own results of an interrupted call.
const (
	restartIfHandlerAsks int64 = -512 // ERESTARTSYS
	restartAlways        int64 = -513 // ERESTARTNOINTR
)

// ownTracees limits a wait to the children of the calling thread and to what it traces.
const ownTracees = unix.WALL | unix.WNOTHREAD

// restartInterruptedCalls traces a process with all its threads and children, until it has ended. It must run on the thread that
// has started the process. It returns at once if the system forbids tracing.
func restartInterruptedCalls(pid int) {
	const followAll = unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK | unix.PTRACE_O_TRACEVFORK
	if ptrace(unix.PTRACE_SEIZE, pid, followAll) != 0 {
		return
	}
	for {
		thread, hasEnded, err := nextEvent()
		if err != nil || hasEnded && thread == pid { // its status is left for exec.Cmd.Wait
			return
		}
		if hasEnded {
			_, _ = unix.Wait4(thread, nil, ownTracees|unix.WNOHANG, nil) // its real parent learns of its end only after this
		} else {
			resume(thread)
		}
	}
}

// childEvent is the kernel's siginfo_t, as waitid fills it in.
type childEvent struct {
	_, _, code, _     int32
	thread, _, status int32
	_                 [100]byte
}

func waitid(idType, id, options int) (e childEvent, err error) {
	for err = unix.EINTR; err == unix.EINTR; {
		err = unix.Waitid(idType, id, (*unix.Siginfo)(unsafe.Pointer(&e)), options|ownTracees, nil)
	}
	return e, err
}

// nextEvent waits until a thread stops or ends, and leaves that event in the queue.
func nextEvent() (thread int, hasEnded bool, err error) {
	const exited, killed, dumped = 1, 2, 3 // CLD_EXITED and so on
	e, err := waitid(unix.P_ALL, 0, unix.WEXITED|unix.WSTOPPED|unix.WNOWAIT)
	return int(e.thread), slices.Contains([]int32{exited, killed, dumped}, e.code), err
}

// resume lets a stopped thread go on. Each request fails only if the thread has been killed meanwhile.
func resume(thread int) {
	e, err := waitid(unix.P_PID, thread, unix.WSTOPPED|unix.WNOHANG)
	if err != nil || e.thread == 0 {
		return
	}
	signal, event := unix.Signal(e.status&0xff), e.status>>8
	switch {
	case event == unix.PTRACE_EVENT_STOP && signal != unix.SIGTRAP: // it is paused, and stays so until SIGCONT
		_ = ptrace(unix.PTRACE_LISTEN, thread, 0)
	case event != 0: // it is new, has started another, or has got SIGCONT
		_ = ptrace(unix.PTRACE_CONT, thread, 0)
	default:
		repeatIfInterrupted(thread)
		_ = ptrace(unix.PTRACE_CONT, thread, uintptr(signal))
	}
}

func repeatIfInterrupted(thread int) {
	var registers unix.PtraceRegs
	if unix.PtraceGetRegs(thread, &registers) != nil || int64(registers.Rax) != restartIfHandlerAsks {
		return
	}
	if slices.ContainsFunc(watched, func(c call) bool { return uint64(c.number) == registers.Orig_rax }) {
		result := restartAlways
		registers.Rax = uint64(result)
		_ = unix.PtraceSetRegs(thread, &registers)
	}
}

func ptrace(request, thread int, data uintptr) unix.Errno {
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, uintptr(request), uintptr(thread), 0, data, 0, 0)
	return errno
}

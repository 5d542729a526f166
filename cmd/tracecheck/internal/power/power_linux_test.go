package power

import (
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// ran runs a shell script in a new folder, until it ends or loses power. The sync of coreutils calls fsync on its arguments.
func ran(t *testing.T, script string, cut *Cut) (d *Disk, read func(name string) string) {
	if err := Available(); err != nil {
		t.Skip(err)
	}
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir, cmd.SysProcAttr = t.TempDir(), &syscall.SysProcAttr{Setpgid: true}
	d, err := Start(cmd, Options{Cut: cut})
	require.NoError(t, err)
	t.Cleanup(d.Close)
	d.AwaitExit()
	require.Equal(t, cut == nil, cmd.Wait() == nil)
	return d, func(name string) string {
		text, _ := os.ReadFile(filepath.Join(cmd.Dir, name))
		return string(text)
	}
}

// loseAll lets the power fail so often that nothing unsynced is left.
func loseAll(t *testing.T, d *Disk) (all []string) {
	for seed := range uint32(20) {
		losses, err := d.Lose(seed)
		require.NoError(t, err)
		all = append(all, losses...)
	}
	return all
}

func TestOnlyUnsyncedWritesAreLost(t *testing.T) {
	d, read := ran(t, `printf kept >log; sync log; printf lost >>log
printf kept >a; sync a; mv a synced; printf lost >b; mv b unsynced
printf kept >wal; truncate -s 1M wal; sync wal; printf keptlost 1<>wal
printf kept >../linked; ln -s ../linked soft; printf kept >../shared; ln ../shared hard`, nil)
	require.Equal(t, "hard log unsynced ", d.Unsynced())
	require.Contains(t, strings.Join(loseAll(t, d), "\n"), "log lost the last")
	for _, name := range []string{"log", "synced", "soft", "hard"} {
		require.Equal(t, "kept", read(name), name)
	}
	require.Empty(t, read("unsynced"))
	require.True(t, read("wal") == "kept"+strings.Repeat("\x00", 1<<20-4))
}

func TestCutBetweenOperations(t *testing.T) {
	d, read := ran(t, `printf old >log; printf new >snap-17; sync snap-17; rm log; mv snap-17 snap`, &Cut{At: "sync snap-#", Later: 2})
	require.Equal(t, "rename snap-17", d.Report().CutBefore)
	require.Equal(t, []string{"", "new", ""}, []string{read("log"), read("snap-17"), read("snap")})
}

func TestUnfollowedWritesAreKept(t *testing.T) {
	d, read := ran(t, `printf kept | dd of=log oflag=dsync status=none`, nil)
	require.Empty(t, loseAll(t, d))
	require.Equal(t, "kept", read("log"))
	require.Equal(t, "opens log with O_SYNC or O_DSYNC", d.Report().Unfollowed)
}

// python returns a shell command that runs a program with os imported.
func python(t *testing.T, program string) string {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skipf("this test needs Python, for calls that no shell makes: %v", err)
	}
	return "exec python3 -S -B -c 'import os\n" + program + "'"
}

func TestFailedTruncationsTakeNothing(t *testing.T) {
	d, read := ran(t, "printf kept >log; sync log; ln -s log soft; "+python(t, `
for call in (lambda: os.open("log", os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_TRUNC),
             lambda: os.open("log", os.O_WRONLY | os.O_DIRECTORY | os.O_TRUNC),
             lambda: os.open("soft", os.O_WRONLY | os.O_NOFOLLOW | os.O_TRUNC),
             lambda: os.ftruncate(os.open("log", os.O_RDONLY), 0)):
    try: call()
    except OSError: continue
    raise SystemExit(1)`), nil)
	require.Empty(t, loseAll(t, d))
	require.Equal(t, "kept", read("log"))

	d, read = ran(t, "printf kept >log; sync log; printf kept >log", nil)
	require.NotEmpty(t, loseAll(t, d), "this truncation has happened")
	require.NotEqual(t, "kept", read("log"))
}

func TestMsyncCoversOnlyItsRange(t *testing.T) {
	d, read := ran(t, "printf lost >log; truncate -s 1M mapped; "+python(t, `
import mmap
m = mmap.mmap(os.open("mapped", os.O_RDWR), 0)
m[:4], m[-4:] = b"lost", b"kept"
m.flush(len(m) - mmap.PAGESIZE, mmap.PAGESIZE)`), nil)
	loseAll(t, d)
	require.Empty(t, read("log"))
	require.Equal(t, "kept", strings.Trim(read("mapped"), "\x00"))
	require.True(t, d.Report().Syncs)
}

func TestSyncedTemporaryFilesAreKept(t *testing.T) {
	d, read := ran(t, python(t, `
files = {name: os.open(".", os.O_TMPFILE | os.O_WRONLY) for name in "ab"}
for fd in files.values(): os.write(fd, b"kept"); os.fsync(fd)
for name, fd in files.items(): os.link(f"/proc/self/fd/{fd}", name, dst_dir_fd=os.open(".", os.O_RDONLY))`), nil)
	require.Empty(t, loseAll(t, d))
	require.Equal(t, "keptkept", read("a")+read("b"))
}

func TestHardLinks(t *testing.T) {
	d, read := ran(t, "printf lost >log; ln log second", nil)
	loseAll(t, d)
	require.Empty(t, read("log"))
	require.Equal(t, Report{Operations: d.Report().Operations}, d.Report())

	d, _ = ran(t, "printf kept >log; ln log ../outside", nil)
	require.Empty(t, loseAll(t, d))
	require.Equal(t, "has a hard link to log outside its directory", d.Report().Unfollowed)
}

// TestSignalsMakeNoCallFail: Python does not repeat a rename after EINTR.
func TestSignalsMakeNoCallFail(t *testing.T) {
	if scope, _ := os.ReadFile("/proc/sys/kernel/yama/ptrace_scope"); runtime.GOARCH != "amd64" || string(scope) >= "2" {
		t.Skip("it needs ptrace on amd64")
	}
	d, _ := ran(t, "touch a; "+python(t, `
import signal
signal.signal(signal.SIGALRM, lambda *_: None)
signal.setitimer(signal.ITIMER_REAL, 0.001, 0.001)
for _ in range(500): os.rename("a", "b"); os.rename("b", "a")
signal.setitimer(signal.ITIMER_REAL, 0)`), nil)
	require.Equal(t, 500, d.Report().Operations["rename a"])
}

// TestUntraced: the same holds on arm64, and where ptrace is forbidden.
func TestUntraced(t *testing.T) {
	if err := Available(); err != nil {
		t.Skip(err)
	}
	cmd := exec.Command("sh", "-ec", "sleep 0.1; grep TracerPid /proc/$$/status >log; sync log; printf lost >>log")
	cmd.Dir, cmd.SysProcAttr = t.TempDir(), &syscall.SysProcAttr{Setpgid: true}
	d, err := Start(cmd, Options{Untraced: true})
	require.NoError(t, err)
	defer d.Close()
	d.AwaitExit()
	require.NotEmpty(t, loseAll(t, d), "the process has run to its end")
	require.NoError(t, cmd.Wait())
	text, err := os.ReadFile(filepath.Join(cmd.Dir, "log"))
	require.NoError(t, err)
	require.Equal(t, "TracerPid:\t0\n", string(text))
}

func TestSurvivors(t *testing.T) {
	of := func(text string) content { return content{[]byte(strings.TrimRight(text, "\x00")), len(text)} }
	for name, c := range map[string]struct {
		synced, written string
		shortest        int
		want            []string
	}{
		"appended":                {"a", "abc", 1, []string{"a", "ab", "abc"}},
		"overwritten":             {"ab", "cd", 2, []string{"ab", "cd"}},
		"truncated and rewritten": {"ab", "cd", 0, []string{"", "ab", "c", "cd"}},
		"within one sector":       {"a\x00\x00", "abc", 3, []string{"a", "abc"}},
	} {
		left, dice := map[string]bool{}, rand.New(rand.NewPCG(1, 1))
		for range 100 {
			left[string(survivor(of(c.synced), of(c.written), c.shortest, dice).data)] = true
		}
		require.Equal(t, c.want, slices.Sorted(maps.Keys(left)), name)
	}
}

// TestRingIsRefused: Node asks for one at every start, and does without it.
func TestRingIsRefused(t *testing.T) {
	d, read := ran(t, "printf lost >log; "+python(t, `
import ctypes, errno
result = ctypes.CDLL(None, use_errno=True).syscall(425, 1, ctypes.create_string_buffer(120))
assert (result, ctypes.get_errno()) == (-1, errno.ENOSYS)`), nil)
	require.True(t, d.Report().RefusedRing)
	require.NotEmpty(t, loseAll(t, d))
	require.NotEqual(t, "lost", read("log"))
}

// TestNode: from version 24 on, Node asks for a ring at every start.
func TestNode(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip(err)
	}
	d, read := ran(t, `UV_USE_IO_URING=1 node --input-type=module -e '
import { open } from "node:fs/promises";
const log = await open("log", "a");
await log.write("synced");
await log.sync();
await log.write(", and lost");'`, nil)
	require.Empty(t, d.Report().Unfollowed)
	require.NotEmpty(t, loseAll(t, d))
	require.Equal(t, "synced", read("log"))
}

// Package child starts, pauses and kills the servers of a hunt, and keeps the end of what they log.
package child

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/power"
)

// Launch starts a server.
type Launch func(Setting) (Process, error)

// Setting is what one start of a server is given.
type Setting struct {
	Folder      string
	Stderr      io.Writer
	OffersClock bool          // the server may accept the virtual clock
	PowerLoss   bool          // its file operations are watched
	Power       power.Options // how they are watched
}

// Process is a running server. It reads what is written to it, and Read returns what it prints.
type Process interface {
	io.ReadWriter
	Disk() *power.Disk // nil without [Setting.PowerLoss]. The caller closes it
	Pause(paused bool)
	Kill() // ends it with all that it has started, so that Read soon fails. Any goroutine may call it

	// Wait is called after Read has failed. It says how the process has ended, as in "exit status 2".
	Wait() string
}

// Command returns the way to launch a command line. Each copy runs in another folder, so the path of the program is made
// absolute. So is the first argument that names a file, which may be an interpreter's script.
func Command(words []string) (Launch, error) {
	words = slices.Clone(words)
	fromPath := filepath.Base(words[0]) == words[0]
	program, err := exec.LookPath(words[0])
	if err != nil {
		return nil, cannotRun(words[0], fromPath, err)
	}
	words[0] = program
	paths := []int{0}
	if script := slices.IndexFunc(words[1:], isFile); script >= 0 && (fromPath || mayBeScript(words[script], words[1+script])) {
		paths = append(paths, 1+script)
	}
	for _, i := range paths {
		if words[i], err = filepath.Abs(words[i]); err != nil {
			return nil, err
		}
	}
	return func(s Setting) (Process, error) { return start(words, s) }, nil
}

// mayBeScript tells a script from the value of a flag, as in "./raft --log raft.log". Servers must not share such a file just
// because an earlier run has left one in the current folder.
func mayBeScript(before, file string) bool {
	isData := slices.Contains([]string{"", ".log", ".db", ".wal", ".json", ".dat", ".bin", ".txt"}, filepath.Ext(file))
	return !isData || filepath.Ext(file) == "" && !strings.HasPrefix(before, "-")
}

func cannotRun(program string, fromPath bool, err error) error {
	switch {
	case fromPath && isFile(program):
		return fmt.Errorf("%s is not in the PATH; write ./%s", program, program)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, exec.ErrNotFound):
		return fmt.Errorf("there is no program %s", program)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%s is not executable; name its interpreter before it, or run chmod +x", program)
	}
	return err
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// osProcess is a process of the operating system.
type osProcess struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	stdout *os.File
	disk   *power.Disk
	exit   chan string // gets how it has ended
	ended  atomic.Bool // it has been waited for, so its id may be another's
}

// lingering is how long a process that has left its group may keep the pipes of a killed server open.
const lingering = 2 * time.Second

func start(words []string, s Setting) (Process, error) {
	stdout, printed, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer printed.Close()
	c := &osProcess{cmd: exec.Command(words[0], words[1:]...), stdout: stdout, exit: make(chan string, 1)}
	c.cmd.Dir, c.cmd.Stdout, c.cmd.Stderr, c.cmd.WaitDelay = s.Folder, printed, s.Stderr, lingering
	c.cmd.SysProcAttr = ownGroup()
	c.cmd.Env = s.environment(c.cmd.Environ())
	if c.stdin, err = c.cmd.StdinPipe(); err == nil && s.PowerLoss {
		c.disk, err = power.Start(c.cmd, s.Power)
	} else if err == nil {
		err = c.cmd.Start()
	}
	if err != nil {
		stdout.Close()
		return nil, err
	}
	go c.reap()
	return c, nil
}

func (s Setting) environment(inherited []string) []string {
	const offer = "TRACECHECK_CLOCK=virtual"
	env := slices.DeleteFunc(inherited, func(variable string) bool { return variable == offer })
	if s.OffersClock {
		env = append(env, offer)
	}
	return append(env, "TRACECHECK_HUNT=1")
}

func (c *osProcess) Disk() *power.Disk           { return c.disk }
func (c *osProcess) Read(p []byte) (int, error)  { return c.stdout.Read(p) }
func (c *osProcess) Write(p []byte) (int, error) { return c.stdin.Write(p) }

func (c *osProcess) Pause(paused bool) {
	if !c.ended.Load() {
		pauseGroup(c.cmd.Process, paused)
	}
}

func (c *osProcess) Kill() {
	if !c.ended.Load() {
		killGroup(c.cmd.Process)
		_ = c.stdout.SetReadDeadline(time.Now().Add(lingering)) // without deadlines, Read ends with the last process
	}
}

// reap waits for the process, and kills what it has left behind, which may keep its output open.
func (c *osProcess) reap() {
	if c.disk != nil {
		c.disk.AwaitExit()
		c.Kill() // what it has started would stop at its next signal, since nothing traces it any more
	}
	_ = c.cmd.Wait() // the state says it better
	c.Kill()
	c.ended.Store(true)
	c.exit <- c.cmd.ProcessState.String()
}

func (c *osProcess) Wait() string {
	defer c.stdout.Close()
	return <-c.exit
}

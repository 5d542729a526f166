package lab

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/incidenttest"
)

// A process is one life of a server, or a helper.
type process struct {
	cmd    *exec.Cmd
	done   chan struct{}
	offset int         // where its lines begin in the log of its server
	ending atomic.Bool // the lab has told it to end
	paused atomic.Bool
	told   sync.Map // each incidenttest.Leadership that the truth has of this life
}

func (p *process) running() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// signal signals the process and its children.
func (p *process) signal(s syscall.Signal) {
	if p.running() {
		_ = syscall.Kill(-p.cmd.Process.Pid, s) // it may just have ended
	}
}

// kill kills all at once, so that none sees another die.
func kill(all []*process) {
	for _, p := range all {
		p.ending.Store(true)
		p.signal(syscall.SIGKILL)
	}
	for _, p := range all {
		<-p.done
	}
}

func (p *process) tell(file *incidenttest.File, l incidenttest.Leadership) {
	if _, known := p.told.LoadOrStore(l, true); !known {
		file.Leads(l)
	}
}

// spawn starts cmd inside the namespace, with nothing of our own environment but PATH. exited is called if it ends by itself.
func (c *Cluster) spawn(cmd *exec.Cmd, gid int, exited func(status int)) (*process, error) {
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + c.Folder, "TZ=UTC"}, cmd.Env...)
	if cmd.Dir == "" {
		cmd.Dir = c.Folder
	}
	cmd.SysProcAttr = attributes(gid)
	if err := c.namespace.do(cmd.Start); err != nil {
		return nil, err
	}
	p := &process{cmd: cmd, done: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // the status is in ProcessState
		if exited != nil && !p.ending.Load() {
			exited(cmd.ProcessState.ExitCode())
		}
		close(p.done)
	}()
	return p, nil
}

// Run runs a command inside the cluster's network, and returns what it printed. It is killed after a minute.
func (c *Cluster) Run(cmd *exec.Cmd) (string, error) { return c.RunWithin(time.Minute, cmd) }

// RunWithin is [Cluster.Run] with another limit.
func (c *Cluster) RunWithin(limit time.Duration, cmd *exec.Cmd) (string, error) {
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	p, err := c.spawn(cmd, 0, nil)
	if err != nil {
		return "", err
	}
	select {
	case <-p.done:
	case <-time.After(limit):
		kill([]*process{p})
	}
	if !cmd.ProcessState.Success() {
		return out.String(), fmt.Errorf("%s: %s: %s", cmd.Args[0], cmd.ProcessState, strings.TrimSpace(out.String()))
	}
	return out.String(), nil
}

func (c *Cluster) process(n int) *process {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.processes[n]
}

// Running reports whether the process of server n exists. It may be paused.
func (c *Cluster) Running(n int) bool { return c.process(n).running() }

// LogOffset returns where the lines of the last process of server n begin in its log.
func (c *Cluster) LogOffset(n int) int { return c.process(n).offset }

// ExitStatus returns how the last process of server n has ended, as a shell would say it. It waits for that end.
func (c *Cluster) ExitStatus(n int) int {
	p := c.process(n)
	<-p.done
	if status := p.cmd.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
		return 128 + int(status.Signal())
	}
	return p.cmd.ProcessState.ExitCode()
}

// Start starts servers, and unseals those of Vault. It does not wait for them to join.
func (c *Cluster) Start(servers ...int) {
	for _, n := range servers {
		c.launch(n, nil)
	}
	for _, n := range servers {
		c.open(n)
	}
}

// StartWith starts server n with flags that it gets only this time.
func (c *Cluster) StartWith(n int, flags ...string) {
	c.launch(n, flags)
	c.open(n)
}

// Launch is [Cluster.StartWith] without the unsealing, which [Cluster.Open] does.
func (c *Cluster) Launch(n int, flags ...string) { c.launch(n, flags) }

// Open unseals server n of Vault. The other systems need nothing.
func (c *Cluster) Open(n int) { c.open(n) }

func (c *Cluster) launch(n int, flags []string) {
	if c.err != nil {
		return
	}
	if err := c.newLife(n, flags); err != nil {
		c.fail(fmt.Errorf("starting n%d: %w", n, err))
	}
}

func (c *Cluster) newLife(n int, flags []string) error {
	if c.Running(n) {
		return errors.New("it runs already")
	}
	if err := os.MkdirAll(c.Data(n), 0o700); err != nil {
		return err
	}
	cmd, err := c.driver.command(n)
	if err != nil {
		return err
	}
	log, err := os.OpenFile(c.Log(n), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	offset, err := log.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	cmd.Args = append(append(cmd.Args, c.Flags...), flags...)
	if c.Adjust != nil {
		if err := c.Adjust(n, cmd); err != nil {
			return err
		}
	}
	cmd.Stdout = log
	cmd.Stderr = log
	c.Truth.Start(n, strings.Join(append([]string{IP(n)}, flags...), " "))
	p, err := c.spawn(cmd, gid(n), func(status int) { c.Truth.Exited(n, status) })
	if err != nil {
		return err
	}
	p.offset = int(offset)
	c.mu.Lock()
	c.processes[n] = p
	c.mu.Unlock()
	c.watchers.Go(func() { c.watch(n, p) })
	return nil
}

// open does what a server needs after its start. A damaged server may never get that far, which is no failure.
func (c *Cluster) open(n int) {
	o, ok := c.driver.(opener)
	if !ok || c.err != nil {
		return
	}
	err := c.try(c.Patience, func() error {
		if !c.Running(n) {
			return nil
		}
		return o.open(n)
	})
	if err != nil {
		c.Truth.Saw("n%d does not come up", n)
	}
}

// living returns the process of server n if it runs and the lab has not failed, or else nil.
func (c *Cluster) living(n int) *process {
	if c.err != nil || !c.Running(n) {
		return nil
	}
	return c.process(n)
}

// Kill kills those of the servers that run.
func (c *Cluster) Kill(servers ...int) {
	var all []*process
	for _, n := range servers {
		if p := c.living(n); p != nil {
			c.Truth.Kill(n)
			all = append(all, p)
		}
	}
	kill(all)
}

// Stop tells each server to stop, one after the other, and waits for its end. One that does not end is killed.
func (c *Cluster) Stop(servers ...int) {
	for _, n := range servers {
		p := c.living(n)
		if p == nil {
			continue
		}
		c.Truth.Stop(n)
		p.ending.Store(true)
		p.signal(syscall.SIGTERM)
		select {
		case <-p.done:
		case <-time.After(time.Minute):
			c.Truth.Saw("n%d has not stopped after a minute", n)
			c.Kill(n)
		}
	}
}

// Pause freezes servers.
func (c *Cluster) Pause(servers ...int) {
	for _, n := range servers {
		if p := c.living(n); p != nil {
			c.Truth.Pause(n)
			p.paused.Store(true)
			p.signal(syscall.SIGSTOP)
		}
	}
}

// Resume lets paused servers go on.
func (c *Cluster) Resume(servers ...int) {
	for _, n := range servers {
		if p := c.living(n); p != nil {
			c.Truth.Resume(n)
			p.signal(syscall.SIGCONT)
			p.paused.Store(false)
		}
	}
}

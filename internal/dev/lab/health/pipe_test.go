package health

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// A pipeScene is a fault, and what a check of the piped logs must print in time.
type pipeScene struct {
	name   string
	play   func(c *lab.Cluster, leader int, followers []int) []int
	want   string // empty if the cluster must never be called down
	within time.Duration
	only   string // the name of the system for which it is played; empty for all
}

const isDown, isDegraded = "The cluster is down", "The cluster is degraded"

var pipeScenes = []pipeScene{
	{"follower-killed", func(c *lab.Cluster, _ int, f []int) []int { return do(c.Kill, f[0]) }, isDegraded, 15 * time.Second, ""},
	{"follower-paused", func(c *lab.Cluster, _ int, f []int) []int { return do(c.Pause, f[0]) }, isDegraded, 15 * time.Second, ""},
	{"leader-killed", func(c *lab.Cluster, leader int, _ []int) []int { return do(c.Kill, leader) }, isDegraded, 15 * time.Second, ""},
	{"followers-killed", func(c *lab.Cluster, _ int, f []int) []int { return do(c.Kill, f...) }, isDown, 10 * time.Second, ""},
	{"followers-paused", func(c *lab.Cluster, _ int, f []int) []int { return do(c.Pause, f...) }, isDown, 10 * time.Second, ""},
	{"majority-killed", func(c *lab.Cluster, leader int, f []int) []int { return do(c.Kill, leader, f[0]) }, isDown, 10 * time.Second, ""},
	{"all-killed", func(c *lab.Cluster, _ int, _ []int) []int { return do(c.Kill, c.Members()...) }, isDown, 30 * time.Second, ""},
	{"slow-disk", slowDisk, isDegraded, 15 * time.Second, "etcd"},
	{"slow-disk", slowDisk, "", 0, "consul"}, // heartbeats bypass the disk, so the leader misses it late or never
	{"quota", exceedQuota, "has reached its quota", 5 * time.Second, "etcd"},
	{"rolling-restart", restartInTurn, "", 0, ""},
}

var rollingRestarts = flag.Int("rolling-restarts", 10, "how often TestPipe restarts all servers in turn")

// patience returns how soon the scene must be announced. Only etcd's elections are known to be short, and tracecheck waits for one.
func (s pipeScene) patience(system *lab.System) time.Duration {
	if system.Name == "etcd" {
		return s.within
	}
	return max(s.within, 15*time.Second)
}

func slowDisk(c *lab.Cluster, _ int, followers []int) []int {
	c.SlowDisk(followers[0], 3*time.Second)
	return followers[:1]
}

// restartInTurn restarts all servers once. It begins with any of them, so the leader's turn may be the first or the last.
func restartInTurn(c *lab.Cluster, _ int, _ []int) []int {
	order := c.Members()
	rand.Shuffle(len(order), func(i, k int) { order[i], order[k] = order[k], order[i] })
	return restart(c, c.Stop, order...)
}

// exceedQuota raises the alarm with one value that is larger than the quota. The database stays small, so later writes get as far as
// the Raft log, and are refused when they are applied.
func exceedQuota(c *lab.Cluster, leader int, _ []int) []int {
	_, _ = c.API(leader, "POST", "/v3/kv/put", map[string]any{"key": []byte("ballast"), "value": make([]byte, 1_200_000)}) // see expectAlarm
	return nil
}

// expectAlarm fails unless the alarm is set, and the logs show what that release logs of it: 3.4 says that it is raised, and 3.6 says
// nothing until it refuses to apply a write.
func (r run) expectAlarm() {
	time.Sleep(2 * time.Second) // for any line that would show it
	alarms, err := r.API(r.Leader(), "POST", "/v3/maintenance/alarm", map[string]any{"action": "GET"})
	r.must(err)
	if !strings.Contains(alarms.Raw, "NOSPACE") {
		r.t.Fatalf("the alarm is not set: %s", alarms.Raw)
	}
	isLogged := slices.ContainsFunc(slices.Collect(maps.Values(r.logs())), showsQuota.Match)
	if want := r.System == lab.Etcd34; isLogged != want {
		r.t.Errorf("a line shows the alarm before the next write: %v, want %v", isLogged, want)
	}
}

var showsQuota = regexp.MustCompile(`NOSPACE|no space|space exceeded|exceeded backend quota`)

// TestPipe pipes the logs of real clusters through tracecheck, in each of the [deliveries].
func TestPipe(t *testing.T) {
	program := lab.Tracecheck(t)
	for _, system := range chosenOf(lab.Etcd34, lab.Etcd36, lab.Consul) {
		for _, s := range pipeScenes {
			if !isChosen(*sceneNames, s.name) || s.only != "" && s.only != system.Name {
				continue
			}
			name := fmt.Sprintf("pipe-%s-%s", system, s.name)
			o := lab.Options{System: system}
			if system.Name == "etcd" {
				o.Flags = []string{"--quota-backend-bytes", "1000000"}
			}
			if *keep != "" {
				o.Folder = filepath.Join(*keep, name)
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				s.try(run{Cluster: lab.ForTest(t, o), t: t, program: program})
			})
		}
	}
}

func (s pipeScene) try(r run) {
	r.writeFor(8 * time.Second) // the peers take some seconds to agree on their version
	var pipes []*pipe
	for _, d := range deliveries {
		pipes = append(pipes, r.pipe(d))
	}
	r.writeFor(5 * time.Second)
	leader := r.Leader()
	s.play(r.Cluster, leader, r.Others(leader))
	played := time.Now()
	if s.name == "quota" {
		r.expectAlarm()
	}
	for round := 1; s.name == "rolling-restart" && round < *rollingRestarts; round++ {
		pipes = append(pipes, r.pipe(endsWithProcess)) // the streams of the earlier ones have ended
		r.writeFor(3 * time.Second)
		s.play(r.Cluster, 0, nil)
	}
	r.writeFor(40 * time.Second)
	for _, p := range pipes {
		s.judge(r, p, played)
	}
}

// judge closes a pipe, and compares what it has said with the scene.
func (s pipeScene) judge(r run, p *pipe, played time.Time) {
	said := p.close()
	r.t.Logf("the %s pipe said:\n%s", p.name, said.since(played))
	want, since, within := s.want, played, s.patience(r.System)
	switch {
	case s.name == "quota":
		since = p.sawQuota
	case s.name == "slow-disk" && p.startsLate: // none of its lines names a leader, so the health is unknown
		want = ""
		if !said.first("The cluster works").IsZero() {
			r.t.Errorf("the %s pipe counted on a slow member", p.name)
		}
	case s.name == "all-killed" && !p.tellsExit: // no line shows it
		want = ""
	case s.name == "followers-paused" && p.startsLate: // the leader's lines are those of one that is cut off
		want = "The cluster may be down"
		if r.System.Name != "etcd" {
			within = 20 * time.Second // that is said only after an election, for which tracecheck allows 15 seconds
		}
	}
	if first := said.first(want); want != "" && (first.IsZero() || first.Sub(since) > within) {
		r.t.Errorf("the %s pipe did not say %q within %v", p.name, want, within)
	}
	if works := s.want == "" || s.want == isDegraded; works && slices.ContainsFunc(said, callsItDown) {
		r.t.Errorf("the %s pipe called a working cluster down", p.name)
	}
	if line := said.repeated(); line != "" && s.want != "" {
		r.t.Errorf("the %s pipe said twice: %s", p.name, line)
	}
}

func callsItDown(s saying) bool {
	return strings.Contains(s.text, isDown) || strings.Contains(s.text, "may be down")
}

// A pipe is a tracecheck that gets the lines of all servers as they are written.
type pipe struct {
	delivery
	process *exec.Cmd
	stop    chan struct{}
	running sync.WaitGroup
	said    transcript

	sawQuota time.Time // when it got the first line that shows a full quota; zero if it has got none
}

func (r run) pipe(d delivery) *pipe {
	p := &pipe{delivery: d, process: exec.Command(r.program, "check", "-"), stop: make(chan struct{})}
	in, err := p.process.StdinPipe()
	r.must(err)
	out, err := p.process.StderrPipe()
	r.must(err)
	r.must(p.process.Start())
	streams := d.attach(r)
	p.running.Go(func() { p.feed(in, streams) })
	p.running.Go(func() {
		for lines := bufio.NewScanner(out); lines.Scan(); {
			p.said = append(p.said, saying{time.Now(), lines.Text()})
		}
	})
	return p
}

func (p *pipe) feed(in io.Writer, streams []*stream) {
	for {
		for _, s := range streams {
			text := s.next()
			if p.sawQuota.IsZero() && showsQuota.Match(text) {
				p.sawQuota = time.Now()
			}
			_, _ = in.Write(text) // the check may have been killed
		}
		select {
		case <-p.stop:
			return
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// close kills the check, so that it prints no final report, and returns what it has said.
func (p *pipe) close() transcript {
	close(p.stop)
	_ = p.process.Process.Kill() // it may have ended
	p.running.Wait()
	_ = p.process.Wait() // the status is that of the signal
	return p.said
}

type saying struct {
	at   time.Time
	text string
}

type transcript []saying

// first returns when a text was first said, or the zero time.
func (t transcript) first(text string) time.Time {
	if k := slices.IndexFunc(t, func(s saying) bool { return strings.Contains(s.text, text) }); k >= 0 {
		return t[k].at
	}
	return time.Time{}
}

// repeated returns a line that was said twice, or "".
func (t transcript) repeated() string {
	seen := map[string]bool{}
	for _, s := range t {
		if seen[s.text] {
			return s.text
		}
		seen[s.text] = true
	}
	return ""
}

// since lists the lines with their times from some moment.
func (t transcript) since(zero time.Time) string {
	var text strings.Builder
	for _, s := range t {
		fmt.Fprintf(&text, "%6.1f s  %s\n", s.at.Sub(zero).Seconds(), s.text)
	}
	return text.String()
}

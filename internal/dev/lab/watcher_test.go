package lab

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tidwall/gjson"
)

// A watcher is a tracecheck that follows a folder with the logs of a cluster.
type watcher struct {
	t               *testing.T
	cluster         *Cluster
	program, folder string
	process         *exec.Cmd
}

func watch(t *testing.T, program string, c *Cluster) *watcher {
	w := &watcher{t: t, cluster: c, program: program, folder: t.TempDir()}
	if err := os.Mkdir(w.file("logs"), 0o755); err != nil {
		t.Fatal(err)
	}
	w.start()
	t.Cleanup(func() {
		w.end(syscall.SIGKILL)
		said, _ := os.ReadFile(w.file("said"))
		t.Logf("the watcher said:\n%s", strings.ReplaceAll(string(said), w.folder, ""))
	})
	return w
}

func (w *watcher) file(name string) string { return filepath.Join(w.folder, name) }

// link puts the log of each server into the folder, if it has one by now.
func (w *watcher) link() {
	for n := 1; n <= 9; n++ {
		_ = os.Link(w.cluster.Log(n), w.file("logs/"+Name(n)+".log"))
	}
}

func (w *watcher) start() {
	w.link()
	w.process = exec.Command(w.program, "check", "--follow", "--events", "--state", w.file("state"), "-o", "ndjson="+w.file("found"), w.file("logs"))
	said, err := os.OpenFile(w.file("said"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err == nil {
		defer said.Close()
		w.process.Stderr = said
		err = w.process.Start()
	}
	if err != nil {
		w.t.Error(err)
	}
}

// end returns the exit status, which is -1 if the signal has killed it.
func (w *watcher) end(signal syscall.Signal) int {
	_ = w.process.Process.Signal(signal) // it may have ended before
	_ = w.process.Wait()
	return w.process.ProcessState.ExitCode()
}

// harass kills the watcher and starts it again, until ctx is done. It returns how often.
func (w *watcher) harass(ctx context.Context, chance *rand.Rand) (kills int) {
	for {
		select {
		case <-ctx.Done():
			return kills
		case <-time.After(time.Duration(3+chance.IntN(15)) * time.Second):
		}
		w.link()
		time.Sleep(2 * time.Second)
		if code := w.end(syscall.SIGKILL); code != -1 {
			w.t.Errorf("the watcher has ended by itself, with status %d", code)
		}
		kills++
		time.Sleep(time.Duration(chance.IntN(4000)) * time.Millisecond)
		w.start()
	}
}

// found returns the lines of the report that match a query of gjson.
func (w *watcher) found(query string) []gjson.Result {
	text, _ := os.ReadFile(w.file("found"))
	return gjson.GetBytes(text, "..#("+query+")#").Array()
}

// await waits for a line of the report.
func (w *watcher) await(what string, found func() bool) {
	for deadline := time.Now().Add(time.Minute); !found(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			w.t.Fatalf("the watcher does not report %s", what)
		}
	}
}

// awaitLeader waits until the watcher has told of the current leader's election.
func (w *watcher) awaitLeader() {
	status, err := w.cluster.Status(w.cluster.Leader())
	if err != nil {
		w.t.Fatal(err)
	}
	w.await(fmt.Sprint("the leader of term ", status.Term), func() bool {
		return slices.ContainsFunc(w.found(`event=="elected"`), func(e gjson.Result) bool { return e.Get("term").Uint() == status.Term })
	})
}

// TestWatcher lets tracecheck follow a real etcd.
func TestWatcher(t *testing.T) {
	program, first := Tracecheck(t), cmp.Or(*seed, 1+rand.Uint64N(1_000_000))
	for _, system := range []*System{Etcd34, Etcd36, Etcd37} {
		if !chosen(*systems, system.String()) {
			continue
		}
		t.Run(fmt.Sprint(system, "/faults-", first), func(t *testing.T) { throughFaults(t, watch(t, program, ForTest(t, Options{System: system})), first) })
		t.Run(fmt.Sprint(system, "/split-brain"), func(t *testing.T) { splitBrain(t, watch(t, program, ForTest(t, Options{System: system}))) })
	}
}

// throughFaults plays the scenarios without an accident. Meanwhile the watcher is killed and started again.
func throughFaults(t *testing.T, w *watcher, seed uint64) {
	ctx, stop := context.WithCancel(t.Context())
	kills := make(chan int)
	go func() { kills <- w.harass(ctx, rand.New(rand.NewPCG(seed, 1))) }()
	for _, s := range Scenarios {
		// All play on one running cluster, so none can have settings of its own. Nor can etcd play Vault's.
		if !s.Accident && s.Prepare == nil && s.Fits(w.cluster.System, w.cluster.Servers) {
			s.Play(w.cluster, seed)
		}
	}
	stop()
	t.Logf("the watcher was killed %d times", <-kills)
	w.link()
	w.awaitLeader()
	code := w.end(syscall.SIGTERM)
	if alarms := w.found(`class=="violation"`); len(alarms) > 0 || code == 1 {
		t.Errorf("exit status %d, and false alarms: %v", code, alarms)
	}
}

// splitBrain makes two servers leaders of the next term, by forcing each into a cluster of its own.
func splitBrain(t *testing.T, w *watcher) {
	c := w.cluster
	w.awaitLeader()
	w.end(syscall.SIGTERM)
	w.start()
	two := c.Others(c.Leader())
	c.Kill(c.Members()...)
	elections := func() (n int) {
		for _, server := range two {
			log, _ := os.ReadFile(c.Log(server))
			n += strings.Count(string(log), "became leader at term")
		}
		return n
	}
	before := elections()
	c.Cut(two[0]) // otherwise one may hear from the other that it was removed, and exit
	c.Force(two[0])
	c.Force(two[1])
	w.await("anything, because the servers elect nobody", func() bool { return elections() >= before+2 })
	written := time.Now()
	var i01 []gjson.Result
	w.await("two leaders", func() bool {
		i01 = w.found(`rule.id=="I01"`)
		return len(i01) > 0
	})
	t.Logf("%s after the line of the second leader: %s", time.Since(written).Round(10*time.Millisecond), i01[0].Get("message"))
	if code := w.end(syscall.SIGTERM); code != 1 || i01[0].Get("class").Str != "violation" {
		t.Errorf("exit status %d after %s", code, i01[0])
	}
}

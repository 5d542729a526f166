package advice

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/internal/lab"
)

var (
	systems = flag.String("systems", "etcd-3.4", "the systems to run, such as etcd-3.4,nomad, or all")
	keep    = flag.String("keep", "", "keep the logs, the shelf and the disks of each state below this folder")
)

// clusters take snapshots early, drop the entries before them, and remove no dead server by themselves.
var clusters = []lab.Options{
	{System: lab.Etcd34, Flags: []string{"--snapshot-count", "25"}},
	{System: lab.Etcd36, Flags: []string{"--snapshot-count", "25"}},
	{System: lab.Etcd37, Flags: []string{"--snapshot-count", "25"}},
	{System: lab.Consul, Config: autopilot + "raft_snapshot_threshold = 70\nraft_snapshot_interval = \"5s\"\nraft_trailing_logs = 10\n"},
	{System: lab.Nomad, Config: autopilot + "server {\nraft_snapshot_threshold = 70\nraft_snapshot_interval = \"5s\"\nraft_trailing_logs = 10\n}\n"},
	{System: lab.Vault},
}

const autopilot = "autopilot {\ncleanup_dead_servers = false\nserver_stabilization_time = \"1s\"\n}\n"

func TestAdvice(t *testing.T) {
	program := lab.Tracecheck(t)
	for _, o := range clusters {
		chosen := func(prefix string) bool { return prefix == "all" || strings.HasPrefix(o.System.String(), prefix) }
		if !slices.ContainsFunc(strings.Split(*systems, ","), chosen) {
			continue
		}
		t.Run(o.System.String(), func(t *testing.T) {
			t.Parallel()
			if *keep != "" {
				o.Folder = filepath.Join(*keep, o.System.String())
				must(t, os.RemoveAll(o.Folder))
			}
			b := &bench{Cluster: lab.ForTest(t, o), program: program}
			b.live(t)
			for _, s := range b.states() {
				t.Run(s.name, func(t *testing.T) { b.try(t, s) })
			}
		})
	}
}

// An answer is what `tracecheck survivors -o json` prints.
type answer struct {
	Headline, Advice, From string
	Steps, Voters, Reasons []string
	Disks                  []struct {
		Name string
		Last entryID
	}
	exit int
}

type entryID struct{ Index, Term uint64 }

func (a answer) last(n int) entryID {
	for _, d := range a.Disks {
		if d.Name == lab.Name(n) {
			return d.Last
		}
	}
	return entryID{}
}

func (b *bench) ask(t *testing.T, folder string, left disks) (a answer) {
	cmd := exec.Command(b.program, "survivors", "-o", "json")
	for _, n := range slices.Sorted(maps.Keys(left)) {
		cmd.Args = append(cmd.Args, lab.Name(n))
	}
	var complaint strings.Builder
	cmd.Dir, cmd.Stderr = folder, &complaint
	out, _ := cmd.Output() // the status is part of the answer
	if err := json.Unmarshal(out, &a); err != nil {
		t.Fatalf("%v: %s", err, &complaint)
	}
	a.exit = cmd.ProcessState.ExitCode()
	return a
}

// try brings the cluster into a state, follows the advice, and judges the outcome.
func (b *bench) try(t *testing.T, s state) {
	if s.advice == "restore" && b.System != lab.Etcd34 {
		t.Skip("the lab has no etcdutl")
	}
	folder := filepath.Join(b.Folder, "states", s.name)
	left := disks{}
	for n, from := range s.disks {
		left[n] = filepath.Join(folder, lab.Name(n))
		copyFolder(t, left[n], from)
	}
	if s.damage != nil {
		s.damage(t, left[s.damaged])
	}
	a := b.ask(t, folder, left)
	row := fmt.Sprintf("exit %d, %s", a.exit, a.Advice)
	defer func() { t.Logf("%s | %s", row, a.Headline) }()
	if a.Advice != s.advice || a.exit != s.exit && s.exit != anyExit {
		t.Errorf("want %s and exit %d, got %s: %s", s.advice, s.exit, row, strings.Join(a.Reasons, "\n"))
	}
	if s.dropped && !strings.Contains(a.Headline, "the earlier forced recovery lost nothing") {
		t.Error("the forced recovery has lost writes, and the answer does not name that condition")
	}
	if !strings.HasPrefix(a.Steps[0], "Copy ") {
		t.Errorf("the first step is %q", a.Steps[0])
	}

	b.Truth.Did("state %s", s.name)
	b.install(t, left)
	o := &operator{bench: b, t: t, answer: a, left: left, from: a.From}
	o.follow()
	if a.Advice == "hold" {
		return
	}
	o.awaitWrite()
	kept := b.kept(t, s.acked, b.Up()...)
	row += fmt.Sprintf(", kept %d of %d", kept, len(s.acked))
	excused := s.allOld && strings.Contains(a.Headline, "only if none of these is an old copy")
	if a.Advice == "restart" && kept < len(s.acked) && !excused {
		t.Errorf("%d acknowledged writes are lost", len(s.acked)-kept)
	}
	if o.from != a.From {
		row += " from " + o.from
	}
	for n := range left {
		if o.from == "" || o.from == lab.Name(n) {
			continue
		}
		other := b.keptByForce(t, s.acked, n, left[n])
		row += fmt.Sprintf(", %s would keep %d", lab.Name(n), other)
		if other > kept {
			t.Errorf("%s keeps %d writes, and %s would keep %d", o.from, kept, lab.Name(n), other)
		}
	}
}

// kept returns how many of some writes every one of some servers has, once they have caught up.
func (b *bench) kept(t *testing.T, acked []string, servers ...int) int {
	lost := map[string]bool{}
	latest := b.Acknowledged()[len(b.Acknowledged())-1]
	for _, n := range servers {
		var missing []string
		b.await(t, lab.Name(n)+" to have the latest write", func() bool {
			var err error
			missing, err = b.Missing(n)
			return err == nil && !slices.Contains(missing, latest)
		})
		for _, key := range missing {
			if slices.Contains(acked, key) {
				lost[key] = true
			}
		}
	}
	return len(acked) - len(lost)
}

// keptByForce makes a new cluster from another disk than the advised one, and returns how many writes that keeps. It keeps
// none if it does not start.
func (b *bench) keptByForce(t *testing.T, acked []string, n int, folder string) int {
	if len(find(t, folder, "wal"))+len(find(t, folder, "raft.db")) == 0 {
		return 0
	}
	b.install(t, disks{n: folder})
	patience := b.Patience
	b.Patience /= 4
	defer func() { b.Patience = patience }()
	b.Force(n)
	if b.Write(b.Leader(n), 1) == 0 {
		return 0
	}
	return b.kept(t, acked, n)
}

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
	first   = flag.Uint64("seed", 1, "the first seed of the states that are made at random")
	seeds   = flag.Uint64("seeds", 10, "how many such states to try on each system")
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
			b.trySeeds(t)
		})
	}
}

// trySeeds tries states that nobody has chosen. In at most one of ten may the answer be that the disks cannot tell.
func (b *bench) trySeeds(t *testing.T) {
	tried, undecided := 0, 0
	for seed := *first; seed < *first+*seeds; seed++ {
		s := b.seeded(t, seed)
		t.Run(s.name, func(t *testing.T) {
			tried++
			if !b.try(t, s) {
				undecided++
			}
		})
	}
	t.Logf("it cannot tell in %d of %d states", undecided, tried)
	if 10*undecided > tried && tried >= 60 {
		t.Error("that is too often")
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

func (b *bench) ask(t *testing.T, folder string, left disks, backup bool) (a answer) {
	cmd := exec.Command(b.program, "survivors", "-o", "json")
	for _, n := range slices.Sorted(maps.Keys(left)) {
		cmd.Args = append(cmd.Args, lab.Name(n))
	}
	if backup {
		cmd.Args = append(cmd.Args, backupName)
	}
	var complaint strings.Builder
	cmd.Dir, cmd.Stderr = folder, &complaint
	out, _ := cmd.Output() // the status is part of the answer
	a.exit = cmd.ProcessState.ExitCode()
	if a.exit == 3 {
		return answer{Advice: "hold", Headline: strings.TrimSpace(complaint.String()), exit: a.exit}
	}
	if err := json.Unmarshal(out, &a); err != nil {
		t.Fatalf("%v: %s", err, &complaint)
	}
	return a
}

// prepare copies the disks of a state into a folder, and damages them.
func (b *bench) prepare(t *testing.T, s state) (folder string, left disks) {
	folder, left = filepath.Join(b.Folder, "states", s.name), disks{}
	for n, from := range s.disks {
		left[n] = filepath.Join(folder, lab.Name(n))
		copyFolder(t, left[n], from)
		if harm := s.harms[n]; harm != nil {
			harm(t, left[n])
		}
	}
	if s.damage != nil {
		s.damage(t, left[s.damaged])
	}
	if s.backup != "" {
		copyFolder(t, filepath.Join(folder, backupName), s.backup)
	}
	return folder, left
}

// try brings the cluster into a state, follows the advice, and judges the outcome. It returns false if there was no
// advice, although something could be kept.
func (b *bench) try(t *testing.T, s state) (decided bool) {
	folder, left := b.prepare(t, s)
	a := b.ask(t, folder, left, s.backup != "")
	row := fmt.Sprintf("exit %d, %s", a.exit, a.Advice)
	defer func() { t.Logf("%s | %s | %s", s.story, row, a.Headline) }()
	if s.advice != "" && (a.Advice != s.advice || a.exit != s.exit && s.exit != anyExit) {
		t.Errorf("want %s and exit %d, got %s: %s", s.advice, s.exit, row, strings.Join(a.Reasons, "\n"))
	}
	if s.dropped && !strings.Contains(a.Headline, "the earlier forced recovery lost nothing") {
		t.Error("the forced recovery has lost writes, and the answer does not name that condition")
	}
	if len(a.Steps) > 0 && !strings.HasPrefix(a.Steps[0], "Copy ") {
		t.Errorf("the first step is %q", a.Steps[0])
	}

	if s.foreign != 0 && a.From == lab.Name(s.foreign) {
		t.Fatal("the new cluster is made from the foreign disk")
	}

	b.Truth.Did("state %s", s.name)
	b.install(t, left)
	o := &operator{bench: b, t: t, answer: a, folder: folder}
	o.follow()
	seesNoWay := strings.HasPrefix(a.Headline, "No cluster can be started") || strings.HasPrefix(a.Headline, "These disks hold no")
	if a.Advice == "hold" && !seesNoWay {
		return !slices.ContainsFunc(b.rivals(t, s, left), func(r rival) bool { return s.advice == "" && b.keptBy(t, s.acked, r) > 0 })
	}
	kept := 0
	if !seesNoWay && !o.givesUp {
		o.awaitWrite()
		kept = b.kept(t, s.acked, b.Up()...)
	}
	row += fmt.Sprintf(", kept %d of %d", kept, len(s.acked))
	if kept == len(s.acked) {
		return true
	}
	excused := s.allOld && strings.Contains(a.Headline, "only if none of these is an old copy")
	if strings.Contains(a.Headline, "no committed entry is lost") && !excused {
		t.Errorf("%d acknowledged writes are lost", len(s.acked)-kept)
	}
	for _, r := range b.rivals(t, s, left) {
		other := b.keptBy(t, s.acked, r)
		row += fmt.Sprintf(", %s would keep %d", r.name, other)
		if other > kept {
			t.Errorf("the advice keeps %d writes, and %s would keep %d", kept, r.name, other)
		}
	}
	return true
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

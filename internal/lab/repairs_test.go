package lab

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/spec"
)

// A repair causes the fault of a row of [advice.Table], and does what the row says.
type repair struct {
	prepare func(*Options)
	damage  func(player)
	follow  func(player)
}

var repairs = map[spec.Repair]repair{
	spec.RepairMember:   {damage: wipeLast, follow: replaceLast},
	spec.RepairDiverged: {prepare: compareHashes, damage: player.changedValue, follow: replaceDiverged},
	spec.RepairQuota:    {prepare: smallQuota, damage: player.fullQuota, follow: compact},
}

// TestRepairs follows each piece of advice that changes something. Afterwards every member must vote, take part in new
// writes, and hold all that were acknowledged.
func TestRepairs(t *testing.T) {
	for _, row := range advice.Table {
		r, known := repairs[row.Repair]
		if !known {
			t.Fatalf("the lab cannot follow this: %s", row.Change)
		}
		for _, system := range chosenSystems() {
			if strings.EqualFold(system.Name, row.Program) {
				t.Run(fmt.Sprintf("%s/repair-%d", system, row.Repair), func(t *testing.T) { r.try(t, system, row) })
			}
		}
	}
}

func (r repair) try(t *testing.T, system *System, row advice.Row) {
	o := Options{System: system}
	if r.prepare != nil {
		r.prepare(&o)
	}
	p := player{ForTest(t, o), rand.New(rand.NewPCG(*seed, 0))}
	p.write()
	r.damage(p)

	// The others may replace a member without data by themselves, and then no advice is due.
	report, _ := exec.Command(Tracecheck(t), "check", p.Log(1), p.Log(2), p.Log(3)).CombinedOutput() // the status is that of the fault
	text := strings.Join(strings.Fields(string(report)), " ")
	if !strings.Contains(text, row.Change) && !strings.Contains(text, "and added again") {
		t.Errorf("the report does not give the advice:\n%s", report)
	}

	r.follow(p)
	p.Settle()
	p.write()
	p.Settle()
	for _, n := range p.Members() {
		p.insist("counting the writes", func() error {
			missing, err := p.Missing(n)
			if len(missing) > 0 {
				return fmt.Errorf("n%d lacks %v", n, missing)
			}
			return err
		})
	}
	if len(p.Up()) != p.Servers {
		t.Errorf("only %v are up", p.Up())
	}
	if p.Err() == nil {
		t.Logf("each of %d members holds all %d acknowledged writes", len(p.Up()), len(p.Acknowledged()))
	}
}

func wipeLast(p player) {
	p.suffer(killed, p.leader())
	p.Kill(p.Servers)
	p.write()
	p.Wipe(p.Servers)
	p.launch(p.Servers, nil)
	p.endure()
}

func replaceLast(p player) {
	n := p.Servers
	p.Stop(n)
	p.Copy(n)
	p.Settle() // the others take writes
	p.Remove(n)
	p.Readmit(n)
}

// ctl runs etcdctl until it succeeds.
func (p player) ctl(n int, args ...string) (out string) {
	p.insist("etcdctl "+args[0], func() (err error) {
		out, err = p.Etcdctl(n, args...)
		return err
	})
	return out
}

func replaceDiverged(p player) {
	byHash := make(map[string][]int)
	for _, n := range p.Members() {
		p.ctl(n, "snapshot", "save", p.file(Name(n)+".snapshot"))
		hash := gjson.Get(p.ctl(n, "endpoint", "hashkv", "-w", "json"), "0.HashKV.hash").Raw
		byHash[hash] = append(byHash[hash], n)
	}
	for _, members := range byHash {
		if n := members[0]; len(byHash) == 2 && len(members) == 1 {
			p.Stop(n)
			p.Remove(n)
			p.ctl(p.Up()[0], "alarm", "disarm")
			p.Readmit(n)
			return
		}
	}
	p.fail(errors.New("the hashes do not show one member that differs"))
}

func compact(p player) {
	p.ctl(1, "snapshot", "save", p.file("snapshot"))
	p.ctl(1, "compact", "--physical", gjson.Get(p.ctl(1, "endpoint", "status", "-w", "json"), "0.Status.header.revision").Raw)
	for _, n := range p.Members() {
		p.ctl(n, "defrag")
	}
	p.ctl(1, "alarm", "disarm")
}

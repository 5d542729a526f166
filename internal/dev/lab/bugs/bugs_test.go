package bugs

import (
	"errors"
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

var (
	keep  = flag.String("keep", "", "keep the evidence of each run below this folder, an absolute path")
	again = flag.String("again", "", "play nothing, and judge the evidence below this folder")
)

// A bug is a published one, with the steps that trigger it.
type bug struct {
	name string
	// fixed is nil while the bug is open, or if the lab cannot install a release with the fix.
	affected, fixed *lab.System
	// servers is their number at the start, 3 by default.
	servers int
	// trigger starts the servers, plays the bug, and looks for damage. It plays the same steps with both releases.
	trigger func(*run)
	// byAddress says that the running members hold different data, so that one address must be enough to find it.
	byAddress bool
}

var published = []bug{
	{name: "etcd-11651", affected: lab.EtcdRelease("3.4.3"), fixed: lab.EtcdRelease("3.4.16"), trigger: etcd11651, byAddress: true},
	{name: "etcd-14571", affected: lab.EtcdRelease("3.5.5"), fixed: lab.EtcdRelease("3.5.30"), trigger: etcd14571, byAddress: true},
	{name: "pysyncobj-202", affected: pySyncObj("0.3.15"), fixed: pySyncObj("0.3.16"), trigger: pySyncObj202},
	{name: "hashicorp-695", affected: hashicorpRaft("1.7.3"), trigger: hashicorp695},
	{name: "nats-7760", affected: lab.NATSRelease("2.12.3"), fixed: lab.NATSRelease("2.12.4"), trigger: nats7760, byAddress: true},
	{name: "kafka-15489", affected: kafkaRelease("3.4.1", 3), fixed: kafkaRelease("3.9.0", 3), trigger: kafka15489},
	{name: "kafka-kip-966", affected: kafkaRelease("3.9.0", 1), fixed: kafkaRelease("4.1.0", 1), trigger: kafka966},
	{name: "etcd-19557", affected: lab.EtcdRelease("3.5.5"), fixed: lab.EtcdRelease("3.5.30"), servers: 1, trigger: etcd19557},
	{name: "etcd-20967", affected: lab.EtcdRelease("3.5.5"), fixed: lab.EtcdRelease("3.5.30"), trigger: etcd20967},
	{name: "zookeeper-4925", affected: zooKeeperRelease("3.9.3"), fixed: zooKeeperRelease("3.9.4"), servers: 5, trigger: zooKeeper4925},
	{name: "nats-7567", affected: lab.NATSRelease("2.12.1"), servers: 5, trigger: nats7567},
	{name: "nats-7549", affected: lab.NATSRelease("2.12.1"), trigger: nats7549, byAddress: true},
	{name: "consul-8377", affected: lab.Consul, trigger: consul8377, byAddress: true},
	{name: "kafka-missed-tombstone", affected: kafkaRelease("3.9.0", 1), trigger: kafkaMissedTombstone},
}

// TestBugs plays each bug with a release that has it, and with one that does not.
func TestBugs(t *testing.T) {
	program := tracecheck(t)
	for _, b := range published {
		t.Run(b.name+"/affected", func(t *testing.T) {
			for _, a := range judge(t, program, b.evidence(t, "affected", b.affected)) {
				mustShow := slices.Contains(b.foundIn(t), a.kind) || a.kind == asked && b.byAddress
				if mustShow && !a.reported() {
					t.Errorf("the bug is no longer found in the %s:\n%s", a.kind, a.text)
				}
			}
		})
		if b.fixed != nil {
			t.Run(b.name+"/fixed", func(t *testing.T) { wantNothingReported(t, judge(t, program, b.evidence(t, "fixed", b.fixed))) })
		}
	}
}

// evidence returns the folder with the evidence of a run: a new one, or with -again an old one.
func (b bug) evidence(t *testing.T, side string, release *lab.System) string {
	name := filepath.Join(b.name, side)
	folder := filepath.Join(*again, name)
	if *again == "" {
		folder = b.play(t, name, release)
	}
	if *record {
		if err := b.pack(t, folder, b.sample(side+".tar.gz")); err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// play returns the folder with the evidence. It ends the test unless there is damage with the affected release, and none with
// the fixed one.
func (b bug) play(t *testing.T, name string, release *lab.System) string {
	r := prepare(t, name, lab.Options{System: release, Servers: b.servers, Title: b.name + " with " + release.String()})
	b.trigger(r)
	r.end()
	damage := strings.Join(r.damage, "; ")
	switch {
	case release == b.fixed && damage != "":
		r.must(errors.New("the fixed release is damaged: " + damage))
	case release == b.affected && damage == "":
		r.must(errors.New("the bug did not happen"))
	case damage != "":
		t.Log(damage)
	}
	return r.evidence
}

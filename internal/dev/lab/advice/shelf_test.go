package advice

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// A moment is the disks of a cluster at some time, and the writes that were acknowledged by then.
type moment struct {
	folder  string
	acked   []string
	backup  string // the path of one that was taken just before; usually empty
	dropped bool   // a forced recovery has dropped other acknowledged writes
}

// of returns the disks of some servers.
func (m moment) of(servers ...int) disks {
	all := disks{}
	for _, n := range servers {
		all[n] = filepath.Join(m.folder, lab.Name(n))
	}
	return all
}

// disks has the folder of each server whose disk is at hand.
type disks map[int]string

// A shelf holds the moments of one history. Servers a, b and c found the cluster, and d and e join it.
type shelf struct {
	a, b, c, d, e int // a leads from sameTerm to behind

	early    moment // before all were restarted
	sameTerm moment // b and c, copied while a led
	current  moment // all three have everything
	behind   moment // c has missed the last writes
	refused  moment // etcd has refused a member
	learner  moment // etcd has the learner d, and b has missed the last writes
	grown    moment // five voters, of which c has missed the last writes
	shrunk   moment // e was removed
	forced   moment // a was made a cluster of one from its disk of current, and took writes
	restored moment // it was restored from the backup of current, and c has missed its last writes
	foreign  moment // another cluster
}

// A bench is a cluster with its shelf.
type bench struct {
	*lab.Cluster
	shelf
	layout  layout
	changed map[int]*settings
	program string

	spareKeys string // the prefix of the keys that the operator may delete; usually empty
}

func (b *bench) is(system string) bool { return b.System.Name == system }

func (b *bench) isEtcd() bool { return b.is("etcd") }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func copyFolder(t *testing.T, to, from string) {
	t.Helper()
	must(t, os.RemoveAll(to))
	must(t, os.MkdirAll(filepath.Dir(to), 0o755))
	if out, err := exec.Command("cp", "-a", "--sparse=always", from, to).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// keep puts the disks of some servers on the shelf. They must be stopped or paused.
func (b *bench) keep(t *testing.T, name string, servers ...int) moment {
	t.Helper()
	must(t, b.Err())
	m := moment{folder: filepath.Join(b.Folder, "shelf", name), acked: b.Acknowledged()}
	for n, folder := range m.of(servers...) {
		copyFolder(t, folder, b.Data(n))
	}
	return m
}

// crash kills all servers at once, and keeps their disks.
func (b *bench) crash(t *testing.T, name string) moment {
	t.Helper()
	b.Kill(b.Members()...)
	return b.keep(t, name, b.Members()...)
}

// restart starts all servers, and waits until they have caught up.
func (b *bench) restart() {
	b.Start(b.Members()...)
	b.Settle()
}

// install stops the cluster, and leaves it with only some disks.
func (b *bench) install(t *testing.T, from disks) {
	t.Helper()
	b.Kill(b.Members()...)
	b.Wipe(b.Members()...)
	clear(b.changed)
	if b.layout.newest != nil {
		b.Use(b.System)
	}
	for n, folder := range from {
		copyFolder(t, b.Data(n), folder)
	}
}

// live plays the history.
func (b *bench) live(t *testing.T) {
	b.sow(t)
	b.Write(b.Leader(), 30)
	b.Settle()
	b.early = b.crash(t, "early")

	b.restart()
	b.a = b.Leader()
	must(t, b.Err())
	b.b, b.c = b.Others(b.a)[0], b.Others(b.a)[1]
	b.Write(b.a, 30)
	b.Settle()
	for _, n := range b.Others(b.a) { // one at a time, so that a goes on leading
		b.Pause(n)
		b.sameTerm = b.keep(t, "same-term", n)
		b.Resume(n)
	}
	b.Write(b.Leader(), 30)
	b.Settle()
	b.awaitSnapshots(t)
	backup := b.save(t, "current", b.Leader())
	b.Pause(b.Members()...)
	b.current = b.keep(t, "current", b.Members()...)
	b.current.backup = backup
	b.Resume(b.Members()...)
	b.Settle()
	b.Kill(b.c)
	b.Write(b.Leader(), 20)
	b.behind = b.crash(t, "behind")

	b.restart()
	if b.isEtcd() {
		b.liveWithLearner(t)
	} else {
		b.d = b.Add()
		b.Settle()
	}
	b.e = b.Add()
	b.Settle()
	b.Kill(b.c)
	b.Write(b.Leader(), 20)
	b.grown = b.crash(t, "grown")

	b.restart()
	b.Remove(b.e)
	b.Enrol(b.e)
	b.Write(b.Leader(), 10)
	b.Settle()
	b.shrunk = b.crash(t, "shrunk")

	before := len(b.Acknowledged())
	b.install(t, b.current.of(b.a))
	b.Force(b.a)
	b.Write(b.Leader(), 10)
	// etcd drops what it does not know to be committed. That is gone before survivors is asked, so no advice can keep it.
	// The state "forced-alone" demands that the answer says so.
	dropped, err := b.Missing(b.a)
	must(t, err)
	b.Kill(b.a)
	b.forced = b.keep(t, "forced", b.a)
	b.forced.acked = slices.Concat(b.current.acked, b.forced.acked[before:])
	b.forced.dropped = slices.ContainsFunc(b.forced.acked, func(key string) bool { return slices.Contains(dropped, key) })
	b.forced.acked = slices.DeleteFunc(b.forced.acked, func(key string) bool { return slices.Contains(dropped, key) })

	b.liveRestored(t)
	b.liveForeign(t)
}

// takesSnapshots reports whether the servers keep snapshots in the folder "raft".
func (b *bench) takesSnapshots() bool { return strings.Contains(b.Config, snapshotEarly) }

// awaitSnapshots waits until each such server has one.
func (b *bench) awaitSnapshots(t *testing.T) {
	if !b.takesSnapshots() {
		return
	}
	for _, n := range b.Members() {
		b.await(t, "a snapshot", func() bool { return len(find(t, b.Data(n), "state.bin")) > 0 })
	}
}

// liveWithLearner has etcd refuse a member, and add d as a learner, which it then promotes.
func (b *bench) liveWithLearner(t *testing.T) {
	b.await(t, "a refused member", func() bool {
		_, err := b.addToEtcd(b.a, false)
		return err != nil && strings.Contains(err.Error(), "Peer URLs already exists")
	})
	b.Settle()
	b.refused = b.crash(t, "refused")

	b.restart()
	b.d = 4
	var id string
	b.await(t, "a learner", func() bool {
		id, _ = b.addToEtcd(b.d, true)
		return id != ""
	})
	b.Enrol(b.d)
	b.Start(b.d)
	b.awaitCaughtUp(t, b.b, b.d)
	b.Kill(b.b)
	b.Write(b.Leader(), 20)
	b.awaitCaughtUp(t, b.d)
	b.Stop(b.d) // so that its database has all that it applied
	b.Stop(b.a) // etcd writes a new commit index only with the next entry, so after a kill the learner might know of more than this voter
	b.learner = b.crash(t, "learner")

	b.Start(b.Members()...)
	b.await(t, "a promotion", func() bool {
		_, err := b.API(b.Leader(), "POST", "/v3/cluster/member/promote", map[string]any{"ID": id})
		return err == nil
	})
	b.Settle()
}

func (b *bench) awaitCaughtUp(t *testing.T, servers ...int) {
	goal, err := b.Status(b.Leader())
	must(t, err)
	for _, n := range servers {
		b.await(t, lab.Name(n)+" to catch up", func() bool {
			s, err := b.Status(n)
			return err == nil && s.Commit >= goal.Commit
		})
	}
}

func peerURL(n int) string { return "http://" + lab.IP(n) + ":2380" }

// addToEtcd asks the leader to add a member with the address of server n, and returns its id.
func (b *bench) addToEtcd(n int, learner bool) (string, error) {
	answer, err := b.API(b.Leader(), "POST", "/v3/cluster/member/add", map[string]any{"peerURLs": []string{peerURL(n)}, "isLearner": learner})
	return answer.Get("member.ID").String(), err
}

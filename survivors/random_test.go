package survivors_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/survivors"
)

// A cluster does what Raft allows, in single steps without messages, and changes its voters one at a time. It knows what
// was committed.
type cluster struct {
	*rand.Rand
	servers   []*server
	founders  []int
	term      uint64
	committed []entry // all entries that were ever committed
}

// An entry has voters if it changes them: a bit for each server.
type entry struct {
	term   uint64
	voters uint
}

type server struct {
	log    []entry
	term   uint64
	commit int
	leads  bool
	acks   map[int]int // of a leader: up to where each follower has told it that it holds its log
}

func (s *server) last() uint64 {
	if len(s.log) == 0 {
		return 0
	}
	return s.log[len(s.log)-1].term
}

func (s *server) ahead(of *server) bool {
	return s.last() > of.last() || s.last() == of.last() && len(s.log) > len(of.log)
}

func members(bits uint) (all []int) {
	for i := range 8 {
		if bits>>i&1 != 0 {
			all = append(all, i)
		}
	}
	return all
}

// voters returns the latest voters in the log of a server, and their index.
func (c *cluster) voters(s *server) (voters []int, index int) {
	for i, e := range slices.Backward(s.log) {
		if e.voters != 0 {
			return members(e.voters), i + 1
		}
	}
	return c.founders, 0
}

// majority reports whether a majority of the voters that s knows meets a condition.
func (c *cluster) majority(s *server, meets func(id int) bool) bool {
	voters, _ := c.voters(s)
	return 2*len(slices.DeleteFunc(slices.Clone(voters), func(id int) bool { return !meets(id) })) > len(voters)
}

// canWin reports whether a candidate gets a majority from some servers.
func (c *cluster) canWin(candidate int, asked []int) bool {
	s := c.servers[candidate]
	voters, _ := c.voters(s)
	return slices.Contains(voters, candidate) && c.majority(s, func(id int) bool { return slices.Contains(asked, id) && !c.servers[id].ahead(s) })
}

// elect makes a server the leader of the next term, if those that it asks allow it.
func (c *cluster) elect(candidate int) {
	asked := append(members(c.Uint()%(1<<len(c.servers))), candidate)
	if !c.canWin(candidate, asked) {
		return
	}
	c.term++
	for _, v := range asked {
		c.servers[v].term, c.servers[v].leads = c.term, false
	}
	s := c.servers[candidate]
	s.leads, s.acks = true, map[int]int{}
	s.log = append(s.log, entry{term: c.term})
}

// change lets a leader add or remove a voter, once it has committed the change before and an entry of its term.
func (c *cluster) change(leader, id int) {
	l := c.servers[leader]
	voters, index := c.voters(l)
	if !l.leads || id == leader || index > l.commit || l.commit == 0 || l.log[l.commit-1].term != l.term {
		return
	}
	bits := uint(1) << id
	for _, v := range voters {
		bits ^= 1 << v
	}
	l.log = append(l.log, entry{l.term, bits})
}

// send copies the log of a leader to a follower, up to an entry.
func (c *cluster) send(from, to, end int) {
	l, f := c.servers[from], c.servers[to]
	if from == to || !l.leads || f.term > l.term {
		return
	}
	f.term, f.leads = l.term, false
	if end > len(f.log) || !slices.Equal(f.log[:end], l.log[:end]) {
		f.log = slices.Clone(l.log[:end])
	}
	f.commit = max(f.commit, min(l.commit, end))
	l.acks[to] = max(l.acks[to], end)
}

// commit lets a leader see which entries of its own term a majority has.
func (c *cluster) commit(leader int) {
	l := c.servers[leader]
	for end := len(l.log); l.leads && end > l.commit && l.log[end-1].term == l.term; end-- {
		if c.majority(l, func(id int) bool { return id == leader || l.acks[id] >= end }) {
			l.commit = end
			if end > len(c.committed) {
				c.committed = slices.Clone(l.log[:end])
			}
		}
	}
}

func newCluster(seed uint64) *cluster {
	c := &cluster{Rand: rand.New(rand.NewPCG(seed, 0))}
	for range []int{1, 3, 3, 4, 5, 5}[c.IntN(6)] {
		c.servers = append(c.servers, &server{})
	}
	c.founders = members(1<<(len(c.servers)-c.IntN(2)*c.IntN(len(c.servers))) - 1)
	return c
}

// run takes random steps. Most are those of the latest leader, so that something is committed.
func (c *cluster) run(steps int) {
	for range steps {
		at := c.IntN(len(c.servers))
		if latest := slices.IndexFunc(c.servers, func(s *server) bool { return s.leads && s.term == c.term }); latest >= 0 && c.IntN(4) > 0 {
			at = latest
		}
		switch s := c.servers[at]; c.IntN(12) {
		case 0:
			c.elect(c.IntN(len(c.servers)))
		case 1:
			c.change(at, c.IntN(len(c.servers)))
		case 2, 3:
			if s.leads {
				s.log = append(s.log, entry{term: s.term})
			}
		case 4, 5, 6:
			c.commit(at)
		default:
			c.send(at, c.IntN(len(c.servers)), max(0, len(s.log)-c.IntN(2)*c.IntN(3)))
		}
	}
}

func name(id int) string { return fmt.Sprint("n", id) }

// disk is what a server leaves behind. It may know less than the server did, and have a snapshot.
func (c *cluster) disk(id int) *survivors.Disk {
	s := c.servers[id]
	d := &survivors.Disk{Name: name(id), Member: name(id), Term: s.term, System: systems["compare"]}
	d.Commit = uint64(c.IntN(s.commit + 1))
	cut := c.IntN(int(d.Commit) + 1)
	if cut > 0 {
		d.Snapshot = survivors.ID{Index: uint64(cut), Term: s.log[cut-1].term}
	}
	for i := c.IntN(cut + 1); i < len(s.log); i++ {
		at := uint64(i + 1)
		d.Log = append(d.Log, survivors.Entry{Index: at, Last: at, Term: s.log[i].term, Sum: uint32(s.log[i].term*1000 + at)})
	}
	config := func(index int, voters []int) {
		c := survivors.Config{Index: uint64(index)}
		for _, v := range voters {
			c.Voters = append(c.Voters, name(v))
		}
		if index <= cut {
			d.Configs = nil
		}
		d.Configs = append(d.Configs, c)
	}
	config(1, c.founders)
	for i, e := range s.log {
		if e.voters != 0 {
			config(i+1, members(e.voters))
		}
	}
	return d
}

func id(d *survivors.Disk) int { return int(d.Name[1] - '0') }

// holds reports whether a log begins with some entries.
func holds(log, entries []entry) bool {
	return len(log) >= len(entries) && slices.Equal(log[:len(entries)], entries)
}

// TestNothingWrongIsSaid compares the disks of clusters that did nothing wrong, some of them or all, with what the cluster
// had really committed.
func TestNothingWrongIsSaid(t *testing.T) {
	seen := map[survivors.Advice]int{}
	for seed := range uint64(5000) {
		c := newCluster(seed)
		c.run(20 + c.IntN(100))
		var disks []*survivors.Disk
		for _, id := range c.Perm(len(c.servers))[:1+c.IntN(len(c.servers))] {
			disks = append(disks, c.disk(id))
		}
		r := survivors.Compare(disks)
		seen[r.Plan.Advice]++
		require.Empty(t, r.Conflicts, "seed %d", seed)
		require.Equal(t, c.electable(disks) != nil, r.Majority, "seed %d", seed)
		c.judgeRestart(t, r, seed)
		if r.Pick != nil {
			require.True(t, holds(c.servers[id(r.Pick)].log, c.committed[:r.Committed]), "seed %d: what is known to be committed survives", seed)
		}
		for _, o := range r.Only {
			for i := o.From; i <= o.To && o.Fate != survivors.Perhaps; i++ {
				committed := i <= uint64(len(c.committed)) && c.committed[i-1] == c.servers[id(o.Disk)].log[i-1]
				require.Equal(t, committed, o.Fate == survivors.Committed, "seed %d: entry %d of %s", seed, i, o.Disk.Name)
			}
		}
	}
	require.Greater(t, min(seen[survivors.Restart], seen[survivors.NewCluster]), 500)
}

// electable returns the servers that can become leader if only those with some disks and a log are started.
func (c *cluster) electable(disks []*survivors.Disk) (all []int) {
	var running []int
	for _, d := range disks {
		if len(c.servers[id(d)].log) > 0 {
			running = append(running, id(d))
		}
	}
	for _, candidate := range running {
		if c.canWin(candidate, running) {
			all = append(all, candidate)
		}
	}
	return all
}

// judgeRestart follows the advice to restart: there must be a leader, and whichever it is, it has all that was committed.
func (c *cluster) judgeRestart(t *testing.T, r *survivors.Result, seed uint64) {
	if r.Plan.Advice != survivors.Restart {
		return
	}
	leaders := c.electable(r.Plan.First)
	require.NotEmpty(t, leaders, "seed %d", seed)
	for _, leader := range leaders {
		require.True(t, holds(c.servers[leader].log, c.committed), "seed %d: n%d would lose committed entries", seed, leader)
	}
}

// TestOldCopies puts old copies in the place of some disks. As long as one voter still has every committed entry, the
// advice must lose none, in whatever order it lets the members start, or else say that it cannot tell.
func TestOldCopies(t *testing.T) {
	seen := map[bool]int{} // by whether the disks show it
	for seed := range uint64(5000) {
		c := newCluster(seed)
		c.run(20 + c.IntN(40))
		old := map[int]*server{}
		for id, s := range c.servers {
			if c.IntN(3) > 0 {
				old[id] = &server{log: slices.Clone(s.log), term: s.term, commit: s.commit}
			}
		}
		c.run(c.IntN(60))
		for id, s := range old {
			c.servers[id] = s
		}
		var disks []*survivors.Disk
		for id := range c.servers {
			disks = append(disks, c.disk(id))
		}
		r := survivors.Compare(disks)
		loses := func(id int) bool { return !holds(c.servers[id].log, c.committed) }
		if leaders := c.electable(disks); slices.ContainsFunc(leaders, loses) && !loses(id(r.Best)) {
			seen[len(r.Conflicts) > 0]++
			if r.Certain() || len(r.Conflicts) > 0 {
				c.judgeRestart(t, r, seed)
			}
		}
	}
	require.Greater(t, min(seen[true], seen[false]), 20)
}

package kraft

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file gathers the evidence for lost metadata: which offsets were committed, and with which log each leader was elected. It
// passes both to the invariants, where Leader Completeness fails if a leader lacks an earlier commit. loss.go then words the finding.
// A log is written as a [spec.Tip], whose Index is the log end offset and whose Run stands for the epoch of the last record.

// quorumRecord is what all inputs together show of a quorum: what was committed, and where each epoch began. Logs, disks,
// dumps and answers only add to it. It passes both lists on as facts, and Leader Completeness compares them.
type quorumRecord struct {
	commits   []commit   // the highest of each epoch
	elections []election // in ascending epochs

	topics       map[metadata.UUID]*topic
	removals     int // how many of them were deleted; see keptTopics
	forgotTopics bool
	migration    migration
	withoutID    map[string]evidence // the directories that have only a topic's name

	newest  answer       // of the leader of the latest epoch
	split   *spec.Breach // answers suggest two quorums, and do not prove it yet
	isSplit bool         // they have proved it

	// deferred says that the facts wait for the end of the input. Disks are read side by side, so the records that a leader
	// lacks come after its election.
	deferred bool
	losses   int // how many were reported
}

// evidence is a line, and what its server does there.
type evidence struct {
	ref    spec.Ref
	server spec.ID
	what   string
}

// commit says that a log was committed up to its end.
type commit struct {
	log   spec.Tip
	epoch uint64 // every leader of a later epoch must have been elected with it
	evidence

	published, lost bool // the invariants have got it; a finding has reported it as lost
}

// election is the log with which the leader of an epoch began.
type election struct {
	epoch uint64
	log   spec.Tip
	exact bool // otherwise the log ended at log.Index or earlier
	evidence

	published bool
}

// keptElections bounds both lists of the record.
const keptElections = 256

func (m *Machine) here(n *node, what string) evidence { return evidence{m.base.Ref(), n.id, what} }

// tip returns the log that ends at an offset, with a record of an epoch.
func (m *Machine) tip(end, epoch uint64) spec.Tip {
	return spec.Tip{Index: end, Run: m.base.Lineage.Open(epoch)}
}

// addCommit records a commit, unless one of the same epochs implies it.
func (m *Machine) addCommit(c commit) {
	r := &m.record
	m.base.MaxCommit = max(m.base.MaxCommit, c.log.Index)
	for i := len(r.commits) - 1; i >= 0; i-- {
		if was := &r.commits[i]; was.epoch == c.epoch && was.log.Run == c.log.Run {
			if c.log.Index > was.log.Index {
				c.lost = was.lost
				*was = c
				m.unpublished = m.unpublished || !c.published
			}
			return
		}
	}
	r.commits, m.unpublished = append(latest(r.commits, keptElections), c), true
}

// addElection records where an epoch began, unless an earlier line has shown that at least as precisely.
func (m *Machine) addElection(e election) {
	r := &m.record
	r.elections = latest(r.elections, keptElections)
	at, found := slices.BinarySearchFunc(r.elections, e.epoch, func(e election, epoch uint64) int { return cmp.Compare(e.epoch, epoch) })
	switch {
	case !found:
		r.elections = slices.Insert(r.elections, at, e)
	case !r.elections[at].exact && (e.exact || e.log.Index < r.elections[at].log.Index):
		r.elections[at] = e
	default:
		return
	}
	m.unpublished = true
}

// latest drops the older half of a list that has twice as many elements as are kept.
func latest[T any](list []T, kept int) []T {
	if len(list) < 2*kept {
		return list
	}
	return slices.Delete(list, 0, kept)
}

// epochReaches records that the record before an offset is of an epoch, which therefore began earlier.
func (m *Machine) epochReaches(n *node, epoch, end uint64, what string) {
	if n.empty == nil && epoch > 0 && end > 0 {
		m.addElection(election{epoch: epoch, log: spec.Tip{Index: end - 1}, evidence: m.here(n, what)})
	}
}

// commitSnapshot records that all in a snapshot is committed, unless its own server's log shows that it has a wrong name.
func (m *Machine) commitSnapshot(n *node, a *Action) {
	if epoch, known := n.disk.epochAt(a.Offset - 1); known && n.disk.end >= a.Offset && epoch != a.Epoch {
		return
	}
	what := sprintf("has snapshot %d-%d, so all below offset %[1]d is committed", a.Offset, a.Epoch)
	// A later leader than that of its last record may have committed it, but none after the epoch that its server is in.
	m.addCommit(commit{log: m.tip(a.Offset, a.Epoch), epoch: max(a.Epoch+1, n.stable.Epoch) - 1, evidence: m.here(n, what)})
	m.epochReaches(n, a.Epoch, a.Offset, what)
}

// publish passes what is new in the record to the invariants. An election waits for the name of its leader, unless no
// more input follows.
func (m *Machine) publish(atEnd bool) {
	r, lineage := &m.record, &m.base.Lineage
	m.unpublished = false
	for i := range r.elections {
		e := &r.elections[i]
		if leader := m.leaderIn(e.epoch); !e.published && (leader != spec.Nil || atEnd) {
			e.published = true
			m.base.AddFact(&spec.Fact{Kind: spec.Elected, Server: leader, Term: e.epoch, Known: true, Tip: e.log})
		}
	}
	for i := range r.commits {
		c := &r.commits[i]
		if c.log.Run == 0 && m.firstWithout(c) != nil { // the offsets alone decide, whatever the epoch of its last record
			c.log.Run = lineage.Open(c.epoch)
		}
		if !c.published && c.log.Run != 0 {
			c.published = true
			m.base.AddFact(&spec.Fact{Kind: spec.Committed, Server: c.server, Term: c.epoch, Tip: c.log, Index: c.log.Index})
		}
	}
}

// leaderIn returns the leader of an epoch, or Nil if it is not known.
func (m *Machine) leaderIn(epoch uint64) spec.ID {
	return m.base.Lineage.Run(m.base.Lineage.Find(epoch)).Leader
}

// firstWithout returns the first election whose winner lacked a commit, or nil.
func (m *Machine) firstWithout(c *commit) *election {
	for i := range m.record.elections {
		if e := &m.record.elections[i]; e.epoch > c.epoch && m.base.Lineage.Same(e.log, c.log, c.log.Index) == spec.Fails {
			return e
		}
	}
	return nil
}

// mostUpToDate returns the server whose log on disk would win an election, or nil if none was read.
func (m *Machine) mostUpToDate() (best *node) {
	for _, n := range m.nodes {
		if n != nil && n.disk.known && (best == nil || n.disk.compare(&best.disk) > 0) {
			best = n
		}
	}
	return best
}

func (d *diskLog) compare(other *diskLog) int {
	return cmp.Or(cmp.Compare(d.epoch, other.epoch), cmp.Compare(d.end, other.end))
}

// inputEnds passes on what had to wait for the rest of the input.
func (m *Machine) inputEnds() {
	for _, n := range m.nodes {
		if n != nil && n.fetched {
			m.commitFetched(n)
		}
	}
	if best := m.mostUpToDate(); best != nil && best.disk.epoch > 0 {
		m.commitTopics(best.disk.epoch)
	}
	m.publish(true)
}

// inputJudged reports what the invariants have not explained by the end.
func (m *Machine) inputJudged() {
	for _, n := range m.nodes {
		if n != nil {
			m.settleRewind(n)
		}
	}
	m.logsHoldTopics()
	if r := &m.record; r.split != nil {
		m.base.AddBreach(r.split)
		r.split = nil
	}
}

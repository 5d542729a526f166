package kraft

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// The invariants speak of Raft's terms and indexes. This file rewrites their breaches for an operator of Kafka. Most of it is about
// Leader Completeness, whose breach means that committed metadata is lost. The finding then says which offsets are gone, which topics
// and other changes they held, what may have caused it, and which disk still has them.

const (
	causesOfLoss = "The usual cause is a voter that came back with an old disk, or that was formatted again"
	copyFirst    = "before anything restarts, copy __cluster_metadata-0 of every controller and broker, and the brokers' partition directories. "
)

var inKafkasWords = strings.NewReplacer("term ", "epoch ", "that term", "that epoch", "currentTerm", "epoch")

// Explain rewrites the breach of an invariant in Kafka's words. It returns false if the breach only repeats a loss that has
// been reported.
func (m *Machine) Explain(b *spec.Breach) bool {
	switch b.Rule.Name {
	case "election-safety":
		m.explainTwoLeaders(b)
	case "leader-completeness":
		if l := m.newLoss(); l != nil {
			l.explain(b)
			return true
		}
		fallthrough
	case "state-machine-safety":
		if m.record.losses > 0 && m.base.Group.Shows&spec.ShowsContents != 0 {
			return false
		}
	}
	b.Message, b.Allowed = inKafkasWords.Replace(b.Message), inKafkasWords.Replace(b.Allowed)
	for i := range b.Why {
		b.Why[i].What = inKafkasWords.Replace(b.Why[i].What)
	}
	return true
}

// loss is a commit that the winner of a later election lacked.
type loss struct {
	*Machine
	commit   *commit
	election *election
	from     uint64 // the first offset that is known to be lost
}

// newLoss returns the largest loss that has not been reported, or nil.
func (m *Machine) newLoss() (l *loss) {
	r, lineage := &m.record, &m.base.Lineage
	for i := range r.commits {
		c := &r.commits[i]
		if e := m.firstWithout(c); e != nil && !c.lost && (l == nil || c.log.Index > l.commit.log.Index) {
			l = &loss{m, c, e, min(e.log.Index, c.log.Index-1)}
		}
	}
	if l == nil {
		return nil
	}
	if common, known := lineage.Common(l.election.log, l.commit.log); known {
		l.from = common.Index
	}
	for i := range r.commits {
		c := &r.commits[i]
		c.lost = c.lost || m.firstWithout(c) != nil && l.covers(c.log)
	}
	l.commit.lost = true
	r.losses++
	return l
}

// covers reports whether the last record of a log is on the branch that was lost.
func (l *loss) covers(log spec.Tip) bool {
	lineage, committed := &l.base.Lineage, l.commit.log
	epoch, _ := lineage.Term(log)
	return log.Index > l.from && epoch < l.election.epoch && lineage.Same(log, committed, min(log.Index, committed.Index)) != spec.Fails
}

func (l *loss) explain(b *spec.Breach) {
	c, e := l.commit, l.election
	leader, offsets := "a controller", sprintf("offsets %d to %d", l.from, c.log.Index-1)
	if id := l.leaderIn(e.epoch); id != spec.Nil {
		leader, b.Server = "node "+l.base.Name(id), id
	}
	if l.from+1 == c.log.Index {
		offsets = sprintf("offset %d", l.from)
	}
	if !e.exact {
		offsets = "at least " + offsets
	}
	b.Message = sprintf("committed metadata is lost: %s became leader of epoch %d without %s", leader, e.epoch, offsets)
	hidden.SetProvesLoss(b, true)
	committed, later := l.changes()
	if len(committed) > 0 {
		b.Message += ", which held " + metadata.Describe(committed)
	}
	if len(later) > 0 {
		b.Message += ". Later records, which may have been committed too, held " + metadata.Describe(later)
	}
	b.Allowed = sprintf("a leader whose log has every record below offset %d", c.log.Index)
	b.About, b.Help = sprintf("epoch %d", e.epoch), l.rescue()+l.causes()
	if c.ref == b.Ref && l.action.Kind != InputEnds {
		l.cite(b, e.evidence, c.evidence)
	} else {
		l.cite(b, c.evidence, e.evidence)
	}
}

// causes says how the records may have been lost.
func (l *loss) causes() string {
	committer := l.node(l.leaderIn(l.commit.epoch))
	if committer.voters.areOnly(committer.id) && committer.id == l.leaderIn(l.election.epoch) {
		return "Kafka lets the only voter commit records before it has flushed them, so a loss of power explains this. So does an old or empty disk"
	}
	for _, n := range []*node{committer, l.node(l.leaderIn(l.election.epoch))} {
		if n.overlooked.ref != 0 {
			return l.blameOldVoters(n)
		}
	}
	return causesOfLoss
}

func (m *Machine) lineOf(e evidence) spec.Evidence {
	return spec.Evidence{Ref: e.ref, Server: m.base.Name(e.server), What: e.what}
}

// cite replaces the evidence of a breach, and moves it to the last of those lines.
func (m *Machine) cite(b *spec.Breach, lines ...evidence) {
	b.Why = nil
	for _, line := range lines {
		if line.ref != 0 {
			b.Why = append(b.Why, m.lineOf(line))
		}
	}
	if last := lines[len(lines)-1].ref; last != b.Ref || m.action.Kind == InputEnds || m.action.Kind == InputJudged {
		b.Ref, b.Step, b.Before, b.Fields = last, "", "", nil
	}
}

// change is a record in the log of a server.
type change struct {
	metadata.Change
	epoch    uint64
	reported bool // a loss has named it
}

// keptChanges is how many of a log's last changes a loss can name, at least. Topics are not limited.
const keptChanges = 1 << 12

// changes returns what the lost records held: those that were committed, and those after them.
func (l *loss) changes() (committed, later []metadata.Change) {
	var all []metadata.Change
	for _, t := range l.record.topics {
		if t.created.Index > 0 && l.covers(t.created) {
			t.reported = true
			all = append(all, metadata.Change{Type: metadata.Topic, Offset: t.created.Index - 1, Name: t.name})
		}
	}
	for _, n := range l.nodes {
		for i := 0; n != nil && i < len(n.changes); i++ {
			if c := n.changes[i]; l.covers(l.tip(c.Offset+1, c.epoch)) {
				n.changes[i].reported = true
				all = append(all, l.named(c.Change))
			}
		}
	}
	slices.SortFunc(all, func(a, b metadata.Change) int {
		return cmp.Or(cmp.Compare(a.Offset, b.Offset), cmp.Compare(a.Name, b.Name))
	})
	end, _ := slices.BinarySearchFunc(all, l.commit.log.Index, func(c metadata.Change, end uint64) int { return cmp.Compare(c.Offset, end) })
	return all[:end], all[end:]
}

// named adds the name of its topic to a change that has only the id.
func (m *Machine) named(c metadata.Change) metadata.Change {
	if t := m.record.topics[c.Topic]; t != nil && c.Name == "" {
		c.Name = t.name
	}
	return c
}

// rescue says where the lost records still are, and what to copy.
func (l *loss) rescue() string {
	var holders []string
	for _, n := range l.nodes {
		if n.hasOwnDisk() && n.disk.end >= l.commit.log.Index && l.covers(l.tip(n.disk.end, n.disk.epoch)) {
			holders = append(holders, l.logName(n.id))
		}
	}
	const why = "A node that fetches from the new leader truncates them, and a broker renames or deletes the directories of a lost topic. "
	if slices.Sort(holders); holders != nil {
		return sprintf("the lost records are still on the disk of %s. Before anything restarts, copy __cluster_metadata-0 from there, "+
			"and the brokers' partition directories. ", strings.Join(holders, " and of ")) + why
	}
	if former := l.base.Lineage.Run(l.commit.log.Run).Leader; former != spec.Nil {
		return copyFirst + sprintf("The lost records may still be on node %s, which wrote them. ", l.base.Name(former)) + why
	}
	return copyFirst + why
}

// logName names the owner of a log: "node 2", or the file of a dump.
func (m *Machine) logName(id spec.ID) string {
	if name := m.base.Name(id); strings.Trim(name, "0123456789") != "" {
		return name
	}
	return "node " + m.base.Name(id)
}

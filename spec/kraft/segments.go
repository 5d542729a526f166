package kraft

import (
	"slices"
	"sort"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// diskLog is the part of a server's log on disk that has been read.
type diskLog struct {
	end     uint64 // exclusive
	base    uint64 // of the last batch
	epoch   uint64 // of the last record
	ref     spec.Ref
	known   bool
	changed uint64       // the epoch of the last LeaderChange; 0 if none was read
	starts  []epochStart // of the epochs that were read, ascending

	voters    KeySet // as the last record lists them; unknown before the first
	votersRef spec.Ref
	voterIDs  spec.Set // by that record, or by a later LeaderChange

	whole        bool // every metadata record from offset 0 on was read
	contradicted bool // another log begins with a different record of the same epoch, so the two are of separate quorums

	founders      spec.Set // the voters that its record at offset 0 lists; empty if that was not read
	foundedStatic bool     // those came from controller.quorum.voters
	ledTwice      uint64   // an epoch that a second leader continues in this log; usually 0
}

// text describes where the log ends so far.
func (d *diskLog) text() string {
	if !d.known {
		return sprintf("a log that begins at %d", d.end)
	}
	return sprintf("a log up to %d, the last record of epoch %d", d.end, d.epoch)
}

// epochStart is the first record read of an epoch. sure means that the epoch really starts there.
type epochStart struct {
	epoch, offset uint64
	ref           spec.Ref
	sure          bool
}

// storedBatch is a batch that some server's disk holds.
type storedBatch struct {
	base, end, epoch uint64
	content          uint32 // its checksum
	server           spec.ID
	ref              spec.Ref

	diverged []storedBatch // batches of other epochs at the same offset, from logs that have diverged
}

// keptDiverged bounds them. Each server adds at most one.
const keptDiverged = 16

// slot returns where the batch with this offset and epoch is remembered. It holds another batch if that is not known yet.
func (h *storedBatch) slot(base, epoch uint64) *storedBatch {
	if h.ref == 0 || h.base != base {
		*h = storedBatch{}
		return h
	}
	if h.epoch == epoch {
		return h
	}
	at := slices.IndexFunc(h.diverged, func(d storedBatch) bool { return d.epoch == epoch })
	if at < 0 && len(h.diverged) < keptDiverged {
		h.diverged = append(h.diverged, storedBatch{})
	}
	if at < 0 {
		at = len(h.diverged) - 1
	}
	return &h.diverged[at]
}

// keptBatches is how many batches are remembered for comparison. A few would do, because the logs are read side by
// side.
const keptBatches = 1 << 12

// keptEpochs bounds the starts of epochs that are remembered for each server.
const keptEpochs = 1 << 14

// logBegins checks that a snapshot covers everything before the start of a log.
func (m *Machine) logBegins(n *node, a *Action) {
	// A leader with a snapshot does not serve offset 0. That is a LeaderChange, so a fetched log from 1 on has every metadata record.
	isWhole := a.Offset == 0 || a.Offset == 1 && n.fetched
	m.fetchesFrom(n, a.Offset, isWhole)
	before := n.disk
	if n.disk = (diskLog{end: a.Offset, whole: isWhole}); a.Missed { // the same log goes on after a gap
		n.disk.epoch, n.disk.ref, n.disk.contradicted = before.epoch, before.ref, before.contradicted
	}
	n.image, n.load = metadata.New(isWhole), nil
	m.arrives(n, a.Offset)
	truth := spec.Unknown
	if a.HasEpoch || a.Offset == 0 {
		truth = spec.Is(a.Base >= a.Offset)
	}
	if m.check(StartHasSnapshot, truth) {
		b := m.breach(StartHasSnapshot, n, spec.FieldLastIndex)
		b.Message = sprintf("%s begins at offset %d, and its latest snapshot ends at %d", m.logOfReplica(n.id), a.Offset, a.Base)
		if a.Base == 0 {
			b.Message = sprintf("%s begins at offset %d, and it has no snapshot", m.logOfReplica(n.id), a.Offset)
		}
		b.Allowed = sprintf("a snapshot that ends at %d or later", a.Offset)
		m.finish(b, sprintf("has a log that begins at %d", a.Offset))
	}
}

// batchHeld reads the next batch of a server's log.
func (m *Machine) batchHeld(n *node, a *Action) {
	if a.Fresh {
		n.disk, n.image = diskLog{}, nil
	}
	m.arrives(n, a.Base)
	d := &n.disk
	if a.Base != d.end {
		d.voters, d.whole, n.inBatch = KeySet{}, false, false
	}
	m.endBatch(n)
	if n.inBatch = true; a.Kind == LeaderChangeHeld && n.image != nil {
		n.image.Interrupt()
	}
	m.contiguous(n, a)
	m.epochRises(n, a)
	m.epochBegins(n, a)
	if a.Kind == LeaderChangeHeld && a.Change.Known {
		m.changeOfMajority(n, a)
		d.voterIDs = a.Change.Voters
		m.noteLeaderChange(d, a)
		m.leads(n, a.Change.Leader, a.Epoch, a.Base, false)
	}
	if a.Kind == LeaderChangeHeld && a.Epoch > m.elected {
		m.elected = a.Epoch
		m.base.Elections++
	}
	m.matches(n, a)
	m.holdsCommitted(n, a)
	if !d.known || a.Epoch > d.epoch {
		m.epochHeld(n, a)
	}
	if (!d.known || a.Epoch > d.epoch) && len(d.starts) < keptEpochs {
		d.starts = append(d.starts, epochStart{a.Epoch, a.Base, m.base.Ref(), d.known || a.Kind == LeaderChangeHeld})
	}
	d.base, d.end, d.epoch, d.ref, d.known = a.Base, a.Offset, a.Epoch, m.base.Ref(), true
	m.base.MaxTerm = max(m.base.MaxTerm, a.Epoch)
	if a.Lists {
		m.votersHeld(n, a.Set, a.Base)
	}
}

// epochHeld adds the first batch that a log has of an epoch to the record.
func (m *Machine) epochHeld(n *node, a *Action) {
	d, lineage := &n.disk, &m.base.Lineage
	m.record.deferred = m.record.deferred || !n.fetched
	before := spec.Tip{Index: a.Base}
	if d.known && d.end == a.Base {
		before = m.tip(d.end, d.epoch)
	} else if a.Kind != LeaderChangeHeld {
		lineage.Saw(a.Base+1, a.Epoch, m.base.Ref())
		m.epochReaches(n, a.Epoch, a.Base+1, sprintf("has a record of epoch %d at offset %d", a.Epoch, a.Base))
		return
	}
	lineage.Lead(a.Epoch, spec.Nil, before, true, m.base.Ref())
	m.addElection(election{epoch: a.Epoch, log: before, exact: true, evidence: m.here(n, sprintf("has a log in which epoch %d begins at offset %d", a.Epoch, a.Base))})
}

// contiguous checks that a batch is not empty, and starts where the previous one ended.
func (m *Machine) contiguous(n *node, a *Action) {
	d := &n.disk
	truth := spec.Unknown
	if d.known {
		truth = spec.Is(a.Base == d.end)
	}
	if m.check(BatchesContiguous, truth.And(spec.Is(a.Offset > a.Base))) {
		b := m.breach(BatchesContiguous, n, spec.FieldLastIndex)
		b.Message = sprintf("in %s a batch begins at offset %d; the one before it ends at %d", m.logOfReplica(n.id), a.Base, d.end)
		m.because(b, d.ref, n.id, sprintf("a batch that ends at %d", d.end))
		b.Allowed = sprintf("a batch that begins at %d", d.end)
		m.finish(b, sprintf("a batch that begins at %d", a.Base))
	}
}

// epochRises checks that epochs never fall along a log.
func (m *Machine) epochRises(n *node, a *Action) {
	d := &n.disk
	truth := spec.Unknown
	if d.known || d.epoch > 0 { // no gap explains a fall
		truth = spec.Is(a.Epoch >= d.epoch)
	}
	if m.check(EpochsNeverFall, truth) {
		b := m.breach(EpochsNeverFall, n, spec.FieldEntryTerm)
		b.Message = sprintf("in %s the epoch falls from %d to %d at offset %d", m.logOfReplica(n.id), d.epoch, a.Epoch, a.Base)
		m.because(b, d.ref, n.id, sprintf("a batch of epoch %d", d.epoch))
		b.Allowed = sprintf("epoch %d or later", d.epoch)
		m.finish(b, sprintf("a batch of epoch %d", a.Epoch))
	}
}

// epochBegins checks that a batch is a LeaderChange exactly if it starts an epoch.
func (m *Machine) epochBegins(n *node, a *Action) {
	d := &n.disk
	truth := spec.Unknown
	if d.known && a.Base == d.end && a.Epoch >= d.epoch {
		truth = spec.Is((a.Epoch > d.epoch) == (a.Kind == LeaderChangeHeld))
	}
	// The controller of Kafka 3.4 hears that it leads a moment before the LeaderChange is appended, and may write first.
	repeated := a.Kind == LeaderChangeHeld && d.changed == a.Epoch
	if truth == spec.Fails && !repeated && n.image != nil && n.image.Before39() {
		truth = spec.Unknown
	}
	if a.Kind == LeaderChangeHeld {
		d.changed = a.Epoch
	}
	if m.check(EpochBegins, truth) {
		b := m.breach(EpochBegins, n, spec.FieldEntryTerm)
		b.Message = sprintf("in %s epoch %d begins at offset %d without a LeaderChange record", m.logOfReplica(n.id), a.Epoch, a.Base)
		b.Allowed = sprintf("a control batch that begins with LeaderChange at offset %d", a.Base)
		what := sprintf("a batch of epoch %d without it", a.Epoch)
		if a.Kind == LeaderChangeHeld {
			b.Message = sprintf("%s has a LeaderChange record at offset %d, in the middle of epoch %d", m.logOfReplica(n.id), a.Base, a.Epoch)
			b.Allowed = "one LeaderChange record, at the start of the epoch"
			what = sprintf("a LeaderChange record of epoch %d", a.Epoch)
		}
		m.because(b, d.ref, n.id, sprintf("a batch of epoch %d", d.epoch))
		m.finish(b, what)
	}
}

// changeOfMajority checks that a majority of the listed voters elected the leader.
func (m *Machine) changeOfMajority(n *node, a *Action) {
	c := &a.Change
	granted := c.Granting.Len()
	truth := spec.Unknown
	if c.Voters.Len() > 0 && granted > 0 { // the first versions left them out
		truth = spec.Is(c.Voters.Has(c.Leader) && c.Granting.Has(c.Leader) && c.Granting.Both(c.Voters) == granted && 2*granted > c.Voters.Len())
	}
	if m.check(ChangeOfMajority, truth) {
		b := m.breach(ChangeOfMajority, n, spec.FieldMessageResult)
		b.Message = sprintf("the LeaderChange record of epoch %d names %s as leader, with %d grants of %d voters", a.Epoch, m.base.Name(c.Leader),
			c.Granting.Both(c.Voters), c.Voters.Len())
		b.Allowed = sprintf("a leader that is a voter, with the grants of %d voters or more, its own among them", c.Voters.Len()/2+1)
		m.finish(b, sprintf("a LeaderChange record of epoch %d", a.Epoch))
	}
}

// matches checks Log Matching: batches with the same offset and epoch are identical on all servers.
func (m *Machine) matches(n *node, a *Action) {
	if m.batches == nil {
		m.batches = make([]storedBatch, keptBatches)
	}
	at := m.batches[a.Base%keptBatches].slot(a.Base, a.Epoch)
	truth := spec.Unknown
	if at.ref != 0 && at.base == a.Base && at.epoch == a.Epoch && at.server != n.id {
		truth = spec.Is(at.end == a.Offset && at.content == a.Content)
	}
	if truth == spec.Fails && n.disk.contradicted { // all batches of separate quorums differ
		return
	}
	if m.check(LogsMatch, truth) {
		b := m.breach(LogsMatch, n, spec.FieldLastIndex, spec.FieldEntryTerm, spec.FieldEntryHash)
		other := m.node(at.server)
		if a.Base == 0 {
			n.disk.contradicted, other.disk.contradicted = true, true
		}
		m.explainMismatch(b, n, other)
		b.Message = sprintf("the logs of servers %s and %s hold different batches at offset %d of epoch %d", m.base.Name(at.server), m.base.Name(n.id), a.Base, a.Epoch)
		m.because(b, at.ref, at.server, sprintf("ends at %d, checksum %d", at.end, at.content))
		b.Allowed = sprintf("a batch that ends at %d, with checksum %d", at.end, at.content)
		m.finish(b, sprintf("ends at %d, checksum %d", a.Offset, a.Content))
		return
	}
	*at = storedBatch{a.Base, a.Offset, a.Epoch, a.Content, n.id, m.base.Ref(), at.diverged}
}

// holdsCommitted checks that no record inside the range of a snapshot has a later epoch than the snapshot.
func (m *Machine) holdsCommitted(n *node, a *Action) {
	truth := spec.Unknown
	var broken *snapshot
	// The first snapshot that covers the batch is the strictest one.
	if i := sort.Search(len(m.snapshots), func(i int) bool { return m.snapshots[i].end > a.Base }); i < len(m.snapshots) {
		broken = &m.snapshots[i]
		truth = spec.Is(a.Epoch <= broken.epoch)
	}
	if m.check(HoldsCommitted, truth) {
		m.lacksCommitted(n, a.Epoch, a.Base, broken.end, broken.epoch, broken.ref, broken.server, m.base.Ref())
	}
}

// lacksCommitted reports a record whose epoch is later than that of a snapshot which covers its offset.
func (m *Machine) lacksCommitted(n *node, epoch, offset, end, committed uint64, ref spec.Ref, server spec.ID, read spec.Ref) {
	b := m.breach(HoldsCommitted, n, spec.FieldEntryTerm)
	b.Message = sprintf("the log of server %s holds a record of epoch %d before offset %d; the snapshot %d-%d of server %s says that the committed "+
		"records up to there end in epoch %d",
		m.base.Name(n.id), epoch, end, end, committed, m.base.Name(server), committed)
	b.Allowed = sprintf("records up to epoch %d before offset %d", committed, end)
	batch, has := sprintf("a batch of epoch %d at offset %d", epoch, offset), sprintf("has snapshot %d-%d", end, committed)
	// The current line is either the batch or the snapshot, whichever was read second.
	if read == m.base.Ref() {
		m.because(b, ref, server, has)
		m.finish(b, batch)
		return
	}
	m.because(b, read, n.id, batch)
	m.because(b, m.base.Ref(), server, has)
}

// snapshotOnDisk compares a snapshot's id with the logs, as far as they are read.
func (m *Machine) snapshotOnDisk(n *node, a *Action) {
	m.record.deferred = m.record.deferred || !n.fetched
	if a.Offset > 0 {
		m.fetchesFrom(n, a.Offset, true)
	}
	m.snapshotTaken(n, a)
	n.ends, n.load, n.ready = a.Offset, nil, nil
	if a.Offset == 0 { // the bootstrap snapshot
		return
	}
	m.base.MaxCommit = max(m.base.MaxCommit, a.Offset)
	m.onBoundary(n, a)
	d := &n.disk
	truth := spec.Unknown
	if d.known && d.end >= a.Offset && len(d.starts) < keptEpochs {
		if at, ok := d.epochAt(a.Offset - 1); ok {
			truth = spec.Is(at == a.Epoch)
		}
	}
	if m.check(SnapshotOfOwnLog, truth) {
		at, _ := d.epochAt(a.Offset - 1)
		b := m.breach(SnapshotOfOwnLog, n, spec.FieldSnapshotIndex, spec.FieldSnapshotTerm)
		b.Message = sprintf("server %s has snapshot %d-%d; in its own log the record before offset %d is of epoch %d", m.base.Name(n.id), a.Offset, a.Epoch, a.Offset, at)
		m.because(b, d.ref, n.id, sprintf("a batch of epoch %d, up to %d", d.epoch, d.end))
		b.Allowed = sprintf("snapshot %d-%d", a.Offset, at)
		m.finish(b, sprintf("has snapshot %d-%d", a.Offset, a.Epoch))
	}
	// Other servers' logs may have been read before this snapshot was known.
	for _, other := range m.nodes {
		if other == nil || other == n || !other.disk.known {
			continue
		}
		for _, s := range other.disk.starts {
			if s.epoch > a.Epoch && s.offset < a.Offset {
				m.check(HoldsCommitted, spec.Fails)
				m.lacksCommitted(other, s.epoch, s.offset, a.Offset, a.Epoch, m.base.Ref(), n.id, s.ref)
				break
			}
		}
	}
}

// epochAt returns the epoch of the record at an offset, if it is known.
func (d *diskLog) epochAt(offset uint64) (uint64, bool) {
	for i := len(d.starts) - 1; i >= 0; i-- {
		if d.starts[i].offset <= offset {
			return d.starts[i].epoch, true
		}
	}
	return 0, false
}

// epochListed checks an entry of leader-epoch-checkpoint. The file is written after the log, so missing or stale
// entries prove nothing. If old records were deleted, its first entry is the start of the log.
func (m *Machine) epochListed(n *node, a *Action) {
	truth := spec.Unknown
	var start epochStart
	for _, s := range n.disk.starts {
		if s.epoch == a.Epoch && s.sure {
			start = s
			if s.offset == a.Offset {
				truth = spec.Holds
			} else if a.Offset < s.offset {
				truth = spec.Fails
			}
		}
	}
	if m.check(EpochListAgrees, truth) {
		b := m.breach(EpochListAgrees, n, spec.FieldEntryTerm, spec.FieldLastIndex)
		b.Message = sprintf("leader-epoch-checkpoint of server %s says that epoch %d starts at offset %d; in its log it starts at %d",
			m.base.Name(n.id), a.Epoch, a.Offset, start.offset)
		m.because(b, start.ref, n.id, sprintf("the first batch of epoch %d, at %d", a.Epoch, start.offset))
		b.Allowed = sprintf("epoch %d from offset %d", a.Epoch, start.offset)
		m.finish(b, sprintf("lists epoch %d from offset %d", a.Epoch, a.Offset))
	}
}

// quorumStateHeld turns the leader and the vote in a quorum-state file into facts.
func (m *Machine) quorumStateHeld(n *node, a *Action) {
	if a.Leader != spec.Nil {
		m.leads(n, a.Leader, a.Epoch, 0, false)
	}
	if a.Vote.Candidate.ID != spec.Nil {
		m.votes(n, a.Epoch, a.Vote.Candidate.ID)
	}
	m.base.MaxTerm = max(m.base.MaxTerm, a.Epoch)
}

// logOfReplica names the log of a replica. Kafka's node ids are numbers, so a name without a digit only says where the log was found.
func (m *Machine) logOfReplica(id spec.ID) string {
	name := m.base.Name(id)
	if strings.ContainsAny(name, "0123456789") {
		return "the log of server " + name
	}
	return "the log from " + name
}

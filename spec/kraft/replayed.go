package kraft

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file finds lost topics from the servers' text logs alone. A line proves that a topic was committed, and later a controller
// becomes active without it, or a broker finds that the quorum no longer knows it.
//
// A controller logs each topic that it replays, without its offset. The active controller replays a record when it writes it.
// A standby or a broker does so only when it is committed.

// controller is what the lines of a server show of its running process.
type controller struct {
	started       spec.Ref // the start of its controller; 0 if lines since then may be missing
	epoch         uint64   // the latest that its controller has named; 0 before the first
	standby       bool     // its controller is known not to be active
	snapshotEpoch uint64   // of the snapshot that its controller has loaded; 0 if it has replayed the whole log
	truncation    evidence // of its metadata log; zero if there was none
	replacement   evidence // of that log by the leader's snapshot; the same
}

func (m *Machine) controllerStarts(n *node) {
	n.controller = controller{started: m.base.Ref()}
	for _, t := range m.record.topics {
		t.replayed.Remove(n.id)
	}
}

func (m *Machine) topicReplayed(n *node, a *Action) {
	if a.Record.Type == metadata.RemoveTopic {
		m.topicRemoved(a.Record)
		return
	}
	t := m.topic(a.Record)
	t.replayed.Add(n.id)
	t.holders.Add(n.id)
	if n.controller.standby && n.state.Name != Leader {
		m.proveTopic(n, t, "replays topic "+t.name+" as a standby, so it is committed")
	} else if t.holders.Len() > 1 { // only one controller has written it
		m.proveTopic(n, t, "is the second controller to replay topic "+t.name+", so it is committed")
	}
}

// CommittedTopic is a topic, and the line that proves its commit.
type CommittedTopic struct {
	ID           metadata.UUID
	Name, Server string
	Ref          spec.Ref
}

// CommittedTopics returns those that the lines so far prove, in the order of the lines.
func (m *Machine) CommittedTopics() (all []CommittedTopic) {
	for id, t := range m.record.topics {
		if t.proof.ref != 0 {
			all = append(all, CommittedTopic{id, t.name, m.base.Name(t.proof.server), t.proof.ref})
		}
	}
	slices.SortFunc(all, func(a, b CommittedTopic) int { return cmp.Compare(a.Ref, b.Ref) })
	return all
}

func (m *Machine) proveTopic(n *node, t *topic, what string) {
	if t.proof.ref == 0 && n.empty == nil {
		t.proof, t.provenIn, t.provenAt = m.here(n, what), max(n.controller.epoch, n.state.Epoch), max(m.action.Time, n.time)
	}
}

// activeHasTopics checks that a controller has replayed every committed topic when it becomes active.
func (m *Machine) activeHasTopics(n *node, a *Action) {
	c := &n.controller
	if c.started == 0 || n.empty != nil || len(m.record.topics) == 0 {
		return
	}
	lost := m.lostTopics(func(t *topic) bool {
		isEarlier := t.provenAt+t.provenIn > 0 && t.provenAt <= a.Time && (t.provenIn < a.Epoch || n.lives > 0)
		// A snapshot hides a deletion, unless the lines of the leader who would have written that are here.
		showsDeletion := c.snapshotEpoch == 0 || c.snapshotEpoch < t.provenIn || t.holders.Has(m.leaderIn(c.snapshotEpoch)) ||
			m.isLoggedUntil(t, c.snapshotEpoch)
		return t.proof.ref != 0 && !t.replayed.Has(n.id) && isEarlier && showsDeletion
	})
	if !m.check(TopicKept, spec.Is(len(lost) == 0)) {
		return
	}
	b := m.breach(TopicKept, n)
	b.Message = sprintf("node %s becomes the active controller of epoch %d without %s; that was committed, and no line deletes it",
		m.base.Name(n.id), a.Epoch, describeTopics(lost))
	b.Help = checkCopies
	lineMayBeMissing := m.record.losses == 0 && !m.base.Group.Counted // offsets have proved no loss
	if c.snapshotEpoch > 0 || lineMayBeMissing {
		b.Doubt("the topic was deleted or replayed, and no line shows that")
	}
	m.cite(b, lost[0].proof, evidence{c.started, n.id, "starts, and does not replay it"}, m.here(n, "becomes active"))
}

// isLoggedUntil reports whether the server that has proved a topic has logged on into a later epoch, without being sent a
// snapshot. It would then have logged a deletion.
func (m *Machine) isLoggedUntil(t *topic, epoch uint64) bool {
	witness := m.node(t.proof.server)
	return witness.controller.epoch > epoch && !witness.wasSentSnapshot
}

// strayFound takes a broker that finds the directory of a topic which the quorum does not have. That is normal if the topic was
// deleted while the broker was down, but then the broker rarely has to truncate its metadata log.
//
// A snapshot from the leader hides whether it would have had to. Any broker that was down for long gets one, so that counts only if
// the topic is stray on all of several brokers that had it.
func (m *Machine) strayFound(n *node, a *Action) {
	t, truncation := m.topic(a.Record), n.controller.truncation
	t.strayOn.Add(n.id)
	t.replacement = cmp.Or(t.replacement, n.controller.replacement)
	did := "truncates its metadata log"
	if hosts := t.hosts.Len(); truncation.ref == 0 && hosts > 1 && t.hosts.Both(t.strayOn) == hosts {
		truncation, did = t.replacement, "restarts"
	}
	if t.removed || t.reported || truncation.ref == 0 {
		return
	}
	t.reported = true
	m.check(TopicKept, spec.Fails)
	b := m.breach(TopicKept, n)
	b.Message = sprintf("broker %s %s, and then lacks topic %s; that was committed, and no line deletes it", m.base.Name(n.id), did, t.name)
	b.About, b.Help = t.name, checkCopies
	b.Doubt("the topic was deleted, and no line shows that")
	m.cite(b, t.proof, truncation, m.here(n, "finds a stray directory of it"))
}

const checkCopies = copyFirst + "Check those copies together: they show what is lost. " + causesOfLoss

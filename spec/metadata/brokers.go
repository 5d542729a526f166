package metadata

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// register checks a broker's registration. A restarted broker gets a new epoch: the offset planned for this record. The
// same incarnation keeps its epoch, although before Kafka 4.0 it may get a new one too.
func (m *Image) register(r *Record, ref spec.Ref) {
	was, had := m.brokers[r.Broker]
	again := had && was.hasIncarnation && was.incarnation == r.Incarnation
	truth := spec.Holds
	switch {
	case !m.inLoad && r.hasImpossibleEpoch():
		truth = spec.Fails
	case !had && !m.whole:
		truth = spec.Unknown
	case !had: // its first registration
	case again:
		truth = spec.Is(r.BrokerEpoch >= was.epoch)
	case !was.hasIncarnation && r.BrokerEpoch == was.epoch: // it may be the same one
		truth = spec.Unknown
	default:
		truth = spec.Is(r.BrokerEpoch > was.epoch)
	}
	if v := m.verdict(ruleBrokerEpochs, truth); v != nil {
		where, most := fmt.Sprintf(" at offset %d", r.Offset), fmt.Sprint(r.Offset)
		if r.NoOffset {
			where, most = "", "the offset of the record"
		}
		v.Message = fmt.Sprintf("broker %d is registered%s with broker epoch %d", r.Broker, where, r.BrokerEpoch)
		v.Allowed = "a broker epoch of at most " + most
		if had {
			v.Ref, v.Earlier = was.ref, was.lastRecord()
			least := was.epoch
			switch {
			case again:
				v.Message += fmt.Sprintf(", in the incarnation that has epoch %d", was.epoch)
			case was.hasIncarnation:
				v.Message += fmt.Sprintf("; its previous incarnation had %d", was.epoch)
				least++
			default:
				v.Message += fmt.Sprintf("; it had %d before", was.epoch)
			}
			v.Allowed = fmt.Sprintf("a broker epoch from %d to %s", least, most)
		}
	}
	id := r.Broker
	b := &broker{
		epoch: r.BrokerEpoch, hasIncarnation: true, incarnation: r.Incarnation, ref: ref,
		fenced: r.Fenced >= 0, stopping: r.Stopping > 0, stateRef: ref,
		directories: slices.Clone(r.Directories.List), features: r.Features, digest: r.Digest,
	}
	m.hadZooKeeper = m.hadZooKeeper || r.FromZooKeeper
	m.guard(ruleBrokerStates, kafka33, func() *objection { return startsFenced(id, was, b) })
	m.guard(ruleFeatures, kafka33, func() *objection { return m.supportsFeatures(id, b) })
	if had {
		b.left, b.leftBy = was.left, was.leftBy
		b.watchDirectories(was, m.markOf(r, ref))
	}
	switch {
	case !was.isActive():
	case !again:
		m.leaves(b, restarted, r, ref)
	case b.fenced:
		m.leaves(b, reregistered, r, ref)
	}
	m.findEmptied(id, was, b)
	m.brokers[id] = b
	m.does(func() { putBack(m.brokers, id, was, had) })
}

// hasImpossibleEpoch reports whether a registration has an epoch that was no offset of the log when it was written.
func (r *Record) hasImpossibleEpoch() bool {
	return r.BrokerEpoch < 0 || !r.NoOffset && uint64(r.BrokerEpoch) > r.Offset
}

// leaves notes a record after which a broker must give up its partitions.
func (m *Image) leaves(b *broker, how dutyKind, r *Record, ref spec.Ref) {
	m.owe(duty{kind: how, broker: r.Broker, ref: ref})
	if m.brokers[r.Broker].isActive() {
		b.left, b.leftBy = m.markOf(r, ref), how
	}
}

// watchDirectories compares the directories of a broker with those that it had before a record.
func (b *broker) watchDirectories(was *broker, at mark) {
	if b.lostDirectory = was.lostDirectory; !contains(b.directories, was.directories) {
		b.lostDirectory = at
	}
}

// lastRecord says what the record at ref did: registered the broker, or was about it.
func (b *broker) lastRecord() string {
	if b.hasIncarnation {
		return fmt.Sprintf("registers it with broker epoch %d", b.epoch)
	}
	return fmt.Sprintf("is about it with broker epoch %d", b.epoch)
}

// ofBroker checks that a record names the epoch with which its broker is registered. A partial image learns the epoch of
// an unknown broker from it, but not the incarnation.
func (m *Image) ofBroker(r *Record, ref spec.Ref) {
	was, had := m.brokers[r.Broker]
	truth := m.missing()
	if had {
		truth = spec.Is(was.epoch == r.BrokerEpoch)
	}
	if v := m.verdict(ruleBrokerRegistered, truth); v != nil {
		v.Message = fmt.Sprintf("a record is about broker %d with broker epoch %d, which is not registered", r.Broker, r.BrokerEpoch)
		v.Allowed = "a record about a broker that is registered, with its epoch"
		if had {
			v.Message = fmt.Sprintf("a record is about broker %d with broker epoch %d; it is registered with %d", r.Broker, r.BrokerEpoch, was.epoch)
			v.Ref, v.Earlier = was.ref, was.lastRecord()
		}
	}
	id := r.Broker
	switch {
	case had && r.Type == UnregisterBroker:
		m.owe(duty{kind: unregistered, broker: id, ref: ref})
		delete(m.brokers, id)
	case had:
		m.brokers[id] = m.changeBroker(*was, r, ref)
	case truth == spec.Unknown && r.Type != UnregisterBroker:
		m.brokers[id] = &broker{epoch: r.BrokerEpoch, ref: ref}
	default:
		return
	}
	m.does(func() { putBack(m.brokers, id, was, had) })
}

// changeBroker returns a broker as a record leaves it.
func (m *Image) changeBroker(b broker, r *Record, ref spec.Ref) *broker {
	m.guard(ruleBrokerStates, kip841, func() *objection { return changesState(&b, r) })
	fences := r.Type == FenceBroker || r.Fenced > 0
	switch {
	case fences && !b.fenced:
		b.fenced, b.stateRef = true, ref
		m.leaves(&b, fenced, r, ref)
	case r.Type == UnfenceBroker, r.Fenced < 0:
		b.fenced, b.stateRef = false, ref
	}
	if r.Stopping > 0 {
		b.stopping, b.stateRef, m.busy = true, ref, true
		m.leaves(&b, stopping, r, ref)
	}
	if len(r.Directories.List) > 0 {
		b.hasFailedDirectory = b.hasFailedDirectory || !contains(r.Directories.List, b.directories)
		b.directories = slices.Clone(r.Directories.List)
		b.watchDirectories(m.brokers[r.Broker], m.markOf(r, ref))
	}
	return &b
}

// isActive reports whether a broker may lead and join an ISR (ClusterControlManager.isActive). b is nil if it is not registered.
func (b *broker) isActive() bool { return b != nil && !b.fenced && !b.stopping }

// state says why a broker is not active.
func (b *broker) state() string {
	switch {
	case b == nil:
		return "not registered"
	case b.fenced:
		return "fenced"
	case b.stopping:
		return "in controlled shutdown"
	}
	return "active"
}

// startsFenced is the guard of ClusterControlManager.registerBroker. Only a heartbeat unfences a broker or begins its shutdown,
// so a registration may at most repeat the state of the same incarnation.
func startsFenced(id int32, was, b *broker) *objection {
	before := broker{fenced: true}
	if was != nil && was.incarnation == b.incarnation {
		before = *was
	}
	if before.fenced && !b.fenced || b.stopping && !before.stopping {
		return object("a broker that is fenced until its first heartbeat", "broker %d is registered as unfenced, or as in controlled shutdown", id)
	}
	return nil
}

// changesState is the guard of BrokerHeartbeatManager.calculateNextBrokerState.
func changesState(b *broker, r *Record) *objection {
	switch {
	case r.Fenced < -1, r.Fenced > 1, r.Stopping < 0, r.Stopping > 1:
		return object("-1, 0 or 1 for fenced, and 0 or 1 for inControlledShutdown", "broker %d gets the state fenced=%d, inControlledShutdown=%d", r.Broker, r.Fenced, r.Stopping)
	case r.Stopping > 0 && b.fenced:
		return object("a controlled shutdown of an unfenced broker", "broker %d begins a controlled shutdown while it is fenced", r.Broker).because(b.stateRef, "fences it")
	}
	return nil
}

// handOut checks that each block of producer ids goes to a registered broker, and starts after the last one.
func (m *Image) handOut(r *Record, ref spec.Ref) {
	m.guard(ruleBrokerRegistered, kafka33, func() *objection {
		if b := m.brokers[r.Broker]; b != nil && b.epoch == r.BrokerEpoch {
			return nil
		}
		return object("producer ids for a broker that is registered, with its epoch", "producer ids go to broker %d with broker epoch %d, which is not registered", r.Broker, r.BrokerEpoch)
	})
	truth := spec.Unknown
	if m.producerRef != 0 {
		truth = spec.Is(r.NextProducerID > m.nextProducerID)
	} else if m.whole {
		truth = spec.Is(r.NextProducerID > 0)
	}
	if v := m.verdict(ruleProducerIDs, truth); v != nil {
		v.Message = fmt.Sprintf("the next producer id goes from %d to %d", m.nextProducerID, r.NextProducerID)
		v.Ref, v.Earlier = m.producerRef, "hands out the ids before"
		v.Allowed = fmt.Sprintf("a next producer id above %d", m.nextProducerID)
	}
	id, at := m.nextProducerID, m.producerRef
	m.nextProducerID, m.producerRef = r.NextProducerID, ref
	m.does(func() { m.nextProducerID, m.producerRef = id, at })
}

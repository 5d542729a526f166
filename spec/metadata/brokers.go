package metadata

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
)

// register checks a broker's registration. A restarted broker gets a new epoch: the offset planned for this record. The
// same incarnation keeps its epoch, although before Kafka 4.0 it may get a new one too.
func (m *Image) register(r *Record, ref spec.Ref) {
	was, had := m.brokers[r.Broker]
	again := had && was.hasIncarnation && was.incarnation == r.Incarnation
	truth := spec.Holds
	switch {
	case !m.inLoad && (r.BrokerEpoch < 0 || uint64(r.BrokerEpoch) > r.Offset):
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
		v.Message = fmt.Sprintf("broker %d is registered at offset %d with broker epoch %d", r.Broker, r.Offset, r.BrokerEpoch)
		v.Allowed = fmt.Sprintf("a broker epoch of at most %d", r.Offset)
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
			v.Allowed = fmt.Sprintf("a broker epoch from %d to %d", least, r.Offset)
		}
	}
	id := r.Broker
	m.brokers[id] = &broker{epoch: r.BrokerEpoch, hasIncarnation: true, incarnation: r.Incarnation, ref: ref}
	m.does(func() { putBack(m.brokers, id, was, had) })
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
		delete(m.brokers, id)
	case truth == spec.Unknown && r.Type != UnregisterBroker:
		m.brokers[id] = &broker{epoch: r.BrokerEpoch, ref: ref}
	default:
		return
	}
	m.does(func() { putBack(m.brokers, id, was, had) })
}

// handOut checks that each block of producer ids starts after the last one.
func (m *Image) handOut(r *Record, ref spec.Ref) {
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

package order

import (
	"math/bits"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// The clocks of two hosts may differ by more than a message takes, so that an event receives it before its send. That receipt cannot wait,
// since the send may have no line (ties.go). This file looks ahead for the send, and lets the sender go first only if it is there.

// mostMisses is how many more searches may fail than succeed. A program whose sends have no lines must not pay for one at each receipt.
const mostMisses = 8

// beforeReceipt returns the stream that goes on in place of best, if that awaits a send and some other one does not.
func (m *Merge) beforeReceipt(best int) int {
	if !m.awaitsSend(&m.streams[best]) {
		return best
	}
	next := best
	for i := range m.streams {
		s := &m.streams[i]
		mayGo := s.line != nil && s.enters == 0
		isOldest := mayGo && (next == best || m.before(s, &m.streams[next]))
		if isOldest && !m.awaitsSend(s) {
			next = i
		}
	}
	return next
}

// awaitsSend reports whether the next line of s is an event that receives what another stream has yet to send.
func (m *Merge) awaitsSend(s *stream) bool {
	c := m.causesOf(s.line)
	if c == nil || s.line.Time == 0 || m.groups.List[s.line.Action.Group].Conventions.Holds(conventions.InOrder) {
		return false
	}
	for a := s.line.Action; a != nil; a = a.Then {
		if a.Kind != spec.Receive {
			continue
		}
		sender := m.peer(s, a, a.Message.From)
		if sender == nil || c.readinessOfReceipt(&a.Message, sender) == isReady {
			return false
		}
		if s.send == spec.Unknown {
			s.send = spec.Is(c.findsSend(sender, &a.Message))
		}
		return s.send == spec.Holds
	}
	return false
}

// findsSend reports whether a stream sends a message within the window.
func (c *causes) findsSend(sender *stream, msg *spec.Message) bool {
	misses, key := &c.misses[bits.TrailingZeros64(kindOf(msg))], envelope
	if c.whole&kindOf(msg) != 0 {
		key = func(msg spec.Message) uint64 { return fingerprint(&msg) }
	}
	if *misses >= mostMisses {
		return false
	}
	wanted := key(*msg)
	for k := range window {
		l := sender.lines.Ahead(k)
		if l == nil || l.Afresh {
			break
		}
		for a := l.Action; a != nil; a = a.Then {
			if a.Kind == spec.Send && key(a.Message) == wanted {
				*misses = max(*misses-1, 0)
				return true
			}
		}
	}
	*misses++
	return false
}

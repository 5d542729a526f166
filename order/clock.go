package order

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// ClockContradiction describes messages whose receipt has an earlier time stamp than their send. The receiver's clock
// is at least Size behind the sender's.
type ClockContradiction struct {
	Receiver, Sender int   // streams
	Size             int64 // nanoseconds
	Received, Sent   spec.Ref
	Count            uint64 // number of such messages between the two
}

// jitter is the logging delay that we tolerate, in nanoseconds. A message often leaves before its line is written.
const jitter = 5e6

// compare checks the time stamps at both ends of a message, and moves the receiver's clock forward if it is behind.
func (m *Merge) compare(receiver, sender int, sent *letter) {
	s, l := &m.streams[receiver], m.streams[receiver].line
	if l.Time == 0 || sent.time == 0 {
		return
	}
	if late := sent.time + m.streams[sender].shift - s.at; late > 0 {
		s.shift += late
		s.at += late
	}
	size := sent.time - l.Time
	// A difference below the resolution of either stamp may be rounding.
	if size < max(jitter, l.Grain, sent.grain) {
		return
	}
	c := m.clocks[receiver*len(m.streams)+sender]
	if c == nil {
		c = &ClockContradiction{Receiver: receiver, Sender: sender}
		m.clocks[receiver*len(m.streams)+sender] = c
	}
	c.Count++
	if size > c.Size {
		c.Size, c.Received, c.Sent = size, l.Action.Ref, sent.ref
	}
}

// Clocks returns the detected clock skews, largest first.
func (m *Merge) Clocks() (found []*ClockContradiction) {
	for _, c := range m.clocks {
		if c != nil {
			found = append(found, c)
		}
	}
	slices.SortStableFunc(found, func(a, b *ClockContradiction) int { return cmp.Compare(b.Size, a.Size) })
	return found
}

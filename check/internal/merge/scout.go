package merge

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// A merge must decode the next line of each log before it can choose one. But some decoders read a line by what the other servers have
// shown before it, and would be misled by lines from the future. For those, a second decoder reads ahead only to find the order. The
// real one gets each line in its turn, so the lines mean the same as in one file.

// scouted is a decoder that needs the lines of all logs in their merged order. Its scout must not change what was parsed ahead.
type scouted interface {
	Scout(*spec.Groups) adapters.Decoder
}

// begin prepares a member for its first line, once the other logs that exist by then are open. Their first lines may choose its reader.
func (m *member) begin() {
	if d, needsHeads := m.Inner.(interface{ EndHeads() }); needsHeads {
		d.EndHeads()
	}
	m.sendScout()
}

// sendScout gives a member its scout, if its decoder needs one.
func (m *member) sendScout() {
	d, needsOne := m.Inner.(scouted)
	if !needsOne {
		return
	}
	if c := m.merge; c.ordered == c.groups {
		// All logs must be ordered in the same groups, so the first one decides.
		if r, mayDecline := d.(interface{ NeedsScout() bool }); mayDecline && (m != c.members[0] || !r.NeedsScout()) {
			return
		}
		c.ordered = &spec.Groups{}
	}
	m.scout = d.Scout(m.merge.ordered)
}

// decodeAhead decodes a line that has just been read, and returns the decoder that did.
func (m *member) decodeAhead(s *slot) adapters.Decoder {
	if m.scout == nil {
		s.out = m.Decode(&s.rec, &s.action)
		return m.Inner
	}
	s.action.Reset()
	s.out = m.scout.Decode(&s.rec, &s.action)
	s.keepSteps()
	return m.scout
}

// keepSteps copies the steps after the first, since the scout reuses their memory for the next line of any log.
func (s *slot) keepSteps() {
	s.then = s.then[:0]
	for a := s.action.Then; a != nil; a = a.Then {
		s.then = append(s.then, *a)
	}
	for i, last := 0, &s.action; i < len(s.then); i++ {
		last.Then = &s.then[i]
		last = last.Then
	}
}

// decodeInTurn replaces the scout's steps by the real ones. They keep what the merge has found out about the place of the line.
func (m *member) decodeInTurn(s *slot) {
	place := s.action.Flags & (spec.Unplaced | spec.Ahead | spec.Arrived)
	wasReceipt := s.action.Kind == spec.Receive
	decoder := m.Inner
	if s.out = m.Decode(&s.rec, &s.action); m.Inner != decoder { // the line has shown that another one must read this log
		m.sendScout()
	}
	s.action.Flags |= place
	if !wasReceipt { // nothing has waited for a send
		place |= spec.Unplaced
	}
	for a := &s.action; a != nil; a = a.Then { // an election that the line implies comes before its receipt
		if a.Kind == spec.Receive {
			a.Flags |= place
		}
	}
	own := &s.action
	for own.Then != nil { // the line may first show what another server has done
		own = own.Then
	}
	if s.out.Verdict == adapters.Checked && m.isOfOtherLog(m.merge.groups, own) {
		s.out = adapters.Outcome{Verdict: adapters.Ignored, Why: whyOther}
	}
}

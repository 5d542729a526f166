package invariants

import "github.com/tracecheck/tracecheck/spec"

// This file keeps the longest committed log for State Machine Safety. Whatever any server commits or applies must be a prefix of
// it, or extend it.

// spine is the longest log that any server is known to have committed.
type spine struct {
	tip    spec.Tip // its last entry, which identifies all before it
	server spec.ID  // who has committed that entry
	ref    spec.Ref // and on which line
}

// agrees reports whether a committed position lies on the spine, or continues it.
func (s *spine) agrees(m *spec.Book, t spec.Tip) spec.Truth {
	if s.tip.Index == 0 {
		return spec.Holds
	}
	return m.Lineage.Same(s.tip, t, min(s.tip.Index, t.Index))
}

// follows is the fast path of agrees: t and the end of the spine were written by one leader in one term.
func (s *spine) follows(m *spec.Book, t spec.Tip) bool {
	return t.Run == s.tip.Run && m.Lineage.Covers(t.Run, min(s.tip.Index, t.Index))
}

// grow moves the spine's end to t if that is further. The term of t must be known.
func (s *spine) grow(t spec.Tip, by spec.ID, ref spec.Ref) {
	if t.Index > s.tip.Index {
		s.tip, s.server, s.ref = t, by, ref
	}
}

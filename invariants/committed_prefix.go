package invariants

import "github.com/tracecheck/tracecheck/spec"

// This file keeps the longest committed log for State Machine Safety. Whatever any server commits or applies must be a prefix of
// it, or extend it.

// spine is the longest log that any server is known to have committed. Its tip identifies it.
type spine struct {
	tip    spec.Tip
	server spec.ID
	ref    spec.Ref
}

// agrees reports whether a committed position lies on the spine, or continues it.
func (s *spine) agrees(m *spec.Book, t spec.Tip) spec.Truth {
	if s.tip.Index == 0 {
		return spec.Holds
	}
	return m.Lineage.Same(s.tip, t, min(s.tip.Index, t.Index))
}

// follows is the fast path of agrees: t is in the same run as the end of the spine.
func (s *spine) follows(m *spec.Book, t spec.Tip) bool {
	return t.Run == s.tip.Run && m.Lineage.Covers(t.Run, min(s.tip.Index, t.Index))
}

// grow moves the spine's end to t if that is further. The term of t must be known.
func (s *spine) grow(t spec.Tip, by spec.ID, ref spec.Ref) {
	if t.Index > s.tip.Index {
		s.tip, s.server, s.ref = t, by, ref
	}
}

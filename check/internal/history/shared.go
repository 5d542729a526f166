package history

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/jepsen"
)

// shared keeps one copy of what many operations have in common. A long history is most of the memory of its check.
type shared struct {
	known  map[labels]*labels
	recent [1 << 12]*jepsen.Value // by their hashes; a read mostly returns what was just written
	hash   maphash.Hash
}

// absent is the value of an operation that has none.
var absent = &jepsen.Value{}

func newShared() *shared { return &shared{known: map[labels]*labels{}} }

// labels returns a copy that does not keep its line in memory. Nobody may change it.
func (s *shared) labels(l labels) *labels {
	kept := s.known[l]
	if kept == nil {
		kept = &labels{strings.Clone(l.f), strings.Clone(l.process), strings.Clone(l.node), strings.Clone(l.outcome)}
		s.known[*kept] = kept
	}
	return kept
}

// value is the same for a value.
func (s *shared) value(v jepsen.Value) *jepsen.Value {
	s.hash.Reset()
	s.write(v)
	at := s.hash.Sum64() % uint64(len(s.recent))
	if s.recent[at] == nil || !areSpeltAlike(*s.recent[at], v) {
		s.recent[at] = new(v.Clone())
	}
	return s.recent[at]
}

func (s *shared) write(v jepsen.Value) {
	s.hash.WriteString(v.Text)
	for _, item := range v.Items {
		s.write(item)
	}
}

// areSpeltAlike is stricter than equality, since a report quotes the items of a set in their order.
func areSpeltAlike(a, b jepsen.Value) bool {
	return a.Kind == b.Kind && a.Text == b.Text && slices.EqualFunc(a.Items, b.Items, areSpeltAlike)
}

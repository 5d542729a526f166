package tla

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// state is one state that the system may be in.
type state struct {
	values  []value.Value
	key     uint64
	before  *state // from which a step led here; nil unless [Options.Keep] is set
	assumed bool   // it is only possible if something is true that is not known
}

func (s *state) hash() uint64 {
	if s.key == 0 {
		s.key = value.HashOf(s.values)
	}
	return s.key
}

// equals reports whether two states have identical values.
func (s *state) equals(other *state) bool {
	return slices.EqualFunc(s.values, other.values, value.Identical)
}

func (s *state) copy() *state {
	return &state{values: slices.Clone(s.values), assumed: s.assumed, before: s.before}
}

// fewer reduces the states to at most so many: it keeps some as they are, and joins the others. One that stays
// is enough to show that the system conforms.
func fewer(list []*state, most int) []*state {
	slices.SortFunc(list, func(a, b *state) int {
		if a.assumed != b.assumed {
			if a.assumed {
				return 1
			}
			return -1
		}
		return cmp.Compare(a.hash(), b.hash()) // any, but always the same
	})
	return append(list[:most-1:most-1], join(list[most-1:]))
}

// join makes one state of several. Where they differ it is unknown.
func join(list []*state) *state {
	s := &state{values: slices.Clone(list[0].values), assumed: true, before: list[0].before}
	for _, t := range list[1:] {
		for i := range s.values {
			s.values[i] = value.Join(s.values[i], t.values[i])
		}
	}
	return s
}

// stateSet collects distinct states. Mostly there is only one, which needs no hash.
type stateSet struct {
	list   []*state
	places map[uint64]int // by hash; a state whose hash is taken uses the next free number
}

// add keeps a state, and reports whether it is new. Of two equal ones it keeps the one without an assumption.
func (t *stateSet) add(s *state) (isNew bool) {
	if t.list == nil {
		t.list = []*state{s}
		return true
	}
	if t.places == nil {
		t.places = map[uint64]int{t.list[0].hash(): 0}
	}
	for key := s.hash(); ; key++ {
		i, taken := t.places[key]
		if !taken {
			t.places[key], t.list = len(t.list), append(t.list, s)
			return true
		}
		if t.list[i].equals(s) {
			if t.list[i].assumed && !s.assumed {
				t.list[i] = s
			}
			return false
		}
	}
}

// shrink reduces the set to at most so many states, see [fewer].
func (t *stateSet) shrink(most int) {
	list := fewer(t.list, most)
	*t = stateSet{}
	for _, s := range list {
		t.add(s)
	}
}

// pool makes equal values of different states one value. The states of a long search are mostly new combinations of
// few values. Shared, these take little memory, and only one look to compare. It forgets a value if its place is needed.
type pool [1 << 16]value.Value

// share replaces those values of a state that differ from the values before by equal ones that the pool has.
func (p *pool) share(values, before []value.Value) {
	for i, v := range values {
		if v == before[i] || v.Kind() <= value.KindString || v.Partly() {
			continue
		}
		if known := &p[v.Hash()%uint64(len(p))]; !known.None() && value.Identical(*known, v) {
			values[i] = *known
		} else {
			*known = v
		}
	}
}

package freeze

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

type rule struct{ name string }

var rules = []*rule{{"one"}, {"two"}}

func double(n int) int { return 2 * n }

type checker interface{ held() int }

type counts struct{ n int }

func (c *counts) held() int { return c.n }

type key struct {
	rule *rule
	n    uint8
}

type node struct {
	next  *node
	value int
}

// world has everything that a state is made of.
type world struct {
	name    string
	numbers []uint32
	tail    []uint32 // the end of numbers
	third   *uint32  // numbers[2]
	nodes   []node
	first   *node // in nodes, or not
	rules   map[key]*node
	again   map[key]*node // the same map as rules
	check   checker
	any     any
	when    time.Time
	of      func(int) int
	by      *rule
	empty   []string
	none    []string
	void    *struct{}
	array   [2][]string
}

func plan(t require.TestingT) *Plan {
	p, err := NewPlan(&world{}, []any{&counts{}, 0, node{}}, Statics{"double": double, "rule one": rules[0], "rule two": rules[1]})
	require.NoError(t, err)
	return p
}

func again(t require.TestingT, w *world) *world {
	p := plan(t)
	frozen, err := p.Freeze(nil, w)
	require.NoError(t, err)
	v, err := p.Thaw(frozen)
	require.NoError(t, err)
	return v.(*world)
}

func TestSameValues(t *testing.T) {
	ring := &node{value: 1}
	ring.next = &node{ring, 2}
	w := &world{
		name: "w", numbers: []uint32{1, 2, 3}, nodes: make([]node, 2, 5), first: ring,
		rules: map[key]*node{{rules[0], 1}: ring, {rules[1], 2}: nil}, check: &counts{7}, any: node{ring, 3},
		when: time.Date(2026, 1, 2, 3, 4, 5, 6, time.FixedZone("", 3600)), by: rules[1],
		empty: []string{}, void: &struct{}{}, array: [2][]string{{"a"}, {"b", "c"}},
	}
	got := again(t, w)
	require.NotSame(t, w, got)
	require.Equal(t, w, got)
	require.NotNil(t, got.empty)
	require.Nil(t, got.none)
	require.Equal(t, 5, cap(got.nodes))
	require.Same(t, got.first, got.first.next.next)
	require.Same(t, got.first, got.any.(node).next)
	require.NotSame(t, ring, got.first)
}

// TestStatics: what is program and not state is the same afterwards.
func TestStatics(t *testing.T) {
	got := again(t, &world{by: rules[0], of: double, rules: map[key]*node{{rule: rules[0]}: {value: 4}}})
	require.Same(t, rules[0], got.by)
	require.Equal(t, "one", got.by.name)
	require.Equal(t, 6, got.of(3))
	require.Equal(t, 4, got.rules[key{rule: rules[0]}].value)
}

// TestShared: what was one thing is one thing afterwards.
func TestShared(t *testing.T) {
	w := &world{numbers: make([]uint32, 3, 8), nodes: []node{{}, {value: 1}, {value: 2}}, rules: map[key]*node{}}
	w.tail, w.third, w.first, w.again = w.numbers[1:], &w.numbers[2], &w.nodes[1], w.rules
	got := again(t, w)
	*got.third = 9
	require.Equal(t, []uint32{0, 0, 9}, got.numbers)
	require.Equal(t, []uint32{0, 9}, got.tail)
	require.Equal(t, 7, cap(got.tail))
	got.first.value = 5
	require.Equal(t, 5, got.nodes[1].value)
	got.again[key{n: 1}] = nil
	require.Len(t, got.rules, 1)
	got.numbers = append(got.numbers, 4)
	require.Equal(t, uint32(4), got.tail[:3][2])
}

// TestBeyondLength: an element that only a pointer leads to, beyond the length of the
// slice that it was part of, and what lies between.
func TestBeyondLength(t *testing.T) {
	nodes := []node{{value: 1}, {next: &node{value: 7}}, {value: 3}}
	got := again(t, &world{nodes: nodes[:1], first: &nodes[2]})
	require.Equal(t, 3, got.first.value)
	require.Equal(t, 7, got.nodes[:3][1].next.value)
	require.Same(t, got.first, &got.nodes[:3][2])
}

func TestAnyGraph(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		n := rapid.IntRange(1, 20).Draw(r, "nodes")
		w := &world{nodes: make([]node, n)}
		for i := range w.nodes {
			w.nodes[i].value = i
			if to := rapid.IntRange(-1, n-1).Draw(r, "next"); to >= 0 {
				w.nodes[i].next = &w.nodes[to]
			}
		}
		from := rapid.IntRange(0, n-1).Draw(r, "from")
		w.first, w.nodes = &w.nodes[from], w.nodes[rapid.IntRange(0, n).Draw(r, "lower"):]
		a, b := w.first, again(r, w).first
		for range 2 * n {
			require.Equal(r, a.value, b.value)
			if a.next == nil {
				require.Nil(r, b.next)
				return
			}
			a, b = a.next, b.next
		}
	})
}

func TestNotState(t *testing.T) {
	p := plan(t)
	captured := 1
	for want, w := range map[string]*world{
		"freeze: a func(int) int is not among the statics":                  {of: func(n int) int { return n + captured }},
		"freeze: an interface holds a uint16, which the plan does not know": {any: uint16(1)},
	} {
		_, err := p.Freeze(nil, w)
		require.EqualError(t, err, want)
	}
	_, err := NewPlan(&struct{ c chan int }{}, nil, nil)
	require.ErrorContains(t, err, "chan int is no state")
}

// FuzzThaw: bytes that nobody froze are an error or a state, whatever they are. The
// checksum is made to fit, so that what is behind it is reached.
func FuzzThaw(f *testing.F) {
	p := plan(f)
	nodes := make([]node, 2, 5)
	frozen, err := p.Freeze(nil, &world{name: "w", numbers: []uint32{1}, nodes: nodes, first: &nodes[1], by: rules[1], any: 5,
		rules: map[key]*node{{rules[0], 1}: {}}, check: &counts{7}, when: time.Unix(1, 0), array: [2][]string{{"a"}}})
	require.NoError(f, err)
	f.Add(frozen[:len(frozen)-4])
	f.Fuzz(func(t *testing.T, body []byte) {
		_, _ = p.Thaw(binary.LittleEndian.AppendUint32(body[:len(body):len(body)], crc32.Checksum(body, castagnoli)))
	})
}

func TestDamaged(t *testing.T) {
	p := plan(t)
	frozen, err := p.Freeze(nil, &world{name: "w"})
	require.NoError(t, err)
	for i := range frozen {
		_, err := p.Thaw(frozen[:i])
		require.ErrorIs(t, err, errDamaged)
		frozen[i] ^= 1
		_, err = p.Thaw(frozen)
		require.ErrorIs(t, err, errDamaged)
		frozen[i] ^= 1
	}
}

// TestFreezeTo: a state that is written in parts has the same bytes.
func TestFreezeTo(t *testing.T) {
	w := &world{name: "large", numbers: make([]uint32, passEvery), nodes: make([]node, passEvery)}
	for i := range w.nodes {
		w.numbers[i], w.nodes[i] = uint32(i), node{&w.nodes[i/2], i}
	}
	whole, err := plan(t).Freeze(nil, w)
	require.NoError(t, err)
	var parts bytes.Buffer
	require.NoError(t, plan(t).FreezeTo(&parts, w))
	require.True(t, bytes.Equal(whole, parts.Bytes()))
}

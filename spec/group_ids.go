package spec

import (
	"math/bits"
	"slices"
)

// This file defines the ids of servers, and sets of them.

// ID names a server within one group. IDs are small and dense, given out by
// [Group.Server] in the order in which names are first met. The zero value,
// [Nil], is no server: votedFor = Nil means that no vote was given.
type ID uint16

// Nil is raft.tla's Nil: no server.
const Nil ID = 0

// Set is a set of servers. It is a value: copy it with = and compare it with ==. The zero value is the empty set.
type Set struct {
	low uint64 // a bit for each id below 64, so that ordinary clusters cost no allocation

	// high has a bit for each further id, eight to a byte. Its last byte is never zero.
	high string
}

// SetOf returns the set of the given servers.
func SetOf(ids ...ID) (s Set) {
	for _, id := range ids {
		s.Add(id)
	}
	return s
}

// Add puts id into s.
func (s *Set) Add(id ID) {
	s.low |= 1 << id // no effect from 64 on
	if id >= 64 {
		s.addHigh(int(id - 64))
	}
}

func (s *Set) addHigh(bit int) {
	high := make([]byte, max(len(s.high), bit/8+1))
	copy(high, s.high)
	high[bit/8] |= 1 << (bit % 8)
	s.high = string(high)
}

// AddNew is [Set.Add], and reports whether id was not in the set before.
func (s *Set) AddNew(id ID) bool {
	had := s.Has(id)
	s.Add(id)
	return !had
}

// Remove takes id out of s.
func (s *Set) Remove(id ID) {
	if id < 64 {
		s.low &^= 1 << id
		return
	}
	*s = SetOf(slices.DeleteFunc(s.Members(), func(other ID) bool { return other == id })...)
}

// Has reports whether id is in s.
func (s Set) Has(id ID) bool {
	if id < 64 {
		return s.low&(1<<id) != 0
	}
	return int(id/8-8) < len(s.high) && s.high[id/8-8]&(1<<(id%8)) != 0
}

// Len returns the number of servers in s.
func (s Set) Len() int { return s.Both(s) }

// Both returns the number of servers that are in s and in t.
func (s Set) Both(t Set) int {
	n := bits.OnesCount64(s.low & t.low)
	for i := range min(len(s.high), len(t.high)) {
		n += bits.OnesCount8(s.high[i] & t.high[i])
	}
	return n
}

// one returns the only server of s; ok is false if there are none or several.
func (s Set) one() (id ID, ok bool) {
	if s.high == "" {
		return ID(bits.TrailingZeros64(s.low)), s.low != 0 && s.low&(s.low-1) == 0 // exactly one bit is set
	}
	return s.Members()[0], s.Len() == 1
}

// Members returns the servers of s in ascending order.
func (s Set) Members() (ids []ID) {
	for low := s.low; low != 0; low &= low - 1 {
		ids = append(ids, ID(bits.TrailingZeros64(low)))
	}
	for bit := range 8 * len(s.high) {
		if s.high[bit/8]&(1<<(bit%8)) != 0 {
			ids = append(ids, ID(64+bit))
		}
	}
	return ids
}

package spec

import "math/bits"

// This file hashes a message, so that the line of its receipt can be matched with the line of its send.

// Fingerprint is a 64-bit hash of everything that a message shows, never 0.
// Both ends of a message have to show the same fields for it to be recognised.
func (m *Message) Fingerprint() uint64 {
	// Terms and counts are small, so each shares a word with an index.
	pair := func(index, small uint64) uint64 { return index ^ bits.RotateLeft64(small, 40) }
	// LeaderMatch is the leader's state, and no part of the message. The lowest bit is left free for Success.
	head := uint64(m.Type)<<56 | uint64(m.From)<<32 | uint64(m.To)<<16 | uint64(m.Has&^MsgLeaderMatch)<<1
	if m.Success {
		head++
	}
	const nonZero = 1 << 63
	if m.Has&MsgID != 0 { // the id makes the indexes needless
		return mix(mix(head, m.Term), m.ID) | nonZero
	}
	return (mix(head, pair(m.Match, m.Term)) + mix(pair(m.LogIndex, m.LogTerm), pair(m.Commit, m.Entries))) | nonZero
}

// mix mixes two words by XORing the halves of their product. The constants are bits without a pattern.
func mix(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a^0x6a09e667f3bcc908, b^0xbb67ae8584caa73b)
	return hi ^ lo
}

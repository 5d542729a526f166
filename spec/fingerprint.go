package spec

import "math/bits"

// Fingerprint is a 64-bit hash of everything that a message shows, never 0.
// Both ends of a message have to show the same fields for it to be recognised.
func (m *Message) Fingerprint() uint64 {
	h := uint64(m.Type)<<56 ^ uint64(m.From)<<32 ^ uint64(m.To)<<16 ^ uint64(m.Has&^MsgLeaderMatch)<<1
	if m.Success {
		h ^= 1
	}
	head := fold(h^seeds[0], m.Term^seeds[1])
	if m.Has&MsgID != 0 {
		return max(fold(head, m.ID^seeds[2]), 1)
	}
	log := fold(m.LogIndex^seeds[2], m.LogTerm^seeds[3])
	rest := fold(m.Entries^seeds[4], m.Commit^seeds[5])
	return max(fold(head^m.Match, log^rest), 1)
}

// seeds are bits without a pattern: the fractions of the square roots of 2, 3,
// 5, 7, 11 and 13.
var seeds = [...]uint64{
	0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b,
	0xa54ff53a5f1d36f1, 0x510e527fade682d1, 0x9b05688c2b3e6c1f,
}

// fold mixes two words by XORing the halves of their 128-bit product.
func fold(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return hi ^ lo
}

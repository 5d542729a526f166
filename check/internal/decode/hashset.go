package decode

// hashSet is a set of hashes, by open addressing. It takes less than half the memory of a map, which counts because
// every followed log has two that are full.
type hashSet struct {
	slots []uint64 // their number is a power of two, and at least half are free; 0 is a free one
	count int
}

func (s *hashSet) has(hash uint64) bool { return s.count > 0 && *s.slotOf(hash) != 0 }

func (s *hashSet) add(hash uint64) {
	if 2*s.count >= len(s.slots) {
		s.grow()
	}
	if slot := s.slotOf(hash); *slot == 0 {
		*slot = max(hash, 1)
		s.count++
	}
}

// clear empties the set, and keeps its memory.
func (s *hashSet) clear() {
	clear(s.slots)
	s.count = 0
}

// slotOf returns the slot that has a hash, or else the free one where it belongs. The hash 0 counts as 1.
func (s *hashSet) slotOf(hash uint64) *uint64 {
	hash = max(hash, 1)
	mask := uint64(len(s.slots) - 1)
	i := hash & mask
	for s.slots[i] != 0 && s.slots[i] != hash {
		i = (i + 1) & mask
	}
	return &s.slots[i]
}

func (s *hashSet) grow() {
	old := s.slots
	s.slots = make([]uint64, max(64, 2*len(old)))
	for _, hash := range old {
		if hash != 0 {
			*s.slotOf(hash) = hash
		}
	}
}

package spec

// This file remembers a hash for each recent entry, so that two servers with different contents at one index are noticed.

// Contents remembers the hashes of recent entries. It is a ring buffer by index, so its memory is bounded. Older
// entries are unknown.
type Contents struct {
	slots []content // len is a power of two; slot of index i is i mod len

	// rivals has the entries that one of another term has replaced in its slot, likewise by index. A deposed leader may still send them.
	rivals []content
}

// content is one slot of the ring. index and run identify the entry, as in a [Tip].
type content struct {
	index uint64
	run   RunID
	by    ID   // who showed it
	fresh bool // no line has shown it applied with a hash yet; false in the saved states of older releases
	hash  uint64
	ref   Ref
}

// maxContents bounds the ring: that many of the newest entries are remembered.
const maxContents = 1 << 16

// leanContents is the bound for a book that is [Book.Lean].
const leanContents = 1 << 13

// Remember is [Contents.Put] for a ring that belongs to this book.
func (m *Book) Remember(c *Contents, t Tip, hash uint64, ref Ref, by ID) (earlier Ref, shownBy ID, agrees bool) {
	if m.Lean {
		return c.put(leanContents, t, hash, ref, by)
	}
	return c.Put(t, hash, ref, by)
}

// Put records the hash that a server shows for the entry at t. If the entry already has a different hash, Put keeps
// that one and returns its line and server, with agrees false.
func (c *Contents) Put(t Tip, hash uint64, ref Ref, by ID) (earlier Ref, shownBy ID, agrees bool) {
	return c.put(maxContents, t, hash, ref, by)
}

func (c *Contents) put(maxSlots int, t Tip, hash uint64, ref Ref, by ID) (earlier Ref, shownBy ID, agrees bool) {
	if c.slots == nil {
		c.slots = make([]content, 8)
	}
	slot := c.slot(t.Index)
	// The ring starts small and doubles on a collision, so a quiet group needs little memory.
	for slot.index != 0 && slot.index != t.Index && len(c.slots) < maxSlots {
		old := c.slots
		c.slots = make([]content, 2*len(old))
		for _, s := range old {
			if s.index != 0 {
				*c.slot(s.index) = s
			}
		}
		slot = c.slot(t.Index)
	}
	if slot.index == t.Index && slot.run != t.Run {
		c.swapRival(slot)
	}
	if slot.index == t.Index && slot.run == t.Run && *slot != (content{}) { // the same entry was shown before
		return slot.ref, slot.by, slot.hash == hash
	}
	if slot.index <= t.Index { // an old entry must not evict a newer one
		*slot = content{index: t.Index, run: t.Run, by: by, fresh: true, hash: hash, ref: ref}
	}
	return 0, Nil, true
}

// mostRivals bounds those entries. Logs diverge only near their ends.
const mostRivals = 64

// swapRival exchanges the entry in a slot with the last one that was replaced at its index, if there is one.
func (c *Contents) swapRival(slot *content) {
	if c.rivals == nil {
		c.rivals = make([]content, mostRivals)
	}
	rival := &c.rivals[slot.index%mostRivals]
	if *slot, *rival = *rival, *slot; slot.index != rival.index {
		*slot = content{}
	}
}

func (c *Contents) slot(index uint64) *content { return &c.slots[index&uint64(len(c.slots)-1)] }

// at returns what is remembered of the entry t, or nil.
func (c *Contents) at(t Tip) *content {
	if c.slots == nil || !t.hasKnownTerm() {
		return nil
	}
	if slot := c.slot(t.Index); slot.index == t.Index && slot.run == t.Run {
		return slot
	}
	if c.rivals == nil {
		return nil
	}
	if rival := &c.rivals[t.Index%mostRivals]; rival.index == t.Index && rival.run == t.Run {
		return rival
	}
	return nil
}

// Package consumers follows the consumer groups of Kafka through the records that their coordinators write: does a partition have
// two owners or none, and are the offsets kept? Users are not meant to call it.
package consumers

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// Coordinator follows one partition of __consumer_offsets. Its log is compacted: where offsets are missing, some of what was true
// then is gone. So a gap clears the state and the findings, and only the records after the last gap count.
type Coordinator struct {
	// Kept reports whether a topic was never deleted, as far as is known for certain.
	Kept func(partition string) bool

	// CreatedWith returns how many partitions a topic had when it was created; 0 if that is not known. It may be nil.
	CreatedWith func(topic string) int

	// NoRewinds says that no client seeks back, and nobody resets offsets. An offset that falls is then a breach.
	NoRewinds bool

	// Now is when the current record was written, and Until when the cluster was last seen running. Both are in ms since 1970, and 0
	// if unknown.
	Now, Until int64

	pending map[int64][]Commit // of the open transactions, by producer id
	rewinds []Rewind

	next    int64 // the offset expected next
	groups  map[string]*group
	changed map[string]bool // the groups with a member that has changed in this batch

	found   []spec.Breach
	tallies [numRules]spec.Tally
}

// group is a consumer group, of either protocol.
type group struct {
	epoch   int32 // or generation
	at      int64 // where it was written
	known   bool  // epoch and at are valid
	members map[string]*member
	offsets map[string]Commit // by partition

	subscriptions map[string]subscription // by member
	owned         map[string]bool         // the partitions of its last assignment; nil if none is known
	partitions    map[string]int          // by topic: how many its assignments have shown to exist
	unowned       *unowned                // what its present assignment leaves out; usually nil
}

// member is a member of a group, with the partitions that it owns.
type member struct {
	epoch int32
	at    int64
	owns  []string

	settled bool // see [Coordinator.Settles]
}

// Owner is a member of a generation, with what it was assigned.
type Owner struct {
	ID         string
	Partitions []string // "orders-3"
	Topics     []string // those to which it subscribes
}

// maxKept bounds how many breaches are kept.
const maxKept = 50

// At moves to the offset of the next record. Call it first for every record, including markers, or they look like gaps.
func (c *Coordinator) At(offset int64) {
	if offset != c.next {
		c.found = nil
		c.Forget()
	}
	c.next = offset + 1
}

// Forget drops all groups. Call it for a record that cannot be read.
func (c *Coordinator) Forget() {
	c.groups, c.pending = nil, nil
	clear(c.changed)
}

func (c *Coordinator) group(name string) *group {
	if c.groups == nil {
		c.groups = map[string]*group{}
	}
	g := c.groups[name]
	if g == nil {
		g = &group{members: map[string]*member{}, offsets: map[string]Commit{}}
		c.groups[name] = g
	}
	return g
}

// Gone records that a consumer group was deleted.
func (c *Coordinator) Gone(name string) {
	c.endsAssignment(name, c.group(name))
	delete(c.groups, name)
}

// Generation checks a new generation of a classic consumer group. strict means that its assignor gives each partition to
// one member.
func (c *Coordinator) Generation(at int64, name string, generation int32, strict bool, owners []Owner) {
	g := c.group(name)
	c.rises(at, name, g, generation)
	owner := map[string]string{}
	g.members, g.subscriptions = map[string]*member{}, map[string]subscription{}
	for _, o := range owners {
		g.subscriptions[o.ID] = subscription{o.Topics, strict}
	}
	for _, o := range owners {
		g.members[o.ID] = &member{epoch: generation, at: at, owns: o.Partitions}
		for _, p := range o.Partitions {
			if other, taken := owner[p]; taken && strict {
				c.breach(oneOwnerClassic, at, "generation %d of consumer group %s assigns %s to two members, %s and %s", generation, name, p, other, o.ID)
				g.subscriptions = nil // the other members are not read
				return
			}
			owner[p] = o.ID
		}
	}
	if strict && len(owner) > 0 {
		c.tallies[oneOwnerClassic].Verified++
	}
}

// Epoch checks the epoch of a consumer group that uses the new protocol (KIP-848).
func (c *Coordinator) Epoch(at int64, name string, epoch int32) {
	c.rises(at, name, c.group(name), epoch)
}

func (c *Coordinator) rises(at int64, name string, g *group, epoch int32) {
	if g.known && epoch < g.epoch {
		c.breach(groupEpochsRise, at, "consumer group %s goes back from epoch %d to %d", name, g.epoch, epoch).
			because(g.at, "the group is in epoch %d", g.epoch)
	} else if g.known {
		c.tallies[groupEpochsRise].Verified++
	}
	if epoch != g.epoch {
		c.endsAssignment(name, g)
	}
	g.epoch, g.at, g.known = epoch, at, true
}

// Member records which partitions a member owns under the new protocol.
func (c *Coordinator) Member(at int64, name, id string, epoch int32, owns []string) {
	c.group(name).members[id] = &member{epoch: epoch, at: at, owns: owns}
	if c.changed == nil {
		c.changed = map[string]bool{}
	}
	c.changed[name] = true
}

// Left records that a member has left, under the new protocol.
func (c *Coordinator) Left(name, id string) {
	g := c.group(name)
	delete(g.members, id)
	delete(g.subscriptions, id)
}

// Deleted checks the deletion of a committed offset. No member may own the partition, unless its topic may have been
// deleted.
func (c *Coordinator) Deleted(at int64, name, partition string) {
	g := c.groups[name]
	if g == nil {
		return
	}
	if delete(g.offsets, partition); !c.Kept(partition) {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		if m := g.members[id]; slices.Contains(m.owns, partition) {
			c.breach(offsetsKept, at, "the offset of consumer group %s in %s is deleted, and its member %s consumes the partition", name, partition, id).
				because(m.at, "%s belongs to %s", partition, id)
			return
		}
	}
	c.tallies[offsetsKept].Verified++
}

// Ends checks the owners at the end of a batch. A batch is atomic, so a partition may have two owners halfway through
// it.
func (c *Coordinator) Ends() {
	for _, name := range slices.Sorted(maps.Keys(c.changed)) {
		if g := c.groups[name]; g != nil {
			c.owners(name, g)
		}
	}
	clear(c.changed)
}

// owners looks for a partition with two owners, and for members ahead of their group.
func (c *Coordinator) owners(name string, g *group) {
	owner := map[string]string{}
	for _, id := range slices.Sorted(maps.Keys(g.members)) {
		m := g.members[id]
		if g.known && m.epoch > g.epoch {
			c.breach(groupEpochsRise, m.at, "member %s of consumer group %s is in epoch %d, and the group in %d", id, name, m.epoch, g.epoch).
				because(g.at, "the group is in epoch %d", g.epoch)
		}
		for _, p := range m.owns {
			other, taken := owner[p]
			if !taken {
				owner[p] = id
				continue
			}
			first, second := g.members[other], m
			if first.at > second.at {
				first, second, other, id = second, first, id, other
			}
			c.breach(oneOwner, second.at, "%s belongs to two members of consumer group %s, %s and %s: both read its records", p, name, other, id).
				because(first.at, "%s belongs to %s", p, other)
			return
		}
	}
	c.tallies[oneOwner].Verified++
	if g.isStable() {
		last := g.at
		for _, m := range g.members {
			last = max(last, m.at)
		}
		c.allOwned(last, name, g, nil)
		g.remember()
	}
}

// breach wraps a reported breach; it is empty if there were too many.
type breach struct{ *spec.Breach }

// breach records a broken rule. Its Ref is the offset plus 1, because 0 means no position.
func (c *Coordinator) breach(rule int, at int64, format string, args ...any) breach {
	if len(c.found) == maxKept {
		return breach{}
	}
	b := spec.Breach{Rule: Rules[rule], Ref: spec.Ref(at + 1), Message: fmt.Sprintf(format, args...)}
	b.Why = []spec.Evidence{{Ref: b.Ref, What: "this record shows it"}}
	c.found = append(c.found, b)
	return breach{&c.found[len(c.found)-1]}
}

// because adds an earlier record that proves it.
func (b breach) because(at int64, format string, args ...any) {
	if b.Breach != nil {
		b.Why = slices.Insert(b.Why, 0, spec.Evidence{Ref: spec.Ref(at + 1), What: fmt.Sprintf(format, args...)})
	}
}

// Finish returns what was found.
func (c *Coordinator) Finish() ([]spec.Breach, []spec.Tally) {
	for _, name := range slices.Sorted(maps.Keys(c.groups)) {
		c.judgeLastAssignment(name, c.groups[name])
	}
	return c.found, c.tallies[:]
}

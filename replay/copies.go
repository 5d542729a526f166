package replay

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/partitions"
)

// Disks is what was compared of the copies of partitions that brokers keep on their disks.
type Disks struct {
	Partitions, Copies int
	Batches            uint64
}

// Judged takes what somebody else has judged: rules that need no machine, since what they look at lies before them as a whole,
// such as a partition on a disk. A breach stands whatever lines are missing, unless it is Doubtful: then it is
// inconclusive, and its Help says what else would explain it. About is what the breaches are of, if they do not say it.
func (c *Checker) Judged(about string, rules []*spec.Rule, tallies []spec.Tally, breaches []spec.Breach) []*Finding {
	c.fresh = c.fresh[:0]
	if c.judged == nil {
		c.judged = make(map[*spec.Rule]*spec.Tally)
		c.doubtful = make(map[*spec.Rule]uint64)
	}
	for i, r := range rules {
		if c.judged[r] == nil {
			c.judged[r] = new(spec.Tally)
		}
		c.judged[r].Verified += tallies[i].Verified
		c.judged[r].Assumed += tallies[i].Assumed
	}
	for _, b := range breaches {
		if !c.hidden[b.Rule] {
			c.judged[b.Rule].Broken++
			f := &Finding{Breach: b, strength: proven}
			if f.About = cmp.Or(b.About, about); b.Doubtful {
				c.doubtful[b.Rule]++
				f.Open, f.Unless, f.Help = true, b.Help, ""
				f.About += "?" // a violation must not be folded into it
			}
			c.list(f)
		}
	}
	return c.fresh
}

// Compared notes how much lies on disks. A partition of which there is only one copy is compared with nothing.
func (c *Checker) Compared(d Disks) {
	c.disks.Partitions += d.Partitions
	c.disks.Copies += d.Copies
	c.disks.Batches += d.Batches
}

// Holds takes what a broker's disk says of the end of a partition.
func (c *Checker) Holds(e *partitions.Event, ref spec.Ref) { c.ledger.See(e, ref) }

// Heard takes what the histories of clients say about the data.
func (c *Checker) Heard(clients *partitions.Clients) { c.ledger.Heard(clients) }

// NotKnown takes a question about the data that the input leaves open.
func (c *Checker) NotKnown(sentence string) { c.ledger.NotKnown(sentence) }

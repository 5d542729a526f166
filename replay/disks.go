package replay

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
	"github.com/tracecheck/tracecheck/spec/partitions"
)

// This file takes the results of checks that run outside the replay, such as those of Kafka's partitions on disks, so that one
// summary has them all. Each method is named after what its caller has done or found, and records that in the Checker.
// The last three write to the ledger, which works out at the end which of Kafka's records were lost; see loss.go.

// Disks counts the partition data on brokers' disks that was compared.
type Disks struct {
	Partitions, Copies int
	Batches            uint64
}

// Judged records the results of rules that the caller has checked without a machine, and returns the new findings. tallies[i] belongs
// to rules[i]. about is the default for [spec.Breach.About], which keeps the findings of one rule from being merged as repeats.
//
// Missing lines do not weaken these breaches. A Doubtful one is inconclusive, and its Alternative, or else its Help, gives the other
// explanation.
func (c *Checker) Judged(about string, rules []*spec.Rule, tallies []spec.Tally, breaches []spec.Breach) []*Finding {
	c.newFindings = c.newFindings[:0]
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
		if !c.countIfHidden(b.Rule) {
			c.listJudged(b, about)
		}
	}
	return c.newFindings
}

// listJudged counts and lists one breach for [Checker.Judged].
func (c *Checker) listJudged(b spec.Breach, about string) {
	c.judged[b.Rule].Broken++
	f := &Finding{Breach: b, strength: proven}
	f.About = cmp.Or(b.About, about)
	if b.Doubtful {
		c.doubtful[b.Rule]++
		f.Open = true
		f.Unless = cmp.Or(b.Alternative, b.Help)
		f.Help = ""
		f.About += "?" // with the same About, a later violation would count as a repeat of this inconclusive finding
	}
	c.list(f)
}

// Compared adds to the counts of data on disks. A partition with only one copy is not compared.
func (c *Checker) Compared(d Disks) {
	c.disks.Partitions += d.Partitions
	c.disks.Copies += d.Copies
	c.disks.Batches += d.Batches
}

// Holds records where a partition ends on a broker's disk.
func (c *Checker) Holds(e *partitions.Event, ref spec.Ref) { c.ledger.See(e, ref) }

// Heard records what the histories of clients say about the data.
func (c *Checker) Heard(clients *loss.Clients) { c.ledger.Heard(clients) }

// NotKnown records a question about the data that the input leaves open.
func (c *Checker) NotKnown(sentence string) { c.ledger.NotKnown(sentence) }

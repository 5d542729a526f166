package partitions

import "slices"

// keptLeaders is how many of its latest leaders a partition keeps when the ledger forgets.
const keptLeaders = 16

// Seen counts the events so far. The account changes only if this does.
func (l *Ledger) Seen() uint64 { return l.seen }

// Forget drops the old changes of leader that show no loss and leave nothing open, so that a check may run for ever. The
// account stays the same.
func (l *Ledger) Forget() {
	for _, same := range l.partitions {
		for _, p := range same {
			if len(p.leaders) >= 2*keptLeaders+p.retained {
				p.forget()
			}
		}
	}
}

func (p *partition) forget() {
	p.past = slices.DeleteFunc(p.past, func(r *replica) bool { return p.outran(r) == nil })
	needed := map[*leadership]bool{}
	keep := func(l *leadership) { needed[l], needed[p.previous(l)] = true, true }
	for _, g := range p.gone() {
		keep(g.by)
		keep(g.shown)
	}
	for i := range p.unclean {
		keep(p.firstFrom(p.unclean[i].epoch))
	}
	for _, r := range slices.Concat(p.past, p.followers) {
		keep(p.outran(r))
		keep(p.firstFrom(r.epoch + 1)) // a broker that is away may come back with records that this leader lacked
	}
	changes := p.changes(nil)
	var left []leadership
	for i := range p.leaders {
		if needed[&p.leaders[i]] || i >= len(p.leaders)-keptLeaders {
			left = append(left, p.leaders[i])
		}
	}
	p.leaders, p.retained = left, len(left)-keptLeaders
	p.forgotten += changes - p.changes(nil)
}

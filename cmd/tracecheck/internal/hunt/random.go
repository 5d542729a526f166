package hunt

import (
	"cmp"
	"fmt"
	"time"
)

// Random faults find what no scene was written for, such as the bugs that need a client at a follower.

// partitionAtRandom lets the cluster run, and then parts a minority from it for a while.
func (r *run) partitionAtRandom() {
	r.doing = "random partitions"
	r.heal()
	r.keepBusy()
	r.sleep(4 * r.rand.Float64())
	r.impose(r.minority())
	r.sleep(4 * r.rand.Float64())
}

func (r *run) minority() (string, rule) {
	side := r.besides()[:1+r.rand.IntN(len(r.names)/2)]
	return cutOffText(side), apart(side...)
}

// playRandomFaults plays all kinds of faults for about some election timeouts, while clients call all servers.
func (r *run) playRandomFaults(timeouts float64) {
	const oddsOfPowerCut, oddsOfChange, oddsOfTransfer = 0.5, 0.5, 0.5 // in each round
	r.doing = "random faults"
	r.keepBusy()
	for end := r.now() + r.timeouts(timeouts); r.hasTime() && r.now() < end; {
		fault, links := r.randomLinks()
		r.impose(fault+"; disturb messages at random", links, r.noise)
		if r.PowerLoss && r.happens(oddsOfPowerCut) {
			r.cutPower(pick(r, r.names))
		}
		if leader := cmp.Or(r.leader, r.names[0]); r.happens(oddsOfChange) {
			r.changeVoters(leader)
		} else if r.happens(oddsOfTransfer) {
			r.transfer(leader)
		}
		r.sleep(r.rand.Float64())
		switch name := pick(r, r.names); r.rand.IntN(4) {
		case 0:
			r.pause(name, true)
			r.sleep(1.5 * r.rand.Float64())
			r.pause(name, false)
		case 1:
			if r.Durable && r.hasTime() {
				r.restart(name)
			}
		}
		r.sleep(r.rand.Float64() / 2)
	}
}

func (r *run) randomLinks() (string, rule) {
	pair := r.besides()
	a, b := pair[0], pair[1]
	switch r.rand.IntN(8) {
	case 0:
		return r.minority()
	case 1:
		a = cmp.Or(r.leader, a)
		return fmt.Sprintf("cut %s off", a), apart(a)
	case 2:
		return fmt.Sprintf("cut the link between %s and %s", a, b), severed(a, b)
	case 3:
		return fmt.Sprintf("let %s send but not receive", a), func(m *message) bool { return m.to != a }
	case 4:
		return fmt.Sprintf("let %s receive but not send", a), func(m *message) bool { return m.from != a }
	case 5:
		if !r.Ordered {
			return "hold back entries", func(m *message) bool { return m.entries == 0 }
		}
	}
	return "connect all servers", func(*message) bool { return true }
}

// noise is the rule of a bad network, which drops, delays and repeats messages. An ordered link only stalls.
func (r *run) noise(m *message) bool {
	delay := r.timeouts(pick(r, []float64{0.1, 0.3, 2}) * r.rand.Float64())
	draw := r.rand.Float64()
	const stalled, dropped, delayed, repeated = 0.1, 0.05, 0.15, 0.07 // the shares of the messages
	if r.Ordered {
		if draw < stalled {
			r.stallLink(m.link(), delay)
		}
		return true
	}
	if draw >= dropped && draw < dropped+delayed+repeated {
		r.after(delay, func() { r.deliver(m) })
	}
	return draw >= dropped+delayed
}

func (r *run) stallLink(l link, delay time.Duration) {
	if r.delayed[l] == nil {
		r.delayed[l] = []*message{}
		r.after(delay, func() {
			r.deliver(r.delayed[l]...)
			delete(r.delayed, l)
		})
	}
}

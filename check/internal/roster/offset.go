package roster

import (
	"cmp"
	"slices"
	"time"
)

// difference is by how much later one log shows an event than another.
type difference struct {
	size  int64
	at    int64 // the time in the other log
	grain int64
	term  uint64 // of the event; 0 if it is about none
	sharp bool   // the two lines are a message apart
	late  bool   // one of the servers had just started

	// ambiguous says that a log has the event more than once, so these two lines may not be about the same moment.
	ambiguous bool

	// explicable says that the later line is that of a server that has only learned of the event, so it may have been cut off.
	explicable bool
}

// differences compares the events of one log with those of another, and returns the results sorted by size.
func differences(own, other map[eventKey][]event) (all []difference) {
	const mostRepeats = 24 // of one key; more match anything
	for what, events := range own {
		others := other[what]
		for _, e := range events[:min(len(events), mostRepeats)] {
			for _, o := range others[:min(len(others), mostRepeats)] {
				bothCause := e.role == causes && o.role == causes
				if bothCause && what.kind != entersTerm { // two leaders of a term have not heard of each other
					continue
				}
				d := difference{size: e.time.Time - o.time.Time, at: o.time.Time, grain: max(e.time.Grain, o.time.Grain), late: e.mayBeLate || o.mayBeLate}
				if what.kind <= termHasLeader {
					d.term = what.number
				}
				d.ambiguous = len(events) > 1 || len(others) > 1
				d.sharp = !bothCause && what.kind.isSharp()
				learnedLater := what.kind == announcesLeader || d.size > 0 && e.role == learns || d.size < 0 && o.role == learns
				d.explicable = learnedLater && what.kind < asksForVotes
				all = append(all, d)
			}
		}
	}
	slices.SortFunc(all, bySize)
	return all
}

func bySize(a, b difference) int { return cmp.Or(cmp.Compare(a.size, b.size), cmp.Compare(a.at, b.at)) }

// estimate is the offset of one clock from another.
type estimate struct {
	ahead, error int64
	moments      int  // how many separate events agree on it; 0 if it is not known
	disputed     bool // it is not known, but it does not seem to be 0
}

// pair is what the logs of two servers show of their clocks.
type pair struct {
	differences []difference
	exchanges   []difference // see [pair.byExchanges]
	impossible  bool         // with equal clocks, a line of one would come before its cause in the other
	repeats     bool         // the terms of one go back, so a term may be matched with its namesake in another life of the cluster
	disjoint    bool         // by their times, one ends long before the other begins

	// strict says that a wrong clock may hide a fault. A stop or a start, which may coincide by chance, then does not
	// outweigh a term.
	strict bool
}

// estimate finds the offset on which the differences agree.
func (l pair) estimate() estimate {
	disputed := l.disputed()
	for _, p := range precisions {
		some := slices.DeleteFunc(slices.Clone(l.differences), func(d difference) bool { return p.sharp && !d.sharp })
		zero, best, second := p.candidates(some)
		zeroHolds := zero.moments > best.moments || p.sharp && !l.repeats && zero.moments > 0 && 2*zero.moments >= best.moments
		if l.strict && !p.sharp && zero.moments < p.moments && disputed {
			zeroHolds = false
		}
		switch {
		case zeroHolds:
			return estimate{error: max(zero.error(0, p), rival(some), best.outweighs(zero)), moments: zero.moments}
		case l.shows(p, best, zero, second):
			return best.estimate(p, second)
		case p.sharp && zero.moments == 0 && l.zone(best) != 0:
			return estimate{ahead: l.zone(best), error: best.error(l.zone(best), p), moments: best.moments}
		case p.sharp && len(l.exchanges) > 0:
			if e := l.byExchanges(some); e.moments > 0 || e.disputed {
				return e
			}
		}
	}
	contradicted := l.impossible && !l.hasCoincidence()
	if disputed || contradicted {
		return estimate{disputed: true}
	}
	return l.byOneExchange()
}

// shows reports whether enough moments agree on an offset, and fewer on any other. The results of [precision.candidates] say that.
func (l pair) shows(p precision, best, zero agreement, second int) bool {
	needed := p.moments
	if l.repeats || best.couldBeDelay() {
		needed = max(needed, 3)
	}
	return best.moments >= needed && best.moments > second && best.moments > 2*zero.moments
}

// rival returns the size of an offset on which more events roughly agree than on none, or 0. Faults that come at a steady pace
// make events coincide by chance, so equal clocks are then no more than likely.
func rival(differences []difference) int64 {
	rough := precisions[len(precisions)-1]
	zero, best, _ := rough.candidates(differences)
	if best.moments < rough.moments || best.moments <= zero.moments {
		return 0
	}
	return abs(best.middle())
}

// zone returns the difference of two time zones if even a single event shows it, or 0. One that a server has heard of
// as it started does so only if the logs do not meet at all: it may just have been down for a quarter of an hour.
func (l pair) zone(a agreement) int64 {
	switch {
	case l.disjoint:
		return a.zone(90 * time.Second)
	case l.repeats || a.all(func(d difference) bool { return d.late }):
		return 0
	}
	return a.zone(3 * time.Second)
}

// disputed reports whether some event speaks against equal clocks, and none for them.
func (l pair) disputed() bool {
	contradicts := func(d difference) bool {
		caughtUp := d.late && d.explicable && !l.disjoint
		return d.sharp && !caughtUp && abs(d.size) > int64(precisions[0].apart)+d.grain
	}
	agrees := func(d difference) bool {
		return (!l.strict || d.sharp || d.term != 0) && abs(d.size) < int64(precisions[1].spread) && !contradicts(d)
	}
	return (!l.repeats || l.strict) && slices.ContainsFunc(l.differences, contradicts) && !slices.ContainsFunc(l.differences, agrees)
}

// agreement is differences of about one size.
type agreement struct {
	list    []difference // sorted by size
	moments int
}

// candidates returns the differences that agree on no offset, those that agree best on another one, and how many moments
// the best of the rest has.
func (p precision) candidates(sorted []difference) (zero, best agreement, second int) {
	var near, far []difference
	for _, d := range sorted {
		if abs(d.size) <= max(int64(p.spread), sameClock)+d.grain {
			near = append(near, d)
		} else {
			far = append(far, d)
		}
	}
	all := p.windows(far)
	best = densest(all)
	for _, a := range all {
		if abs(a.middle()-best.middle()) > 2*int64(p.spread)+a.list[0].grain {
			second = max(second, a.moments)
		}
	}
	return p.agreement(near), best, second
}

// windows returns each longest series of some differences that agree.
func (p precision) windows(sorted []difference) (all []agreement) {
	for from, to := 0, 0; from < len(sorted); from++ {
		was := to
		for to < len(sorted) && sorted[to].size-sorted[from].size <= int64(p.spread)+sorted[to].grain {
			to++
		}
		if to > was {
			all = append(all, p.agreement(sorted[from:to]))
		}
	}
	return all
}

// densest returns the agreement with the most moments, and of those the one with the most differences.
func densest(all []agreement) (best agreement) {
	for _, a := range all {
		if a.moments > best.moments || a.moments == best.moments && len(a.list) > len(best.list) {
			best = a
		}
	}
	return best
}

// agreement counts the moments of some differences. Two terms that a server has not merely caught up with are two moments
// even if they are close.
func (p precision) agreement(list []difference) agreement {
	a := agreement{list: list}
	var last difference
	for i, d := range slices.SortedFunc(slices.Values(list), func(a, b difference) int { return cmp.Compare(a.at, b.at) }) {
		nextTerm := p.sharp && d.term > last.term && last.term != 0 && !d.late && d.at-last.at >= int64(time.Second)+2*d.grain
		if i == 0 || nextTerm || d.at-last.at >= int64(p.apart) {
			a.moments, last = a.moments+1, d
		}
	}
	return a
}

func (a agreement) middle() int64 { return a.list[len(a.list)/2].size }

// outweighs returns the size of these differences if they are as good as those of another agreement, or else 0. They are if the
// other rests only on servers that had just started, and one of these is prompt. They also are if the other may have matched
// lines about different moments, and has no more of them.
func (a agreement) outweighs(other agreement) int64 {
	isPrompt := func(d difference) bool { return d.sharp && !d.late && d.term != 0 }
	caughtUp := slices.ContainsFunc(a.list, isPrompt) && other.all(func(d difference) bool { return d.late })
	mayBeChance := a.moments >= other.moments && other.all(func(d difference) bool { return d.ambiguous })
	if !caughtUp && !mayBeChance {
		return 0
	}
	return abs(a.middle())
}

// all reports whether a condition holds for each difference.
func (a agreement) all(holds func(difference) bool) bool {
	return !slices.ContainsFunc(a.list, func(d difference) bool { return !holds(d) })
}

// couldBeDelay reports whether one server may just have been away for that long each time.
func (a agreement) couldBeDelay() bool {
	return a.moments > 0 && abs(a.middle()) < int64(usualDelay) && a.all(func(d difference) bool { return d.explicable })
}

// zone returns the difference of two time zones that they are near to, or 0.
func (a agreement) zone(near time.Duration) int64 {
	if a.moments == 0 {
		return 0
	}
	zone := time.Duration(a.middle()).Round(zoneStep)
	if abs(a.middle()-int64(zone)) > int64(near)+a.list[0].grain || zone.Abs() > widestZones {
		return 0
	}
	return int64(zone)
}

// estimate returns the offset on which the differences agree. second is how many moments agree on the next best one. A narrow
// lead of repeated messages may be chance, so it counts only as a rough measurement.
func (a agreement) estimate(p precision, second int) estimate {
	ahead := cmp.Or(a.zone(time.Second), a.middle())
	if second > 0 && a.moments == second+1 && a.all(func(d difference) bool { return d.ambiguous }) {
		p = precisions[len(precisions)-1]
	}
	return estimate{ahead: ahead, error: a.error(ahead, p), moments: a.moments}
}

// error is by how much an offset may be wrong.
func (a agreement) error(ahead int64, p precision) int64 {
	if !p.sharp {
		return int64(p.spread)
	}
	const latency = int64(50 * time.Millisecond)
	return abs(a.middle()-ahead) + (a.list[len(a.list)*3/4].size - a.list[len(a.list)/4].size) + a.list[0].grain + latency
}

func abs(n int64) int64 { return max(n, -n) }

// precision is how closely the events of one kind coincide.
type precision struct {
	spread  time.Duration // of the differences that agree
	apart   time.Duration // events that are closer count as one, since they have one cause
	moments int           // so many must agree before a clock is corrected
	sharp   bool          // only events count that are a message apart, and not a time-out
}

// precisions are tried in this order.
var precisions = []precision{
	{spread: 500 * time.Millisecond, apart: 3 * time.Second, moments: 2, sharp: true},
	{spread: 8 * time.Second, apart: 10 * time.Second, moments: 3},
}

// leadsTooEarly reports whether one log shows the leader of a term well before the other log has the victory in that term, or
// in an earlier one. Two leaders of one term have not heard of each other, so their victories show nothing.
func leadsTooEarly(own, other map[eventKey][]event) bool {
	for won, victories := range other {
		victory := victories[0]
		isRival := len(own[won]) > 0 && own[won][0].role == causes
		if won.kind != termHasLeader || victory.role != causes || isRival {
			continue
		}
		for what, shown := range own {
			notBefore := what.kind == termHasLeader && what.group == won.group && what.number >= won.number
			if notBefore && victory.time.Time-shown[0].time.Time > longestElection+shown[0].time.Grain {
				return true
			}
		}
	}
	return false
}

package tla

import "slices"

// A search in depth makes several attempts, each from the first states: two short trials, and then a long one. The first
// that comes to a result ends it.

// The budget of an attempt, in states. With none left, the log is neither accepted nor refused.
const (
	searchStates  = 1_000_000
	searchPerLine = 10

	trialStates  = 2000
	trialPerLine = 20
)

// strategy is how an attempt searches.
type strategy struct {
	idleFirst   bool // it prefers the steps that change nothing, and else those that do
	isTrial     bool // it is short, and takes few successors at a time
	judgesLater bool // invariants are left to [depthFirst.resultIsSound]
	merges      bool // of states that differ only in interchangeable names it expands one; it must judge later
}

// run searches until it has a result, or no budget.
func (d *depthFirst) run() {
	c := d.checker
	steps := c.Steps
	c.searching = true
	defer func() { c.searching, c.Steps = false, steps }()

	// A wrong guess early in a log may only show at its end. Which order avoids it depends on the log, so both get a
	// short trial. The other attempts take the one that came further.
	idleFirst, furthest := false, -1
	for _, idle := range []bool{false, true} {
		d.begin(strategy{idleFirst: idle, isTrial: true})
		if d.search(trialStates + trialPerLine*d.lines) {
			return
		}
		if d.best().read > furthest {
			idleFirst = idle
			furthest = d.best().read
		}
	}

	// Nearly all states of a long search lead nowhere. So they are judged only if a behaviour that the result rests on is faulty.
	d.searchWhole(strategy{idleFirst: idleFirst, judgesLater: true, merges: true})
	if !d.resultIsSound() {
		d.searchWhole(strategy{idleFirst: idleFirst})
	}
}

// begin starts an attempt.
func (d *depthFirst) begin(how strategy) {
	d.attempt = attempt{strategy: how, work: d.budget, seen: statesByLine{}}
	if !how.isTrial {
		d.pool = new(pool)
	}
	if how.merges && d.findSymmetry != nil {
		d.startMerging(d.findSymmetry())
	}
	for _, s := range d.first {
		d.add(nil, s, d.firstRead(s), nil)
	}
}

func (d *depthFirst) searchWhole(how strategy) {
	d.begin(how)
	if !d.search(searchStates + searchPerLine*d.lines) {
		d.cutShort = true
	}
}

// resultIsSound judges the behaviours that lead to the accepted node and to the furthest ones.
func (d *depthFirst) resultIsSound() bool {
	judged := map[*node]bool{}
	for _, end := range slices.Concat([]*node{d.accepted}, d.furthest[sound], d.furthest[assumed]) {
		for _, n := range end.path() {
			if judged[n] || n.assumed {
				continue
			}
			judged[n] = true
			d.checker.Steps++
			if d.judge(n) {
				return false
			}
		}
	}
	return true
}

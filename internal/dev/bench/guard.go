package main

import (
	"fmt"
	"os"
)

const (
	tolerance = 1.5
	attempts  = 3 // a busy machine can spoil one measurement; slow code spoils all
)

// guard compares this build with a release, on this machine.
type guard struct {
	release string // empty for the last one
	rounds  int
	control control
	failed  bool

	today, released measurer
}

func (g *guard) workload(w workload, p *prepared) {
	released := g.control.program()
	if !p.endsAsExpected(released) {
		fmt.Printf("%s: not compared, because %s gives this input another exit status\n", w.name, g.control.commit)
		return
	}
	g.compare(w.name, func() float64 {
		costs := inTurns(g.rounds, p.check, func() cost { return p.checkWith(released) })
		return costs[0].times(costs[1])
	})
}

func (g *guard) recording(r *recording) {
	// This first measurement does not count: one of the two may still be writing its inputs.
	if _, was := sideBySide(r.name, g.today, g.released); was == 0 {
		fmt.Printf("%s: not compared, because %s does not measure this input\n", r.name, g.control.commit)
		return
	}
	g.compare(r.name, func() float64 {
		var ratios []float64
		for range g.rounds {
			now, was := sideBySide(r.name, g.today, g.released)
			ratios = append(ratios, now/was)
		}
		return median(ratios)
	})
}

// startMeasurers prepares the guard for the recordings. Call it after the large logs, which the measurers would disturb.
func (g *guard) startMeasurers(dir string) (stop func()) {
	g.today = startMeasurer(must(os.Executable()), ".", dir)
	g.released = startMeasurer(g.control.benchmark(), g.control.source, dir)
	return func() {
		g.today.stop()
		g.released.stop()
	}
}

// compare fails the guard if a row is slower by half in every attempt. measure returns the ratio of this build's time to the control's.
func (g *guard) compare(name string, measure func() float64) {
	for range attempts {
		ratio := measure()
		fmt.Printf("%s: %.2f × the time of %s\n", name, ratio, g.control.commit)
		if ratio <= tolerance {
			return
		}
	}
	fmt.Println("FAIL: that is slower by half")
	g.failed = true
}

func (g *guard) end() bool { return !g.failed }

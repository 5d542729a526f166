package main

import "fmt"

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
	if _, has := g.control.perLine(r.name); !has {
		fmt.Printf("%s: not compared, because %s does not measure this input\n", r.name, g.control.commit)
		return
	}
	g.compare(r.name, func() float64 {
		var ratios []float64
		for range g.rounds { // both are ratios to gjson, but those too vary by a tenth between runs
			was, _ := g.control.perLine(r.name)
			_, now := r.measure()
			ratios = append(ratios, now/was)
		}
		return median(ratios)
	})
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

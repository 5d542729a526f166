package main

import (
	"fmt"
	"strconv"
	"strings"
)

const (
	page = "docs/performance.md"

	tolerance = 1.5
	attempts  = 3 // a busy machine can spoil one measurement; slow code spoils all
)

// guard compares ratios with the last columns of their rows on the page.
type guard struct {
	text     string
	controls controls
	failed   bool
}

// ratio is a column of the page, and a way to measure it again.
type ratio struct {
	yardstick string
	measure   func() float64
}

// workload has two yardsticks. wc is bound by memory and grep by the processor, and a busy machine slows these unequally.
func (g *guard) workload(w workload, p *prepared) {
	fitsPage := g.fitsPage(w.name,
		ratio{"wc -l", func() float64 { return p.check().times(inTurns(3, p.wc)[0]) }},
		ratio{"grep -F", func() float64 { return p.check().times(p.grep()) }},
	)
	g.require(fitsPage || g.fitsControl(w.name, p))
}

func (g *guard) recording(r *recording) {
	g.require(g.fitsPage(r.name, ratio{"gjson", func() float64 {
		_, ratio := r.measure()
		return ratio
	}}))
}

func (g *guard) end() bool { return !g.failed }

func (g *guard) require(fits bool) {
	if !fits {
		fmt.Println("FAIL: that is worse by half")
		g.failed = true
	}
}

// row returns the line of the page that has the figures of an input, or "".
func (g *guard) row(name string) string {
	for line := range strings.Lines(g.text) {
		if strings.HasPrefix(line, "| "+name+" |") {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// fitsPage is false if all ratios of a row are worse by half. They are its columns, from the last one backwards.
func (g *guard) fitsPage(name string, ratios ...ratio) bool {
	row := g.row(name)
	if row == "" {
		fmt.Printf("%s: skipped, because %s has no figure for this input\n", name, page)
		return true
	}
	columns := strings.Split(strings.TrimSuffix(row, "|"), "|")
	for range attempts {
		for i, r := range ratios {
			was := must(strconv.ParseFloat(strings.TrimSpace(columns[len(columns)-1-i]), 64))
			now := r.measure()
			fmt.Printf("%s: %.1f × %s; %s has %.1f\n", name, now, r.yardstick, page, was)
			if now <= tolerance*was {
				return true
			}
		}
	}
	return false
}

// fitsControl is false if the check is slower by half than that of the commit which wrote its row, on this machine.
func (g *guard) fitsControl(name string, p *prepared) bool {
	commit, control := g.controls.of(g.row(name))
	costs := inTurns(5, p.check, func() cost { return p.checkWith(control) })
	now := costs[0].times(costs[1])
	fmt.Printf("%s: %.2f × the program of %s, which wrote that row\n", name, now, commit)
	return now <= tolerance
}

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

// guard compares each ratio with the last column of its row on the page.
type guard struct {
	text   string
	failed bool
}

func (g *guard) workload(w workload, p *prepared) {
	g.compare(w.name, "wc -l", func() float64 { return p.check().times(inTurns(3, p.wc)[0]) })
}

func (g *guard) recording(r *recording) {
	g.compare(r.name, "gjson", func() float64 {
		_, ratio := r.measure()
		return ratio
	})
}

func (g *guard) end() bool { return !g.failed }

func (g *guard) compare(name, yardstick string, measure func() float64) {
	_, row, found := strings.Cut(g.text, "\n| "+name+" |")
	if !found {
		fmt.Printf("%s: skipped, because %s has no figure for this input\n", name, page)
		return
	}
	row, _, _ = strings.Cut(row, " |\n")
	was := must(strconv.ParseFloat(row[strings.LastIndex(row, " ")+1:], 64))
	now := measure()
	for i := 1; i < attempts && now > tolerance*was; i++ {
		now = measure()
	}
	fmt.Printf("%s: %.1f × %s; %s has %.1f\n", name, now, yardstick, page, was)
	if now > tolerance*was {
		fmt.Println("FAIL: that is worse by half")
		g.failed = true
	}
}

// Command bench measures tracecheck, and prints the tables of docs/performance.md. Run it from the project's root, with
// `make bench`.
//
// With -guard it only compares this build with the last release, which it builds and runs on the same machine. It fails if a row is
// slower by half.
package main

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"

	"github.com/jedib0t/go-pretty/v6/table"
)

const program = "bin/tracecheck"

func main() {
	guarding := flag.Bool("guard", false, "fail if a row is slower by half than in the last release")
	release := flag.String("release", "", "the commit that -guard compares with, in place of the last release")
	rounds := flag.Int("rounds", 3, "how often -guard runs each program on an input; it takes the median")
	rows := flag.String("rows", "", "measure only the rows whose names match")
	watched := flag.Int("watcher", 0, "in place of all else, measure the memory of a watcher up to so many lines, and fail if it is not flat")
	profiling := flag.Bool("profile", false, "in place of all else, write "+profilePath)
	flag.Parse()
	if *profiling {
		writeProfile()
		return
	}
	var g *guard
	if *guarding {
		g = &guard{release: *release, rounds: *rounds}
	}
	if !run(g, *watched, regexp.MustCompile(*rows)) {
		os.Exit(1)
	}
}

// run prints the tables if g is nil.
func run(g *guard, watched int, rows *regexp.Regexp) (ok bool) {
	dir := must(os.MkdirTemp("", "bench"))
	defer os.RemoveAll(dir)
	if watched > 0 {
		return measureWatchers(dir, watched, rows)
	}
	var to sink = newTables()
	// A child's peak memory starts at that of its parent. So run the commands while we are small.
	large := allWorkloads()
	if g != nil {
		g.control, to = buildControl(dir, g.release), g
		large = slices.Concat(large, ownWorkloads())
	}
	for _, w := range large {
		if rows.MatchString(w.name) {
			p := w.prepare(dir)
			to.workload(w, p)
			must(0, os.RemoveAll(p.folder))
		}
	}
	if t, ok := to.(tables); ok { // the guard does not take the time for these
		fmt.Printf("%s\n\n", measureOwn(dir, rows).RenderMarkdown())
		fmt.Printf("%s\n\n", measureEvents(dir, rows).RenderMarkdown())
		fmt.Printf("%s\n\n", measureCore(dir, rows).RenderMarkdown())
		fmt.Printf("%s\n\n", measureKRaft(dir, rows).RenderMarkdown())
		for _, w := range routed() {
			if rows.MatchString(w.name) {
				t.route(w, dir)
			}
		}
	}
	if g != nil {
		defer g.startMeasurers(dir)()
	}
	for _, r := range recordings(dir) {
		if rows.MatchString(r.name) {
			to.recording(r)
		}
	}
	return to.end()
}

// sink measures each row in its own way.
type sink interface {
	workload(workload, *prepared)
	recording(*recording)
	end() (ok bool)
}

// tables makes the tables of the page.
type tables struct{ workloads, routes, recordings table.Writer }

func newTables() tables {
	t := tables{table.NewWriter(), table.NewWriter(), table.NewWriter()}
	t.workloads.AppendHeader(table.Row{"input", "MB", "MB/s", "memory, MB", "× grep -F", "× wc -l"})
	t.routes.AppendHeader(table.Row{"input", "MB", "a pipe that ends", "a pipe that stays open", "`-o html`"})
	t.recordings.AppendHeader(table.Row{"adapter", "ns per line", "× gjson"})
	return t
}

func (t tables) workload(w workload, p *prepared) {
	costs := inTurns(5, p.check, p.grep, p.wc)
	check, grep, wc := costs[0], costs[1], costs[2]
	t.workloads.AppendRow(table.Row{
		w.name, w.mb, int(float64(w.mb) / check.cpu.Seconds()), check.memory >> 20, tenths(check.times(grep)), tenths(check.times(wc)),
	})
}

func (t tables) route(w workload, dir string) {
	p := w.prepare(dir)
	defer os.RemoveAll(p.folder)
	costs := inTurns(5, p.check, p.endingPipe, p.openPipe, p.page)
	row := table.Row{w.name, w.mb}
	for _, c := range costs[1:] {
		row = append(row, tenths(c.times(costs[0])))
	}
	t.routes.AppendRow(row)
}

func (t tables) recording(r *recording) {
	ns, ratio := r.measure()
	t.recordings.AppendRow(table.Row{r.name, int(ns), tenths(ratio)})
}

func (t tables) end() bool {
	fmt.Printf("%s\n\n%s\n\n%s\n", t.workloads.RenderMarkdown(), t.routes.RenderMarkdown(), t.recordings.RenderMarkdown())
	return true
}

func tenths(ratio float64) string { return fmt.Sprintf("%.1f", ratio) }

// must ends the run on an error. A measurement that went wrong has no use.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

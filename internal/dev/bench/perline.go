package main

import (
	"bufio"
	"context"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/cpu"
)

const (
	rounds        = 9
	linesPerRound = 100_000
)

// measure returns the CPU time of a check on one core in ns per line, and its ratio to the yardstick. The speed of a
// shared machine changes from second to second, so it compares times only within a round.
func (in *recording) measure() (ns, ratio float64) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	o := check.Options{Adapter: &check.Choice{Adapter: check.Named(in.adapter)}}
	o.OwnSituations = true // as for the output of text

	// A short sample is checked thousands of times, and to find out what a file is takes longer than that check.
	batch := must(check.Gather(context.Background(), check.Paths([]string{in.file}), o))
	defer batch.Close()

	var times, ratios []float64
	for range rounds {
		total := perLine(func(start func()) int { return in.check(batch.Jobs[0], o, start) })
		times = append(times, total)
		ratios = append(ratios, total/perLine(in.yardstick))
	}
	return median(times), median(ratios)
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// perLine repeats a pass until it has seen enough lines. The pass calls start when its file is open.
func perLine(pass func(start func()) (lines int)) float64 {
	var began, took time.Duration
	lines := 0
	for lines < linesPerRound {
		lines += pass(func() { began = cpu.Time() })
		took += cpu.Time() - began
	}
	return float64(took) / float64(lines)
}

// yardstick is the least that a program does with a log: bufio, and one field by gjson.
func (in *recording) yardstick(start func()) (lines int) {
	f := must(os.Open(in.file))
	defer f.Close()
	s := bufio.NewScanner(f)
	s.Buffer(make([]byte, 256<<10), ingest.MaxLine)
	for start(); lines < linesPerRound && s.Scan(); lines++ {
		gjson.GetBytes(s.Bytes(), "event.name")
	}
	return lines
}

// check checks the first lines as the command does.
func (in *recording) check(job *check.Job, o check.Options, start func()) (lines int) {
	passes := 0
	results := must(job.Run(context.Background(), o, func(p check.Pass) {
		p.Stop = func() bool { return p.Report.Lines.Read >= linesPerRound }
		passes++
		start()
	}))
	if passes > 1 {
		panic(in.name + " is not a healthy trace")
	}
	return int(results[0].Report.Lines.Read)
}

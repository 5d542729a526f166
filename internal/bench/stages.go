package main

import (
	"bufio"
	"bytes"
	"math"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/cpu"
	"github.com/tracecheck/tracecheck/spec"
)

// stages is the CPU time on one core, in ns per line. Each stage includes those before it.
type stages struct {
	read, decoded, checked float64

	ratio float64 // of checked to the yardstick
	bytes float64 // per line
}

const (
	rounds        = 9
	linesPerRound = 100_000
)

// measure runs the stages in turns. The speed of a shared machine changes from second to second,
// so it compares times only within a round. The total is the best of all rounds.
func measure(in *input) stages {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var read, decoded, ratios []float64
	best := math.Inf(1)
	for range rounds {
		r, d, total := perLine(in.read), perLine(in.decode), perLine(in.check)
		read, decoded, ratios = append(read, r/total), append(decoded, d/total), append(ratios, total/perLine(in.yardstick))
		best = min(best, total)
	}
	return stages{best * median(read), best * median(decoded), best, median(ratios), in.lineLength()}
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
func (in *input) yardstick(start func()) (lines int) {
	f := must(os.Open(in.file))
	defer f.Close()
	s := bufio.NewScanner(f)
	s.Buffer(make([]byte, 256<<10), ingest.MaxLine)
	for start(); lines < linesPerRound && s.Scan(); lines++ {
		gjson.GetBytes(s.Bytes(), "event.name")
	}
	return lines
}

func (in *input) read(start func()) (lines int) {
	src, rec := must(ingest.Open(in.file, 0)), new(ingest.Record)
	defer src.Close()
	for start(); lines < linesPerRound && src.Next(rec); {
		lines++
	}
	return lines
}

func (in *input) open() *check.Trace {
	return must(check.Open(in.file, nil, &check.Choice{Adapter: check.Named(in.adapter)}))
}

func (in *input) decode(start func()) (lines int) {
	t, rec, a := in.open(), new(ingest.Record), new(spec.Action)
	defer t.Close()
	for start(); lines < linesPerRound; lines++ {
		if _, ok := t.Next(rec, a); !ok {
			break
		}
	}
	return lines
}

func (in *input) check(start func()) (lines int) {
	t := in.open()
	defer t.Close()
	d := firstReading(t)
	d.Stop = func() bool { return d.Report.Lines.Read == linesPerRound }
	start()
	if must(0, d.Run()); d.Checker.Undecided() {
		panic(in.name + " is not a healthy trace")
	}
	return int(d.Report.Lines.Read)
}

// firstReading returns a driver like the one that checks a file.
func firstReading(t *check.Trace) *check.Driver {
	var o check.Options
	o.Once = true
	return check.NewDriver(t, o)
}

// lineLength is the mean length of the lines at the start of the input.
func (in *input) lineLength() float64 {
	f, head := must(os.Open(in.file)), make([]byte, 4<<20)
	defer f.Close()
	n := must(f.Read(head))
	return float64(n) / float64(bytes.Count(head, []byte("\n")))
}

// wc is the CPU time of `wc -l` in ns per line. It reads a short file many times.
func wc(in *input) float64 {
	size := must(os.Stat(in.file)).Size()
	times := 1 + 200<<20/size
	c := fastest(3, nil, "wc", append([]string{"-l"}, slices.Repeat([]string{in.file}, int(times))...)...)
	return float64(c.cpu) * in.stages.bytes / float64(size*times)
}

// cost is what one run of a command took.
type cost struct {
	wall, cpu time.Duration
	memory    int64 // at its peak, in bytes
}

// fastest runs a command several times.
func fastest(runs int, env []string, name string, args ...string) (best cost) {
	const inconclusive = 4 // the exit status for a quiet production log
	for i := range runs {
		cmd, began := exec.Command(name, args...), time.Now()
		cmd.Env = append(os.Environ(), env...)
		if err := cmd.Run(); err != nil && cmd.ProcessState.ExitCode() != inconclusive {
			panic(cmd.String() + ": " + err.Error())
		}
		if p, wall := cmd.ProcessState, time.Since(began); i == 0 || wall < best.wall {
			best = cost{wall, p.UserTime() + p.SystemTime(), cpu.PeakMemory(p)}
		}
	}
	return best
}

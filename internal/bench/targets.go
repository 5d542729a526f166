package main

import (
	"fmt"
	"os/exec"
	"regexp"
	"runtime"
	"strconv"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/tracecheck/tracecheck/check"
)

// goals is the table of targets.
type goals struct{ table.Writer }

func (g goals) atLeast(what string, target, got float64) { g.add(what, "≥", target, got, target/got) }
func (g goals) atMost(what string, target, got float64)  { g.add(what, "≤", target, got, got/target) }

func (g goals) add(what, sign string, target, got, factor float64) {
	result, decimals := "met", 0
	if factor > 1 {
		result = fmt.Sprintf("missed by a factor of %.2f", factor)
	}
	if got < 10 {
		decimals = 2
	}
	g.AppendRow(table.Row{what, fmt.Sprint(sign, " ", target), strconv.FormatFloat(got, 'f', decimals, 64), result})
}

// targets compares what was measured with what we aim for.
func targets(inputs []*input) string {
	g, etcd := goals{table.NewWriter()}, inputs[0]
	g.AppendHeader(table.Row{"what", "target", "measured", "result"})
	for _, in := range inputs {
		g.atLeast(in.name+", million events/s on one core", in.target, 1e3/in.stages.checked)
	}
	on := func(cores string) float64 {
		return fastest(1, []string{"GOMAXPROCS=" + cores}, program, "check", "-q", etcd.file).wall.Seconds()
	}
	var gains []float64
	for range 7 {
		gains = append(gains, on("1")/on("2"))
	}
	g.atMost(etcd.name+", × gjson", 1.5, etcd.stages.ratio)
	g.atLeast(etcd.name+", gain from a second core", 1.7, median(gains))
	g.atMost("memory for one group, MB", 32, float64(etcd.command.memory)/(1<<20))
	g.atMost("memory for a further group of 3 servers, KB", 4, groupMemory()/(1<<10))
	g.atMost("start-up, ms", 10, 1e3*fastest(30, nil, program, "version").wall.Seconds())
	benchmark("./check", "Replay$", "cpu-ns/event", 100, g.atMost)
	benchmark("./replay", "Replay$", "cpu-ns/event", 100, g.atMost)
	benchmark("./check", "Partition$/check", "MB/cpu-s", 500, g.atLeast)
	benchmark("./check", "MetadataLog$", "MB/s", 100, g.atLeast)
	benchmark("./check", "Specification$/invariants=0", "events/cpu-s", 100_000, g.atLeast)
	benchmark("./check", "Specification$/invariants=4", "events/cpu-s", 50_000, g.atLeast)
	return g.RenderMarkdown()
}

// benchmark runs a Go benchmark on one core, and adds a row for each of its cases.
func benchmark(pkg, name, unit string, target float64, add func(what string, target, got float64)) {
	out := must(exec.Command("go", "test", pkg, "-run", "^$", "-cpu", "1", "-bench", "^Benchmark"+name).Output())
	results := regexp.MustCompile(`(?m)^(Benchmark\S+).*\s([\d.]+) `+unit).FindAllStringSubmatch(string(out), -1)
	if results == nil {
		panic("Benchmark" + name + " reports no " + unit)
	}
	for _, m := range results {
		add(m[1]+", "+unit, target, must(strconv.ParseFloat(m[2], 64)))
	}
}

// groupMemory is how many bytes stay in use for a group of three servers that has had one election.
func groupMemory() float64 {
	const groups = 10_000
	var trace strings.Builder
	for g := range groups {
		for _, step := range [][2]string{{"n1", "Timeout"}, {"n2", "BecomeFollower"}, {"n3", "BecomeFollower"}, {"n1", "BecomeLeader"}} {
			fmt.Fprintf(&trace, `{"group":%d,"server":%q,"action":%q,"after":{"currentTerm":2}}`+"\n", g, step[0], step[1])
		}
	}
	d := firstReading(must(check.OpenReader(strings.NewReader(trace.String()), "", "", nil)))
	defer runtime.KeepAlive(d)
	before := heap()
	must(0, d.Run())
	return (heap() - before) / groups
}

func heap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

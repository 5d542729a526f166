// Command bench measures tracecheck against its targets, and prints the tables of docs/performance.md.
// Run it from the project's root, with `make bench`.
//
// With -guard it only compares the ratios with those on that page, and fails if one is worse by
// half. It never fails because of a time: times depend on the machine.
package main

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
)

const (
	program = "bin/tracecheck"
	page    = "docs/performance.md"

	tolerance = 1.5
	attempts  = 3 // a busy machine can spoil one measurement; slow code spoils all
)

func main() {
	guarding := flag.Bool("guard", false, "fail if a ratio is worse by half than in "+page)
	flag.Parse()
	if !run(*guarding) {
		os.Exit(1)
	}
}

func run(guarding bool) (ok bool) {
	dir := must(os.MkdirTemp("", "bench"))
	defer os.RemoveAll(dir)
	inputs := prepare(dir)
	if guarding {
		return guard(inputs, string(must(os.ReadFile(page))))
	}
	// A child's peak memory starts at that of its parent. So run the commands while we are small.
	for _, in := range inputs {
		in.command = fastest(3, nil, program, "check", "-q", "-a", in.adapter, in.file)
	}
	t := table.NewWriter()
	t.AppendHeader(table.Row{"source", "read", "decode", "check", "total", "events/s", "MB/s", "memory", "× wc -l", "× gjson"})
	for _, in := range inputs {
		in.stages = measure(in)
		s := in.stages
		t.AppendRow(table.Row{
			in.name, int(s.read), int(s.decoded - s.read), int(s.checked - s.decoded), int(s.checked),
			fmt.Sprintf("%.2f M", 1e3/s.checked), int(1e3 * s.bytes / s.checked), fmt.Sprintf("%d MB", in.command.memory>>20),
			fmt.Sprintf("%.1f", s.checked/wc(in)), fmt.Sprintf("%.1f", s.ratio),
		})
	}
	fmt.Printf("%s\n\n%s\n", t.RenderMarkdown(), targets(inputs))
	return true
}

// guard reports whether every adapter is about as fast as documented, relative to gjson.
func guard(inputs []*input, text string) (ok bool) {
	ok = true
	for _, in := range inputs {
		_, row, found := strings.Cut(text, "\n| "+in.name+" |")
		if !found {
			fmt.Printf("%s: skipped, because %s has no figure for this input\n", in.name, page)
			continue
		}
		row, _, _ = strings.Cut(row, " |\n")
		was := must(strconv.ParseFloat(row[strings.LastIndex(row, " ")+1:], 64))
		now := measure(in).ratio
		for i := 1; i < attempts && now > tolerance*was; i++ {
			now = measure(in).ratio
		}
		fmt.Printf("%s: %.1f × gjson; %s has %.1f\n", in.name, now, page, was)
		if now > tolerance*was {
			fmt.Println("FAIL: that is worse by half")
			ok = false
		}
	}
	return ok
}

// must ends the run on an error. A measurement that went wrong has no use.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

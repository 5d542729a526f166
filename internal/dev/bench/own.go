package main

import (
	"bufio"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/dev/cpu"
)

// This file measures the recordings that an author makes, against the trace of etcd's raft and against a bare scan of their JSON.

const realCalls = "authors/lab-1/unchanged-f8u.calls.ndjson.xz"

var violates = command{[]string{"check", "-q"}, 1}

func ownWorkloads() []workload {
	all := []workload{
		{"your own RPCs", 75, ownCalls, conforms},
		{"your own RPCs, with a second leader at the end", 75, withSecondLeader(ownCalls), violates},
		{"your own states, with the end of the log", 75, ownStates(endOfLog), conforms},
		{"your own states, with the whole log", 75, ownStates(wholeLog), conforms},
		{"your own states, with tails of three: 100,000 entries", 0, withEntries(100_000), conforms},
		{"your own states, with tails of three: 1,000,000 entries", 0, withEntries(1_000_000), conforms},
	}
	if _, err := os.Stat(longPath(realCalls)); err == nil {
		all = append(all, workload{"your own RPCs: a real run of 6.5840, repeated", 75, repeatedCalls, conforms})
	}
	return all
}

// measureOwn returns the table of the rows whose names match.
func measureOwn(dir string, rows *regexp.Regexp) table.Writer {
	t := table.NewWriter()
	t.AppendHeader(table.Row{"input", "MB", "CPU, s", "MB/s", "memory, MB", "× a scan of the JSON", "CPU for each byte, × etcd's trace"})
	reference := sync.OnceValue(func() *prepared { return workload{make: longTrace, run: conforms}.prepare(dir) })
	for _, w := range ownWorkloads() {
		if !rows.MatchString(w.name) {
			continue
		}
		p := w.prepare(dir)
		commands := []func() cost{p.check, p.scan}
		if hasLongTrace() {
			commands = append(commands, reference().check)
		}
		costs := inTurns(5, commands...)
		seconds := costs[0].cpu.Seconds()
		row := table.Row{w.name, int(p.mb()), fmt.Sprintf("%.2f", seconds), int(p.mb() / seconds), costs[0].memory >> 20, tenths(costs[0].times(costs[1]))}
		if hasLongTrace() {
			row = append(row, tenths(costs[0].times(costs[2])*reference().mb()/p.mb()))
		}
		t.AppendRow(row)
		must(0, os.RemoveAll(p.folder))
	}
	return t
}

func (p *prepared) mb() float64 { return float64(must(os.Stat(p.files[0])).Size()) / 1e6 }

// scan only validates each line, which is the least that a reader of JSON must do.
func (p *prepared) scan() cost {
	f := must(os.Open(p.files[0]))
	defer f.Close()
	began, lines := cpu.Time(), bufio.NewScanner(f)
	lines.Buffer(make([]byte, 256<<10), ingest.MaxLine)
	for lines.Scan() {
		if !gjson.ValidBytes(lines.Bytes()) {
			panic("a line is not valid JSON")
		}
	}
	return cost{cpu: cpu.Time() - began}
}

func withSecondLeader(write maker) maker {
	return func(folder string, size int) []string {
		write(folder, size)
		f := must(os.OpenFile(filepath.Join(folder, "trace.ndjson"), os.O_APPEND|os.O_WRONLY, 0))
		defer f.Close()
		const request = `{"Term": 1, "PrevLogIndex": 0, "PrevLogTerm": 0, "Entries": [], "LeaderCommit": 0}`
		must(fmt.Fprintf(f, `{"from": "b", "to": "c", "call": "AppendEntries", "request": %s, "reply": {"Term": 1, "Success": true}}`+"\n", request))
		return nil
	}
}

// withEntries writes the states of a run of so many entries, each with the last three of its log.
func withEntries(count int) maker {
	election, lines := linesOfStates(tailOfLog)
	untilLast := func(index int) string {
		if index > count {
			return ""
		}
		return lines(index)
	}
	return func(folder string, _ int) []string { return ownTrace(election, untilLast)(folder, math.MaxInt) }
}

func tailOfLog(length int) string {
	var entries []string
	for index := max(length-2, 1); index <= length; index++ {
		entries = append(entries, fmt.Sprintf(`{"index": %d, "term": 1, "command": "c%[1]d"}`, index))
	}
	return `"log": [` + strings.Join(entries, ", ") + "]"
}

// repeatedCalls repeats a real recording, each time as another Raft group.
func repeatedCalls(folder string, size int) []string {
	written := 0
	out := create(filepath.Join(folder, "trace.ndjson"), false, &written)
	defer out.close()
	for group := 0; written < size; group++ {
		must(0, check.Each(must(ingest.Open(longPath(realCalls), 0)), func(line []byte) { fmt.Fprintf(out, `{"group":%d,%s`+"\n", group, line[1:]) }))
	}
	return nil
}

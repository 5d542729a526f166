package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/tracecheck/tracecheck/internal/prose"
)

// measureCore compares --spec raft on long runs of states with the machine alone.
func measureCore(dir string, rows *regexp.Regexp) table.Writer {
	t := table.NewWriter()
	t.AppendHeader(table.Row{"input", "CPU, s", "× the machine", "memory, MB", "× the machine"})
	for _, entries := range []int{10_000, 100_000} {
		name := "Core.tla: " + prose.Thousands(uint64(entries)) + " entries"
		if !rows.MatchString(name) {
			continue
		}
		core := workload{make: withElections(entries, true), run: command{[]string{"check", "-q", "--spec", "raft"}, 0}}.prepare(dir)
		machine := workload{make: withElections(entries, false), run: conforms}.prepare(dir)
		costs := inTurns(3, core.check, machine.check)
		with, alone := costs[0], costs[1]
		t.AppendRow(table.Row{
			name, fmt.Sprintf("%.2f", with.cpu.Seconds()), tenths(with.times(alone)), with.memory >> 20, tenths(float64(with.memory) / float64(alone.memory)),
		})
		must(0, os.RemoveAll(core.folder))
		must(0, os.RemoveAll(machine.folder))
	}
	return t
}

// withElections writes a synthetic run of three servers, with four states for each entry and another leader after every 200.
// Unless it is for the core, its header has a profile that Core.tla lacks, so that no second opinion adds to the machine's time.
func withElections(entries int, isForCore bool) maker {
	return func(folder string, _ int) []string {
		out := create(filepath.Join(folder, "trace.ndjson"), false, new(int))
		defer out.close()
		fmt.Fprintf(out, `{"tracecheck":1,"voters":["s0","s1","s2"],"wholeRun":true,"profile":{"uncheckedConfigs":%t}}`+"\n", !isForCore)
		var tail, previous string
		for n := range entries {
			term := n/200 + 1
			show := func(afterLeader int, role string, commit int) {
				const state = `{"server":"s%d","role":%q,"term":%d,"votedFor":"s%d","commitIndex":%d,"log":[%s]}` + "\n"
				fmt.Fprintf(out, state, (term+afterLeader)%3, role, term, term%3, commit, tail)
			}
			if n%200 == 0 {
				show(0, "candidate", max(n-1, 0))
				show(1, "follower", max(n-1, 0))
			}
			entry := fmt.Sprintf(`{"index":%d,"term":%d,"command":"c%[1]d"}`, n+1, term)
			tail, previous = previous+entry, entry+","
			known := n // the last commit; a new leader has not heard of it
			if n%200 == 0 {
				known = max(n-1, 0)
			}
			show(0, "leader", known)
			show(1, "follower", known)
			show(2, "follower", n)
			show(0, "leader", n+1)
		}
		return nil
	}
}

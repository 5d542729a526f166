package main

import (
	"fmt"
	"os"
	"regexp"

	"github.com/jedib0t/go-pretty/v6/table"
)

// This file compares a log of events in the documented names with the same steps in the native format.

const eventsRow = "your own events, in the documented names"

// eventForm has the lines of a step as formats. Their operands are the action, the server, and its further keys.
type eventForm struct{ local, message, entry, commit, offer, command string }

var (
	flatEvents = eventForm{
		local:   `{"action":%q,"server":%q,"currentTerm":1%s}`,
		message: `{"action":%q,"server":%q,"currentTerm":1,"messageTerm":1,%s}`,
		entry:   `,"index":%d,"entryTerm":1,"command":"c%[1]d"`,
		commit:  `{"action":"AdvanceCommitIndex","server":"a","currentTerm":1,"commitIndex":%d}`,
		offer:   `"candidateLastIndex":0,"candidateLastTerm":0`,
		command: "command",
	}
	nativeEvents = eventForm{
		local:   `{"action":%q,"server":%q,"after":{"currentTerm":1}%s}`,
		message: `{"action":%q,"server":%q,"after":{"currentTerm":1},"message":{"term":1,%s}}`,
		entry:   `,"entry":{"index":%d,"term":1,"hash":"c%[1]d"}`,
		commit:  `{"action":"AdvanceCommitIndex","server":"a","after":{"currentTerm":1,"commitIndex":%d}}`,
		offer:   `"lastLogIndex":0,"lastLogTerm":0`,
		command: "hash",
	}
)

// calls returns the lines in which a sends a request to both peers, and gets their answers.
func (f eventForm) calls(name, request, answer string) (lines string) {
	for _, peer := range []string{"b", "c"} {
		sent := fmt.Sprintf(`"from":"a","to":%q,%s`, peer, request)
		lines += fmt.Sprintf(f.message+"\n", name, "a", sent)
		lines += fmt.Sprintf(f.message+"\n", "Handle"+name+"Request", peer, sent+","+answer)
		lines += fmt.Sprintf(f.message+"\n", "Handle"+name+"Response", "a", fmt.Sprintf(`"from":%q,"to":"a",%s`, peer, answer))
	}
	return lines
}

func (f eventForm) trace() maker {
	local := func(action, more string) string { return fmt.Sprintf(f.local+"\n", action, "a", more) }
	election := local("Timeout", "") + f.calls("RequestVote", f.offer, `"voteGranted":true`) + local("BecomeLeader", "")
	return ownTrace(election, func(index int) string {
		request := fmt.Sprintf(`"prevLogIndex":%d,"prevLogTerm":%d,"entries":[{"term":1,%q:"c%d"}],"leaderCommit":%[1]d`, index-1, min(index-1, 1), f.command, index)
		copies := f.calls("AppendEntries", request, fmt.Sprintf(`"success":true,"matchIndex":%d`, index))
		return local("ClientRequest", fmt.Sprintf(f.entry, index)) + copies + fmt.Sprintf(f.commit+"\n", index)
	})
}

// measureEvents returns the table, which is empty unless its row matches.
func measureEvents(dir string, rows *regexp.Regexp) table.Writer {
	t := table.NewWriter()
	if !rows.MatchString(eventsRow) {
		return t
	}
	events := workload{eventsRow, 100, flatEvents.trace(), conforms}.prepare(dir)
	native := workload{"the same steps in the native format", 100, nativeEvents.trace(), conforms}.prepare(dir)
	costs := inTurns(5, events.check, native.check)
	t.AppendHeader(table.Row{"input", "MB", "CPU, s", "memory, MB", "× the native format"})
	t.AppendRow(table.Row{eventsRow, int(events.mb()), fmt.Sprintf("%.2f", costs[0].cpu.Seconds()), costs[0].memory >> 20, tenths(costs[0].times(costs[1]))})
	must(0, os.RemoveAll(events.folder))
	must(0, os.RemoveAll(native.folder))
	return t
}

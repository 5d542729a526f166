package main

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// smallTraces makes a folder of traces of 100 events each, as a test suite leaves them.
func smallTraces(folder string, size int) []string {
	var texts [][]byte
	for _, name := range []string{"split-vote", "crash", "prevote", "snapshot"} {
		text := must(os.ReadFile(filepath.Join("samples/etcd-raft", name, "trace.ndjson")))
		lines := slices.Collect(bytes.Lines(text))
		texts = append(texts, slices.Concat(lines[:min(len(lines), 100)]...))
	}
	for n := 0; size > 0; n++ {
		text := texts[n%len(texts)]
		must(0, os.WriteFile(filepath.Join(folder, fmt.Sprintf("test%05d.ndjson", n)), text, 0o644))
		size -= len(text)
	}
	return nil
}

// longTrace unpacks the long trace of etcd's raft, whatever size is asked for.
func longTrace(folder string, _ int) []string {
	in := recording{file: filepath.Join(folder, "trace.ndjson")}
	must(0, in.write(longPath(longEtcd)))
	return nil
}

// lockServer makes a long trace for a specification in TLA+.
func lockServer(folder string, size int) []string {
	clients, locks := []string{"alice", "bob", "carol", "dave"}, []string{"disk", "printer"}
	queues := map[string][]string{} // the first in a queue holds the lock
	random, written := rand.New(rand.NewPCG(1, 1)), 0
	out := create(filepath.Join(folder, "trace.ndjson"), false, &written)
	defer out.close()
	for written < size {
		client, lock := clients[random.IntN(len(clients))], locks[random.IntN(len(locks))]
		step := func(event, client string) {
			fmt.Fprintf(out, `{"event":%q,"event_args":[%q,%q]}`+"\n", event, client, lock)
		}
		queue := queues[lock]
		newHolder := true
		if slices.Contains(queue, client) {
			step("Release", queue[0])
			queue = queue[1:]
		} else {
			step("Ask", client)
			newHolder = len(queue) == 0
			queue = append(queue, client)
		}
		if newHolder && len(queue) > 0 {
			step("Grant", queue[0])
		}
		queues[lock] = queue
	}
	return []string{"--spec", "samples/spec/lock-server/LockServer.tla"}
}

// ownTrace writes a synthetic run of three servers, in which one leader commits entry after entry. lines returns those of one entry,
// or nothing to end the run.
func ownTrace(election string, lines func(index int) string) func(folder string, size int) []string {
	return func(folder string, size int) []string {
		written := 0
		out := create(filepath.Join(folder, "trace.ndjson"), false, &written)
		defer out.close()
		fmt.Fprintln(out, `{"tracecheck": 1, "voters": ["a", "b", "c"], "wholeRun": true}`)
		fmt.Fprint(out, election)
		for index := 1; written < size; index++ {
			if must(fmt.Fprint(out, lines(index))) == 0 {
				break
			}
		}
		return nil
	}
}

// ownCalls has a line for each RPC.
func ownCalls(folder string, size int) []string {
	toBoth := func(call, request, reply string) (lines string) {
		for _, to := range "bc" {
			lines += fmt.Sprintf(`{"from": "a", "to": "%c", "call": %q, "request": {"Term": 1, %s}, "reply": {"Term": 1, %q: true}}`+"\n", to, call, request, reply)
		}
		return lines
	}
	return ownTrace(toBoth("RequestVote", `"LastLogIndex": 0, "LastLogTerm": 0`, "VoteGranted"), func(index int) string {
		const request = `"PrevLogIndex": %d, "PrevLogTerm": %d, "Entries": [{"Term": 1, "Command": "c%d"}], "LeaderCommit": %[1]d`
		return toBoth("AppendEntries", fmt.Sprintf(request, index-1, min(index-1, 1), index), "Success")
	})(folder, size)
}

// ownStates has the state after each step. log returns the keys for a log of some length.
func ownStates(log func(length int) string) func(folder string, size int) []string {
	return ownTrace(linesOfStates(log))
}

func linesOfStates(log func(length int) string) (election string, ofEntry func(index int) string) {
	state := func(server, role string, commit, length int) string {
		return fmt.Sprintf(`{"server": %q, "term": 1, "voted_for": "a", "state": %q, "commit_index": %d, %s}`+"\n", server, role, commit, log(length))
	}
	followers := func(commit, length int) string {
		return state("b", "FOLLOWER", commit, length) + state("c", "FOLLOWER", commit, length)
	}
	return state("a", "CANDIDATE", 0, 0) + followers(0, 0) + state("a", "LEADER", 0, 0), func(index int) string {
		return state("a", "LEADER", index-1, index) + followers(index-1, index) + state("a", "LEADER", index, index)
	}
}

func endOfLog(length int) string {
	return fmt.Sprintf(`"last_log_index": %d, "last_log_term": %d`, length, min(length, 1))
}

func wholeLog(length int) string {
	entries := make([]string, length)
	for i := range entries {
		entries[i] = fmt.Sprintf(`{"term": 1, "command": "c%d"}`, i+1)
	}
	return `"log": [` + strings.Join(entries, ", ") + "]"
}

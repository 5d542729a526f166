package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"
)

// measureKRaft compares --spec kraft on 200 and on 2,000 synthetic elections among five controllers.
func measureKRaft(dir string, rows *regexp.Regexp) table.Writer {
	t := table.NewWriter()
	t.AppendHeader(table.Row{"input", "200 elections: CPU, s", "2,000: CPU, s", "ratio (goal: at most 15)"})
	for _, input := range []struct {
		name  string
		write func(out io.Writer, elections int)
	}{{"KRaft.tla: controllers' logs", electionLines}, {"KRaft.tla: a metadata log", electionRecords}} {
		if !rows.MatchString(input.name) {
			continue
		}
		with := func(elections int) workload {
			return workload{run: command{[]string{"check", "-q", "--spec", "kraft"}, 0}, make: func(folder string, _ int) []string {
				out := create(filepath.Join(folder, "quorum.log"), false, new(int))
				defer out.close()
				input.write(out, elections)
				return nil
			}}
		}
		few, many := with(200).prepare(dir), with(2000).prepare(dir)
		costs := inTurns(3, few.check, many.check)
		t.AppendRow(table.Row{input.name, fmt.Sprintf("%.2f", costs[0].cpu.Seconds()), fmt.Sprintf("%.2f", costs[1].cpu.Seconds()), tenths(costs[1].times(costs[0]))})
		must(0, os.RemoveAll(few.folder))
		must(0, os.RemoveAll(many.folder))
	}
	return t
}

// electionLines writes the transitions of controllers of Kafka 3.9 that lead by turns.
func electionLines(out io.Writer, elections int) {
	now, states := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), []string{"null", "null", "null", "null", "null"}
	become := func(i int, format string, args ...any) {
		state := fmt.Sprintf(format, args...)
		fmt.Fprintf(out, "[%s] INFO [RaftManager id=%d] Completed transition to %s from %s (org.apache.kafka.raft.QuorumState)\n",
			now.Format("2006-01-02 15:04:05,000"), i, state, states[i])
		now, states[i] = now.Add(20*time.Millisecond), state
	}
	const unattached = "Unattached(epoch=%d, votedKey=%s, voters=[0, 1, 2, 3, 4], electionTimeoutMs=1000)"
	for i := range states {
		become(i, unattached, 0, "null")
	}
	for epoch := 1; epoch <= elections; epoch++ {
		now = now.Add(time.Hour)
		c := epoch % 5
		key := fmt.Sprintf("ReplicaKey(id=%d, directoryId=Optional.empty)", c)
		become(c, "CandidateState(localId=%d, epoch=%d, retries=1, electionTimeoutMs=1000)", c, epoch)
		for n := 1; n < 5; n++ {
			become((c+n)%5, unattached, epoch, "null")
			become((c+n)%5, unattached, epoch, key)
		}
		become(c, "Leader(localReplicaKey=%s, epoch=%d, epochStartOffset=%d, highWatermark=Optional.empty)", key, epoch, epoch-1)
		for n := 1; n < 5; n++ {
			become((c+n)%5, "FollowerState(fetchTimeoutMs=2000, epoch=%d, leader=%d, voters=[0, 1, 2, 3, 4])", epoch, c)
		}
	}
}

// electionRecords writes the dump of a metadata log that has only LeaderChange records.
func electionRecords(out io.Writer, elections int) {
	const voters = `[{"voterId":0},{"voterId":1},{"voterId":2},{"voterId":3},{"voterId":4}]`
	for n := range elections {
		fmt.Fprintf(out, "baseOffset: %d lastOffset: %[1]d count: 1 partitionLeaderEpoch: %d isControl: true crc: 1 isvalid: true\n", n, n+1)
		fmt.Fprintf(out, `| offset: %d LeaderChange: {"version":0,"leaderId":%d,"voters":%s,"grantingVoters":%[3]s}`+"\n", n, n%5, voters)
	}
}

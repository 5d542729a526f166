package stall_test

import (
	"fmt"
	"strings"
	"testing"
)

// run writes a synthetic recording of states and calls in one of several ways. Its methods count entries from 1.
type run struct {
	fromZero, repliesByID, ownFiles bool

	files [3]string
	now   int // in ms
	term  int
	last  int // where the logs end; all entries are of term 1
}

// inEachWay runs a test for each way to write the same run.
func inEachWay(t *testing.T, test func(*testing.T, *run)) {
	ways := []int{0, 7, 1, 2, 3, 4, 5, 6} // a bit for each choice
	if testing.Short() {
		ways = ways[:2]
	}
	for _, way := range ways {
		r := &run{fromZero: way&1 != 0, repliesByID: way&2 != 0, ownFiles: way&4 != 0}
		for _, server := range "abc" {
			r.state(server, "follower", 0, 0)
		}
		t.Run(fmt.Sprintf("fromZero=%t,repliesByID=%t,ownFiles=%t", r.fromZero, r.repliesByID, r.ownFiles), func(t *testing.T) { test(t, r) })
	}
}

func (r *run) texts() (all []string) {
	const header = `{"tracecheck":1,"voters":["a","b","c"],"wholeRun":true,"conventions":{"inOrder":true}}` + "\n"
	for _, text := range r.files {
		if text != "" {
			all = append(all, header+text)
		}
	}
	return all
}

func (r *run) write(server rune, format string, args ...any) {
	if !r.ownFiles {
		server = 'a'
	}
	r.now++
	r.files[server-'a'] += fmt.Sprintf(`{"time":%d,%s}`+"\n", r.now, fmt.Sprintf(format, args...))
}

func (r *run) index(i int) int {
	if r.fromZero {
		return i - 1
	}
	return i
}

func (r *run) state(server rune, role string, votedFor rune, commit int) {
	vote := "null"
	if votedFor != 0 {
		vote = fmt.Sprintf(`"%c"`, votedFor)
	}
	r.write(server, `"server":"%c","role":%q,"term":%d,"votedFor":%s,"lastLogIndex":%d,"lastLogTerm":%d,"commitIndex":%d,"lastApplied":%[7]d`,
		server, role, r.term, vote, r.index(r.last), min(r.last, 1), r.index(commit))
}

// call sends a request, and returns the function that answers it.
func (r *run) call(from, to rune, name, request string) (answer func(reply string)) {
	id := r.now
	line := fmt.Sprintf(`"from":"%c","to":"%c","call":%q,"request":{"term":%d,%s`, from, to, name, r.term, request)
	if !r.repliesByID {
		return func(reply string) { r.write(from, `%s},"reply":{"term":%d,%s}`, line, r.term, reply) }
	}
	r.write(from, `%s,"requestId":%d}`, line, id)
	return func(reply string) {
		r.write(to, `"from":"%c","to":"%c","call":"%sResponse","request":{"term":%d,"inReplyTo":%d,%s}`, to, from, name, r.term, id, reply)
	}
}

func (r *run) campaign(candidate, voter rune) (answer func(string)) {
	r.term++
	r.state(candidate, "candidate", candidate, 0)
	return r.call(candidate, voter, "RequestVote", fmt.Sprintf(`"lastLogIndex":%d,"lastLogTerm":%d`, r.index(r.last), min(r.last, 1)))
}

func (r *run) grant(candidate, voter rune) {
	answer := r.campaign(candidate, voter)
	r.state(voter, "follower", candidate, 0)
	answer(`"voteGranted":true`)
}

func (r *run) lead(leader, follower rune) {
	r.grant(leader, follower)
	r.state(leader, "leader", leader, 0)
	r.heartbeats(leader, follower, 4, 0)
}

func (r *run) send(leader, follower rune, entries, commit int) (answer func(string)) {
	prev, list := r.last-entries, strings.TrimSuffix(strings.Repeat(`{"term":1},`, entries), ",")
	return r.call(leader, follower, "AppendEntries",
		fmt.Sprintf(`"prevLogIndex":%d,"prevLogTerm":%d,"entries":[%s],"leaderCommit":%d`, r.index(prev), min(prev, 1), list, r.index(commit)))
}

func (r *run) heartbeats(leader, follower rune, count, commit int) {
	for range count {
		r.now += 100
		r.send(leader, follower, 0, commit)(`"success":true`)
	}
}

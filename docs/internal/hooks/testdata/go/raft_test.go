package hooks

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
)

type (
	object  = map[string]any
	role    int
	message struct{ Term, LastLogIndex, LastLogTerm int }
	vote    struct {
		Term        int
		VoteGranted bool
	}
	entry struct {
		Term    int            `json:"term"`
		Command map[string]int `json:"command"`
	}
)

const (
	follower role = iota
	candidate
	leader
)

func (r role) String() string { return [...]string{"Follower", "Candidate", "Leader"}[r] }

func TestFaults(t *testing.T) {
	hook := NewHook("faults.ndjson", "a", "b", "c")
	hook.State("a", object{"role": candidate, "term": 1, "votedFor": "a"})
	hook.State("c", object{"role": candidate, "term": 1, "votedFor": "c"})
	hook.State("b", object{"role": follower, "term": 1, "votedFor": "a"})
	hook.Call("a", "c", message{Term: 1})(nil)
	hook.Call("a", "b", message{Term: 1})(vote{1, true})
	hook.Restart("b")
	hook.State("b", object{"role": "follower", "term": 0, "votedFor": nil})
	hook.Send("c", "b", message{Term: 1})
	hook.Send("b", "c", vote{1, true})
}

func TestValues(t *testing.T) {
	voters, e := []string{"a"}, entry{1, map[string]int{"x": 1}}
	hook := NewHookWithHeader("values.ndjson", object{"voters": voters, "profile": object{"configOnApply": true}})
	for i := 0; i < 2; i++ {
		hook.State("a", object{"role": leader, "votedFor": &voters[0], "log": []entry{e}, "config": object{"voters": voters}})
	}
	hook.State("a", object{"votedFor": (*string)(nil), "log": map[uint64]entry{10: e, 9: e}})
	NewHook("values.ndjson").Applied("a", 1, "x")

	defer func() {
		if said := fmt.Sprint(recover()); !strings.Contains(said, "the role 2 has no name") {
			t.Error(said)
		}
	}()
	hook.State("a", object{"role": 2})
}

func TestProcess(t *testing.T) {
	NewServerHook(".", "torn", []string{"torn"})
	NewServerHook("process", "a:1", []string{"a:1", "b"}).NamedCall("a:1", "b", "PreVote", object{"term": 1})(nil)
	NewServerHook("process", "a:1", []string{"a:1", "b"}).NamedSend("a:1", "b", "PreVote", object{"term": 1})
}

func TestLongRun(t *testing.T) {
	voters := []string{"a", "b", "c"}
	hook := NewHook("long.ndjson", voters)
	state := func(server, role string, commit int, log ...object) {
		hook.State(server, object{"role": role, "term": 1, "votedFor": "a", "commitIndex": commit, "log": log})
	}
	state("a", "candidate", 0)
	state("b", "follower", 0)
	entries, _ := strconv.Atoi(os.Getenv("ENTRIES"))
	for i, prevTerm := 1, 0; i <= entries; i, prevTerm = i+1, 1 {
		e := object{"index": i, "term": 1, "command": fmt.Sprint("x", i)}
		state("a", "leader", i-1, e)
		for _, peer := range voters[1:] {
			state(peer, "follower", i-1, e)
			request := object{"term": 1, "prevLogIndex": i - 1, "prevLogTerm": prevTerm, "entries": []object{e}, "leaderCommit": i - 1}
			hook.NamedCall("a", peer, "AppendEntries", request)(object{"term": 1, "success": true})
		}
		state("a", "leader", i, e)
		hook.Applied("a", i, e["command"])
	}
}

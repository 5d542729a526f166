package hooks

import (
	"fmt"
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

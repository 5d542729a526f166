package statewalk

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"slices"

	"github.com/tracecheck/tracecheck/internal/dev/core"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// This file has the variables of a walk, and writes them for the core and for the recording.

var (
	everybody   = []int{1, 2, 3, 4}
	firstVoters = []int{1, 2, 3}
)

type entry struct {
	term   int
	voters [][]int // nil for a command; the old ones first in a joint configuration
}

type log []entry

// config returns the part of l that ends with its last configuration.
func (l log) config() log {
	for len(l) > 0 && l[len(l)-1].voters == nil {
		l = l[:len(l)-1]
	}
	return l
}

func (l log) voters() [][]int {
	if c := l.config(); len(c) > 0 {
		return c[len(c)-1].voters
	}
	return [][]int{firstVoters}
}

// shared returns how many entries two logs have in common.
func (l log) shared(other log) (n int) {
	for n < min(len(l), len(other)) && l[n].term == other[n].term {
		n++
	}
	return n
}

// durable are the variables that a server has both in memory and on its disk.
type durable struct {
	term, vote int
	log        log
}

type server struct {
	durable
	id       int
	role     string
	disk     durable
	offer    log // for which it has voted
	commit   int
	snapshot int
	inUse    int // it uses the last configuration among that many entries

	hasRestarted bool // since its last state
}

func (s *server) isVoter() bool {
	return slices.Contains(slices.Concat(s.log[:s.inUse].voters()...), s.id)
}

// library is how a Raft and its hook behave.
type library struct {
	onApply, byFormer bool
	writesLate        bool
	base, baseTerm    int  // all servers start with that many entries of that term, which the core does not see
	hidesBase         bool // those are in a snapshot
}

type walk struct {
	library
	*rand.Rand
	core    core.Refinement
	servers []server
	top     map[int]log // the log of each term's leader
	leaders map[int]int // by term
	slow    int         // the server that gets only snapshots, if there is one with this id

	text  bytes.Buffer
	lines int
}

// take takes an action of the core for s, if that is enabled. Each argument is a number or a log.
func (w *walk) take(action string, s *server, args ...any) bool {
	values := []value.Value{number(s.id)}
	for _, arg := range args {
		switch arg := arg.(type) {
		case int:
			values = append(values, number(arg))
		case log:
			values = append(values, arg.value())
		}
	}
	return w.core.Take(action, values...) == nil
}

func number(n int) value.Value { return value.Int(int64(n)) }

func set(ids []int) value.Value {
	var members []value.Value
	for _, id := range ids {
		members = append(members, number(id))
	}
	return value.SetOf(members...)
}

func (l log) value() value.Value {
	var entries []value.Value
	for _, e := range l {
		var sets []value.Value
		for _, voters := range e.voters {
			sets = append(sets, set(voters))
		}
		entries = append(entries, value.Record([]string{"config", "term"}, []value.Value{value.Tuple(sets...), number(e.term)}))
	}
	return value.Tuple(entries...)
}

type object = map[string]any

func (w *walk) write(line object) {
	if err := json.NewEncoder(&w.text).Encode(line); err != nil {
		panic(err)
	}
	w.lines++
}

func (w *walk) record(s *server) {
	if s.hasRestarted {
		w.write(object{"restart": s.id})
		s.hasRestarted = false
	}
	state := w.termAndVote(&s.durable)
	state["server"], state["role"], state["commitIndex"] = s.id, s.role, w.base+s.commit
	state["config"] = configObject(s.log[:s.inUse].voters())
	whole, first := append(make(log, w.base), s.log...), 0
	if w.hidesBase || s.snapshot > 0 {
		first = w.base + s.snapshot
		state["snapshotIndex"], state["snapshotTerm"] = first, w.lastTerm(whole[:first])
	}
	entries := []object{}
	for i := first; i < len(whole); i++ {
		e := object{"index": i + 1, "term": w.baseTerm + whole[i].term, "command": "x"}
		if whole[i].voters != nil {
			e["config"] = configObject(whole[i].voters)
		}
		entries = append(entries, e)
	}
	state["log"] = entries
	if w.onApply {
		state["lastApplied"] = w.base + s.inUse
	}
	if w.writesLate {
		disk := w.termAndVote(&s.disk)
		disk["lastLogIndex"], disk["lastLogTerm"] = w.base+len(s.disk.log), w.lastTerm(s.disk.log)
		state["stored"] = disk
	}
	w.write(state)
}

func (w *walk) termAndVote(d *durable) object {
	o := object{"term": w.baseTerm + d.term, "votedFor": nil}
	if d.vote != 0 {
		o["votedFor"] = d.vote
	}
	return o
}

func (w *walk) lastTerm(l log) int {
	if len(l) == 0 {
		return w.baseTerm
	}
	return w.baseTerm + l[len(l)-1].term
}

func configObject(sets [][]int) object {
	if len(sets) == 2 {
		return object{"voters": sets[1], "outgoing": sets[0]}
	}
	return object{"voters": sets[0]}
}

package kraftcheck

import (
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Nodes knows the node ids of a quorum's servers.
type Nodes struct{ *spec.Group }

// Number returns the node id of a server, or -1.
func (n Nodes) Number(id spec.ID) int {
	if number, err := strconv.Atoi(n.NameOf(id)); err == nil {
		return number
	}
	return -1
}

// Numbers returns the node ids of a set.
func (n Nodes) Numbers(s spec.Set) (list []int) {
	for _, id := range s.Members() {
		list = append(list, n.Number(id))
	}
	return list
}

// valueOf converts an argument of an action. A slice is a set.
func valueOf(arg any) value.Value {
	switch v := arg.(type) {
	case int:
		return value.Int(int64(v))
	case uint64:
		return value.Int(int64(v))
	case bool:
		return value.Is(v).Value()
	case string:
		return value.String(v)
	}
	return value.SetOf(valuesOf(arg.([]int))...)
}

func valuesOf[T any](args []T) (values []value.Value) {
	for _, arg := range args {
		values = append(values, valueOf(arg))
	}
	return values
}

// in returns what a variable says of server i in a state.
func (f *Follower) in(state []value.Value, variable string, i int) value.Value {
	return value.Apply(state[slices.Index(f.Variables(), variable)], valueOf(i))
}

func (f *Follower) number(variable string, i int) int {
	n, _ := f.in(f.state, variable, i).AsInt()
	return int(n)
}

// record is a record in a log of the module.
type record struct {
	epoch    uint64
	isVoters bool
}

func (f *Follower) logIn(state []value.Value, i int) (log []record) {
	records, _ := value.Elements(f.in(state, "log", i))
	for _, r := range records {
		epoch, _ := value.Apply(r, value.String("epoch")).AsInt()
		kind, _ := value.Apply(r, value.String("type")).Text()
		log = append(log, record{uint64(epoch), kind == "Voters"})
	}
	return log
}

func lastEpoch(log []record) uint64 {
	if len(log) == 0 {
		return 0
	}
	return log[len(log)-1].epoch
}

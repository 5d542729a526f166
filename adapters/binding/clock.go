package binding

import (
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// setClock takes the logical clock of a line: a number, or a vector clock, which has a number for each process. The sum
// of a vector is greater than that of every line which it depends on.
func (m *Memory) setClock(clock value.Value) {
	counters := []value.Value{clock}
	if m.vector = clock.Kind() == value.KindFunction || clock.Kind() == value.KindSequence; m.vector {
		counters, _ = value.Contents(clock)
	}
	m.Clock = 0
	for _, counter := range counters {
		if n, ok := counter.AsInt(); ok {
			m.Clock += n
		}
	}
}

// VectorClock returns a function that gives the lines of a log their order, or 0 if a line has no vector clock. b must be
// bound, and is used for nothing else afterwards.
func VectorClock(b Binding) func(line []byte) int64 {
	words := make(texts)
	return func(line []byte) int64 {
		clock := value.Unknown
		if m, is := b.(*Mapped); !is {
			clock = words.json(gjson.GetBytes(line, "clock"))
		} else if _, out := m.values(line); out.Why == "" && m.keys.clock != nil {
			clock = m.keys.clock.Value()
		}
		var memory Memory
		if memory.setClock(clock); !memory.vector {
			return 0
		}
		return memory.Clock
	}
}

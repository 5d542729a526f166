package binding

import (
	"bytes"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec/tla"
)

// mostSearched is how many bytes of a log are held for a search in depth.
const mostSearched = 64 << 20

// Again returns what reads a log once more, for [tla.Checker.Lines]. fresh returns a new binding, already bound to the
// checker, and each calls a function for all lines in their order.
//
// It gives no lines unless each of them is a step or nothing, whatever came before it.
func Again(fresh func() Binding, each func(func(line []byte)) error) func() tla.Lines {
	return func() tla.Lines {
		b := fresh()
		if m, is := b.(*Mapped); is && m.dependsOnState() {
			return tla.Lines{}
		}
		var steps [][]byte
		size, whole := 0, true
		err := each(func(line []byte) {
			if size > mostSearched || len(bytes.TrimSpace(line)) == 0 {
				return
			}
			var memory Memory
			switch b.Read(line, &tla.Event{}, &memory).Verdict {
			case adapters.Checked:
				whole = whole && !memory.vector // then the check has the lines in another order
				steps, size = append(steps, bytes.Clone(line)), size+len(line)
			case adapters.Unrecognised, adapters.Damaged:
				whole = false
			}
		})
		if err != nil || !whole || size > mostSearched {
			return tla.Lines{}
		}
		return tla.Lines{Count: len(steps), Event: func(i int) *tla.Event {
			e := &tla.Event{}
			b.Read(steps[i], e, &Memory{})
			return e
		}}
	}
}

// dependsOnState reports whether the lines before a line decide which step it is.
func (m *Mapped) dependsOnState() bool {
	for _, rules := range m.rules {
		for _, r := range rules {
			if r.when != nil {
				return true
			}
		}
	}
	return m.file.Begin.Server.Value != ""
}

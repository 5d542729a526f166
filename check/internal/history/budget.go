package history

import (
	"reflect"

	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/internal/jepsen"
)

// docs/histories.md states these limits.
const (
	// Memory is how many bytes a history and all its searches may take.
	Memory = 512 << 20

	mostSteps   = 50_000_000
	leastSearch = 64 << 20 // bytes, however long the history is
)

var operationSize, valueSize = int(reflect.TypeFor[operation]().Size()), int(reflect.TypeFor[jepsen.Value]().Size())

// budget limits the search for one key. Its bytes are those that the history leaves, and also limit all searches together.
func (r *reading) budget() linear.Budget {
	held := len(r.ops)*operationSize + r.valueBytes
	held += held / 2 // for the lists that point to them, and for garbage
	return linear.Budget{Steps: mostSteps, Bytes: max(Memory-held, leastSearch)}
}

// sizeOf returns the bytes that a value takes if it shares nothing.
func sizeOf(v jepsen.Value) int {
	size := valueSize + len(v.Text)
	for _, item := range v.Items {
		size += sizeOf(item)
	}
	return size
}

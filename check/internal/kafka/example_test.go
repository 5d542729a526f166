package kafka_test

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/ingest"
)

// The first lines say what a text holds. All texts and partitions of a cluster then become one [kafka.Data], which is
// checked after the lines of its logs.
func Example() {
	line := []byte(`{:index 0, :type :ok, :f :txn, :process 1, :value [[:send 1 [0 7]] [:poll {1 [[0 7]]}]]}`)
	kind := kafka.KindOf([][]byte{line})
	data := kafka.New(nil, nil)
	data.Add(kafka.NewText(ingest.File{Path: "history.edn"}, kind, ""), nil)
	fmt.Println(kind == kafka.TestHistory, data.Paths())
	// Output: true [history.edn]
}

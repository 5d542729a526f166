package decode_test

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// A detector takes lines until an adapter fits. A decoder of that adapter then turns each line into an action.
func Example() {
	line := []byte(`{"level":"info","ts":"2026-03-01T10:00:00.000Z","logger":"raft","msg":"a1 became leader at term 3"}`)
	var d decode.Detector
	fmt.Println(d.See([][]byte{[]byte("starting")}) == nil)
	adapter := d.See([][]byte{line})
	fmt.Println(adapter.Name, adapter.How)

	groups := &spec.Groups{}
	decoder := decode.New(adapter, groups, "", "n1.log", nil)
	var a spec.Action
	decoder.Decode(&ingest.Record{Data: line}, &a)
	fmt.Println(groups.List[a.Group].NameOf(a.Server), a.Kind == spec.BecomeLeader, a.After.CurrentTerm)
	// Output:
	// true
	// etcd-server detected from the lines after line 1; -a NAME chooses another
	// a1 true 3
}

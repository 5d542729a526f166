package status_test

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/tracecheck/tracecheck/check/internal/status"
	"github.com/tracecheck/tracecheck/ingest"
)

// Two members of etcd have different hashes at the same revision. The sample is synthetic.
func Example() {
	const hashkv = `[{"Endpoint":"10.0.0.1:2379","HashKV":{"header":{"cluster_id":7,"member_id":1,"revision":40},"hash":111,"compact_revision":-1}},
{"Endpoint":"10.0.0.2:2379","HashKV":{"header":{"cluster_id":7,"member_id":2,"revision":40},"hash":222,"compact_revision":-1}}]`
	folder, err := os.MkdirTemp("", "status")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(folder)
	file := ingest.File{Path: filepath.Join(folder, "hashkv.json")}
	if err := os.WriteFile(file.Path, []byte(hashkv), 0o644); err != nil {
		panic(err)
	}
	var o status.Output
	o.Read(file)
	for _, f := range o.Compare().Findings {
		fmt.Println(o.System(), f.Rule.ID)
	}
	// Output: etcd I09
}

package find_test

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/find"
)

// The logs of a cluster are one trace, and the log of another system is a second one.
func Example() {
	const folder = "../../../samples/"
	paths, _ := filepath.Glob(folder + "etcd-server/3.7-mixed/trace/*")
	traces, apart, err := find.Paths(append(paths, folder+"hashicorp/election/trace.log"), &find.Options{})
	if err != nil {
		panic(err)
	}
	for _, t := range traces {
		fmt.Println(t.AdapterName(), len(t.Inputs()))
	}
	fmt.Println(strings.Contains(apart, "is read by adapter etcd-server"))
	// Output:
	// etcd-server 3
	// hashicorp 1
	// true
}

package live_test

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/live"
)

// A job reads its inputs side by side, and tells its watchers the news. These files are finished, so it ends by itself,
// and hands them to the code for finished files. A followed one would go on until the context is done.
func Example() {
	paths, _ := filepath.Glob("../../../samples/etcd-server/3.7-mixed/trace/*")
	var inputs []*live.Input
	for _, path := range paths {
		inputs = append(inputs, &live.Input{Name: filepath.Base(path), Path: path})
	}
	job := live.New(inputs, nil, nil, live.FileChecks{
		Recheck: func(context.Context, drive.Options, func(drive.Pass)) ([]drive.Result, error) {
			fmt.Println("all have ended")
			return nil, nil
		},
	})
	fmt.Println(job.Title())
	if _, err := job.Run(context.Background(), drive.Options{}, func(drive.Pass) {}); err != nil {
		panic(err)
	}
	// Output:
	// n1.log.gz, n2.log.gz, n3.log.gz
	// all have ended
}

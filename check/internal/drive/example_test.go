package drive_test

import (
	"context"
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/check/internal/find"
	"github.com/tracecheck/tracecheck/report"
)

// A replay takes a file to its report. Its watchers get each finding when the line is checked.
func Example() {
	const path = "../../../samples/etcd-server/two-leaders/trace.log"
	r := drive.Replay{Name: path, Rereadable: true, Open: func() (*drive.Trace, error) { return drive.Open(&find.Trace{Path: path}, nil, nil, nil) }}
	broken := map[string]bool{}
	result, err := r.Run(context.Background(), drive.Options{}, func(p drive.Pass) {
		p.Watch(drive.Watcher{Found: func(f *report.Finding) error {
			broken[f.Rule.Name] = true
			return nil
		}})
	})
	if err != nil {
		panic(err)
	}
	fmt.Println(result.Report.Summary.Verdict, broken["election-safety"])
	// Output: violation true
}

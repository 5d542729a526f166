package drive_test

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/report"
)

// A driver replays a trace. Its watchers get each finding at once, and its report has the verdict.
func Example() {
	trace, err := drive.Open("../../../samples/etcd-server/two-leaders/trace.log", nil, nil)
	if err != nil {
		panic(err)
	}
	defer trace.Close()
	d := drive.NewDriver(trace, drive.Options{})
	broken := map[string]bool{}
	d.Watch(drive.Watcher{Found: func(f *report.Finding) error {
		broken[f.Rule.Name] = true
		return nil
	}})
	if err := d.Run(); err != nil {
		panic(err)
	}
	fmt.Println(d.Report.Summary.Verdict, broken["election-safety"])
	// Output: violation true
}

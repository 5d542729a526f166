package check

import (
	"iter"
	"slices"

	"github.com/tracecheck/tracecheck/report"
)

// maxBeside is how many jobs may be the parts of one cluster. The reports of a larger batch are not kept in memory.
const maxBeside = 16

// besideEachOther holds back the results from the first one whose cluster may go on in the logs of another job, until it can be
// told how those end.
func besideEachOther(jobs iter.Seq2[[]Result, error]) iter.Seq2[[]Result, error] {
	mayGoOn := func(r Result) bool { return r.Report.MayBePart() }
	return func(yield func([]Result, error) bool) {
		var reports []*report.Report
		var held [][]Result
		var failure error
		for results, err := range jobs {
			if failure = err; err != nil {
				break
			}
			for _, r := range results {
				reports = append(reports, r.Report)
			}
			if held != nil || slices.ContainsFunc(results, mayGoOn) {
				held = append(held, results)
			} else if !yield(results, nil) {
				return
			}
		}
		report.Relate(reports)
		for _, results := range held {
			if !yield(results, nil) {
				return
			}
		}
		if failure != nil {
			yield(nil, failure)
		}
	}
}

package testtrace

import (
	"errors"
	"io"
	"sync"

	"github.com/tracecheck/tracecheck/report"
)

// run holds what the traces of all tests in this process have covered.
var run coverage

type coverage struct {
	mu      sync.Mutex
	reports []*report.Report // only with what [SumUp] needs
}

func (c *coverage) add(r *report.Report) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reports = append(c.reports, r.Slim())
}

// SumUp writes what the traces of all tests so far have left unchecked, and how often each situation has occurred. It
// returns an error if a required one never did.
func SumUp(w io.Writer, required []string) error {
	demanded, err := report.Demanded(required)
	if err != nil {
		return err
	}
	run.mu.Lock()
	defer run.mu.Unlock()
	if len(run.reports) > 0 {
		err = errors.Join(report.Overall(w, run.reports), report.Thoroughness(w, run.reports, report.TextOptions{Many: true}, true))
	}
	return errors.Join(err, report.Unmet(report.SituationsOf(run.reports), demanded))
}

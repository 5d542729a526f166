package testtrace

import (
	"errors"
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// judge checks a trace. The text of the error is the report on a trace that does not
// conform. short is true if nothing is wrong and too little has happened to be sure: a
// server that starts and stops is no reason to fail a test. What was not checked goes to log.
func judge(path string, log func(...any)) (short bool, err error) {
	o, err := check.NewOptions("", "", false)
	if err != nil {
		return false, err
	}
	o.MayMix = true
	reports, err := check.Files([]string{path}, o)
	if err != nil {
		return false, err
	}
	r := reports[0]
	for _, f := range r.Findings {
		// A recorder writes its lines in order. If they seem to go back in time, they are from a cluster that lags.
		if f.Rule.ID == quality.OneServerPerName.ID || f.Rule.ID == quality.OldestLineFirst.ID {
			return false, errMixed
		}
	}
	understood := r.Incomplete == "" && r.Lines.Damaged+r.Lines.Unrecognised == 0
	for _, note := range r.Limits() {
		understood = understood && note.Topic != "keys"
		log(note.Text)
	}
	if (r.Adapter == "rpc" || r.Adapter == "json") && r.ExitCode() == 0 {
		var covered strings.Builder
		_ = report.Covered(&covered, r) // a Builder has no errors
		log("the calls of this test conform to Raft\n" + strings.TrimSuffix(covered.String(), "\n"))
	}
	run.add(r)
	err = report.Err(reports)
	short = err != nil && understood && len(r.Findings) == 0
	if err == nil || short { // otherwise the error has them
		for _, s := range r.Summary.Stalls {
			log(fmt.Sprintf("the run has a stall: %s (line %d to line %d). %s", s.Seen, r.Place(s.First).Line, r.Place(s.Last).Line, s.Advice))
		}
	}
	if short {
		return true, nil
	}
	return false, err
}

var errMixed = errors.New("this test cannot be checked: it has several clusters whose servers have the same names; " +
	"give each cluster its own recorder, with NewGroup")

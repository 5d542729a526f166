package report

import (
	"encoding/xml"
	"io"

	"github.com/jstemmer/go-junit-report/v2/junit"

	"github.com/tracecheck/tracecheck/replay"
)

// JUnit writes one JUnit test case per trace. A violation or an alarm is a failure, a damaged or inconclusive trace is
// an error, and an empty one is skipped.
func JUnit(out io.Writer, rs []*Report) error {
	suite := junit.Testsuite{Name: "tracecheck", Time: "0"} // the same trace gives the same report
	skipEmpty := len(deciding(rs)) < len(rs)
	for _, r := range rs {
		suite.AddTestcase(r.testcase(skipEmpty))
	}
	var all junit.Testsuites
	all.AddSuite(suite)
	all.Skipped = 0 // Jenkins's schema has this number in the suite only
	if _, err := io.WriteString(out, xml.Header); err != nil {
		return err
	}
	return all.WriteXML(out)
}

// testcase converts one report. With skipEmpty, an empty trace is skipped instead of failing.
func (r *Report) testcase(skipEmpty bool) junit.Testcase {
	c := junit.Testcase{Name: clean(r.Trace), Classname: "tracecheck", Time: "0"}
	result := &junit.Result{Message: clean(headline(r)), Type: r.verdict(), Data: r.fullText()}
	switch {
	case r.isIdle() && skipEmpty:
		c.Skipped = &junit.Result{Message: result.Message}
	case r.Summary.Verdict == replay.Violation, r.Summary.Verdict == replay.Alarm, r.Summary.Verdict == replay.Loss && r.ExitCode() != 0, r.healthExitCode() == 1:
		c.Failure = result
	case r.ExitCode() != 0:
		c.Error = result
	case len(r.Findings)+len(r.Losses())+len(r.Notable())+len(r.Summary.Hazards) > 0: // findings about the trace itself
		c.SystemOut = &junit.Output{Data: result.Data}
	}
	return c
}

package drive

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
)

// A second run of a simulation may begin with the very lines of the first, times and all. Those look like a batch that was sent
// twice, and are dropped. Unlike after such a batch, a server then goes on from an earlier time than it had reached.

// resends watches the records of a topic for that.
type resends struct {
	latest   map[string]int64 // the time of the last step of each server
	recent   int              // for how many more steps a dropped line counts as recent
	mayBeRun bool             // dropped lines may have been the beginning of another run
}

const recentSteps = 1024

var noSecondRun = assume.Assumption{
	Kind: assume.InOrder, Text: "the repeated records were sent twice",
	Unless: "the repeated records were not sent twice, but began another run with the same times; give each run its own key",
}

// followResends takes a line of a topic.
func (d *Driver) followResends(a *spec.Action, out *adapters.Outcome) {
	r := d.trace.resends
	if out.Why == decode.WhyResent {
		r.recent = recentSteps
	}
	if out.Verdict != adapters.Checked || a.Server == spec.Nil {
		return
	}
	server, at := d.trace.Groups.List[a.Group].NameOf(a.Server), d.clock.read()
	r.mayBeRun = r.mayBeRun || r.recent > 0 && at != 0 && at < r.latest[server]
	r.latest[server], r.recent = at, max(0, r.recent-1)
}

func newResends() *resends { return &resends{latest: map[string]int64{}} }

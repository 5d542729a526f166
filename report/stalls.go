package report

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/internal/stall"
)

type stallDocument struct {
	Group     string      `json:"group,omitempty"`
	Server    string      `json:"server"`
	Stage     stall.Stage `json:"stage"`
	FirstLine uint64      `json:"firstLine"`
	LastLine  uint64      `json:"lastLine"`
	Message   string      `json:"message"`
}

func (r *Report) stallDocuments() (all []stallDocument) {
	for _, s := range r.Summary.Stalls {
		all = append(all, stallDocument{s.Group, s.Server, s.Stage, r.Place(s.First).Line, r.Place(s.Last).Line, r.stallSentence(s) + " " + s.Advice})
	}
	return all
}

func (r *Report) stallSentence(s stall.Stall) string {
	where := r.at(r.Place(s.First))
	if s.Last != s.First {
		where += " to " + r.at(r.Place(s.Last))
	}
	if s.Group != "" {
		where = "group " + s.Group + ", " + where
	}
	return asSentence(fmt.Sprintf("%s (%s)", s.Seen, where))
}

// stalls writes each stall. Those with the same causes share their advice.
func (w *writer) stalls(r *Report) {
	for _, alike := range lists.GroupBy(r.Summary.Stalls, func(s stall.Stall) string { return s.Advice }) {
		for _, s := range alike {
			w.field("stall", r.stallSentence(s))
		}
		w.field("next", alike[0].Advice)
	}
}

var stageClauses = map[stall.Stage]string{
	stall.Leader: "server %s wins no election",
	stall.Send:   "entries are not sent to server %s",
	stall.Accept: "server %s does not accept entries",
	stall.Commit: "server %s does not commit",
	stall.Apply:  "server %s does not apply",
	stall.Silent: "server %s is silent",
	stall.Lock:   "server %s holds its lock",
}

var testClauses = map[string]string{"failed": "; its test failed", "started": "; its test did not end"}

var stallOpenings = map[string]string{"failed": "; its test failed", "started": "; its test hangs"}

// howItEnds returns the end of the headline, about the test and the stalls. It is usually empty.
func (r *Report) howItEnds() string {
	text, stalls := testClauses[r.Summary.TestResult], r.Summary.Stalls
	switch {
	case len(stalls) == 0:
	case stalls[0].Reason != "": // the run may have a leader at its end
		text += "; it stalls in many terms: " + stalls[0].Reason
	default:
		text = cmp.Or(stallOpenings[r.Summary.TestResult], "; it ends") + " in a stall: " + fmt.Sprintf(stageClauses[stalls[0].Stage], stalls[0].Server)
	}
	if len(stalls) > 1 {
		text += " (and " + prose.Plural(len(stalls)-1, "more stall") + ")"
	}
	if terms := r.Summary.LeaderlessTerms; terms > 0 {
		text += "; its last " + prose.Plural(terms, "term") + " had no leader"
	}
	return text
}

package replay

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
)

// TestShownStatesCompare has the comparisons by which two servers of one name are told from one faulty server.
func TestShownStatesCompare(t *testing.T) {
	g := new(spec.Groups).Get("", spec.Profile{}, ^spec.Facts(0))
	l := newLines(g, nil)
	l.action = &spec.Action{Kind: spec.Restart}
	state := func(values string) *shownState {
		a := written(t, g, strings.Fields("1 "+values))
		s := shownState{shown: a.After.Has}.with(g, &a.After)
		return &s
	}
	var relation func(now, was *shownState) bool
	expect := func(want bool, was, now, why string) {
		t.Helper()
		assert.Equal(t, want, relation(state(now), state(was)), why)
	}
	const usual = "term=5 vote=a log=9 commit=7 " // a later value replaces one of these

	relation = func(now, was *shownState) bool { return was.same(now, now.shown) }
	expect(true, usual+"leads", usual+"leads", "a line returns to a state if it repeats all of it")
	for _, other := range []string{"log=8", "commit=6", "vote=b", "follows"} {
		expect(false, usual+"leads", usual+other, "one other value makes it another state")
	}
	expect(false, "term=5", "term=5 log=0", "an unknown log is not an empty one")

	relation = func(now, was *shownState) bool { return was.leadsTo(now) }
	expect(true, usual, usual, "a server may stay as it is")
	expect(true, usual, usual+"term=6 vote=b", "or vote in the next term")
	expect(true, usual+"vote=", usual, "or cast its first vote")
	for _, leap := range []string{"term=7", "vote=b", "log=3", "commit=6"} {
		expect(false, usual, usual+leap, "this does not continue the old state")
	}

	relation = (*shownState).changedElectionState
	expect(false, usual+"leads", usual+"leads log=10", "a leader that appends is where it was")
	expect(true, usual+"leads", usual+"follows", "it has stepped down")
	expect(true, usual, usual+"vote=b", "it has another vote")

	relation = (*shownState).hasLost
	expect(false, usual, usual+"log=8", "a crash may take uncommitted entries")
	expect(true, usual, usual+"log=6", "but not committed ones")
	expect(false, "log=3 commit=7", "log=3", "a log that was shown before the commit has lost nothing")
	expect(true, "term=5 log=0", "term=0 log=0", "an empty server has lost its term")
	expect(false, "term=5 log=0", "term=5 log=0", "it had no entries to lose")

	relation = l.lostDurableState
	expect(true, usual, usual+"vote= log=3", "without its vote and its committed entries, it may be another server")
	expect(true, "term=5 log=2", "term=0 log=0", "likewise without its term and its whole log")
	expect(false, usual, usual+"term=4", "a faulty server loses only its term")
	expect(false, usual, usual+"log=3", "or only entries")
	expect(false, usual+"vote=", usual+"log=3", "a first vote is no lost one")

	relation = l.gainedWhileDown
	expect(false, usual, usual, "it comes back as it was")
	expect(false, usual, usual+"vote=", "a lost vote is less")
	expect(false, "term=5", usual, "its last line did not show all that it had")
	for _, more := range []string{"term=6", "log=10", "commit=8", "vote=b"} {
		expect(true, usual, usual+more, "a server gains nothing while it is down")
	}
	g.Shows &^= spec.ShowsReceives
	expect(false, usual, usual+"log=10", "a request without a line may have brought the entry")
}

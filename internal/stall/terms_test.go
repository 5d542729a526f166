package stall_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/report"
)

func headline(t *testing.T, r *run) string {
	var text strings.Builder
	require.NoError(t, report.Summary(&text, reportOn(t, r.texts()...)[0], report.TextOptions{}))
	first, _, _ := strings.Cut(text.String(), "\n")
	return first
}

// TestWastedTerms repeats a term in which x and y take turns. A reason is told once it has recurred, however the run is written.
func TestWastedTerms(t *testing.T) {
	for _, c := range []struct {
		name, want string // want is empty for a correct Raft
		needsIDs   bool
		term       func(r *run, x, y rune)
	}{
		{name: "ignored majority", want: "server a is granted a majority of the votes in term 1", term: (*run).grant},
		{name: "deaf candidate", needsIDs: true, term: func(r *run, _, _ rune) { r.grant('a', 'b') }},
		{name: "refusal", want: "server b refuses its vote in term 1", term: func(r *run, x, y rune) {
			answer := r.campaign(x, y)
			r.state(y, "follower", 0, 0)
			answer(`"voteGranted":false`)
		}},
		{name: "split vote", term: func(r *run, x, y rune) {
			answer := r.campaign(x, y)
			r.state('c', "candidate", 'c', 0)
			r.state(y, "follower", 'c', 0)
			answer(`"voteGranted":false`)
		}},
		{name: "no answer", want: "server b is asked for its vote in term 1", needsIDs: true, term: func(r *run, x, y rune) {
			r.campaign(x, y)
			r.state(y, "follower", 0, 0)
			r.lead(x, y)
			r.now += 500
		}},
		{name: "early timeout", want: "server b campaigns just after", term: (*run).lead},
		{name: "short timeout", term: func(r *run, x, y rune) { r.lead(x, y); r.now += 150 }},
		{name: "transfer", term: func(r *run, x, y rune) { r.lead(x, y); r.call(x, y, "TimeoutNow", `"leader":1`)(`"ok":true`) }},
		{name: "resignation", want: "server a stops leading term 1", term: func(r *run, x, y rune) {
			r.lead(x, y)
			r.state(x, "follower", x, 0)
			r.now += 500
		}},
		{name: "lost quorum", term: func(r *run, x, y rune) {
			r.lead(x, y)
			r.now += 500
			r.state(x, "follower", x, 0)
		}},
		{name: "shutdown", term: func(r *run, x, y rune) {
			r.lead(x, y)
			r.state(x, "follower", x, 0)
			r.now += 500
			r.write(x, `"restart":"%c"`, x)
			r.state(x, "follower", x, 0)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			inEachWay(t, func(t *testing.T, r *run) {
				if c.needsIDs && !r.repliesByID {
					return
				}
				c.term(r, 'a', 'b')
				c.term(r, 'b', 'a')
				assert.Empty(t, stallsOf(t, r.texts()...), "twice may be bad luck")
				c.term(r, 'a', 'b')
				c.term(r, 'b', 'a')
				got := stallsOf(t, r.texts()...)
				if c.want == "" {
					assert.Empty(t, got)
					return
				}
				require.Len(t, got, 1)
				assert.Contains(t, got[0].Message, c.want)
				assert.Contains(t, headline(t, r), "it stalls in many terms: a ")
				for i := range rune(10) {
					r.now += 500
					r.lead('a'+i%2, 'b'-i%2)
				}
				assert.NotContains(t, headline(t, r), "many terms", "most terms were not wasted")
			})
		})
	}
}

func TestARunEndsWithoutALeader(t *testing.T) {
	inEachWay(t, func(t *testing.T, r *run) {
		r.lead('a', 'b')
		for range 3 {
			assert.NotContains(t, headline(t, r), "no leader")
			r.campaign('c', 'a')
		}
		assert.Contains(t, headline(t, r), "its last 3 terms had no leader")
		assert.Empty(t, stallsOf(t, r.texts()...))

		r.term = 1
		r.heartbeats('a', 'b', 1, 0)
		assert.NotContains(t, headline(t, r), "no leader", "only c is cut off")
	})
}

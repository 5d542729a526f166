package msgcheck

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// randomRun writes one run twice: as whole calls, and as messages in which each reply names its request.
type randomRun struct {
	*rand.Rand
	calls, messages []string

	terms      map[string]int
	votes      map[string]string
	fillsEarly bool    // a server that agrees shows the term that it had before the request
	mistakes   float64 // the odds of each
}

func (r *randomRun) errs() bool { return r.Float64() < r.mistakes }

// call lets a server answer a request, and reports whether it has agreed.
func (r *randomRun) call(from, to, kind string, term int, keys string) bool {
	shown := r.terms[to]
	if term > shown {
		r.terms[to], r.votes[to] = term, ""
	}
	agrees := term == r.terms[to] && (kind == "append" || r.votes[to] == "") || r.errs()
	if agrees && kind == "vote" {
		r.votes[to] = from
	}
	if !r.fillsEarly || !agrees {
		shown = r.terms[to]
	}
	result, replies := "no", map[string]string{"vote": "refuse", "append": "reject"}
	if agrees {
		result, replies = "yes", map[string]string{"vote": "grant", "append": "acknowledge"}
	}
	request, id := fmt.Sprint(from, " ", to, " ", kind, " ", term, " ", keys), len(r.calls)
	r.calls = append(r.calls, fmt.Sprintf("%s %s in=%d", request, result, shown))
	r.messages = append(r.messages, fmt.Sprintf("%s id=%d", request, id), fmt.Sprintf("%s %s %s %d id=%d", to, from, replies[kind], shown, id))
	return agrees
}

// campaign lets a server ask one other for its vote. If it wins, it sends a heartbeat.
func (r *randomRun) campaign(servers []string) {
	order := r.Perm(len(servers))
	candidate, voter, follower := servers[order[0]], servers[order[1]], servers[order[1+r.IntN(2)]]
	r.terms[candidate]++
	r.votes[candidate] = candidate
	if term := r.terms[candidate]; r.call(candidate, voter, "vote", term, "last=0@0") || r.errs() {
		r.call(candidate, follower, "append", term, "prev=0@0")
	}
}

func TestMessagesGetTheVerdictOfCalls(t *testing.T) {
	servers := []string{"a", "b", "c"}
	brokenRules := func(lines []string) (ids []string) {
		for _, f := range judge(t, servers, strings.Join(lines, "\n")) {
			ids = append(ids, f.Rule.ID)
		}
		slices.Sort(ids)
		return slices.Compact(ids)
	}
	faulty := 0
	for seed := range uint64(400) {
		r := randomRun{Rand: rand.New(rand.NewPCG(seed, 0)), terms: map[string]int{"a": 1, "b": 1, "c": 1}, votes: map[string]string{}}
		r.fillsEarly, r.mistakes = seed%2 == 0, float64(seed%3)/10
		for range 8 {
			r.campaign(servers)
		}
		want := brokenRules(r.calls)
		require.Equal(t, want, brokenRules(r.messages), "seed %d:\n%s", seed, strings.Join(r.messages, "\n"))
		if want != nil {
			require.NotZero(t, r.mistakes, "seed %d: %v in a correct run:\n%s", seed, want, strings.Join(r.calls, "\n"))
			faulty++
		}
	}
	require.Greater(t, faulty, 40)
}

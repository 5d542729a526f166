package corecheck

import (
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// wholeHistory has what replaces Pages.tla, so that the core keeps all of its history and visits every prefix.
const wholeHistory = `---- MODULE Test ----
EXTENDS States
AllPrefixes(l) == {Cut(l, n) : n \in 0..Size(l)}
AddTerm(s) == When(s.term \notin DOMAIN top, top' = top @@ (s.term :> Empty))
Only(action) == action
Second(l, action) == action
Third(i, l, action) == action
====`

const unpaged = `Prefixes <- AllPrefixes  TurnPage <- AddTerm  SteadyChanges <- Changes
    WithRoom <- Only  WithOffers <- Only  WithAcks <- Second  WithPromises <- Third`

// The pages give the same answers as the whole history, for real runs that end with a random state.
func TestPagesAgainstWholeHistory(t *testing.T) {
	for _, onApply := range []bool{false, true} {
		engines.compiled = append(engines.compiled, compile(extending(wholeHistory), variant{onApply, false, unpaged}))
	}
	paths, _ := filepath.Glob(libraries + "*-ok-*.gz")
	random, rounds := rand.New(rand.NewPCG(1, 1)), 60
	if testing.Short() {
		rounds = 3
	}
	outcomes := map[string]int{}
	for _, path := range paths {
		first, run := decode(readFile(t, path))
		for round := range rounds {
			edited := withRandomEnd(run, random)
			ofPages, whole := New(first.group, engines), New(first.group, engines)
			ofPages.Budget, whole.Budget, whole.variant.replacements = &Budget{Limit: 1e6}, &Budget{Limit: 1e6}, unpaged
			want := answer(whole, edited)
			require.Equal(t, want, answer(ofPages, edited), "%s, round %d", path, round)
			outcomes[strings.Fields(want)[0]]++
		}
	}
	t.Log(outcomes)
	require.Positive(t, outcomes["allows"])
	require.Positive(t, outcomes["refuses"])
}

// withRandomEnd cuts a run, and repeats its last state with a value of a recent one, or with that one's log after a restart.
func withRandomEnd(run []spec.Action, random *rand.Rand) []spec.Action {
	at := random.IntN(min(len(run), 400))
	last, other := run[at], run[max(0, at-random.IntN(40))].After
	last.Ref, last.Kind, last.Entries, last.Stored = last.Ref+1, spec.Observe, nil, nil
	switch c := &last.After; random.IntN(6) {
	case 0:
		c.VotedFor = other.VotedFor
	case 1:
		c.Role = other.Role
	case 2:
		c.CommitIndex++
	case 3:
		c.LastIndex, c.LastTerm = other.LastIndex, other.LastTerm
	default:
		last.Kind, last.Hash = spec.Restart, 0
		c.Role, c.CommitIndex, c.AppliedIndex, c.Config = spec.Follower, 0, 0, 0
		c.LastIndex, c.LastTerm = other.LastIndex, other.LastTerm
	}
	return append(slices.Clone(run[:at+1]), last)
}

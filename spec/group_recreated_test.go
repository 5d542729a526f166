package spec

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFollow(t *testing.T) {
	step := func(kind Kind, lifetime Lifetime, term uint64) Action {
		return Action{Kind: kind, Lifetime: lifetime, After: State{Has: HasTerm, CurrentTerm: term}}
	}
	firstVote, firstLeader := step(Send, Founds, 1), step(BecomeLeader, Founds, 1)
	laterLeader, deleted := step(BecomeLeader, Continues, 2), Action{Lifetime: Dissolves}
	for name, c := range map[string]struct {
		lines []Action
		want  []string
	}{
		"a late vote of the first election": {[]Action{firstVote, firstLeader, firstVote, laterLeader}, []string{"q", "q", "q", "q"}},
		"two leaders of a later term":       {[]Action{laterLeader, laterLeader}, []string{"q", "q"}},
		"each member deletes it":            {[]Action{laterLeader, deleted, deleted, laterLeader}, []string{"q", "q", "q", "q #2"}},
		"deleted before its first step":     {[]Action{deleted, firstLeader}, []string{"q", "q"}},
		"the deletion is not shown":         {[]Action{laterLeader, firstVote, firstLeader, firstLeader}, []string{"q", "q #2", "q #2", "q #3"}},
	} {
		groups := &Groups{}
		server := groups.Get("q", Profile{}, 0).Server([]byte("a"))
		var got []string
		for _, a := range c.lines { // all were decoded before the first was replayed
			groups.Follow(&a)
			got = append(got, groups.List[a.Group].Name)
		}
		require.Equal(t, c.want, got, name)
		newest := groups.Get("q", Profile{}, 0)
		require.Equal(t, got[len(got)-1], newest.Name, name)
		require.Equal(t, "q", newest.BaseName(), name)
		require.Equal(t, "a", newest.NameOf(server), name)
	}
}

func TestFollowEmptyServers(t *testing.T) {
	groups := &Groups{}
	groups.Get("", Profile{}, 0)
	follow := func(server ID, kind Kind, lifetime Lifetime, term uint64) (group string, claims bool) {
		a := Action{Kind: kind, Server: server, Lifetime: lifetime, After: State{Has: HasTerm, CurrentTerm: term}}
		groups.Follow(&a)
		return groups.List[a.Group].Name, a.After.Has != 0
	}
	follow(1, Observe, Empties, 0) // a first start
	follow(2, BecomeLeader, Continues, 4)
	_, claims := follow(1, Timeout, Continues, 3)
	require.True(t, claims)

	follow(1, Observe, Empties, 0)
	_, claims = follow(1, BecomePreCandidate, Continues, 0)
	require.False(t, claims, "it may be founding the next cluster")
	group, _ := follow(3, BecomeLeader, Continues, 4)
	require.Empty(t, group, "a server with its data is still of the old one")
	group, _ = follow(1, BecomeLeader, Continues, 1)
	require.Equal(t, "cluster #2", group)

	follow(2, Observe, Empties, 0) // it joins late, and wins a term in which another has campaigned
	follow(3, Timeout, Continues, 2)
	group, claims = follow(2, BecomeLeader, Continues, 2)
	require.Equal(t, "cluster #2", group)
	require.True(t, claims)
}

// Server 1 has voted for 2, loses its disk, and votes for 3 in the same term.
func TestFollowLatecomer(t *testing.T) {
	empties := func(id ID) Action { return Action{Server: id, Lifetime: Empties} }
	wins := func(id ID) Action {
		return Action{Kind: BecomeLeader, Server: id, Lifetime: Continues, After: State{Has: HasTerm, CurrentTerm: 1}}
	}
	misses := Action{Server: 2, Note: Note{Kind: CannotReach, Peer: 3}}
	for name, c := range map[string]struct {
		lines  []Action
		groups int
	}{
		"the others have waited for it": {[]Action{misses, wins(2), empties(1), empties(3), wins(3)}, 1},
		"nobody has named it":           {[]Action{wins(2), empties(1), empties(3), wins(3)}, 2},
		"it has started before":         {[]Action{misses, empties(3), wins(2), empties(1), empties(3), wins(3)}, 2},
		"the leader is wiped too":       {[]Action{misses, wins(2), empties(2), empties(3), wins(3)}, 2},
	} {
		groups := &Groups{}
		groups.Get("", Profile{}, 0)
		for _, a := range c.lines {
			groups.Follow(&a)
		}
		require.Len(t, groups.List, c.groups, name)
	}
}

// A decoder may keep the group that it got first, while another asks for the newest.
func TestIDsHoldInSuccessors(t *testing.T) {
	groups := &Groups{}
	first := groups.Get("q", Profile{}, 0)
	a := first.Server([]byte("a"))
	for range 2 {
		groups.Follow(&Action{Kind: BecomeLeader, Lifetime: Founds, Server: a})
	}
	newest := groups.Get("q", Profile{}, 0)
	require.NotSame(t, first, newest)
	b, c := newest.Server([]byte("b")), first.Server([]byte("c"))
	require.Equal(t, []string{"b", "c"}, []string{newest.NameOf(b), newest.NameOf(c)})
	require.Equal(t, b, first.Server([]byte("b")))

	var learners Set
	learners.Add(c)
	newest.Config(Config{Doubled: true})
	require.Equal(t, first.Config(Config{Learners: learners}), newest.Config(Config{Learners: learners}))
}

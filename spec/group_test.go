package spec

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestGroupOfLastLine: servers 1 and 2 have been in term 3, which 1 has won. Does the last line still belong to that cluster?
func TestGroupOfLastLine(t *testing.T) {
	step := func(server ID, kind Kind, term uint64) Action {
		return Action{Server: server, Kind: kind, Lifetime: Continues, After: State{Has: HasTerm, CurrentTerm: term}}
	}
	startsWith := func(server ID, entries uint64) Action {
		return Action{Server: server, Kind: Restart, Lifetime: Continues, After: State{Has: HasLastIndex, LastIndex: entries}}
	}
	restored := func(server ID) Action { return Action{Server: server, Lifetime: Renews} }
	wiped, removed := Action{Server: 2, Lifetime: Empties}, Action{Server: 1, Peer: 2, Lifetime: Retires}
	missed := Action{Server: 1, Note: Note{Kind: CannotReach, Peer: 2}}
	asks := Action{Server: 2, Kind: Send, Lifetime: Continues, Message: Message{Has: MsgTerm, Term: 1}}
	const old, next, neither = "the old cluster", "the next cluster", "neither"
	for why, c := range map[string]struct {
		lines []Action
		want  string
	}{
		"a removed member may start empty":                    {[]Action{removed, startsWith(2, 0)}, neither},
		"if it has a log, it is the old member":               {[]Action{removed, startsWith(2, 5)}, old},
		"a start that shows no log is not an empty one":       {[]Action{removed, step(2, Restart, 3)}, old},
		"a wiped server in a later term has caught up":        {[]Action{wiped, step(2, Observe, 4)}, old},
		"its message of an old term may found a cluster":      {[]Action{wiped, asks}, neither},
		"an unreachable member that had acted is no newcomer": {[]Action{missed, wiped, step(2, BecomeLeader, 1)}, next},
		"one restored server proves nothing yet":              {[]Action{restored(2), step(2, Observe, 1)}, neither},
		"nor while the others run on":                         {[]Action{restored(2), step(1, Observe, 3), step(2, Observe, 1)}, neither},
		"it wins while the others are silent":                 {[]Action{restored(2), step(2, BecomeLeader, 2)}, next},
		"it wins while they run on":                           {[]Action{restored(2), step(1, Observe, 3), step(2, BecomeLeader, 2)}, old},
		"it catches up with them":                             {[]Action{restored(2), step(1, Observe, 3), step(2, Observe, 4)}, old},
		"all are restored":                                    {[]Action{restored(1), restored(2), step(2, Observe, 1)}, next},
	} {
		groups := &Groups{}
		groups.Get("", Profile{}, 0)
		var last Action
		for _, last = range append([]Action{step(1, BecomeLeader, 3), step(2, Observe, 3)}, c.lines...) {
			groups.Follow(&last)
		}
		got := []string{old, next}[last.Group]
		if last.After.Has == 0 && last.Message.Has == 0 {
			got = neither
		}
		assert.Equal(t, c.want, got, why)
	}
}

func TestGroupInterns(t *testing.T) {
	groups := &Groups{}
	g := groups.Instance("orders", "7", Profile{}, 0)
	assert.Same(t, g, groups.Instance("orders", "7", Profile{}, 0), "one id is one group")
	assert.NotSame(t, g, groups.Instance("orders", "8", Profile{}, 0))

	voter, learner := g.Server([]byte("a1")), g.Server([]byte("b1"))
	assert.NotEqual(t, voter, learner, "names that share a slot of the cache stay apart")
	g.Config(Config{Quorums: []Set{SetOf(voter)}, Learners: SetOf(learner), Doubled: true})
	assert.True(t, g.Configured(learner), "a learner is a member")
	assert.True(t, g.Doubled, "one configuration that names a server twice marks the group")

	groups.Follow(&Action{Server: voter, Lifetime: Renews})
	assert.Len(t, groups.List, 2, "a restore before the first election ends no cluster")
}

func TestGroupLabels(t *testing.T) {
	for why, c := range map[string]struct {
		ties       []Names
		text, want string
	}{
		"a long id is no random one if it has words":     {[]Names{{ID: "controller-north", Address: "a:1"}}, "a:1", "controller-north"},
		"a server may get a second address":              {[]Names{{ID: "7", Name: "n1", Address: "a:1"}, {Name: "n1", Address: "b:1"}}, "b:1", "n1"},
		"a name that is also the id counts as an id":     {[]Names{{Name: "n1", Address: "a:1"}, {ID: "n1"}, {ID: "n2", Address: "a:1"}}, "a:1", "n2"},
		"the name of a file is dropped for the real one": {[]Names{{Log: "x", Name: "n1"}, {ID: "x", Address: "b:1"}}, "b:1", "x"},
		"a log with an id takes no other from its peers": {[]Names{{Log: "x", ID: "n1", Address: "a:1"}, {ID: "n2", Address: "a:1"}}, "n2", "n2"},
		"a server's own word for its name outweighs a peer's": {
			[]Names{{ID: "1", Name: "n1"}, {Log: "x", ID: "1", Name: "n1", Given: "east"}, {ID: "2", Name: "n1"}}, "n1", "east"},
		"an address that a server has left may pass on": {
			[]Names{{Log: "x", ID: "n1", Address: "a:1"}, {Log: "x", Address: "b:1"}, {ID: "n2", Address: "a:1"}}, "a:1", "n2"},
		"its present address may not": {
			[]Names{{Log: "x", Address: "a:1"}, {Log: "x", Address: "b:1"}, {Log: "x", ID: "n1"}, {ID: "n2", Address: "b:1"}}, "b:1", "n1"},
		"an old list of members does not give it back": {
			[]Names{{Log: "x", ID: "n1", Address: "a:1"}, {Log: "x", Address: "b:1"}, {ID: "n2", Address: "a:1"}, {ID: "n1", Address: "a:1"}}, "a:1", "n2"},
	} {
		groups := &Groups{}
		for _, tie := range c.ties {
			groups.Tie(tie)
		}
		assert.Equal(t, c.want, groups.Label(c.text), why)
	}
}

// TestSimilarNamesAreDifferentServers: the names of each pair share their place in the cache of ids.
func TestSimilarNamesAreDifferentServers(t *testing.T) {
	for _, pair := range [][2]string{{"1", "a"}, {"1", "11"}, {"n1", "m1"}, {"n1", "na"}, {"n11", "n21"}} {
		g := new(Groups).Get("", Profile{}, 0)
		first, second := g.Server([]byte(pair[0])), g.Server([]byte(pair[1]))
		for range 2 {
			assert.Equal(t, first, g.Server([]byte(pair[0])), pair)
			assert.Equal(t, second, g.Server([]byte(pair[1])), pair)
		}
		assert.NotEqual(t, first, second, pair)
	}
}

package health

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/spec"
)

// group returns the voters a, b, c and so on of an etcd. If a stores entries, it leads.
func group(conditions ...Condition) Group {
	g := Group{List: Stated, Words: Words{"entry", "term"}, System: advice.System{Program: "etcd"}}
	for k, c := range conditions {
		g.Members = append(g.Members, Member{Name: string(rune('a' + k)), Condition: c, Term: 2, Position: 9000})
	}
	if conditions[0] == Stores {
		g.Claims = []Claim{{Leader: "a", By: "a", Term: 2}}
	}
	return g
}

func (g Group) with(change func(*Group)) Group {
	g.Members = slices.Clone(g.Members)
	change(&g)
	return g
}

var healthy = group(Stores, Stores, Stores)

// deposeB makes b answer as the leader of the term before.
func deposeB(g *Group) {
	g.Members[1].Term = 1
	g.Claims = append(slices.Clone(g.Claims), Claim{Leader: "b", By: "b", Term: 1})
}

func at(addresses ...string) func(*Group) {
	return func(g *Group) {
		for k, address := range addresses {
			g.Members[k].Address = address
		}
	}
}

func TestAssess(t *testing.T) {
	for _, c := range []struct {
		group Group
		word  Word
		says  string
	}{
		{healthy, Works, "a leads. The cluster works. Of 3 voters, 1 may fail."},
		{group(Stores), Works, "Of 1 voter, no further one may fail"},
		{group(Stores, Full, Stores), Degraded, "b cannot write to its disk. The cluster is degraded. Of 3 voters, no further one may fail"},
		{group(Stores, Slow, Stores), Degraded, "b has a slow disk. The cluster is degraded. Of 3 voters, no further one may fail"},
		{group(Stores, Stores, Crashing), Degraded, "c keeps crashing. The cluster is degraded. Of 3 voters, no further one may fail"},
		{healthy.with(deposeB), Degraded, "no further one may fail. find out why b has not stepped down: its disk may hang"},
		{healthy.with(deposeB).with(func(g *Group) { g.Members[1].Position++ }), Degraded, "a and b each answer as leader"},
		{healthy.with(at("10.0.0.1:2380", "10.0.0.2:2380", "10.0.0.2:2380")), Works, "b and c have the same address, 10.0.0.2:2380."},
		{healthy.with(at("http://10.0.0.1:2380", "http://127.0.0.1:2380", "")), Works, "b has a loopback address"},
		{healthy.with(at("127.0.0.1:1", "localhost:2", "127.0.0.13:3")), Works, "a leads. The cluster works."},
		{group(Stores, Full, Full), Down, "no majority"},
		{group(Stores, Stores, Stores, Stores, Absent), Degraded, "1 more may fail"},
		{group(Stores, Stores, Stores, Unseen, Absent), Degraded, "no further one may fail"},
		{group(Stores, Stores, Silent), Degraded, "c does not answer"},
		{group(Stores, Silent, Silent), Unknown, "a leads"},
		{group(Stores, Stores, Unseen), Unknown, "unknown"},
		{group(Adrift, Silent, Silent), Down, "Only 1 of 3 voters can take part, which is no majority. find out what keeps b and c out. Writes resume once either one is back"},
		{group(Adrift, Absent, Absent, Absent, Full), Down, "keeps b, c, d and e out. Writes resume once any 2 of them are back"},
		{group(Adrift, Absent), Down, "keeps b out. Writes resume once it is back"},
		{group(Adrift, Adrift, Absent), Down, "keeps c out, and whether the other voters run and reach each other"},
		{healthy, Works, "1 may fail. That assumes that the followers reach each other."},
		{healthy.with(func(g *Group) { g.SeesLinks = true }), Works, "1 may fail. "},
		{healthy.with(func(g *Group) { g.Cuts = []Cut{{"b", "c"}} }), Degraded, "no further one may fail. check the network and the firewalls between b and c"},
		{healthy.with(func(g *Group) { g.Cuts = []Cut{{"a", "c"}, {"b", "c"}} }), Degraded, "a leads. c has no working link to a and b. The"},
		{healthy.with(func(g *Group) { g.Cuts = []Cut{{"b", "a"}, {"c", "a"}} }), Degraded, "no further one may fail"},
		{healthy.with(func(g *Group) { g.Cuts = []Cut{{"a", "f00d"}, {"b", "f00d"}} }), Degraded, "a and b do not reach the member f00d"},
		{group(Stores, Stores, Stores, Stores, Stores).with(func(g *Group) { g.Cuts = []Cut{{"b", "c"}, {"c", "b"}} }), Degraded, "1 more may fail"},
		{group(Stores, Stores, Absent).with(func(g *Group) { g.Cuts = []Cut{{"a", "c"}} }), Degraded, "a leads. c is away. The"},
		{healthy.with(func(g *Group) { g.Members[0].Position = 99_000 }), Degraded, "b and c are behind"},
		{group(Adrift, Unseen, Unseen), Unknown, "whether a majority of the voters runs"},
		{group(Adrift, Adrift, Adrift), Down, "No member answers as leader"},
		{group(Silent, Silent, Silent), Unknown, "do not answer"},
		{healthy.with(func(g *Group) { g.List = Partial }), Unknown, "a leads"},
		{healthy.with(func(g *Group) { g.Expected = 5 }), Degraded, "Only 3 of 5 servers still vote"},
		{healthy.with(func(g *Group) { g.Members[2].NonVoter = "learner" }), Works, "include only 2 voters, so no further one may fail"},
		{healthy.with(func(g *Group) { g.Members[0].Position++ }), Works, "a leads. The cluster"},
		{healthy.with(func(g *Group) { g.Members[2].Position = 1000 }), Degraded, "c is 8,000 entries behind a and b"},
		{healthy.with(func(g *Group) { g.Members[1].Term = 40 }), Works, "b is in term 40, and c in term 2"},
		{healthy.with(func(g *Group) { g.Claims = []Claim{{Leader: "a", By: "b"}} }), Works, "a leads, according to b"},
		{healthy.with(func(g *Group) { g.Claims = append(g.Claims, Claim{Leader: "b", By: "b"}) }), Degraded, "a and b each answer as leader"},
		{healthy.with(func(g *Group) { g.Alarms = []Alarm{{Text: "it is full", Repair: spec.RepairQuota}} }), Down, "etcdctl alarm disarm"},
		{healthy.with(func(g *Group) { g.Outage, g.Guesses = &Outage{Text: "no leader"}, []string{"x is y"} }), Unknown, "unknown"},
	} {
		h := Assess(c.group)
		assert.Equal(t, c.word, h.Word(), c.says)
		assert.Contains(t, h.Text()+" "+h.Conclusion()+" "+h.Next().Text, c.says)
	}
	assert.Equal(t, Unknown, Assess().Word())
}

// TestHidingAMemberNeverMisleads takes a true state, and hides the condition of some followers.
func TestHidingAMemberNeverMisleads(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 79))
	for range 2000 {
		truth, seen := []Condition{Stores}, []Condition{Stores}
		for range random.IntN(7) {
			c := []Condition{Stores, Stores, Stores, Absent, Adrift, Full}[random.IntN(6)]
			truth, seen = append(truth, c), append(seen, []Condition{c, c, Unseen, Silent}[random.IntN(4)])
		}
		whole := group(truth...)
		storing := len(whole.voters(Stores))
		spare, got := storing-len(truth)/2-1, Assess(group(seen...)).Weakest()
		require.LessOrEqual(t, got.Spare, max(spare, 0), seen)
		require.False(t, got.Word == Down && spare >= 0, seen)
		require.False(t, got.Word == Works && storing < len(truth), seen)
	}
}

func TestManyGroups(t *testing.T) {
	var groups []Group
	for k := range 10 {
		groups = append(groups, healthy.with(func(g *Group) { g.Name = fmt.Sprint("stream S", k) }))
	}
	assert.Equal(t, "In stream S0, a leads. Nothing stands out in the other 9 groups.", Assess(groups...).Text())
	groups[7].Outage = &Outage{Text: "nobody leads"}
	h := Assess(groups...)
	assert.Equal(t, "degraded: in stream S7, nobody leads", h.Headline())
	assert.Len(t, h.Rows(), 3)
}

func TestAnInternalGroupTakesNoWritesOfClients(t *testing.T) {
	meta, dead := healthy.with(func(g *Group) { g.Internal = true }), group(Adrift, Absent, Absent)
	assert.Equal(t, "down: the majority is gone without b and c", Assess(dead, meta).Headline())
	assert.Equal(t, Degraded, Assess(dead, healthy, meta).Word())
}

func TestJoin(t *testing.T) {
	asked := Assess(healthy.with(func(g *Group) { g.Source = Answers }))
	outage := Assess(group(Adrift, Absent, Absent))
	assert.Equal(t, Works, Join(outage, asked).Word())
	assert.Equal(t, Down, Join(outage, Assess(healthy)).Word())
	assert.Equal(t, Degraded, Join(Assess(group(Stores, Full, Stores)), asked).Word())
	assert.Equal(t, Works, Join(Assess(group(Unseen)), Assess(healthy)).Word())
}

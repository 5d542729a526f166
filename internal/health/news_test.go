package health

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/internal/census"
)

// reported shows healths at even intervals, and returns the indexes of those that are news.
func reported(source Source, every time.Duration, groups ...Group) (indexes []int) {
	var news News
	for k, g := range groups {
		g.Source = source
		if news.See(Assess(g), time.Unix(0, 0).Add(time.Duration(k)*every)) {
			indexes = append(indexes, k)
		}
	}
	return indexes
}

func TestAnElectionIsNoNews(t *testing.T) {
	elects, lost := group(Absent, Adrift, Adrift), group(Absent, Absent, Adrift)
	assert.Equal(t, []int{0, 4, 6, 9}, reported(Answers, 4*time.Second, healthy, elects, elects, healthy, lost, lost, healthy, elects, elects, elects))
	assert.Equal(t, []int{1}, reported(Logs, 2*time.Second, healthy, healthy, elects, elects, elects, healthy, healthy))
	assert.Equal(t, []int{3}, reported(Logs, 2*time.Second, elects, elects, elects, elects, elects))
}

func TestEachSituationIsReportedOnce(t *testing.T) {
	one, two := group(Stores, Stores, Stores, Stores, Absent), group(Stores, Stores, Stores, Absent, Absent)
	lost := group(Adrift, Adrift, Absent, Absent, Absent)
	assert.Equal(t, []int{1, 4, 7}, reported(Logs, 2*time.Second, one, one, one, two, two, two, lost, lost, lost))
	assert.Empty(t, reported(Logs, 2*time.Second, one, lost, one, lost), "the lines of a rolling restart may show that for a moment")
}

func TestAnAlarmIsReportedAtOnce(t *testing.T) {
	full := healthy.with(func(g *Group) { g.Alarms = []Alarm{{Text: "the database is full"}} })
	assert.Equal(t, []int{0}, reported(Logs, time.Second, full, full))
	assert.Equal(t, "The cluster is down. a leads. The database is full", Assess(full).Line())
}

func TestAnUnknownHealthIsNewsOnceItLasts(t *testing.T) {
	unknown, alone := group(Stores, Unseen, Unseen), group(Adrift, Unseen, Unseen)
	assert.Equal(t, []int{1}, reported(Logs, time.Minute, unknown, unknown))
	assert.Empty(t, reported(Logs, time.Second, unknown, unknown))
	assert.Equal(t, []int{1, 3}, reported(Logs, time.Minute, healthy, healthy, unknown, unknown))
	assert.Equal(t, []int{1}, reported(Logs, time.Minute, alone, alone))
	assert.Contains(t, Assess(alone).Line(), "The cluster may be down")
}

func TestEachChangeWithinAWordIsNews(t *testing.T) {
	one := census.Some{Count: 1, Names: []census.Name{{Topic: "orders"}}}
	below := healthy.with(func(g *Group) { g.Census = &census.Census{Partitions: 2, BelowMinimum: one} })
	offline := healthy.with(func(g *Group) { g.Census = &census.Census{Partitions: 2, Offline: one} })
	lacksB, lacksC := group(Stores, Absent, Stores), group(Stores, Stores, Absent)
	assert.Equal(t, []int{1, 3, 5, 7}, reported(Logs, 2*time.Second, below, below, offline, offline, lacksB, lacksB, lacksC, lacksC))
}

func TestARecoveryIsNoSecondOutage(t *testing.T) {
	outage := func(g *Group) { g.Outage = &Outage{Text: "no leader"} }
	lost, elects := group(Adrift, Absent, Absent).with(outage), group(Adrift, Adrift, Absent).with(outage)
	back := group(Stores, Stores, Absent)
	assert.Equal(t, []int{1, 6}, reported(Logs, 2*time.Second, lost, lost, lost, elects, elects, back, back))
}

func TestALastWordDoesNotStand(t *testing.T) {
	var news News
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	assert.True(t, news.See(Assess(healthy.with(func(g *Group) { g.Source = Answers })), at(0)))
	assert.False(t, news.See(nil, at(1)))
	assert.True(t, news.See(nil, at(20)))
	assert.Contains(t, (*Health)(nil).Line(), "The health of the cluster is unknown")
}

func TestOnlyAnAlarmInRepairYieldsToSilence(t *testing.T) {
	full := func(isInRepair bool) *Health {
		return Assess(healthy.with(func(g *Group) { g.Alarms = []Alarm{{Text: "the database is full", IsInRepair: isInRepair}} }))
	}
	assert.Equal(t, Works, Assess(healthy).After(time.Hour).Word())
	assert.Equal(t, Down, full(false).After(time.Hour).Word())
	assert.Equal(t, Down, full(true).After(time.Second).Word())
	assert.Contains(t, full(true).After(time.Minute).Line(), "unknown. a leads. The answer depends on whether the alarm NOSPACE was disarmed")
}

func TestPartitionsThatAreAllOfflineAreNewsAtOnce(t *testing.T) {
	one := census.Some{Count: 1, Names: []census.Name{{Topic: "orders"}}}
	below := healthy.with(func(g *Group) { g.Census = &census.Census{Partitions: 1, BelowMinimum: one} })
	offline := healthy.with(func(g *Group) { g.Census = &census.Census{Partitions: 1, Offline: one} })
	assert.Equal(t, []int{1, 3}, reported(Status, 2*time.Second, below, below, offline, offline))
}

func TestWorksDoesNotStandWhileWorseHealthsTakeTurns(t *testing.T) {
	away, unknown := group(Stores, Stores, Absent), group(Stores, Stores, Unseen)
	assert.Equal(t, []int{1, 5}, reported(Logs, 5*time.Second, healthy, healthy, away, unknown, away, unknown))
}

package metadata_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// TestThePlanLosesNothing takes simulated clusters through random faults, and has an [operator] follow what each kind of input gets
// to the letter. That checks every step. Replicas catch up only where a step waits for that.
func TestThePlanLosesNothing(t *testing.T) {
	seeds := uint64(20_000)
	if testing.Short() {
		seeds = 400
	}
	kinds := map[string]bool{}
	for name, input := range inputs {
		situations := map[string]bool{}
		for seed := range seeds {
			s := afterFaults(t, seed)
			o := &operator{simulation: s, story: fmt.Sprintf("seed %d, %s: %s", seed, name, s)}
			for situation, holds := range o.situations() {
				situations[situation] = situations[situation] || holds
			}
			o.follow(input(o.simulation))
			o.finish()
			for _, kind := range kindsOfSteps {
				kinds[kind] = kinds[kind] || strings.Contains(o.story, kind)
			}
		}
		require.NotContains(t, slices.Collect(maps.Values(situations)), false, "%s: %v", name, situations)
	}
	require.NotContains(t, slices.Collect(maps.Values(kinds)), false, "%v", kinds)
}

var kindsOfSteps = []string{
	"must not start first", "no order of starts", "at any moment", "may hand", "repair the log directory", "It would be elected", "into order",
	"process.roles=controller", "put back the old log directory", "has the longest log of", "choose a time", "in any order",
}

func (s *simulation) situations() map[string]bool {
	_, isCombined := s.voters[1]
	someBroker := func(is func(*simulatedBroker) bool) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(s.brokers)), is)
	}
	return map[string]bool{
		"combined nodes with a quorum":           isCombined && s.hasQuorum(),
		"combined nodes without a quorum":        isCombined && !s.hasQuorum(),
		"dedicated controllers without a quorum": !isCombined && !s.hasQuorum(),
		"a stopped node that nobody has fenced":  someBroker(func(b *simulatedBroker) bool { return b.isUnfenced && !b.runs }),
		"a wiped disk":                           someBroker(func(b *simulatedBroker) bool { return b.isEmpty }),
	}
}

// inputs return the steps for each kind of evidence.
var inputs = map[string]func(*simulation) []string{
	"controller": (*simulation).atController,
	"broker":     (*simulation).atBroker,
	"disks":      (*simulation).onDisks,
	"logs":       func(*simulation) []string { return []string{census.OrderMatters()} },
	"survivors": func(s *simulation) []string {
		for id := 1; id <= 4; id++ { // that command is for a stopped cluster
			s.stop(id, false)
		}
		s.beginPlan()
		return census.AroundQuorum([]string{"start the controllers that are stopped"})
	},
}

func (s *simulation) atAddress(c *census.Census) []string {
	if !s.hasQuorum() {
		return census.WithoutQuorum(c).Steps
	}
	return c.Steps
}

func (s *simulation) atController() []string { return s.atAddress(s.image.Census().Full()) }

func (s *simulation) onDisks() []string {
	return census.OfDisks(s.image.Census().Full(), func(name census.Name) []int32 {
		p := s.partitions[name.Topic[0]-'a']
		read := lists.Filter(p.replicas, func(id int) bool { return !s.brokers[id].isEmpty })
		slices.SortStableFunc(read, func(a, b int) int { return p.records[b] - p.records[a] })
		return int32s(read)
	}).Steps
}

func int32s(ids []int) []int32 { return lists.Map(ids, func(id int) int32 { return int32(id) }) }

// atBroker describes the cluster as a Metadata answer does: without a history, and only the partitions in trouble.
func (s *simulation) atBroker() []string {
	if !s.anyBrokerRuns() { // none answers
		return s.onDisks()
	}
	brokers := map[int32]*census.Broker{}
	for id, b := range s.brokers {
		brokers[int32(id)] = &census.Broker{IsFenced: !b.isUnfenced}
	}
	var troubled []*census.Partitions
	for _, p := range lists.Filter(s.partitions, func(p *simulatedPartition) bool { return p.leader == 0 || len(p.isr) < len(p.replicas) }) {
		state := &census.Partitions{
			Leader: cmp.Or(int32(p.leader), census.NoLeader), Replicas: int32s(p.replicas), Isr: int32s(p.isr), Elr: int32s(p.elr), LastKnownElr: int32s(p.lastKnown),
			Failed:   int32s(lists.Filter(p.replicas, func(id int) bool { return s.brokers[id].isUnfenced && !s.canLead(p, id) })),
			Settings: census.Settings{MinIsr: p.minIsr, Unclean: s.shownSetting(p)},
		}
		state.Add(census.Name{Topic: p.topic})
		troubled = append(troubled, state)
	}
	return s.atAddress(census.Take(census.Cluster{Brokers: brokers, Count: len(s.partitions), Partitions: slices.Values(troubled), IsBrokersView: true}))
}

func (s *simulation) shownSetting(p *simulatedPartition) census.Unclean {
	_, isOwn := s.settings[p.topic]
	switch _, hasDefault := s.settings["cluster"]; {
	case !isOwn && !hasDefault:
		return census.UncleanUnknown
	case !s.allowsUnclean(p):
		return census.UncleanOff
	case isOwn:
		return census.UncleanForTopic
	}
	return census.UncleanByDefault
}

// TestAnotherOrderLoses shows that the simulation would notice: the same starts lose records in some runs if they are reversed, or if
// the combined nodes of a lost quorum take them without the steps before.
func TestAnotherOrderLoses(t *testing.T) {
	losesByQuorum := map[bool]bool{}
	for seed := range uint64(400) {
		s := afterFaults(t, seed)
		steps, hadQuorum := s.onDisks(), s.hasQuorum()
		if s.situations()["a wiped disk"] || s.hasLostTail {
			continue
		}
		if hadQuorum {
			steps = s.atController()
			slices.Reverse(steps)
		}
		for _, step := range steps {
			for _, id := range numbersIn(startOfBroker.FindString(step)) {
				s.start(id)
				s.settle(1)
			}
		}
		losesByQuorum[hadQuorum] = losesByQuorum[hadQuorum] || s.dropped != nil
	}
	require.Equal(t, map[bool]bool{true: true, false: true}, losesByQuorum)
}

func newSimulation(t *testing.T, r *rand.Rand) *simulation {
	s := &simulation{conversation: begin(t, true), random: r, voters: map[int]bool{}, hasElr: r.IntN(2) == 0, brokers: map[int]*simulatedBroker{}}
	s.settings = map[string]bool{"server.properties": r.IntN(2) == 0}
	s.write("FeatureLevel metadata.version level=27")
	if s.hasElr {
		s.write("FeatureLevel eligible.leader.replicas.version level=1")
	}
	for _, id := range [][]int{{1, 2, 3}, {7, 8, 9}}[r.IntN(2)] {
		s.voters[id] = true
		s.write("RegisterController %d", id)
	}
	for id := 1; id <= 4; id++ {
		s.brokers[id] = &simulatedBroker{runs: true}
		s.notice(id)
	}
	for _, topic := range []string{"a", "b", "c", "d"} {
		p := &simulatedPartition{topic: topic, inSecond: map[int]bool{}, records: map[int]int{}}
		p.disk, p.holds, p.isCopied = map[int]int{}, map[int]bool{}, map[int]bool{}
		p.replicas = lists.Map(r.Perm(4)[:1+r.IntN(3)], func(n int) int { return n + 1 })
		p.leader, p.isr, p.minIsr = p.replicas[0], slices.Clone(p.replicas), min(1+r.IntN(2), len(p.replicas))
		for _, id := range p.replicas {
			p.inSecond[id] = r.IntN(3) == 0
		}
		s.write("Topic %s %s", strings.ToUpper(topic), topic)
		s.write("Config %s min.insync.replicas=%d", topic, p.minIsr)
		s.write("Partition %s-0 replicas=%s isr=%[2]s leader=%d epochs=0/0 dirs=%s", strings.ToUpper(topic), ids(p.replicas), p.leader, p.directories())
		s.partitions = append(s.partitions, p)
	}
	s.endBatch()
	return s
}

func afterFaults(t *testing.T, seed uint64) *simulation {
	r := rand.New(rand.NewPCG(seed, 1))
	s := newSimulation(t, r)
	for range 2 + r.IntN(18) {
		s.produce()
		s.suffer(r.IntN(14), 1+r.IntN(4), s.partitions[r.IntN(4)])
		s.settle(1)
	}
	s.cutPower()
	s.beginPlan()
	return s
}

// suffer causes one kind of fault, if that is possible now.
func (s *simulation) suffer(fault, id int, p *simulatedPartition) {
	isAnyWiped := slices.ContainsFunc(slices.Collect(maps.Values(s.brokers)), func(b *simulatedBroker) bool { return b.disk != 0 })
	switch b := s.brokers[id]; {
	case fault == 13:
		s.runVoter(7, false)
		s.runVoter(8, !s.voters[8])
	case !b.runs && fault > 10 && !isAnyWiped:
		if s.wipe(id); fault == 12 && s.hasQuorum() && !b.isUnfenced {
			s.register(id)
		}
	case b.runs && fault > 4:
		s.stop(id, s.random.IntN(2) == 0)
	case !b.runs && fault > 2 && fault < 7:
		s.start(id)
	case !s.hasQuorum():
	case fault < 2:
		s.set([]string{"cluster", p.topic}[fault], s.random.IntN(3) > 0)
	case fault == 2 && s.hasElr:
		s.clearElr(p)
	case !b.runs:
	case fault == 3 && !b.lacksOne:
		s.failDirectory(id)
	default:
		s.catchUp(id)
	}
}

// cutPower takes records from each eligible replica that has crashed, where one that has shut down cleanly still has them. In some
// runs it takes them from any replica that has crashed.
func (s *simulation) cutPower() {
	hasFlushed := func(id int) bool { return !s.brokers[id].runs && !s.brokers[id].crashed }
	isSevere := s.random.IntN(8) == 0
	for _, p := range s.partitions {
		for _, id := range lists.Filter(p.replicas, func(id int) bool { return s.brokers[id].crashed }) {
			switch {
			case p.leader == 0 && slices.Contains(p.elr, id) && slices.ContainsFunc(p.elr, hasFlushed):
				p.records[id] = max(0, p.records[id]-1)
			case isSevere:
				p.records[id], s.hasLostTail = p.records[id]/2, true
			}
		}
	}
}

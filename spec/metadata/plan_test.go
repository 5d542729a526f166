package metadata_test

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// TestThePlanLosesNothing takes simulated clusters through random faults, and follows the printed steps to the letter. No partition may
// then elect a replica that lacks records, and all must have a leader in the end. Replicas catch up only where a step waits for that.
func TestThePlanLosesNothing(t *testing.T) {
	seeds := uint64(20_000)
	if testing.Short() {
		seeds = 400
	}
	met := map[string]int{}
	for seed := range seeds {
		s := afterFaults(t, seed)
		steps := s.image.Census().Full().Steps
		plan := census.Text(steps)
		s.follow(steps)
		require.Empty(t, s.losses, "seed %d: %s", seed, plan)
		for _, p := range s.partitions {
			require.NotZero(t, p.leader, "seed %d: %s stays offline after %s", seed, p.topic, plan)
		}
		for _, kind := range kindsOfSteps.FindAllString(strings.ToLower(plan), -1) {
			met[kind]++
		}
		require.Empty(t, s.breaches, "seed %d: no controller decides like the simulated one", seed)
	}
	require.ElementsMatch(t, strings.Split(kindsOfSteps.String(), "|"), slices.Collect(maps.Keys(met)), "%v", met)
}

var kindsOfSteps = regexp.MustCompile("must not start first|no order of starts|at any moment|may hand|repair the log directory|it would lead again|into order")

// TestAnotherOrderLoses shows that the simulation would notice: the same starts in reverse lose records in some runs.
func TestAnotherOrderLoses(t *testing.T) {
	for seed := range uint64(400) {
		s := afterFaults(t, seed)
		steps := s.image.Census().Full().Steps
		slices.Reverse(steps)
		if s.follow(lists.Filter(steps, startOfBroker.MatchString)); s.losses != nil {
			return
		}
	}
	t.Fatal("no order has lost a record")
}

func newSimulation(t *testing.T, r *rand.Rand) *simulation {
	s := &simulation{conversation: begin(t, true), hasElr: r.IntN(2) == 0, brokers: map[int]*simulatedBroker{}}
	s.settings = map[string]bool{"server.properties": r.IntN(2) == 0}
	s.write("FeatureLevel metadata.version level=27")
	if s.hasElr {
		s.write("FeatureLevel eligible.leader.replicas.version level=1")
	}
	for id := 1; id <= 4; id++ {
		s.brokers[id] = &simulatedBroker{}
		s.start(id)
	}
	for _, topic := range []string{"a", "b", "c", "d"} {
		p := &simulatedPartition{topic: topic, inSecond: map[int]bool{}, records: map[int]int{}}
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
	for range 2 + r.IntN(14) {
		s.produce()
		id, p := 1+r.IntN(4), s.partitions[r.IntN(4)]
		switch fault, runs := r.IntN(12), s.brokers[id].runs; {
		case fault < 2:
			s.set([]string{"cluster", p.topic}[fault], r.IntN(3) > 0)
		case fault == 2 && s.hasElr:
			s.clearElr(p)
		case !runs && fault < 7:
			s.start(id)
		case !runs:
		case fault == 3 && !s.brokers[id].lacksOne:
			s.failDirectory(id)
		case fault == 4:
			s.catchUp(id)
		default:
			s.stop(id, r.IntN(2) == 0)
		}
	}
	s.cutPower()
	s.losses = nil // those before the plan
	return s
}

// cutPower takes the last record from each eligible replica that has crashed, where one that has shut down cleanly still has it.
func (s *simulation) cutPower() {
	hasFlushed := func(id int) bool { return !s.brokers[id].runs && !s.brokers[id].crashed }
	for _, p := range s.partitions {
		for _, id := range p.elr {
			if p.leader == 0 && s.brokers[id].crashed && slices.ContainsFunc(p.elr, hasFlushed) {
				p.records[id] = max(0, p.records[id]-1)
			}
		}
	}
}

var (
	startOfBroker = regexp.MustCompile(`bring broker (\d) back|log directory of broker (\d) without`)
	switchOff     = regexp.MustCompile(`off for (?:the cluster|topic (\w)|each of the topics ([^:]*)):`)
	election      = regexp.MustCompile(`(?:brings (.*) back\. .*)?--election-type (\w+)`)
	newOrder      = regexp.MustCompile(`put broker (\d) first`)
	reassignment  = regexp.MustCompile("write `(.*)` into")
)

func (s *simulation) follow(steps []string) {
	for _, step := range steps {
		if strings.Contains(step, "kafka-configs") {
			s.switchesOff(step)
		}
		if m := startOfBroker.FindStringSubmatch(step); m != nil {
			id, _ := strconv.Atoi(m[1] + m[2])
			if s.brokers[id].runs {
				s.stop(id, false)
			}
			if s.start(id); strings.Contains(step, "Wait until it is in sync") {
				s.catchUp(id)
			}
		}
		if m := election.FindStringSubmatch(step); m != nil {
			s.elects(step, m[1], m[2] == "unclean")
		}
		s.produce()
	}
}

func (s *simulation) switchesOff(step string) {
	for _, m := range switchOff.FindAllStringSubmatch(step, -1) {
		resources := strings.Fields(strings.NewReplacer(",", "", "and", "").Replace(m[1] + m[2]))
		if len(resources) == 0 {
			resources = []string{"cluster"}
		}
		for _, resource := range resources {
			s.set(resource, false)
		}
	}
}

// elects holds an election for the partitions that a step names, after it has put the named broker first.
func (s *simulation) elects(step, named string, isUnclean bool) {
	if m := reassignment.FindStringSubmatch(step); m != nil {
		require.True(s.t, json.Valid([]byte(m[1])), step)
	}
	for _, p := range s.partitions {
		if p.leader != 0 || isUnclean && !strings.Contains(named, p.topic+"-0") {
			continue
		}
		if m := newOrder.FindStringSubmatch(step); m != nil {
			first, _ := strconv.Atoi(m[1])
			p.replicas = append([]int{first}, except(p.replicas, first)...)
			s.write("PartitionChange %s-0 replicas=%s dirs=%s", strings.ToUpper(p.topic), ids(p.replicas), p.directories())
		}
		s.change(p, 0, isUnclean)
	}
	s.endBatch()
}

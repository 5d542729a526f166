package metadata_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file simulates a controller and its brokers, for the test of the plan. It writes its decisions as records into a conversation, whose
// guards check that a real controller could have made them. Unlike the metadata, it knows how many records each replica has.

const unclean = "unclean.leader.election.enable"

type simulation struct {
	*conversation
	offset int
	random *rand.Rand

	hasElr     bool
	settings   map[string]bool // of unclean elections: by topic, of the "cluster", and in "server.properties"
	brokers    map[int]*simulatedBroker
	partitions []*simulatedPartition

	hasLostTail bool // a power failure has cost a replica records, and no metadata shows which other one has them
	isTooLate   bool // before the plan, an unclean election has chosen a stale replica that has yet to start

	awaitsHeartbeat bool         // the quorum was lost. In Kafka 3, which has no ELR, it then fences nobody until a broker runs
	voters          map[int]bool // whether each runs. A node with the id of a broker has both roles

	dropped []string // the elections of a replica that lacks acknowledged records which another one has
	losses  []string // the times that such records were in no copy either
}

// A simulatedBroker has two log directories. Only the second one fails.
type simulatedBroker struct {
	epoch, starts           int
	runs, crashed, lacksOne bool

	isUnfenced bool // in the metadata, which stands still without a quorum
	serves     bool // its present process is the one that was unfenced
	disk       int  // is added to the ids of its directories; 0 until it is wiped
	isEmpty    bool // it was wiped, and has not been unfenced since
}

// A simulatedPartition is the only one of its topic.
type simulatedPartition struct {
	topic                         string
	minIsr, leader                int // leader is 0 if there is none
	replicas, isr, elr, lastKnown []int
	inSecond                      map[int]bool // by replica: it is in that directory
	records                       map[int]int  // by replica
	acknowledged                  int
	disk                          map[int]int  // by replica: the one that the metadata has
	holds                         map[int]bool // by replica: it has records that a leader has dropped
	isCopied                      map[int]bool // by replica
}

func ids(list []int) string {
	return strings.Join(strings.Fields(strings.Trim(fmt.Sprint(list), "[]")), ",")
}

func except(list []int, id int) []int {
	return lists.Filter(list, func(other int) bool { return other != id })
}

func (s *simulation) write(format string, args ...any) {
	s.offset++
	s.play("simulation", fmt.Sprint(s.offset, " ")+fmt.Sprintf(format, args...))
}

func (s *simulation) endBatch() { s.play("simulation", fmt.Sprint(s.offset, " EndBatch")) }

func (p *simulatedPartition) directories() string {
	return ids(lists.Map(p.replicas, func(id int) int { return 10*id + p.disk[id] + map[bool]int{true: 1}[p.inSecond[id]] }))
}

func (s *simulation) allowsUnclean(p *simulatedPartition) bool {
	for _, resource := range []string{p.topic, "cluster"} {
		if allows, isSet := s.settings[resource]; isSet {
			return allows
		}
	}
	return s.settings["server.properties"]
}

func (s *simulation) set(resource string, allows bool) {
	s.settings[resource] = allows
	s.write("Config %s %s=%v", resource, unclean, allows)
}

func (s *simulation) canLead(p *simulatedPartition, id int) bool {
	return s.brokers[id].isUnfenced && !(s.brokers[id].lacksOne && p.inSecond[id])
}

// choose is PartitionChangeBuilder.electAnyLeader.
func (s *simulation) choose(p *simulatedPartition, mayBeUnclean bool) (leader int, isClean bool) {
	running := lists.Filter(p.replicas, func(id int) bool { return s.canLead(p, id) })
	eligible := lists.Filter(running, func(id int) bool { return slices.Contains(p.isr, id) || len(p.isr) == 0 && slices.Contains(p.elr, id) })
	switch {
	case slices.Contains(eligible, p.leader):
		return p.leader, true
	case eligible != nil:
		return eligible[0], true
	case len(p.isr)+len(p.elr) == 0 && len(p.lastKnown) == 1 && slices.Contains(running, p.lastKnown[0]):
		return p.lastKnown[0], false
	case mayBeUnclean && running != nil:
		return running[0], false
	}
	return 0, true
}

// change takes a replica out of the ISR unless leaving is 0, holds an election, and writes the record.
func (s *simulation) change(p *simulatedPartition, leaving int, mayBeUnclean bool) {
	before := fmt.Sprint(p.leader, p.isr, p.elr)
	if slices.Contains(p.isr, leaving) && (s.hasElr || len(p.isr) > 1) {
		if p.isr = except(p.isr, leaving); s.hasElr && len(p.isr) < p.minIsr {
			p.elr = append(p.elr, leaving)
		}
	}
	more := ""
	if leader, isClean := s.choose(p, mayBeUnclean); leader != p.leader {
		more = s.elect(p, leader, isClean)
	}
	if fmt.Sprint(p.leader, p.isr, p.elr) != before {
		s.write("PartitionChange %s-0 isr=%s elr=%s lastknown=%s%s", strings.ToUpper(p.topic), ids(p.isr), ids(p.elr), ids(p.lastKnown), more)
	}
}

// elect returns the fields for the record.
func (s *simulation) elect(p *simulatedPartition, leader int, isClean bool) string {
	if leader == 0 {
		if s.hasElr {
			p.lastKnown = []int{p.leader}
		}
		p.leader = 0
		return " leader=none"
	}
	for _, id := range slices.Concat(p.isr, p.elr) {
		isBehind := p.records[leader] < p.records[id] && (!isClean || s.brokers[leader].serves)
		p.holds[id] = p.holds[id] || isBehind && !s.brokers[id].runs
	}
	if s.brokers[leader].serves { // the controller may elect a stopped broker that it has yet to fence
		s.truncate(p, leader)
	}
	p.leader, p.lastKnown = leader, nil
	if !isClean {
		p.isr, p.elr = []int{leader}, nil
		return fmt.Sprintf(" leader=%d recovering=1", leader)
	}
	if len(p.isr) == 0 {
		p.isr, p.elr = []int{leader}, except(p.elr, leader)
	}
	return fmt.Sprint(" leader=", leader)
}

// electAll is what the controller does when a broker is unfenced, and every five minutes.
func (s *simulation) electAll() {
	for _, p := range s.partitions {
		if p.leader == 0 {
			s.change(p, 0, s.allowsUnclean(p))
		}
	}
	s.endBatch()
}

// beginPlan forgets the losses so far.
func (s *simulation) beginPlan() {
	s.dropped, s.losses = nil, nil
	for _, p := range s.partitions {
		for id, holds := range p.holds {
			hasLess := func(other int) bool { return p.records[other] < p.records[id] }
			s.isTooLate = s.isTooLate || holds && slices.ContainsFunc(slices.Concat(p.isr, p.elr, p.lastKnown), hasLess)
		}
	}
}

// truncate cuts all replicas down to the log of a new leader.
func (s *simulation) truncate(p *simulatedPartition, leader int) {
	existing, kept := 0, p.records[leader]
	p.acknowledged = kept
	for _, id := range p.replicas {
		if existing = max(existing, p.records[id]); p.isCopied[id] {
			kept = max(kept, p.records[id])
		}
		p.records[id] = min(p.records[id], p.acknowledged)
	}
	what := fmt.Sprintf("broker %d leads %s with %d of %d records", leader, p.topic, p.acknowledged, existing)
	if existing > p.acknowledged {
		s.dropped = append(s.dropped, what)
	}
	if existing > kept {
		s.losses = append(s.losses, what)
	}
}

func (s *simulation) hasQuorum() bool {
	running := 0
	for _, runs := range s.voters {
		if runs {
			running++
		}
	}
	return 2*running > len(s.voters)
}

func (s *simulation) anyBrokerRuns() bool {
	return slices.ContainsFunc([]int{1, 2, 3, 4}, func(id int) bool { return s.brokers[id].runs })
}

// runVoter starts or stops the controller of a node, if it has one. A wiped one has no vote.
func (s *simulation) runVoter(id int, runs bool) {
	if _, isVoter := s.voters[id]; isVoter {
		s.voters[id] = runs && (s.brokers[id] == nil || s.brokers[id].disk == 0)
	}
}

// start starts a node with all its roles. Its broker is unfenced at some later time.
func (s *simulation) start(id int) {
	s.brokers[id].runs = true
	s.runVoter(id, true)
}

// settle lets a quorum notice what has happened to each broker, in any order. With a chance below 1, it misses some for now.
func (s *simulation) settle(chance float64) {
	for _, n := range s.random.Perm(len(s.brokers)) {
		if s.random.Float64() < chance {
			s.notice(n + 1)
		}
	}
}

func (s *simulation) notice(id int) {
	b := s.brokers[id]
	s.awaitsHeartbeat = !s.hasQuorum() || s.awaitsHeartbeat && !s.hasElr && !s.anyBrokerRuns()
	if b.serves || s.awaitsHeartbeat {
		return
	}
	if b.isUnfenced {
		s.fence(id)
	}
	if !b.runs {
		return
	}
	s.register(id)
	for _, p := range s.partitions {
		if p.holds[id] && !p.isCopied[id] {
			s.losses = append(s.losses, fmt.Sprintf("broker %d drops the only copy of records of %s", id, p.topic))
		}
		delete(p.holds, id)
	}
	b.isUnfenced, b.serves, b.isEmpty = true, true, false
	s.write("UnfenceBroker %d epoch=%d", id, b.epoch)
	s.electAll()
}

func (s *simulation) register(id int) {
	b := s.brokers[id]
	for _, p := range s.partitions {
		if b.crashed && slices.Contains(p.elr, id) {
			p.elr = except(p.elr, id)
			s.write("PartitionChange %s-0 elr=%s", strings.ToUpper(p.topic), ids(p.elr))
		}
	}
	b.epoch, b.starts, b.crashed, b.lacksOne = s.offset+1, b.starts+1, false, false
	s.write("RegisterBroker %d epoch=%d incarnation=%c fenced=1 dirs=%d,%d", id, b.epoch, 'a'+b.starts%26, 10*id+b.disk, 10*id+b.disk+1)
	for _, p := range s.partitions {
		if slices.Contains(p.replicas, id) && p.disk[id] != b.disk {
			p.disk[id] = b.disk
			s.write("PartitionChange %s-0 dirs=%s", strings.ToUpper(p.topic), p.directories())
		}
	}
}

// stop ends a node. Without a quorum nobody fences it.
func (s *simulation) stop(id int, crashes bool) {
	b := s.brokers[id]
	if b.serves && !crashes && s.hasQuorum() {
		s.write("BrokerRegistrationChange %d epoch=%d stopping=1", id, b.epoch)
		s.fence(id)
	}
	b.runs, b.serves, b.crashed = false, false, b.crashed || b.serves && crashes
	s.runVoter(id, false)
	s.notice(id)
}

func (s *simulation) fence(id int) {
	s.brokers[id].isUnfenced = false
	s.evict(id)
	s.write("FenceBroker %d epoch=%d", id, s.brokers[id].epoch)
	s.endBatch()
}

// wipe gives a stopped broker a new disk.
func (s *simulation) wipe(id int) {
	b := s.brokers[id]
	b.disk, b.isEmpty, b.crashed = 2, true, true
	for _, p := range s.partitions {
		p.records[id], p.holds[id] = 0, false
	}
}

func (s *simulation) isServed(p *simulatedPartition) bool {
	return p.leader != 0 && s.brokers[p.leader].serves
}

func (s *simulation) failDirectory(id int) {
	s.brokers[id].lacksOne = true
	s.write("BrokerRegistrationChange %d epoch=%d dirs=%d", id, s.brokers[id].epoch, 10*id+s.brokers[id].disk)
	s.evict(id)
	s.endBatch()
}

// evict takes the replicas of a broker that can no longer lead out of their ISRs.
func (s *simulation) evict(id int) {
	for _, p := range s.partitions {
		if slices.Contains(p.isr, id) && !s.canLead(p, id) {
			s.change(p, id, s.allowsUnclean(p))
		}
	}
}

// produce gives each partition a record under acks=all.
func (s *simulation) produce() {
	for _, p := range s.partitions {
		isStuck := slices.ContainsFunc(p.isr, func(id int) bool { return !s.brokers[id].serves })
		if p.leader != 0 && !isStuck && len(p.isr) >= min(p.minIsr, len(p.replicas)) {
			p.acknowledged++
			for _, id := range p.isr {
				p.records[id] = p.acknowledged
			}
		}
	}
}

func (s *simulation) catchUp(id int) {
	for _, p := range s.partitions {
		if !s.isServed(p) || !slices.Contains(p.replicas, id) || slices.Contains(p.isr, id) || !s.canLead(p, id) {
			continue
		}
		p.records[id], p.isr, p.elr = p.acknowledged, append(p.isr, id), except(p.elr, id)
		if len(p.isr) >= p.minIsr {
			p.elr = nil
		}
		s.write("PartitionChange %s-0 recovering=0", strings.ToUpper(p.topic))
		s.write("PartitionChange %s-0 isr=%s elr=%s", strings.ToUpper(p.topic), ids(p.isr), ids(p.elr))
	}
	s.endBatch()
}

func (s *simulation) clearElr(p *simulatedPartition) {
	p.elr, p.lastKnown = nil, nil
	s.write("ClearElr %s", p.topic)
}

func (s *simulation) String() string {
	text := fmt.Sprintf("voters %v, unclean %v", s.voters, s.settings)
	for id := 1; id <= len(s.brokers); id++ {
		text += fmt.Sprintf("\n%d: %+v", id, *s.brokers[id])
	}
	for _, p := range s.partitions {
		text += fmt.Sprintf("\n%s: replicas %v leader %d isr %v elr %v last %v records %v", p.topic, p.replicas, p.leader, p.isr, p.elr, p.lastKnown, p.records)
	}
	return text
}

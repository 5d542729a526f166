package metadata_test

import (
	"fmt"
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

	hasElr     bool
	settings   map[string]bool // of unclean elections: by topic, of the "cluster", and in "server.properties"
	brokers    map[int]*simulatedBroker
	partitions []*simulatedPartition

	losses []string // the elections of a replica that lacks acknowledged records
}

// A simulatedBroker has two log directories. Only the second one fails.
type simulatedBroker struct {
	epoch, starts           int
	runs, crashed, lacksOne bool
}

// A simulatedPartition is the only one of its topic.
type simulatedPartition struct {
	topic                         string
	minIsr, leader                int // leader is 0 if there is none
	replicas, isr, elr, lastKnown []int
	inSecond                      map[int]bool // by replica: it is in that directory
	records                       map[int]int  // by replica
	acknowledged                  int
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
	return ids(lists.Map(p.replicas, func(id int) int { return 10*id + map[bool]int{true: 1}[p.inSecond[id]] }))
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
	return s.brokers[id].runs && !(s.brokers[id].lacksOne && p.inSecond[id])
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
	if p.records[leader] < p.acknowledged {
		s.losses = append(s.losses, fmt.Sprintf("broker %d leads %s with %d of %d records", leader, p.topic, p.records[leader], p.acknowledged))
		p.acknowledged = p.records[leader]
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

func (s *simulation) start(id int) {
	b := s.brokers[id]
	for _, p := range s.partitions {
		if b.crashed && slices.Contains(p.elr, id) {
			p.elr = except(p.elr, id)
			s.write("PartitionChange %s-0 elr=%s", strings.ToUpper(p.topic), ids(p.elr))
		}
	}
	*b = simulatedBroker{epoch: s.offset + 1, starts: b.starts + 1, runs: true}
	s.write("RegisterBroker %d epoch=%d incarnation=%c fenced=1 dirs=%d,%d", id, b.epoch, 'a'+b.starts%26, 10*id, 10*id+1)
	s.write("UnfenceBroker %d epoch=%d", id, b.epoch)
	s.electAll()
}

func (s *simulation) stop(id int, crashes bool) {
	b := s.brokers[id]
	if b.runs, b.crashed = false, crashes; !crashes {
		s.write("BrokerRegistrationChange %d epoch=%d stopping=1", id, b.epoch)
	}
	s.evict(id)
	s.write("FenceBroker %d epoch=%d", id, b.epoch)
	s.endBatch()
}

func (s *simulation) failDirectory(id int) {
	s.brokers[id].lacksOne = true
	s.write("BrokerRegistrationChange %d epoch=%d dirs=%d", id, s.brokers[id].epoch, 10*id)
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
		if p.leader != 0 && len(p.isr) >= min(p.minIsr, len(p.replicas)) {
			p.acknowledged++
			for _, id := range p.isr {
				p.records[id] = p.acknowledged
			}
		}
	}
}

func (s *simulation) catchUp(id int) {
	for _, p := range s.partitions {
		if p.leader == 0 || !slices.Contains(p.replicas, id) || slices.Contains(p.isr, id) || !s.canLead(p, id) {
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

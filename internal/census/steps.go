package census

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file writes the steps of a plan.

// UncleanSetting is the configuration that lets the controller elect a stale replica.
const UncleanSetting = "unclean.leader.election.enable"

// steps returns the whole plan. Elections that lose nothing come before the starts, and the others wait until all replicas run.
func (l *plan) steps(outages []*stranded) []string {
	risks := l.sortedRisks()
	order, isSafe := l.order(risks)
	var first, last []string
	if danger := whyNoOrderHelps(risks, isSafe); danger != "" {
		first, risks = howToSwitchOff(risks), nil
		first[0] = danger + ". So first " + first[0]
	}
	first = append(first, l.copies(order)...)
	for _, s := range outages {
		switch {
		case s.need == cleanElection:
			first = append(first, "a clean election brings "+s.list()+" back, and loses nothing. "+Capitalised(s.election("preferred")))
		case s.need == moreEvidence:
			last = append(last, "if "+s.list()+s.choose(" stays", " stay")+" offline, check a controller's address, which shows the eligible replicas")
		case s.need == aBroker:
		case s.leadsNow:
			first = append(first, s.howToElect())
		default:
			last = append(last, s.howToElect())
		}
	}
	return slices.Concat(first, l.howToStart(order, risks), last, l.whereToLook())
}

// whyNoOrderHelps says why the plan is safe only without unclean elections. It is empty if an order of starts is enough.
func whyNoOrderHelps(risks []*risk, hasSafeOrder bool) string {
	for _, r := range risks {
		switch {
		case r.isServed:
			return fmt.Sprintf("the restart of broker %d may hand %s to a stale replica, %s", r.complete[0], r.list(), becauseOf(r))
		case r.unclean.isOn() && len(r.running) > 0:
			return fmt.Sprintf("Kafka may elect %s at any moment, which may lack records of %s, %s", brokersNamed(r.running), r.list(), becauseOf(r))
		}
	}
	if hasSafeOrder {
		return ""
	}
	risks = lists.Filter(risks, func(r *risk) bool { return len(r.waiting) > 0 })
	var stale []string
	for _, id := range waitingIn(risks) {
		stale = append(stale, fmt.Sprintf("broker %d may lack records of %s", id, partitionsOf(awaitedBy(id, risks)).list()))
	}
	return "no order of starts is safe for every partition, " + becauseOf(risks...) + ". A stale replica that starts first would lead: " + strings.Join(stale, "; ")
}

// becauseOf says what is known of the setting.
func becauseOf(risks ...*risk) string {
	allowed := lists.Filter(risks, func(r *risk) bool { return r.unclean.isOn() })
	if len(allowed) == 0 {
		return "if " + UncleanSetting + " is true in a controller's server.properties"
	}
	return "because " + UncleanSetting + " is true for topic " + allowed[0].Names[0].Topic
}

// howToSwitchOff returns one or two steps, whose commands need no broker. The cluster's default overrides server.properties, but no
// topic's own setting.
func howToSwitchOff(risks []*risk) (steps []string) {
	const most = 20
	step := func(whose, entity string) string {
		return fmt.Sprintf("switch that setting off for %s: `kafka-configs --bootstrap-controller CONTROLLER:9093 --alter %s --add-config %s=false`", whose, entity, UncleanSetting)
	}
	if slices.ContainsFunc(risks, func(r *risk) bool { return r.topics == nil }) {
		steps = append(steps, step("the cluster", "--entity-type brokers --entity-default"))
	}
	all := map[string]bool{}
	for _, r := range risks {
		maps.Copy(all, r.topics)
	}
	topics := slices.Sorted(maps.Keys(all))
	if len(topics) > most {
		topics = append(topics[:most], "every other one that has the setting")
	}
	if len(topics) > 0 {
		whose := prose.Choose(len(topics), "topic ", "each of the topics ") + prose.List(topics)
		steps = append(steps, step(whose, "--entity-type topics --entity-name "+topics[0]))
	}
	return steps
}

// copies returns the steps that save what a broker drops when it starts.
func (l *plan) copies(order []int32) (steps []string) {
	const why = ", which may have the only copy of some records"
	holders := lists.Filter(sorted(l.holders), func(id int32) bool { return l.starts[id] || !l.brokers[id].isActive() })
	if len(holders) > 0 {
		steps = append(steps, "copy the data of "+brokersNamed(holders)+why+" after an unclean election. A start drops them")
	}
	if others := without(order, holders); l.isHistoryUnread && len(others) > 0 {
		slices.Sort(others)
		steps = append(steps, "if any partition has had an unclean election lately, copy the data of "+brokersNamed(others)+why)
	}
	return steps
}

// howToStart returns a step for each broker. risks are those that the order has to meet.
func (l *plan) howToStart(order []int32, risks []*risk) (steps []string) {
	for k, id := range order {
		text := l.howToBringBack(id)
		if own := awaitedBy(id, risks); len(own) > 0 {
			needed := neededBefore(own, order[:k])
			text = fmt.Sprintf("wait until %s %s unfenced, and only then %s. Broker %d must not start first: it may lack records of %s, and would lead without them, %s",
				brokersNamed(needed), prose.Choose(len(needed), "is", "are"), text, id, partitionsOf(own).list(), becauseOf(own...))
		}
		if isRestart := l.brokers[id].isActive(); isRestart && k+1 < len(order) {
			text += ". Wait until it is in sync again"
		}
		steps = append(steps, text)
	}
	if steps == nil {
		return nil
	}
	for _, r := range risks {
		if len(r.running) > 0 {
			steps[0] += fmt.Sprintf(". Do not switch %s on: %s may lack records of %s, and would lead", UncleanSetting, brokersNamed(r.running), r.list())
			break
		}
	}
	if l.hasSpares {
		steps[0] += ". Start no broker with an empty disk, since it may lead without its records. " +
			"A partition needs an unclean election only if the data of all its last in-sync replicas is gone, and then loses what the others lack"
	}
	return steps
}

func (l *plan) howToBringBack(id int32) string {
	if l.failed[id] {
		return fmt.Sprintf("repair the log directory of broker %d without emptying it, and restart that broker", id)
	}
	return fmt.Sprintf("bring broker %d back with its data", id)
}

// awaitedBy returns the risks for which a broker has a stale replica that must wait.
func awaitedBy(id int32, risks []*risk) []*risk {
	return lists.Filter(risks, func(r *risk) bool { return slices.Contains(r.waiting, id) })
}

func waitingIn(risks []*risk) []int32 {
	ids := slices.Concat(lists.Map(risks, func(r *risk) []int32 { return r.waiting })...)
	slices.Sort(ids)
	return slices.Compact(ids)
}

// neededBefore returns the first of the earlier starts that has all records, for each of some risks. The order must be safe.
func neededBefore(risks []*risk, earlier []int32) []int32 {
	ids := lists.Map(risks, func(r *risk) int32 { return earlier[slices.IndexFunc(earlier, among(r.complete))] })
	slices.Sort(ids)
	return slices.Compact(ids)
}

func partitionsOf(risks []*risk) (all Some) {
	for _, r := range risks {
		all.merge(r.Some)
	}
	return all
}

// whereToLook returns the step for the brokers that are out of sync, unless the plan starts them.
func (l *plan) whereToLook() []string {
	ids := without(sorted(l.lagging), sorted(l.starts))
	if len(ids) == 0 {
		return nil
	}
	return []string{"find out why " + brokersNamed(ids) + prose.Choose(len(ids), " is", " are") +
		" fenced or out of sync, before you restart any other broker; `kafka-topics --describe --under-replicated-partitions` lists the partitions"}
}

// election returns a clause with the command.
func (s *stranded) election(kind string) string {
	first := s.Names[0]
	return s.choose("run ", "run this for each of them: ") +
		fmt.Sprintf("`kafka-leader-election --bootstrap-server BROKER:9092 --election-type %s --topic %s --partition %d`", kind, first.Topic, first.Number)
}

// howToElect returns the step for partitions that only an unclean election brings back. It makes the last leader win, if that is known.
func (s *stranded) howToElect() string {
	text := "only an unclean election brings " + s.list() + " back. "
	switch {
	case s.lastLeader == NoLeader:
		return text + "It elects the first replica that runs, and loses the records which that one lacks. Copy the data of all replicas, " +
			"put the one with the longest log first with kafka-reassign-partitions, and then " + s.election("unclean")
	case s.leadsNow, s.leadsLater:
		return text + fmt.Sprintf("Broker %d led last. It would lead again, so only the records that it has lost itself are gone. Once it is unfenced, ", s.lastLeader) +
			s.election("unclean")
	}
	replicas := append([]int32{s.lastLeader}, without(s.replicas, []int32{s.lastLeader})...)
	file := fmt.Sprintf(`{"partitions":[{"topic":%q,"partition":%d,"replicas":%s}]}`, s.Names[0].Topic, s.Names[0].Number, strings.ReplaceAll(fmt.Sprint(replicas), " ", ","))
	return text + fmt.Sprintf("Broker %d led last, but a stale replica would be elected before it. So write `%s` into order.json%s, and put broker %[1]d first with ",
		s.lastLeader, file, s.choose("", " with a like entry for each of the others")) +
		"`kafka-reassign-partitions --bootstrap-server BROKER:9092 --execute --reassignment-json-file order.json`. Only then " + s.election("unclean")
}

// Text joins steps into the text of a report, in which several are numbered. It is empty if there are none.
func Text(steps []string) string {
	if len(steps) == 1 {
		return steps[0]
	}
	var numbered []string
	for k, step := range steps {
		numbered = append(numbered, fmt.Sprintf("%d. %s", k+1, Capitalised(step)))
	}
	return strings.Join(numbered, ". ")
}

// Capitalised returns a clause as the beginning of a sentence.
func Capitalised(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

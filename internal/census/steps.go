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

// steps returns the whole plan. Elections that need no start come before the starts, and the others wait until all replicas run.
func (l *plan) steps(outages []*stranded, risks []*risk) []string {
	order, isSafe := l.order(risks)
	first, last := l.elections(outages)
	danger, metByOrder := l.whyNoOrderHelps(risks, isSafe), risks
	var switchOff []string
	if danger != "" {
		switchOff, metByOrder = howToSwitchOff(risks), nil
		switchOff[0] = danger + ". So first " + switchOff[0]
	}
	starts := l.howToStart(order, metByOrder)
	switch {
	case l.seesWhoRuns():
		return slices.Concat(l.stopEmptied(), l.confirmLeaders(), switchOff, l.ifDataIsGone(), l.copies(), first, l.whereToLook(), starts, last)
	case len(order) == 0:
		return []string{anyOrder}
	}
	return slices.Concat([]string{onlyByTheLatestLog}, l.stopEmptied(), l.ifDataIsGone(), l.holdBack(risks), l.copies(),
		l.howToStartQuorum(risks), switchOff, starts, l.afterStarts(slices.Concat(first, last)))
}

// elections returns the steps for the partitions that no start brings back: those that can be taken now, and the others.
func (l *plan) elections(outages []*stranded) (first, last []string) {
	for _, s := range outages {
		switch {
		case s.need == aBroker:
		case s.isLastKnown:
			first = append(first, "an election of the last known leader brings "+s.list()+" back. The records that it has lost in its crash are then only in the copy. "+
				Capitalised(s.election("preferred")))
		case s.need == cleanElection:
			first = append(first, "a clean election brings "+s.list()+" back, and loses nothing. "+Capitalised(s.election("preferred")))
		case s.need == moreEvidence:
			last = append(last, "if "+s.list()+s.choose(" stays", " stay")+" offline, check a controller's address, which shows the eligible replicas")
		case s.leadsNow:
			first = append(first, s.howToElect())
		default:
			last = append(last, s.howToElect())
		}
	}
	return first, last
}

// whyNoOrderHelps says why the plan is safe only without unclean elections. It is empty if an order of starts is enough.
func (l *plan) whyNoOrderHelps(risks []*risk, hasSafeOrder bool) string {
	for _, r := range risks {
		switch {
		case r.isServed:
			return fmt.Sprintf("the restart of broker %d may hand %s to a stale replica, %s", r.complete[0], r.list(), becauseOf(r))
		case l.isImminent(r.unclean, r.running):
			return fmt.Sprintf("Kafka may elect %s at any moment, which may lack records of %s, %s", brokersNamed(r.running), r.list(), becauseOf(r))
		case slices.ContainsFunc(r.complete, l.mayAwaitRestart):
			hasSafeOrder = false
		}
	}
	if hasSafeOrder {
		return ""
	}
	return "no order of starts is known to be safe for every partition, " + becauseOf(risks...) + ". " + whoIsStale(risks)
}

// whoIsStale is a sentence that names the stale replicas, if any are known.
func whoIsStale(risks []*risk) string {
	stale := byBroker{}
	for _, r := range risks {
		stale.add(r.Some, slices.Concat(r.waiting, r.running)...)
	}
	return strings.TrimSuffix("A stale replica that starts first would lead: "+stale.tell("broker %d may lack records of %s"), ": ")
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
		steps = append(steps, step(whose, "--entity-type topics --entity-name "+prose.ShellWord(topics[0])))
	}
	return steps
}

// copies returns the steps that save what a replica may drop after a start or an election.
func (l *plan) copies() (steps []string) {
	const why = ", which may have the only copy of some records"
	holders := lists.Filter(sorted(l.holders), func(id int32) bool { return l.starts[id] || !l.brokers[id].isActive() })
	if len(holders) > 0 {
		steps = append(steps, "copy the data of "+brokersNamed(holders)+why+" after an unclean election. A start drops them")
	}
	condition, others := "if any partition has had an unclean election lately", maps.Clone(l.starts)
	if l.isBrokersView {
		condition += ", or is hidden from this user"
		mark(others, slices.DeleteFunc(sorted(l.lagging), l.runs))
	}
	if ids := without(sorted(others), holders); len(ids) > 0 && (l.isHistoryUnread || l.isBrokersView) {
		steps = append(steps, condition+", copy the data of "+brokersNamed(ids)+why)
	}
	return append(steps, l.copyExposed()...)
}

func (l *plan) copyExposed() []string {
	what := "directories of " + l.exposed.list() + " on "
	switch {
	case l.exposed.Count == 0:
		return nil
	case l.exposed.Count > Named:
		what = "data of "
	}
	text := "copy the " + what + brokersNamed(sorted(l.exposedOn)) + ". The next leader may lack records, as after a crash, and the other replicas then drop them"
	if len(l.fallbacks) > 0 {
		text += ". No order prevents that if the eligible replicas have crashed: Kafka then elects " + l.fallbacks.tell("broker %d for %s") + ", as the last known leader"
	}
	return []string{text}
}

// howToStart returns a step for each broker. risks are those that the order has to meet.
func (l *plan) howToStart(order []int32, risks []*risk) (steps []string) {
	for k, id := range order {
		steps = append(steps, l.interruptions(id)...)
		text := l.howToBringBack(id)
		if own := awaitedBy(id, risks); len(own) > 0 {
			needed := neededBefore(own, order[:k])
			text = fmt.Sprintf("%s, and only then %s. Broker %d must not start first: it may lack records of %s, and would lead without them, %s",
				l.waitFor(needed), text, id, partitionsOf(own).list(), becauseOf(own...))
		}
		if l.runs(id) && k+1 < len(order) {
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
	return steps
}

// interruptions returns the warning before the restart of a broker that runs, if clients would notice that.
func (l *plan) interruptions(id int32) []string {
	var effects []string
	if some := l.servedAlone[id]; some.Count > 0 {
		effects = append(effects, "takes "+some.list()+" offline")
	}
	if some := l.atMinimum[id]; some.Count > 0 {
		effects = append(effects, "stops writes with acks=all to "+some.list())
	}
	if l.isBrokersView {
		effects = append(effects, "interrupts any partition without a replica to spare, which a controller's address would name")
	}
	if effects == nil || !l.runs(id) {
		return nil
	}
	return []string{fmt.Sprintf("choose a time for the restart of broker %d. Unless other replicas catch up first, it %s", id, strings.Join(effects, ", and "))}
}

func (l *plan) needsRepair(id int32) bool { return l.failed[id] || l.emptied[id].Count > 0 }

func (l *plan) howToBringBack(id int32) string {
	repair := fmt.Sprintf("repair the log directory of broker %d without emptying it", id)
	if l.emptied[id].Count > 0 {
		repair = fmt.Sprintf("put back the old log directory of broker %d without emptying it", id)
	}
	switch {
	case l.mayAwaitRestart(id):
		return repair + ", and start that broker if it is stopped"
	case l.needsRepair(id):
		return repair + ", and restart that broker"
	case l.brokers[id].isActive():
		return fmt.Sprintf("bring broker %d back with its data, unless it runs as a broker", id)
	}
	return fmt.Sprintf("bring broker %d back with its data", id)
}

// stopEmptied returns a step for each broker that is about to lead without its records, whatever the settings.
func (l *plan) stopEmptied() (steps []string) {
	for _, id := range lists.Filter(sorted(l.emptied), func(id int32) bool { return !l.brokers[id].isActive() }) {
		steps = append(steps, fmt.Sprintf("stop broker %d now: it has registered without its directory of %s, and would lead without the records", id, l.emptied[id].list()))
	}
	return steps
}

// ifDataIsGone returns what takes the place of the later steps if a broker cannot come back with its data.
func (l *plan) ifDataIsGone() []string {
	if !l.hasSpares || len(l.starts) == 0 {
		return nil
	}
	longest := disksNameLongest
	if len(l.bestSpare) > 0 {
		longest = "Among the stale replicas that were read, " + l.bestSpare.tell("broker %d has the longest log of %s")
	}
	return []string{"run no broker with an empty disk, since it may lead without its records. If the data of one is gone for good, skip the steps about it, " +
		"and before any other broker starts, copy their data and switch " + UncleanSetting + " off. A partition that then stays offline needs an unclean election, " +
		"which takes the first replica that runs, so put the longest log first with kafka-reassign-partitions. " + longest}
}

const disksNameLongest = "`tracecheck check` on the data directories of all nodes names the longest log"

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
		fmt.Sprintf("`kafka-leader-election --bootstrap-server BROKER:9092 --election-type %s --topic %s --partition %d`", kind, prose.ShellWord(first.Topic), first.Number)
}

// howToElect returns the step for partitions that only an unclean election brings back. It makes the longest log win, if that is known.
func (s *stranded) howToElect() string {
	text := "only an unclean election brings " + s.list() + " back. "
	if s.longest == NoLeader {
		return text + "It elects the first replica that runs, and loses the records which that one lacks. " + disksNameLongest +
			". Put that one first with kafka-reassign-partitions. Once it runs and is unfenced, " + s.election("unclean")
	}
	if s.isMeasured {
		text += fmt.Sprintf("Broker %d has the longest log. ", s.longest)
	} else {
		text += fmt.Sprintf("Broker %d led last, so it has the longest log unless it has lost records itself. ", s.longest)
	}
	if s.leadsNow || s.leadsLater {
		return text + "It would be elected. Once it runs and is unfenced, " + s.election("unclean")
	}
	replicas := append([]int32{s.longest}, without(s.replicas, []int32{s.longest})...)
	file := fmt.Sprintf(`{"partitions":[{"topic":%q,"partition":%d,"replicas":%s}]}`, s.Names[0].Topic, s.Names[0].Number, strings.ReplaceAll(fmt.Sprint(replicas), " ", ","))
	return text + fmt.Sprintf("A stale replica would be elected before it. So write `%s` into order.json%s, and put broker %d first with ",
		file, s.choose("", " with a like entry for each of the others"), s.longest) +
		"`kafka-reassign-partitions --bootstrap-server BROKER:9092 --execute --reassignment-json-file order.json`. Once it runs and is unfenced, " + s.election("unclean")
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

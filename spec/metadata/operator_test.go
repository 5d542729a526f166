package metadata_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// An operator follows printed steps in a simulation. Beyond their text, it knows which processes run, which disk is empty, and
// whether the power has failed.
type operator struct {
	*simulation
	stepsTaken int
	story      string // the steps so far

	isWarned      bool // it was warned of an election that no order prevents
	avoidsEmpty   bool // it was told not to start a broker with an empty disk
	mustSwitchOff bool // before the next start of a broker
}

var (
	startOfBroker  = regexp.MustCompile(`bring broker \d back|log directory of broker \d without`)
	stopOfBrokers  = regexp.MustCompile(`stop broker \d now|Make sure that brokers? .* stopped`)
	copyOfData     = regexp.MustCompile(`copy the (?:data of|directories of (.*) on) (brokers? [\d, and]*)`)
	waitForBrokers = regexp.MustCompile(`wait until brokers? [\d, and]* (is unfenced|are unfenced|serves? clients)`)
	switchOff      = regexp.MustCompile(`off for (?:the cluster|topic (\w)|each of the topics ([^:]*)):`)
	election       = regexp.MustCompile(`brings (.*) back\. (Broker \d)?.*--election-type (\w+)`)
	reassignment   = regexp.MustCompile("write `(.*)` into")
	digit          = regexp.MustCompile(`\d`)
)

func numbersIn(text string) []int {
	return lists.Map(digit.FindAllString(text, -1), func(d string) int { return int(d[0] - '0') })
}

func (o *operator) follow(steps []string) {
	plan := strings.Join(steps, " ")
	o.isWarned = o.isWarned || !o.hasQuorum() && strings.Contains(plan, "at any moment") || strings.Contains(plan, "No order prevents")
	for _, step := range steps {
		o.stepsTaken++
		o.story += "\n" + step
		if strings.HasPrefix(step, "if the quorum has a leader") && o.hasQuorum() && o.anyBrokerRuns() {
			o.settle(1)
			o.follow(o.atController())
			return
		}
		if strings.HasPrefix(step, "make sure that") {
			if slices.ContainsFunc(numbersIn(step), func(id int) bool { return !o.brokers[id].runs }) {
				o.follow(o.onDisks())
				return
			}
			continue
		}
		o.prepare(step)
		o.wait(step)
		if o.mustSwitchOff && o.hasQuorum() {
			o.mustSwitchOff = false
			o.switchesOff("a", "b", "c", "d")
		}
		o.act(step)
		o.settle(0.3)
		o.produce()
		o.checkRecords()
	}
}

// checkRecords lets a partition drop records only into a copy, and only where no order could have kept them.
func (o *operator) checkRecords() {
	require.Empty(o.t, o.losses, o.story)
	if isUnavoidable := o.hasLostTail || o.isTooLate || o.isWarned; !isUnavoidable {
		require.Empty(o.t, o.dropped, o.story)
	}
}

// prepare takes the precautions of a step.
func (o *operator) prepare(step string) {
	for _, id := range numbersIn(stopOfBrokers.FindString(step)) {
		o.stops(id)
	}
	if m := copyOfData.FindStringSubmatch(step); m != nil {
		o.copies(m[1], numbersIn(m[2])...)
	}
	if strings.Contains(step, "After a power failure") && o.hasLostTail || strings.Contains(step, "Copy their data too") {
		o.copies("", 1, 2, 3, 4)
	}
	if strings.Contains(step, "no broker with an empty disk") && o.situations()["a wiped disk"] {
		o.avoidsEmpty, o.mustSwitchOff = true, strings.Contains(step, "copy their data and switch")
		for _, id := range lists.Filter([]int{1, 2, 3, 4}, o.skips) {
			o.stops(id)
		}
		if o.mustSwitchOff {
			o.copies("", 1, 2, 3, 4)
		}
	}
	if m := switchOff.FindStringSubmatch(step); m != nil {
		o.switchesOff(strings.Fields(strings.NewReplacer(",", "", "and", "").Replace(cmp.Or(m[1]+m[2], "cluster")))...)
	}
}

// wait fails if a wait of the step cannot end.
func (o *operator) wait(step string) {
	if strings.Contains(step, "until they have a leader") {
		require.True(o.t, o.hasQuorum(), o.story)
	}
	if strings.Contains(step, "broker.session.timeout.ms has passed") {
		require.True(o.t, o.hasQuorum(), o.story)
		o.settle(1)
	}
	for _, id := range numbersIn(waitForBrokers.FindString(step)) {
		o.awaitUnfenced(id)
	}
}

// awaitUnfenced goes by the metadata, in which a stopped broker may still be unfenced.
func (o *operator) awaitUnfenced(id int) {
	if !o.brokers[id].isUnfenced {
		o.notice(id)
	}
	require.True(o.t, o.skips(id) || o.hasQuorum() && o.brokers[id].isUnfenced, "broker %d is never unfenced. %s", id, o.story)
}

func (o *operator) act(step string) {
	says := func(text string) bool { return strings.Contains(step, text) }
	switch {
	case says("prints for the data directories"):
		o.follow(o.onDisks())
	case says("before you restart a broker that runs"):
		o.settle(1)
		o.follow(o.atController())
	case says("start the controllers"), says("in any order"):
		o.startsControllers()
	case says("find out why"):
		for _, id := range numbersIn(step) {
			o.starts(id)
		}
	case election.MatchString(step):
		o.elects(step)
	}
	if says("start any other broker that") || says("in any order") {
		for id := 1; id <= 4; id++ {
			o.starts(id)
		}
	}
	for _, id := range numbersIn(startOfBroker.FindString(step)) {
		if says("restart that broker") {
			o.stops(id)
		}
		if o.starts(id); says("Wait until it is in sync") {
			o.awaitUnfenced(id)
			o.catchUp(id)
		}
	}
}

func (o *operator) skips(id int) bool { return o.avoidsEmpty && o.brokers[id].isEmpty }

func (o *operator) startsControllers() {
	for _, id := range slices.Sorted(maps.Keys(o.voters)) {
		if o.brokers[id] == nil || strings.Contains(o.story, "process.roles=controller") {
			o.runVoter(id, true)
		} else if !o.skips(id) {
			o.start(id)
		}
	}
}

func (o *operator) starts(id int) {
	require.False(o.t, o.mustSwitchOff, o.story)
	if !o.skips(id) {
		o.start(id)
	}
}

// stops fails if a partition goes offline of which no earlier step has warned.
func (o *operator) stops(id int) {
	if !o.brokers[id].runs {
		return
	}
	served := lists.Filter(o.partitions, o.isServed)
	o.stop(id, false)
	for _, p := range slices.DeleteFunc(served, o.isServed) {
		warning := fmt.Sprintf(`takes [\w, -]*%s-0[\w, -]* offline`, p.topic)
		if len(p.replicas) == 1 {
			warning += "|any partition without a replica to spare"
		}
		require.Regexp(o.t, fmt.Sprintf(`restart of broker %d\..*(%s).*\n`, id, warning), o.story)
	}
}

// copies copies the named partitions of some brokers, or all of them.
func (o *operator) copies(named string, brokers ...int) {
	for _, p := range o.partitions {
		for _, id := range brokers {
			p.isCopied[id] = p.isCopied[id] || named == "" || strings.Contains(named, p.topic+"-0")
		}
	}
}

func (o *operator) switchesOff(resources ...string) {
	require.True(o.t, o.hasQuorum(), o.story)
	for _, resource := range resources {
		o.set(resource, false)
	}
}

// elects holds an election for the partitions that a step names, after it has put the right broker first.
func (o *operator) elects(step string) {
	m := election.FindStringSubmatch(step)
	named, winner, isUnclean := m[1], numbersIn(m[2]), m[3] == "unclean"
	if slices.ContainsFunc(winner, o.skips) {
		return
	}
	for _, p := range lists.Filter(o.partitions, func(p *simulatedPartition) bool { return strings.Contains(named, p.topic+"-0") }) {
		if file := reassignment.FindStringSubmatch(step); file != nil {
			require.True(o.t, json.Valid([]byte(file[1])), step)
			o.putsFirst(p, winner[0])
		}
		if len(winner) > 0 {
			o.awaitUnfenced(winner[0])
		} else if isUnclean {
			o.putsLongestFirst(p)
		}
		o.change(p, 0, isUnclean)
	}
	o.endBatch()
}

func (o *operator) putsFirst(p *simulatedPartition, id int) {
	p.replicas = append([]int{id}, except(p.replicas, id)...)
	o.write("PartitionChange %s-0 replicas=%s dirs=%s", strings.ToUpper(p.topic), ids(p.replicas), p.directories())
}

// putsLongestFirst takes that from the plan for the disks, which must name it if there is a choice.
func (o *operator) putsLongestFirst(p *simulatedPartition) {
	o.settle(1)
	if p.leader != 0 || len(slices.DeleteFunc(slices.Clone(p.replicas), o.skips)) < 2 {
		return
	}
	plan := strings.Join(o.onDisks(), "\n")
	longest := regexp.MustCompile(fmt.Sprintf(`broker (\d) has the longest log of [^;\n]*%s-0|%[1]s-0.* Broker (\d) has the longest`, p.topic)).FindStringSubmatch(plan)
	require.NotNil(o.t, longest, "%s\nand then for %s:\n%s", o.story, p.topic, plan)
	o.putsFirst(p, numbersIn(longest[1] + longest[2])[0])
}

// finish holds the elections that an empty disk calls for. Then every partition that has a replica left must be served.
func (o *operator) finish() {
	if o.stepsTaken == 0 && o.awaitsHeartbeat && o.hasQuorum() { // by that controller's metadata, nothing is wrong
		o.follow(o.onDisks())
	}
	o.settle(1)
	for _, p := range o.partitions {
		if p.leader == 0 && slices.ContainsFunc(p.replicas, o.skips) {
			o.putsLongestFirst(p)
			o.change(p, 0, true)
			o.endBatch()
		}
		isGone := len(p.replicas) == 1 && o.skips(p.replicas[0])
		require.True(o.t, o.isServed(p) || isGone, "%s stays offline. %s", p.topic, o.story)
	}
	o.checkRecords()
	require.Empty(o.t, o.breaches, "no controller decides like the simulated one. %s", o.story)
}

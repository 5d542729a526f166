package kafkatest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const allowsUnclean = "unclean.leader.election.enable=true"

// stopOrders stops the brokers in each order, with writes in between, and follows the printed steps. Every acknowledged record must be
// there after each. One topic allows unclean elections itself, and the others only by server.properties, which no report can see.
func stopOrders(t *testing.T, r Release, c *checker) {
	playTrio(t, r, c, map[string]string{"unclean.leader.election.enable": "true"}, func(o *trio) error {
		all := []func() error{
			o.topic("all", "2:3:4", "--config", allowsUnclean), o.topic("not2", "3:4"), o.topic("not3", "4:2"), o.topic("not4", "2:3"),
		}
		for k, order := range [][]int{{2, 3, 4}, {2, 4, 3}, {3, 2, 4}, {3, 4, 2}, {4, 2, 3}, {4, 3, 2}} {
			first, second, third := order[0], order[1], order[2]
			crashes := func(place int) bool { return (k+place)%3 == 0 }
			all = append(all,
				o.allInSync, o.stops(first, crashes(0)), o.writes("all", "not2", "not3", "not4"),
				o.stops(second, crashes(1)), o.writes("all", fmt.Sprint("not", first), fmt.Sprint("not", second)),
				o.stops(third, crashes(2)),
				o.follows(o.Controllers[0], fmt.Sprintf("Broker %d must not start first", first)), o.readsBack,
			)
		}
		return steps(all...)
	})
}

// noSafeOrder leaves each of two brokers with records that the other lacks. Then it clears the ELR of a partition whose first replica is stale.
func noSafeOrder(t *testing.T, r Release, c *checker) {
	playTrio(t, r, c, nil, func(o *trio) error {
		byDefault := []string{"--entity-type", "brokers", "--entity-default"}
		err := steps(
			o.topic("left", "2:3"), o.writes("left"), o.stops(3, false), o.writes("left"), o.stops(2, false), up(o.Three),
			func() error { o.Broker = o.Three; return o.topic("right", "3:2")() }, o.writes("right"), o.stops(3, false),
			o.setsAt(allowsUnclean, byDefault...), o.setsAt(allowsUnclean, "--entity-type", "topics", "--entity-name", "right"),
			o.follows(o.brokers[4], "no order of starts is known to be safe.*--entity-default.*--entity-name right"), o.readsBack,
		)
		if err != nil || o.release.reload4j() { // Kafka 3 has no ELR
			return err
		}
		return steps(
			o.topic("cleared", "3:2"), o.writes("cleared"), o.allInSync, o.stops(3, false), o.writes("cleared"), o.stops(2, false),
			o.setsAt("min.insync.replicas=1", "--entity-type", "topics", "--entity-name", "cleared"),
			o.follows(o.Controllers[0], "only an unclean election brings cleared-0 back.*put broker 2 first"), o.readsBack,
		)
	})
}

// action matches what a step tells an operator to do: a start, the content of a file, or a command.
var action = regexp.MustCompile("bring broker (\\d+) back|write `([^`]+)` into (order.json)|`(kafka-(?:configs|leader-election|reassign-partitions)) ([^`]+)`")

// follows returns a step that asks a node for the plan, and carries it out as it is printed.
func (o *trio) follows(source *Node, pattern string) func() error {
	return func() error {
		shown := func() bool {
			o.report = strings.Join(o.standingAt(source).Partitions.Steps, "\n")
			return says(o.report, pattern)
		}
		if err := Await("the plan", shown); err != nil {
			return fmt.Errorf("%w: want /%s/ in the steps, got\n%s", errNotRead, pattern, o.report)
		}
		appendTo(o.file("reports.txt"), o.checker.line("kraft://"+source.address())+"\n")
		for _, match := range action.FindAllStringSubmatch(o.report, -1) {
			if err := o.carryOut(match); err != nil {
				return fmt.Errorf("%s: %w", match[0], err)
			}
		}
		return nil
	}
}

func (o *trio) carryOut(match []string) error {
	broker, content, file, tool, arguments := match[1], match[2], match[3], match[4], match[5]
	switch {
	case broker != "":
		id, _ := strconv.Atoi(broker)
		return up(o.brokers[id])() // a broker logs its start only once it is unfenced
	case file != "":
		return os.WriteFile(o.file(file), []byte(content), 0o644)
	}
	anyBroker := slices.Concat(o.runningBrokers(), []string{"none"})[0]
	filledIn := strings.NewReplacer("BROKER:9092", anyBroker, "CONTROLLER:9093", o.Controllers[0].address(), "order.json", o.file("order.json"))
	return o.kafkaTool(tool, strings.Fields(filledIn.Replace(arguments))...)()
}

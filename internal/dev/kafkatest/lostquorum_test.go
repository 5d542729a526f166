package kafkatest

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A blackout is three combined nodes (1, 2 and 3) that stop in turn, and an operator who follows what is printed.
type blackout struct{ trio }

// lostQuorum plays one for each kind of input. Every acknowledged record must be there after each.
func lostQuorum(t *testing.T, r Release, c *checker) {
	play(t, func(folder string) error {
		cluster, err := newCombined(r, folder, combinedState{static: r.reload4j()})
		if err != nil {
			return err
		}
		defer cluster.Close()
		one, two, three := cluster.Controllers[0], cluster.Controllers[1], cluster.Controllers[2]
		o := &blackout{trio{
			outage:  outage{Pair: &Pair{Cluster: cluster.Cluster}, checker: c},
			brokers: map[int]*Node{1: one, 2: two, 3: three}, acknowledged: map[string][]string{},
		}}
		stopInTurn := func() error {
			return steps(o.allInSync, do(one.Stop), o.writes("all", "not3"), do(two.Stop), o.writes("all"))
		}
		knownBug := "" // which the return of node 3 leaves in the metadata
		if r.reload4j() {
			knownBug = "violation D15 .*KAFKA-18106.*"
		}
		const pointer = "order of starts matters.* prints for the data directories of all nodes"
		return steps(
			cluster.format, one.Start, two.Start, up(three), o.awaitBrokers,

			// Each of the nodes 1 and 2 has records that the other lacks.
			o.topic("left", "1:2"), o.writes("left"), o.allInSync, do(one.Stop), o.writes("left"), do(two.Stop), up(one),
			o.topic("right", "1:2", "--config", allowsUnclean), o.writes("right"), do(one.Stop), do(three.Kill), o.allowUncleanInFiles,
			o.followsDisks("No order of starts is known to be safe"), o.findsInCopy, o.readsBack,

			// Nobody fences node 3, which alone has the last record.
			o.topic("all", "1:2:3", "--config", allowsUnclean), o.topic("not3", "1:2", "--config", allowsUnclean), o.writes("all", "not3"),
			stopInTurn, o.awaitResignation, do(three.Kill), o.prints(pointer, o.ofAll("server.log")...),
			o.followsDisks("Bring broker 3 back.*Broker 2 must not start first"), o.readsBack,

			// Node 3 goes on without a quorum.
			stopInTurn, o.awaitResignation, o.prints("presumed voters.*"+pointer, "kraft://"+three.address()),
			o.prints("not3-0.* offline.*This user sees 4 partitions.*"+pointer, "kraft://"+three.forClients),
			o.followsDisks(knownBug+"Broker 1 must not start first"), o.readsBack,
		)
	})
}

func (o *blackout) awaitBrokers() (err error) {
	for _, n := range o.Controllers {
		err = errors.Join(err, n.AwaitLog(0, "Kafka Server started"))
	}
	return err
}

// awaitResignation waits until node 3 knows that it has no leader.
func (o *blackout) awaitResignation() error {
	return Await("a quorum that is down", func() bool { return o.standingAt(o.brokers[3]).Health == "down" })
}

func (o *blackout) allowUncleanInFiles() (err error) {
	for _, n := range o.Controllers {
		n.settings["unclean.leader.election.enable"] = "true"
		err = errors.Join(err, n.configure())
	}
	return err
}

func (o *blackout) ofAll(name string) (paths []string) {
	for _, n := range o.Controllers {
		paths = append(paths, n.file(name))
	}
	return paths
}

// prints returns a step that checks some inputs, and keeps the report.
func (o *blackout) prints(pattern string, inputs ...string) func() error {
	return func() error {
		out, _ := exec.Command(o.checker.binary, append([]string{"check"}, inputs...)...).CombinedOutput() // the text says how it went
		appendTo(o.file("reports.txt"), string(out))
		o.report = strings.Join(strings.Fields(string(out)), " ")
		if !says(o.report, pattern) || says(o.report, "Writes resume") {
			return fmt.Errorf("%w: want /%s/ and no other order, got\n%s", errNotRead, pattern, out)
		}
		// Kafka 3 lets the node that nobody has fenced register again while it leads. No other rule may be broken.
		for _, violation := range regexp.MustCompile(`(?m)^violation \w+ .*`).FindAllString(string(out), -1) {
			if !o.release.reload4j() || !says(violation, "D15 .* broker 3 registers after a restart.* KAFKA-18106") {
				return fmt.Errorf("%w: %s", errNotRead, violation)
			}
		}
		return nil
	}
}

// actionAtRest is [action] with what only the plan for disks has.
var actionAtRest = regexp.MustCompile(action.String() + `|copy the (?:data of|directories of ([^.]*) on) brokers ([\d, and]*)` +
	`|start the controllers|until they have a leader|broker.session.timeout.ms has passed|start any other broker`)

func (o *blackout) followsDisks(pattern string) func() error {
	return func() error {
		if err := steps(o.prints(pattern, o.ofAll("data")...), func() error { return os.RemoveAll(o.file("copy")) }); err != nil {
			return err
		}
		plan := strings.Join(o.standingOf(o.ofAll("data")...).Partitions.Steps, "\n") // these have their commands in backquotes
		for _, match := range actionAtRest.FindAllStringSubmatch(plan, -1) {
			if err := o.take(match); err != nil {
				return fmt.Errorf("%s: %w", match[0], err)
			}
		}
		return nil
	}
}

func (o *blackout) take(match []string) (err error) {
	switch broker, tool, partitions, holders := match[1], match[4], match[6], match[7]; {
	case broker != "":
		id, _ := strconv.Atoi(broker)
		return o.brokers[id].restoreBrokerRole()
	case tool != "":
		return o.carryOut(match)
	case holders != "":
		return o.copies(partitions, holders)
	}
	switch match[0] {
	case "start the controllers":
		return o.startsControllers()
	case "until they have a leader":
		_, err = o.Leader(nil)
	case "broker.session.timeout.ms has passed":
		time.Sleep(6 * time.Second) // its value here
	case "start any other broker":
		for _, n := range o.Controllers {
			err = errors.Join(err, n.restoreBrokerRole())
		}
	}
	return err
}

func (o *blackout) startsControllers() (err error) {
	for _, n := range o.Controllers {
		if n.Running() {
			continue
		}
		if strings.Contains(o.report, "process.roles=controller") {
			err = errors.Join(err, n.dropBrokerRole())
		}
		err = errors.Join(err, n.Start())
	}
	return err
}

// copies copies the named partitions of the named brokers, or all their partitions.
func (o *blackout) copies(partitions, brokers string) (err error) {
	for id, n := range o.brokers {
		for topic := range o.acknowledged {
			from := n.file("data/" + topic + "-0")
			isNamed := strings.Contains(brokers, strconv.Itoa(id)) && (partitions == "" || strings.Contains(partitions, topic+"-0"))
			if isNamed && size(from) > 0 {
				err = errors.Join(err, os.CopyFS(o.file(fmt.Sprintf("copy/%s/%d", topic, id)), os.DirFS(from)))
			}
		}
	}
	return err
}

func (o *blackout) findsInCopy() error {
	for topic, values := range o.acknowledged {
		var copied []byte
		segments, _ := filepath.Glob(o.file("copy/" + topic + "/*/*.log"))
		for _, segment := range segments {
			content, _ := os.ReadFile(segment) // its records are then missed
			copied = append(copied, content...)
		}
		for _, value := range values {
			if !bytes.Contains(copied, []byte(value+"\x00")) { // the number of headers follows
				return fmt.Errorf("%w: the copy of %s lacks %s:\n%s", errNotRead, topic, value, o.report)
			}
		}
	}
	return nil
}

// dropBrokerRole changes server.properties as the plan says, and keeps the old settings in memory.
func (n *Node) dropBrokerRole() error {
	changed := *n
	changed.settings = maps.Clone(n.settings)
	changed.settings["process.roles"], changed.settings["listeners"] = "controller", "CONTROLLER://"+n.address()
	return changed.configure()
}

// restoreBrokerRole restarts a combined node that runs as a controller only, and waits until its broker is unfenced.
func (n *Node) restoreBrokerRole() error {
	properties, err := os.ReadFile(n.file("server.properties"))
	if err != nil || n.forClients == "" || bytes.Contains(properties, []byte(n.forClients)) {
		return err
	}
	return steps(do(n.Stop), n.configure, up(n))
}

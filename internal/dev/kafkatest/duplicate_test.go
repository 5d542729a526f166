package kafkatest

import (
	"fmt"
	"regexp"
	"testing"
	"time"
)

// This file plays the fault that internal/dev/bugs.md describes under "A refused broker of Kafka takes partitions offline".

// duplicateID starts a second, freshly formatted broker with the node.id of broker 2. The controller refuses it, and should change nothing.
func duplicateID(t *testing.T, r Release, c *checker) {
	c.playBrokers(t, r, func(folder string) error {
		return PlayPair(r, folder, Options{Static: r.reload4j()}, func(p *Pair) error {
			o := &outage{Pair: p, checker: c}
			twin := p.newNode(2)
			twin.Folder = p.file("twin")
			defer twin.Kill()
			p.configure(twin)
			twin.settings["initial.broker.registration.timeout.ms"] = "30000"
			return steps(
				o.topic("single", "2,2,2"), o.topic("double", "2:3,3:2"), o.takesWrites("single"), o.takesWrites("double"),
				func() error { return p.Format(twin, true) }, twin.Start,
				func() error { return twin.AwaitLog(0, "DUPLICATE_BROKER_REGISTRATION") },
				func() error { return Await("the second broker to give up", func() bool { return !twin.Running() }) },
				o.expectsDamage, o.repairs, o.takesWrites("single"), o.takesWrites("double"),
			)
		})
	})
}

// expectsDamage demands that the controller has recorded the directory of the refused broker, and that the reports name cause and effect.
func (o *outage) expectsDamage() error {
	time.Sleep(5 * time.Second) // broker 2 takes its replicas back
	controller, twin := o.Controllers[0], &Node{Folder: o.file("twin")}
	directory, err := twin.DirectoryID()
	if err != nil {
		return err
	}
	dump, err := o.commands.Run(o.release.dumpTool(), "--cluster-metadata-decoder", "--files", controller.Metadata()+"/00000000000000000000.log")
	if err != nil {
		return err
	}
	if !regexp.MustCompile(`PARTITION_CHANGE_RECORD.*` + regexp.QuoteMeta(directory)).MatchString(dump) {
		return fmt.Errorf("no partition was assigned to the directory %s of the refused broker", directory)
	}
	o.report = o.checker.line("kraft://" + controller.address() + "?keep=" + o.file("kept"))
	appendTo(o.file("reports.txt"), o.report+"\n")
	if hasElr := !o.release.reload4j(); hasElr && !says(o.report, "violation D09 .*node.id") {
		return fmt.Errorf("%w: want D09 with its cause in %s", errNotRead, o.report)
	}
	for _, log := range []string{twin.file("server.log"), controller.file("controller.log")} {
		if report := o.checker.line(log); !says(report, "with the same node.id is registered") {
			return fmt.Errorf("%w: want the duplicate node.id in %s", errNotRead, report)
		}
	}
	return nil
}

// repairs removes the cause that the report names: a clean election, or a restart of the broker whose replicas are in the other's directory.
func (o *outage) repairs() error {
	if says(o.report, "a log directory of broker 2 has failed") {
		return steps(do(o.Two.Stop), up(o.Two))
	}
	for _, name := range regexp.MustCompile(`(single|double)-(\d)`).FindAllStringSubmatch(offlineIn.FindString(o.report), -1) {
		if err := o.tool("org.apache.kafka.tools.LeaderElectionCommand",
			"--bootstrap-server", o.Three.address(), "--election-type", "preferred", "--topic", name[1], "--partition", name[2])(); err != nil {
			return err
		}
	}
	return nil
}

var offlineIn = regexp.MustCompile(`Partitions? [^.]* been offline since[^.]*\. Kafka has elected no leader`)

package kafkatest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/segmentio/kafka-go"
)

// An outage is a pair whose partitions go offline in each way, and come back.
type outage struct {
	*Pair
	checker *checker
	report  string // the last one about the quorum's address, on one line
}

// offline plays that, with a snapshot every three seconds. At each stage the address must tell what the leader's disk does.
func offline(t *testing.T, r Release, c *checker) {
	options := Options{Static: r.reload4j(), Settings: map[string]string{"metadata.log.max.snapshot.interval.ms": "3000"}}
	c.playBrokers(t, r, func(folder string) error {
		return PlayPair(r, folder, options, func(p *Pair) error {
			o := &outage{Pair: p, checker: c}
			return steps(o.failDirectory, o.shutDown, o.crash)
		})
	})
}

// failDirectory gives broker 2 a second log directory, and takes that away while the broker runs.
func (o *outage) failDirectory() error {
	second, aside := o.Two.file("second"), o.Two.file("aside")
	o.Two.Stop()
	o.Two.settings["log.dirs"] += "," + second
	const cause = `disk-0 has been offline since .* on broker 2, whose log directory failed at offset \d+`
	return steps(
		o.Two.configure,
		o.tool("kafka.tools.StorageTool", "format", "--ignore-formatted", "--cluster-id", o.ID, "--config", o.Two.file("server.properties")),
		up(o.Two),
		o.topic("first", "2"), o.takesWrites("first"), o.topic("disk", "2"), o.takesWrites("disk"), // the emptier directory gets the second
		func() error { return Await("the assignment of disk-0", o.isAssigned) },
		func() error { return errors.Join(os.Rename(second, aside), os.WriteFile(second, nil, 0o644)) },
		o.expect(cause),
		do(o.Two.Stop),
		func() error { return errors.Join(os.Remove(second), os.Rename(aside, second)) },
		up(o.Two), o.takesWrites("disk"),
	)
}

// isAssigned reports whether the controller has been told in which directory the second topic is.
func (o *outage) isAssigned() bool {
	segment := filepath.Join(o.Controllers[0].Metadata(), "00000000000000000000.log")
	dump, _ := o.commands.Run(o.release.dumpTool(), "--cluster-metadata-decoder", "--files", segment)
	return len(regexp.MustCompile(`PARTITION_CHANGE_RECORD.*"directories"`).FindAllString(dump, -1)) >= 2
}

// shutDown stops the broker of two topics. With ELR, the minimum ISR of one is changed meanwhile, so that it stays offline.
func (o *outage) shutDown() error {
	err := steps(
		o.topic("single", "3"), o.topic("cleared", "3"), o.takesWrites("single"), do(o.Three.Stop),
		o.expect(`cleared-0 and single-0 have been offline since .* on broker 3, which shut down at offset \d+`),
	)
	if err != nil {
		return err
	}
	if o.release.reload4j() { // Kafka 3 has no ELR
		return steps(up(o.Three), o.takesWrites("single"))
	}
	return steps(
		o.tool("org.apache.kafka.tools.ConfigCommand", "--bootstrap-server", o.Two.address(), "--alter", "--topic", "cleared", "--add-config", "min.insync.replicas=2"),
		up(o.Three), o.takesWrites("single"),
		o.expect(`cleared-0 has been offline since .*\(ELR\) were cleared at offset \d+.*elects no leader by itself`),
		o.tool("org.apache.kafka.tools.LeaderElectionCommand", "--bootstrap-server", o.Two.address(), "--election-type", "unclean", "--topic", "cleared", "--partition", "0"),
		o.takesWrites("cleared"),
	)
}

// crash kills broker 3 while it has the only copy of a record, and lets broker 2 take that partition over.
func (o *outage) crash() error {
	return steps(
		o.topic("loose", "3:2", "--config", "unclean.leader.election.enable=true"), do(o.Two.Stop), o.takesWrites("loose"),
		do(o.Three.Kill), up(o.Two),
		o.expect(`single-0 have been offline since .* on broker 3, which was fenced at offset \d+.*only the disks can tell`),
		o.expect(`loose-0 had an unclean election: broker 2 became leader`),
		up(o.Three), o.takesWrites("single"), o.takesWrites("cleared"),
	)
}

func (o *outage) tool(class string, args ...string) func() error {
	return func() error {
		_, err := o.commands.Run(class, args...)
		return err
	}
}

func (o *outage) topic(name, replicas string, more ...string) func() error {
	return func() error {
		return o.topicCommand(append([]string{"--create", "--if-not-exists", "--topic", name, "--replica-assignment", replicas}, more...)...)
	}
}

// takesWrites waits until partition 0 of a topic has acknowledged a record.
func (o *outage) takesWrites(topic string) func() error {
	return func() error {
		broker := o.Two
		if !broker.Running() {
			broker = o.Three
		}
		return ask(broker, "a write to "+topic, func(c *kafka.Client) bool {
			records := kafka.NewRecordReader(kafka.Record{Value: kafka.NewBytes([]byte("x"))})
			answer, err := c.Produce(context.Background(), &kafka.ProduceRequest{Topic: topic, RequiredAcks: kafka.RequireAll, Records: records})
			return err == nil && answer.Error == nil
		})
	}
}

// told matches what an address and a disk must both say.
var told = regexp.MustCompile(`violation [A-Z]\d+|\S+ had an unclean election: [^.]*|\S+ ha(s|ve) been offline since [^)]*\)\. [^.]*? offset \d+`)

// expect waits until a snapshot hides what has just happened. Then the address must still show it, as the disk does.
func (o *outage) expect(pattern string) func() error {
	controller := o.Controllers[0]
	snapshots := func() int {
		files, _ := filepath.Glob(controller.Metadata() + "/*.checkpoint")
		return len(files)
	}
	return func() error {
		var disk string
		shown := func() bool { disk = o.checker.line(controller.Metadata()); return says(disk, "(?i)"+pattern) }
		if err := Await("/"+pattern+"/", shown); err != nil {
			return fmt.Errorf("%w: %w in %s", errNotRead, err, disk)
		}
		before := snapshots()
		if err := Await("a snapshot", func() bool { return snapshots() > before }); err != nil {
			return err
		}
		o.report, disk = o.checker.line("kraft://"+controller.address()), o.checker.line(controller.Metadata())
		appendTo(o.file("reports.txt"), o.report+"\n")
		findings := func(report string) []string { return slices.Sorted(slices.Values(told.FindAllString(report, -1))) }
		if !says(o.report, "(?i)conforms: .*"+pattern) || !slices.Equal(findings(o.report), findings(disk)) {
			return fmt.Errorf("%w: want /%s/ from both, got\n%s\n%s", errNotRead, pattern, o.report, disk)
		}
		return nil
	}
}

// line returns the report about an input, with single spaces in place of its layout.
func (c *checker) line(input string) string {
	out, _ := exec.Command(c.binary, "check", input).CombinedOutput() // the caller reads the verdict
	return strings.Join(strings.Fields(string(out)), " ")
}

// retained lets a controller delete the beginning of its log. The address must show the rest, also after a restart.
func retained(t *testing.T, r Release, c *checker) {
	cluster, err := newStandalone(r, t.TempDir())
	must(t, err)
	defer cluster.Close()
	n := cluster.Broker
	n.settings["metadata.log.max.snapshot.interval.ms"], n.settings["metadata.log.segment.ms"] = "3000", "10000"
	n.settings["metadata.max.retention.ms"] = "30000"
	first := func(pattern string) string {
		files, _ := filepath.Glob(filepath.Join(n.Metadata(), pattern))
		return strings.TrimLeft(filepath.Base(slices.Min(files))[:20], "0")
	}
	expectStart := func(pattern string) {
		kept := t.TempDir()
		report, want := c.line("kraft://"+n.address()+"?keep="+kept), first(pattern)
		segments, _ := filepath.Glob(kept + "/__cluster_metadata-0/*0" + want + ".log")
		if len(segments) != 1 || !says(report, `conforms: .*not checked.*offsets 0 to \d+ of the metadata log`) {
			t.Errorf("want a copy from offset %s on, got %s", want, report)
		}
	}
	must(t, steps(n.configure, up(n)))
	must(t, Await("the cleaner", func() bool { return first("*.log") != "" }))
	expectStart("*.checkpoint")
	n.settings["metadata.max.retention.ms"] = "-1"
	must(t, steps(do(n.Stop), n.configure, up(n)))
	expectStart("*.log")
	c.holdClusterToDisks(t, cluster)
}

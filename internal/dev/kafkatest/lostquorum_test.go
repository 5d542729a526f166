package kafkatest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A blackout is three combined nodes (1, 2 and 3) with safe settings that all stop, and an operator who follows the report and the manual.
type blackout struct{ trio }

// blackoutTopics each have one partition, with a replica on every node.
var blackoutTopics = []string{"a", "b", "c"}

// powerCut kills all nodes at once. Each loses the tail of another partition, as if that had not been flushed.
func powerCut(t *testing.T, r Release, c *checker) {
	playBlackout(t, r, c, func(o *blackout) error {
		flushed := map[string]int64{}
		for k, topic := range blackoutTopics {
			segment := segmentIn(o.Controllers[k].file("data"), topic)
			flushed[segment] = size(segment)
		}
		err := steps(o.writesAll, o.allInSync)
		for _, n := range o.Controllers {
			n.Kill()
		}
		for segment, length := range flushed {
			err = errors.Join(err, os.Truncate(segment, length))
		}
		return err
	})
}

// lostQuorum stops node 1. The others take more records and crash, and the disk of node 3 is gone.
func lostQuorum(t *testing.T, r Release, c *checker) {
	playBlackout(t, r, c, func(o *blackout) error {
		const pointer = "(?i)only the disks can tell.* copy the data directories of all nodes"
		three := o.brokers[3]
		return steps(
			do(o.brokers[1].Stop), o.writesAll, do(o.brokers[2].Kill), o.awaitResignation,
			o.prints("presumed voters.*"+pointer, "kraft://"+three.address()),
			o.prints("This user sees 3 partitions.*"+pointer, "kraft://"+three.forClients),
			do(three.Kill), three.Wipe, o.prints(pointer, o.ofAll("server.log")...),
		)
	})
}

func playBlackout(t *testing.T, r Release, c *checker, happens func(*blackout) error) {
	c.playBrokers(t, r, func(folder string) error {
		cluster, err := newCombined(r, folder, combinedState{static: r.reload4j()})
		if err != nil {
			return err
		}
		defer cluster.Close()
		o := &blackout{trio{outage: outage{Pair: &Pair{Cluster: cluster.Cluster}, checker: c}, brokers: map[int]*Node{}, acknowledged: map[string][]string{}}}
		for _, n := range cluster.Controllers {
			o.brokers[n.ID] = n
		}
		all := []func() error{cluster.format, up(cluster.Controllers...)}
		for _, topic := range blackoutTopics {
			all = append(all, o.topic(topic, "1:2:3", "--config", "min.insync.replicas=2"))
		}
		return steps(append(all, o.writesAll, o.allInSync, func() error { return happens(o) }, o.comparesTable, o.rescues)...)
	})
}

func segmentIn(directory, topic string) string {
	return filepath.Join(directory, topic+"-0", "00000000000000000000.log")
}

func (o *blackout) writesAll() error {
	once := o.writes(blackoutTopics...)
	return steps(once, once, once)
}

// awaitResignation waits until node 3 knows that it has no leader. If it has led, it still lists the voters for a few seconds.
func (o *blackout) awaitResignation() error {
	return Await("a quorum that is down", func() bool {
		return says(o.checker.line("kraft://"+o.brokers[3].address()), "is down.* presumed voters")
	})
}

// ofAll returns a file or a folder of each node that has it.
func (o *blackout) ofAll(name string) []string {
	paths, _ := filepath.Glob(o.file("node?/" + name)) // the pattern is valid
	return paths
}

// prints returns a step that checks some inputs, and keeps the report.
func (o *blackout) prints(pattern string, inputs ...string) func() error {
	return func() error {
		out, _ := exec.Command(o.checker.binary, append([]string{"check"}, inputs...)...).CombinedOutput() // the text says how it went
		appendTo(o.file("reports.txt"), string(out))
		o.report = strings.Join(strings.Fields(string(out)), " ")
		if !says(o.report, pattern) || says(o.report, `Writes resume|any order|(?i:bring|start) broker|violation [A-Z]\d`) {
			return fmt.Errorf("%w: want /%s/, and neither an order nor a violation, got\n%s", errNotRead, pattern, out)
		}
		return nil
	}
}

var lastBatch = regexp.MustCompile(`(?s).*lastOffset: (\d+) .*?partitionLeaderEpoch: (\d+)`)

// comparesTable demands that the table has every replica, as kafka-dump-log shows it.
func (o *blackout) comparesTable() error {
	lines := 0
	for _, row := range o.standingOf(o.ofAll("data")...).PartitionsInDoubt {
		for _, p := range row.Partitions {
			for _, r := range row.Replicas {
				lines++
				if err := o.comparesReplica(p.Topic, r); err != nil {
					return err
				}
			}
		}
	}
	if want := len(blackoutTopics) * len(o.brokers); lines != want {
		return fmt.Errorf("%w: the table has %d of %d replicas", errNotRead, lines, want)
	}
	return nil
}

func (o *blackout) comparesReplica(topic string, r replica) error {
	got, want := "unknown", "unknown"
	if r.EndOffset != nil {
		got = fmt.Sprint(*r.EndOffset-1, "@", r.LastEpoch)
	}
	if segment := segmentIn(o.brokers[r.Broker].file("data"), topic); size(segment) > 0 {
		dump, err := o.commands.Run(o.release.dumpTool(), "--files", segment)
		if err != nil {
			return err
		}
		want = strings.Join(lastBatch.FindStringSubmatch(dump)[1:], "@")
	}
	if got != want {
		return fmt.Errorf("%w: the last record of %s on broker %d is %s, and the table says %s", errNotRead, topic, r.Broker, want, got)
	}
	return nil
}

// rescues copies what the warning names, and reads the replica that holds the most.
func (o *blackout) rescues() error {
	const warning = `(?i)a start may truncate records: .* First copy every directory of a-0, b-0 and c-0 from (.*?)\. `
	if err := o.prints(warning, o.ofAll("data")...)(); err != nil {
		return err
	}
	copies := map[string]string{}
	for k, from := range regexp.MustCompile(`, | and `).Split(regexp.MustCompile(warning).FindStringSubmatch(o.report)[1], -1) {
		copies[from] = o.file(fmt.Sprint("copy/", k))
		for _, topic := range blackoutTopics {
			if err := os.CopyFS(filepath.Join(copies[from], topic+"-0"), os.DirFS(filepath.Join(from, topic+"-0"))); err != nil {
				return err
			}
		}
	}
	best := map[string]string{}
	for _, row := range o.standingOf(o.ofAll("data")...).PartitionsInDoubt {
		for _, r := range row.Replicas {
			for _, p := range row.Partitions {
				if r.Holds == "most" {
					best[p.Topic] = copies[r.Directory]
				}
			}
		}
	}
	var err error
	for _, topic := range blackoutTopics {
		err = errors.Join(err, o.findsIn(best[topic], topic))
	}
	return err
}

func (o *blackout) findsIn(directory, topic string) error {
	dump, err := o.commands.Run(o.release.dumpTool(), "--print-data-log", "--files", segmentIn(directory, topic))
	for _, value := range o.acknowledged[topic] {
		if !strings.Contains(dump, "payload: "+value+"\n") {
			return errors.Join(err, fmt.Errorf("%w: the copy of %s lacks %s:\n%s", errNotRead, topic, value, o.report))
		}
	}
	return err
}

package kafkatest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// healthAndWrites compares the health at a broker and at the controller with real writes under acks=all. The minimum ISR of the topic
// "strict" is only in server.properties. A process that follows broker 4 must announce each change.
func healthAndWrites(t *testing.T, r Release, c *checker) {
	playTrio(t, r, c, map[string]string{"min.insync.replicas": "2", "replica.lag.time.max.ms": "10000"}, func(o *trio) error {
		four, second := o.brokers[4], o.Three.file("second")
		output, err := os.Create(o.file("followed.txt"))
		if err != nil {
			return err
		}
		defer output.Close()
		follower := exec.Command(c.binary, "check", "--follow", "kraft://"+four.address())
		follower.Stdout, follower.Stderr = output, output
		defer func() {
			if follower.Process != nil {
				_ = follower.Process.Kill()
				_ = follower.Wait() // it was killed
			}
		}()
		o.Three.Stop()
		o.Three.settings["log.dirs"] += "," + second
		return steps(
			o.Three.configure,
			o.tool("kafka.tools.StorageTool", "format", "--ignore-formatted", "--cluster-id", o.ID, "--config", o.Three.file("server.properties")),
			up(o.Three),
			o.topic("strict", "2:3"), o.writes("strict"), o.topic("loose", "2:3", "--config", "min.insync.replicas=1"), o.writes("loose"),

			o.stops(4, false), o.reassigns("loose", []int32{2, 3, 4}), o.stands(o.Two, "works", counts{Total: 2}, 0),
			o.reassigns("loose", nil), up(four), follower.Start, o.announces("The cluster works"),

			o.stops(3, true), o.stands(four, "degraded", counts{Total: 2, UnderReplicated: 2}, 1), o.announces("2 of 2 partitions are under-replicated"),
			o.stops(2, false), o.stands(four, "down", counts{Total: 2, Offline: 2}, 2), o.announces("The cluster is down"),
			o.announces("the disks can tell"), up(o.Two), up(o.Three), o.stands(four, "works", counts{Total: 2}, 0), o.announces("The cluster works"),

			o.failsDirectory(second), o.announces("has a failed log directory"),
			o.stops(3, false),
			func() error { return errors.Join(os.Remove(second), os.Rename(o.Three.file("aside"), second)) },
			up(o.Three), o.stands(four, "works", counts{Total: 2}, 0), o.readsBack,
		)
	})
}

// failsDirectory returns a step that takes a log directory of broker 3 away. It has one of the two topics, and only "strict" needs it.
func (o *trio) failsDirectory(path string) func() error {
	return func() error {
		needed, _ := filepath.Glob(path + "/strict-0")
		aside := o.Three.file("aside")
		return steps(
			func() error { return errors.Join(os.Rename(path, aside), os.WriteFile(path, nil, 0o644)) },
			o.stands(o.brokers[4], "degraded", counts{Total: 2, UnderReplicated: 1, BrokersWithOfflineLogDirectory: 1}, len(needed)),
		)
	}
}

// reassigns returns a step that begins a reassignment, or cancels it if replicas is nil. Kafka's tool would refuse a stopped broker.
func (o *trio) reassigns(topic string, replicas []int32) func() error {
	return func() error {
		r := kmsg.NewPtrAlterPartitionAssignmentsRequest()
		r.Topics = []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: topic, Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: replicas}}}}
		answer, err := o.request(r)
		if err != nil {
			return err
		}
		return kerr.ErrorForCode(answer.(*kmsg.AlterPartitionAssignmentsResponse).Topics[0].Partitions[0].ErrorCode)
	}
}

// writeTime is how long a write may take, with its retries. After a follower's directory has failed, the leader still waits for that
// follower, although it has left the ISR. It acknowledges nothing until a write comes after replica.lag.time.max.ms.
const writeTime = 20 * time.Second

// stands returns a step that waits for some counts. Then both addresses must give the health, and that many topics must refuse a write.
func (o *trio) stands(broker *Node, health string, want counts, refusing int) func() error {
	return func() error {
		if err := o.reaches(fmt.Sprintf("%+v", want), func(c counts) bool { return c == want })(); err != nil {
			return err
		}
		refused := 0
		for _, topic := range []string{"strict", "loose"} {
			if !o.write(topic, writeTime) {
				refused++
			}
		}
		atBroker, atController := o.standingAt(broker), o.standingAt(o.Controllers[0])
		appendTo(o.file("reports.txt"), o.checker.line("kraft://"+broker.address())+"\n")
		isRight := func(s standing) bool { return s.Health == health && s.Partitions.counts == want }
		switch {
		case refused != refusing:
			return fmt.Errorf("%d topics refuse a write, and %d should", refused, refusing)
		case !isRight(atBroker), !isRight(atController), atBroker.Partitions.Offline+atBroker.Partitions.UnderMinIsr != refused:
			return fmt.Errorf("%w: want %s with %+v and %d refusals, got %+v at the broker and %+v at the controller", errNotRead, health, want, refused, atBroker, atController)
		}
		return nil
	}
}

// announces returns a step that waits until the last health that the follower has printed has some text.
func (o *trio) announces(text string) func() error {
	return func() error {
		var said string
		err := Await(text, func() bool {
			all, _ := os.ReadFile(o.file("followed.txt")) // the file exists
			said = strings.Join(strings.Fields(string(all)), " ")
			return strings.Contains(said[max(0, strings.LastIndex(said, "The cluster ")):], text)
		})
		if err != nil {
			return fmt.Errorf("%w: %w in %s", errNotRead, err, said)
		}
		return nil
	}
}

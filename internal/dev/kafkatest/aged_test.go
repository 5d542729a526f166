package kafkatest

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// ageFast makes a day pass in seconds: producers expire, segments roll, and retention and the log cleaner never rest.
var ageFast = map[string]string{
	"producer.id.expiration.ms":                "3000",
	"producer.id.expiration.check.interval.ms": "1000",
	"log.roll.ms":                              "2000",
	"log.retention.check.interval.ms":          "1000",
	"log.initial.task.delay.ms":                "1000",
	"log.segment.delete.delay.ms":              "500",
	"log.cleaner.enable":                       "true",
	"log.cleaner.backoff.ms":                   "500",
	"log.cleaner.dedupe.buffer.size":           "4000000",
	"log.cleaner.min.cleanable.ratio":          "0.01",
	"log.cleaner.delete.retention.ms":          "1000",
}

// aged ages a cluster under load, and checks a copy of its disks after each change. Then it tears a transaction in a
// partition that has moved.
func aged(t *testing.T, r Release, c *checker) {
	folder := c.playBrokers(t, r, func(folder string) error { return PlayPair(r, folder, Options{Settings: ageFast}, (*Pair).age) })
	ages, _ := filepath.Glob(filepath.Join(folder, "age-*"))
	for _, age := range append(ages, folder) {
		c.healthy(t, age, "node?/data").verified(t, "R01 E05")
	}
	t.Logf("the disks were checked %d times", len(ages)+1)
	if cleaned, _ := os.ReadFile(filepath.Join(folder, "node3/data/cleaner-offset-checkpoint")); !strings.Contains(string(cleaned), "prices") {
		t.Errorf("the log cleaner has not worked: %q", cleaned)
	}
	if size(filepath.Join(folder, "node3/data/idem-0/00000000000000000000.log")) > 0 {
		t.Error("retention has deleted nothing")
	}

	torn := t.TempDir()
	if err := os.CopyFS(torn, os.DirFS(folder)); err != nil {
		t.Fatal(err)
	}
	abortLastCommit(t, filepath.Join(torn, "node3/data/txn-0"))
	out, _ := exec.Command(c.binary, "check", torn+"/node1/data", torn+"/node2/data", torn+"/node3/data").CombinedOutput()
	if !slices.Contains(violated(out), "X01") {
		t.Errorf("want X01, got\n%s", out)
	}
}

// age changes settings and moves partitions while the clients of Workload.java run.
func (p *Pair) age() error {
	input, stop, err := os.Pipe()
	if err != nil {
		return err
	}
	defer input.Close()
	defer stop.Close()
	all := []func() error{
		p.create("acks1", 1), p.create("acksall", 1), p.create("idem", 1), p.create("txn", 2), p.create("prices", 1),
		func() error {
			_, err := p.client("commands.log", input, "Workload", p.Brokers(), p.Folder, "classic")
			return err
		},
	}
	for i, change := range []func() error{
		p.alter("--topic", "idem", "--add-config", "retention.ms=3000"),
		p.move("txn", 2), p.move("prices", 2),
		// The other topics have records without keys, so they must not follow the default.
		func() error {
			var all []func() error
			for _, topic := range []string{"acks1", "acksall", "idem", "txn"} {
				all = append(all, p.alter("--topic", topic, "--add-config", "cleanup.policy=delete"))
			}
			return steps(append(all, p.alter("--broker-defaults", "--add-config", "log.cleanup.policy=compact"))...)
		},
		p.move("txn", 3), p.move("prices", 3),
		p.alter("--broker-defaults", "--delete-config", "log.cleanup.policy"),
	} {
		all = append(all, change, p.prices(), p.progress(8, "idem", "t-1", "t-2"), p.keepDisks(fmt.Sprint("age-", i)))
	}
	return steps(append(all, do(func() { p.clients[0].end(syscall.SIGKILL) }))...)
}

// alter runs kafka-configs.
func (p *Pair) alter(args ...string) func() error {
	return func() error {
		_, err := p.commands.Run(configCommand, append(args, "--alter", "--bootstrap-server", p.Brokers())...)
		return err
	}
}

// move leaves partition 0 of a topic on one broker alone, and waits until that leads it.
func (p *Pair) move(topic string, broker int) func() error {
	return func() error {
		plan := fmt.Sprintf(`{"version":1,"partitions":[{"topic":%q,"partition":0,"replicas":[%d]}]}`, topic, broker)
		if err := os.WriteFile(p.file("move.json"), []byte(plan), 0o644); err != nil {
			return err
		}
		tool := func(action string) (string, error) {
			return p.commands.Run("org.apache.kafka.tools.reassign.ReassignPartitionsCommand", action,
				"--reassignment-json-file", p.file("move.json"), "--bootstrap-server", p.Brokers())
		}
		if _, err := tool("--execute"); err != nil {
			return err
		}
		return Await("the move of "+topic, func() bool {
			out, _ := tool("--verify")
			return strings.Contains(out, "is completed")
		})
	}
}

// prices has a new producer write the same few keys again, and then fall silent until it expires.
func (p *Pair) prices() func() error {
	return func() error {
		_, err := p.commands.Run("org.apache.kafka.tools.VerifiableProducer", "--bootstrap-server", p.Brokers(), "--topic", "prices",
			"--repeating-keys", "3", "--max-messages", "12", "--throughput", "10")
		return err
	}
}

// keepDisks copies the disks as a crash of all nodes would leave them.
func (p *Pair) keepDisks(name string) func() error {
	return func() error {
		nodes := []*Node{p.Controllers[0], p.Two, p.Three}
		for _, n := range nodes {
			n.Pause()
			defer n.Resume()
		}
		for _, n := range nodes {
			to := filepath.Join(p.file(name), filepath.Base(n.Folder))
			if err := steps(run("mkdir", "-p", to), run("cp", "-a", n.file("data"), to)); err != nil {
				return err
			}
		}
		return nil
	}
}

// abortLastCommit turns a late COMMIT marker of a partition into an ABORT: the first one of the newest segment but two that
// has any, so that the other partition has its marker too.
func abortLastCommit(t *testing.T, partition string) {
	const markerType = 61 + 8 // after the head of the batch, of its record, and the version of its key
	segments, _ := filepath.Glob(filepath.Join(partition, "*.log"))
	for _, segment := range slices.Backward(segments[:max(1, len(segments)-2)]) {
		file, err := os.ReadFile(segment)
		if err != nil {
			t.Fatal(err)
		}
		for rest := file; len(rest) > markerType; {
			batch := rest[:12+binary.BigEndian.Uint32(rest[8:])]
			rest = rest[len(batch):]
			if control := batch[22]&0x20 != 0; !control || batch[markerType] != 1 {
				continue
			}
			batch[markerType] = 0
			binary.BigEndian.PutUint32(batch[17:], crc32.Checksum(batch[21:], crc32.MakeTable(crc32.Castagnoli)))
			if err := os.WriteFile(segment, file, 0o644); err != nil {
				t.Fatal(err)
			}
			return
		}
	}
	t.Fatalf("%s has no COMMIT marker", partition)
}

// configCommand is the class behind kafka-configs in Kafka 4.4.
const configCommand = "org.apache.kafka.tools.ConfigCommand"

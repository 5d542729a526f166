package kafkatest

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A combinedState is a bad state of three nodes that are each broker and controller.
type combinedState struct {
	name    string
	static  bool
	ownDisk bool              // the metadata log has a disk of its own (metadata.log.dir)
	damage  func(*Node) error // done to node 1
}

var combinedStates = []combinedState{
	{name: "damaged", damage: editLog(flipValue)},
	{name: "damaged-static", static: true, damage: editLog(flipValue)},
	// Only here has the format command work to do, and it must leave the other disk alone.
	{name: "new-metadata-disk", ownDisk: true, damage: emptyDisk},
}

func emptyDisk(n *Node) error {
	return steps(n.Wipe, func() error { return os.Mkdir(n.file("data"), 0o755) })
}

const (
	soleTopic   = "sole" // node 1 has its only replica, so no other node can give back what a step deletes
	soleRecords = 30
)

// combinedSurvivors does what `tracecheck survivors` says to a node that is also a broker, and then reads its topic.
func combinedSurvivors(t *testing.T, r Release, check *checker) {
	for _, s := range combinedStates {
		t.Run(s.name, func(t *testing.T) {
			folder := t.TempDir()
			if *keep != "" {
				folder = filepath.Join(*keep, filepath.Base(t.Name()))
			}
			c, err := newCombined(r, folder, s)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			q := &controllers{Cluster: c.Cluster, writtenBy: map[string]int{}}
			state := badState{disks: [3]string{"current", "current", "current"}, damage: s.damage, due: "current", advice: "restart"}
			err = steps(c.format, q.start(1, 2, 3), q.write(3), c.produce, q.shelve("current"),
				func() error { return q.try(t, state, check) }, c.consume)
			if err != nil {
				t.Fatal(err)
			}
			check.holdClusterToDisks(t, c.Cluster)
		})
	}
}

// combined is a cluster whose three controllers are brokers too.
type combined struct {
	*Cluster
	brokers []string // their addresses
}

func newCombined(r Release, folder string, s combinedState) (*combined, error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	commands, err := NewCommands(r, folder)
	if err != nil {
		return nil, err
	}
	c := &combined{Cluster: &Cluster{Options: Options{RaftLevel: "INFO", Static: s.static}, ID: newID(), Folder: folder, release: r, commands: commands}}
	for id := 1; id <= 3; id++ {
		n := c.newNode(id)
		n.Controller, n.Directory = true, newID()
		c.Controllers = append(c.Controllers, n)
	}
	c.Broker = c.Controllers[0]
	for _, n := range c.Controllers {
		c.configure(n)
		c.brokers = append(c.brokers, n.addBrokerRole())
		if s.ownDisk {
			n.settings["metadata.log.dir"], n.settings["log.dirs"] = n.file("data"), n.file("topics")
		}
	}
	return c, nil
}

func (c *combined) format() error {
	for _, n := range c.Controllers {
		if err := c.Format(n, false); err != nil {
			return err
		}
	}
	return nil
}

// produce creates the topic, and writes its records.
func (c *combined) produce() error {
	if err := c.Broker.AwaitLog(0, "Kafka Server started"); err != nil {
		return err
	}
	err := Await("the topic", func() bool {
		_, err := c.commands.Run("org.apache.kafka.tools.TopicCommand", "--create", "--if-not-exists", "--topic", soleTopic,
			"--replica-assignment", "1", "--config", "flush.messages=1", "--bootstrap-server", c.brokers[0], "--command-config", c.clientConfig())
		return err == nil
	})
	if err != nil {
		return err
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(c.brokers...), kgo.DefaultProduceTopic(soleTopic), kgo.UnknownTopicRetries(-1))
	if err != nil {
		return err
	}
	defer client.Close()
	var records []*kgo.Record
	for i := range soleRecords {
		records = append(records, kgo.StringRecord(writeKey(i)))
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return client.ProduceSync(ctx, records...).FirstErr()
}

// consume reads all records again, in their order.
func (c *combined) consume() error {
	client, err := kgo.NewClient(kgo.SeedBrokers(c.brokers...), kgo.ConsumeTopics(soleTopic))
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for read := 0; read < soleRecords; {
		if ctx.Err() != nil {
			return fmt.Errorf("node 1 serves only %d of its %d records", read, soleRecords)
		}
		for _, record := range client.PollFetches(ctx).Records() {
			if string(record.Value) != writeKey(read) {
				return fmt.Errorf("record %d is %q", read, record.Value)
			}
			read++
		}
	}
	return nil
}

// dropBrokerRole changes server.properties as `tracecheck survivors` says, and keeps the old settings in memory.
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

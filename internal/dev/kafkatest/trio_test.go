package kafkatest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A trio is a controller (1) with three brokers (2, 3 and 4), and the records that they have acknowledged.
type trio struct {
	outage
	brokers      map[int]*Node
	acknowledged map[string][]string // by topic, each of which has one partition
	sent         int
}

func playTrio(t *testing.T, r Release, c *checker, settings map[string]string, happens func(*trio) error) {
	c.playBrokers(t, r, func(folder string) error {
		return PlayPair(r, folder, Options{Static: r.reload4j(), Settings: settings}, func(p *Pair) error {
			four := p.newNode(4)
			defer four.Kill()
			p.configure(four)
			o := &trio{outage: outage{Pair: p, checker: c}, brokers: map[int]*Node{2: p.Two, 3: p.Three, 4: four}, acknowledged: map[string][]string{}}
			return steps(func() error { return p.Format(four, true) }, up(four), func() error { return happens(o) })
		})
	})
}

// runningBrokers returns their addresses.
func (o *trio) runningBrokers() (addresses []string) {
	for _, id := range slices.Sorted(maps.Keys(o.brokers)) {
		if n := o.brokers[id]; n.Running() {
			addresses = append(addresses, cmp.Or(n.forClients, n.address()))
		}
	}
	return addresses
}

func (o *trio) connect(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(options, kgo.SeedBrokers(o.runningBrokers()...), kgo.MetadataMinAge(100*time.Millisecond))...)
}

func (o *trio) request(r kmsg.Request) (kmsg.Response, error) {
	client, err := o.connect()
	if err != nil {
		return nil, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	return client.Request(ctx, r)
}

// write sends one record with acks=all, and reports whether it was acknowledged in time.
func (o *trio) write(topic string, within time.Duration) bool {
	client, err := o.connect(kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProduceRequestTimeout(3*time.Second))
	if err != nil {
		return false
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	o.sent++
	value := fmt.Sprint("record ", o.sent)
	if client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr() != nil {
		return false
	}
	o.acknowledged[topic] = append(o.acknowledged[topic], value)
	return true
}

// writes returns a step that has each topic acknowledge a record.
func (o *trio) writes(topics ...string) func() error {
	return func() error {
		for _, topic := range topics {
			if !o.write(topic, patience) {
				return fmt.Errorf("%s takes no write", topic)
			}
		}
		return nil
	}
}

// readsBack reads each topic up to a new record, and fails if an acknowledged one is missing.
func (o *trio) readsBack() error {
	for topic := range o.acknowledged {
		if err := o.writes(topic)(); err != nil {
			return err
		}
		want := o.acknowledged[topic]
		read, err := o.readUntil(topic, want[len(want)-1])
		if err != nil {
			return err
		}
		if lost := slices.DeleteFunc(slices.Clone(want), func(v string) bool { return slices.Contains(read, v) }); len(lost) > 0 {
			return fmt.Errorf("%w: %s has lost %v", errNotRead, topic, lost)
		}
	}
	return nil
}

func (o *trio) readUntil(topic, last string) (read []string, err error) {
	client, err := o.connect(kgo.ConsumeTopics(topic))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for !slices.Contains(read, last) && ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { read = append(read, string(r.Value)) })
	}
	return read, ctx.Err()
}

// A standing is the health of a report, with its counts and its table.
type standing struct {
	Health     string
	Partitions struct {
		counts
		UnderMinIsr int
	}
	PartitionsInDoubt []struct {
		Partitions []struct{ Topic string }
		Replicas   []replica
	}
}

type replica struct {
	Broker, LastEpoch int
	EndOffset         *int
	Directory, Holds  string
}

type counts struct{ Total, Offline, UnderReplicated, BrokersWithOfflineLogDirectory int }

// standingAt checks the address of a node. The standing is zero if there is no report.
func (o *trio) standingAt(n *Node) standing { return o.standingOf("kraft://" + n.address()) }

func (o *trio) standingOf(inputs ...string) standing {
	out, _ := exec.Command(o.checker.binary, append([]string{"check", "-o", "json"}, inputs...)...).Output() // the health is not in the exit status
	var document struct{ Traces []standing }
	if json.Unmarshal(out, &document) != nil || len(document.Traces) != 1 {
		return standing{}
	}
	return document.Traces[0]
}

// reaches returns a step that waits until the controller's address shows some counts.
func (o *trio) reaches(what string, wanted func(counts) bool) func() error {
	return func() error {
		return Await(what, func() bool {
			time.Sleep(time.Second)
			c := o.standingAt(o.Controllers[0]).Partitions.counts
			return c.Total > 0 && wanted(c)
		})
	}
}

func (o *trio) allInSync() error {
	return o.reaches("all replicas in sync", func(c counts) bool { return c == counts{Total: c.Total} })()
}

// stops returns a step that ends a broker, and waits until the controller has fenced it.
func (o *trio) stops(id int, crashes bool) func() error {
	return func() error {
		fencings := func() int { return o.count("node1/controller.log", fmt.Sprintf("Fencing broker %d ", id)) }
		before := fencings()
		if !crashes {
			o.brokers[id].Stop()
			return nil
		}
		o.brokers[id].Kill()
		return Await("a fenced broker", func() bool { return fencings() > before })
	}
}

package kafkatest

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A rescuer has one server. It first writes a partition, and then comes back as the spare broker of another cluster.
type rescuer struct {
	*Cluster
	ctx       context.Context
	sent      int
	committed []string
	open      string // the record of the open transaction
}

// rescue follows "Get records out of the copy" in docs/kafka.md.
func rescue(t *testing.T, r Release, check *checker) {
	check.playBrokers(t, r, func(folder string) error {
		c, err := newStandalone(r, folder)
		if err != nil {
			return err
		}
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
		defer cancel()
		o, n := &rescuer{Cluster: c, ctx: ctx}, c.Broker
		for _, setting := range []string{"replication.factor", "min.isr", "num.partitions"} {
			n.settings["transaction.state.log."+setting] = "1"
		}
		// Retention would delete the old records at once, unless the manual turns it off.
		n.settings["log.initial.task.delay.ms"], n.settings["log.retention.check.interval.ms"] = "0", "200"
		return steps(
			n.configure, up(n), o.writes, do(n.Kill), o.copies,
			o.becomesSpare, up(n), o.createsTopic, do(n.Stop), o.loads, up(n), o.abortsOpen, o.readsBack,
		)
	})
}

func (o *rescuer) connect(options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(options, kgo.SeedBrokers(o.Broker.forClients), kgo.MetadataMinAge(100*time.Millisecond))...)
}

func wholeRecord(r *kgo.Record) string {
	return fmt.Sprintf("%d %d %q %q %q", r.Offset, r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers)
}

// writes leaves committed records around an aborted and an open transaction. The old ones fill a segment of their own.
func (o *rescuer) writes() error {
	const month = 31 * 24 * time.Hour
	_, err := o.commands.Run("org.apache.kafka.tools.TopicCommand", "--bootstrap-server", o.Broker.forClients,
		"--create", "--topic", "orders", "--config", "retention.ms=-1")
	if err != nil {
		return err
	}
	return steps(o.sends("commit", month), o.sends("abort", month), o.sends("commit", 0), o.sends("open", 0), o.sends("abort", 0), o.sends("commit", 0))
}

// sends returns a step that writes a transaction with one record. All have the same key, and bytes that are no text.
func (o *rescuer) sends(outcome string, age time.Duration) func() error {
	return func() error {
		o.sent++
		client, err := o.connect(kgo.TransactionalID(fmt.Sprint("writer-", o.sent)), kgo.TransactionTimeout(10*time.Minute))
		if err != nil {
			return err
		}
		defer client.Close()
		value := []byte{0, 0xff, '\n', 0xc3, byte(o.sent)}
		record := &kgo.Record{
			Topic: "orders", Key: []byte("key"), Value: value, Headers: []kgo.RecordHeader{{Key: "trace", Value: value}}, Timestamp: time.Now().Add(-age),
		}
		if err := errors.Join(client.BeginTransaction(), client.ProduceSync(o.ctx, record).FirstErr()); err != nil {
			return err
		}
		switch outcome {
		case "open":
			o.open = wholeRecord(record)
			return nil
		case "commit":
			o.committed = append(o.committed, wholeRecord(record))
		}
		if err := client.EndTransaction(o.ctx, outcome == "commit"); err != nil {
			return err
		}
		_, err = o.consume("orders", int(record.Offset)+2, kgo.KeepControlRecords()) // the marker is written after the answer
		return err
	}
}

// consume returns at least the first n records of a topic.
func (o *rescuer) consume(topic string, n int, options ...kgo.Opt) (records []string, err error) {
	client, err := o.connect(append(options, kgo.ConsumeTopics(topic))...)
	if err != nil {
		return nil, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(o.ctx, patience)
	defer cancel()
	for len(records) < n && ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { records = append(records, wholeRecord(r)) })
	}
	return records, ctx.Err()
}

// copies saves the partition with a synthetic leader epoch, since that of a real one is usually far above the spare broker's.
func (o *rescuer) copies() error {
	const lengthAt, epochAt = 8, 12 // in a batch; its checksum covers neither
	folder := filepath.Join(o.Folder, "copy/orders-0")
	err := os.CopyFS(folder, os.DirFS(o.Broker.file("data/orders-0")))
	segments, _ := filepath.Glob(folder + "/*.log")
	for _, path := range segments {
		data := []byte(read(path))
		for batch := data; len(batch) > 0; batch = batch[epochAt+binary.BigEndian.Uint32(batch[lengthAt:]):] {
			binary.BigEndian.PutUint32(batch[epochAt:], 40)
		}
		err = errors.Join(err, os.WriteFile(path, data, 0o644))
	}
	return err
}

func (o *rescuer) becomesSpare() error {
	o.ID, o.Broker.settings["log.dirs"] = newID(), filepath.Join(o.Folder, "spare")
	return o.Format(o.Broker, false)
}

// inManual returns the command that matches a pattern, or "".
func inManual(pattern string) string {
	return regexp.MustCompile(pattern + ".*").FindString(read("../../../docs/kafka.md"))
}

// runs gives a tool the arguments of a command in the manual.
func (o *rescuer) runs(tool, command string) (string, error) {
	_, args, _ := strings.Cut(strings.Replace(command, "spare:9092", o.Broker.forClients, 1), " ")
	return o.commands.Run("org.apache.kafka.tools."+tool, strings.Fields(args)...)
}

func (o *rescuer) createsTopic() error {
	if _, err := o.runs("TopicCommand", inManual("kafka-topics.sh .* rescue")); err != nil {
		return err
	}
	return o.Broker.AwaitLog(0, "Created log for partition rescue-0")
}

func (o *rescuer) loads() error {
	shell := exec.Command("sh", "-c", inManual("find spare/"))
	shell.Dir, shell.Stderr = o.Folder, os.Stderr
	return shell.Run()
}

func (o *rescuer) abortsOpen() error {
	producers, err := o.runs("TransactionsCommand", inManual("kafka-transactions.sh .* describe-producers"))
	start := regexp.MustCompile(`(?m)\s(\d+)\s*$`).FindStringSubmatch(producers)
	if start == nil {
		return errors.Join(err, fmt.Errorf("%w: no open transaction in\n%s", errNotRead, producers))
	}
	_, err = o.runs("TransactionsCommand", strings.Replace(inManual("kafka-transactions.sh .* abort"), "OFFSET", start[1], 1))
	return err
}

func (o *rescuer) readsBack() error {
	got, err := o.consume("rescue", len(o.committed), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if !slices.Equal(got, o.committed) {
		return errors.Join(err, fmt.Errorf("%w: got back %v, and not %v", errNotRead, got, o.committed))
	}
	if got, err = o.consume("rescue", o.sent); !slices.Contains(got, o.open) {
		return errors.Join(err, fmt.Errorf("%w: read_uncommitted gets %v, without %s", errNotRead, got, o.open))
	}
	return nil
}

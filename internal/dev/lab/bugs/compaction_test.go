package bugs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/tracecheck/tracecheck/internal/dev/lab"
)

// eagerBrokers clean their logs at once, and keep their own topics small.
const eagerBrokers = `log.cleaner.backoff.ms=1000
replica.high.watermark.checkpoint.interval.ms=500
auto.leader.rebalance.enable=false
transaction.state.log.num.partitions=1
`

// createCompacted creates a topic whose segments are compacted after a second. Tombstones and markers stay for the retention.
func (r *run) createCompacted(topic string, retention time.Duration, brokers ...int32) {
	for _, n := range brokers {
		r.until("the broker answers", func() error { return errorOf(r.Status(int(n))) })
	}
	r.until("creating "+topic, func() error {
		return kafka{r.Cluster}.createTopic(topic, brokers,
			"cleanup.policy=compact", "segment.ms=1000", "min.cleanable.dirty.ratio=0.001", fmt.Sprint("delete.retention.ms=", retention.Milliseconds()))
	})
}

// produce writes records through broker n. One without a value is a tombstone.
func (k kafka) produce(n int, records ...*kgo.Record) error {
	return k.connect(n, func(ctx context.Context, client *kgo.Client) error {
		return client.ProduceSync(ctx, records...).FirstErr()
	}, kgo.DisableIdempotentWrite(), kgo.ProducerBatchCompression(kgo.NoCompression()))
}

// transact writes records in one transaction, and commits or aborts it.
func (k kafka) transact(n int, end kgo.TransactionEndTry, records ...*kgo.Record) error {
	return k.connect(n, func(ctx context.Context, client *kgo.Client) error {
		if err := client.BeginTransaction(); err != nil {
			return err
		}
		if err := client.ProduceSync(ctx, records...).FirstErr(); err != nil {
			return err
		}
		return client.EndTransaction(ctx, end)
	}, kgo.TransactionalID("writer"))
}

// served returns the keys that a consumer of the topic ends up with, once it has read the key last.
func (k kafka) served(n int, last string) ([]string, error) {
	keys := map[string]bool{}
	err := k.connect(n, func(ctx context.Context, client *kgo.Client) error {
		for !keys[last] {
			fetches := client.PollFetches(ctx)
			if err := fetches.Err(); err != nil {
				return err
			}
			fetches.EachRecord(func(record *kgo.Record) { keys[string(record.Key)] = record.Value != nil })
		}
		return nil
	}, kgo.ConsumeTopics(topic))
	maps.DeleteFunc(keys, func(_ string, live bool) bool { return !live })
	return slices.Sorted(maps.Keys(keys)), err
}

// kafkaMissedTombstone: the leader's cleaner removes a tombstone while a replica is away. That replica keeps the key for good.
func kafkaMissedTombstone(r *run) {
	k := kafka{r.Cluster}
	const stays, away = 2, 3
	write := func(key string, value []byte) {
		r.until("writing "+key, func() error { return k.produce(stays, &kgo.Record{Topic: topic, Key: []byte(key), Value: value}) })
	}
	r.Config = eagerBrokers
	r.Start(r.Members()...)
	r.createCompacted(topic, 2*time.Second, stays, away)
	r.until("both replicas are in sync", func() error { return k.inSync(stays, topic, 2) })
	write("alice", []byte("1"))
	write("bob", []byte("2"))
	r.Stop(away)
	r.Truth.Did("delete the key alice")
	write("alice", nil)
	r.until("the cleaner removes the tombstone", func() error {
		write("filler", []byte("3"))
		time.Sleep(time.Second)
		return walkData(filepath.Join(r.Data(stays), topic+"-0"), func(path string, data []byte) error {
			if bytes.Contains(data, []byte("alice")) {
				return errors.New(path + " has the key")
			}
			return nil
		})
	})
	r.Start(away)
	r.until("both replicas are in sync", func() error { return k.inSync(stays, topic, 2) })
	write("last", []byte("4"))
	for _, n := range []int{stays, away} { // each leads in turn
		var keys []string
		r.until("reading from "+lab.Name(n), func() (err error) {
			keys, err = k.served(n, "last")
			return err
		})
		r.Truth.Saw("n%d serves %v", n, keys)
		if slices.Contains(keys, "alice") {
			r.damaged("n%d serves the deleted key", n)
		}
		r.Stop(n)
	}
}

// The topics of [TestCompaction]. A broker that is away misses no tombstone or marker of either: one keeps them for longer than
// the test takes, and the other gets them only while all brokers are in sync.
const keeps, forgets = "keeps-tombstones", "forgets-tombstones"

// TestCompaction compares the disks of healthy brokers with compacted topics. A run is one outage of a broker in the same
// cluster. The disks are checked at its end, and again when the broker has caught up.
func TestCompaction(t *testing.T) {
	if *again != "" {
		t.Skip("it plays no bug")
	}
	first := cmp.Or(*seed, 1+rand.Uint64N(1_000_000))
	t.Log("seed", first)
	dice := rand.New(rand.NewPCG(first, 0))
	r := prepare(t, "compaction", lab.Options{System: kafkaRelease("3.9.0", 1), Servers: 4, Config: eagerBrokers, Poll: time.Hour})
	r.Start(r.Members()...)
	r.createCompacted(keeps, 24*time.Hour, 2, 3, 4)
	r.createCompacted(forgets, time.Second, 3, 4, 2)
	brokers, conforming := []int{2, 3, 4}, 0
	r.awaitReplicas(brokers)
	for i := range *runs {
		away := anyOf(dice, brokers)
		others := without(brokers, []int{away})
		r.churn(dice, others[0], keeps, forgets)
		anyOf(dice, []func(...int){r.Stop, r.Kill})(away)
		r.awaitReplicas(others)
		r.churn(dice, others[0], keeps)
		during := r.checkBrokers(fmt.Sprintf("%d-away", i+1), brokers)
		r.Start(away)
		r.awaitReplicas(brokers)
		r.churn(dice, others[0], keeps, forgets)
		if after := r.checkBrokers(fmt.Sprintf("%d-back", i+1), brokers); during && after {
			conforming++
		}
	}
	t.Logf("in %d of %d runs both topics were compared twice, and conformed", conforming, *runs)
	if conforming == 0 {
		t.Error("nothing was compared")
	}
}

// awaitReplicas waits until just these brokers are in sync.
func (r *run) awaitReplicas(brokers []int) {
	k := kafka{r.Cluster}
	r.until(fmt.Sprint(brokers, " are in sync"), func() error {
		return errors.Join(k.inSync(brokers[0], keeps, len(brokers)), k.inSync(brokers[0], forgets, len(brokers)))
	})
}

// churn writes values to both topics for some seconds. Those that are named also get tombstones and transactions.
func (r *run) churn(dice *rand.Rand, via int, named ...string) {
	k := kafka{r.Cluster}
	batch := func(topics ...string) (records []*kgo.Record) {
		for _, topic := range slices.Repeat(topics, 6) {
			record := &kgo.Record{Topic: topic, Key: fmt.Append(nil, "key-", dice.IntN(200)), Value: fmt.Append(nil, dice.Int())}
			if slices.Contains(named, topic) && dice.IntN(3) == 0 {
				record.Value = nil
			}
			records = append(records, record)
		}
		return records
	}
	for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit, kgo.TryAbort} {
		r.until("a transaction", func() error { return k.transact(via, end, batch(named...)...) })
		time.Sleep(time.Second) // for its markers, and for a new segment
		r.until("writing", func() error { return k.produce(via, batch(keeps, forgets)...) })
	}
}

// checkBrokers copies the folder of each broker at a moment of its own, as a snapshot of its file system would. It reports
// whether all was compared, and conforms.
func (r *run) checkBrokers(name string, brokers []int) bool {
	for _, n := range brokers {
		r.Pause(n)
		time.Sleep(50 * time.Millisecond) // until all its threads stand
		err := os.CopyFS(r.file(name, lab.Name(n)), os.DirFS(r.Data(n)))
		r.Resume(n)
		r.must(err)
	}
	a := check(r.t, tracecheck(r.t), r.evidence, name, name)
	r.t.Log(a)
	if a.reported() {
		r.t.Errorf("false alarm for %s:\n%s", name, a.text)
	}
	return a.exit == 0 && !strings.Contains(strings.Join(strings.Fields(a.text), " "), "were not compared")
}

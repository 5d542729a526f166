package metadata

import (
	"encoding/binary"
	"fmt"
	"testing"

	"github.com/tracecheck/tracecheck/spec"
)

// BenchmarkClearElrAndFencing creates topics. With each it clears its ELR, as Kafka does for one with min.insync.replicas, clears
// that of all, and fences a broker without partitions. Ten times the topics should take about ten times as long.
func BenchmarkClearElrAndFencing(b *testing.B) {
	for _, topics := range []int{5_000, 50_000} {
		b.Run(fmt.Sprint(topics), func(b *testing.B) {
			for b.Loop() {
				createTopics(b, topics)
			}
		})
	}
}

func createTopics(b *testing.B, topics int) {
	m, ref := New(true), spec.Ref(0)
	batch := func(records ...Record) {
		for i := range records {
			ref++
			m.Apply(&records[i], ref)
		}
		for _, v := range m.EndBatch() {
			if v.Truth != spec.Holds {
				b.Fatalf("%s: %v %s", Rules[v.Rule].ID, v.Truth, v.Message)
			}
		}
	}
	batch(Record{Type: FeatureLevel, Name: metadataVersion, Level: 27},
		Record{Type: RegisterBroker, Broker: 1}, Record{Type: RegisterBroker, Broker: 2}, Record{Type: UnfenceBroker, Broker: 1})
	one := Ids{Known: true, List: []int32{1}}
	for n := range topics {
		var id UUID
		binary.BigEndian.PutUint64(id[:], uint64(n))
		name := fmt.Sprint("topic-", n)
		batch(Record{Type: Topic, Topic: id, Name: name}, Record{Type: Partition, Topic: id, Leader: 1, Replicas: one, Isr: one},
			Record{Type: ClearElr, Name: name}, Record{Type: ClearElr})
		batch(Record{Type: UnfenceBroker, Broker: 2}, Record{Type: FenceBroker, Broker: 2})
	}
}

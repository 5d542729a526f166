//go:build unix

package observer

import (
	"fmt"
	"runtime"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// largeCluster has 100,000 partitions in 2,000 topics, with three replicas each on twelve brokers, of which some are fenced.
func largeCluster(fenced ...int32) encoded {
	const brokers = 12
	isUnfenced := func(id int32) bool { return !slices.Contains(fenced, id) }
	topics := map[string][]partitionState{}
	for n := range int32(100_000) {
		p := partitionState{Partition: n % 50, Leader: -1, Replicas: []int32{n % brokers, (n + 1 + n/brokers%5) % brokers, (n + 6 + n/60%5) % brokers}}
		p.ISR, p.OfflineReplicas = lists.Filter(p.Replicas, isUnfenced), lists.Filter(p.Replicas, func(id int32) bool { return !isUnfenced(id) })
		if p.ISR != nil {
			p.Leader = p.ISR[0]
		}
		topic := fmt.Sprint("topic-", n/50)
		topics[topic] = append(topics[topic], p)
	}
	return metadataOf(lists.Filter([]int32{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11}, isUnfenced), topics)
}

// cpuOf returns the CPU time that this process takes for some work, with the collection of its garbage.
func cpuOf(b *testing.B, work func()) float64 {
	now := func() float64 {
		runtime.GC()
		var usage syscall.Rusage
		require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
		return float64(usage.Utime.Nano() + usage.Stime.Nano())
	}
	before := now()
	work()
	return now() - before
}

// BenchmarkPoll compares a whole poll of a broker, over loopback, with the mere decoding of its Metadata answer.
func BenchmarkPoll(b *testing.B) {
	for _, c := range []struct {
		name   string
		fenced [][]int32 // the answers take turns
	}{
		{"healthy", [][]int32{nil}},
		{"one broker down", [][]int32{{1}}},
		{"half of the brokers down", [][]int32{{0, 1, 2, 6, 7, 8}}},
		{"another broker down in each poll", [][]int32{{1}, {2}}},
	} {
		b.Run(c.name, func(b *testing.B) {
			const batch = 10
			answers := lists.Map(c.fenced, func(ids []int32) encoded { return encoded{kmsg.NewPtrMetadataResponse(), largeCluster(ids...).bytes} })
			f := newBroker(b)
			q := quorum(b, f)
			var polling, decoding float64
			for b.Loop() {
				polling += cpuOf(b, func() {
					for n := range batch {
						f.serves(answers[n%len(answers)])
						surveyed(b, q)
					}
				})
				decoding += cpuOf(b, func() {
					for n := range batch {
						require.NoError(b, (&kmsg.MetadataResponse{Version: metadataVersion}).ReadFrom(answers[n%len(answers)].bytes))
					}
				})
			}
			require.Contains(b, q.survey.text, `"partitions":100000`)
			b.ReportMetric(polling/float64(b.N*batch)/1e6, "cpu-ms/poll")
			b.ReportMetric(polling/decoding, "decodings/poll")
		})
	}
}

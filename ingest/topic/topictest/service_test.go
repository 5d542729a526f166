package topictest

import (
	"bytes"
	"compress/gzip"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var serverOfLine = regexp.MustCompile(`"nid":"(\d+)"`)

// serverByServer returns a trace as its producers send it if each is done before the next begins.
func serverByServer(t *testing.T, sample string) (records []*kgo.Record) {
	trace := lines(t, sample)
	slices.SortStableFunc(trace, func(a, b []byte) int { return bytes.Compare(serverOfLine.Find(b), serverOfLine.Find(a)) })
	for _, line := range trace {
		records = append(records, &kgo.Record{Topic: "raft", Key: []byte(sample), Value: line})
	}
	return records
}

// inRuns writes records in three parts, and lets a new member check each. It returns all that they have printed.
func inRuns(t *testing.T, records []*kgo.Record, options string) (out, lastSummary string) {
	addr := broker(t, 1)
	w := writer(t, addr)
	url := "kafka://" + addr + "/raft?group=g&state=" + t.TempDir() + options
	for part := range slices.Chunk(records, len(records)/3+1) {
		require.NoError(t, w.ProduceSync(t.Context(), part...).FirstErr())
		more, stderr, _ := tracecheck(t, nil, "check", url)
		out, lastSummary = out+more, stderr
	}
	return out, lastSummary
}

// TestProducerForEachServer: a key holds only the order of each server, also across saved states.
func TestProducerForEachServer(t *testing.T) {
	out, summary := inRuns(t, slices.Concat(serverByServer(t, "restarts"), serverByServer(t, "mutant-double-vote")), "")
	require.Contains(t, summary, "2 keys of 1 partition: 1 conforms, 1 violation")
	require.Equal(t, 1, strings.Count(out, "violation V01"))
	require.NotContains(t, out, `key "restarts"`)
}

// TestServerInHeader: the lines of hashicorp/raft do not name their server.
func TestServerInHeader(t *testing.T) {
	var records []*kgo.Record
	for _, sample := range []string{"nomad-1.11-mixed", "vault-2.0-forced"} {
		records = append(records, withHeaders(t, sample, "samples/hashicorp/"+sample+"/trace")...)
	}
	out, summary := inRuns(t, records, "&server=host")
	require.Contains(t, summary, "2 keys of 1 partition: 1 conforms, 1 violation")
	require.Equal(t, 1, strings.Count(out, "violation I01"), out)
}

// withHeaders returns the logs of n1, n2 and n3 in a folder as the records of a key. The header host names their server.
func withHeaders(t *testing.T, key, folder string) (records []*kgo.Record) {
	for _, server := range []string{"n1", "n2", "n3"} {
		file, err := os.Open("../../../" + folder + "/" + server + ".log.gz")
		require.NoError(t, err)
		defer file.Close()
		unpacked, err := gzip.NewReader(file)
		require.NoError(t, err)
		text, err := io.ReadAll(unpacked)
		require.NoError(t, err)
		for line := range bytes.Lines(text) {
			records = append(records, &kgo.Record{Topic: "raft", Key: []byte(key), Value: line, Headers: []kgo.RecordHeader{{Key: "host", Value: []byte(server)}}})
		}
	}
	return records
}

// TestGroupEvents: a member that follows tells a forced cluster and a key that it cannot check while it runs.
func TestGroupEvents(t *testing.T) {
	addr := broker(t, 1)
	records := withHeaders(t, "etcd", "story/testdata/recordings/etcd-forced")
	records = append(records, &kgo.Record{Topic: "raft", Key: []byte("web"), Value: []byte(`192.0.2.1 - - "GET / HTTP/1.1" 200 612`)})
	require.NoError(t, writer(t, addr).ProduceSync(t.Context(), records...).FirstErr())
	m := join(t, "kafka://"+addr+"/raft?group=g&follow=true&server=host&state="+t.TempDir(), "--events")
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		for _, text := range []string{"following kafka://", `key "etcd" with adapter etcd-server`, "was forced", `key "web" is not checked`} {
			require.Contains(t, m.said(), text)
		}
	}, time.Minute, 50*time.Millisecond)
	require.NoError(t, m.Process.Signal(syscall.SIGTERM))
	_ = m.Wait()
	require.Contains(t, m.out.String(), `"event":"incident","incident":"forced"`)
	t.Log(m.said())
}

// TestConnectionsClosed: the broker closes the connection at the first request of each kind, as it does when a login is too
// old. Nobody asks it to create a topic on the way.
func TestConnectionsClosed(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "raft"))
	require.NoError(t, err)
	t.Cleanup(cluster.Close)
	addr := cluster.ListenAddrs()[0]
	w := writer(t, addr)
	write(t, w, 0, lines(t, "replication"))
	w.Close()
	for _, key := range []kmsg.Key{kmsg.ListOffsets, kmsg.Fetch, kmsg.Produce, kmsg.DescribeConfigs, kmsg.FindCoordinator, kmsg.OffsetCommit} {
		cluster.ControlKey(int16(key), func(kmsg.Request) (kmsg.Response, error, bool) { return nil, net.ErrClosed, true })
	}
	var creates atomic.Bool
	cluster.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		if r.(*kmsg.MetadataRequest).AllowAutoTopicCreation {
			creates.Store(true)
		}
		return nil, nil, false
	})
	_, stderr, code := tracecheck(t, nil, "check", "kafka://"+addr+"/raft?group=g&state=topic:raft-state")
	require.Zero(t, code, stderr)
	require.Contains(t, stderr, "records 60 read = 60 checked")
	require.False(t, creates.Load())
}

// TestBrokerAway: a member that follows says that it waits, and goes on when the broker answers again.
func TestBrokerAway(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "raft"))
	require.NoError(t, err)
	t.Cleanup(cluster.Close)
	addr := cluster.ListenAddrs()[0]
	w := writer(t, addr)
	write(t, w, 0, lines(t, "mutant-double-vote"))
	var back atomic.Bool
	cluster.ControlKey(int16(kmsg.ListOffsets), func(kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		if back.Load() {
			return nil, nil, false
		}
		return nil, net.ErrClosed, true
	})
	m := join(t, "kafka://"+addr+"/raft?group=g&follow=true&save=100ms&state=topic:raft-state")
	require.Eventually(t, func() bool { return strings.Contains(m.said(), "still trying") }, time.Minute, 50*time.Millisecond)
	back.Store(true)
	require.Eventually(t, func() bool { return committed(t, w, 1) == 114 }, time.Minute, 50*time.Millisecond)
	require.NoError(t, m.Process.Signal(os.Interrupt))
	_ = m.Wait()
	require.Equal(t, 1, m.ProcessState.ExitCode(), m.said())
}

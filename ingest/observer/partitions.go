package observer

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file polls a broker for the state of all partitions, when no controller serves the metadata log. A cluster may have 100,000 of them,
// so a poll only looks for a change. The partitions in trouble are written down after one, and those in the same state share a line.

// A survey is what the brokers have said of the partitions so far. The zero value has asked none.
type survey struct {
	digest  uint64    // of the last Metadata answer
	next    time.Time // no poll comes before it
	details details

	text    string // of the last answer; empty if there is none
	written string // the text that the copy has
}

const (
	// surveyTime is how long a broker may take for all answers of a poll.
	surveyTime = 20 * time.Second
	// restFactor is how many times as long as a poll has taken the broker is left alone after it.
	restFactor = 10
)

// surveyPartitions asks a broker, unless a leader serves the log. One that reaches the leader comes first, since another may be cut off.
func (q *Quorum) surveyPartitions(ctx context.Context) {
	brokers := lists.Filter(q.wanted(), func(c *controller) bool { return c.isBroker && c.err == nil })
	if q.leader >= 0 || brokers == nil {
		q.survey = survey{written: q.survey.written}
		return
	}
	current := slices.IndexFunc(brokers, func(c *controller) bool { return c.last.Described })
	if begun := time.Now(); begun.After(q.survey.next) {
		if err := q.survey.poll(ctx, brokers[max(current, 0)]); err != nil {
			q.survey = survey{written: q.survey.written}
			return
		}
		q.survey.next = begun.Add(min(restFactor*time.Since(begun), detailsTime))
	}
}

func (s *survey) poll(ctx context.Context, c *controller) error {
	ctx, cancel := context.WithTimeout(ctx, surveyTime)
	defer cancel()
	adding := c.addingReplicas(ctx) // before the answer too, or a reassignment that ends just after it would look like a lag
	answer, err := c.ask(ctx, kmsg.NewPtrMetadataRequest())
	if err != nil {
		return err
	}
	m := answer.(*kmsg.MetadataResponse)
	if err := kerr.ErrorForCode(m.ErrorCode); err != nil {
		return fmt.Errorf("%s: %w", c.address, err)
	}
	cluster, troubled, digest := scan(m)
	if digest != s.digest || s.details.areOld() {
		s.details.fetch(ctx, c, troubled, adding)
		s.digest, s.text = digest, describe(cluster, troubled, &s.details)
	}
	return nil
}

// news returns the lines that the copy lacks.
func (s *survey) news() string {
	if s.text == s.written {
		return ""
	}
	if s.written = s.text; s.text == "" {
		return line(asked.Brokers, nil)
	}
	return s.text
}

func line(key string, value any) string {
	text, _ := json.Marshal(value) // it has only strings and numbers
	return fmt.Sprintf("%-24s%s\n", key, text)
}

type (
	topicState     = kmsg.MetadataResponseTopic
	partitionState = kmsg.MetadataResponseTopicPartition
)

// isOffline reports whether a partition has no leader. An answer also names none if the leader lacks the listener that we use.
func isOffline(p *partitionState) bool {
	return p.Leader < 0 && p.ErrorCode != kerr.ListenerNotFound.Code
}

func isTroubled(p *partitionState) bool {
	return len(p.ISR) < len(p.Replicas) || len(p.OfflineReplicas) > 0 || isOffline(p)
}

var seed = maphash.MakeSeed()

// scan returns the topics with a partition in trouble, and a digest of all that matters. The order of the answer does not change it.
func scan(m *kmsg.MetadataResponse) (cluster asked.Cluster, troubled []*topicState, digest uint64) {
	var state []byte
	for k := range m.Topics {
		t, ofTopic := &m.Topics[k], uint64(0)
		cluster.Partitions += len(t.Partitions)
		for n := range t.Partitions {
			if p := &t.Partitions[n]; isTroubled(p) {
				state = appendIDs(state[:0], []int32{p.Partition, p.Leader}, p.Replicas, p.ISR, p.OfflineReplicas)
				ofTopic += maphash.Bytes(seed, state)
			}
		}
		if ofTopic != 0 && t.Topic != nil {
			troubled = append(troubled, t)
			digest += ofTopic * (maphash.String(seed, *t.Topic) | 1)
		}
	}
	cluster.Unfenced = lists.Map(m.Brokers, func(b kmsg.MetadataResponseBroker) int32 { return b.NodeID })
	slices.Sort(cluster.Unfenced)
	return cluster, troubled, digest + maphash.Bytes(seed, appendIDs(nil, []int32{int32(cluster.Partitions)}, cluster.Unfenced))
}

// appendIDs appends some lists, so that other lists give other bytes.
func appendIDs(to []byte, all ...[]int32) []byte {
	for _, ids := range all {
		for _, id := range ids {
			to = binary.LittleEndian.AppendUint32(to, uint32(id))
		}
		to = append(to, 0xfe, 0xff, 0xff, 0xff) // -2 is no id
	}
	return to
}

// describe returns the lines of an answer.
func describe(cluster asked.Cluster, troubled []*topicState, d *details) string {
	byState := map[string]*census.Partitions{}
	var key []byte
	for _, t := range troubled {
		known := d.of(*t.Topic)
		settings := fmt.Append(nil, known.settings)
		for n := range t.Partitions {
			p := &t.Partitions[n]
			if !isTroubled(p) {
				continue
			}
			more := known.partitions[p.Partition]
			key = appendIDs(key[:0], []int32{p.Leader, int32(p.ErrorCode)}, p.Replicas, p.ISR, p.OfflineReplicas, more.adding, more.elr, more.lastKnownElr)
			key = append(key, settings...)
			same := byState[string(key)]
			if same == nil {
				same = stateOf(p, cluster.Unfenced, known.settings, more)
				byState[string(key)] = same
			}
			same.Add(census.Name{Topic: *t.Topic, Number: p.Partition})
		}
	}
	var lines []string
	for _, p := range byState {
		lines = append(lines, line(asked.Partitions, p))
	}
	slices.Sort(lines)
	return line(asked.Brokers, cluster) + strings.Join(lines, "")
}

func stateOf(p *partitionState, unfenced []int32, settings census.Settings, more partitionDetails) *census.Partitions {
	state := &census.Partitions{
		Leader: p.Leader, Replicas: p.Replicas, Isr: p.ISR, Elr: more.elr, LastKnownElr: more.lastKnownElr, Settings: settings,
		Adding:   lists.Filter(more.adding, func(id int32) bool { return slices.Contains(p.Replicas, id) }),
		Failed:   lists.Filter(p.OfflineReplicas, func(id int32) bool { return slices.Contains(unfenced, id) }),
		HidesElr: len(p.ISR) == 0 && !more.showsElr,
	}
	if !isOffline(p) {
		state.Leader = max(p.Leader, 0) // it only matters that there is one
	}
	return state
}

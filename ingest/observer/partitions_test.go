package observer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// encoded is an answer that was encoded beforehand, so that a benchmark does not measure the fake.
type encoded struct {
	kmsg.Response
	bytes []byte
}

func (e encoded) AppendTo(to []byte) []byte { return append(to, e.bytes...) }

const metadataVersion = 9 // the highest that a fake serves

func metadataOf(unfenced []int32, topics map[string][]partitionState) encoded {
	m := kmsg.NewPtrMetadataResponse()
	m.Version = metadataVersion
	m.Brokers = lists.Map(unfenced, func(id int32) kmsg.MetadataResponseBroker { return kmsg.MetadataResponseBroker{NodeID: id} })
	for name, partitions := range topics {
		m.Topics = append(m.Topics, topicState{Topic: &name, Partitions: partitions})
	}
	return encoded{m, m.AppendTo(nil)}
}

func newBroker(t testing.TB) *fake {
	f := newFake(t)
	f.isBroker, f.leads, f.leader, f.epoch = true, true, 1, 4
	return f
}

func (f *fake) serves(answers ...kmsg.Response) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, a := range answers {
		f.canned = lists.With(f.canned, a.Key(), a)
	}
}

// surveyed polls at once, and returns the new lines about the partitions.
func surveyed(t testing.TB, q *Quorum) []string {
	q.survey.next = time.Time{}
	_, err := q.Views(t.Context())
	require.NoError(t, err)
	return lists.Map(lists.Filter(strings.Split(q.survey.news(), "\n"), func(s string) bool { return s != "" }), func(line string) string {
		return strings.Join(strings.Fields(line), " ")
	})
}

func TestABrokerDescribesThePartitionsInTrouble(t *testing.T) {
	topics := map[string][]partitionState{
		"fine":   {{Leader: 2, Replicas: []int32{2, 4}, ISR: []int32{2, 4}}},
		"moving": {{Leader: 2, Replicas: []int32{2, 4}, ISR: []int32{2}}},
		"orders": {
			{Partition: 0, Leader: 2, Replicas: []int32{2, 4}, ISR: []int32{2}, OfflineReplicas: []int32{4}},
			{Partition: 1, Leader: 2, Replicas: []int32{2, 4}, ISR: []int32{2}, OfflineReplicas: []int32{4}},
			{Partition: 2, Leader: -1, Replicas: []int32{3}, OfflineReplicas: []int32{3}},
		},
	}
	f := newBroker(t)
	f.serves(
		metadataOf([]int32{4, 2}, topics),
		&kmsg.ListPartitionReassignmentsResponse{Topics: []kmsg.ListPartitionReassignmentsResponseTopic{
			{Topic: "moving", Partitions: []kmsg.ListPartitionReassignmentsResponseTopicPartition{{AddingReplicas: []int32{4}}}},
		}},
		&kmsg.DescribeTopicPartitionsResponse{Topics: []kmsg.DescribeTopicPartitionsResponseTopic{
			{Topic: new("orders"), Partitions: []kmsg.DescribeTopicPartitionsResponseTopicPartition{{Partition: 2, EligibleLeaderReplicas: []int32{3}}}},
		}},
		&kmsg.DescribeConfigsResponse{Resources: []kmsg.DescribeConfigsResponseResource{
			{ResourceName: "orders", Configs: []kmsg.DescribeConfigsResponseResourceConfig{
				{Name: minIsrSetting, Value: new("2"), Source: kmsg.ConfigSourceStaticBrokerConfig},
				{Name: "unclean.leader.election.enable", Value: new("true"), Source: kmsg.ConfigSourceDynamicTopicConfig},
			}},
			{ResourceName: "moving", Configs: []kmsg.DescribeConfigsResponseResourceConfig{
				{Name: "unclean.leader.election.enable", Value: new("false"), Source: kmsg.ConfigSourceStaticBrokerConfig}, // not the controller's
			}},
		}},
	)
	q := quorum(t, f)
	require.Equal(t, []string{
		`Brokers: {"unfenced":[2,4],"partitions":5}`,
		`Partitions: {"count":1,"names":[{"topic":"moving","partition":0}],"leader":2,"replicas":[2,4],"isr":[2],"adding":[4]}`,
		`Partitions: {"count":1,"names":[{"topic":"orders","partition":2}],"leader":-1,"replicas":[3],"elr":[3],"minIsr":2,"unclean":"topic"}`,
		`Partitions: {"count":2,"names":[{"topic":"orders","partition":0},{"topic":"orders","partition":1}],"leader":2,"replicas":[2,4],"isr":[2],"failed":[4],"minIsr":2,"unclean":"topic"}`,
	}, surveyed(t, q))
	require.Empty(t, surveyed(t, q), "nothing has changed")

	f.serves(metadataOf([]int32{2, 3, 4}, map[string][]partitionState{"fine": topics["fine"]}))
	require.Equal(t, []string{`Brokers: {"unfenced":[2,3,4],"partitions":1}`}, surveyed(t, q))

	f.serves(encoded{kmsg.NewPtrMetadataResponse(), []byte{0}})
	require.Equal(t, []string{"Brokers: null"}, surveyed(t, q), "an old answer must not stand for one that fails")
}

func TestAnElrThatIsNotServedStaysUnknown(t *testing.T) {
	f := newBroker(t)
	f.serves(metadataOf([]int32{2}, map[string][]partitionState{"orders": {{Leader: -1, Replicas: []int32{2, 3}}}}))
	require.Contains(t, fmt.Sprint(surveyed(t, quorum(t, f))), `"hidesElr":true`)
}

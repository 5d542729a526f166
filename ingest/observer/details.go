package observer

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file asks a broker what its Metadata answer lacks about the partitions in trouble: their settings, their reassignments and their
// eligible leader replicas. Each request may be refused, or be newer than the broker. What it would have shown then stays unknown.

// detailsTime is how long details last while the Metadata answer stays the same. A setting or an ELR can change without it.
const detailsTime = 30 * time.Second

type details struct {
	fetched time.Time // when all were last fetched anew
	topics  map[string]*topicDetails
}

type topicDetails struct {
	settings   census.Settings
	partitions map[int32]partitionDetails
}

type partitionDetails struct {
	adding, elr, lastKnownElr []int32
	showsElr                  bool
}

func (d *details) areOld() bool { return time.Since(d.fetched) > detailsTime }

// of returns the details of a topic, which it adds if there are none.
func (d *details) of(topic string) *topicDetails {
	if d.topics[topic] == nil {
		d.topics = lists.With(d.topics, topic, &topicDetails{})
	}
	return d.topics[topic]
}

// fetch brings the details up to date. adding is what reassignments were adding just before the Metadata answer.
func (d *details) fetch(ctx context.Context, c *controller, troubled []*topicState, adding map[census.Name][]int32) {
	if d.areOld() {
		*d = details{fetched: time.Now()}
	}
	var unknown, leaderless []string
	for _, t := range troubled {
		if d.topics[*t.Topic] == nil {
			unknown = append(unknown, *t.Topic)
		}
		if slices.ContainsFunc(t.Partitions, func(p partitionState) bool { return len(p.ISR) == 0 }) {
			leaderless = append(leaderless, *t.Topic)
		}
		d.of(*t.Topic).partitions = nil
	}
	if troubled == nil {
		return
	}
	maps.Copy(adding, c.addingReplicas(ctx))
	for name, replicas := range adding {
		if t := d.topics[name.Topic]; t != nil {
			t.partitions = lists.With(t.partitions, name.Number, partitionDetails{adding: replicas})
		}
	}
	d.fetchElr(ctx, c, leaderless)
	d.fetchSettings(ctx, c, unknown)
}

// addingReplicas returns the replicas that reassignments are adding. The broker passes this request on, so it needs a leader.
func (c *controller) addingReplicas(ctx context.Context) map[census.Name][]int32 {
	adding := map[census.Name][]int32{}
	if !c.last.Described {
		return adding
	}
	for _, t := range askIfServed[kmsg.ListPartitionReassignmentsResponse](ctx, c, kmsg.NewPtrListPartitionReassignmentsRequest()).Topics {
		for _, p := range t.Partitions {
			adding[census.Name{Topic: t.Topic, Number: p.Partition}] = p.AddingReplicas
		}
	}
	return adding
}

// fetchElr reads all pages about some topics (KIP-966).
func (d *details) fetchElr(ctx context.Context, c *controller, topics []string) {
	for len(topics) > 0 {
		const most = 500 // each page repeats the names
		slices.Sort(topics)
		some := topics[:min(most, len(topics))]
		r := kmsg.NewPtrDescribeTopicPartitionsRequest()
		r.Topics = lists.Map(some, func(name string) kmsg.DescribeTopicPartitionsRequestTopic {
			return kmsg.DescribeTopicPartitionsRequestTopic{Topic: name}
		})
		for more := true; more; {
			page := askIfServed[kmsg.DescribeTopicPartitionsResponse](ctx, c, r)
			d.takeElr(page)
			if more = page.NextCursor != nil; more {
				r.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: page.NextCursor.Topic, Partition: page.NextCursor.Partition}
			}
		}
		topics = topics[len(some):]
	}
}

func (d *details) takeElr(page *kmsg.DescribeTopicPartitionsResponse) {
	for _, t := range page.Topics {
		if t.Topic == nil {
			continue
		}
		known := d.of(*t.Topic)
		for _, p := range t.Partitions {
			more := known.partitions[p.Partition]
			more.elr, more.lastKnownElr = p.EligibleLeaderReplicas, p.LastKnownELR
			more.showsElr = len(p.ISR) == 0 // otherwise it has got a leader since the Metadata answer
			known.partitions = lists.With(known.partitions, p.Partition, more)
		}
	}
}

const minIsrSetting = "min.insync.replicas"

func (d *details) fetchSettings(ctx context.Context, c *controller, topics []string) {
	if topics == nil {
		return
	}
	r := kmsg.NewPtrDescribeConfigsRequest()
	r.Resources = lists.Map(topics, func(name string) kmsg.DescribeConfigsRequestResource {
		return kmsg.DescribeConfigsRequestResource{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: name, ConfigNames: []string{minIsrSetting, census.UncleanSetting},
		}
	})
	for _, topic := range askIfServed[kmsg.DescribeConfigsResponse](ctx, c, r).Resources {
		settings := &d.of(topic.ResourceName).settings
		for _, config := range topic.Configs {
			switch {
			case config.Value == nil:
			case config.Name == minIsrSetting:
				settings.MinIsr, _ = strconv.Atoi(*config.Value) // 0 stands for unknown
			case config.Name == census.UncleanSetting:
				settings.Unclean = unclean(*config.Value, config.Source)
			}
		}
	}
}

// unclean goes only by what the metadata log sets. The controller holds the elections, so a broker's own files say nothing about them.
func unclean(value string, source kmsg.ConfigSource) census.Unclean {
	isOwn := source == kmsg.ConfigSourceDynamicTopicConfig
	switch {
	case !isOwn && source != kmsg.ConfigSourceDynamicDefaultBrokerConfig:
		return census.UncleanUnknown
	case strings.EqualFold(value, "false"):
		return census.UncleanOff
	case isOwn:
		return census.UncleanForTopic
	}
	return census.UncleanByDefault
}

// askIfServed returns the answer to a request, or an empty one if the broker does not give it.
func askIfServed[Answer any](ctx context.Context, c *controller, r kmsg.Request) *Answer {
	if slices.Contains(c.requests, kmsg.Key(r.Key())) {
		if answer, err := c.ask(ctx, r); err == nil {
			return any(answer).(*Answer)
		}
	}
	return new(Answer)
}

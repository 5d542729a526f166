package kraft

import (
	"bytes"
	"fmt"
	"strconv"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/partitions"
)

// Brokers also log the leader of each partition (state-change.log) and each truncation (server.log). Package partitions
// works out from these which records were lost.

// Each such line has one of these.
const (
	brokerTag      = "[Broker id="
	fetcherTag     = "[ReplicaFetcher replicaId="
	uncleanSetting = "unclean.leader.election.enable"
)

// partitionTags finds the lines that may be about a partition.
var partitionTags = sync.OnceValue(func() *adapters.Keywords {
	return adapters.NewKeywords([]string{brokerTag, fetcherTag, uncleanTag, uncleanSetting})
})

// partition reads a line about a partition, or about a setting that matters to it. It returns false if the line is neither.
func (d *decoder) partition(line []byte, a *spec.Action) bool {
	if !partitionTags().In(line) {
		return false
	}
	e := &d.event
	*e = partitions.Event{Leader: -1, Before: -1}
	ok := false
	if rest, found := after(line, brokerTag); found {
		ok = stateChange(rest, e)
		d.followCreation(rest, e)
	} else if rest, found := after(line, fetcherTag); found {
		ok = cuts(rest, e)
	} else if rest, found := after(line, uncleanTag); found {
		ok = uncleanChange(rest, e)
	} else if before, rest, found := bytes.Cut(line, []byte(uncleanSetting)); found {
		ok = setting(before, rest, e)
	}
	if !ok {
		return false
	}
	e.Time, a.Own = string(stamp(line)), e
	if e.Kind == partitions.Unclean || e.Kind == partitions.ElectedUnclean { // the line does not say which broker wrote it
		return true
	}
	a.Server = d.broker(e.Broker)
	d.broker(e.Leader)
	return a.Server != spec.Nil
}

// followCreation marks the first epoch that a process enters for a partition. In Kafka 3, a follower prints its new epoch as the
// previous one, so only the line that creates the partition shows a restart. It also has the id of a follower's topic.
func (d *decoder) followCreation(line []byte, e *partitions.Event) {
	key := func(partition string) string { return fmt.Sprint(e.Broker, " ", partition) }
	if rest, found := after(line, "] Creating new partition "); found {
		d.created = lists.With(d.created, key(string(valueAt(rest))), true)
		d.topics = lists.With(d.topics, key(string(valueAt(rest))), createdTopicID(rest))
	} else if e.Kind == partitions.Starts && d.created[key(e.Partition)] {
		e.Restarted = true
		hidden.SetCreatedTopic(e, d.topics[key(e.Partition)])
		delete(d.created, key(e.Partition))
		delete(d.topics, key(e.Partition))
	}
}

// stateChange decodes a broker starting a leader epoch as leader or follower, staying its leader, or recovering.
func stateChange(b []byte, e *partitions.Event) bool {
	var ok bool
	if e.Broker, b, ok = id(b); !ok {
		return false
	}
	b = bytes.TrimPrefix(b, []byte("] "))
	if rest, found := bytes.CutPrefix(b, []byte("Skipped the become-leader state change for ")); found {
		e.Kind, e.Leader = partitions.StaysLeader, e.Broker
		e.Partition = string(valueAt(rest))
		e.Topic, e.InSync = topicID(rest), inSync(rest)
		return value(rest, "the leader with leader epoch ", &e.Epoch) && value(rest, "high watermark ", &e.High)
	}
	if rest, found := bytes.CutPrefix(b, []byte("The topic partition ")); found {
		e.Kind, e.Partition = partitions.Recovers, string(valueAt(rest))
		return bytes.Contains(rest, []byte(" was marked as RECOVERING"))
	}
	leader, leads := bytes.CutPrefix(b, []byte("Leader "))
	follower, follows := bytes.CutPrefix(b, []byte("Follower "))
	if !leads && !follows {
		return false
	}
	e.Kind = partitions.Starts
	if leads {
		b, e.Leader = leader, e.Broker
		e.Topic, e.InSync = topicID(b), inSync(b)
	} else {
		b = follower
		if rest, found := after(b, "Current leader is "); found {
			if e.Leader, _, ok = id(rest); !ok {
				e.Leader = -1
			}
		}
	}
	if rest, found := after(b, "Previous leader Some("); found {
		if e.Before, _, ok = id(rest); !ok {
			e.Before = -1
		}
	}
	e.Partition = string(valueAt(b))
	e.Restarted = bytes.Contains(b, []byte(" leader epoch was -1"))
	return value(b, "starts at leader epoch ", &e.Epoch) && value(b, "from offset ", &e.End) && value(b, "high watermark ", &e.High)
}

// cuts decodes a follower truncating its log to the end of an epoch. It skips truncations to the high watermark, after
// which the follower may fetch the same records again.
func cuts(b []byte, e *partitions.Event) (ok bool) {
	e.Kind = partitions.Cuts
	if e.Broker, b, ok = id(b); !ok {
		return false
	}
	rest, leader := after(b, "leaderId=")
	what, cut := after(rest, "Truncating partition ")
	_, byEpoch := after(what, "due to leader epoch and offset ")
	if !leader || !cut || !byEpoch {
		return false
	}
	if e.Leader, _, ok = id(rest); !ok {
		return false
	}
	e.Partition = string(valueAt(what))
	var end uint64
	return value(what, "(offset=", &e.End) && value(what, "leaderEpoch=", &e.Epoch) && value(what, "endOffset=", &end)
}

// setting reads unclean.leader.election.enable from the startup configuration, a new partition, or a configuration
// update.
func setting(before, b []byte, e *partitions.Event) bool {
	e.Kind = partitions.Unclean
	b = bytes.TrimLeft(b, " =->")
	if e.Enabled = bytes.HasPrefix(b, []byte("true")); !e.Enabled && !bytes.HasPrefix(b, []byte("false")) {
		return false
	}
	if rest, found := after(before, "Created log for partition "); found {
		name := valueAt(rest)
		i := bytes.LastIndexByte(name, '-')
		e.Partition = string(name[:max(i, 0)])
		return i > 0
	}
	if rest, found := after(before, "Updating topic "); found {
		e.Partition = string(valueAt(rest))
		return true
	}
	_, cluster := after(before, "Updating cluster configuration")
	return cluster || len(bytes.TrimSpace(before)) == 0
}

// inSync reads the brokers in "ISR [1,2]".
func inSync(b []byte) (brokers []int) {
	rest, found := after(b, "ISR [")
	for found {
		n, more, ok := id(rest)
		if !ok {
			return nil
		}
		brokers = append(brokers, n)
		rest, found = bytes.CutPrefix(more, []byte(","))
	}
	return brokers
}

// topicID reads the id in "with topic id Some(7zWVovWqTEWHOx6xvHxjxg)".
func topicID(b []byte) string {
	rest, found := after(b, "with topic id ")
	if !found {
		return ""
	}
	if _, inside, _, ok := body(valueAt(rest)); ok {
		return string(inside)
	}
	return ""
}

// createdTopicID reads the id in "with topic id 7zWVovWqTEWHOx6xvHxjxg.". A torn id is unknown, since it would pass for another topic's.
func createdTopicID(b []byte) string {
	const length = 22
	rest, _ := after(b, "with topic id ")
	if id, _, _ := bytes.Cut(rest, []byte(".")); len(id) == length {
		return string(id)
	}
	return ""
}

// after returns what follows the first key in b.
func after(b []byte, key string) (rest []byte, found bool) {
	i := bytes.Index(b, []byte(key))
	if i < 0 {
		return nil, false
	}
	return b[i+len(key):], true
}

// value reads the number that follows a key.
func value(b []byte, key string, n *uint64) bool {
	rest, found := after(b, key)
	if !found {
		return false
	}
	var ok bool
	*n, _, ok = leading(rest)
	return ok
}

// id reads the number of a broker.
func id(b []byte) (broker int, rest []byte, ok bool) {
	n, rest, ok := leading(b)
	return int(n), rest, ok && n < 1<<31
}

// broker interns a broker as a server of the cluster.
func (d *decoder) broker(n int) spec.ID {
	if n < 0 {
		return spec.Nil
	}
	return d.id(strconv.AppendInt(nil, int64(n), 10))
}

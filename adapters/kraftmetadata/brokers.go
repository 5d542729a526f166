package kraftmetadata

import (
	"encoding/json"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/census"
)

// This file reads what a broker has said of the partitions, and has package census judge it.

// brokerView is the latest that a broker has said.
type brokerView struct {
	brokers  map[int32]*census.Broker // nil once the round has ended
	count    int                      // of the partitions that the user may see
	troubled []*census.Partitions

	census  *census.Census // nil if no broker answers, or if isEmpty
	isEmpty bool           // the answer has no partition, as when an ACL hides them all
}

// brokers begins a new answer.
func (d *decoder) brokers(rest []byte) adapters.Outcome {
	view := &d.described.byBroker
	*view = brokerView{}
	var cluster *asked.Cluster
	if json.Unmarshal(rest, &cluster) != nil {
		return cut
	}
	if cluster != nil {
		view.brokers = map[int32]*census.Broker{}
		for _, id := range cluster.Unfenced {
			view.brokers[id] = &census.Broker{}
		}
		view.count = cluster.Partitions
	}
	return scan.Ignored(asked.WhyRound)
}

// partitions adds some that are in trouble. After a damaged line the counts would be too low, so the whole answer is dropped.
func (d *decoder) partitions(rest []byte) adapters.Outcome {
	view := &d.described.byBroker
	var p census.Partitions
	if json.Unmarshal(rest, &p) != nil || !p.IsValid() || view.brokers == nil {
		*view = brokerView{}
		return cut
	}
	for _, id := range p.Replicas {
		if view.brokers[id] == nil { // the answer does not tell a fenced broker from one that was unregistered
			view.brokers[id] = &census.Broker{IsFenced: true, Left: "is fenced"}
		}
	}
	view.troubled = append(view.troubled, &p)
	return scan.Ignored(asked.WhyRound)
}

// endRound returns the census, which may be that of an earlier round.
func (v *brokerView) endRound() *census.Census {
	switch {
	case v.brokers == nil:
	case v.count == 0:
		*v = brokerView{isEmpty: true}
	default:
		cluster := census.Cluster{Brokers: v.brokers, Count: v.count, Partitions: slices.Values(v.troubled), IsBrokersView: true}
		*v = brokerView{census: census.Take(cluster)}
	}
	return v.census
}

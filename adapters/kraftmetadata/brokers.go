package kraftmetadata

import (
	"encoding/json"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/internal/asked"
	"github.com/tracecheck/tracecheck/internal/census"
)

// This file reads what a broker has said of the partitions, and has package census judge it.

// brokerView is the latest that a broker has said.
type brokerView struct {
	brokers map[int32]*census.Broker
	tally   *census.Tally  // nil once the round has ended
	census  *census.Census // nil if no broker answers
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
		view.tally = census.NewTally(view.brokers, cluster.Partitions)
	}
	return scan.Ignored(asked.WhyRound)
}

// partitions adds some that are in trouble. After a damaged line the counts would be too low, so the whole answer is dropped.
func (d *decoder) partitions(rest []byte) adapters.Outcome {
	view := &d.described.byBroker
	var p census.Partitions
	if json.Unmarshal(rest, &p) != nil || !p.IsValid() || view.tally == nil {
		*view = brokerView{}
		return cut
	}
	for _, id := range p.Replicas {
		if view.brokers[id] == nil { // the answer does not tell a fenced broker from one that was unregistered
			view.brokers[id] = &census.Broker{IsFenced: true, Left: "is fenced"}
		}
	}
	view.tally.Add(&p)
	return scan.Ignored(asked.WhyRound)
}

// endRound returns the census, which may be that of an earlier round.
func (v *brokerView) endRound() *census.Census {
	if v.tally != nil {
		*v = brokerView{census: v.tally.Census()}
	}
	return v.census
}

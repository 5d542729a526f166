package events

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
	"github.com/tracecheck/tracecheck/spec/partitions"
)

// DataCondition is what the lines so far show of Kafka's records.
type DataCondition struct {
	Committed, Doubtful, Uncommitted uint64 // lost records that somebody may miss

	Unclean uint64 // elections
	AtRisk  uint64 // those after which a broker that is away may hold the only copy
}

// Losses publishes the losses and unclean elections that are new. A loss is published again if it turns out to be worse.
func (p *Publisher) Losses(ledger *partitions.Ledger) {
	if ledger.Seen() == p.accounted {
		return
	}
	p.accounted = ledger.Seen()
	account := ledger.Account()
	if account == nil {
		return
	}
	p.data, p.summed = sumUp(account), ledger.Seen()
	for _, e := range account.Elections {
		// The weight grows once a line shows who may hold the only copy.
		key := fmt.Sprint(UncleanElection, " ", e.Of, " ", e.Epoch, " ", e.Leader)
		p.publishData(key, 1+uint64(len(e.Holders)), e.Ref, Event{Kind: UncleanElection, Text: e.Message, Next: loss.Rescue(e)})
	}
	for i := range account.Losses {
		l := &account.Losses[i]
		key := fmt.Sprint(Loss, " ", l.Of, " ", l.First)
		p.publishData(key, max(1, l.Records+l.Committed), l.Ref, Event{Kind: Loss, Text: l.Message})
	}
}

// publishData publishes an event, unless one of its key has had that weight.
func (p *Publisher) publishData(key string, weight uint64, line spec.Ref, e Event) {
	if weight <= p.saved.Losses[key] {
		return
	}
	p.saved.Losses[key] = weight
	p.Publish(e, line, fmt.Sprint(key, " ", weight))
}

func sumUp(a *loss.Account) *DataCondition {
	sum := &DataCondition{Unclean: uint64(len(a.Elections))}
	for i := range a.Losses {
		if l := &a.Losses[i]; !l.Unacknowledged {
			sum.Committed += l.Committed
			sum.Doubtful += l.Doubtful
			sum.Uncommitted += l.Records - l.Committed - l.Doubtful
		}
	}
	for _, e := range a.Elections {
		if len(e.Holders) > 0 {
			sum.AtRisk++
		}
	}
	return sum
}

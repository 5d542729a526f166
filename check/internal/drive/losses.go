package drive

import (
	"fmt"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/loss"
)

// DataCondition is what the lines so far show of Kafka's records.
type DataCondition struct {
	Committed, Doubtful, Uncommitted uint64 // lost records that somebody may miss

	Unclean uint64 // elections
	AtRisk  uint64 // those after which a broker that is away may hold the only copy
}

// tellLosses passes on the losses and unclean elections that are new. A loss is told again if it turns out to be worse.
func (t *Monitor) tellLosses() {
	ledger := t.Checker.Ledger()
	if t.data != nil && ledger.Seen() == t.accounted {
		return
	}
	ledger.Forget()
	account := ledger.Account()
	if account == nil {
		return
	}
	t.data, t.accounted = sumUp(account), ledger.Seen()
	for _, e := range account.Elections {
		// The weight grows once a line shows who may hold the only copy.
		key := fmt.Sprint(UncleanElection, " ", e.Of, " ", e.Epoch, " ", e.Leader)
		t.tellData(key, 1+uint64(len(e.Holders)), e.Ref, Event{Kind: UncleanElection, Text: e.Message, Next: loss.Rescue(e)})
	}
	for i := range account.Losses {
		l := &account.Losses[i]
		key := fmt.Sprint(Loss, " ", l.Of, " ", l.First)
		t.tellData(key, l.Records+l.Committed, l.Ref, Event{Kind: Loss, Text: l.Message})
	}
}

// tellData publishes an event, unless one of its key has had that weight.
func (t *Monitor) tellData(key string, weight uint64, line spec.Ref, e Event) {
	if weight <= t.carried.Losses[key] {
		return
	}
	t.carried.Losses[key] = weight
	e.At = t.trace.Place(line)
	t.publish(e, t.keysOfLogs(fmt.Sprint(key, " ", weight))...)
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

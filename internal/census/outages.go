package census

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file finds out why partitions have no leader, groups those with the same cause, and puts that into words.

// An Outage is some partitions that are offline for the same reason.
type Outage struct {
	Partitions int
	Text       string // which they are, since when, and why; without a final period
}

// A need is what some offline partitions lack to have a leader again. The order is that of a report.
type need uint8

const (
	uncleanElection need = iota // no replica is in sync or eligible
	cleanElection               // one that Kafka may elect runs
	aBroker                     // those that Kafka may elect are stopped, or have lost their directory
	moreEvidence                // the ISR is empty, and the evidence does not show the ELR
)

// A cause is why some partitions are offline.
type cause struct {
	need    need
	awaited []int32 // for a clean election, only those that can lead
	failed  []int32 // those of them whose log directory is offline
	emptied []int32 // those of them whose broker has registered without that directory

	isLastKnown bool // the awaited one is not in sync, and only the last known leader

	// For an unclean election.
	shrunk  Mark
	cleared bool
}

// stranded are the offline partitions with one cause.
type stranded struct {
	cause
	Some
	since *Mark // of the one that has been offline for longest; nil if the evidence has no history
}

// causeOf tests whether a clean election is possible, now or after a broker's return, before it concludes that none is.
func (t *tally) causeOf(p *Partitions) cause {
	awaited, running := p.awaited(), t.running(p)
	switch ready := lists.Filter(without(awaited, p.Emptied), among(running)); {
	case len(ready) > 0:
		return cause{need: cleanElection, awaited: ready, isLastKnown: p.awaitsLastKnownLeader()}
	case len(awaited) > 0:
		return cause{
			need: aBroker, awaited: awaited, isLastKnown: p.awaitsLastKnownLeader(),
			failed: lists.Filter(awaited, among(p.Failed)), emptied: lists.Filter(awaited, among(p.Emptied)),
		}
	case p.HidesElr:
		return cause{need: moreEvidence}
	}
	c := cause{need: uncleanElection}
	if p.History != nil {
		c.shrunk, c.cleared = p.History.Shrunk, p.History.Cleared
	}
	return c
}

func (t *tally) addOutage(p *Partitions, c cause) {
	key := fmt.Sprint(c)
	group := t.outages[key]
	if group == nil {
		group = &stranded{cause: c}
		t.outages[key] = group
	}
	group.merge(p.Some)
	if p.History != nil && (group.since == nil || p.History.Since.Order < group.since.Order) {
		group.since = new(p.History.Since)
	}
}

func (t *tally) sortedOutages() []*stranded {
	return slices.SortedFunc(maps.Values(t.outages), func(a, b *stranded) int {
		return cmp.Or(cmp.Compare(a.need, b.need), cmp.Compare(b.Count, a.Count), a.Names[0].compare(b.Names[0]))
	})
}

func (t *tally) tell(s *stranded) string {
	text := s.choose("partition ", "partitions ") + s.list() + s.sinceWhen() + ". "
	switch s.need {
	case cleanElection:
		return text + fmt.Sprintf("Kafka has elected no leader, although it may elect %s, which %s", brokersNamed(s.awaited), prose.Choose(len(s.awaited), "runs", "run"))
	case aBroker:
		return text + t.whyAwaited(s)
	case moreEvidence:
		return text + "No replica is in sync, and the broker has not said which are eligible (ELR)"
	}
	return text + s.whyNobodyIsAwaited()
}

// sinceWhen begins with a space.
func (s *stranded) sinceWhen() string {
	offline := s.choose(" has", " have") + " been offline since "
	switch at := s.since; {
	case at == nil:
		return s.choose(" is", " are") + " offline"
	case at.Order == 0:
		return offline + "before the records that were read"
	case at.Time == 0:
		return offline + fmt.Sprint("offset ", at.Offset)
	}
	return offline + fmt.Sprintf("%s (offset %d)", prose.Moment(s.since.Time), s.since.Offset)
}

// where begins with a space, or is empty.
func (at Mark) where() string {
	if at.Offset == 0 {
		return ""
	}
	return fmt.Sprintf(" at offset %d", at.Offset)
}

func (t *tally) whyAwaited(s *stranded) string {
	var places []string
	for _, id := range s.awaited {
		places = append(places, fmt.Sprintf("on broker %d, %s", id, t.brokers[id].tell(id, s.cause)))
	}
	if s.isLastKnown {
		return "No replica is in sync or eligible (ELR). Kafka waits for the last known leader, although that may have lost records. It is " + places[0]
	}
	replicas := prose.Choose(s.Count*len(places), "replica is ", "replicas are ")
	return s.choose("Its", "Their") + " last in-sync " + replicas + strings.Join(places, ", and ")
}

// tell says what keeps a replica on a broker from leading. b is nil if it is not registered.
func (b *Broker) tell(id int32, c cause) string {
	switch {
	case b == nil:
		return "which is no longer registered"
	case slices.Contains(c.emptied, id):
		return "in a log directory that its new registration lacks"
	case slices.Contains(c.failed, id):
		return "whose log directory failed" + b.DirectoryFailedAt.where()
	}
	return "which " + b.Left + b.LeftAt.where()
}

func (s *stranded) whyNobodyIsAwaited() string {
	const nobody = "so Kafka elects no leader by itself"
	switch {
	case s.cleared:
		return fmt.Sprintf("%s eligible leader replicas (ELR) were cleared%s, as a change of min.insync.replicas does, %s", s.choose("Its", "Their"), s.shrunk.where(), nobody)
	case s.shrunk.Order != 0:
		return fmt.Sprintf("The last eligible leader replica (ELR) was dropped%s, as after a crash or a removal of its broker, %s", s.shrunk.where(), nobody)
	}
	return "No replica is in sync or eligible (ELR), " + nobody
}

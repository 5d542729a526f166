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

	// For an unclean election.
	shrunk     Mark
	cleared    bool
	lastLeader int32 // NoLeader if unknown
	leadsNow   bool  // it would be elected now
	leadsLater bool  // it would be elected once all replicas run
}

// stranded are the offline partitions with one cause.
type stranded struct {
	cause
	Some
	since    *Mark   // of the one that has been offline for longest; nil if the evidence has no history
	replicas []int32 // of the first one
}

// causeOf tests whether a clean election is possible, now or after a broker's return, before it concludes that none is.
func (t *Tally) causeOf(p *Partitions) cause {
	awaited, running := p.awaited(), t.plan.running(p)
	switch ready := lists.Filter(awaited, among(running)); {
	case len(ready) > 0:
		return cause{need: cleanElection, awaited: ready}
	case len(awaited) > 0:
		return cause{need: aBroker, awaited: awaited, failed: lists.Filter(awaited, among(p.Failed))}
	case p.HidesElr:
		return cause{need: moreEvidence}
	}
	c := cause{need: uncleanElection, lastLeader: p.lastLeader()}
	if p.History != nil {
		c.shrunk, c.cleared = p.History.Shrunk, p.History.Cleared
	}
	// The election takes the first replica that runs.
	c.leadsNow, c.leadsLater = slices.Index(running, c.lastLeader) == 0, slices.Index(p.Replicas, c.lastLeader) == 0
	return c
}

func (t *Tally) addOutage(p *Partitions, c cause) {
	key := fmt.Sprint(c)
	group := t.outages[key]
	if group == nil {
		group = &stranded{cause: c}
		t.outages[key] = group
	}
	if group.merge(p.Some); group.Names[0] == p.Names[0] {
		group.replicas = slices.Clone(p.Replicas)
	}
	if p.History != nil && (group.since == nil || p.History.Since.Order < group.since.Order) {
		group.since = new(p.History.Since)
	}
}

func (t *Tally) sortedOutages() []*stranded {
	return slices.SortedFunc(maps.Values(t.outages), func(a, b *stranded) int {
		return cmp.Or(cmp.Compare(a.need, b.need), cmp.Compare(b.Count, a.Count), a.Names[0].compare(b.Names[0]))
	})
}

func (t *Tally) tell(s *stranded) string {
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

func (t *Tally) whyAwaited(s *stranded) string {
	var places []string
	for _, id := range s.awaited {
		places = append(places, fmt.Sprintf("on broker %d, %s", id, t.brokers[id].tell(slices.Contains(s.failed, id))))
	}
	replicas := prose.Choose(s.Count*len(places), "replica is ", "replicas are ")
	return s.choose("Its", "Their") + " last in-sync " + replicas + strings.Join(places, ", and ")
}

// tell says what keeps a replica on a broker from leading. b is nil if it is not registered.
func (b *Broker) tell(isDirectoryOffline bool) string {
	switch {
	case b == nil:
		return "which is no longer registered"
	case isDirectoryOffline:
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

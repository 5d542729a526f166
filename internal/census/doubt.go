package census

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file finds the partitions in doubt, and collects the facts about their replicas.

// Table has the partitions in doubt. Users reach it through a report, so functions read it, and no methods.
type Table struct {
	rows []*Row // the gravest first
}

// Row is some partitions whose replicas are all in the same state. Reports have it as JSON.
type Row struct {
	Count       int       `json:"count"`
	Partitions  []Name    `json:"partitions"`  // sorted. A broker's answer names only the first few
	MayTruncate bool      `json:"mayTruncate"` // the disks that were read show that
	Replicas    []Replica `json:"replicas"`

	unclean   Unclean
	isHealthy bool // it is shown only because a stray log has records of its own
}

// Replica is the facts about one. A nil field is unknown.
type Replica struct {
	Broker         int32   `json:"broker"`
	Directory      string  `json:"directory,omitempty"`
	Aside          string  `json:"aside,omitempty"` // see [Log.Aside]
	LastEpoch      *int64  `json:"lastEpoch"`       // also nil for an empty log
	EndOffset      *int64  `json:"endOffset"`
	HighWatermark  *int64  `json:"highWatermark"`
	StoppedCleanly *bool   `json:"stoppedCleanly"`
	Metadata       listing `json:"metadata"`
	Holds          holding `json:"holds"`

	mayLead    bool
	isLeftover bool // Kafka does not use it: it is set aside, or the partition is no longer assigned to its broker
}

const unknown = "unknown"

// A listing is where the metadata has a replica. JSON has these values.
type listing string

const (
	inIsr          listing = "ISR"
	inElr          listing = "ELR"
	inLastKnownElr listing = "last-ELR"
	outside        listing = "out"
)

func (p *Partitions) listingOf(broker int32) listing {
	switch {
	case slices.Contains(p.Isr, broker):
		return inIsr
	case slices.Contains(p.Elr, broker):
		return inElr
	case slices.Contains(p.LastKnownElr, broker):
		return inLastKnownElr
	case p.HidesElr:
		return unknown
	}
	return outside
}

// A survey makes the table of a cluster.
type survey struct {
	cluster Cluster
	disks   Disks // nil if none was read
	rows    map[string]*Row
}

func newSurvey(cluster Cluster, disks Disks) *survey {
	return &survey{cluster: cluster, disks: disks, rows: map[string]*Row{}}
}

// WithoutMetadata returns the table of partitions that only the disks show. Each needs only its name, topic id and replicas.
func WithoutMetadata(partitions iter.Seq[*Partitions], disks Disks) Table {
	s := newSurvey(Cluster{}, disks)
	for p := range partitions {
		p.HidesElr = true
		s.add(p, false)
	}
	return s.table()
}

// add keeps partitions that the metadata or the disks put in doubt. isImpaired says that they are offline or under-replicated.
func (s *survey) add(p *Partitions, isImpaired bool) {
	mayDiffer := isImpaired && len(p.Replicas) > 1
	if !mayDiffer && s.disks == nil {
		return
	}
	var logs []Log
	if s.disks != nil {
		logs = s.disks(p, s.cluster.Brokers)
	}
	isInDoubt := func(replicas []Replica) bool { return mayDiffer || slices.ContainsFunc(replicas, Replica.lacksRecords) }
	replicas := s.replicasOf(p, logs)
	if !isInDoubt(replicas) {
		return
	}
	// A stray log never leads or follows, so no start truncates it, or another log to match it.
	inUse := s.replicasOf(p, lists.Filter(logs, func(log Log) bool { return log.Aside != "stray" }))
	row := &Row{Replicas: replicas, MayTruncate: mayTruncate(inUse), unclean: p.Unclean, isHealthy: !isInDoubt(inUse)}
	key := fmt.Sprint(row.state(), p.Unclean, row.MayTruncate, row.isHealthy)
	for _, r := range replicas {
		key += fmt.Sprint(r.Directory, r.mayLead)
	}
	row = cmp.Or(s.rows[key], row)
	row.Count += p.Count
	row.Partitions = append(row.Partitions, p.Names...)
	s.rows[key] = row
}

// replicasOf returns a line for each log that was read, and for each replica that was not.
func (s *survey) replicasOf(p *Partitions, logs []Log) (replicas []Replica) {
	for _, id := range p.Replicas {
		if !slices.ContainsFunc(logs, func(log Log) bool { return log.Broker == id && log.Aside == "" }) {
			replicas = append(replicas, Replica{Broker: id, Metadata: p.listingOf(id), Holds: unread, mayLead: s.mayLead(p, id)})
		}
	}
	for _, log := range logs {
		r := Replica{Broker: log.Broker, Metadata: p.listingOf(log.Broker)}
		r.isLeftover = log.Aside != "" || !slices.Contains(p.Replicas, log.Broker)
		r.mayLead = !r.isLeftover && s.mayLead(p, log.Broker)
		r.describe(&log, logs)
		replicas = append(replicas, r)
	}
	slices.SortStableFunc(replicas, func(a, b Replica) int { return cmp.Or(cmp.Compare(a.Broker, b.Broker), cmp.Compare(a.Aside, b.Aside)) })
	return replicas
}

// mayLead is false only if the evidence rules it out. It predicts no election.
func (s *survey) mayLead(p *Partitions, id int32) bool {
	switch {
	case p.Unclean != UncleanOff: // server.properties may allow unclean elections
		return true
	case s.cluster.unreadVoters != nil: // a later record may have changed the ISR
		return true
	case len(p.awaited()) == 0: // somebody will have to force an election
		return true
	}
	return p.listingOf(id) != outside
}

func (r *Replica) describe(log *Log, all []Log) {
	r.Directory, r.Aside, r.Holds = log.Directory, log.Aside, log.compare(all)
	r.EndOffset, r.HighWatermark = new(log.End), log.High
	if n := len(log.Epochs); n > 0 {
		r.LastEpoch = new(int64(log.Epochs[n-1].Number))
	}
	if !log.IsMissing { // a new disk does not show how the broker stopped
		r.StoppedCleanly = new(log.StoppedCleanly)
	}
}

// lacksRecords reports whether the disks show that. Even the longest log may end below its own high watermark.
func (r Replica) lacksRecords() bool {
	if r.isLeftover { // it need not have any
		return false
	}
	if r.Holds == most {
		return r.HighWatermark != nil && *r.EndOffset < *r.HighWatermark
	}
	return r.Holds != unread
}

func (r Replica) isShort() bool { return r.Holds == less || r.Holds == nothing }

// hasOwnRecords reports whether a log has records, and no other one has those and more.
func (r Replica) hasOwnRecords() bool { return r.LastEpoch != nil && !r.isShort() }

// endangers reports whether a replica may make others drop records, or drop its own.
func (r Replica) endangers() bool {
	if r.isShort() {
		return r.mayLead
	}
	return r.Holds == diverged || r.Holds == damaged && !r.isLeftover
}

func mayTruncate(replicas []Replica) bool {
	return slices.ContainsFunc(replicas, Replica.endangers) && slices.ContainsFunc(replicas, Replica.hasOwnRecords)
}

// gravity orders the rows, since a screen may not hold all.
func (row *Row) gravity() int {
	needsNoUncleanElection := func(r Replica) bool { return r.endangers() && r.Metadata != outside }
	switch {
	case row.MayTruncate && slices.ContainsFunc(row.Replicas, needsNoUncleanElection):
		return 3
	case row.MayTruncate:
		return 2
	case slices.ContainsFunc(row.Replicas, Replica.lacksRecords):
		return 1
	}
	return 0
}

func (s *survey) table() Table {
	for _, row := range s.rows {
		slices.SortFunc(row.Partitions, Name.compare)
	}
	return Table{slices.SortedFunc(maps.Values(s.rows), func(a, b *Row) int {
		return cmp.Or(cmp.Compare(b.gravity(), a.gravity()), a.Partitions[0].compare(b.Partitions[0]))
	})}
}

// Rows returns all rows of a table.
func Rows(t Table) []*Row { return t.rows }

func partitionsOf(rows []*Row) (all Some) {
	for _, row := range rows {
		all.merge(Some{Count: row.Count, Names: row.Partitions})
	}
	return all
}

// Package health says whether a cluster works at the end of its evidence.
//
// Logs, status output and the answers of a running cluster only describe what they show, as a [Group]. [Assess] alone draws the
// conclusions: the word, how many more members may fail, and the next step. Health decides no verdict.
package health

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/spec"
)

// Group is what the evidence shows of one Raft group. Whatever it does not show stays zero.
type Group struct {
	Name   string // such as "stream ORDERS"; empty for the only group of a cluster
	Source Source
	System advice.System
	Words  Words

	Members  []Member
	List     List // how complete Members is
	Voters   int  // how many vote, if the evidence counts them and does not say which; otherwise 0
	Expected int  // how many voters the cluster is meant to have; 0 if not shown

	Claims []Claim
	Outage *Outage // nil unless the evidence shows that the last leader was lost, and would have shown a successor
	Alarms []Alarm

	// Cuts are the links that carry nothing. SeesLinks says that the evidence would also show one between two followers.
	Cuts      []Cut
	SeesLinks bool

	// MayMissFailure says that a follower which has failed since its last contact need not show.
	MayMissFailure bool

	// Internal says that the group holds no data of clients, as the meta group of NATS.
	Internal bool

	// Troubles are clauses about a weakness whose member is not known: "a voter is 5,000 records behind the leader".
	Troubles []string
	// Census is how the partitions stand that Kafka's quorum manages; nil if the evidence does not show them.
	Census *census.Census

	// [Assess] derives these from Census, for programs that were written before it. Service has clauses about the brokers and partitions.
	Service  []string
	Impaired bool   // clients suffer: a partition is offline, or below min.insync.replicas
	Remedy   string // the steps that bring offline partitions back; empty if there are none

	// LacksLogs says that some server may have no log among these, or only a part of it.
	LacksLogs bool

	// Gaps are clauses about what the evidence cannot show. They explain a health that is [Unknown].
	Gaps []string

	// Guesses are what the observations rest on, each to follow "if". With any, the health is [Unknown].
	Guesses []string
}

// Source is a kind of evidence.
type Source uint8

// The sources.
const (
	Status  Source = iota // the output of a system's own tool
	Answers               // tracecheck has asked the members
	Logs
)

// Words are what a system calls the unit of a position, and a term.
type Words struct{ Unit, Term string }

// List says how complete a list of members is.
type List uint8

// The kinds of lists.
const (
	Partial  List = iota // voters may be missing
	Servers              // it has all servers, of which the group may use only some
	Presumed             // nothing suggests another voter, so a count is given with that condition
	Stated               // it is the cluster's own configuration
)

// Member is the latest that is known of one member.
type Member struct {
	Name      string
	Address   string // at which its peers reach it; may be empty
	NonVoter  string // its system's word for a member without a vote, "learner" or "observer"; empty for a voter
	Condition Condition
	Why       string // what shows the condition, for the table: "connection refused"; may be empty
	Errors    string // what it reports itself, apart from that

	HasSlowDisk bool // whatever its condition

	Term, Position uint64 // Position is in [Words.Unit]
	Size           uint64 // of its database, in bytes

	Line spec.Ref // the line of a log that shows the condition
	At   string   // the same in any other file: "status.txt:4"
}

// Condition says whether a member can store a new entry.
type Condition uint8

// The conditions. Only Absent, Adrift and Full show that the cluster has to do without the member.
const (
	Unseen Condition = iota // it was not asked, or has no log
	Stores
	Behind      // it does not keep up with the leader
	Silent      // it does not answer us, and no member says whether it takes part
	Absent      // it is down, or the cluster does not reach it
	Adrift      // it runs, and has no leader
	Full        // it runs, and cannot write to its disk
	Partitioned // it has a leader, and is at one end of a [Cut]; only [Assess] sets this
	Slow        // its disk is too slow for it to lead, or to acknowledge in time
	Crashing    // it runs for now, and has crashed again and again
	Deposed     // it answers as the leader of a term that a majority has left; only [Assess] sets this
)

// String returns the word in reports.
func (c Condition) String() string {
	return [...]string{"unknown", "ok", "behind", "no-answer", "away", "leaderless", "cannot-write", "partitioned", "slow", "crashing", "deposed"}[c]
}

// Claim says who leads according to whom.
type Claim struct {
	Leader string // empty if By shows only that it has a leader
	Term   uint64
	By     string // equal to Leader if that says so itself
	Line   spec.Ref
}

// Cut says that the member From has no connection to the member To.
type Cut struct{ From, To string }

// Outage is a time without a leader that lasts to the end.
type Outage struct {
	Text string // a clause: "no leader since 11:42:12"
	Line spec.Ref

	IsPlanned bool // all servers were told to stop
}

// Alarm is a state in which the whole cluster rejects writes.
type Alarm struct {
	Text   string      // a clause
	Repair spec.Repair // the steps that clear the alarm; none if another part of the report gives the steps
	Line   spec.Ref

	IsInRepair bool // some of those steps were taken, and the last one may not be logged
}

// AlarmIsOver is the guess of a health whose alarm was in repair when the lines last showed it.
const AlarmIsOver = "the alarm NOSPACE was disarmed"

// Member returns the member of a name, or nil.
func (g *Group) Member(name string) *Member {
	if k := slices.IndexFunc(g.Members, func(m Member) bool { return m.Name == name }); k >= 0 {
		return &g.Members[k]
	}
	return nil
}

// voters returns the names of the voters that are in one of some conditions, or of all.
func (g *Group) voters(in ...Condition) []string {
	return namesOf(g.Members, func(m Member) bool { return m.NonVoter == "" && (in == nil || slices.Contains(in, m.Condition)) })
}

func namesOf(members []Member, is func(Member) bool) (names []string) {
	for _, m := range members {
		if is(m) {
			names = append(names, m.Name)
		}
	}
	return names
}

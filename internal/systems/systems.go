// Package systems has one value for each system, which lists all that tracecheck knows of it. Other packages ask that value,
// and compare no names. It holds only data: the code that reads a disk or asks a server lies in the layers above, so
// whoever imports this package links none of that.
package systems

import (
	"slices"
	"time"
)

// All has one value for each system. Every log is searched for the messages of all of them, because Raft libraries are embedded
// in many programs, and because a log may have no adapter. Where two messages of one kind fit a line, the earlier system wins.
var All = []*System{
	EtcdRaft, Etcd, HashicorpRaft, Consul, Nomad, Vault, Rqlite, Kafka, ZooKeeper, NATS, MongoDB, RabbitMQ, TiKV,
	CockroachDB, Dragonboat, NuRaft, Dqlite, RedisRaft, SOFAJRaft, Zeebe, Redpanda, ScyllaDB, Openraft, Patroni,
	Bbolt, Host,
}

// A System is one program or library.
type System struct {
	Name     string   // as its logs and the kept answers have it
	Library  bool     // it runs inside other programs, so its messages do not say whose log this is
	Adapters []string // those that read its logs, the usual one first
	Words    []string // in lower case; a line that has one may be worth showing to the adapters
	Manual   string   // the page on recovering a member; empty if none is known, since a front page helps nobody

	// LogsJSON says that its own logger may write JSON, with values in keys beside the message. Its patterns then see such a line
	// whole. Those of any other system see only the text that a logger has put into the JSON.
	LogsJSON bool

	// MissesLeader is how soon a server without a leader logs that, at the default level; 0 if it may never do so.
	MissesLeader time.Duration
	// MissesFollowers says that a leader logs a follower which does not answer.
	MissesFollowers bool
	// MissesPeers says that every server, and not only the leader, keeps logging a peer that it does not reach.
	MissesPeers bool
	// HidesHealth says that its logs may show neither that a member has failed nor that it is back, so they leave the health unknown.
	HidesHealth bool

	// RemovesForGood says that a member which was removed can never join again with its data, because that has its id.
	RemovesForGood bool

	// HasPartitions says that the data of clients is in partitions with leaders of their own, which its Raft only manages.
	HasPartitions bool

	// SkipsTerm says that a leader which has lost its majority may move to the next term without a campaign, as in Kafka 4.
	SkipsTerm bool

	// Election is how long an ordinary election may take with the default settings; 0 if that is not known.
	Election time.Duration

	// OfClients are parts of lines that the program writes only when it runs as a client agent, which has no Raft.
	OfClients []string

	// A part that it lacks is nil.
	Group     *GroupName
	Data      *Data
	Status    *Status
	Disks     *Disks
	Collector *Collector
	Recovery  *Recovery

	// The rest is what it says in its log, apart from the steps of its protocol. The first list with a message that fits a line
	// decides, in this order.
	Alarms   []Message // it says that its log, its data or its consensus is broken; a timeout or a full disk is no alarm
	Life     []Message // starts, stops, and what an operator does
	Troubles []Message // they break no rule, but often explain why a leader was lost
	Deaths   []Message // it ends with an error

	// Errors give the next step for the error with which a process ends, or which no other message describes.
	Errors []Message

	// Ordinary are parts of the warnings and errors that it prints in healthy starts, and when servers are killed, stopped,
	// paused or cut off. The list may be incomplete: a report then shows one message more. A line end marks the end of a message.
	Ordinary []string
}

// Data is how a report speaks of what the servers hold. The evidence of all systems that share one is checked together.
type Data struct {
	Name  string // in place of the adapter, in a report without logs
	Needs string // the disks that show whether the servers hold the same data; empty if none are read
}

// Status describes what the system's tools print about its members. The patterns are regular expressions. They recognise
// output that is too broken to be parsed, which must not be taken for a log.
type Status struct {
	Unit   string // in which the members' positions count, such as "entry"
	Files  string // matches the names that the manual and people give to such files
	Begins string // matches the beginning of a value in JSON
	Within string // matches a line within one
}

// Disks says how a system whose disks are read treats its log, and what it calls things. The released type survivors.System
// is made from it, and explains the flags.
type Disks struct {
	Name        string // of the layout; only disks with the same one are compared
	Entry, Term string // its words: "entry" or "record", "term" or "epoch"
	Member      string // the prefix of a member's id, such as "node "; usually empty

	FromZero, CommittedOnly, ChangesOnCommit, RepeatsVote bool
}

// A Collector says how the members of a running cluster are reached.
type Collector struct {
	Scheme    string // of its addresses, without "://"
	API       string // what is asked, for errors
	Port      string // for a host without one
	TLSPort   string // the usual one with TLS, if that is another
	Accounts  bool   // its users and roles are asked for apart from its data
	Written   string // its word for when a row was written last, such as "revision"; empty if it has no rows
	Variables Variables

	TokenHeader string // carries the token; empty if it has none
	Group       string // the one whose leader the members name, if they run several Raft groups

	// Unasked is what the members hold besides that which is compared. It follows the words "not checked".
	Unasked string
	// Otherwise is the evidence in which that is compared; empty if there is none.
	Otherwise string
}

// Variables names the environment variables of a system's own tool. Those that it lacks are empty.
type Variables struct {
	Address, UseTLS          string // they only say whether to use TLS
	CA, CAFolder, Cert, Key  string
	ServerName               string
	Token, TokenFile         string
	User, Password, HTTPAuth string
}

// Find returns the first system that meets a condition, or nil.
func Find(is func(*System) bool) *System {
	if at := slices.IndexFunc(All, is); at >= 0 {
		return All[at]
	}
	return nil
}

// String returns its name.
func (s *System) String() string { return s.Name }

// Adapter returns the one that usually reads its logs, or "".
func (s *System) Adapter() string {
	if len(s.Adapters) == 0 {
		return ""
	}
	return s.Adapters[0]
}

// InAnyProgram reports whether programs without consensus print the system's messages too.
func (s *System) InAnyProgram() bool { return s.Library && len(s.Adapters) == 0 }

package names

import (
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// Step is what an event does.
type Step uint8

// The steps. Saved mappings hold their numbers, so a new one comes last. Their order means nothing.
const (
	Unknown Step = iota
	Ignore       // the line is about the network or the test
	Begin        // a run begins
	Observe
	Dismiss // the event changes nothing, and its values may be those of a message or a client
	ChangeRole
	UpdateTerm
	Restart
	Stop
	Timeout
	BecomePreCandidate
	BecomeLeader
	BecomeFollower
	BecomeObserver
	BecomeVoter
	ClientRequest
	Append
	Truncate
	AdvanceCommit
	Apply
	Acknowledge
	Snapshot
	Reconfigure
	RequestVote
	RequestPreVote
	AppendEntries
	Heartbeat
	InstallSnapshot
	TimeoutNow
	BeginQuorumEpoch
	EndQuorumEpoch
	Fetch
	Recover // a restart, or the end of a pause
	Persist // the variables go to disk, possibly in the middle of another step
	Accuse  // the program reports that it has broken a rule
	numSteps
)

// Topic is what a step is about.
type Topic uint8

// The topics.
const (
	NoTopic      Topic = iota // the step changes no variable of Raft
	OfState                   // it only shows variables
	OfProcess                 // a start or a stop
	OfRole                    // a change of the term or the role
	OfLog                     // entries, commits and snapshots
	RaftMessage               // a message of the paper
	KRaftMessage              // a message that only Kafka has
)

// steps has the documented name of each step, and other ways to say it. Only the stems of a phrase count, in any order.
// A sure phrase can hardly mean anything else. A likely one can, as "start" and "leader" do.
var steps = [numSteps]struct {
	name         string
	topic        Topic
	sure, likely string
}{
	Unknown: {name: "unknown"},
	Ignore:  {name: "ignore"},
	Begin:   {name: "BeginRun", sure: "config, run config, run, run start config"},
	Dismiss: {name: "Dismiss", sure: `no leader client request, end, run end, result, run result, client, client retry, client timeout,
		client no leader, no leader, read, client read, lost, run stop, run state, heartbeat timeout, match, next, election lost, split vote, quorum,
		timeout reset, timeout set, timeout start, pre vote won, fetch timeout, vote count, vote tally, commit quorum, propose term`},
	Accuse: {name: "Accuse"},

	Observe: {"Observe", OfState, "state, tick, state snapshot, end state, log state, end log, leader change, discover leader, follow leader, vote self", ""},
	Persist: {"Persist", OfState, "persist state, persist vote, persist term", ""},

	Restart: {"Restart", OfProcess, "restart state, stop restart", "start, start state, load state"},
	Recover: {"Recover", OfProcess, "recover state, stop recover", "up"},
	Stop:    {"Stop", OfProcess, "down, stop down", "state change stop"},

	ChangeRole: {"ChangeRole", OfRole, "change, become", ""},
	UpdateTerm: {"UpdateTerm", OfRole, "term advance, higher term, discover higher term, discover term, observe higher term", "term"},
	Timeout: {"Timeout", OfRole, `election timeout, start election, become candidate, candidate, change candidate,
		timeout become candidate, election timeout become candidate, step up candidate, candidate start election, campaign, start campaign`, "election, timeout start election"},
	BecomePreCandidate: {"BecomePreCandidate", OfRole, "start pre vote, start pre election, become prospective, prospective, change prospective", ""},
	BecomeLeader:       {"BecomeLeader", OfRole, "won, won election, won leader, change to leader, won election become leader, step up leader", "leader, start leader, election yes, state change leader"},
	BecomeFollower: {"BecomeFollower", OfRole, `follower, step down, stepdown, change follower, step down follower, step up follower, leader step down, resign,
		leader resign, become resign, change resign, become unattached, unattached, change unattached, step down higher term,
		discover higher term step down, step down no quorum, leader step down no quorum`, "lost leader"},
	BecomeObserver: {"BecomeObserver", OfRole, "change observer", ""},
	BecomeVoter:    {"BecomeVoter", OfRole, "change voter", ""},

	ClientRequest: {"ClientRequest", OfLog, `propose, client propose, client command, client write, client append, leader append, leader noop,
		leader append noop, propose command, client request append, append client command`, "write, command"},
	Append: {"Append", OfLog, "follower append, log write, overwrite, follower store, metadata append, append noop, append command",
		"log change, store, noop, log add, entry add"},
	Truncate: {"Truncate", OfLog, "conflict truncate, follower truncate, remove conflict", "conflict"},
	AdvanceCommit: {"AdvanceCommitIndex", OfLog, `commit, commit change, leader commit, follower commit, leader commit advance,
		follower commit advance, follower commit change, discover commit`, ""},
	Apply:       {"Apply", OfLog, "apply command, apply state, apply commit, apply noop", ""},
	Acknowledge: {"Acknowledge", OfLog, "client commit, client request commit", "client response, client ack, write ack, propose ack"},
	Snapshot:    {"Snapshot", OfLog, "take snapshot, compact, persist snapshot", ""},
	Reconfigure: {"ChangeConfiguration", OfLog, "apply config, add voter, remove voter", "add, remove"},

	RequestVote:      {"RequestVote", RaftMessage, "vote, rv, become voted", ""},
	RequestPreVote:   {"RequestPreVote", RaftMessage, "pre vote", ""},
	AppendEntries:    {"AppendEntries", RaftMessage, "ae, replicate", ""},
	Heartbeat:        {name: "Heartbeat", topic: RaftMessage},
	InstallSnapshot:  {"InstallSnapshot", RaftMessage, "fetch snapshot, apply snapshot, recover snapshot, load snapshot", ""},
	TimeoutNow:       {"TimeoutNow", RaftMessage, "transfer leader", ""},
	BeginQuorumEpoch: {"BeginQuorumEpoch", KRaftMessage, "begin epoch, begin quorum", ""},
	EndQuorumEpoch:   {"EndQuorumEpoch", KRaftMessage, "end epoch, end quorum", ""},
	Fetch:            {name: "Fetch", topic: KRaftMessage},
}

// Topic returns what a step is about.
func (s Step) Topic() Topic { return steps[s].topic }

// Certainty says how far the reading of a name can be trusted.
type Certainty uint8

// The degrees of certainty.
const (
	Sure   Certainty = iota // a listed phrase accounts for all its words. The values of the trace may still speak against it
	Likely                  // only some of the words suggest it, or the phrase may mean something else
	Stated                  // the name is a documented one, or a mapping gives the step
)

// Event is what the name of an event says.
type Event struct {
	Step            Step
	Certainty       Certainty
	Sends, Receives bool
	Request         bool // the name says that the message is a request
	Response        bool
	Impersonal      bool       // as in "new leader", which may be another server
	NoOp            bool       // its entry is a no-op
	Resigns         bool       // it is KRaft's Resign, which only a leader does. Other names for stepping down fit any role
	Reads           bool       // it answers a read. Similar names, such as "read index", may stand for its beginning
	OfSpec          bool       // the name is that of an action of the specification, so it has the meaning of that action
	Result          spec.Truth // as in "vote_granted"
}

// IsMessage reports whether the event is about a message.
func (e Event) IsMessage() bool {
	return e.Step.Topic() == RaftMessage || e.Step.Topic() == KRaftMessage
}

// HasDirection reports whether the name says anything about who sends a message, or whether that is an answer.
func (e Event) HasDirection() bool { return e.Sends || e.Receives || e.Request || e.Response }

// MaySendRequest reports whether the name says that a message is sent, and does not call it an answer.
func (e Event) MaySendRequest() bool { return e.Sends && !e.Response }

// IsRequest reports whether a type of message has an answer, which is the next type.
func IsRequest(t spec.MessageType) bool { return t%2 == 1 && t != spec.TimeoutNow }

// String returns a name that [EventOf] reads as e.
func (e Event) String() string {
	name := steps[e.Step].name
	if !e.IsMessage() {
		return name
	}
	if !e.Request {
		name = strings.TrimPrefix(name, "Request")
	}
	switch {
	case e.Sends:
		name = "Send" + name
	case e.Receives:
		name = "Handle" + name
	}
	if e.Response {
		name += "Response"
	}
	return name + map[spec.Truth]string{spec.Holds: "Accepted", spec.Fails: "Rejected"}[e.Result]
}

package core

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// The safety proof covers Core.tla ("the core"), an abstract Raft without a network. This file lets tests show that a run of the detailed
// model Raft.tla, or a random walk of package holes, is also a run of the core. For each step, [Refinement.Follow] looks for actions
// of the core that take the server to the same term, role, log and commit index. It fails if a guard, which is a named precondition
// of such an action, forbids that.

// searches lets the evaluator find the arguments that Raft.tla does not have. Each of these is a step of Core.tla.
const searches = `---- MODULE Searches ----
EXTENDS Core
VoteFor(i, c, n) == \E <<d, t, l>> \in asked : d = c /\ t = term[i] /\ Len(l) = n /\ Vote(i, c, l)
WinsBy(i, d)     == \E Q \in {{v \in Server : HasVoteOf(i, v)}, Server} : Win(i, d, Q)
Wins(i)          == \E d \in Configs(log[i]) : WinsBy(i, d)
Writes(i, l)     == IsStep(l) /\ Write(i, l)
CommitsBy(i, l, c, d) == \E Q \in {{v \in Server : <<v, l>> \in acks}, Server} : Commit(i, l, c, d, Q)
Commits(i, l, c) == \E d \in Configs(log[i]) : CommitsBy(i, l, c, d)
HasNoVote(i)     == (\A <<v, t, c, l>> \in votes : v # i \/ t # term[i]) /\ UNCHANGED <<memory, keptTerm, said, history>>
Terms            == 0..%d
Unless(name, condition) == IF name \in {%s} THEN TRUE ELSE condition
====`

// Variant chooses the constants of Core.tla. That module explains each flag where it declares it.
type Variant struct {
	Servers, Voters                       value.Value
	MaxTerm                               int64
	AsksEarly, MayFall, OnApply, ByFormer bool
	SendsLate, PastRequest                bool
	AsksItself                            bool // OwnVote is FALSE

	Without []string // the names of the guards that are taken out
}

// Server is what the core has of a server of Raft.tla: the refinement mapping.
type Server struct {
	Term, Log, Commit value.Value
	Role              string
}

// Read maps a server of a state whose variables get returns.
func Read(get func(variable string) value.Value, name value.Value) Server {
	own := func(variable string) value.Value { return value.Apply(get(variable), name) }
	settled := max(number(own("commitIndex")), number(own("lastApplied")))
	return Server{own("currentTerm"), own("log"), prefix(own("log"), settled), own("state").String()}
}

// Step is a step of Raft.tla, as far as it matters to the core.
type Step struct {
	Name    value.Value // of the server that acts
	After   Server
	Crashes bool
	Sends   string      // the type of a request for votes, or of an answer that agrees; otherwise empty
	To      value.Value // the candidate of a vote
	Index   int64       // the length of the log that is voted for, or acknowledged

	// Config is the log up to the configuration with which the server counts. If it is nil, any that the core allows will do.
	Config *value.Value

	// About is the log that is voted for or acknowledged. If it is nil, Index selects one.
	About *value.Value

	Appends  bool // the server writes an entry of its own, whatever its role
	Unstored bool // it sends the message without storing its term first
}

// Sending returns the step with a message that it sends. request is the one that it handles, if any.
func (s Step) Sending(m, request value.Value) Step {
	switch kind := field(m, "type").String(); {
	case kind == "RequestVoteRequest":
		s.Sends = kind
	case kind == "RequestVoteResponse" && field(m, "voteGranted") == value.True:
		s.Sends, s.To, s.Index = kind, field(m, "to"), number(field(request, "lastLogIndex"))
	case kind == "AppendEntriesResponse" && field(m, "success") == value.True:
		s.Sends, s.Index = kind, number(field(m, "matchIndex"))
	}
	return s
}

// Refinement is a state of Core.tla that follows a behaviour of Raft.tla. It only proposes actions, and the guards in Core.tla
// itself decide. So whatever it accepts is a behaviour of the core. A copy is independent of the original.
type Refinement struct {
	model      *explore.Model
	state      explore.State
	asksEarly  bool
	hasOwnVote bool
	unstored   bool   // see [Step.Unstored]
	refused    string // the last action that could not be taken
}

// New returns the initial state of the core.
func New(t testing.TB, v Variant) Refinement {
	truth := func(b bool) value.Value { return value.Is(b).Value() }
	config := fmt.Sprintf(`INIT Init NEXT Next CONSTANTS Server = %s Voters = %s Term <- Terms Log = {} Quorum = {} Guard <- Unless
		OwnVote = %s SendsLate = %s PastRequest = %s AsksEarly = %s MayFall = %s OnApply = %s ByFormer = %s`,
		v.Servers.Whole(), v.Voters.Whole(), truth(!v.AsksItself),
		truth(v.SendsLate), truth(v.PastRequest), truth(v.AsksEarly), truth(v.MayFall), truth(v.OnApply), truth(v.ByFormer))
	var without []string
	for _, guard := range v.Without {
		without = append(without, strconv.Quote(guard))
	}
	m := explore.Compile(t, ParseText(t, "Searches", fmt.Sprintf(searches, v.MaxTerm, strings.Join(without, ", "))), config)
	return Refinement{model: m, state: m.Initial()[0], asksEarly: v.AsksEarly, hasOwnVote: !v.AsksItself}
}

// Follow takes the steps of the core that lead the server of a step to its new state.
func (r *Refinement) Follow(s Step) error {
	i, to := s.Name, s.After
	r.unstored = s.Unstored
	survives := !s.Crashes || r.take("Crash", i, to.Term, to.Log, to.Commit)
	if !survives || !r.reachRole(i, to, s.Config) || !r.reachLog(i, to, s.Appends) || !r.reachCommit(i, to, s.Config) || !r.sends(s) {
		return fmt.Errorf("the core refuses %s of server %s", r.refused, i)
	}
	return nil
}

// Take takes one action of the core, or of the module Searches.
func (r *Refinement) Take(action string, args ...value.Value) error {
	if !r.take(action, args...) {
		return fmt.Errorf("the core refuses %s of server %s", action, args[0])
	}
	return nil
}

// counts takes Wins or Commits, by a certain configuration unless that is nil.
func (r *Refinement) counts(action string, config *value.Value, args ...value.Value) bool {
	if config == nil {
		return r.take(action, args...)
	}
	return r.take(action+"By", append(args, *config)...)
}

func (r *Refinement) take(action string, args ...value.Value) bool {
	next, ok := r.model.Take(r.state, action, args...)
	if r.refused = action; ok {
		r.state = next
	}
	return ok
}

func (r *Refinement) has(variable string, i, v value.Value) bool {
	return value.Identical(value.Apply(r.state.Get(variable), i), v)
}

func (r *Refinement) isAmong(set string, i value.Value) bool {
	return value.In(i, r.state.Get(set)) == value.Yes
}

// promises takes an action that needs the term on the disk. From then on, the core refuses a crash that loses it.
func (r *Refinement) promises(action string, args ...value.Value) bool {
	return (r.unstored || r.take("Store", args[0])) && r.take(action, args...)
}

func (r *Refinement) reachRole(i value.Value, to Server, config *value.Value) bool {
	stands, leads, sameTerm := to.Role == "Candidate", to.Role == "Leader", r.has("term", i, to.Term)
	switch {
	case sameTerm && stands == r.isAmong("standing", i) && leads == r.isAmong("leading", i):
		return true
	case stands:
		return r.take("Stand", i, to.Term) && (!r.asksEarly || r.take("Ask", i))
	case leads: // its own vote binds it only if it is needed
		wins := r.counts("Wins", config, i) || r.hasOwnVote && r.promises("Vote", i, i, to.Log) && r.counts("Wins", config, i)
		return sameTerm && wins && r.take("Tell", i, to.Term, to.Commit)
	}
	return r.take("Enter", i, to.Term)
}

func (r *Refinement) reachLog(i value.Value, to Server, appends bool) bool {
	switch {
	case r.has("log", i, to.Log):
		return true
	case to.Role == "Leader" || appends:
		return r.take("Writes", i, to.Log)
	}
	return r.take("Take", i, to.Log)
}

func (r *Refinement) reachCommit(i value.Value, to Server, config *value.Value) bool {
	if r.has("commit", i, to.Commit) || r.take("Learn", i, to.Commit) {
		return true
	}
	n := number(value.Len(to.Commit)) // it counts the first entry of its own term from there on
	for n < number(value.Len(to.Log)) && !value.Identical(field(value.Apply(to.Log, value.Int(n)), "term"), to.Term) {
		n++
	}
	counts := func(n int64) bool {
		entry := prefix(to.Log, n)
		commits := func() bool { return r.counts("Commits", config, i, entry, to.Commit) }
		return commits() || r.promises("Acknowledge", i, entry) && commits()
	}
	for ; n > 0; n-- { // only a core that lacks a guard lets it count an earlier entry
		if counts(n) {
			return to.Role != "Leader" || r.take("Tell", i, to.Term, to.Commit)
		}
	}
	return false
}

func (r *Refinement) sends(s Step) bool {
	switch i := s.Name; {
	case s.Sends == "RequestVoteRequest":
		return r.asksEarly && r.take("Ask", i) || r.promises("Ask", i)
	case s.Sends == "RequestVoteResponse" && s.About != nil:
		return r.promises("Vote", i, s.To, *s.About)
	case s.Sends == "AppendEntriesResponse" && s.About != nil:
		return s.Index == 0 || r.promises("Acknowledge", i, *s.About)
	case s.Sends == "RequestVoteResponse" && value.Identical(s.To, i):
		return r.promises("Vote", i, i, s.After.Log)
	case s.Sends == "RequestVoteResponse":
		return r.promises("VoteFor", i, s.To, value.Int(max(s.Index, 0)))
	case s.Sends == "AppendEntriesResponse" && s.Index > 0:
		return r.promises("Acknowledge", i, prefix(s.After.Log, s.Index))
	}
	return true
}

func field(record value.Value, name string) value.Value {
	return value.Apply(record, value.String(name))
}

func prefix(log value.Value, n int64) value.Value {
	return value.SubSeq(log, 1, min(n, number(value.Len(log))))
}

func number(v value.Value) int64 {
	n, _ := v.AsInt()
	return n
}

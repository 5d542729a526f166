package roster

import (
	"bytes"
	"cmp"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// event is something that a line shows, and that the log of another server may show at the same moment.
type event struct {
	what eventKey
	time ingest.Stamp
	role role

	mayBeLate bool // its server has just started, and may only have caught up
}

// eventKey is what an event is about. Two logs share an event if both have its key.
type eventKey struct {
	kind   eventKind
	group  string
	number uint64 // a term, or the hash of a message
	server string // whom it is about, if its kind is about one server; empty for the writer itself
}

type eventKind uint8

// Servers hear of the first three within a message. The others take work or a time-out.
const (
	entersTerm eventKind = iota
	termHasLeader
	announcesLeader // a message without a term that all servers print alike: "New leader elected: n1"
	hashesData      // all members do that at the same entry
	goesDown
	comesUp

	// These are exchanges.
	asksForVotes // and is refused
	catchesUp    // a follower lacks entries, and rejects those that follow them
	gossips
)

// isOfOneServer reports whether events of a kind are about the server in their key.
func (k eventKind) isOfOneServer() bool { return k >= goesDown && k <= catchesUp }

// isSharp reports whether the lines of such an event are just a message apart.
func (k eventKind) isSharp() bool { return k <= announcesLeader || k >= asksForVotes }

// role says whether a server has caused an event, or has learned of it.
type role uint8

const (
	learns role = iota
	causes
)

// events is what a log has shown of its terms and its peers.
type events struct {
	list []event

	exchanges []event // see [pair.byExchanges]

	terms       []termState       // by the index of a group
	first       map[string]uint64 // the first and the latest term of some groups, by their names
	last        map[string]uint64
	down        map[string]bool // the peers that it does not reach
	stepped     bool            // the log has had a step
	afresh      bool            // before any term, the server starts without data
	beginsEmpty bool            // the same, by any line that shows an empty disk; a restored disk is none
	restarts    bool            // its first step is a start
	resumes     bool            // it starts in its first term; etcd shows that term one step before the start
	repeats     bool            // its terms go back
	wiped       bool            // it starts without data, or with restored data, after it has shown a term, or does so twice
	from, to    int64           // the times of its first and its last step
	emptied     int64           // when it last started without data; 0 if it has not
	inProcess   bool            // the log has shown the start of the process that now runs
	saidEmpty   bool            // that process has said that it has no data
}

type termState struct {
	term, led uint64 // the latest term, and the latest that had a leader
	campaigns int    // in a row, without a leader
	candidate bool   // in the latest term
	started   bool   // the server has not entered a term since its start
}

const (
	maxEvents    = 512 // that are remembered of a log
	fewCampaigns = 2   // in a row that are events
	maxGroups    = 64  // whose terms are followed
)

func (e *events) add(what eventKey, at ingest.Stamp, r role, mayBeLate bool) {
	if at.Time != 0 && len(e.list) < maxEvents {
		e.list = append(e.list, event{what, at, r, mayBeLate})
	}
}

// saysAgain reports whether a process repeats that it has no data, as Vault does until it is initialised.
func (e *events) saysAgain(a *spec.Action) bool {
	return e.inProcess && e.saidEmpty && a.Note.Kind == spec.FindsNoData
}

func (e *events) followProcess(a *spec.Action) {
	switch a.Note.Kind {
	case spec.ProcessStarts:
		e.inProcess, e.saidEmpty = true, false
	case spec.FindsNoData:
		e.saidEmpty = true
	}
}

// see takes a line. g is nil if the trace has no group yet.
func (e *events) see(line []byte, a *spec.Action, g *spec.Group, isStep bool, at ingest.Stamp) {
	inEpochZero := isStep && StartsInEpochZero(a)
	e.afresh = e.afresh || len(e.first) == 0 && (a.StartsAfresh() || inEpochZero)
	startsEmpty := a.Lifetime == spec.Empties || a.Note.Kind == spec.FindsNoData || isStep && a.StartsEmpty() || inEpochZero
	e.beginsEmpty = e.beginsEmpty || len(e.first) == 0 && startsEmpty
	if startsEmpty && !e.saysAgain(a) || a.Lifetime == spec.Renews {
		again := e.emptied != 0 && at.Time != 0 && abs(at.Time-e.emptied) > longestElection // one start may have several lines
		e.wiped, e.emptied = e.wiped || len(e.first) > 0 || again, at.Time
	}
	e.followProcess(a)
	e.restarts = e.restarts || isStep && !e.stepped && a.Kind == spec.Restart
	if isStep {
		e.stepped, e.from, e.to = true, cmp.Or(e.from, at.Time), at.Time
	}
	if g != nil && a.Server != spec.Nil && g.Index < maxGroups {
		e.seeTerm(a, g, isStep, at)
	}
	if len(e.list) == maxEvents {
		return
	}
	peer := a.Note.Other
	if a.Note.Peer != spec.Nil && g != nil {
		peer = g.NameOf(a.Note.Peer)
	}
	e.seePeer(a, peer, isStep, at)
	e.seeExchange(line, a, peer, at)
	if h, ok := a.Own.(*spec.Holding); ok && h.Data != nil && h.Data.Since != 0 {
		e.add(eventKey{kind: hashesData, number: h.Data.Revision<<32 ^ h.Data.Since}, at, learns, false)
	}
	if i := bytes.Index(line, []byte("leader elected")); i >= 0 && !isStep {
		const longest = 80
		e.add(eventKey{kind: announcesLeader, number: hashOf(line[i:min(len(line), i+longest)])}, at, learns, false)
	}
}

// StartsInEpochZero reports whether a step is the start of a server of KRaft that has no data.
func StartsInEpochZero(step *spec.Action) bool {
	own, ok := step.Own.(*kraft.Action)
	return ok && own.From.Name == kraft.Null && own.To.Name != kraft.Null && own.To.Epoch == 0
}

// TermOf returns the term in which a step leaves its server, or 0 if the line does not show it.
func TermOf(step *spec.Action) uint64 {
	term, _, _, _ := termOf(step, true)
	return term
}

// termOf returns the term that a line shows, or 0. moves says that the line is the one in which its server enters that
// term, and hasLeader that it shows the term's leader.
func termOf(a *spec.Action, isStep bool) (term uint64, r role, moves, hasLeader bool) {
	if own, ok := a.Own.(*kraft.Action); ok && isStep {
		if own.To.Name == kraft.Candidate || own.To.Name == kraft.Leader {
			r = causes
		}
		return own.To.Epoch, r, true, own.To.Name == kraft.Leader || own.To.Name == kraft.Follower
	}
	if n := &a.Note; n.Kind == spec.Campaigns && n.Peer == spec.Nil && n.Term != 0 {
		return n.Term, causes, true, false
	}
	if term = max(a.Before.CurrentTerm, a.After.CurrentTerm); isStep && term != 0 {
		if a.Kind == spec.Timeout || a.Kind == spec.BecomeLeader {
			r = causes
		}
		namesLeader := a.Kind == spec.Observe && a.Note.Kind == spec.LeadsTerm
		return term, r, r == causes || a.Kind == spec.BecomeFollower, a.Kind == spec.BecomeLeader || namesLeader
	}
	if a.Note.Kind == spec.LeadsTerm {
		return a.Note.Term, learns, true, true
	}
	return 0, learns, false, false
}

func (e *events) seeTerm(a *spec.Action, g *spec.Group, isStep bool, at ingest.Stamp) {
	for int(g.Index) >= len(e.terms) {
		e.terms = append(e.terms, termState{})
	}
	s := &e.terms[g.Index]
	term, r, moves, hasLeader := termOf(a, isStep)
	own, isKRaft := a.Own.(*kraft.Action)
	starts := isStep && (a.Kind == spec.Restart || isKRaft && own.From.Name == kraft.Null)
	s.started = s.started || starts
	name := g.BaseName()
	if follows := isStep && a.Kind == spec.BecomeFollower; follows || starts {
		if s.candidate && !starts && term == 0 { // most likely it yields to the winner of its term, but it may be an earlier or a later one
			e.exchange(eventKey{kind: termHasLeader, group: name, number: s.term}, at, learns)
		}
		s.candidate = false
	}
	if term == 0 {
		return
	}
	s.candidate = r == causes && !hasLeader
	if term != s.term {
		// Servers that are cut off go through the terms at the same pace, but not at the same time.
		if s.campaigns++; r == learns {
			s.campaigns = 0
		}
		asksAhead := term+1 == s.term // for pre-votes: it has been in this term for any time
		if !starts && !asksAhead && (moves || s.term != 0) && s.campaigns <= fewCampaigns {
			e.add(eventKey{kind: entersTerm, group: name, number: term}, at, r, s.started && r == learns)
		}
		e.repeats = e.repeats || term+1 < s.term // a pre-vote may name the next term
		s.started = starts || s.started && s.led < s.term && term != s.term+1 && r == learns && !hasLeader
		s.term = term
		if e.first == nil {
			e.first, e.last = map[string]uint64{}, map[string]uint64{}
		}
		e.first[name] = cmp.Or(e.first[name], term)
	}
	e.resumes = e.resumes || starts && term == e.first[name] && s.led == 0
	if e.last[name] = term; a.Note.Kind == spec.Campaigns && a.After.CurrentTerm < term {
		e.last[name] = term - 1 // it may be a pre-vote
	}
	if hasLeader && term != s.led && !starts {
		caughtUp := len(e.list) > 0 && e.list[len(e.list)-1].mayBeLate && e.list[len(e.list)-1].what.number == term
		e.add(eventKey{kind: termHasLeader, group: name, number: term}, at, r, (s.started || caughtUp) && r == learns)
		s.led, s.campaigns = term, 0
	}
}

// seePeer notes when the server stops and starts, and when it loses a peer and reaches it again.
func (e *events) seePeer(a *spec.Action, peer string, isStep bool, at ingest.Stamp) {
	n := &a.Note
	if isStep && a.Kind == spec.Restart && a.Group == 0 {
		e.add(eventKey{kind: comesUp}, at, causes, false)
		clear(e.down)
	}
	switch n.Kind {
	case spec.ShutsDown, spec.Dies:
		e.add(eventKey{kind: goesDown}, at, causes, false)
	case spec.CannotReach, spec.LosesLeader:
		if peer != "" && !e.down[peer] {
			e.add(eventKey{kind: goesDown, server: peer}, at, learns, false)
			if e.down == nil {
				e.down = map[string]bool{}
			}
			e.down[peer] = true
		}
	case spec.Reaches, spec.Replicates:
		if e.down[peer] {
			e.add(eventKey{kind: comesUp, server: peer}, at, learns, false)
			delete(e.down, peer)
		}
	}
}

// absorb adds the events of a further log of the same server. If both were written side by side, its beginning may be no later one.
func (e *events) absorb(later *events, sideBySide bool) {
	follows := !sideBySide || later.from >= e.to
	e.to = max(e.to, later.to)
	e.repeats = e.repeats || later.repeats || follows && e.stepped && later.beginAnew(e)
	e.wiped = e.wiped || later.wiped || follows && later.afresh && (len(e.first) > 0 || e.emptied != 0)
	if len(e.first) == 0 {
		e.afresh, e.beginsEmpty = e.afresh || later.afresh, e.beginsEmpty || later.beginsEmpty
	}
	if !e.stepped {
		e.restarts, e.resumes, e.stepped = later.restarts, later.resumes, later.stepped
	}
	e.list = append(e.list, later.list[:min(len(later.list), max(0, maxEvents-len(e.list)))]...)
	e.exchanges = append(e.exchanges, later.exchanges[:min(len(later.exchanges), max(0, maxEvents-len(e.exchanges)))]...)
	for group, term := range later.first {
		if e.first == nil {
			e.first, e.last = map[string]uint64{}, map[string]uint64{}
		}
		e.first[group], e.last[group] = cmp.Or(e.first[group], term), later.last[group]
	}
}

// LosesData reports whether the lines that were surveyed show the server start without its data after it had taken part.
// It may have none, or that of a snapshot.
func (s *Server) LosesData() bool { return s.sum.events.wiped }

// founding is the highest term that the first election of a cluster may have.
const founding = 2

// startBehind reports whether a log begins with a start that has data, but a lower term than an earlier log has reached. The
// server of a new cluster would start empty.
func (e *events) startBehind(earlier *events) bool {
	for group, term := range e.first {
		if e.resumes && !e.afresh && term >= founding && term < earlier.last[group] {
			return true
		}
	}
	return false
}

// beginAnew reports whether a log may be the beginning of a new cluster, and no continuation of an earlier log: its server
// starts without data, in one of the first terms, or in a lower term than the earlier log has reached.
func (e *events) beginAnew(earlier *events) bool {
	if e.afresh && earlier.stepped {
		return true
	}
	for group, term := range e.first {
		reached := earlier.last[group]
		if term < reached || reached > 0 && term <= founding && e.restarts {
			return true
		}
	}
	return false
}

// repeatInOtherZone reports whether a log has an event of another once more, later by exactly the difference of two time zones.
// It is then the same log, as a tool prints it in local time. A start or a stop may be on a schedule, so it needs a fine time.
func (e *events) repeatInOtherZone(earlier *events) bool {
	for _, again := range e.list {
		if again.what.kind > termHasLeader && again.time.Grain >= int64(time.Second) {
			continue
		}
		for _, first := range earlier.list {
			later := time.Duration(again.time.Time - first.time.Time)
			if again.what == first.what && later > 0 && later%zoneStep == 0 && IsZone(int64(later)) {
				return true
			}
		}
	}
	return false
}

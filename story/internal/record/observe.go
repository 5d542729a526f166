package record

import (
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// This file passes to the journal what the watch of a group sees.

// lives records that the current log has the current line. self is the server that wrote it, or Nil if the line does
// not say.
func (w *Watch) lives(g *spec.Group, self spec.ID) {
	if !w.Printed {
		return
	}
	p := w.process()
	if self != spec.Nil {
		w.writer = w.lane(self)
		p.writesAs(ServerRef{Group: g, ID: self})
	}
	w.journal.wrote(w.here())
}

// process returns the log of the current line.
func (w *Watch) process() *Process {
	if w.Log == nil {
		return w.journal.choose("")
	}
	return w.journal.choose(w.Log())
}

// record adds the current line to the journal. l is the lane of its writer, or nil if the line is about a whole process.
func (w *Watch) record(l *Lane, s Observation) {
	if !w.Printed {
		return
	}
	s.Place = w.here()
	if l != nil {
		s.Group = w.group
		s.By = ServerRef{Group: w.group, ID: l.ID}
	}
	if w.Endless {
		w.journal.forget()
	}
	if s.Kind != ProcessStarted {
		w.journal.wrote(s.Place)
	}
	if kept := w.journal.add(&s); kept != nil {
		w.update(kept)
	}
}

// observationKinds are the notes that the journal keeps as they are.
var observationKinds = map[spec.NoteKind]ObservationKind{
	spec.ProcessStarts: ProcessStarted, spec.ShutsDown: ShutDown, spec.HasStopped: ShutDown, spec.Dies: Died,
	spec.FindsCleanStop: FoundCleanStop, spec.FindsCrash: FoundCrash,
	spec.FindsNoData: FoundNoData, spec.StartsEmpty: FoundNoDataAsMember, spec.Forced: WasForced,
	spec.Removes: Removed, spec.Adds: Added,
	spec.CannotReach: LostPeer, spec.Reaches: ReachedPeer, spec.Replicates: ReachedPeer, spec.LacksEntry: LackedEntry,
	spec.Refuses: ReachedPeer, spec.LogIsOlder: ReachedPeer, spec.HearsLeader: ReachedPeer,
	spec.NoMajority: HadNoLeader, spec.Leaderless: HadNoLeader, spec.AsksFirst: HadNoLeader,
	spec.HearsNewer: HeardOthers, spec.HearsLater: HeardOthers,
	spec.SlowDisk: DiskWasSlow, spec.Overdue: WasOverdue, spec.Misconfigured: SettingWrong, spec.Because: NamedError,
	spec.Restored: WasRestored, spec.RollsBack: RolledBack, spec.Suspends: Suspended, spec.Resumes: Resumed, spec.LinesDropped: DroppedLines,
	spec.HoldsRevision: HeldRevision, spec.Exits: Exited, spec.TakesNewID: TookNewID,
}

// recordNote adds a note to the journal. It reports whether the line only continues the one before it.
func (w *Watch) recordNote(l *Lane, n *spec.Note) (continues bool) {
	if !w.Printed {
		return false
	}
	s := Observation{Note: *n, Peer: ServerRef{Name: n.Other}}
	if n.Kind == spec.TakesNewID { // its former id is no peer
		s.Peer = ServerRef{}
	}
	if n.Peer != spec.Nil {
		s.Peer = ServerRef{Group: w.group, ID: n.Peer}
	}
	add := func(kind ObservationKind) {
		s.Kind = kind
		w.record(l, s)
	}
	if n.Kind == spec.Because && w.journal.explain(n, w.here()) {
		w.journal.complained.explain(w.journal.current.latest)
		return true
	}
	if n.Kind == spec.Trouble || n.Kind == spec.Overcomes {
		w.journal.present.seeTrouble(n, w.dated(), w.process())
	}
	if n.Cause == spec.OtherMember {
		w.process().misaddressed = true
	}
	if kind, kept := observationKinds[n.Kind]; kept {
		add(kind)
	}
	switch n.Kind {
	case spec.LosesLeader:
		add(LostPeer)
		s.Peer = ServerRef{}
		add(HadNoLeader)
	case spec.DropsLeader:
		timedOut := l != nil && (l.role == spec.Candidate || l.role == spec.PreCandidate) && l.heard.Kind != spec.AskedToLead
		if timedOut {
			s.Note.Kind = spec.LosesLeader
			add(LostPeer)
		}
	case spec.QuorumLost:
		add(StoppedLeading)
		add(HadNoLeader)
	case spec.HearsNewer:
		add(StoppedLeading)
	case spec.Campaigns:
		if n.Peer == spec.Nil {
			add(HadNoLeader)
		}
	case spec.Recovers:
		if n.Term > 0 || n.Has > 0 {
			add(HeldData)
		}
		if l != nil && n.Term > 0 {
			w.recordTerm(l, n.Term, false)
		}
	case spec.Overcomes:
		if n.Symptom {
			add(Mended)
		}
	case spec.CountsVoters:
		if w.process().Voters = n.Of; n.Of == 0 {
			w.process().Now.Reconfigured = w.here()
		}
	case spec.HearsLeader, spec.LacksEntry, spec.Replicates:
		w.recordLeader(spec.Nil)
	case spec.LeadsTerm:
		w.recordLeader(n.Peer)
		w.recordContact(l)
		w.recordFollowing(n.Term)
		if n.Term == 0 && l != nil { // with a term, it is a reign
			add(BecameLeader)
		}
	}
	return false
}

// recordFollowing adds to the present that a server becomes a follower, or names its leader. The journal has that only if it ends some trouble.
func (w *Watch) recordFollowing(term uint64) {
	if w.Printed {
		m := &w.journal.current.Now
		m.Followed, m.FollowedTerm = w.here(), term
	}
}

// recordLeader adds to the present that a server leads or follows. leader is Nil if the line does not name it.
func (w *Watch) recordLeader(leader spec.ID) {
	if !w.Printed {
		return
	}
	m := &w.journal.current.Now
	m.AwaitsLeader = false
	if l := m.Links[ServerRef{Group: w.group, ID: leader}]; l != nil {
		l.Followed = w.here()
	}
}

// recordContact records that a server hears from others, if that is news.
func (w *Watch) recordContact(l *Lane) {
	if w.Printed && w.journal.current.alone {
		w.record(l, Observation{Kind: HeardOthers})
	}
}

// recordAnswer records that a peer has answered a request, so the link to it works in both directions.
func (w *Watch) recordAnswer(peer spec.ID) {
	if !w.Printed {
		return
	}
	p := w.journal.current
	if p.Answers == nil {
		p.Answers = make(map[ServerRef]Place)
	}
	p.Answers[ServerRef{Group: w.group, ID: peer}] = w.here()
}

// recordTurn records what a change of role or term says about a server's contact with the others.
func (w *Watch) recordTurn(l *Lane, role spec.Role, term uint64) {
	if role == spec.Leader { // others have seen its term
		l.held.durable = true
	}
	if l.role == spec.Leader && (role == spec.Follower || role == spec.UnknownRole) {
		w.record(l, Observation{Kind: StoppedLeading})
	}
	w.recordCandidacy(role)
	campaigned := l.role == spec.Candidate || l.role == spec.PreCandidate
	givesUp := campaigned && w.group.Protocol == nil // a voter of KRaft also follows again when it has waited in vain
	switch {
	case role == spec.Candidate || role == spec.PreCandidate:
		w.record(l, Observation{Kind: HadNoLeader})
	case w.Printed && w.journal.current.lastAlone == w.ref: // a line that shows only the term of a campaign
	case role == spec.Leader, role == spec.Follower && (givesUp || term > l.term && l.term > 0):
		w.record(l, Observation{Kind: HeardOthers})
	}
}

// recordCandidacy notes whether the current log's last known role is that of a candidate.
func (w *Watch) recordCandidacy(role spec.Role) {
	if !w.Printed || role == spec.UnknownRole {
		return
	}
	w.journal.current.Campaigning = nil
	if role == spec.Candidate || role == spec.PreCandidate {
		w.journal.current.Campaigning = w.group
	}
}

// recordReign records that a server leads a term.
func (w *Watch) recordReign(leader spec.ID, term uint64) {
	w.record(w.writer, Observation{Kind: BecameLeader, Group: w.group, Peer: ServerRef{Group: w.group, ID: leader}, Note: spec.Note{Term: term}})
}

// recordStart records that Raft starts, with what the line shows of its disk.
func (w *Watch) recordStart(l *Lane, disk *spec.State, empty bool) {
	stored := Stored{Term: disk.CurrentTerm, Commit: disk.CommitIndex, LastIndex: disk.LastIndex, LastTerm: disk.LastTerm}
	w.record(l, Observation{Kind: RaftStarted, Stored: stored})
	l.held.shown = false
	if empty {
		w.record(l, Observation{Kind: FoundNoData})
	}
}

// heldTerm is the highest term that a server has shown since it last fell.
type heldTerm struct {
	term    uint64
	at      Place // the first line that shows it
	durable bool  // it is on the disk for certain
	shown   bool  // a line has shown a term since the last start
}

// recordTerm records a term that a line shows for its writer, and whether that is below one which it had on its disk.
// A server that campaigns for a term has just left the one before it.
func (w *Watch) recordTerm(l *Lane, term uint64, campaigns bool) {
	if !w.Printed {
		return
	}
	held := &l.held
	if !held.shown {
		w.record(l, Observation{Kind: ShowedTerm, Note: spec.Note{Term: term}, Campaigns: campaigns})
		held.shown = true
	}
	if term == held.term && !campaigns {
		// A server may log a term just before it writes it, but does not go on for long without that.
		held.durable = held.durable || limit.Span(w.Clock()-held.at.Time) >= limit.Second
		return
	}
	if has := StoredTerm(term, campaigns); has < held.term {
		unsure := has+1 == held.term && !held.durable
		w.record(l, Observation{Kind: TermFell, Note: spec.Note{Term: term, Of: held.term}, Campaigns: campaigns, Unsure: unsure, Proof: held.at})
	}
	if term > 1 && held.term <= 1 {
		w.record(l, Observation{Kind: HeldData, Note: spec.Note{Term: term}})
	}
	if term != held.term {
		*held = heldTerm{term: term, at: w.here(), shown: true}
	}
}

// recordHolding records that a server has data, if a line shows it in a term above the first before its step.
func (w *Watch) recordHolding(l *Lane, term uint64) {
	if w.Printed && term > 1 && l.held.term <= 1 && w.journal.current.alone {
		w.record(l, Observation{Kind: HeldData})
	}
}

// StoredTerm is the term that a server had before a line which shows another.
func StoredTerm(shown uint64, campaigns bool) uint64 {
	if campaigns && shown > 0 {
		return shown - 1
	}
	return shown
}

// LostEntries records that the current line is an alarm by which a server says that it lacks entries which it had.
func (w *Watch) LostEntries(ref spec.Ref) {
	w.ref = ref
	w.lives(nil, spec.Nil)
	w.record(nil, Observation{Kind: LogLost})
}

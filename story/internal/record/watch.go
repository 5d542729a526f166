package record

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Watch sees the actions of a trace one by one. Its memory grows with the number of elections, starts and
// episodes of trouble, not with the number of lines.
type Watch struct {
	// Clock returns the time of the current line in nanoseconds since 1970, or 0. It is called only for lines
	// that matter.
	Clock func() int64 `state:"-"`

	// Merged: the lines come from the logs of several servers. So no log is shared, and times order the story. A log is judged
	// alike with and without it.
	Merged bool
	// Joined: one file has the logs of several servers, not sorted by time. This is only known at the end.
	Joined bool
	// Backwards: the file is read from its last line to its first.
	Backwards bool

	everVoted map[string]bool // the nodes that some line of a KRaft quorum lists as voters; nil if none has a list

	// Detailed: each moment has the states of all servers.
	Detailed bool

	// Endless: the lines may never end, so old parts of the story are forgotten.
	Endless bool

	// File is the name of the only file. Adapters use it for a server that no line names.
	File string

	// Adapter is the name of the adapter that reads the lines. The advice depends on it.
	Adapter string

	// Untested: the adapter was never run against its system, so a line that it does not show may still be there.
	Untested bool `state:"-"`

	// Basis returns what is assumed about the lines so far. It may be nil. Each of the next four fields adds one guess
	// about all lines to that.
	Basis func() assume.Basis `state:"-"`

	// Apart: logs that may be of the same cluster are checked separately, for example because two of them have one id.
	Apart bool

	// Disordered: the order of the lines of some log does not show what happened first, so they show no incident.
	Disordered bool

	// Gaps: some lines could not be read. One of them may explain what looks like an accident, such as a restore.
	Gaps bool

	// Concatenated: the only file may have the logs of several servers one after the other, so a start may begin the next log.
	Concatenated bool

	// Printed: these are ordinary logs of processes. Only those can show incidents.
	Printed bool
	// Log names the log of the current line, if the logs are Merged.
	Log func() string `state:"-"`
	// ClockError says by how many nanoseconds the times of a log may be off, after they were corrected. measured is false
	// if the log shares no events with the others, or if its clock jumps; err is then by how much the clock was seen to be
	// off, or 0. A nil ClockError has measured nothing.
	ClockError func(log string) (err int64, measured bool) `state:"-"`
	// ClockSince returns the time from which on ClockError holds for a log. If it is nil, that holds for all lines.
	ClockSince func(log string) int64 `state:"-"`
	// Skewed reports whether the clocks of the logs are known to disagree by now. It may be nil.
	Skewed func() bool `state:"-"`
	// EndsWithProcess reports whether a log is delivered by a tool that does not go on to the server's next process. It may be nil.
	EndsWithProcess func(log string) bool `state:"-"`
	// Groups know the names of the servers. It may be nil.
	Groups *spec.Groups

	journal  *journal // shared by the watches of all groups
	reported Reported

	book       *spec.Book
	group      *spec.Group
	others     []*Watch // for all groups but the first, by index
	now        *Watch   // for the group of the last line
	twoLeaders bool     // two servers lead one term

	events    uint64
	ref       spec.Ref
	lanes     []*Lane
	writer    *Lane             // of the last line that named its server
	reigns    map[uint64]*Reign // by term
	last      *Reign            // the reign seen last; most lines repeat it
	termless  spec.ID           // the last leader of a log that shows no terms
	elected   spec.Ref          // the last line that showed a new reign
	elections map[ballot]*Moment
	moments   []*Moment

	complaints map[complaint]*Moment // the last of each kind

	chapters chapters
}

// ballot is a candidacy.
type ballot struct {
	candidate spec.ID
	term      uint64
}

// note is a recent [spec.Note], which may explain the server's next step.
type note struct {
	spec.Note
	line uint64 // of the server, counted as [Lane.lines]
}

// New returns a Watch that has seen nothing.
func New(clock func() int64) *Watch {
	return &Watch{
		Clock: clock, journal: &journal{present: &Present{}},
		reigns: make(map[uint64]*Reign), elections: make(map[ballot]*Moment), complaints: make(map[complaint]*Moment),
	}
}

// See takes an action that was replayed.
func (w *Watch) See(a *spec.Action, b *spec.Book) {
	if b.Group != w.group {
		if other := w.of(b.Group); other != w {
			other.See(a, b)
			return
		}
	}
	w.ref, w.book = a.Ref, b
	l := w.lane(a.Server)
	l.lines++
	w.lives(w.group, a.Server)
	if own, ok := a.Own.(*kraft.Action); ok {
		w.kraft(l, own)
	} else {
		w.raft(l, a)
	}
	l.last = Place{Event: w.events, Ref: w.ref}
	if w.Printed || w.Merged || w.Detailed { // in a trace of actions, reading the time costs more than the rest of the story
		l.last.Time = w.Clock()
	}
	w.events++
}

// Lives records a line that only shows that the writer of the current log is running.
func (w *Watch) Lives(ref spec.Ref) {
	w.ref = ref
	w.lives(nil, spec.Nil)
}

// Hear records the note of a line that was not replayed. If g is nil, the note is about the process that writes the log.
func (w *Watch) Hear(a *spec.Action, g *spec.Group) {
	if g == nil {
		w.hearProcess(a)
		return
	}
	if other := w.of(g); other != w {
		other.Hear(a, g)
		return
	}
	w.ref = a.Ref
	w.lives(g, a.Server)
	if a.Note.Kind == spec.HarnessRemark {
		w.moment(&Moment{Kind: Remark, Text: a.Note.Text})
	} else if a.Server != spec.Nil {
		w.lane(a.Server).spoke = true
		w.note(w.lane(a.Server), &a.Note)
	}
}

// hearProcess records a note that names no server. Trouble goes into the story of the group in which the log's server last
// acted.
func (w *Watch) hearProcess(a *spec.Action) {
	w.ref = a.Ref
	w.lives(nil, spec.Nil)
	if w.recordNote(nil, &a.Note) || !troubles[a.Note.Kind] {
		return
	}
	part, writer := w, spec.Nil // a log that starts late may never show a step
	if self := w.process().self; self.ID != spec.Nil && !w.of(self.Group).isShared() {
		part, writer = w.of(self.Group), self.ID
	}
	part.ref = a.Ref
	if m := part.complains(writer, &a.Note); m != nil {
		m.Complaint.ofProcess = true
	}
}

// of returns the watch of a group. Each group has a story of its own.
func (w *Watch) of(g *spec.Group) *Watch {
	switch {
	case w.group == nil:
		w.group = g
		return w
	case w.group == g:
		return w
	case w.now != nil && w.now.group == g:
		return w.now
	}
	for int(g.Index) >= len(w.others) {
		w.others = append(w.others, nil)
	}
	if w.others[g.Index] == nil {
		other := New(w.Clock)
		other.Merged, other.Backwards, other.File, other.group = w.Merged, w.Backwards, w.File, g
		other.Endless, other.Printed, other.Log, other.journal = w.Endless, w.Printed, w.Log, w.journal
		other.Groups, other.Adapter, other.Basis = w.Groups, w.Adapter, w.Basis
		w.others[g.Index] = other
	}
	w.now = w.others[g.Index]
	return w.now
}

func (w *Watch) lane(id spec.ID) *Lane {
	if int(id) < len(w.lanes) && w.lanes[id] != nil {
		return w.lanes[id]
	}
	for int(id) >= len(w.lanes) {
		w.lanes = append(w.lanes, nil)
	}
	w.lanes[id] = &Lane{ID: id}
	return w.lanes[id]
}

// here is the place of the current line.
func (w *Watch) here() Place { return Place{Event: w.events, Ref: w.ref, Time: w.Clock()} }

func (w *Watch) moment(m *Moment) *Moment {
	m.Place = w.here()
	if w.Detailed {
		m.States = w.States()
	}
	w.grow()
	w.moments = append(w.moments, m)
	return m
}

// Moments is how many moments there are so far.
func (w *Watch) Moments() int { return len(w.moments) }

// Event is the number of the last action.
func (w *Watch) Event() uint64 { return max(w.events, 1) - 1 }

// States returns the state of each server after the last line, by ID.
func (w *Watch) States() (all []spec.State) {
	if w.book == nil {
		return nil
	}
	for id := range w.group.Servers() + 1 {
		all = append(all, w.book.State(spec.ID(id)))
	}
	return all
}

// turns notes a role and a term that a line of l shows. It returns the reign that has ended
// with it, or nil.
func (w *Watch) turns(l *Lane, role spec.Role, term uint64) (over *Reign) {
	if l.role == role && l.term == term {
		return nil
	}
	w.recordTurn(l, role, term)
	if role != spec.Leader {
		l.won = Place{}
	}
	if role == spec.Candidate || role == spec.Leader {
		l.campaigned = w.ref
	}
	// If the lines between two of its reigns are missing, led is already the new one.
	if l.role == spec.Leader && l.led != nil && l.led.End == NotSeen && (role != spec.Leader || term != l.led.Term) {
		over = l.led
		l.ended = l.lines
		over.Until, over.End = w.here(), SteppedDown
		if term > over.Term {
			over.End = Deposed
		}
		w.explains(l, over)
	}
	w.grow()
	l.role, l.term = role, term
	l.add(Turn{w.here(), role, term})
	return over
}

// leads records that a server leads a term. Own means that the line is its own, and won that the line
// shows its election.
func (w *Watch) leads(id spec.ID, term uint64, own, won bool) {
	w.recordLeader(id)
	w.backdate(id, term)
	if r := w.last; r != nil && r.Leader == id && r.Term == term && !won && (!own || r.Own.Known()) {
		return
	}
	if id == spec.Nil || term == 0 {
		return
	}
	r := w.reigns[term]
	if r == nil {
		w.grow()
		r = &Reign{Leader: id, Term: term, Seen: w.here()}
		w.reigns[term], w.elected = r, w.ref
		w.recordReign(id, term)
	}
	if r.Leader != id {
		w.twoLeaders = true
		w.campaign(id, term).Rival = true
		if won {
			w.recordReign(id, term)
		}
		return
	}
	w.last = r
	if own && !r.Own.Known() {
		r.Own = w.here()
	}
	if won && r.Won.Known() && w.lane(id).started > r.Won.Ref { // it has forgotten that it led this term
		w.moment(&Moment{Kind: Election, Server: id, Term: term, Won: true, Again: true, Reign: r})
		w.recordReign(id, term)
	}
	if won && !r.Won.Known() {
		r.Won = w.here()
		if r.Seen.Ref != w.ref { // a line of another log was read first, but may be much later
			w.recordReign(id, term)
		}
		if m := w.elections[ballot{id, term}]; m != nil && w.Detailed {
			m.States = w.States()
		}
	}
	if own {
		l := w.lane(id)
		if l.led = r; l.won.Known() && !r.Won.Known() {
			r.Won = l.won
		}
		l.won = Place{}
	}
}

// backdate moves the first sight of a leader to the current line, if that was written clearly earlier. Logs are merged by cause and
// not by time, so a follower that has restarted may be read first. Without the leader's own log, nothing else corrects that.
func (w *Watch) backdate(leader spec.ID, term uint64) {
	if !w.Printed {
		return
	}
	r := w.reigns[term]
	if r == nil || r.Leader != leader || r.Won.Known() {
		return
	}
	if now := w.here(); now.Time != 0 && Between(now, r.Seen) > limit.ClockSlack {
		r.Seen = now
		w.recordReign(leader, term)
	}
}

// campaign returns the moment of a candidacy. A new one begins at the current line.
func (w *Watch) campaign(id spec.ID, term uint64) *Moment {
	key := ballot{id, term}
	m := w.elections[key]
	if m == nil {
		m = w.moment(&Moment{Kind: Election, Server: id, Term: term})
		w.elections[key] = m
	}
	if int(id) < len(w.lanes) && w.lanes[id] != nil {
		l := w.lanes[id]
		m.Transfer = m.Transfer || l.heard.Kind == spec.AskedToLead && l.lines <= l.heard.line+near
	}
	return m
}

// Campaigned reports whether the lines show a campaign for each of some terms of a group.
func (w *Watch) Campaigned(g *spec.Group, first, last uint64) bool {
	elections := w.of(g).elections
	for term := first; term <= last; term++ {
		seen := false
		for id := 1; id <= g.Servers() && !seen; id++ {
			seen = elections[ballot{spec.ID(id), term}] != nil
		}
		if !seen {
			return false
		}
	}
	return true
}

// vote notes the answer to a candidate. The first one counts.
func (w *Watch) vote(v Vote, candidate spec.ID, term uint64) {
	if candidate == spec.Nil || term == 0 || v.Of == spec.Nil || v.Of == candidate {
		return
	}
	v.Ref = w.ref
	m := w.campaign(candidate, term)
	for i := range m.Votes {
		if o := &m.Votes[i]; o.Of == v.Of {
			if o.Reason == spec.NoNote && !o.Granted && !v.Granted {
				o.Reason, o.Ends = v.Reason, v.Ends
			}
			return
		}
	}
	m.Votes = append(m.Votes, v)
}

// refused notes that a server does not get the vote of another one. Several that refuse it
// make one moment, and so does a server that asks again and again.
func (w *Watch) refused(by spec.ID, n *spec.Note) {
	for k := len(w.moments) - 1; k >= max(0, len(w.moments)-near); k-- {
		if m := w.moments[k]; m.Kind == Refused && m.Server == n.Peer && m.Reason == n.Kind && m.By == n.Leader && w.recent(m) {
			if !slices.Contains(m.With, by) {
				m.With = append(m.With, by)
			}
			return
		}
	}
	w.moment(&Moment{Kind: Refused, Server: n.Peer, Reason: n.Kind, With: []spec.ID{by}, By: n.Leader, Ends: Ends{n.Has, n.Of, n.ByTerm}})
}

// recent reports whether the current line may belong to the same round of votes as a moment.
func (w *Watch) recent(m *Moment) bool { return limit.Span(w.Clock()-m.Time) <= limit.Quiet }

// starts notes that a server starts.
func (w *Watch) starts(l *Lane, term uint64, index uint64) *Moment {
	again := l.lines > near+1 || len(l.Turns) > 1
	if again {
		w.wasDown(l)
	}
	l.started = w.ref
	if over := w.turns(l, spec.Follower, max(term, l.term)); over != nil {
		over.End = Started
	} else if r := l.led; r != nil && r.End != Stopped && l.ended > 0 && l.lines <= l.ended+near && limit.Span(w.Clock()-r.Until.Time) <= limit.ClockSlack {
		r.End, r.Until = Started, w.here() // some say that they follow before they say that they start
	}
	if l.Turns[len(l.Turns)-1].Role == spec.UnknownRole { // it comes back in the same role and term
		l.add(Turn{w.here(), l.role, l.term})
	}
	return w.moment(&Moment{Kind: Start, Server: l.ID, Term: term, Index: index, Again: again})
}

// wasDown marks a starting server as unknown since the last line of its former process.
func (w *Watch) wasDown(l *Lane) {
	last := l.last
	if w.Printed && !w.SharedLog() {
		if ran := w.journal.current.ranUntil(l.started, w.Clock()); ran.Known() {
			last = ran
			last.Event = min(last.Event, w.events) // it may be counted in another group
		}
	}
	if last.Known() {
		l.add(Turn{last, spec.UnknownRole, l.term})
	}
}

// stops notes that the process of a server ends.
func (w *Watch) stops(l *Lane) {
	if over := w.turns(l, spec.UnknownRole, l.term); over != nil {
		over.End = Stopped
	}
	w.moment(&Moment{Kind: Stop, Server: l.ID, Term: l.term})
}

package drive

import (
	"cmp"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// A dead leader writes nothing, so a leader counts as lost once another server gives up on it. That server may be wrong:
// it was cut off, or has just started. So the loss is taken back if it follows the leader again, or if the leader's own log
// shows it at work.

// Leadership is what is known about the leaders of a group.
type Leadership struct {
	Leader     spec.ID // Nil while there is none
	Changes    uint64  // elections that were won after the first one
	Leaderless time.Duration
	Since      time.Time // when the loss of the leader was read; zero while there is one
}

// leaderTerm is the latest term of a group that had a leader. Lines of older terms are no news.
type leaderTerm struct {
	leader spec.ID // Nil if servers campaign, and no line has shown a leader yet
	term   uint64  // 0 if the lines show none
	since  int64   // the time of the line that showed it first; 0 if it has none
	shown  bool    // the leader's own log has reached it
	over   bool    // the leader has stepped down

	lostAt     int64     // the time of the line at which it was lost; 0 if it has none
	noticed    time.Time // when that line was read
	doubters   spec.Set  // servers that have given up on the leader
	dissidents spec.Set  // those whose word counts no more, because the leader went on
	scares     uint64    // how often a loss was taken back

	changes    uint64
	leaderless int64 // ns between each loss and the next leader, by the times of the lines
}

func (r *leaderTerm) lost() bool { return r.over || r.doubters != spec.Set{} }

// succeeds reports whether a reign comes after another. Where the terms do not say so, the times must: there may be no
// terms, or they begin again because a majority was restored from a backup.
func (r *leaderTerm) succeeds(was *leaderTerm) bool {
	switch {
	case r.term > was.term:
		return true
	case r.term == 0:
		return was.term == 0 && r.since >= max(was.since, was.lostAt)
	}
	return r.shown && was.over && was.lostAt != 0 && r.since > was.lostAt && (r.term < was.term || r.leader != was.leader)
}

// followLeaders makes the trace see each step and each note.
func (t *Monitor) followLeaders() {
	story := t.Checker.Watch
	t.Checker.Watch = func(a *spec.Action, b *spec.Book) {
		if story != nil {
			story(a, b)
		}
		t.seeStep(a, b)
		for i := range b.Facts {
			if f := &b.Facts[i]; f.Kind == spec.Elected {
				t.seeElection(a, b, f)
			}
		}
	}
	t.decoded = append(t.decoded, func(rec *ingest.Record, a *spec.Action, _ adapters.Outcome) error {
		t.seeNote(rec, a)
		return nil
	})
}

// reign returns that of a group, or nil.
func (t *Monitor) reign(group uint32) *leaderTerm {
	if int(group) < len(t.reigns) {
		return t.reigns[group]
	}
	return nil
}

func (t *Monitor) setReign(group uint32, r *leaderTerm) {
	for int(group) >= len(t.reigns) {
		t.reigns = append(t.reigns, nil)
	}
	t.reigns[group] = r
}

// rememberedTerms is of how many terms a live trace knows the entries, at least.
const rememberedTerms = 1 << 9

func (t *Monitor) seeElection(a *spec.Action, b *spec.Book, f *spec.Fact) {
	if t.story == nil || !t.story.Detailed { // the page draws all logs
		t.Checker.Forget(a.Group, rememberedTerms)
	}
	was := t.reign(a.Group)
	wentBack := was != nil && f.Term <= was.term
	if !t.leads(a, f.Server, f.Term) || wentBack || b.MaxTerm <= f.Term {
		return
	}
	for id := spec.ID(1); int(id) <= b.Group.Servers(); id++ { // the news is late, and the others may never write again
		if id != f.Server {
			t.seeStep(&spec.Action{Group: a.Group, Server: id, Ref: a.Ref}, b)
		}
	}
}

// leads takes a line that names a leader, and reports whether that is news. term is 0 if the line shows none.
func (t *Monitor) leads(a *spec.Action, leader spec.ID, term uint64) bool {
	was := cmp.Or(t.reign(a.Group), &leaderTerm{})
	same := leader == was.leader && (term == was.term || term == 0)
	if same && !was.over {
		was.shown = was.shown || a.Server == leader
		t.follows(was, a)
		return false
	}
	r := &leaderTerm{leader: leader, term: term, since: t.clock.read(), shown: leader == a.Server}
	if !r.succeeds(was) {
		return false
	}
	if leader == was.leader && was.term == 0 && !was.lost() { // only the term is new
		was.term = term
		return false
	}
	if was.leader != spec.Nil {
		r.changes, r.leaderless = was.changes+1, was.leaderless
		if was.lost() && was.lostAt != 0 {
			r.leaderless += max(0, r.since-was.lostAt)
		}
	}
	t.setReign(a.Group, r)
	t.tell(Elected, a, r, "%[1]s is elected leader%[2]s")
	return true
}

// seeStep looks at what a step says about the reign of its group.
func (t *Monitor) seeStep(a *spec.Action, b *spec.Book) {
	r, s := t.reign(a.Group), b.State(a.Server)
	hasTerm, hasRole := s.Has&spec.HasTerm != 0, s.Has&spec.HasRole != 0
	campaigns := a.Kind == spec.BecomePreCandidate || a.Kind == spec.Timeout
	switch {
	case r == nil || r.leader == spec.Nil || r.term == 0:
		if campaigns {
			t.givesUp(a)
		} else if r != nil && a.Kind == spec.BecomeFollower {
			t.follows(r, a)
		}
	case r.over || hasTerm && s.CurrentTerm < r.term:
	case a.Server == r.leader:
		stepsDown := hasRole && s.Role != spec.Leader || a.Kind == spec.BecomeFollower || a.Kind == spec.Restart || a.Kind == spec.Stop
		if hasTerm && s.CurrentTerm > r.term || r.shown && stepsDown {
			t.stepsDown(r, a)
		} else if hasTerm && hasRole && s.Role == spec.Leader {
			r.shown = true
			t.lives(r, a)
		}
	case hasTerm && (s.CurrentTerm > r.term || campaigns):
		t.givesUp(a)
	case a.Kind == spec.BecomeFollower:
		t.follows(r, a)
	}
}

// seeNote looks at what a line says besides its step. Many logs show no more of a leader, or of a pre-vote.
func (t *Monitor) seeNote(rec *ingest.Record, a *spec.Action) {
	if a.Lifetime == spec.Dissolves && t.reign(a.Group) != nil { // a group that is deleted lacks no leader
		t.setReign(a.Group, nil)
	}
	n := &a.Note
	if n.Kind == spec.NoNote || a.Server != spec.Nil && t.groups != nil && !t.selected(a.Group) {
		return
	}
	line := &spec.Action{Group: a.Group, Server: a.Server, Ref: rec.Ref}
	switch n.Kind {
	case spec.HasStopped, spec.Dies, spec.ProcessStarts, spec.CannotReach, spec.Reaches, spec.Replicates:
		t.seeProcess(n.Kind, line)
		return
	}
	if a.Server == spec.Nil {
		return
	}
	r := cmp.Or(t.reign(a.Group), &leaderTerm{})
	switch n.Kind {
	case spec.LeadsTerm:
		t.leads(line, cmp.Or(n.Peer, a.Server), n.Term)
	case spec.QuorumLost:
		if a.Server == r.leader && r.shown && !r.over {
			t.stepsDown(r, line)
		}
	case spec.LosesLeader, spec.AsksFirst, spec.Campaigns, spec.Leaderless:
		isOwn := n.Kind != spec.Campaigns || n.Peer == spec.Nil
		isOld := n.Kind == spec.Campaigns && n.Term != 0 && n.Term <= r.term ||
			n.Kind == spec.LosesLeader && n.Peer != spec.Nil && r.leader != spec.Nil && n.Peer != r.leader
		if isOwn && !isOld && t.clock.read() >= r.since {
			t.givesUp(line)
		}
	}
}

// seeProcess takes a note about the process that has written a line. It may serve many groups.
func (t *Monitor) seeProcess(kind spec.NoteKind, line *spec.Action) {
	ends := kind == spec.HasStopped || kind == spec.Dies || kind == spec.ProcessStarts
	for group, r := range t.reigns {
		if r == nil || r.over || !ends && !r.lost() {
			continue
		}
		writer := t.writerIn(uint32(group), line)
		a := &spec.Action{Group: uint32(group), Server: writer, Ref: line.Ref}
		switch {
		case writer == spec.Nil:
		case r.leader == spec.Nil && !ends && !r.doubters.Has(writer): // it would campaign too if it had no leader
			t.lives(r, a)
		case writer != r.leader || !r.shown:
		case ends:
			t.stepsDown(r, a)
		default:
			t.lives(r, a)
		}
	}
}

// writerIn returns the server of a group that has written a line, or Nil.
func (t *Monitor) writerIn(group uint32, line *spec.Action) spec.ID {
	merged := t.merged()
	if merged == nil {
		if line.Group == group {
			return line.Server
		}
		return spec.Nil
	}
	g := t.trace.Groups.List[group]
	for id := spec.ID(1); int(id) <= g.Servers(); id++ {
		if merged.Wrote(g.NameOf(id)) && g.Current(id) == id {
			return id
		}
	}
	return spec.Nil
}

// givesUp takes a line whose server has no leader.
func (t *Monitor) givesUp(a *spec.Action) {
	r := t.reign(a.Group)
	if r == nil {
		r = &leaderTerm{}
		t.setReign(a.Group, r)
	}
	switch {
	case r.over || r.dissidents.Has(a.Server):
	case a.Server == r.leader:
		if r.shown {
			t.stepsDown(r, a)
		}
	case r.lost():
		r.doubters.Add(a.Server)
	default:
		r.doubters.Add(a.Server)
		r.lostAt, r.noticed = t.clock.read(), time.Now()
		t.tell(LeaderLost, a, r, "%[3]s has lost its leader %[1]s%[2]s")
	}
}

func (t *Monitor) stepsDown(r *leaderTerm, a *spec.Action) {
	if !r.lost() {
		r.lostAt, r.noticed = t.clock.read(), time.Now()
		t.tell(LeaderLost, a, r, "%[1]s is no longer leader%[2]s")
	}
	r.over = true
}

// follows takes a line whose server follows the leader of a reign.
func (t *Monitor) follows(r *leaderTerm, a *spec.Action) {
	r.dissidents.Remove(a.Server)
	if r.doubters.Has(a.Server) {
		r.doubters.Remove(a.Server)
		t.tellIfBack(r, a)
	}
}

// outlasts is how long after a complaint a leader must still be at work. Without a majority it would have stepped down.
const outlasts = 3 * time.Second

// lives takes a line that the leader wrote as the leader. One follower that is cut off does not end a reign.
func (t *Monitor) lives(r *leaderTerm, a *spec.Action) {
	if !r.lost() || t.clock.read()-r.lostAt < int64(outlasts) || t.runsAhead() {
		return
	}
	for id := spec.ID(1); int(id) <= t.trace.Groups.List[a.Group].Servers(); id++ {
		if r.doubters.Has(id) {
			r.dissidents.Add(id)
		}
	}
	r.doubters = spec.Set{}
	t.tellIfBack(r, a)
}

func (t *Monitor) tellIfBack(r *leaderTerm, a *spec.Action) {
	if r.lost() {
		return
	}
	r.scares++
	if !t.runsAhead() {
		t.tell(LeaderStays, a, r, "%[1]s is still leader%[2]s")
	}
}

// runsAhead reports whether much older lines are waiting, which may show the next leader.
func (t *Monitor) runsAhead() bool {
	return t.merged() != nil && t.merged().HoldsOlder(t.clock.read()-int64(lookAhead))
}

// Leaders calls each for every group of a live trace that has had a leader, or is known to have none, and that no other
// has replaced. Leaderless counts only the times that have ended.
func (d *Driver) Leaders(each func(*spec.Group, Leadership)) {
	if d.live == nil {
		return
	}
	for group, r := range d.live.reigns {
		if r == nil || r.leader == spec.Nil && !r.lost() {
			continue
		}
		g := d.trace.Groups.List[group]
		if d.newest(g) != g {
			continue
		}
		l := Leadership{Leader: r.leader, Changes: r.changes, Leaderless: time.Duration(r.leaderless)}
		if r.lost() {
			if r.noticed.IsZero() { // an earlier release has saved it
				r.noticed = time.Now()
			}
			l.Leader, l.Since = spec.Nil, r.noticed
		}
		each(g, l)
	}
}

package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// A forced cluster, a restore from a snapshot and the loss of the only server all begin a new generation. Terms and indexes
// may start again, members may be replaced, and what came after the point that was kept is gone. An old copy of one disk
// begins none.

// generations finds the lines that state a new generation.
func (q *analysis) generations() {
	var starts events
	for _, s := range q.servers {
		all := s.split()
		for k, l := range all {
			if forced := l.find(record.WasForced); forced != nil {
				starts = append(starts, forced)
			}
			for _, e := range l.events {
				if e.Kind == record.WasRestored && (k == 0 || !e.repeatsRestore(all[k-1])) {
					starts = append(starts, e)
				}
			}
		}
	}
	starts.sort()
	var restore *Incident // the latest
	var first *event      // its first line
	for _, e := range starts {
		switch {
		case e.Kind == record.WasForced:
			q.forced(e)
		case restore != nil && q.joinsRestore(restore, e):
			restore.With = append(restore.With, e.by.name)
			restore.cite(e.Place, IsRestored)
			q.compareRestored(restore, first, e)
		default:
			restore, first = q.restored(e, starts), e
		}
	}
}

// repeatsRestore reports whether a server only starts again on the restored disk on which the process before has failed.
func (e *event) repeatsRestore(before *incarnation) bool {
	first := before.find(record.WasRestored)
	if first == nil || !e.restoresDisk() || before.find(record.LogLost) == nil {
		return false
	}
	a, b := first.restoredRevision(), e.restoredRevision()
	return (a == nil || b == nil || a.Note.Has == b.Note.Has) && e.incarnationsFrom()[0].find(record.LogLost) != nil
}

// newGeneration opens the incident with which a generation begins.
func (q *analysis) newGeneration(kind IncidentKind, e *event, ground Ground) *Incident {
	i := q.open(kind, e.by, e.Place, ground)
	i.newGeneration, i.origin = true, e
	return i
}

func (q *analysis) forced(e *event) {
	i := q.newGeneration(Forced, e, Stated)
	i.Detail = Forcing{Means: e.Note.Text}
	i.Next.Task = CopyOldMembers
	i.cite(e.Place, IsForced)
	for _, o := range q.leaderships {
		if o.leader != e.by && o.heldAt(e.at()) && o.leader.ranAt(e.at()) {
			i.Detail = Forcing{Means: e.Note.Text, OldLeader: o.leader.name}
			i.Next.Task = WhichCluster
			i.cite(o.from.Place, LeadsOldCluster)
			return
		}
	}
	if q.allForced(e) {
		i.Detail = Forcing{Means: e.Note.Text, OfAll: true}
		i.Next.Task = CompareMembers
	}
}

// allForced reports whether there are several servers, and each was forced at about the time of a line.
func (q *analysis) allForced(e *event) bool {
	leftOut := func(s *server) bool {
		return len(s.forcings.between(e.at().minus(limit.Recurring), e.at().plus(limit.Recurring))) == 0
	}
	return len(q.servers) > 1 && !slices.ContainsFunc(q.servers, leftOut)
}

// restored opens the incident of a restore. all are the starts of generations.
func (q *analysis) restored(e *event, all events) *Incident {
	i := q.newGeneration(Restored, e, Stated)
	i.Detail = Restore{}
	i.Next.Task = AgeOfSnapshot
	i.cite(e.Place, IsRestored)
	if !e.restoresDisk() {
		return i
	}
	for _, s := range q.servers {
		restoredToo := slices.Contains(all.between(e.at().minus(limit.Recurring), e.at().plus(limit.Recurring)).witnesses(), s)
		if !restoredToo && s.ranAt(e.at()) {
			i.Detail = Restore{RanOn: s.name}
			i.Next.Task = WhichServers
			break
		}
	}
	return i
}

// compareRestored says so if two servers of one restore start from different snapshots. Their logs begin alike, so Raft never
// notices that.
func (q *analysis) compareRestored(restore *Incident, first, other *event) {
	a, b := first.restoredRevision(), other.restoredRevision()
	if a == nil || b == nil || a.Note.Has == b.Note.Has {
		return
	}
	restore.Detail = Restore{Unequal: true}
	restore.Next.Task = KeepSnapshots
	for _, e := range []*event{a, b} {
		restore.add(Clue{Place: e.Place, Sign: ShowsRevision, Number: e.Note.Has})
	}
}

// restoredRevision returns the line with the revision of the data that a restored server starts with, or nil.
func (e *event) restoredRevision() *event {
	if l := e.incarnationsFrom()[0]; l.start != nil && l.start.Kind == record.ProcessStarted {
		return l.find(record.HeldRevision)
	}
	return nil
}

// restoresDisk reports whether a restore is that of one server's disk. In other systems the leader restores for all.
func (e *event) restoresDisk() bool { return e.Note.Term > 0 }

// joinsRestore reports whether a server starts from a snapshot as part of the restore that another one has begun.
func (q *analysis) joinsRestore(restore *Incident, e *event) bool {
	again := e.by.name == restore.Server || slices.Contains(restore.With, e.by.name)
	return e.restoresDisk() && !again && e.at().since(timeOf(restore.From)) <= limit.Recurring
}

// onlyServer reports whether a server was a cluster by itself, before an incarnation that it began empty and during it.
func (q *analysis) onlyServer(s *server, empty *event) bool {
	ledBefore := slices.ContainsFunc(s.leaderships, func(o *leadership) bool { return o.from.at() < empty.at() })
	ledAfter := slices.ContainsFunc(s.leaderships, func(o *leadership) bool { return o.from.at() >= empty.at() && hasOneServer(o.group) })
	return len(q.servers) == 1 && ledBefore && ledAfter
}

// hasOneServer reports whether the lines of a group name a single server. KRaft gives it an id for each of its disks,
// with labels such as "7 (disk 2)".
func hasOneServer(g *spec.Group) bool {
	if g == nil {
		return false
	}
	for id := range spec.ID(g.Servers()) {
		if record.BareName(g.Label(id+1)) != g.Label(1) {
			return false
		}
	}
	return true
}

// lostOnlyServer opens the incident of a cluster whose only server came back empty.
func (q *analysis) lostOnlyServer(empty *event, ground Ground) *Incident {
	i := q.newGeneration(Wiped, empty, ground)
	i.Detail = OnlyServerLost{}
	i.Next.Task = FindOldData
	return i
}

// newMember reports whether a server that starts empty is added to a generation which may have begun after it last took part.
func (q *analysis) newMember(s *server, had, empty *event) bool {
	return slices.ContainsFunc(q.incidents, func(i *Incident) bool {
		if !i.newGeneration || i.Server == s.name {
			return false
		}
		if q.order(empty, i.origin) == Proved || q.order(i.origin, had) == Proved {
			return false
		}
		return slices.ContainsFunc(s.members.after(timeOf(i.From)), func(e *event) bool { return e.Kind == record.Added && !e.replayed() })
	})
}

// newGenerationBetween reports whether a generation begins between the elections of two leaders. To the rules, it is
// another group.
func (q *analysis) newGenerationBetween(before, after *event) bool {
	onlyServer := len(q.servers) == 1 && hasOneServer(after.Group)
	return beginsAnew(before, after) || slices.ContainsFunc(q.servers, func(s *server) bool {
		return slices.ContainsFunc(s.timed.between(before.at(), after.at()), func(e *event) bool {
			return e.Kind == record.WasRestored || e.Kind == record.FoundNoData && onlyServer
		})
	})
}

// rollbacks finds when a server says that it undid writes of clients.
func (q *analysis) rollbacks(s *server) {
	for _, burst := range s.bursts(record.RolledBack, limit.Settling) {
		e := slices.MaxFunc(burst, func(a, b *event) int { return cmp.Compare(a.Note.Has, b.Note.Has) })
		i := q.open(RolledBack, s, e.Place, Stated)
		i.Detail = Rollback{Writes: e.Note.Has}
		i.Next = Step{Stated: e.Note.Next, Task: KeepRolledBack}
		i.cite(e.Place, SaysSo)
	}
}

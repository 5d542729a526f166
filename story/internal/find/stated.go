package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// This file has the incidents that single lines state: removed members, new ids, slow disks and wrong settings.

// removals finds when a server was taken out of the cluster. Each member logs that, and again after each start.
func (q *analysis) removals(s *server) {
	s.retired = len(s.members) > 0 && s.members[len(s.members)-1].removes()
	s.members = slices.DeleteFunc(s.members, (*event).replayed)
	var open *Incident
	for _, e := range s.members {
		switch {
		case e.Kind == record.Removed && open == nil:
			open = q.open(Removed, s, e.Place, Stated)
			open.Detail = Removal{}
			open.Next = Step{Task: afterRemoval(e.Note.Of), Voters: e.Note.Of}
			if e.peer == nil && s.starts.anyBetween(e.at(), forever) { // it was told so, and has tried again
				open.Next.Task = q.taskOfRemoved(open.Next.Task)
			}
			open.cite(e.Place, RemovesIt)
		case e.Kind == record.Added && open != nil:
			open.To = e.Place
			open.Next.Task = CheckReturn
			if all := q.addresses(e.Peer); s.log == nil && len(all) > 1 {
				open.Detail = Removal{Addresses: all}
			}
			open.cite(e.Place, AddsIt)
			open = nil
		}
	}
}

// taskOfRemoved returns the task for a server that was removed and runs again, which is the usual one unless its data keeps it out.
func (q *analysis) taskOfRemoved(usual Task) Task {
	if q.system.RemovesForGood() {
		return RejoinEmpty
	}
	return usual
}

// afterRemoval returns the task for a cluster that has lost a member. voters is 0 if their number is not known.
func afterRemoval(voters uint64) Task {
	switch {
	case voters == 0:
		return CountVoters
	case voters < 3:
		return WhyRemoved
	}
	return MindVoters
}

// newIDs finds when a server came back under another id, or in another cluster.
func (q *analysis) newIDs(s *server) {
	for _, e := range s.own {
		if e.Kind != record.TookNewID {
			continue
		}
		i := q.open(NewID, s, e.Place, Stated)
		i.Detail, i.Next.Task = OtherID{Former: e.Note.Other, Cluster: e.Note.Text}, FindFormerID
		if e.Note.Cause == spec.OtherCluster {
			i.Next.Task = WhichCluster
		}
		i.cite(e.Place, SaysSo)
	}
}

// bursts divides a server's events of one kind where they pause for longer than some time.
func (s *server) bursts(kind record.ObservationKind, pause limit.Span) (all []events) {
	for _, e := range s.own {
		if e.Kind != kind {
			continue
		}
		if n := len(all); n > 0 && e.at().since(timeOf(all[n-1].last())) <= pause {
			all[n-1] = append(all[n-1], e)
		} else {
			all = append(all, events{e})
		}
	}
	return all
}

// last returns the last line of events that are not empty.
func (all events) last() record.Place { return all[len(all)-1].Last }

func (q *analysis) slowDisks(s *server) {
	for _, burst := range s.bursts(record.DiskWasSlow, limit.Recurring) {
		longest := slices.MaxFunc(burst, func(a, b *event) int { return cmp.Compare(a.took(), b.took()) })
		i := q.open(SlowDisk, s, burst[0].Place, Stated)
		i.close(burst.last())
		i.Detail, i.Next.Task = DiskWait{Longest: longest.took()}, MeasureDisk
		i.cite(longest.Place, SaysSo)
	}
}

// settings finds the errors that name a setting: those of a server about itself, and those of others about it.
func (q *analysis) settings(s *server) {
	reported := make(map[spec.Cause]*Incident)
	for _, e := range s.own {
		if e.Kind != record.SettingWrong {
			continue
		}
		// A new member knows no voters until it has found the leader.
		if e.Note.Cause == spec.WithoutVoters && (s.contact(e.at()) != nil || q.ledAfter(e.at())) {
			continue
		}
		if i := reported[e.Note.Cause]; i != nil && e.at().since(i.settled) <= limit.Recurring {
			i.settled = e.until().plus(limit.Settling)
			continue
		}
		i := q.open(Misconfigured, s, e.Place, Stated)
		wrong := WrongSetting{Note: &e.Note}
		if e.peer != nil {
			wrong.Peer = e.peer.name
		}
		i.Detail, i.Next.Task = wrong, cmp.Or(settingTasks[e.Note.Cause], CompareSettings)
		i.cite(e.Place, SaysSo)
		reported[e.Note.Cause] = i
	}
}

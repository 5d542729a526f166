package find

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/present"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Analysis is the timeline of a group with all that was found in it. A trace with several groups has one part for each, and
// then only the whole has incidents.
type Analysis struct {
	record.Timeline
	Parts []*Analysis

	Unclear bool // the lines name two leaders of one term, or prove nothing
	Rebuilt bool // all servers began a new cluster without data

	Incidents []*Incident // in order of time
	Outages   []Outage    // the same
	Leaders   Leaders
	State     *State            // nil if the lines do not show it
	Witness   *present.Standing // of the writer of the only log; nil if it does not show that
	Renamings []record.Renaming

	Addressed  []health.Member // the members at the end whose addresses are known
	MissesPeer bool            // nothing has got through to one of them since a complaint

	Program     string       // empty if no line names it
	First, Last record.Place // the earliest and the latest line with a time; known only for the logs of processes

	// Next is the step for trouble that no incident explains; see [Analysis.chooseNextStep].
	Next       Step
	NextGround Ground
	NextIn     *Analysis // the part that has this trouble; nil if there is no step

	System System

	basisFor     func(*record.Process) assume.Basis // see [basisFor]
	label        func(record.ServerRef) string      // see [record.Watch.Label]
	isOver       func(*record.Moment) bool          // see [analysis.isOver]; may be nil
	isAlarmOver  func(spec.Ref, bool, bool) bool    // see [analysis.isAlarmOver]; may be nil
	lacksLogs    bool                               // the logs are not those of a majority, so the incidents may miss what happened to the others
	logs         int                                // how many have lines
	end          instant                            // the time of the last line
	bootstrapped instant                            // when a new cluster had its first leader and all its servers; 0 if it is older than the logs
	endings      map[string][]stretch               // when each server had no process, by its name
}

// Analyse finds all that the lines so far show. mixed says that the trace proves nothing, and skewed that the clocks of the
// servers disagree.
func Analyse(w *record.Watch, mixed, skewed bool) *Analysis {
	disordered := isOrderUnknown(basisOf(w))
	mixed = mixed || disordered
	s := unexplainedAnalysis(w, mixed, skewed)
	if w.Printed && !mixed {
		s.explain(analyse(w, skewed))
		s.Renamings = w.Renamings()
		s.chooseNextStep()
	} else if w.Printed && !w.SharedLog() && !disordered {
		q := analyse(w, true)
		s.Rebuilt = q.allWiped()
		s.Incidents = q.rebuilt()
		if s.Incidents != nil { // that explains the mixture, so each log is that of one server
			s.State = analyse(w, skewed).state(true)
		}
	}
	return s
}

// unexplainedAnalysis returns an analysis that has only its timelines.
func unexplainedAnalysis(w *record.Watch, mixed, skewed bool) *Analysis {
	newResult := func(t record.Timeline) *Analysis {
		return &Analysis{
			Timeline: t, Unclear: mixed || t.TwoLeaders, System: systemOf(w), label: w.Label, logs: len(w.Logs()),
			basisFor: func(p *record.Process) assume.Basis { return basisFor(w, p, basisOf(w)) },
		}
	}
	all := w.Timelines(skewed)
	first := all[0]
	if len(all) == 1 {
		return newResult(first)
	}
	whole := newResult(record.Timeline{Word: "term", Events: first.Events, TwoLeaders: first.TwoLeaders, Order: record.Order{Backwards: w.Backwards}})
	for _, t := range all {
		whole.Parts = append(whole.Parts, newResult(t))
	}
	return whole
}

// explain adds what an analysis has found.
func (s *Analysis) explain(q *analysis) {
	s.Incidents, s.Outages, s.Leaders = q.incidents, q.outages, q.leaders()
	s.Rebuilt, s.Program = q.replaced, q.system.Program
	s.First, s.Last = q.extent()
	s.endings, s.isAlarmOver = q.processEnds(), q.isAlarmOver
	s.Addressed, s.MissesPeer = q.addressed()
	s.State, s.Witness = q.state(s.Unclear), q.now().Witness()
	if s.State != nil && !s.State.Stopped {
		s.findTroubles(q.end)
	}
	bootstrapped := q.bootstrapped()
	lacksLogs := !q.hasLogsOfMajority()
	for _, part := range append([]*Analysis{s}, s.Parts...) {
		part.bootstrapped, part.end = bootstrapped, q.end
		part.lacksLogs, part.isOver = lacksLogs, q.isOver
	}
}

// hasLogsOfMajority reports whether most members have a log of their own, which may go on under another id.
func (q *analysis) hasLogsOfMajority() bool {
	isLogged := make(map[string]bool)
	for _, s := range q.servers {
		if s.log != nil {
			isLogged[record.BareName(s.name)] = true
		}
	}
	return q.majority(q.end, func(member *server) bool { return isLogged[record.BareName(member.name)] })
}

// addressed returns [Analysis.Addressed] and [Analysis.MissesPeer].
func (q *analysis) addressed() (members []health.Member, missesPeer bool) {
	for _, s := range slices.Concat(q.servers, q.onlyNamed) {
		hasSuccessor := s.name != record.BareName(s.name) && q.named[record.BareName(s.name)] != nil
		isFormer := s.retired || s.removedAt(q.end) || hasSuccessor
		if address := q.addressOf[s.name]; address != "" && !isFormer {
			members = append(members, health.Member{Name: s.name, Address: address})
			missesPeer = missesPeer || len(s.unanswered()) > 0
		}
	}
	return members, missesPeer
}

// extent returns the earliest and the latest line of the logs of a cluster.
func (q *analysis) extent() (first, last record.Place) {
	for _, s := range q.servers {
		p := s.log
		if p == nil || !p.First.Known() {
			continue
		}
		if !first.Known() || timeOf(p.First) < timeOf(first) {
			first = p.First
		}
		if timeOf(p.Last) > timeOf(last) {
			last = p.Last
		}
	}
	return first, last
}

// bootstrapped returns when a new cluster had its first leader and all its servers, or 0 if it is older than the logs.
func (q *analysis) bootstrapped() (t instant) {
	for _, s := range q.servers {
		for _, join := range s.joins {
			if join.from == 0 && len(q.leaderships) > 0 {
				t = max(t, join.to, q.leaderships[0].from.at().plus(limit.Preamble))
			}
		}
	}
	return min(t, q.firstEnding())
}

// Troubles returns one moment for each kind of trouble of each server, with all its episodes added up.
func (s *Analysis) Troubles() []*record.Moment {
	return record.Troubles(s.Moments, func(m *record.Moment) string { return s.Writer(m) + ":" + s.peersKey(m) })
}

// processEnds returns when each server had no process. A removed server ends with its log.
func (q *analysis) processEnds() map[string][]stretch {
	ends := make(map[string][]stretch)
	for _, s := range q.servers {
		for _, i := range s.absences {
			if i.Kind == Down && !i.vague {
				ends[s.name] = append(ends[s.name], stretch{timeOf(i.From), cmp.Or(timeOf(i.To), forever)})
			}
		}
		stopped := slices.ContainsFunc(s.absences, func(i *Incident) bool { return i.Kind == Shutdown && !i.To.Known() })
		if s.log != nil && (stopped || s.removedAt(q.end)) {
			ends[s.name] = append(ends[s.name], stretch{timeOf(s.log.Last), forever})
		}
	}
	return ends
}

// firstEnding returns when a process first ended in a cluster that had elected a leader. Later trouble is not that of a first
// start, even if some address has never answered.
func (q *analysis) firstEnding() instant {
	for _, i := range q.incidents {
		if (i.Kind == Down || i.Kind == Shutdown) && len(q.leaderships) > 0 && timeOf(i.From) > q.leaderships[0].from.at().plus(limit.Preamble) {
			return timeOf(i.From)
		}
	}
	return forever
}

// LastLeads returns the last moment that names a leader without its election, or nil.
func (s *Analysis) LastLeads() *record.Moment {
	for _, m := range slices.Backward(s.Moments) {
		if m.Kind == record.Leads {
			return m
		}
	}
	return nil
}

// During returns the latest incident of which a line may be a consequence, or nil.
func (s *Analysis) During(p record.Place) *Incident {
	if timeOf(p) == 0 {
		return nil
	}
	for _, i := range slices.Backward(s.Incidents) {
		if i.covers(timeOf(p)) {
			return i
		}
	}
	return nil
}

// At returns the role and term of a server at a place, from its own lines. The role is UnknownRole before
// its first line and while it is not running.
func (s *Analysis) At(id spec.ID, p record.Place) (now record.Turn) {
	if int(id) >= len(s.Lanes) || s.Lanes[id] == nil {
		return now
	}
	turns := s.Lanes[id].Turns
	if n := sort.Search(len(turns), func(i int) bool { return s.Compare(turns[i].Place, p) > 0 }); n > 0 {
		now = turns[n-1]
	}
	if s.endedBetween(id, now.Place, p) {
		now.Role = spec.UnknownRole
	}
	return now
}

// endedBetween reports whether the process of a server has ended after one place, and none has started by another. Raft need not
// log either.
func (s *Analysis) endedBetween(id spec.ID, from, to record.Place) bool {
	return s.Group != nil && timeOf(from) != 0 && slices.ContainsFunc(s.endings[s.Group.Label(id)], func(gone stretch) bool {
		return timeOf(from) <= gone.from && gone.from < timeOf(to) && timeOf(to) <= gone.to
	})
}

// Peers returns the labels of the servers that a complaint is about.
func (s *Analysis) Peers(m *record.Moment) (labels []string) {
	for _, id := range m.With {
		labels = append(labels, s.Label(id))
	}
	for _, name := range m.Complaint.Others {
		if s.label != nil && m.Complaint.Kind != spec.Because { // a later line may have said whose name it is
			name = s.label(record.ServerRef{Name: name})
		}
		labels = append(labels, name)
	}
	return labels
}

// peersKey is equal for two complaints about the same servers.
func (s *Analysis) peersKey(m *record.Moment) string { return strings.Join(s.Peers(m), ",") }

// Writer returns the label of the server whose log has a complaint that names no server. It is empty for any other complaint, and for
// one that several logs may share.
func (s *Analysis) Writer(m *record.Moment) string {
	if m.Kind != record.Troubled || m.Server != spec.Nil || s.label == nil {
		return ""
	}
	log := record.WriterOf(m.Complaint)
	if log == nil || m.Complaint.Repair != spec.NoRepair {
		return ""
	}
	return s.label(record.ServerRef{Name: log.Name})
}

// Label returns the name by which an operator knows a server. It is empty if the log has several, and the line names none.
func (s *Analysis) Label(id spec.ID) string {
	switch {
	case id == spec.Nil && (len(s.Lanes) > 2 || s.logs > 1):
		return ""
	case id == spec.Nil, id == s.Unnamed, s.Group == nil:
		return record.UnnamedServer
	}
	return s.Group.Label(id)
}

package find

import (
	"cmp"
	"slices"
	"sort"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/present"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// analysis is a journal sorted by server, and what the [finders] have found in it so far.
type analysis struct {
	word        string    // "term" or "epoch"
	servers     []*server // in order of appearance
	named       map[string]*server
	addressOf   map[string]string // see [record.Watch.LatestAddresses]
	formerIDs   map[string]formerID
	leaderships []*leadership // by time
	groups      int           // how many have had a leader
	end         instant       // the time of the last line
	endless     bool          // more lines may come

	label        func(record.ServerRef) string                // see [record.Watch.Label]
	addresses    func(record.ServerRef) []string              // see [record.Watch.Addresses]
	campaigned   func(g *spec.Group, first, last uint64) bool // see [record.Watch.Campaigned]
	isObserver   func(node string) bool                       // see [record.Watch.IsObserver]
	system       advice.System
	basis        assume.Basis
	skewed       bool                           // the clocks of the logs disagree
	concatenated bool                           // the only file has one log after the other
	clockError   func(log string) (int64, bool) // see [record.Watch.ClockError]
	clockSince   func(log string) int64         // see [record.Watch.ClockSince]

	now func() *present.Cluster // how the servers stand at the end

	onlyNamed []*server                    // the servers of the only group of which the journal has nothing
	untested  bool                         // see [record.Watch.Untested]
	group     *spec.Group                  // nil unless the lines have exactly one
	nameOfLog func(*record.Process) string // see [record.Watch.NameOfLog]

	incidents []*Incident
	outages   []Outage
	replaced  bool // an empty cluster has begun in the place of the old one
}

// server is all that the journal has on one server. Its lists are sorted by time.
type server struct {
	name    string
	log     *record.Process // nil if it has none, or shares one with others
	retired bool            // the last change of members about it, even if that was only replayed, removes it
	own     []*event        // in the order of its log, which settles the order of equal times

	timed         events // own, sorted by time
	lost, reached events // what others say of it
	alone, heard  events // what it says of itself
	complaints    events // what it says of others
	errors        events // errors of connections to its host
	members       events // when it was removed and added
	starts        events // when its process or its Raft started
	forcings      events // when it was forced to make a cluster of its own
	drops         events // when it cut off the end of its log
	leaderships   []*leadership

	failures   []*linkFailure             // of others to it
	failuresTo map[*server][]*linkFailure // its own
	cuts       []cut
	absences   []*Incident
	joins      []stretch // when it was new to the cluster, so that nobody could reach it yet
}

// event is an observation with its names resolved.
type event struct {
	*record.Observation
	by, peer *server // peer is nil if there is none
}

type events []*event

// starts reports whether a process or its Raft starts with the event.
func (e *event) starts() bool { return e.Kind == record.ProcessStarted || e.Kind == record.RaftStarted }

// ends reports whether a process ends with the event.
func (e *event) ends() bool {
	return e.Kind == record.ShutDown || e.Kind == record.Died || e.Kind == record.Exited
}

// after returns the events that begin at an instant or later.
func (all events) after(t instant) events {
	return all[sort.Search(len(all), func(i int) bool { return all[i].at() >= t }):]
}

// between returns the events that begin in a stretch.
func (all events) between(from, to instant) events {
	all = all.after(from)
	return all[:len(all)-len(all.after(to+1))]
}

// anyBetween reports whether an event begins after one instant and before another.
func (all events) anyBetween(from, to instant) bool {
	next := all.after(from + 1).first()
	return next != nil && next.at() < to
}

// until returns the time of the last line of some events. A long run of lines may outlast those that begin after it.
func (all events) until() (t instant) {
	for _, e := range all {
		t = max(t, e.until())
	}
	return t
}

// first returns the first event, or nil.
func (all events) first() *event {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

// latest returns the last event, or nil.
func (all events) latest() *event {
	if len(all) == 0 {
		return nil
	}
	return all[len(all)-1]
}

// any reports whether some event meets a condition.
func (all events) any(is func(*event) bool) bool { return slices.ContainsFunc(all, is) }

// where returns the events that meet a condition, or nil.
func (all events) where(is func(*event) bool) (some events) {
	for _, e := range all {
		if is(e) {
			some = append(some, e)
		}
	}
	return some
}

// analyse finds the incidents so far. If the clocks are skewed, it compares no times of different logs.
func analyse(w *record.Watch, skewed bool) *analysis {
	q := &analysis{
		word: w.Word(), named: make(map[string]*server), endless: w.Endless,
		label: w.Label, addresses: w.Addresses, campaigned: w.Campaigned, system: systemOf(w), basis: basisOf(w),
		skewed: skewed, clockError: w.ClockError, clockSince: w.ClockSince,
		isObserver: w.IsObserver, untested: w.Untested, nameOfLog: w.NameOfLog, addressOf: w.LatestAddresses(),
	}
	var now *present.Cluster
	q.now = func() *present.Cluster {
		if now == nil {
			now = presentOf(w, skewed, 0)
		}
		return now
	}
	q.concatenated = q.basis.Under().Of(assume.OneWriter) != nil
	q.gather(w)
	for _, f := range finders {
		if !f.needsClocks || !skewed {
			f.run(q)
		}
	}
	for _, i := range q.incidents {
		q.dropFinishedRepair(i)
		q.leaveCauseOpen(i)
		i.limit(basisFor(w, q.named[i.Server].log, q.basis))
	}
	slices.SortStableFunc(q.incidents, func(a, b *Incident) int { return cmp.Compare(a.Date().Time, b.Date().Time) })
	if !skewed {
		q.findOutages()
	}
	for _, i := range q.incidents {
		q.conclude(i)
	}
	return q
}

// gather sorts the observations by server.
func (q *analysis) gather(w *record.Watch) {
	shared := w.SharedLog()
	isPeerLogGiven := len(w.Logs())+len(q.emptyLogs()) > 1
	q.formerIDs = formerIDs(w)
	q.identifyNamelessLogs(w)
	for _, p := range w.Logs() {
		q.end = max(q.end, timeOf(p.Last))
		if !shared {
			q.server(w.NameOfLog(p)).log = p
		}
	}
	var terms events
	for _, s := range w.Observations() {
		if s.AwaitsTime() {
			continue
		}
		e := &event{Observation: s}
		if shared {
			e.by = q.server(w.Label(s.By))
		} else {
			e.by = q.server(w.NameOfLog(s.Log))
		}
		mayBeClient := s.Kind == record.NamedError
		mayBeAlias := isPeerLogGiven && !w.Knows(s.Peer) // of the server of another log, which must not count twice
		if mayBeClient || mayBeAlias {
			e.peer = q.named[q.peerOf(s)]
		} else {
			e.peer = q.server(q.peerOf(s))
		}
		if s.Kind == record.BecameLeader || s.Kind == record.StoppedLeading {
			terms = append(terms, e)
		}
		if e.by != nil {
			e.file()
		}
	}
	for _, s := range q.servers {
		s.dropCopiedStarts()
		s.suspendsToStop()
		s.timed = slices.Clone(s.own)
		for _, list := range []events{s.timed, s.lost, s.reached, s.alone, s.heard, s.complaints, s.errors, s.members, s.starts, s.forcings, s.drops} {
			list.sort()
		}
	}
	terms.sort()
	q.identify(w)
	if q.group != nil && !q.skewed {
		if e := q.earlierLeader(terms, q.group); e != nil {
			terms = slices.Insert(terms, 0, e)
		}
	}
	q.findLeaderships(terms)
}

// identify finds the only group, and those of its servers of which the journal has nothing.
func (q *analysis) identify(w *record.Watch) {
	if w.Groups == nil {
		return
	}
	if len(w.Groups.List) == 1 {
		q.group = w.Groups.List[0]
		for k := range q.group.Servers() {
			id := spec.ID(k + 1)
			name := w.Label(record.ServerRef{Group: q.group, ID: id})
			if q.named[name] == nil && q.group.Current(id) == id && q.formerIDs[name].until != forever {
				q.onlyNamed = append(q.onlyNamed, &server{name: name})
			}
		}
	}
}

func (all events) sort() { slices.SortStableFunc(all, byTime) }

func byTime(a, b *event) int { return cmp.Compare(a.at(), b.at()) }

// file puts an event into the lists of the servers that it is about.
func (e *event) file() {
	by, peer := e.by, e.peer
	by.own = append(by.own, e)
	other := peer != nil && peer != by
	switch {
	case e.starts():
		by.starts = append(by.starts, e)
	case e.Kind == record.WasForced:
		by.forcings = append(by.forcings, e)
	case e.Kind == record.DroppedEntries:
		by.drops = append(by.drops, e)
	case e.Kind == record.HadNoLeader:
		by.alone = append(by.alone, e)
	case e.Kind == record.HeardOthers:
		by.heard = append(by.heard, e)
	case e.Kind == record.Removed || e.Kind == record.Added:
		member := cmp.Or(peer, by)
		member.members = append(member.members, e)
	case e.Kind == record.LostPeer && other:
		peer.lost = append(peer.lost, e)
		by.complaints = append(by.complaints, e)
	case e.Kind == record.ReachedPeer && other:
		peer.reached = append(peer.reached, e)
		by.heard = append(by.heard, e)
	case e.Kind == record.NamedError && other:
		peer.errors = append(peer.errors, e)
	}
}

// server returns the server of a name, or nil for an empty one.
func (q *analysis) server(name string) *server {
	if name != "" && q.named[name] == nil {
		q.named[name] = &server{name: name, failuresTo: make(map[*server][]*linkFailure)}
		q.servers = append(q.servers, q.named[name])
	}
	return q.named[name]
}

// open adds an incident that begins at a line and has no known end yet.
func (q *analysis) open(kind IncidentKind, s *server, from record.Place, ground Ground) *Incident {
	i := &Incident{Kind: kind, Server: s.name, Ground: ground, From: from, settled: timeOf(from).plus(limit.Settling)}
	if kind.absence() {
		i.settled = forever
		at := sort.Search(len(s.absences), func(k int) bool { return timeOf(s.absences[k].From) > timeOf(from) })
		s.absences = slices.Insert(s.absences, at, i)
	}
	q.incidents = append(q.incidents, i)
	return i
}

// close gives an incident its end.
func (i *Incident) close(to record.Place) {
	i.To = to
	i.settled = timeOf(to).plus(limit.Settling)
}

// emptyLogs returns the empty files that are named like the logs.
func (q *analysis) emptyLogs() (paths []string) {
	for _, a := range q.basis.List.Of(assume.WroteNothing) {
		paths = append(paths, a.A.Logs...)
	}
	return paths
}

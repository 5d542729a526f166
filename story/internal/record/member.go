package record

import (
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Member is the latest that a server says in its own log. A place is not known if no line has said that.
type Member struct {
	Run
	earlier Run // of the process before, which may have run on

	Links map[ServerRef]*Link // may be nil

	Heard        Place // it was last in contact with another server
	LastAlone    Place // it last said that it has no leader, or campaigned
	Campaigned   Place // the last of those that is more than a request which found no leader
	Followed     Place // it last became a follower or named its leader, in FollowedTerm
	FollowedTerm uint64

	StepsDown map[*spec.Group]StepDown // the last in each group; may be nil

	NoQuorum map[*spec.Group]Place // its last such line in each of several groups; may be nil

	Changed      Change // of its own membership, by a line that names nobody
	LastChange   Change // of any member
	Reconfigured Place  // a line changed the voters, and does not say how

	Emptied, Forced, Restored Place // it started without data, was forced into a new cluster, or got its disk from a backup
	Repaired                  Place // it took a step of a repair

	SlowWrites Series     // its writes that took longer than an election timeout. The first is dated by its beginning
	LastWait   limit.Span // of the last one
	Unwritten  Series     // its complaints that it cannot write to its disk
	WriteError string

	Crashes []Crash // the recent ones since it last got other data, the earliest first

	HasRestarted bool // it has started after its Raft had run
	HasSpoken    bool // it has a line of any of these kinds
}

// Run is how the latest process of a server stands.
type Run struct {
	Start       *Observation // of the process; nil if the log shows none
	RaftStarted Place
	Ending      *Observation // nil while it runs
	Suspended   *Observation // the line since which its Raft does not run; usually nil
	Resumed     Place        // it was last unsealed
	FoundEmpty  Place        // it is a member, and found its data gone

	AwaitsLeader bool // it has started, and no line of its own has since shown it leading or following

	Stopped Place // the end of the process before it, or else the last line of that

	Leader  *Observation // the last election in its log; nil if there is none since it last lost data
	IsBound bool         // it still leads or follows by that line

	Alone Series // the lines in which it has no leader, since it last had one or started
	Lost  Place  // the first of those, also before a restart
}

// StepDown is a line in which a server stops leading.
type StepDown struct {
	Place
	MayBeLate bool // it only heard of a later term, perhaps in the answer to an old request
}

// Crash is the end of a process that nobody had asked for.
type Crash struct {
	Place
	Ran limit.Span // at most; 0 if its start is not in the log
}

// maxCrashes bounds each list of crashes.
const maxCrashes = 64

// Dated returns the member without a start or a shutdown message that only the next line of its log will give a time.
func (m Member) Dated() Member {
	if m.Start != nil && m.Start.AwaitsTime() {
		m.Run = m.earlier
	}
	if m.Ending != nil && m.Ending.AwaitsTime() {
		m.Ending = nil
	}
	return m
}

// Started returns the last start of its process or its Raft.
func (r *Run) Started() Place {
	if r.Start == nil {
		return r.RaftStarted
	}
	return Later(r.Start.Place, r.RaftStarted)
}

// Leads reports whether the last that it says of its role is that it leads.
func (r *Run) Leads() bool { return r.IsBound && r.Leader.NamesItself() }

// NamesItself reports whether a line is about its writer.
func (o *Observation) NamesItself() bool { return o.Peer == ServerRef{} || o.Peer == o.By }

// EndsProcess reports whether a process ends with a line.
func (o *Observation) EndsProcess() bool {
	return o.Kind == ShutDown || o.Kind == Died || o.Kind == Exited
}

// IsOrderly reports whether a line that ends a process shows that this was asked for.
func (o *Observation) IsOrderly() bool {
	return o.Kind == ShutDown || o.Kind == Exited && o.Note.Symptom
}

// see takes the next line of the server. It keeps o only if that is of a kind that the journal does not reuse.
func (m *Member) see(o *Observation) {
	m.HasSpoken = true
	if m.Ending != nil && m.carriesOn(o) {
		m.Ending = nil
	}
	switch {
	case o.Kind == ProcessStarted, o.Kind == RaftStarted:
		m.starts(o)
	case o.EndsProcess():
		m.ends(o)
	case o.Kind == Added, o.Kind == Removed:
		m.changes(o)
	case m.Ending == nil: // a server that shuts down loses all its peers, which says nothing about them
		m.seeRole(o)
		m.seeData(o)
		m.seePeer(o)
	}
}

// carriesOn reports whether a line shows a server at work long after its process seemed to end. The next start is then not logged.
func (m *Member) carriesOn(o *Observation) bool {
	isContact := o.Kind == HeardOthers || o.Kind == ReachedPeer
	after := Between(m.Ending.Place, o.Place)
	isOfRunningRaft := !o.EndsProcess() && o.Group != nil && o.Kind != RaftStarted
	outlastsShutdown := !m.Ending.Guessed && isOfRunningRaft && after > 2*limit.Shutdown
	return isContact && after > limit.Settling || outlastsShutdown
}

func (m *Member) starts(o *Observation) {
	before := m.Run
	m.HasRestarted = m.HasRestarted || m.Heard.Known() || m.RaftStarted.Known()
	if o.Kind == RaftStarted {
		m.RaftStarted, m.Ending, m.Suspended = o.Place, nil, nil
		m.IsBound, m.Alone, m.AwaitsLeader = false, Series{}, true
		return
	}
	m.earlier = before
	m.Run = Run{Start: o, Stopped: o.Proof, Leader: before.Leader, Lost: before.Lost, AwaitsLeader: true}
	m.SlowWrites = Series{}
	switch end := before.Ending; {
	case end == nil && before.Suspended == nil && before.mayShowGoodbye(o):
		m.crashes(o.Place, &before)
	case end == nil:
	case end.Note.BeforeStart && (before.Start == nil || before.Start.Ref < end.Ref): // this is the start of the process that has died
		m.Ending = end
	default:
		m.Stopped = end.Place
	}
}

// mayShowGoodbye reports whether the log would show that a process was told to stop before the next one started.
func (r *Run) mayShowGoodbye(next *Observation) bool {
	isWatched := r.Start != nil || Between(next.Log.First, next.Proof) >= limit.Shutdown
	return isWatched && !next.Note.NoGoodbye
}

func (m *Member) ends(o *Observation) {
	if m.isSecondStart(o) {
		m.Run = m.earlier
		m.Crashes = m.Crashes[:max(0, len(m.Crashes)-1)]
		return
	}
	isCause := m.Ending != nil && m.Ending.Kind == ShutDown && m.Ending.Note.Text == "" && o.Kind == Died
	isAnother := m.Ending != nil && m.Ending.Note.BeforeStart && o.Kind == Died
	if m.Ending != nil && !isCause && !isAnother {
		return
	}
	m.Ending = o
	if !o.IsOrderly() {
		m.crashes(o.Place, &m.Run)
	}
}

// isSecondStart reports whether a process ends because its port is taken, perhaps by the one before it, which never said that it ends.
func (m *Member) isSecondStart(o *Observation) bool {
	return o.Note.Cause == spec.PortInUse && m.earlier.Started().Known() && m.earlier.Ending == nil && !m.RaftStarted.Known()
}

func (m *Member) crashes(at Place, r *Run) {
	crash := Crash{Place: at}
	if r.Start != nil {
		crash.Ran = Between(r.Start.Place, at)
	}
	m.Crashes = withCrash(m.Crashes, crash)
}

// withCrash appends a crash, and drops the oldest if there are too many.
func withCrash(all []Crash, crash Crash) []Crash {
	return append(all[max(0, len(all)+1-maxCrashes):], crash)
}

func (m *Member) changes(o *Observation) {
	change := Change{Place: o.Place, Removes: o.Kind == Removed, Voters: o.Note.Of}
	m.LastChange = change
	isRepeated := m.RaftStarted.Known() && Between(m.RaftStarted, o.Place) <= limit.Preamble
	switch {
	case o.Peer == ServerRef{} && isRepeated:
	case o.Peer == ServerRef{}:
		m.Changed = change
	case isRepeated:
		m.link(o.Peer).Repeated = change
	default:
		m.link(o.Peer).Changed = change
	}
}

// seeRole takes a line about the role of a server that runs.
func (m *Member) seeRole(o *Observation) {
	switch o.Kind {
	case Suspended:
		if m.Suspended == nil {
			m.Suspended, m.IsBound, m.Alone = new(*o), false, Series{}
		}
	case Resumed:
		m.Suspended, m.Resumed = nil, o.Place
	case BecameLeader:
		m.Leader, m.IsBound, m.Alone, m.AwaitsLeader = o, true, Series{}, false
	case StoppedLeading:
		m.stepsDown(o)
	case HeardOthers:
		m.Heard, m.Alone = o.Place, Series{}
	case ReachedPeer:
		m.Heard = o.Place
		if o.Note.Kind == spec.HearsLeader { // in a log with only warnings, no other line shows that it has a leader again
			m.Alone = Series{}
		}
	case HadNoLeader:
		m.isAlone(o)
	}
}

func (m *Member) stepsDown(o *Observation) {
	if m.StepsDown == nil {
		m.StepsDown = make(map[*spec.Group]StepDown)
	}
	m.StepsDown[o.Group] = StepDown{Place: o.Place, MayBeLate: o.Note.Kind == spec.HearsNewer}
	m.IsBound = m.IsBound && !m.Leads()
}

func (m *Member) isAlone(o *Observation) {
	if m.Leads() && o.Note.Kind == spec.Leaderless { // an old request may fail late
		return
	}
	if m.Leads() { // a leader does not campaign
		m.stepsDown(o)
	}
	if !m.Lost.Known() || m.Alone.Lines == 0 && m.Heard.Time > m.Lost.Time {
		m.Lost = o.Place
	}
	m.LastAlone, m.IsBound = o.Place, false
	m.Alone.add(o.Place)
	if o.Note.Kind != spec.Leaderless {
		m.Campaigned = o.Place
	}
}

// seeData takes a line about the disk of a server that runs.
func (m *Member) seeData(o *Observation) {
	switch {
	case o.Kind == FoundNoData:
		m.Emptied = o.Place
		m.getsOtherData()
	case o.Kind == FoundNoDataAsMember:
		m.FoundEmpty = cmp.Or(m.FoundEmpty, o.Place)
	case o.Kind == TermFell:
		m.getsOtherData()
	case o.Kind == WasForced:
		m.Forced, m.Crashes = o.Place, nil
	case o.Kind == WasRestored && o.Note.Term > 0:
		m.Restored = o.Place
		m.getsOtherData()
	case o.Kind == FoundCleanStop && len(m.Crashes) > 0 && m.Start != nil && m.Crashes[len(m.Crashes)-1].Ref == m.Start.Ref:
		m.Crashes = m.Crashes[:len(m.Crashes)-1]
	case o.Kind == Mended:
		m.Repaired = o.Place
	case o.Kind == DiskWasSlow && limit.Span(o.Note.Took) >= limit.SlowWrite:
		m.waits(o)
	}
}

func (m *Member) getsOtherData() { m.Leader, m.IsBound, m.Crashes = nil, false, nil }

func (m *Member) waits(o *Observation) {
	began := o.Place
	began.Time -= o.Note.Took
	if Between(m.SlowWrites.Last, began) > limit.Quiet {
		m.SlowWrites = Series{First: began}
	}
	m.SlowWrites.Last, m.LastWait = o.Place, limit.Span(o.Note.Took)
}

// seePeer takes a line that may be about another server.
func (m *Member) seePeer(o *Observation) {
	isAboutLink := o.Kind == LostPeer || o.Kind == ReachedPeer || o.Kind == HeardOthers || o.Kind == BecameLeader
	if isAboutLink && !o.NamesItself() {
		m.link(o.Peer).see(o)
	}
}

func (m *Member) link(peer ServerRef) *Link {
	if m.Links == nil {
		m.Links = make(map[ServerRef]*Link)
	}
	if m.Links[peer] == nil {
		m.Links[peer] = &Link{}
	}
	return m.Links[peer]
}

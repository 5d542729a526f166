package record

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// journal keeps what the logs say about their processes, whatever groups those serve. It only records.
// Package find draws the conclusions, and can do so at any time.
type journal struct {
	logs         []*Process     // in order of appearance
	current      *Process       // of the current line
	observations []*Observation // in the order in which they were read

	present *Present // nil only in the state of an earlier release; see [Watch.rebuild]

	program    string      // as the first line of a process names it
	complained *complained // the last complaint, in whatever group

	runs    map[run]*Observation // the observations that a repeated line extends
	trouble int64                // when a peer was last lost or a leader elected
	changes uint64               // counts the lines that added something

	spare *Observation `state:"-"` // one that only extended a run, as most do; it saves an allocation
}

// Process is one log, which the processes of one server write one after the other.
type Process struct {
	Name string    // empty if the trace is a single stream
	self ServerRef // the server, once a line names it

	Now Member // the latest that it says

	firstSelf    ServerRef // the first value of self
	misaddressed bool      // it has got requests that were meant for another member

	First, Last Place     // lines with a time
	Silences    []Silence // in order; see [journal.keep]
	rested      Silence   // the longest recent one, which may lie before the first lines of a new process

	start, shutdownLine *Observation // the last of each; nil if there is none

	latest    *Observation // its last observation
	untimed   *Observation // a start or shutdown message whose line has no time, until the next line gives it one
	lastAlone spec.Ref     // the last line in which it was alone
	alone     bool         // it has had trouble, or has started, since it last heard from another server

	Voters uint64 // in the last configuration that it has logged; 0 if it logs none

	Answers map[ServerRef]Place // the last line in which each peer has answered a request of its Raft; may be nil

	Campaigning *spec.Group // the group in which its last known role is a candidate's; nil if it is another role
}

// EndsWithExit reports whether the last thing that a log shows is the end of a process.
func EndsWithExit(p *Process) bool { return p.latest != nil && p.latest.EndsProcess() }

// Silence is the time between two lines of a log.
type Silence struct{ From, To Place }

// ServerRef is a server as a line calls it: by an id in a group, or by any text.
type ServerRef struct {
	Group *spec.Group
	ID    spec.ID
	Name  string
}

// ObservationKind classifies an [Observation].
type ObservationKind uint8

const (
	ProcessStarted ObservationKind = iota // a process starts
	RaftStarted                           // Raft starts in it, which may happen more than once
	ShutDown
	Died
	FoundCleanStop // the process before it was shut down in order
	FoundCrash
	FoundNoData
	FoundNoDataAsMember // and the line itself says that it had some
	HeldData            // it shows a term or a log
	ShowedTerm          // the first line after a start that shows its term
	LackedEntry         // see [spec.LacksEntry]
	TermFell            // note.Term is below note.Of, which the line in proof shows
	LogLost             // it says that it lacks entries which it had acknowledged
	WasForced
	Removed
	Added
	LostPeer     // the peer does not answer
	ReachedPeer  // the peer answers, or has sent something
	HadNoLeader  // it campaigns, or says that it has no leader or no majority
	HeardOthers  // it has won, or has learned of a leader or a later term
	BecameLeader // the peer leads the group
	StoppedLeading
	DiskWasSlow
	WasOverdue
	SettingWrong
	NamedError // a connection failed, but the line may be about a client or any other service
	WasRestored
	RolledBack
	Suspended
	Resumed
	DroppedLines
	HeldRevision
	DroppedEntries // it cuts off the end of its log
	Exited         // its supervisor says that the process has ended
	Mended         // it has taken a step of a repair, after which the trouble may still go on
	TookNewID      // see [spec.TakesNewID]
)

// Observation is a line that says something about a process, or a run of such lines.
type Observation struct {
	Place
	Last  Place // the last line of the run
	Kind  ObservationKind
	Note  spec.Note
	Group *spec.Group // nil if it is about the whole process
	Proof Place       // started: the last line of the process before it; termFell: see there

	Stored  Stored  // only for RaftStarted
	Dropped Entries // only for DroppedEntries

	Log       *Process
	By, Peer  ServerRef
	Since     int64 // when the series of such lines began
	Unsure    bool  // termFell: it may have ended before it wrote the higher term
	Campaigns bool  // termFell and showedTerm: it had the term before note.Term
	Guessed   bool  // the line has no time, and got that of the line before it
}

// Stored is what a server finds on its disk when it starts. A number is 0 if the line does not show it.
type Stored struct{ Term, Commit, LastIndex, LastTerm uint64 }

// Entries are those of a log from one index to another, both included.
type Entries struct{ First, Last uint64 }

// run identifies the lines that one observation can stand for.
type run struct {
	log      *Process
	by, peer ServerRef
	group    *spec.Group
	kind     ObservationKind
	note     spec.NoteKind
	cause    spec.Cause
	watched  bool // see [spec.Note.Within]
}

// maxSilences bounds the silences of one log.
const maxSilences = 1 << 12

// choose makes a log the current one.
func (j *journal) choose(log string) *Process {
	if j.current != nil && j.current.Name == log {
		return j.current
	}
	i := slices.IndexFunc(j.logs, func(p *Process) bool { return p.Name == log })
	if i < 0 {
		i = len(j.logs)
		j.logs = append(j.logs, &Process{Name: log, alone: true})
	}
	j.current = j.logs[i]
	return j.current
}

// wrote records that the current log has a line.
func (j *journal) wrote(line Place) {
	p := j.current
	if line.Time == 0 {
		return
	}
	if p.untimed != nil {
		p.untimed.Time = line.Time
		p.untimed.Last = p.untimed.Place
		p.untimed = nil
	}
	if !p.First.Known() {
		p.First = line
		p.Last = line
	}
	gap := Silence{p.Last, line}
	if gap.Length() >= limit.MinRest && (gap.Length() > p.rested.Length() || !p.justRested(line.Time)) {
		p.rested = gap
	}
	if gap.Length() >= limit.MinSilence {
		j.keep(gap)
	}
	if line.Time >= p.Last.Time { // some lines have only whole seconds
		p.Last = line
	}
}

func (s Silence) Length() limit.Span { return limit.Span(s.To.Time - s.From.Time) }

// keep records a silence of the current log. If there are too many, those go during which nobody had trouble, and then the
// short ones. The latest stay, because the other logs may not have been read that far.
func (j *journal) keep(gap Silence) {
	p := j.current
	p.Silences = append(p.Silences, gap)
	if j.trouble >= gap.From.Time {
		j.changes++
	}
	if len(p.Silences) < maxSilences {
		return
	}
	var troubles []int64
	for _, s := range j.observations {
		if s.Kind == LostPeer || s.Kind == BecameLeader {
			troubles = append(troubles, s.Time)
		}
	}
	slices.Sort(troubles)
	latest := p.Silences[maxSilences*7/8].From.Time
	for shortest := limit.MinSilence; len(p.Silences) > maxSilences/2; shortest *= 2 {
		p.Silences = slices.DeleteFunc(p.Silences, func(s Silence) bool {
			k, _ := slices.BinarySearch(troubles, s.From.Time)
			calm := k == len(troubles) || troubles[k] > s.To.Time
			return s.From.Time < latest && (calm || s.Length() < shortest)
		})
	}
}

// add records an observation of the current log. It returns that as it is kept, or nil if it only repeats a start. The next
// call may reuse one that extends a run.
func (j *journal) add(seen *Observation) *Observation {
	s := j.spare
	if j.spare = nil; s == nil {
		s = new(Observation)
	}
	*s = *seen
	p := j.current
	s.Log = p
	if s.Kind == ProcessStarted {
		if p.latest != nil && p.latest.Kind == ProcessStarted && s.Time != 0 && limit.Span(s.Time-p.latest.Time) < limit.Preamble {
			return nil // a program may have two lines that could be its first
		}
		s.Proof = p.lineBefore(s)
		p.start = s
		j.program = cmp.Or(j.program, s.Note.Text)
	}
	if s.Kind == ShutDown {
		p.shutdownLine = s
	}
	if s.Time == 0 {
		s.Time = p.Last.Time
		s.Guessed = true
	}
	if s.Guessed && (s.Kind == ProcessStarted || s.Kind == ShutDown) {
		p.untimed = s
	}
	s.Last = s.Place
	s.Since = s.Time
	j.changes++

	switch s.Kind {
	case LostPeer, HadNoLeader:
		p.alone = true
		p.lastAlone = s.Ref
		j.trouble = max(j.trouble, s.Time)
	case BecameLeader:
		j.trouble = max(j.trouble, s.Time)
	case ProcessStarted, RaftStarted:
		p.alone = true
		clear(j.runs)
	case Resumed:
		clear(j.runs)
	case HeardOthers:
		p.alone = false
		clear(j.runs)
	}
	if j.extends(s) {
		j.spare = s
		return s
	}
	p.latest = s
	j.observations = append(j.observations, s)
	return s
}

// lineBefore returns the last line of the process before the one that starts.
func (p *Process) lineBefore(start *Observation) Place {
	if start.Time != 0 && p.justRested(start.Time) {
		return p.rested.From
	}
	return p.Last
}

// ranUntil returns the last line of the process before the one in which Raft starts now. Raft last started in the line
// since. The result is not known if the log shows no break.
func (p *Process) ranUntil(since spec.Ref, now int64) (last Place) {
	switch {
	case p.start != nil && p.start.Ref > since:
		return p.start.Proof
	case limit.Span(now-p.rested.To.Time) <= limit.Starting && p.rested.From.Ref > since:
		last = p.rested.From
	}
	if p.shutdownLine != nil && p.shutdownLine.Ref > max(since, last.Ref) {
		return p.shutdownLine.Place
	}
	return last
}

// justRested reports whether the lines since the longest recent silence may all be the first ones of a new process.
func (p *Process) justRested(now int64) bool {
	resumed := p.rested.To.Time
	return limit.Span(now-resumed) <= limit.Starting && (p.latest == nil || p.latest.Last.Time < resumed)
}

// extends adds an observation to a run of like ones, if it repeats them.
func (j *journal) extends(s *Observation) bool {
	switch s.Kind {
	case LostPeer, ReachedPeer, HadNoLeader, NamedError, SettingWrong, FoundNoData, LackedEntry, DiskWasSlow, WasOverdue, Suspended:
	default:
		return false
	}
	if j.runs == nil {
		j.runs = make(map[run]*Observation)
	}
	key := run{s.Log, s.By, s.Peer, s.Group, s.Kind, s.Note.Kind, s.Note.Cause, s.Note.Within > 0}
	before := j.runs[key]
	if before != nil && limit.Span(s.Time-before.Last.Time) <= limit.Quiet {
		s.Since = before.Since
		if limit.Span(s.Time-before.Time) < limit.Second/2 || limit.Span(s.Time-s.Since) > limit.Detailed {
			before.Last = s.Place
			before.Note.Unaccepted = before.Note.Unaccepted || s.Note.Unaccepted
			before.Note.Repeats = before.Note.Repeats || s.Note.Repeats
			before.Note.Took = max(before.Note.Took, s.Note.Took)
			return true
		}
	}
	j.runs[key] = s
	return false
}

// explain gives the error in a line to the observation that it continues, and reports whether there is one.
// Of several errors, the first with a known cause says most, and otherwise the innermost.
func (j *journal) explain(n *spec.Note, at Place) bool {
	p := j.current
	s := p.latest
	if s == nil || s.Kind != Died && s.Kind != LostPeer {
		return false
	}
	if !s.continuedBy(n, at) {
		return false
	}
	if s.Note.Cause == spec.NoCause && (s.Kind == Died || n.Cause != spec.NoCause) {
		s.Note.Cause = n.Cause
		s.Note.Text = n.Text
		s.Note.Next = cmp.Or(n.Next, s.Note.Next)
		s.Note.Repair = cmp.Or(n.Repair, s.Note.Repair)
		j.changes++
		if link := p.Now.Links[s.Peer]; link != nil && s.Kind == LostPeer {
			link.explain(n.Cause, s.Last)
		}
	}
	return true
}

// continuedBy reports whether the line of an error belongs to the message of an observation.
func (s *Observation) continuedBy(n *spec.Note, at Place) bool {
	if at.Time == 0 {
		return s.Last.Time >= s.Log.Last.Time
	}
	// A collector's clock may be in another zone than that of the message, so the distance in lines counts too.
	reach := spec.Ref(1)
	if s.Kind == Died {
		reach = maxStackTrace
	}
	soon := at.Time >= s.Last.Time && at.Time-s.Last.Time <= n.Within
	return n.Within > 0 && (at.Ref-s.Last.Ref <= reach || soon && s.Kind == Died)
}

// maxStackTrace is how many lines below a fatal error its reason may stand.
const maxStackTrace = 200

// MaxObservations bounds the journal of an endless watch.
const MaxObservations = 1 << 12

// forget drops the older half of the observations if there are too many. Each log then begins where its observations do.
func (j *journal) forget() {
	if len(j.observations) < MaxObservations {
		return
	}
	j.observations = slices.Delete(j.observations, 0, MaxObservations/2)
	clear(j.runs)
	since := j.observations[0].Place
	for _, p := range j.logs {
		p.Silences = slices.DeleteFunc(p.Silences, func(s Silence) bool { return s.To.Time < since.Time })
		if p.First.Time < since.Time {
			p.First = since
		}
	}
}

// Logs returns the logs in order of appearance.
func (w *Watch) Logs() []*Process { return w.journal.logs }

// Observations returns all that the journal has, in the order in which it was read.
func (w *Watch) Observations() []*Observation { return w.journal.observations }

// AwaitsTime reports whether only the next line of its log will say when an observation was made.
func (s *Observation) AwaitsTime() bool { return s == s.Log.untimed && s.Time != 0 }

// Changes counts the lines that have added something to the journal.
func (w *Watch) Changes() uint64 { return w.journal.changes }

// Program returns the program that writes the logs, or "" if no line has named it.
func (w *Watch) Program() string { return w.journal.program }

// Current returns the current line and its log.
func (w *Watch) Current() (spec.Ref, *Process) { return w.ref, w.process() }

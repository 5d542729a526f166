package story

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// journal keeps what the logs say about their processes, whatever groups those serve. It only records.
// [analysis] draws the conclusions, and can do so at any time.
type journal struct {
	logs         []*process     // in order of appearance
	current      *process       // of the current line
	observations []*observation // in the order in which they were read

	program    string      // as the first line of a process names it
	complained *complained // the last complaint, in whatever group

	runs    map[run]*observation // the observations that a repeated line extends
	trouble int64                // when a peer was last lost or a leader elected
	changes uint64               // counts the lines that added something

	spare *observation `state:"-"` // one that only extended a run, as most do; it saves an allocation
}

// process is one log, which the processes of one server write one after the other.
type process struct {
	log  string    // empty if the trace is a single stream
	self serverRef // the server, once a line names it

	firstSelf    serverRef // the first value of self
	misaddressed bool      // it has got requests that were meant for another member

	first, last Place     // lines with a time. Of a single stream, only those that matter are timed
	silences    []silence // in order; see [journal.keep]
	rested      silence   // the longest recent one, which may lie before the first lines of a new process

	start, shutdownLine *observation // the last of each; nil if there is none

	latest    *observation // its last observation
	untimed   *observation // a start or shutdown message whose line has no time, until the next line gives it one
	lastAlone spec.Ref     // the last line in which it was alone
	alone     bool         // it has had trouble, or has started, since it last heard from another server

	campaigning *spec.Group // the group in which its last known role is a candidate's; nil if it is another role
}

// silence is the time between two lines of a log.
type silence struct{ from, to Place }

// serverRef is a server as a line calls it: by an id in a group, or by any text.
type serverRef struct {
	group *spec.Group
	id    spec.ID
	name  string
}

// observationKind classifies an [observation].
type observationKind uint8

const (
	started     observationKind = iota // a process starts
	raftStarted                        // Raft starts in it, which may happen more than once
	shutDown
	died
	foundCleanStop // the process before it was shut down in order
	foundCrash
	foundNoData
	foundNoDataAsMember // and the line itself says that it had some
	heldData            // it shows a term or a log
	showedTerm          // the first line after a start that shows its term
	lackedEntry         // see [spec.LacksEntry]
	termFell            // note.Term is below note.Of, which the line in proof shows
	logLost             // it says that it lacks entries which it had acknowledged
	wasForced
	removed
	added
	lostPeer     // the peer does not answer
	reachedPeer  // the peer answers, or has sent something
	hadNoLeader  // it campaigns, or says that it has no leader or no majority
	heardOthers  // it has won, or has learned of a leader or a later term
	becameLeader // the peer leads the group
	stoppedLeading
	diskWasSlow
	wasOverdue
	settingWrong
	namedError // a connection failed, but the line may be about a client or any other service
	wasRestored
	rolledBack
	suspended
	resumed
	droppedLines
	heldRevision
)

// observation is a line that says something about a process, or a run of such lines.
type observation struct {
	Place
	last  Place // the last line of the run
	kind  observationKind
	note  spec.Note
	group *spec.Group // nil if it is about the whole process
	proof Place       // started: the last line of the process before it; termFell: see there

	log       *process
	by, peer  serverRef
	since     int64 // when the series of such lines began
	unsure    bool  // termFell: it may have ended before it wrote the higher term
	campaigns bool  // termFell and showedTerm: it had the term before note.Term
	guessed   bool  // the line has no time, and got that of the line before it
}

// run identifies the lines that one observation can stand for.
type run struct {
	log      *process
	by, peer serverRef
	group    *spec.Group
	kind     observationKind
	note     spec.NoteKind
	cause    spec.Cause
	watched  bool // see [spec.Note.Within]
}

// maxSilences bounds the silences of one log.
const maxSilences = 1 << 12

// choose makes a log the current one.
func (j *journal) choose(log string) *process {
	if j.current != nil && j.current.log == log {
		return j.current
	}
	i := slices.IndexFunc(j.logs, func(p *process) bool { return p.log == log })
	if i < 0 {
		i = len(j.logs)
		j.logs = append(j.logs, &process{log: log, alone: true})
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
		p.untimed.last = p.untimed.Place
		p.untimed = nil
	}
	if !p.first.Known() {
		p.first = line
		p.last = line
	}
	gap := silence{p.last, line}
	if gap.length() >= minRest && (gap.length() > p.rested.length() || !p.justRested(line.Time)) {
		p.rested = gap
	}
	if p.log != "" && gap.length() >= minSilence {
		j.keep(gap)
	}
	if line.Time >= p.last.Time { // some lines have only whole seconds
		p.last = line
	}
}

func (s silence) length() span { return span(s.to.Time - s.from.Time) }

// keep records a silence of the current log. If there are too many, those go during which nobody had trouble, and then the
// short ones. The latest stay, because the other logs may not have been read that far.
func (j *journal) keep(gap silence) {
	p := j.current
	p.silences = append(p.silences, gap)
	if j.trouble >= gap.from.Time {
		j.changes++
	}
	if len(p.silences) < maxSilences {
		return
	}
	var troubles []int64
	for _, s := range j.observations {
		if s.kind == lostPeer || s.kind == becameLeader {
			troubles = append(troubles, s.Time)
		}
	}
	slices.Sort(troubles)
	latest := p.silences[maxSilences*7/8].from.Time
	for shortest := minSilence; len(p.silences) > maxSilences/2; shortest *= 2 {
		p.silences = slices.DeleteFunc(p.silences, func(s silence) bool {
			k, _ := slices.BinarySearch(troubles, s.from.Time)
			calm := k == len(troubles) || troubles[k] > s.to.Time
			return s.from.Time < latest && (calm || s.length() < shortest)
		})
	}
}

// add records an observation of the current log.
func (j *journal) add(seen *observation) {
	s := j.spare
	if j.spare = nil; s == nil {
		s = new(observation)
	}
	*s = *seen
	p := j.current
	s.log = p
	if s.kind == started {
		if p.latest != nil && p.latest.kind == started && s.Time != 0 && span(s.Time-p.latest.Time) < preamble {
			return // a program may have two lines that could be its first
		}
		s.proof = p.lineBefore(s)
		p.start = s
		j.program = cmp.Or(j.program, s.note.Text)
	}
	if s.kind == shutDown {
		p.shutdownLine = s
	}
	if s.Time == 0 {
		s.Time = p.last.Time
		s.guessed = true
	}
	if s.guessed && (s.kind == started || s.kind == shutDown) {
		p.untimed = s
	}
	s.last = s.Place
	s.since = s.Time
	j.changes++

	switch s.kind {
	case lostPeer, hadNoLeader:
		p.alone = true
		p.lastAlone = s.Ref
		j.trouble = max(j.trouble, s.Time)
	case becameLeader:
		j.trouble = max(j.trouble, s.Time)
	case started, raftStarted:
		p.alone = true
		clear(j.runs)
	case resumed:
		clear(j.runs)
	case heardOthers:
		p.alone = false
		clear(j.runs)
	}
	if j.extends(s) {
		j.spare = s
		return
	}
	p.latest = s
	j.observations = append(j.observations, s)
}

// lineBefore returns the last line of the process before the one that starts.
func (p *process) lineBefore(start *observation) Place {
	if start.Time != 0 && p.justRested(start.Time) {
		return p.rested.from
	}
	return p.last
}

// ranUntil returns the last line of the process before the one in which Raft starts now. Raft last started in the line
// since. The result is not known if the log shows no break.
func (p *process) ranUntil(since spec.Ref, now int64) (last Place) {
	merged := p.log != "" // only then is every line timed
	switch {
	case merged && p.start != nil && p.start.Ref > since:
		return p.start.proof
	case merged && span(now-p.rested.to.Time) <= starting && p.rested.from.Ref > since:
		last = p.rested.from
	}
	if p.shutdownLine != nil && p.shutdownLine.Ref > max(since, last.Ref) {
		return p.shutdownLine.Place
	}
	return last
}

// justRested reports whether the lines since the longest recent silence may all be the first ones of a new process.
func (p *process) justRested(now int64) bool {
	resumed := p.rested.to.Time
	return span(now-resumed) <= starting && (p.latest == nil || p.latest.last.Time < resumed)
}

// extends adds an observation to a run of like ones, if it repeats them.
func (j *journal) extends(s *observation) bool {
	switch s.kind {
	case lostPeer, reachedPeer, hadNoLeader, namedError, settingWrong, foundNoData, lackedEntry, diskWasSlow, wasOverdue, suspended:
	default:
		return false
	}
	if j.runs == nil {
		j.runs = make(map[run]*observation)
	}
	key := run{s.log, s.by, s.peer, s.group, s.kind, s.note.Kind, s.note.Cause, s.note.Within > 0}
	before := j.runs[key]
	if before != nil && span(s.Time-before.last.Time) <= quiet {
		s.since = before.since
		if span(s.Time-before.Time) < second/2 || span(s.Time-s.since) > detailed {
			before.last = s.Place
			before.note.Unaccepted = before.note.Unaccepted || s.note.Unaccepted
			before.note.Took = max(before.note.Took, s.note.Took)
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
	if s == nil || s.kind != died && s.kind != lostPeer {
		return false
	}
	if !s.continuedBy(n, at) {
		return false
	}
	if s.note.Cause == spec.NoCause && (s.kind == died || n.Cause != spec.NoCause) {
		s.note.Cause = n.Cause
		s.note.Text = n.Text
		s.note.Next = cmp.Or(n.Next, s.note.Next)
		s.note.Repair = cmp.Or(n.Repair, s.note.Repair)
		j.changes++
	}
	return true
}

// continuedBy reports whether the line of an error belongs to the message of an observation.
func (s *observation) continuedBy(n *spec.Note, at Place) bool {
	if at.Time == 0 {
		return s.last.Time >= s.log.last.Time
	}
	// A collector's clock may be in another zone than that of the message, so the distance in lines counts too.
	reach := spec.Ref(1)
	if s.kind == died {
		reach = maxStackTrace
	}
	soon := at.Time >= s.last.Time && at.Time-s.last.Time <= n.Within
	return n.Within > 0 && (at.Ref-s.last.Ref <= reach || soon && s.kind == died)
}

// maxStackTrace is how many lines below a fatal error its reason may stand.
const maxStackTrace = 200

// maxObservations bounds the journal of an endless watch.
const maxObservations = 1 << 12

// forget drops the older half of the observations if there are too many. Each log then begins where its observations do.
func (j *journal) forget() {
	if len(j.observations) < maxObservations {
		return
	}
	j.observations = slices.Delete(j.observations, 0, maxObservations/2)
	clear(j.runs)
	since := j.observations[0].Place
	for _, p := range j.logs {
		p.silences = slices.DeleteFunc(p.silences, func(s silence) bool { return s.to.Time < since.Time })
		if p.first.Time < since.Time {
			p.first = since
		}
	}
}

package roster

import (
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
)

// A log in pieces is that log. This file joins the pieces before any sign is asked, and surveys them as one text. The survey
// of a single piece only decides whether it goes on from the one before it.

// longestSeam is the longest pause between two pieces that adjoin.
const longestSeam = int64(time.Minute)

// joinPieces makes one log of the files that are named as one and adjoin.
func joinPieces(servers []*Server) []*Server {
	var sets [][]*Server
	for _, alike := range byOrigin(servers) {
		sets = append(sets, rotatedSets(alike, inTimeOrder)...)
	}
	breaks := breaksOf(sets)
	if breaks != nil { // only the end of a piece shows where its pause begins
		readAll(slices.Concat(sets...))
		breaks = breaksOf(sets)
	}
	for _, pieces := range sets {
		mayBeServers := logname.IsNumbered(pieces[len(pieces)-1].path()) // node.1 and node.2
		log := pieces[0]
		for _, next := range pieces[1:] {
			if !log.sharesID(next) {
				log.readAll()
			}
			if (seam{log, next, mayBeServers}).holds(breaks) {
				log.takePiece(next)
			} else {
				log = next
			}
		}
	}
	servers = remaining(servers)
	for _, s := range servers {
		s.surveyAsOne()
	}
	return servers
}

// byOrigin divides the logs that may be pieces by their origins, where a file has several, as the journal of a host does.
func byOrigin(servers []*Server) [][]*Server {
	isDivided := map[string]bool{}
	for _, s := range servers {
		if !s.isFile() {
			isDivided[ingest.PieceOf(s.path()).Log] = true
		}
	}
	pieces := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool {
		hasOtherFiles := !s.isFile() && serverOf(s.Logs[0]) != s.part().Origin() // see [sameOrigin]
		return s.isRecording() || hasOtherFiles
	})
	return lists.GroupBy(pieces, func(s *Server) (origin ingest.Origin) {
		if s.part() != nil && isDivided[ingest.PieceOf(s.path()).Log] {
			origin = s.part().Origin()
		}
		return origin
	})
}

func breaksOf(sets [][]*Server) (all []Pause) {
	for _, pieces := range sets {
		all = append(all, Breaks(logsOf(pieces))...)
	}
	return all
}

// hasSeveral reports whether several servers wrote the lines. In a short piece of a trace they may seem to succeed each other.
func (s *Server) hasSeveral() bool {
	return s.sum.Mixed() || s.sum.successors != nil && !decode.TraitsOf(s.Adapter()).Ordinary
}

// sharesID reports whether two logs are each from one server, and give it the same id.
func (s *Server) sharesID(other *Server) bool {
	return !s.hasSeveral() && !other.hasSeveral() && shares(s.sum.raftNames(), other.sum.raftNames())
}

// hasOnlyText reports whether the logs have neither a time nor a step, as an empty file or a part of a banner.
func (s *Server) hasOnlyText() bool { return s.sum.first.Time == 0 && s.sum.steps == 0 }

// seam is where the pieces so far meet the file with the next name.
type seam struct {
	log, next    *Server
	mayBeServers bool // all files have numbers
}

// holds reports whether the log goes on in the next file. Another run begins in each of the breaks.
func (m seam) holds(breaks []Pause) bool {
	a, b := m.log, m.next
	switch {
	case a.system() != b.system(), areNamedApart(a, b), isOtherProgram(a, b), m.goesBack():
		return false
	case a.hasOnlyText(), b.hasOnlyText():
		return !m.mayBeServers
	case a.hasSeveral(), b.hasSeveral():
		return m.keepsRun()
	case !mayBeOne(a, b) && !m.keepsAddress(), m.mayBeServers && !seemPieces(a, b), !a.sharesID(b) && !m.adjoins():
		return false
	}
	return (m.keepsProcess() || !m.beginsAnew()) && !m.pause().IsAmong(breaks)
}

func (m seam) pause() Pause {
	end, first := ingest.Stamp{Time: m.log.sum.last}, m.next.sum.first
	return Pause{decode.InYearNear(end, first.Time).Time, decode.InYearNear(first, end.Time).Time}
}

func (m seam) goesBack() bool {
	p := m.pause()
	return p.to != 0 && p.to < p.from-slack
}

func (m seam) adjoins() bool {
	p := m.pause()
	return p.from != 0 && p.to-p.from <= longestSeam
}

// keepsAddress reports whether the next file calls its server by the address that the log has listed for its own id.
func (m seam) keepsAddress() bool {
	own, later := m.log.ownNames(), m.next.ownNames()
	return slices.ContainsFunc(m.log.sum.ties, func(tie spec.Names) bool { return slices.Contains(own, tie.ID) && slices.Contains(later, tie.Address) })
}

// keepsProcess reports whether the next file begins while a process runs.
func (m seam) keepsProcess() bool {
	if p := m.pause(); m.log.sum.steps == 0 && p.to-p.from <= slack { // it is still starting
		return true
	}
	// This program announces its start before its first step, and the next file does not.
	return m.log.sum.opening.hasStart && !m.next.sum.opening.hasStart && m.adjoins()
}

// beginsAnew reports whether the next file may be the beginning of another run.
func (m seam) beginsAnew() bool {
	later := &m.next.sum.events
	return later.beginsEmpty || later.afresh || later.beginAnew(&m.log.sum.events)
}

// keepsRun reports whether a log of several servers goes on. One of them may have lost its state, but in another run most have.
func (m seam) keepsRun() bool {
	a, b := &m.log.sum, &m.next.sum
	if a.steps == 0 || b.steps == 0 {
		return m.adjoins()
	}
	opening := m.next.Logs[0].opening
	if opening.isFirstElection() { // calls show only their callers, and most of those may begin in a late term
		return false
	}
	inBoth, goOn, isKnown := 0, 0, false
	for who, later := range b.progress {
		isKnown = isKnown || a.known[who.server]
		if earlier := a.progress[who]; earlier != nil {
			inBoth++
			beginsRun := opening.hasHeader && later.firstTerm == 0 // the earlier run may have been idle
			if later.goesOnFrom(earlier) && !beginsRun {
				goOn++
			}
		}
	}
	return isKnown && 2*goOn >= inBoth
}

// guessesOfPauses returns the guess that a log of several servers holds one run, for each seam at which its pieces do not adjoin.
// Their terms go on, but so may those of another run whose beginning is missing.
func (s *Server) guessesOfPauses() (list assume.List) {
	if !s.sum.Mixed() || s.isRecording() { // another run would have written a header
		return nil
	}
	pieces := labels(s.Logs)
	for i, pause := range Pauses(s.Logs) {
		if pause.from == 0 || pause.to-pause.from <= longestSeam {
			continue
		}
		both := pieces[i] + " and " + pieces[i+1]
		list = append(list, assume.Assumption{
			Kind: assume.InOrder, A: assume.In(pieces[:i+1]...), B: assume.In(pieces[i+1:]...), PoolsEntries: true,
			Text:   both + " are from one run",
			Unless: both + " are from two runs, since over a minute lies between them; if they are from one, join them with cat",
		})
	}
	return list
}

// takePiece is [Server.take] for the next piece of a log.
func (s *Server) takePiece(next *Server) {
	next.Logs[0].continues = true
	s.take(next)
}

// surveyAsOne surveys the pieces of a finished log as one text. The lines of a live log cannot be read again.
func (s *Server) surveyAsOne() {
	first := s.Logs[0]
	if len(s.Logs) == 1 || first.kept != nil {
		return
	}
	joined := *first
	joined.pieces, joined.whole, joined.freed = slices.Clone(s.Logs), false, false
	joined.Pauses = Pauses(s.Logs)
	joined.read(joined.showsEnough, nil)
	for _, piece := range s.Logs {
		piece.joined = &joined
	}
	s.sumUp()
}

// entire returns the log of which l is a piece, or else l.
func (l *Log) entire() *Log {
	if l.joined != nil {
		return l.joined
	}
	return l
}

// entireLogs returns the logs of the server, with each that is in pieces once.
func (s *Server) entireLogs() []*Log { return slices.Compact(lists.Map(s.Logs, (*Log).entire)) }

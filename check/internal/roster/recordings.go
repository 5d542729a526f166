package roster

import (
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/jsonlog"
	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
)

// A recording in our own format may be rotated. Its pieces mix several servers and need no times, and only the first may have the
// header. So they are joined before the signs of ordinary logs are asked.

// opening is how far a run has come at the first step of a file.
type opening struct {
	hasHeader bool
	hasStart  bool     // of a process
	campaigns bool     // the first step is a recorded call that asks for a vote
	position  []uint64 // the term, the end of the log and the commit index; nil before the first step
}

func (o *opening) see(a *spec.Action) {
	if o.position == nil && (a.After.Has&spec.HasTerm != 0 || a.Message.Term > 0) {
		o.position = []uint64{max(a.After.CurrentTerm, a.Message.Term), a.After.LastIndex, a.After.CommitIndex}
		_, isCall := a.Own.(*spec.Call)
		o.campaigns = isCall && (a.Message.Type == spec.RequestVoteRequest || a.Message.Type == spec.PreVoteRequest)
	}
}

// isFirstElection reports whether a recording of calls opens as every run does.
func (o *opening) isFirstElection() bool { return o.campaigns && o.position[0] <= 1 }

// joinRecordings joins the rotated pieces of each recording.
func joinRecordings(servers []*Server) []*Server {
	for _, pieces := range rotatedSets(filesAmong(servers), inOrderOfRun) {
		run := pieces[0]
		for _, next := range pieces[1:] {
			if !run.isRecording() || !run.goesOnIn(next) {
				run = next
				continue
			}
			run.takePiece(next)
		}
	}
	return remaining(servers)
}

// followEvents decides for the files whose lines fit two formats, since only all files together choose their reader. They count as events if
// another server has flat events under the same header, and otherwise as native.
func followEvents(servers []*Server) []*Server {
	hasEvents := map[string]bool{} // by header
	for _, s := range servers {
		if s.sum.way == jsonlog.Name && !s.Logs[0].mayBeEvents && !s.sum.Mixed() {
			hasEvents[s.sum.declared] = true
		}
	}
	for _, s := range servers {
		switch {
		case !s.Logs[0].mayBeEvents, s.sum.Mixed():
		case hasEvents[s.sum.declared]:
			s.sum.way = jsonlog.Name
		default:
			s.sum.way = native.Adapter.Name
		}
	}
	return servers
}

// inOrderOfRun turns round the numbered pieces if the run begins in that with the lowest number. A date on a line may be a
// command's, so it decides nothing.
func inOrderOfRun(pieces []*Server) bool {
	older := pieces
	if newest := ingest.PieceOf(pieces[len(pieces)-1].path()); newest.Current() {
		older = pieces[:len(pieces)-1]
	}
	last := older[len(older)-1]
	if last.isRecording() && last.goesOnIn(older[0]) && !older[0].sharesRunWith(last) {
		slices.Reverse(older)
	}
	return true
}

// isRecording reports whether the first log has a header, or the voters that stand for one.
func (s *Server) isRecording() bool {
	first := s.Logs[0]
	return first.opening.hasHeader || first.Voters != nil && !decode.TraitsOf(s.Adapter()).Ordinary
}

// goesOnIn reports whether the file with the next name is a piece of the same recording.
func (s *Server) goesOnIn(next *Server) bool {
	first, later := s.Logs[0].opening, next.Logs[0].opening
	switch {
	case s.given != next.given, statedApart(s, next):
		return false
	case first.hasHeader && !later.hasHeader: // another run or another process would have written its own
		return true
	case s.sharesRunWith(next): // its first line may be that of a server which lags
		return true
	}
	piece := ingest.PieceOf(next.path())
	mayBeOtherServer := !piece.Current() && !s.sum.Mixed() && !shares(s.ownNames(), next.ownNames()) // node.2 and node.1
	return !mayBeOtherServer && slices.Compare(later.position, first.position) > 0
}

// sharesRunWith reports whether the servers of one file go on in another.
func (s *Server) sharesRunWith(next *Server) bool {
	return s.sum.Mixed() && next.sum.Mixed() && seam{log: s, next: next}.keepsRun()
}

// loneHeader returns a log that has a header and no step, or nil. Beside a recording with steps, it is only that of an idle test or server.
func loneHeader(clusters []Cluster) (lone *Log) {
	for _, c := range clusters {
		for _, s := range c.Servers {
			if s.isRecording() && s.sum.steps > 0 {
				return nil
			} else if s.Logs[0].opening.hasHeader {
				lone = s.Logs[0]
			}
		}
	}
	return lone
}

// unappliedHeader keeps a program's own lines from passing beside a lone header, since their author expects that majorities are counted.
// To apply it would be a guess that can accuse.
func (c *Cluster) unappliedHeader(lone *Log) (left assume.Omissions) {
	s := c.Servers[0]
	isOwnFormat := slices.Contains([]string{"json", "rpc", "native"}, s.system())
	if lone != nil && isOwnFormat && !s.isRecording() && isWithin(s.path(), filepath.Dir(lone.Path)) {
		left.Add(assume.Unchecked, "the header in "+lone.Label()+" stands alone, and was not applied; let each process write it before its first line")
	}
	return left
}

// guessOfPieces returns the guess on which the findings of a recording, or of any log of several servers, rest if a piece in its middle is missing.
func (s *Server) guessOfPieces(all []*Log) assume.List {
	piece := s.missingPiece(all)
	if piece == "" || !s.isRecording() && !s.sum.Mixed() {
		return nil
	}
	return assume.List{{Kind: assume.InOrder, Text: "each piece goes on where the one before it ends", Unless: "the lines of " + piece + " explain it"}}
}

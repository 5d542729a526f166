package recording

import (
	"slices"
	"strconv"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// A server may number its lines under "seq". The replay then reports gaps and repeats, as it does for native actions. But programs
// have many counters of that name, so this file passes a gap or a repeat on only while the numbers behave like those of lines.

// counting is what the numbers of a group have shown about their kind.
type counting struct {
	isOfEachServer bool // two servers have had the same number, so they share no counter
	isOtherKind    bool // a number has stayed or fallen although the state has changed
	steps, jumps   int  // how often a number was the next one of its server, and how often a higher one
}

// areLineNumbers reports whether a number out of turn says something about the lines.
func (c *counting) areLineNumbers() bool {
	return c.isOfEachServer && !c.isOtherKind && c.steps >= c.jumps
}

// numbered are the latest numbered lines of a server, oldest first.
type numbered []numberedLine

type numberedLine struct {
	seq   uint64
	state uint64 // a hash of its values; 0 for a line that is no state
}

const maxNumbered = 64

func (n numbered) find(seq uint64) int {
	return slices.IndexFunc(n, func(l numberedLine) bool { return l.seq == seq })
}

func (n numbered) last() uint64 {
	if len(n) == 0 {
		return 0
	}
	return n[len(n)-1].seq
}

func (n *numbered) add(seq, state uint64) {
	*n = append((*n)[max(0, len(*n)+1-maxNumbered):], numberedLine{seq, state})
}

// readSeq gives the action its number. It reports whether the line is repeated or late, so that it must not be read.
func (r *stateReader) readSeq() (isOld bool) {
	c, lines := &r.g.counting, &r.s.numbered
	seq, err := strconv.ParseUint(r.text(keySeq), 10, 64)
	if err != nil || c.isOtherKind {
		return false
	}
	hasSame := func(other *server) bool { return other != r.s && other.numbered.find(seq) >= 0 }
	c.isOfEachServer = c.isOfEachServer || slices.ContainsFunc(r.g.servers, hasSame)
	state, flags := r.hashOfValues(), spec.SparseSeq // with that flag, the replay accepts any higher number
	switch {
	case seq <= 1 && (len(*lines) == 0 || r.restarts): // the count begins, or begins anew
		*lines = nil
		c.steps++
	case seq == lines.last()+1:
		c.steps++
	case seq > lines.last():
		c.jumps++
		if c.areLineNumbers() {
			flags = r.skipLines()
		}
	case (*lines)[len(*lines)-1] == numberedLine{seq, state}: // reading the same state again does no harm
		return false
	case r.isEarlierLine(seq, state):
		r.a.Seq = max(seq, 1) // 0 would mean no number
		return true
	default: // a new state under an old number
		c.isOtherKind = true
		return false
	}
	lines.add(seq, state)
	r.a.Seq, r.a.Flags = seq, r.a.Flags|flags
	return false
}

// skipLines forgets the last state of a server whose next lines are missing, and returns the flags for the line after them.
func (r *stateReader) skipLines() spec.ActionFlags {
	isFirst := r.s.awaitsFirstState()
	r.s.State = spec.State{}
	// The state that followed a restart line is among the missing ones. Only its own label makes this one a restart.
	r.s.restartsNext, r.restarts = false, r.isMarkedAsRestart()
	if isFirst || r.restarts { // the replay has no earlier number to compare it with
		return spec.LinesLost | spec.SparseSeq
	}
	return 0 // without SparseSeq, the replay finds the gap by the numbers
}

// isEarlierLine reports whether a state whose number has passed can be the line of that number.
func (r *stateReader) isEarlierLine(seq, state uint64) bool {
	if at := r.s.numbered.find(seq); at >= 0 {
		return r.s.numbered[at].state == state && r.g.counting.areLineNumbers()
	}
	return r.g.counting.areLineNumbers() && r.numbers[keyTerm] <= r.s.terms.highest // an earlier line has no later term
}

// hashOfValues returns a hash by which a repeated state is recognised. Of the log, only the length of its text counts.
func (l *line) hashOfValues() uint64 {
	hash := adapters.Hash(l.text(keyVote)) + uint64(len(l.text(keyLog)))<<8 + uint64(l.role)
	for _, n := range l.numbers {
		hash = hash*1099511628211 + n // the prime of FNV
	}
	return hash
}

// countCall takes the number of a call or a restart, if that counts among the states of its server. It reports whether the
// line is a restart that has come before.
func (g *group) countCall(text []byte, s *server, isRestart bool) (isOld bool) {
	if len(s.numbered) == 0 && !isRestart {
		return false
	}
	seq, err := strconv.ParseUint(valueOf(text, "seq"), 10, 64)
	switch {
	case err != nil: // the line has no number
	case isRestart && seq <= 1:
		s.numbered = numbered{{seq: seq}}
	case seq == s.numbered.last()+1:
		s.numbered.add(seq, 0)
	case isRestart && seq <= s.numbered.last():
		return g.counting.areLineNumbers()
	}
	return false
}

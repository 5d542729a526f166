package recording

import (
	"cmp"
	"hash/crc32"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// A server may number its lines under "seq". The replay then reports gaps and repeats, as it does for native actions. But programs
// have many counters of that name, so this file passes a gap or a repeat on only while the numbers behave like those of lines.

// counting is what the numbers of a group have shown about their kind.
type counting struct {
	isOfEachServer bool // two servers have had the same number, so they share no counter
	isOtherKind    bool // a number has stayed although the state has changed, or has fallen before the others looked like those of lines
	followsCopy    bool // the last state was a copy
	steps, jumps   int  // how often a number was the next one of its server, and how often a higher one
}

// areLineNumbers reports whether a number out of turn says something about the lines.
func (c *counting) areLineNumbers() bool {
	return c.isOfEachServer && !c.isOtherKind && c.steps >= c.jumps
}

// numbered are the latest numbered lines of a server, by their rising numbers.
type numbered []numberedLine

type numberedLine struct {
	seq   uint64
	state uint64 // see [line.hashOfValues]; 0 for a line that is no state
	rest  uint64 // see [line.hashOfRest]; 0 if release 2195d052 has saved the line
}

// maxNumbered is how far back a copy is recognised. A shipper sends some hundred lines in a batch.
const maxNumbered = 1 << 10

func (n numbered) find(seq uint64) (line numberedLine, isKnown bool) {
	at, isKnown := slices.BinarySearchFunc(n, seq, func(l numberedLine, seq uint64) int { return cmp.Compare(l.seq, seq) })
	if !isKnown {
		return line, false
	}
	return n[at], true
}

func (n numbered) last() uint64 {
	if len(n) == 0 {
		return 0
	}
	return n[len(n)-1].seq
}

func (n *numbered) add(line numberedLine) {
	*n = append((*n)[max(0, len(*n)+1-maxNumbered):], line)
}

// countAnew begins a new count of the server's lines. A batch that is sent again may still bring lines of the former one.
func (s *server) countAnew() { s.formerCount, s.numbered, s.hasWrapped = s.numbered, nil, false }

// readSeq gives the action its number. It reports whether the line is a copy, which must not be read. Every other line is.
func (r *stateReader) readSeq() (isCopy bool) {
	c, last := &r.g.counting, r.s.numbered.last()
	seq, err := strconv.ParseUint(r.text(keySeq), 10, 64)
	if err != nil || c.isOtherKind {
		return false
	}
	c.isOfEachServer = c.isOfEachServer || slices.ContainsFunc(r.g.servers, func(other *server) bool {
		_, hasSame := other.numbered.find(seq)
		return other != r.s && hasSame
	})
	line := numberedLine{seq, r.hashOfValues(), r.hashOfRest()}
	earlier, isKnown := r.s.numbered.find(seq)
	isAlike := earlier.state == line.state
	isEqual := isAlike && cmp.Or(earlier.rest, line.rest) == line.rest
	mayPrecedeRestart := r.s.restartsNext && r.role != spec.Follower
	followsCopy := c.followsCopy
	c.followsCopy = false
	flags := spec.SparseSeq // with that flag, the replay accepts any number
	switch {
	case seq <= 1 && (len(r.s.numbered) == 0 || r.restarts): // the count begins, or begins anew
		if former, _ := r.s.formerCount.find(seq); followsCopy && (isEqual || former == line) { // the restart may be a copy too
			flags |= spec.Undated
		}
		r.s.countAnew()
		c.steps++
	case seq == last+1:
		c.steps++
	case seq > last && r.s.hasWrapped && !r.restarts && slices.Contains(r.s.formerCount, line):
		return true // without a number, which the replay would take for a gap
	case seq > last:
		c.jumps++
		flags = r.flagsOfJump(line)
	case seq == last && isAlike && !mayPrecedeRestart: // reading the same state again does no harm
		return false
	case seq == 0 && !isAlike && r.isOverflow(last):
		r.s.countAnew()
		r.s.hasWrapped = true
	case !isAlike && (seq == last || !c.areLineNumbers()):
		c.isOtherKind = true
		return false
	case isEqual && c.areLineNumbers() && !r.restarts: // a restart may really bring back an old state
		r.a.Seq = max(seq, 1) // 0 would mean no number
		c.followsCopy = true
		return true
	case isAlike, !isKnown && r.numbers[keyTerm] <= r.s.terms.highest: // it may be the line of that number, but nothing proves it
		r.a.Flags |= spec.Undated
		return false
	default: // a new state under an old number: the server has restarted, and the line for that is missing
		r.s.countAnew()
		flags |= spec.LinesLost
	}
	r.s.numbered.add(line)
	r.a.Seq, r.a.Flags = max(seq, 1), r.a.Flags|flags
	return false
}

// numberedEvent reads an event. Its "seq" counts as that of a state does, while all events have both. A number that only some of them
// have may as well be that of a message.
func (r *reader) numberedEvent(l *line, rec *ingest.Record, a *spec.Action) adapters.Outcome {
	if r.lacksNumbers || !l.has(keySeq) {
		out := r.event(rec, a)
		r.lacksNumbers = r.lacksNumbers || out.Verdict == adapters.Checked
		return out
	}
	g := r.groupAt(r.events.Group(l.text(keyGroup)).Index)
	place := spec.Action{Group: g.Index, Server: g.Server(jsonline.Bytes(r.renamed(l.text(keyServer))))}
	sr := stateReader{reader: r, line: l, g: g, s: g.server(place.Server), a: &place}
	sr.restarts = sr.s.restartsNext || *r.events.RestartsNext(g.Index, place.Server) || sr.isMarkedAsRestart()
	if sr.repeatsLastEvent() || sr.readSeq() {
		return sr.skipCopy(a)
	}
	sr.s.lastEvent = l.hashOfEvent()
	out := r.event(rec, a)
	for own := a; own != nil && out.Verdict == adapters.Checked; own = own.Then { // the line may first show what another server has done
		if own.Server == place.Server {
			own.Seq, own.Flags = place.Seq, own.Flags|place.Flags
			break
		}
	}
	return out
}

// repeatsLastEvent reports whether a line has the number, the state and the label of its server's last one. Several messages may share those.
func (r *stateReader) repeatsLastEvent() bool {
	return r.hashOfEvent() == r.s.lastEvent && !slices.ContainsFunc(r.labels[:], namesMessage)
}

func (l *line) hashOfEvent() uint64 {
	return l.hashOfValues() + l.hashOfRest() + adapters.Hash(strings.Join(l.labels[:], " "))
}

func namesMessage(label string) bool { return names.EventOf(label).IsMessage() }

// skipCopy makes a the action of a line that is a copy. If that has a number, the replay reports it.
func (r *stateReader) skipCopy(a *spec.Action) adapters.Outcome {
	r.readTime(r.text(keyTime)) // or the merge would hold up the file for any other date on the line
	if r.a.Seq == 0 {
		a.Reset()
		return repeatedLine
	}
	a.Group, a.Server, a.Seq = r.a.Group, r.a.Server, r.a.Seq
	return adapters.Outcome{}
}

// noteUnnumbered takes each state. If a candidate or a leader lacks the "seq" that its earlier lines have had, that may be a message's.
func (r *stateReader) noteUnnumbered() {
	if !r.has(keySeq) && r.role > spec.Follower && len(r.s.numbered) > 0 {
		r.g.counting.isOtherKind = true
	}
}

// isOverflow reports whether a counter that falls from last to 0 has overflowed. It must have reached the end of a byte, or of more bits or
// digits, so that no line is missing, and the state must have a commit index that a restart would reset.
func (r *stateReader) isOverflow(last uint64) bool {
	isFull := last&(last+1) == 0 || strings.Trim(strconv.FormatUint(last, 10), "9") == ""
	return isFull && last >= math.MaxUint8 && r.numbers[keyCommit] >= max(r.s.CommitIndex, 1)
}

// flagsOfJump returns the flags for a line that skips some numbers.
func (r *stateReader) flagsOfJump(line numberedLine) spec.ActionFlags {
	switch former, _ := r.s.formerCount.find(line.seq); {
	case !r.g.counting.areLineNumbers():
		return spec.SparseSeq
	case former == line:
		return spec.SparseSeq | spec.Undated
	case r.s.numbered.last() == 0 && line.seq == r.events.NextSeq(r.g.Index, r.a.Server): // the reader of events had its first lines
		return spec.SparseSeq
	case r.s.numbered.last() == 0, r.restarts: // the replay has no earlier number of this count to compare it with
		return spec.SparseSeq | spec.LinesLost
	}
	return 0 // without SparseSeq, the replay finds the gap by the numbers
}

// hashOfValues returns a hash by which a repeated state is recognised. Of the log, only the length of its text counts.
func (l *line) hashOfValues() uint64 {
	hash := adapters.Hash(l.text(keyVote)) + uint64(len(l.text(keyLog)))<<8 + uint64(l.role)
	for _, n := range l.numbers {
		hash = hash*1099511628211 + n // the prime of FNV
	}
	return hash
}

// hashOfRest returns a hash of all else that a copy shares with its original. A time under another name may be a shipper's.
func (l *line) hashOfRest() (hash uint64) {
	for k := numNumbers; k < numKeys; k++ {
		if k != keyTime || l.documented.has(k) {
			hash = hash*1099511628211 + uint64(crc32.ChecksumIEEE(jsonline.Bytes(l.text(k))))
		}
	}
	return hash
}

// countCall takes the number of a call or a restart, if that counts among the states of its server.
func (s *server) countCall(text []byte, isRestart bool) {
	if len(s.numbered) == 0 && !isRestart {
		return
	}
	seq, err := strconv.ParseUint(valueOf(text, "seq"), 10, 64)
	switch {
	case err != nil: // the line has no number
	case isRestart && seq <= 1:
		s.countAnew()
		fallthrough
	case seq == s.numbered.last()+1:
		s.numbered.add(numberedLine{seq: seq})
	}
}

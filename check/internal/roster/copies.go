package roster

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/maphash"
	"iter"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// People keep a log twice, save what grep has found beside it, or download it again a little later. A line with its time
// is nearly unique, so a few lines of each log are looked for in the others. Only if one is found are the logs compared.
//
//	n1.log      a b c d e
//	hits.txt      b   d        all its lines are in n1.log, in order: a copy, which adds nothing
//	later.log         d e f    all its lines from the time of n1.log are in that: one server, and d and e count once
//	n2.log      a x y d z      two servers that have printed the same lines: both count

// probe is a line of a log.
type probe struct {
	hash uint64
	time int64 // 0 if it has none
}

const (
	mostProbes  = 3  // steps of a log that are looked for
	mostHits    = 8  // logs that one is compared with, if there are many
	fewServers  = 64 // up to so many, a log is compared with all
	fewestLines = 8  // fewer lines may be equal by chance
)

var lineSeed = maphash.MakeSeed()

func hashOf(line []byte) uint64 { return maphash.Bytes(lineSeed, bytes.TrimSpace(line)) }

// sharedLines marks the copies and excerpts, and joins logs of one server that overlap.
func sharedLines(servers []*Server) []*Server {
	hits := probeAll(servers)
	suspects := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return hits[s] == nil })
	slices.Reverse(suspects) // of two equal logs, the first stays
	slices.SortStableFunc(suspects, func(a, b *Server) int { return cmp.Compare(b.derived(), a.derived()) })
	others := func(s *Server) []*Server {
		others := hits[s]
		if len(servers) <= fewServers {
			others = servers
		}
		return slices.DeleteFunc(slices.Clone(others), func(other *Server) bool { return !mayRepeat(s, other) })
	}
	beginnings := map[*Server]*comparison{}
	for _, s := range suspects {
		c := compare(s, others(s), HeadLines)
		beginnings[s] = c
		if c.isCopy() && c.cut {
			c = compare(s, others(s), math.MaxInt)
		}
		isLive := s.Logs[0].kept != nil // it may yet get lines of its own
		s.isCopy = c.isCopy() && (!isLive || s.sum.Mixed() || c.fromSeveral() || c.overlapping(s) == nil)
		if s.isCopy && len(c.in) == 1 && isMisnamed(s, c.in[0].server) {
			c.in[0].server.misnamed = s.path()
		}
	}
	for _, s := range suspects {
		if s.isCopy || s.Logs == nil {
			continue
		}
		if other := beginnings[s].overlapping(s); other != nil {
			other.takeBeside(s)
			other.overlap = true
		}
	}
	return remaining(servers)
}

// isMisnamed reports whether a copy is named like the log of another server. Then somebody has meant to fetch that one.
func isMisnamed(duplicate, original *Server) bool {
	a, b := duplicate.path(), original.path()
	isLog := decode.TraitsOf(original.Adapter()).Ordinary && !original.sum.Mixed() && duplicate.isFile() && original.isFile()
	return isLog && logname.Base(a) != logname.Base(b) && logname.ArePeers(a, b)
}

// derived ranks how likely it is that somebody has made a log from others.
func (s *Server) derived() (rank int) {
	if s.sum.Mixed() {
		rank += 1 << 24
	}
	if !s.isFile() {
		rank += 1 << 23
	}
	if !slices.Contains(s.Adapter().Beside, logname.Base(s.path())) {
		rank += 1 << 22
	}
	return rank + len(s.path()) // node1 (1).log
}

// mayRepeat reports whether the lines of s may have been taken from the logs of another.
func mayRepeat(s, other *Server) bool {
	if s == other || other.isCopy || other.Logs == nil || other.unread() || s.given != "" && s.given != other.given || statedApart(s, other) {
		return false
	}
	if a, b := s.part(), other.part(); a != nil && b != nil && a.File == b.File && !s.Logs[0].section {
		from, otherFrom := a.Origin(), b.Origin()
		from.File, from.Path, otherFrom.File, otherFrom.Path = "", "", "", ""
		if from != otherFrom || a.Origin() == b.Origin() { // whoever joined them says that they are from two places
			return false
		}
	}
	// An excerpt of several logs may seem to be from one server. But two runs of a test may well write the same trace.
	return decode.TraitsOf(s.Adapter()).Ordinary || mayBeOne(s, other)
}

// probeAll returns for each server the others that have one of its probes, or whose probes it has.
func probeAll(servers []*Server) (hits map[*Server][]*Server) {
	if !anyAmbiguous(servers) {
		return nil
	}
	owners := map[uint64][]*Server{}
	type timed struct {
		time  int64
		owner *Server
	}
	var times []timed
	for _, s := range servers {
		for _, p := range s.Logs[0].entire().probes {
			if len(owners[p.hash]) < mostHits {
				owners[p.hash] = append(owners[p.hash], s)
			}
			times = append(times, timed{p.time, s})
		}
	}
	slices.SortFunc(times, func(a, b timed) int { return cmp.Compare(a.time, b.time) })

	hits = map[*Server][]*Server{}
	hit := func(s, other *Server) {
		if len(hits[s]) < mostHits && !slices.Contains(hits[s], other) && mayRepeat(s, other) {
			hits[s] = append(hits[s], other)
		}
	}
	for _, s := range servers {
		for i, l := range s.Logs {
			// The latest probe of another server that may be in this log says how far to read.
			at := sort.Search(len(times), func(k int) bool { return times[k].time > s.endOf(i) }) - 1
			for at >= 0 && times[at].owner == s {
				at--
			}
			if at < 0 || times[at].time < l.first.Time-slack || l.Quiet {
				continue
			}
			for hash := range l.hashesUntil(times[at].time) {
				for _, owner := range owners[hash] {
					hit(owner, s)
					hit(s, owner)
				}
			}
		}
	}
	return hits
}

// anyAmbiguous reports whether there is a log that does not name a server of its own.
func anyAmbiguous(servers []*Server) bool {
	recognised := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return s.Logs[0].Empty() })
	if len(recognised) < 2 {
		return false
	}
	a, _, _ := sharing(recognised, (*Server).ownNames)
	return a != nil || slices.ContainsFunc(recognised, func(s *Server) bool {
		return !s.sum.namesItself() || s.sum.Mixed() && decode.TraitsOf(s.Adapter()).Ordinary
	})
}

// endOf returns a time after which one of the logs has no line.
func (s *Server) endOf(log int) int64 {
	switch {
	case s.Logs[log].whole:
		return s.Logs[log].last
	case !s.sideBySide && log+1 < len(s.Logs) && s.Logs[log+1].first.Time != 0:
		return s.Logs[log+1].first.Time + slack
	}
	return math.MaxInt64
}

// hashesUntil yields the hashes of the lines up to a time. If that is 0, they are those of the first lines. The lines of
// several servers may go back in time, so such a log is read to its end.
func (l *Log) hashesUntil(end int64) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		if short := l.whole && !l.freed && bytes.Count(l.head, []byte("\n"))+1 == l.lines; short && l.kept == nil {
			for line := range bytes.Lines(l.head) {
				if !yield(hashOf(line)) {
					return
				}
			}
			return
		}
		var stamps ingest.Stamps
		n := 0
		for rec := range l.records {
			if n++; n%64 == 0 && !l.Mixed() {
				stamp, _ := stamps.Read(rec.Data)
				if end == 0 && n > HeadLines || end != 0 && stamp.Time > end+slack {
					return
				}
			}
			if !yield(hashOf(rec.Data)) {
				return
			}
		}
	}
}

// comparison says which lines of a server's logs are in those of others.
type comparison struct {
	lines []probe
	cut   bool // the logs have more
	found []bool
	in    []share

	tooManyForChance bool // the lines are too many and too finely dated for two servers to print them alike
	wouldBePeer      bool // they are found in a file that is named like that of another server
}

// share is how many lines of one log another server has, of those that were written while its logs run.
type share struct {
	server     *Server
	has, could int
}

// compare looks for the first lines of s in the logs of others. Beyond [HeadLines] only the lines that matter count.
func compare(s *Server, others []*Server, most int) *comparison {
	c := &comparison{}
	c.collect(s, most)
	c.found = make([]bool, len(c.lines))
	at := map[uint64][]int32{}
	var end int64
	for i, line := range c.lines {
		at[line.hash] = append(at[line.hash], int32(i))
		end = max(end, line.time)
	}
	if end == 0 && !c.cut && len(c.lines) > HeadLines/2 || end == 0 && most > HeadLines {
		end = math.MaxInt64 - slack
	}
	c.tooManyForChance = len(c.lines) >= fewestLines && s.sum.first.Grain < int64(time.Second)
	for _, other := range others {
		has := map[uint64]bool{}
		for _, l := range other.Logs {
			c.lookIn(l, at, end, has)
		}
		part := share{server: other}
		from, to := other.sum.first.Time, other.endOf(len(other.Logs)-1)
		if other.sideBySide {
			to = math.MaxInt64
		}
		if to == math.MaxInt64 && len(has) > 0 {
			other.readAll()
			to = other.sum.last
		}
		for _, line := range c.lines {
			if has[line.hash] {
				part.has++
			}
			if has[line.hash] || line.time > from && line.time < to {
				part.could++
			}
		}
		if part.has > 0 {
			c.in = append(c.in, part)
			asPeers := !s.Logs[0].section && logname.ArePeers(s.label(), other.label())
			c.wouldBePeer = c.wouldBePeer || asPeers && !shares(s.ownNames(), other.ownNames())
		}
	}
	return c
}

// label is the prefix or the path of a server's first log.
func (s *Server) label() string {
	if !s.isFile() {
		return s.part().Name
	}
	return s.path()
}

// collect lists the lines that count. One without a time does only if it matters, unless the log has no times at all:
// tools add headings and separators.
func (c *comparison) collect(s *Server, most int) {
	matters := func([]byte) bool { return true }
	words, skims := s.Adapter().New(&spec.Groups{}).(adapters.Skimmed)
	if skims {
		matters = words.Words().Matter
	}
	for _, l := range s.Logs {
		var stamps ingest.Stamps
		var last probe // so that a log which goes on for longer is no copy
		for rec := range l.records {
			if len(c.lines) >= most {
				c.cut = true
				return
			}
			_, number := ingest.SplitRef(rec.Ref)
			stamp, dated := stamps.Logged(rec)
			line := probe{hashOf(rec.Data), stamp.Time}
			mayBeCut := rec.Flaws&ingest.Unterminated != 0 && len(c.lines) > 0
			switch {
			case len(bytes.TrimSpace(rec.Data)) == 0, mayBeCut, l.heading > 0 && number <= l.heading:
			case dated && len(c.lines) < HeadLines, (dated || l.first.Time == 0) && matters(rec.Data), !dated && isAlarm(rec.Data):
				c.lines, last = append(c.lines, line), probe{}
			case dated:
				last = line
			}
		}
		if last.time != 0 {
			c.lines = append(c.lines, last)
		}
	}
}

func isAlarm(line []byte) bool {
	_, ok := adapters.FindAlarm(line)
	return ok
}

// lookIn adds to has the lines that a log has, and marks them as found if it has them in the same order. at is where
// each line is in c.lines.
func (c *comparison) lookIn(l *Log, at map[uint64][]int32, end int64, has map[uint64]bool) {
	var marks []int32
	inOrder, previous := true, int32(-1)
	seen := map[uint64]bool{}
	for hash := range l.hashesUntil(end) {
		places := at[hash]
		if places == nil || seen[hash] {
			continue
		}
		seen[hash], has[hash] = true, true
		marks = append(marks, places...)
		if len(places) == 1 {
			inOrder = inOrder && places[0] > previous
			previous = places[0]
		}
	}
	for _, i := range marks {
		c.found[i] = c.found[i] || inOrder
	}
}

// isCopy reports whether other logs have all the lines.
func (c *comparison) isCopy() bool {
	// Followers answer one request in the same words, and often in the same millisecond as one or another of their peers.
	noChance := c.tooManyForChance && !c.fromSeveral()
	return len(c.lines) > 0 && !slices.Contains(c.found, false) && (!c.wouldBePeer || noChance)
}

// fromSeveral reports whether no single server has all the lines.
func (c *comparison) fromSeveral() bool {
	return !slices.ContainsFunc(c.in, func(part share) bool { return part.has == len(c.lines) })
}

// overlapping returns the server whose logs have all that those of s show of the same time, or nil. Most of it is not enough: a
// copy in which some lines were shortened or changed would show those events twice.
func (c *comparison) overlapping(s *Server) (only *Server) {
	if !decode.TraitsOf(s.Adapter()).Ordinary || s.sum.first.Time == 0 {
		return nil
	}
	for _, part := range c.in {
		other := part.server
		if other.Logs == nil || other.isCopy || !mayBeOne(s, other) {
			continue
		}
		fine := s.sum.first.Grain < int64(time.Second)
		noChance := fine && (part.has >= fewestLines || part.has > 1 && !logname.ArePeers(s.label(), other.label()))
		if part.has < part.could || !noChance && !shares(s.ownNames(), other.ownNames()) {
			continue
		}
		if only != nil {
			return nil
		}
		only = other
	}
	return only
}

// beginAlike says which two of the logs that the user gives to different servers begin with the same lines, or returns "".
func beginAlike(servers []*Server) string {
	first := map[probe]*Log{}
	for _, s := range servers {
		l := s.Logs[0]
		if len(l.probes) < mostProbes || l.probes[0].time == 0 {
			continue
		}
		if other := first[l.probes[0]]; other != nil {
			if a, b := other.firstLines(), l.firstLines(); bytes.HasPrefix(a, b) || bytes.HasPrefix(b, a) {
				return fmt.Sprintf("%s and %s begin with the same lines, so one seems to be a copy", other.Path, l.Path)
			}
		}
		first[l.probes[0]] = l
	}
	return ""
}

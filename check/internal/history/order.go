package history

import (
	"cmp"
	"math"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/jepsen"
	"github.com/tracecheck/tracecheck/spec"
)

// The position of an event gives its order, if all clients have written to one file. If each has written its own, only an
// index or a time can, and only if it rises for each client. Whatever is left in doubt becomes an assumption.

// sequence is what the events show about their order.
type sequence struct {
	events int64

	undated, unnumbered bool     // some event has no time, or no index
	stepsBack           []moment // the events whose time is before that of the one above them
	indexBack           moment   // the first whose index is not above that; zero if there is none
	gap                 moment   // the first before which an index is missing

	ownTimeBack, ownIndexBack bool // the same happens between two events of one client
	interleaved               bool // some client has an event after another client's, and one before

	indexes, highestIndex int64 // also of the nemesis
	firstIndex            int64 // 0 or 1
	latestTime            int64 // without its fraction
	hasFractions          bool

	sorted bool // the times order the events
}

func (s *sequence) countIndex(index int64) {
	if index == 1 && s.indexes == 0 {
		s.firstIndex = 1
	}
	if index >= 0 {
		s.indexes, s.highestIndex = s.indexes+1, max(s.highestIndex, index)
	}
}

// follow learns of an event, given the one above it in its file and the last one of its client. Those may be zero.
func (s *sequence) follow(at, above, own moment) {
	s.events++
	s.countIndex(at.index)
	s.undated, s.unnumbered = s.undated || !at.time.Known, s.unnumbered || at.index < 0
	s.hasFractions = s.hasFractions || at.time.Billionths != 0
	s.latestTime = max(s.latestTime, at.time.Whole)
	isBefore := func(other moment) bool { return at.time.Known && at.time.Compare(other.time) < 0 }
	isBelow := func(other moment) bool { return other.position > 0 && at.index >= 0 && at.index <= other.index }
	if isBefore(above) {
		s.stepsBack = append(s.stepsBack, at)
	}
	if isBelow(above) && s.indexBack.position == 0 {
		s.indexBack = at
	}
	if at.index >= s.firstIndex+s.indexes && s.gap.position == 0 {
		s.gap = at
	}
	s.ownTimeBack, s.ownIndexBack = s.ownTimeBack || isBefore(own), s.ownIndexBack || isBelow(own)
	s.interleaved = s.interleaved || own.position > 0 && own.position != above.position
}

func byPosition(m moment) int64 { return m.position }

func byIndex(m moment) int64 { return m.index }

// byTime returns a time as one number, with as much of its fraction as fits.
func (s *sequence) byTime(m moment) int64 {
	scale := int64(1e9)
	for scale > 1 && s.latestTime >= math.MaxInt64/scale-1 {
		scale /= 10
	}
	return m.time.Whole*scale + int64(m.time.Billionths)/(1e9/scale)
}

// order chooses the clock.
func (r *reading) order() {
	r.clock = byPosition
	several := len(r.Files) > 1
	inOrder := func(text, unless string) {
		r.assume(assume.Assumption{Kind: assume.InOrder, Text: text, Unless: unless})
	}
	switch numbered, dated := !r.unnumbered && r.events > 0, !r.undated; {
	case numbered && !several && r.indexBack.position == 0:
		r.doubtGaps(r.gap.position > 0 && !r.complete, "before "+r.place(r.gap))
	case numbered && !r.ownIndexBack && r.hasUniqueIndexes():
		r.clock = byIndex
		r.doubtGaps(r.highestIndex > r.indexes && !r.complete, "in the index")
	case dated && !r.ownTimeBack && (several || len(r.stepsBack) > 0):
		r.clock, r.sorted = r.byTime, true
		r.doubtCoarseTimes()
	case several:
		const why = "the files of the clients need times that rise, or one index, to be put in order"
		r.left.Add(assume.Unchecked, why)
		inOrder("the clients have run one after the other", "they have run at the same time; "+why)
	case r.indexBack.position > 0:
		inOrder("the file is one history", "the file has several histories, or lines out of order: the index goes back in "+r.place(r.indexBack))
	case len(r.stepsBack) > 0 && !dated:
		inOrder("the lines are in order", "the lines are out of order: their times go back, and some have none")
	default:
		r.doubtSteps()
	}
}

func (r *reading) doubtGaps(hasGap bool, where string) {
	if hasGap {
		r.assume(assume.Assumption{
			Kind: assume.AllLogs, Text: "no operation is missing " + where,
			Unless:  "the operations that are missing " + where + " explain it. If the index only skips other keys or faults, say --complete",
			Answers: []assume.Answer{{Text: "none is missing", Flags: []string{"--complete"}}},
		})
	}
}

func (r *reading) hasUniqueIndexes() bool {
	var all []int64
	for _, o := range r.ops {
		if !o.uncalled {
			all = append(all, o.call.index)
		}
		if o.end.position > 0 {
			all = append(all, o.end.index)
		}
	}
	slices.Sort(all)
	return len(slices.Compact(all)) == len(all)
}

// doubtCoarseTimes prevents a pass if the times cannot even order the operations of one client, which then seem to overlap.
func (r *reading) doubtCoarseTimes() {
	last := map[clientID]jepsen.Time{}
	for _, o := range r.ops {
		client := o.client()
		if last[client] == o.call.time && !o.uncalled {
			r.left.Add(assume.Unchecked, "the times are too coarse to put the clients in order: two calls of one have the time of "+r.place(o.call))
			return
		}
		last[client] = o.call.time
	}
}

// doubtSteps keeps the order of the lines although a client's time goes back. That is right if its clock was set back. But
// another run may begin there, so nothing is proved across it.
func (r *reading) doubtSteps() {
	const most = 16
	for _, step := range r.stepsBack {
		a := assume.Assumption{
			Kind: assume.InOrder, Text: "only the clock was set back in " + r.place(step),
			Unless: "the lines are out of order, or of several runs: the time goes back in " + r.place(step),
		}
		if len(r.stepsBack) > most || !r.interleaved { // they may be the joined files of several clients
			r.assume(a)
			return
		}
		a.A, a.B = assume.Lines{To: refOf(step) - 1}, assume.Lines{From: refOf(step)}
		r.assumed = append(r.assumed, a)
	}
}

// looksJoined reports whether the time goes back only where the events of further clients begin.
func (r *reading) looksJoined() bool {
	stretchOf := map[string]int{}
	for _, o := range r.ops {
		last := max(o.call.position, o.end.position)
		stretch, _ := slices.BinarySearchFunc(r.stepsBack, last+1, func(m moment, at int64) int { return cmp.Compare(m.position, at) })
		if known, is := stretchOf[o.process]; is && known != stretch {
			return false
		}
		stretchOf[o.process] = stretch
	}
	return true
}

// refOf returns the place of an event as assumptions name it.
func refOf(m moment) spec.Ref { return spec.Ref(m.position) }

// isNewestFirst reports whether a file has its events backwards, as a log viewer exports them: the times or indexes of
// its first events nearly always fall.
func isNewestFirst(file ingest.File) bool {
	const enough = 64
	var seen, falls, rises int
	var last jepsen.Event
	_ = records(file, func(e *jepsen.Record) bool { // an error shows when the file is read
		if e.What != jepsen.Operation || e.Process == jepsen.Nemesis {
			return true
		}
		if seen++; seen > 1 {
			switch cmp.Or(cmp.Compare(e.Index, last.Index), e.Time.Compare(last.Time)) {
			case -1:
				falls++
			case 1:
				rises++
			}
		}
		last = e.Event
		return seen < enough
	})
	return falls >= 2 && falls >= 4*rises
}

// interval returns when an operation was called and when it returned, on some clock.
func interval(o *operation, clock func(moment) int64) (call, end int64) {
	call, end = clock(o.call), linear.Never
	if o.outcome == "ok" {
		end = max(call, clock(o.end))
	}
	return call, end
}

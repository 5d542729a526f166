package history

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/internal/assume"
)

// If the operations of one client are put too early, it reads the future. If they are put too late, it watches the past.

// doubtOrder looks for those signs, unless an index or the turns of the clients show that all have written to one file. Times
// that rise do not show that: the file may have been joined, or sorted by them.
func (j *judgement) doubtOrder(objects []*object) {
	r := j.reading
	hasTimes := !r.undated && (r.latestTime != 0 || r.hasFractions)
	mayBeJoined := r.sorted || r.unnumbered && !r.interleaved
	mayBeSorted := r.unnumbered && hasTimes
	if !mayBeJoined && !mayBeSorted {
		return
	}
	a := assume.Assumption{Kind: assume.InOrder, Text: "the clocks of the clients agree", Unless: "the clocks of the clients differ"}
	if !r.sorted && !hasTimes {
		a.Text, a.Unless = "the clients have run one after the other", "the files of several clients were joined, and need times"
	}
	for _, obj := range objects {
		ops := j.opsOf(obj, r.clock, false)
		sign := j.foresight(ops)
		if mayBeJoined { // among clients that take turns, it is what a server that lags would show
			sign = cmp.Or(sign, r.hindsight(ops))
		}
		if sign != "" {
			a.Unless += ": " + sign
			r.assume(a)
			return
		}
	}
	isOther := func(o *operation) bool { return o.client() != r.ops[0].client() }
	if slices.ContainsFunc(r.ops, isOther) {
		r.assume(assume.Assumption{Kind: assume.InOrder, Source: assume.FromLines, Text: "the events of all clients were put in order by one writer, or by clocks that agree"})
	}
}

// foresight names a read that has returned before the first write of its value was called, or returns "". In a file whose
// order was kept, that means nothing if the value may be the initial one, or that of a write that has failed.
func (j *judgement) foresight(ops []*linear.Op) string {
	early, write := foreseen(ops)
	if early == nil || j.ops[early.Source].process == j.ops[write.Source].process && len(j.Files) == 1 {
		return ""
	}
	if !j.sorted && j.interleaved && (write.Value == cmp.Or(j.initial, "0") || j.hasFailed(write.Value, early.Return)) {
		return ""
	}
	return fmt.Sprintf("the read in %s has a value before its write begins", j.place(j.ops[early.Source].end))
}

// hasFailed reports whether a write of some value was called before some time, and has failed.
func (j *judgement) hasFailed(value string, before int64) bool {
	for i, o := range j.ops {
		if o.outcome != "fail" || o.isRead() {
			continue
		}
		if op, _ := j.convert(j.model, i, *o.value, j.clock); op.Value == value && op.Call < before {
			return true
		}
	}
	return false
}

// foreseen returns a read and the first write of its value, if that began after the read had returned.
func foreseen(ops []*linear.Op) (read, write *linear.Op) {
	first := map[string]*linear.Op{}
	for _, o := range ops {
		if known := first[o.Value]; o.Kind != linear.Read && o.Value != "" && (known == nil || o.Call < known.Call) {
			first[o.Value] = o
		}
	}
	for _, o := range ops {
		for _, value := range append([]string{o.Value}, o.Elements...) {
			if write := first[value]; o.Kind == linear.Read && write != nil && write.Call > o.Return {
				return o, write
			}
		}
	}
	return nil, nil
}

// hindsight names a client that sees one write after another arrive, although all had returned before it began; or returns "".
func (r *reading) hindsight(ops []*linear.Op) string {
	const enough = 3 // two are a stale read, and then the right one
	written := map[string]int64{}
	for _, o := range ops {
		if o.Kind != linear.Read {
			written[o.Value] = max(written[o.Value], o.Return)
		}
	}
	type watcher struct {
		began, latest int64 // its first call, and the return of the latest earlier write that it has seen
		seen          int
	}
	watchers := map[clientID]*watcher{}
	for _, o := range ops {
		source := r.ops[o.Source]
		w := watchers[source.client()]
		if w == nil {
			w = &watcher{began: o.Call}
			watchers[source.client()] = w
		}
		if at := written[o.Value]; o.Kind == linear.Read && w.latest < at && at < w.began {
			w.latest, w.seen = at, w.seen+1
		}
		if w.seen == enough {
			return fmt.Sprintf("up to %s, client %s sees one write after another, although all had returned before it began", r.place(source.end), source.process)
		}
	}
	return ""
}

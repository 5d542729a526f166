package history

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/linear"
)

// If the operations of one client are put too early, it reads the future. If they are put too late, it watches the past.

// doubtOrder looks for those signs, where the order is not certainly that in which all clients have written to one file.
func (j *judgement) doubtOrder(objects []*object) {
	r := j.reading
	mayBeJoined := (r.undated || r.latestTime == 0 && !r.hasFractions) && r.unnumbered && !r.interleaved
	if !r.sorted && !mayBeJoined {
		return
	}
	for _, obj := range objects {
		ops := j.opsOf(obj, r.clock, false)
		sign := cmp.Or(r.foresight(ops), r.hindsight(ops))
		if sign == "" {
			continue
		}
		a := assume.Assumption{Kind: assume.InOrder, Text: "the clocks of the clients agree", Unless: "the clocks of the clients differ: " + sign}
		if !r.sorted {
			a.Text = "the clients have run one after the other"
			a.Unless = "the files of several clients were joined, and need times: " + sign
		}
		r.assume(a)
		return
	}
}

// foresight names a read that has returned before the first write of its value was called, or returns "".
func (r *reading) foresight(ops []*linear.Op) string {
	early, write := foreseen(ops)
	if early == nil || r.ops[early.Source].process == r.ops[write.Source].process && len(r.Files) == 1 {
		return ""
	}
	return fmt.Sprintf("the read in %s has a value before its write begins", r.place(r.ops[early.Source].end))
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

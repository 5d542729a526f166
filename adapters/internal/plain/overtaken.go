package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A request is "overtaken" if it begins below the commit index of its receiver. etcd-io/raft takes none of it, and says yes with that index.
// Without its matchIndex, such a line looks like the acknowledgement of entries that were never written.

// followOvertakenRequest completes such a yes, unless the program has taken the entries of an overtaken request before.
func (d *decoder) followOvertakenRequest(x *exchange) {
	l, s := d.l, d.s
	hidesMatch := x.result == spec.Holds && !x.asks && x.peer != nil && l.has(names.PrevIndex) && !l.has(names.Match)
	if !hidesMatch {
		return
	}
	mayPrecedeWrite := d.use.showsBefore&spec.HasLastIndex != 0 || d.c.earlyHandler != ""
	k := l.keyOfCommit()
	if mayPrecedeWrite || d.c.takesOvertaken || k == names.NoKey || d.position(names.PrevIndex) >= d.position(k) {
		return
	}
	c, commit := d.stateBeside(x), cmp.Or(s.commit, s.loadedCommit)
	d.readLog(&c)
	last := d.lastAccepted(d.request(x.request, x.peer.id, s.id))
	switch {
	case !has(&c, spec.HasLastIndex), !has(&c, spec.HasCommit):
	case !d.misses(c, last):
		d.c.takesOvertaken = d.c.Complete && c.LastIndex > s.end && d.position(names.PrevIndex) < commit
	case c.LastIndex == s.end && c.CommitIndex <= commit, d.isRecorded() && !d.c.WholeRun && !s.hasTerm: // an excerpt hides the state before
		l.setNumber(names.Match, l.number[k])
		s.ignored = spec.Entry{Index: last.Index, Term: d.messageTerm()}
		d.addExcuse(d.ownAction("ignored request"), conventions.UnwrittenEntry, fmt.Sprintf("server %s told leader %s of term %d that it holds the log up to %d; its own ends at %d",
			d.c.NameOf(s.id), d.c.NameOf(x.peer.id), d.messageTerm(), last.Index, c.LastIndex))
	}
}

// testIgnoredRequest takes that excuse from the sender of an answer m, if m acknowledges the entries that it still lacks.
func (d *decoder) testIgnoredRequest(sender *server, m spec.Message) {
	answersIgnored := m.Success && d.l.has(names.Match) && sender.ignored == spec.Entry{Index: m.Match, Term: m.Term}
	if stillLacks := sender.end < m.Match && sender.term == m.Term; !answersIgnored || !stillLacks {
		return
	}
	about := "ignored request of " + d.c.NameOf(sender.id)
	if d.c.Counted {
		d.refute(about, fmt.Sprintf("receives matchIndex %d", m.Match))
	} else if d.knowsOrder() {
		d.raise(about, fmt.Sprintf("%s has acknowledged entry %d, and its last line lacks that entry; if no line is missing, add --complete", d.c.NameOf(sender.id), m.Match))
	}
}

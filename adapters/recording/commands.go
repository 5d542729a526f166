package recording

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/entry"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A request and an Apply may write a command in another way than the log does. This file says which of their commands the machine may
// compare with the log: none before a match has shown that the two have one form, and none that a logger has only shortened.

func hasCommand(e spec.Entry) bool { return e.HasHash && e.Hash != entry.HashOfNoOps }

// isAsLogged reports whether an entry has the command that the log of its server, or the line of its ClientRequest, has shown.
func (r *stateReader) isAsLogged(e spec.Entry) bool {
	isLastRequest := e.Hash == r.s.created.Hash && !r.has(keyLog)
	return hasCommand(e) && (e.Hash == r.s.log.at(e.Index).Hash || e.Hash == r.g.created.At(e.Index).Hash() || isLastRequest)
}

// likenessOf compares the command at some place on a line, which is that of e, with the one in the log.
func (r *stateReader) likenessOf(rec *ingest.Record, place int, e spec.Entry) entry.Likeness {
	if !hasCommand(e) || r.isAsLogged(e) {
		return entry.Unlike
	}
	printed := r.events.CommandBeside(rec, r.a, place)
	logged, created := r.g.copies.At(e.Index), r.g.created.At(e.Index)
	switch {
	case created.Hash() == 0:
		return logged.LikenessOf(printed)
	case logged.Hash() == 0:
		return created.LikenessOf(printed)
	}
	return max(logged.LikenessOf(printed), created.LikenessOf(printed))
}

// compareSent takes the entries of a leader's request.
func (r *stateReader) compareSent(rec *ingest.Record, entries []spec.Entry) {
	r.g.sendsAsLogged = r.g.sendsAsLogged || slices.ContainsFunc(entries, r.isAsLogged)
	for i := range entries {
		e := &entries[i]
		if e.HasHash = r.g.sendsAsLogged && hasCommand(*e); e.HasHash {
			likeness := r.likenessOf(rec, i, *e)
			e.HasHash = likeness == entry.Unlike // otherwise the follower shows what it has got
			if likeness == entry.Cut {
				r.raise("cut command", rec.Ref, entry.WhyCut)
			}
		}
		if !e.HasHash || r.has(keyLog) || r.g.mayBeChange(*e) { // that log knows better
			e.Kind = spec.UnknownEntry
		}
	}
}

// compareApplied takes an Apply. Its command is compared with what other servers apply in any case.
func (r *stateReader) compareApplied(rec *ingest.Record, beside *plain.Beside) {
	g, e := r.g, beside.Entries[0]
	g.appliesAsLogged = g.appliesAsLogged || r.isAsLogged(e)
	followsEvents := g.followsEvents && !beside.MayBeReworded                                 // those compare a text from the first
	mayBeChange := isChange(r.s.log.at(e.Index)) || g.mayBeChange(spec.Entry{Index: e.Index}) // its command may only describe it
	namesActions := g.followsEvents || conventions.NamesActions(&g.Recording)
	wasCreated := (g.created.At(e.Index).Hash() != 0 || followsEvents) && !beside.HasOtherForm && namesActions
	if beside.IsAsLogged = beside.IsAsLogged && !mayBeChange && (g.appliesAsLogged || wasCreated); !beside.IsAsLogged {
		return
	}
	likeness := r.likenessOf(rec, 0, e)
	beside.IsAsLogged = likeness != entry.Printed
	beside.MayBeReworded = cmp.Or(beside.MayBeReworded, !g.appliesAsLogged, likeness != entry.Unlike)
}

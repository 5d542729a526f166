package plain

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A handler logs its request before its write or after it, and the first write of a trace shows which. A refused request has no write,
// so this file keeps it from deciding that.

const unrefusedRequest = "unrefused request"

// followsOnlyRefusals reports whether no follower has written yet, and all requests with entries have been refused, or must be.
func (d *decoder) followsOnlyRefusals() bool {
	isFirstWrite := !d.c.Conventions.Knows(conventions.Writes) && d.c.isReadFromStart
	return isFirstWrite && !slices.ContainsFunc(d.c.servers, (*server).mayHaveAccepted)
}

// placeFirstTruncation lets the machine compare a truncation after those with the leader's log. It needs no help if a server only drops
// the entry that has failed the consistency check, or hides the new end.
func (d *decoder) placeFirstTruncation(index uint64) {
	if d.s.hasOpenRequest() && index < d.s.request.LogIndex && d.showsLogEnd() {
		d.hidesRequests()
	}
}

// placeFirstWrite takes a write after those, from an index on, for one that precedes its request. A faulty server may have taken an open request at
// the wrong index, so the new one must then come next.
func (d *decoder) placeFirstWrite(index uint64) {
	s := d.s
	continuesLog := index != 0 && index <= s.end+1
	takesRequest := s.hasOpenRequest() && index > s.request.LogIndex // although it must refuse that
	if !continuesLog || takesRequest {
		return
	}
	d.hidesRequests()
	if !s.hasOpenRequest() || !d.c.Complete { // a missing request would explain it
		return
	}
	s.awaitedEntry = index
	d.raise(unrefusedRequest, fmt.Sprintf("%s writes entries after a request that it must refuse, and no other request follows", d.c.NameOf(s.id)))
	showsExtent := d.l.hasCommand() || d.l.hasAny(names.Entries, names.Count) // a bare index may only begin a batch
	if showsExtent {
		d.addExcuse(d.ownAction(unrefusedRequest), conventions.UnwrittenCopy, fmt.Sprintf("server %s wrote entry %d; its request has only entries after %d, which it lacks",
			d.c.NameOf(s.id), index, s.request.LogIndex))
	}
}

// refuteFirstWrite takes a server's yes m. If that states the end of the open request, which no write has reached, the server has taken that request.
func (d *decoder) refuteFirstWrite(m spec.Message) {
	s := d.s
	answersRequest := d.l.has(names.Match) && m.Term == s.request.Term && m.Match == s.request.LogIndex+s.request.Entries
	if s.awaitedEntry != 0 && d.c.WholeRun && answersRequest && m.Match > max(s.end, s.writes.reach) {
		d.refute(d.ownAction(unrefusedRequest), "says yes to that request")
	}
}

// hasOpenRequest reports whether s has received entries from a current leader, and has not answered.
func (s *server) hasOpenRequest() bool { return s.request.Entries > 0 && s.request.Term >= s.term }

// mayHaveAccepted reports whether s has accepted entries, or its log may pass the consistency check of an open request.
func (s *server) mayHaveAccepted() bool {
	return s.writes.term != 0 || s.hasOpenRequest() && !s.mustRefuse()
}

// mustRefuse reports whether s has such a request, and [server.lacksPrev].
func (s *server) mustRefuse() bool { return s.hasOpenRequest() && s.lacksPrev() }

// lacksPrev reports whether the last log that s has shown fails the consistency check of its last request.
func (s *server) lacksPrev() bool {
	prev := spec.Entry{Index: s.request.LogIndex, Term: s.request.LogTerm}
	log := spec.State{LastIndex: s.end, LastTerm: s.endTerm}
	if own, isListed := s.entryAt(prev.Index); isListed {
		log = spec.State{LastIndex: own.Index, LastTerm: own.Term}
	}
	return lacks(log, prev)
}

// confirmFirstWrite takes the next request m of a server. It explains that write if it has the entry, and the last request has got no yes.
func (d *decoder) confirmFirstWrite(m spec.Message) {
	s := d.s
	bringsEntry := m.LogIndex < s.awaitedEntry && s.awaitedEntry <= m.LogIndex+m.Entries
	if bringsEntry && s.request.Entries > 0 {
		conventions.Settle(&d.c.Recording, unrefusedRequest)
	}
	s.awaitedEntry = 0
}

// firstWritten returns the index at which the write on a line begins, or 0 if it hides that. entries is nil if it only counts them.
func (d *decoder) firstWritten(entries []spec.Entry) uint64 {
	if len(entries) > 0 {
		return entries[0].Index
	}
	if end, isShown := d.endOfBatch(); isShown {
		return end + 1 - d.l.number[names.Count]
	}
	return 0
}

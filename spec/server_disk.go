package spec

import "slices"

// This file has the stable storage of a server. restart_disk.go says what proves that something is there.

// disk bounds what a server has on stable storage: at least what is proven, at most everything it ever had.
type disk struct {
	term  Bound     // the highest term that is proven to be there
	votes [4]ballot // the proven votes of the highest terms; an unused slot has candidate Nil

	// proof is the last entry that is proven to be there, because the server has acknowledged it to the leader of proofTerm.
	// A later leader may have made the server remove it since.
	proof     Tip
	proofTerm uint64
	proofBy   Mark

	logs     Logs            // the disk holds a prefix of one of these
	logTerms [maxLogs]uint64 // the term in which the server had each of them

	askedTerm Bound   // the highest term in which its request for votes has arrived; the disk may lack that term
	wins      []Bound // the last terms that it has won

	wonAlone Bound // the last term that it has won as the only voter; the disk may lack that too

	crashedIn uint64 // the highest term in which it was before a restart; 0 if unknown

	showsWrites      bool   // the trace has shown a term on stable storage
	votesUnknownUpTo uint64 // votes up to this term may have been written before the trace, or are no longer in votes
}

// ballot is a vote that its candidate has received.
type ballot struct {
	term      uint64
	candidate ID
	by        Mark
}

// vote returns the proven vote of a term.
func (d *disk) vote(term uint64) (ballot, bool) {
	for _, v := range d.votes {
		if v.term == term && v.candidate != Nil {
			return v, true
		}
	}
	return ballot{}, false
}

// proveVote adds a proven vote. The vote of the lowest term drops out. That may be this one, because messages can be very late.
func (d *disk) proveVote(b ballot) {
	for i := range d.votes {
		if v := &d.votes[i]; v.term <= b.term {
			*v, b = b, *v
		}
	}
	d.votesUnknownUpTo = max(d.votesUnknownUpTo, b.term)
}

// proveLog notes that the server has acknowledged the log up to t to the leader of a term.
func (d *disk) proveLog(m *Machine, t Tip, term uint64) {
	switch {
	case !t.hasKnownTerm() || term < d.proofTerm || t == d.proof: // unknown, outdated or repeated
		return
	case t.Index < d.proof.Index && m.Lineage.Same(d.proof, t, t.Index) == Holds:
		return // it has more than that
	}
	d.proof = t
	d.proofTerm = term
	d.proofBy = m.by
	if d.logs.n < 2 { // there is no other log to rule out
		return
	}
	// The acknowledgement rules out the older logs that lack t.
	n := 0
	for i := range d.logs.all() {
		l := d.logs.of[i]
		if d.logTerms[i] <= term && m.hasPrefix(&l, t) == Fails {
			continue // it had replaced that log by then
		}
		d.logs.of[n] = l
		d.logTerms[n] = d.logTerms[i]
		n++
	}
	d.logs.n = n
}

// allowLogs notes that the logs which the server has in a term may reach the disk.
func (d *disk) allowLogs(m *Machine, logs *Logs, term uint64) {
	if d.logs.any {
		return
	}
next:
	for k := range logs.all() {
		l := logs.of[k]
		l.ruleOutShorter() // any prefix may be on disk anyway
		for i := range d.logs.all() {
			o := &d.logs.of[i]
			if *o == l {
				continue next
			}
			// If l extends o, it replaces o: the prefixes of 9@2 include those of 7@2. This keeps the list short.
			sameRun := o.Base.Run == l.Base.Run && o.Base.hasKnownTerm()
			extends := o.End <= l.End && o.Base == l.Base
			if !extends && o.End <= l.End && o.End == o.Base.Index {
				extends = sameRun || m.hasPrefix(&l, o.Base) == Holds
			}
			if extends {
				*o = l
				d.logTerms[i] = term
				continue next
			}
		}
		d.logs.add(l)
		if d.logs.n > 0 {
			d.logTerms[d.logs.n-1] = term
		}
	}
}

// showWrite takes a line that shows a term as durable.
func (d *disk) showWrite(c *State, by Mark) {
	d.term.raise(c.CurrentTerm, by)
	if d.showsWrites {
		return
	}
	d.showsWrites, d.votesUnknownUpTo = true, c.CurrentTerm // the first write in the trace: earlier votes are unknown
	if c.Has&HasVote != 0 && c.CurrentTerm > 0 {
		d.votesUnknownUpTo-- // the vote of this term is known, too
	}
}

// holdExactly takes a line that shows a whole log as durable.
func (d *disk) holdExactly(log Tip, term uint64, by Mark) {
	d.proof, d.proofTerm, d.proofBy, d.logs = log, term, by, Logs{}
}

// allowUnseenWrites is for missing lines.
func (d *disk) allowUnseenWrites() { d.logs, d.showsWrites = anyLog(Mark{}), false }

// listLogs turns "any log", on the disk or in memory, into one log with an unknown end. A restart needs a list.
func (d *disk) listLogs(anyInMemory bool) {
	if anyInMemory || d.logs.any {
		d.logs = Logs{n: 1, of: [maxLogs]Log{{End: Any}}}
	}
}

// keepKnownLogs drops the logs that are only partly known.
func (d *disk) keepKnownLogs() {
	kept := 0
	for i, l := range d.logs.all() {
		if l.isFullyKnown() {
			d.logs.of[kept], d.logTerms[kept] = logEndingWith(l.Base), d.logTerms[i]
			kept++
		}
	}
	d.logs.n, d.logs.any = kept, false
}

// win remembers the first win of a term, and winAlone that of an only voter.
func (d *disk) win(term Bound) {
	if !slices.ContainsFunc(d.wins, func(win Bound) bool { return win.N == term.N }) {
		d.wins = append(d.wins[max(0, len(d.wins)+1-maxWins):], term)
	}
}
func (d *disk) winAlone(term Bound) { d.wonAlone = term }

func (d *disk) crashIn(term uint64) { d.crashedIn = max(d.crashedIn, term) }
func (d *disk) forgetCrashes()      { d.crashedIn = 0 }

// wipe empties the disk. The server's crashes and wins stay known.
func (d *disk) wipe() { *d = disk{crashedIn: d.crashedIn, wins: d.wins} }

// These take back what was proven, after a finding or if the lines are out of order.
func (d *disk) dropProofs() {
	d.term, d.votes, d.proof, d.askedTerm = Bound{}, [4]ballot{}, Tip{}, Bound{}
}
func (d *disk) dropProvenTerm() { d.term = Bound{} }
func (d *disk) dropProvenLog()  { d.proof = Tip{} }
func (d *disk) dropAskedTerm()  { d.askedTerm = Bound{} }

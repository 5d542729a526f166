package decode

import (
	"cmp"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// Times detects lines that are out of order because somebody sorted, joined or trimmed the log. The time stamps of
// each server must never go back.
type Times struct {
	always bool // the log writes a time on every line
	stamps ingest.Stamps
	newest map[writer]int64 // the latest time of its lines
	last   writer           // the writer of the last line; at is its latest time
	at     int64
	all    int64 // the latest time of all lines
	joined bool  // time went back between servers, so their logs were probably concatenated
	ties   sameSecond

	byTime            bool     // only their times put the lines of several servers in order
	back              spec.Ref // the first line whose time goes back so far that a fault may be hidden; 0 if there is none
	first             int64    // the time of the first line that had one; 0 if that is not known
	again             bool     // time has returned to the first half of the log, or before it
	resumed           int64    // the time of the first step after the latest [longPause]
	againSinceResumed bool     // the file may have three logs, of which the first has an early clock
	repeated          spec.Ref // see [Times.seeRepeat]; 0 if there is none
	blocks            bool     // see [Decoder.Concatenated]
	renewed           bool     // a server has discarded a group, so another of that name may follow

	// A reversed log may be so short that its time never goes back by much.
	rises bool     // some step is later than the one before it of its server
	falls int      // how many are earlier
	fell  spec.Ref // the first of those

	// The logs of servers in rising time zones may be joined without time going back.
	handover spec.Ref // the first line of a server that begins well after all lines before it; 0 if there is none
	handedAt int64    // its time; 0 if that is not known
	mixed    bool     // a server from before any handover has written again after another
}

// writer is a server of a group.
type writer struct {
	group  uint32
	server spec.ID
}

// see marks an action whose line has no time, or an earlier one than a line before it.
func (d *Times) see(rec *ingest.Record, a *spec.Action) {
	sameGroup := a.Group == d.last.group
	if w := (writer{a.Group, a.Server}); w != d.last {
		if d.newest == nil {
			d.newest = make(map[writer]int64)
		}
		d.newest[d.last] = d.at
		d.mixed = d.mixed || d.newest[w] != 0 && (d.handedAt == 0 || d.newest[w] < d.handedAt)
		d.last, d.at = w, d.newest[w]
	}
	stamp, ok := d.stamps.Of(rec)
	stamp = InYearNear(stamp, d.all)
	if !ok && d.always || ok && (stamp.Time < d.at || d.ties.shuffled(rec, stamp, a)) || rec.Flaws&ingest.Unplaced != 0 {
		a.Flags |= spec.Undated
	}
	if ok && stamp.Time < d.at-SetBack {
		d.goBack(rec, stamp)
	} else if ok && d.byTime && stamp.Time < d.all-SetBack {
		d.back = cmp.Or(d.back, rec.Ref)
	}
	if ok {
		d.seeRepeat(rec, stamp)
		d.seeDirection(rec, stamp)
	}
	d.blocks = d.blocks || ok && sameGroup && d.at == 0 && d.all != 0 && max(stamp.Time-d.all, d.all-stamp.Time) > sameMoment
	if d.first = cmp.Or(d.first, stamp.Time); ok && stamp.Time > d.all+longPause {
		d.resumed = stamp.Time
	}
	if d.byTime && d.at == 0 && d.all != 0 && d.handover == 0 && stamp.Time > d.all+sameMoment {
		d.handover, d.handedAt = rec.Ref, stamp.Time
	}
	d.joined = d.joined || ok && stamp.Time < d.all && stamp.Time >= d.at
	d.at, d.all = max(d.at, stamp.Time), max(d.all, stamp.Time)
}

// seeStart notices that the process of one server starts well before a step that its log has shown already. The time of
// a wrapper does not count, since it may be in another zone.
func (d *Times) seeStart(rec *ingest.Record) {
	var stamps ingest.Stamps
	stamp, ok := stamps.Logged(rec)
	sameForm := stamp.HasYear() == ingest.Stamp{Time: d.all}.HasYear()
	stamp = InYearNear(stamp, d.all)
	if ok && sameForm && rec.Time == 0 && stamp.Time < d.all-SetBack-stamp.Grain {
		d.goBack(rec, stamp)
		d.seeRepeat(rec, stamp)
	}
}

// seeDirection compares the time of a step with the latest one of its server.
func (d *Times) seeDirection(rec *ingest.Record, stamp ingest.Stamp) {
	switch {
	case d.rises || d.at == 0:
	case stamp.Time > d.at:
		d.rises = true
	case stamp.Time < d.at:
		d.falls, d.fell = d.falls+1, cmp.Or(d.fell, rec.Ref)
	}
}

// seeBeginning takes a line with which a process or a group begins, so that terms may fall after it.
func (d *Times) seeBeginning(a *spec.Action) {
	d.ties.started = true
	losesData := a.Lifetime == spec.Empties && d.all != 0 // a new server has none either
	d.renewed = d.renewed || losesData || a.Lifetime == spec.Renews || a.Lifetime == spec.Dissolves
}

// goBack notes a line whose time is well before an earlier one of its server.
func (d *Times) goBack(rec *ingest.Record, stamp ingest.Stamp) {
	d.back = cmp.Or(d.back, rec.Ref)
	d.again = d.again || d.first != 0 && stamp.Time-d.first < d.all-stamp.Time
	d.againSinceResumed = d.againSinceResumed || d.resumed > d.first && d.all-stamp.Time > max(stamp.Time-d.resumed, sameMoment)
}

// seeRepeat notes a line whose time has been covered, in a log that has begun again.
func (d *Times) seeRepeat(rec *ingest.Record, stamp ingest.Stamp) {
	if (d.again || d.againSinceResumed) && stamp.Time < d.all-SetBack {
		d.repeated = rec.Ref
	}
}

// longPause is a time without steps after which the log of another server may begin, if its clock is in another zone.
const longPause = int64(10 * time.Minute)

// flaws keeps a log from passing if its time went back. d may be nil.
func (d *Times) flaws() []spec.Breach {
	if d != nil && d.back == 0 && d.handover != 0 && !d.mixed {
		message := "from this line on, the lines are of another server: logs were joined, and their clocks may be in different time zones. Check the files themselves"
		return []spec.Breach{{Rule: quality.OldestLineFirst, Ref: d.handover, Message: message}}
	}
	if d != nil && d.back == 0 && d.ties.fell != 0 {
		message := "the term falls in this line although the server has not restarted, so the lines of one second are shuffled; check the log as the server wrote it"
		return []spec.Breach{{Rule: quality.OldestLineFirst, Ref: d.ties.fell, Message: message}}
	}
	const fewRaces = 3 // of threads, which write their lines in another order than they read the clock
	if d != nil && d.back == 0 && !d.rises && d.falls > fewRaces {
		message := "time goes back from this line on, and never forward: the newest line comes first. Check the log as the server wrote it"
		return []spec.Breach{{Rule: quality.OldestLineFirst, Ref: d.fell, Message: message}}
	}
	if d == nil || d.back == 0 {
		return nil
	}
	message := "time goes back in this line: a clock was set back, or logs were joined. A fault that shows only in the order of the lines may be missed"
	return []spec.Breach{{Rule: quality.OldestLineFirst, Ref: d.back, Message: message}}
}

// SetBack is how far time may go back between two lines of one log. Threads read the clock before they write.
const SetBack = int64(time.Second)

// sameMoment is the time within which the servers that are up hear of a term.
const sameMoment = int64(10 * time.Second)

package ingest

import (
	"slices"

	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// Thinner skims the logs that are mixed in one source, each by the rules of [Source.Skim]. Its user reads a line, gives it
// to its [ThinLog], and calls Sweep. It may begin anywhere in the source.
type Thinner struct {
	source  *Source
	stack   *wrap.Stack // takes off the prefixes; nil if there are none
	sweeps  bool        // the lines stand in the buffer as they are delivered
	sweeper sweeper     // for the words of the first log
	logs    []*ThinLog
}

// Thinner returns one without logs. dealer takes the lines of the source apart, and is nil if the source does that itself.
func (s *Source) Thinner(dealer *Dealer) *Thinner {
	t := &Thinner{source: s, stack: s.stack, sweeps: s.settled && s.mark == nil}
	if dealer != nil {
		t.stack, t.sweeps = dealer.stack, t.sweeps && s.stack == nil
	}
	t.sweeps = t.sweeps && (t.stack == nil || t.stack.Cuts())
	return t
}

// ThinLog is one log of a [Thinner]. A line that its [Keeper] picks is delivered, so its records have no [Kept].
type ThinLog struct {
	runs
	thinner *Thinner
	deliver func(*Record)
	origin  *wrap.Origin // of the line that was added last; nil if the lines are not wrapped
	swept   bool         // the thinner searches for its words

	last  Record // of the run so far
	holds bool   // that record is not delivered yet
	text  []byte // holds its text

	borrowed    bool   // its text is still in the buffer of the source
	wrapperTime []byte // and so is this
}

// Log adds a log. The records that deliver gets are valid only during that call.
func (t *Thinner) Log(how Skim, deliver func(*Record)) *ThinLog {
	if t.logs == nil {
		t.sweeper = newSweeper(how.Words)
	}
	l := &ThinLog{runs: runs{Skim: how, following: how.Following}, thinner: t, deliver: deliver, swept: how.Words == t.sweeper.words}
	t.logs = append(t.logs, l)
	return l
}

// origin returns where the last line comes from.
func (t *Thinner) origin() *wrap.Origin {
	if t.stack == nil {
		return nil
	}
	return t.stack.Origin()
}

// Sweep gives the next lines of the source to their logs, as long as they have arrived and only extend a run.
func (t *Thinner) Sweep() {
	if t.logs == nil {
		return
	}
	s := t.source
	if t.sweeper.suit(s); !t.sweeps {
		return
	}
	text := t.sweeper.quietAhead(s)
	for length := lineLength(text); length > 0; length = lineLength(text) {
		line := withoutEnd(text[:length])
		var wrapperTime []byte
		if t.stack != nil {
			var ok bool
			if line, wrapperTime, ok = t.stack.Cut(line); !ok {
				break
			}
		}
		origin := t.origin()
		i := slices.IndexFunc(t.logs, func(l *ThinLog) bool { return l.origin == origin && l.swept })
		isPlain := printable(line) && beginsAsUsual(line) || plain(line)
		if i < 0 || !isPlain || t.sweeper.mattersByForm(line) {
			break
		}
		l := t.logs[i]
		if !l.extend(l.timeOf(line)) {
			break
		}
		text = text[length:]
		s.start += length
		s.line++
		l.last.Data, l.last.Ref, l.wrapperTime, l.borrowed = line, MakeRef(s.number, s.line), wrapperTime, true
	}
	for _, l := range t.logs {
		l.own()
	}
}

// Flush delivers the lines that are held back. Call it at the end, and before waiting for more lines.
func (t *Thinner) Flush() {
	for _, l := range t.logs {
		l.flush()
	}
}

// Add takes the line that was read last. A quiet one may be held back.
func (l *ThinLog) Add(rec *Record) {
	l.origin = l.thinner.origin()
	time := l.search(rec, l.suited())
	if rec.Quiet && l.extend(time) {
		skimmed := l.last.Skimmed
		l.text = append(l.text[:0], rec.Data...)
		l.last = *rec
		l.last.Data, l.last.Skimmed = l.text, skimmed
		return
	}
	l.flush()
	l.pass(rec, time)
	l.deliver(rec)
}

// suited returns the fastest search for the words of the log.
func (l *ThinLog) suited() Words {
	if l.swept {
		return l.thinner.sweeper.suited
	}
	return l.Words
}

// interrupt delivers a line without a look at it, as if it mattered.
func (l *ThinLog) interrupt(rec *Record) {
	l.flush()
	l.pass(&Record{}, 0)
	l.deliver(rec)
}

// longestRun is after how many bytes a run ends, so that a spool can count them.
const longestRun = 1 << 30

// extend makes room for a quiet line at the end of a run, and reports whether it may stand there. The line that was held
// back is skipped or delivered. The caller then puts the new one in its place.
func (l *ThinLog) extend(time int64) bool {
	last := &l.last
	if l.holds && l.admits(time) && !l.wants(last.Data, last.Skipped) && last.SkippedBytes < longestRun {
		l.date(last.Ref, time)
		last.Skipped++
		last.SkippedBytes += uint64(len(last.Data) + 1)
	} else if l.flush(); l.admits(time) {
		last.Skimmed, last.Parsed, l.holds = Skimmed{Searched: true, Quiet: true}, nil, true
	} else {
		return false
	}
	l.latest = time
	return true
}

// own completes a line that a sweep has found, and copies it out of the buffer.
func (l *ThinLog) own() {
	if !l.borrowed {
		return
	}
	s := l.thinner.source
	l.text = append(l.text[:0], l.last.Data...)
	l.last.Data, l.last.Time, l.last.Origin, l.last.continues, l.borrowed = l.text, 0, s.origin, false, false
	if s.stack != nil {
		s.dateByWrapper(&l.last, l.wrapperTime)
	}
}

func (l *ThinLog) flush() {
	if l.holds {
		l.own()
		l.end(&l.last)
		l.holds = false
		l.deliver(&l.last)
	}
}

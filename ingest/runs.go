package ingest

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/internal/skipped"
	"github.com/tracecheck/tracecheck/spec"
)

// runs applies a [Skim] to the lines of one log. It says where a run of quiet lines may go on, and where it must end.
type runs struct {
	Skim
	stamps Stamps

	following int   // how many more lines are delivered for the sake of one that matters
	inRun     bool  // the last delivered line was quiet, and had a time
	delivered int64 // that time
	latest    int64 // the time of the last line of the run so far

	times []skipped.Time // of the lines of the run that a negative [Skim.Every] has left out
}

// mostTimes is after how many such times a run ends, so that it takes little memory.
const mostTimes = 256

// search finds out whether a line is quiet. If so, it returns its time, or 0 if it has none or that is of no interest.
func (r *runs) search(rec *Record, words Words) (time int64) {
	rec.Searched = rec.Flaws == 0 && rec.Aside == "" && !blank(rec.Data)
	rec.Quiet = rec.Searched && !words.Matter(rec.Data) && !MarksGap(rec.Data)
	if !rec.Quiet || r.Every == 0 && r.inRun {
		return 0
	}
	stamp, _ := r.stamps.Of(rec)
	return stamp.Time
}

// timeOf returns the time of a quiet line within a run, as search does.
func (r *runs) timeOf(line []byte) int64 {
	if r.Every == 0 {
		return 0
	}
	return r.stamps.timeOf(line)
}

// admits reports whether a quiet line with this time may stand for those since the last delivered one.
func (r *runs) admits(time int64) bool {
	hasRoom := time-r.delivered < int64(r.Every) || r.Every < 0 && len(r.times) < mostTimes
	return r.inRun && (r.Every == 0 || time >= r.latest && hasRoom)
}

// date keeps the time of the last line of the run, if the line that takes its place is too late to stand for it.
func (r *runs) date(last spec.Ref, next int64) {
	if r.Every < 0 && next-r.delivered >= int64(-r.Every) {
		_, line := SplitRef(last)
		r.times, r.delivered = append(r.times, skipped.Time{Line: line, At: r.latest}), r.latest
	}
}

// wants reports whether the text of a line is needed, although it could be skipped after so many others.
func (r *runs) wants(line []byte, before uint64) bool {
	return r.Keeper != nil && r.Keeper.Keep(line, before == 0)
}

// end notes that the last line of a run is delivered. The next run may follow at once.
func (r *runs) end(last *Record) {
	r.delivered = r.latest
	if len(r.times) > 0 {
		last.Parsed, r.times = slices.Clone(r.times), r.times[:0]
	}
}

// pass notes that a line is delivered by itself. It may begin a run.
func (r *runs) pass(rec *Record, time int64) {
	if rec.Quiet {
		r.following = max(r.following-1, 0)
	} else {
		r.following = r.Following
	}
	r.inRun = rec.Quiet && time != 0 && r.following == 0
	r.delivered, r.latest = time, time
}

// blank reports whether a line has only white space.
func blank(line []byte) bool {
	visible := len(line) > 0 && line[0] > ' ' && line[0] < utf8.RuneSelf
	return !visible && len(bytes.TrimSpace(line)) == 0
}

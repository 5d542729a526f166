package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// maxMoments is how many moments a timeline shows before it folds storms.
const maxMoments = 40

// chosen returns the rows of a timeline: the moments that were asked for, and the violations,
// or else the first alarm.
func (w *timeline) chosen() (rows []row) {
	for _, m := range w.Story.Moments {
		if !w.wanted(m.Place) {
			continue
		}
		if !w.All && w.Story.Consequence(m) {
			w.folded++
			continue
		}
		r := row{at: m.Place, moment: m, text: w.Story.Says(m)}
		if m.Kind == story.Remark {
			r.mark = w.remark
		}
		rows = append(rows, r)
	}
	if len(rows) > maxMoments && !w.All {
		rows = w.fold(rows)
	}
	rows = w.withIncidents(rows)
	first := w.worst()
	if first == nil || w.Story.Group == nil {
		return rows
	}
	rows = w.withBreach(rows, first, true)
	for _, f := range w.Findings {
		if f != first && f.class() == violation && !f.After { // those that follow from an earlier one say nothing new
			rows = w.withBreach(rows, f, false)
		}
	}
	return rows
}

// wanted reports whether a place lies between --from and --to.
func (w *timeline) wanted(p story.Place) bool {
	return w.From.compare(w.Report, p) >= 0 && w.To.compare(w.Report, p) <= 0
}

// outside reports whether a sentence of the head is about another time than the part that is written.
func (w *timeline) outside(e entry) bool {
	if !e.At.Known() || w.wanted(e.At) {
		return false
	}
	i := e.incident
	if i == nil || w.To.compare(w.Report, i.From) > 0 {
		return true
	}
	return i.To.Known() && w.From.compare(w.Report, i.To) < 0 // otherwise it lasts into the part
}

// withIncidents inserts a row for each incident, above what follows from it.
func (w *timeline) withIncidents(rows []row) (all []row) {
	for _, i := range w.Story.Incidents {
		if !w.wanted(i.From) {
			continue
		}
		for len(rows) > 0 && w.Story.Compare(rows[0].at, i.From) < 0 {
			all = append(all, rows[0])
			rows = rows[1:]
		}
		r := row{at: i.From, incident: i, mark: w.event, text: i.Gist()}
		if k := slices.IndexFunc(w.servers, func(id spec.ID) bool { return w.Story.Group.Label(id) == i.Server }); k >= 0 {
			r.server = w.servers[k]
		}
		all = append(all, r)
	}
	return append(all, rows...)
}

// Row is a row of a timeline, for a page that draws it in its own way.
type Row struct {
	At      story.Place
	Time    string // as the timeline shows it; empty if it is not known
	Mark    string // "1", "2", … for evidence; "▾" for a note of the test; "✗" for the violation
	Text    string
	Moment  *story.Moment // nil of a line of a violation, and of many elections together
	Finding *Finding      // the violation that the row belongs to; nil of any other row
	Breach  bool          // the row is that violation itself, and not one of its reasons
	Pos     Position
	Server  spec.ID

	Incident *story.Incident // the incident that begins here; nil of any other row
}

// Rows returns the rows of the timeline of a trace, and the servers that have a lane.
func Rows(r *Report, o TimelineOptions) (servers []spec.ID, rows []Row) {
	if r.Story == nil || len(r.Story.Incidents) == 0 && (r.Story.Group == nil || len(r.Story.Moments) == 0) {
		return nil, nil
	}
	w := newTimeline(io.Discard, r, o)
	for _, x := range w.chosen() {
		y := Row{At: x.at, Time: w.time(x), Mark: x.mark, Text: x.text, Moment: x.moment, Finding: x.finding, Breach: x.breach, Server: x.server, Incident: x.incident}
		if x.at.Known() {
			y.Pos = r.Place(x.at.Ref)
		}
		rows = append(rows, y)
	}
	return w.servers, rows
}

// fold replaces each storm by one row, and likewise three or more failed campaigns in a row.
func (w *timeline) fold(rows []row) (kept []row) {
	var moments []*story.Moment
	for _, r := range rows {
		moments = append(moments, r.moment)
	}
	storms := story.Storms(moments)
	for i := 0; i < len(rows); i++ {
		r := rows[i]
		if len(storms) > 0 && r.moment == storms[0].First {
			r = row{at: r.at, text: w.Story.Describe(storms[0])}
			i += slices.Index(moments[i:], storms[0].Last)
			storms = storms[1:]
		} else if n := failed(moments[i:]); n >= 3 {
			i += n - 1
			r = row{at: r.at, text: fmt.Sprintf("%d campaigns that nobody is seen to win", n)}
		}
		if until := w.time(rows[i]); r.moment == nil && until != "" {
			r.text += ", until " + until
		}
		kept = append(kept, r)
	}
	return kept
}

// failed counts the campaigns without a winner at the start of moments that are at most a minute apart.
func failed(moments []*story.Moment) int {
	for n, m := range moments {
		if m.Kind != story.Election || m.Won || n > 0 && m.Time-moments[n-1].Time > int64(time.Minute) {
			return n
		}
	}
	return len(moments)
}

// withBreach inserts a violation. The first one also gets its numbered evidence.
func (w *timeline) withBreach(rows []row, f *Finding, first bool) []row {
	var more []row
	for k, e := range f.Why {
		if !first {
			break
		}
		if f.Operations != nil {
			o := f.Operations[k]
			text := fmt.Sprintf("%s %s  (%s)", e.who(), e.What, w.Report.at(e.Pos))
			more = append(more, row{at: story.Place{Time: cmp.Or(o.End, o.Call)}, mark: fmt.Sprint((k + 1) % 10), finding: f, text: text})
			continue
		}
		id := w.Story.Group.Server([]byte(e.Server))
		text := w.Story.Name(id) + " " + e.What
		if e.Change != "" {
			text += " · " + e.Change
		}
		text = f.labelled(text)
		more = append(more, row{
			at: w.placed(e.Ref, id, f), mark: fmt.Sprint((k + 1) % 10), server: id, finding: f, unplaced: e.Ref != f.Ref,
			text: fmt.Sprintf("%s  (%s)", text, w.Report.at(e.Pos)),
		})
	}
	more = append(more, row{
		at: w.placed(f.Ref, f.Server, f), mark: w.breach, breach: true, finding: f, unplaced: first && len(f.Why) > 0,
		text: fmt.Sprintf("%s %s: %s", f.Rule.ID, f.Rule.Name, f.labelled(f.Message)),
	})
	at := 0 // the evidence keeps its order, since its times are only estimates
	for _, m := range more {
		for at < len(rows) && w.Story.Compare(rows[at].at, m.at) <= 0 {
			at++
		}
		rows = slices.Insert(rows, at, m)
		at++
	}
	return rows
}

// placed finds the place of a line that a finding names. Only the finding's own line has a known time. An
// earlier line gets the time of its server's last change, which is enough to sort it.
func (w *timeline) placed(ref spec.Ref, server spec.ID, f *Finding) story.Place {
	p := story.Place{Ref: ref}
	for _, o := range f.Operations {
		if o.Culprit {
			return story.Place{Time: o.End}
		}
	}
	if ref == f.Ref && f.Line != nil {
		var stamps ingest.Stamps
		stamp, _ := stamps.Read(f.Line)
		p.Time, p.Event = stamp.Time, f.Event
		return p
	}
	if int(server) < len(w.Story.Lanes) && w.Story.Lanes[server] != nil {
		for _, t := range w.Story.Lanes[server].Turns {
			if t.Ref <= ref {
				p.Time = t.Time
			}
		}
	}
	return p
}

// Bound is the value of --from or --to: a line, a time of day, or a time. The zero value means no limit.
type Bound struct {
	Line  uint64
	Clock time.Duration // since midnight; Daily says that it is one
	Daily bool
	Time  time.Time
}

// ReadBound reads "1200", "05:38:40.5" or "2026-12-01T05:38:40Z".
func ReadBound(text string) (b Bound, err error) {
	if text == "" {
		return b, nil
	}
	if b.Line, err = strconv.ParseUint(text, 10, 64); err == nil {
		return b, nil
	}
	for _, form := range []string{"15:04", "15:04:05"} {
		if t, err := time.Parse(form, text); err == nil {
			b.Daily, b.Clock = true, t.Sub(t.Truncate(24*time.Hour))
			return b, nil
		}
	}
	if b.Time, err = time.Parse(time.RFC3339, text); err != nil {
		return b, fmt.Errorf("cannot read %q; give a line number, a time of day such as 05:38:40, or a time such as 2026-12-01T05:38:40Z", text)
	}
	return b, nil
}

// compare says whether a place is before, at or after a bound; 0 if there is no bound.
func (b Bound) compare(r *Report, p story.Place) int {
	at := time.Unix(0, p.Time).UTC()
	switch {
	case b.Line > 0:
		return cmp.Compare(r.Place(p.Ref).Line, b.Line)
	case b.Daily:
		return cmp.Compare(at.Sub(at.Truncate(24*time.Hour)), b.Clock)
	case !b.Time.IsZero():
		return at.Compare(b.Time)
	}
	return 0
}

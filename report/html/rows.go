package html

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// The signs that a row has on its lanes. strip.js and list.js draw them.
const (
	won = iota + 1
	lost
	granted
	refused
	starts
	stops
	over
	snapshot
	acts
	begins // an incident
)

// fill copies the story into the page. It returns the lines that the page names, findings first.
func (p *page) fill(r *report.Report, lines *Pieces) (named []report.Position) {
	servers, rows := report.Rows(r, report.TimelineOptions{All: r.Story != nil && len(r.Story.Moments) <= maxRows})
	rows = shorten(slices.DeleteFunc(rows, func(row report.Row) bool { return row.Finding != nil && !hasPlace(row.Finding) }))
	p.Servers, p.Rows = []server{}, []row{}
	for _, row := range rows {
		if t := row.At.Time; t != 0 && (p.first == 0 || t < p.first) {
			p.first = t
		}
	}
	p.Start = p.first / 1e6
	for _, id := range servers {
		p.Servers = append(p.Servers, p.server(id))
	}
	p.addIncidents(r)
	place := make(map[spec.ID]int)
	for k, id := range servers {
		place[id] = k
	}
	for _, from := range rows {
		to := p.row(&from, servers, place)
		p.relate(&from, &to)
		if from.Incident != nil {
			for _, clue := range from.Incident.Evidence {
				named = append(named, r.Place(clue.Ref))
			}
		}
		to.Finding = slices.Index(r.Findings, from.Finding)
		if to.Source = -1; from.Pos.Line > 0 {
			if source, ok := lines.number[from.Pos.Source]; ok {
				to.Source, to.Line = source, from.Pos.Line
			}
			named = append(named, from.Pos)
		}
		if n := len(p.Rows); n > 0 && to.Order == 0 { // the event of a line of evidence is not known
			to.Order = p.Rows[n-1].Order
		}
		p.Rows = append(p.Rows, to)
	}
	for k, f := range r.Findings {
		named = slices.Insert(named, k, f.Pos)
		if len(servers) == 0 && !f.Open && !f.Rule.Quality() && f.Operations == nil && hasPlace(f) {
			p.addFinding(f, k, lines)
		}
	}
	return named
}

// hasPlace reports whether a finding has a place among the lines of the logs. One about databases or status output has none, and
// neither has one about a history without times of day.
func hasPlace(f *report.Finding) bool {
	return f.Ref != 0 && !slices.ContainsFunc(f.Operations, func(o report.Operation) bool { return o.Call == 0 })
}

// maxRows is how many moments the list shows. Beyond that it folds storms, and then the middle of the run.
const maxRows = 400

// shorten replaces the middle of a long list by one row. Findings stay, and so do accidents and other incidents, up to
// [maxRows] of each.
func shorten(rows []report.Row) []report.Row {
	if len(rows) <= maxRows {
		return rows
	}
	from, to := maxRows/4, len(rows)-maxRows*3/4
	kept := map[bool]int{} // incidents, by whether they are accidents
	findings := slices.DeleteFunc(slices.Clone(rows[from:to]), func(r report.Row) bool {
		if r.Incident == nil {
			return r.Finding == nil
		}
		accident := r.Incident.Kind.Accident()
		kept[accident]++
		return kept[accident] > maxRows
	})
	first := rows[from]
	gap := report.Row{At: first.At, Time: first.Time, Pos: first.Pos}
	gap.Text = fmt.Sprintf("%d lines are left out here; tracecheck timeline prints them all", to-from-len(findings))
	return slices.Concat(rows[:from], []report.Row{gap}, findings, rows[to:])
}

// addFinding shows a violation if there is no timeline, as with several groups.
func (p *page) addFinding(f *report.Finding, number int, lines *Pieces) {
	add := func(kind, mark, text string, at report.Position) {
		p.Rows = append(p.Rows, row{
			Incident: -1, Order: uint64(len(p.Rows)), Kind: kind, Mark: mark, Text: text, Finding: number, Source: lines.number[at.Source], Line: at.Line,
			On: [][2]int{}, Lanes: [][2]uint64{}, States: []*[6]string{}, Logs: []stretches{}, Commits: []uint64{}, Carry: stretches{},
		})
	}
	for k, e := range f.Why {
		add("why", fmt.Sprint(k+1), e.Server+" "+e.What, e.Pos)
	}
	add("violation", "", f.Message, f.Pos)
}

func (p *page) server(id spec.ID) server {
	s := server{ID: id, Name: p.story.Group.Label(id)}
	if int(id) < len(p.story.Lanes) && p.story.Lanes[id] != nil {
		last := p.first
		for _, t := range p.story.Lanes[id].Turns {
			if t.Time != 0 { // else it is that of the line before
				last = t.Time
			}
			s.Turns.add(p.micros(last), t.Event, t.Term, int64(t.Role))
		}
	}
	return s
}

// since is a time in ms since the first one of the story.
func (p *page) since(t int64) float64 { return float64(t-p.first) / 1e6 }

// micros is the same in µs. An unknown time counts as the first one.
func (p *page) micros(t int64) int64 { return (cmp.Or(t, p.first) - p.first) / 1e3 }

// row builds a row: the signs on its lanes, and the state of each server.
func (p *page) row(from *report.Row, servers []spec.ID, place map[spec.ID]int) row {
	to := row{Order: from.At.Event, Clock: from.Time, Mark: from.Mark, Text: from.Text, Kind: "many", On: [][2]int{}, Lanes: [][2]uint64{}, States: []*[6]string{}, Logs: []stretches{}, Commits: []uint64{}, Carry: stretches{}}
	if from.At.Time != 0 {
		t := p.since(from.At.Time)
		to.Time = &t
	}
	at := from.At
	if m := from.Moment; m != nil && m.Last.Known() {
		at = m.Last
	}
	for _, id := range servers {
		now := p.story.At(id, at)
		to.Lanes = append(to.Lanes, [2]uint64{uint64(now.Role), now.Term})
	}
	on := func(sign int, ids ...spec.ID) {
		for _, id := range ids {
			if k, ok := place[id]; ok {
				to.On = append(to.On, [2]int{k, sign})
			}
		}
	}
	switch m := from.Moment; {
	case m != nil:
		to.Kind = kinds[m.Kind]
		p.signs(m, on)
		p.addStates(&to, p.known(m.States, at), servers)
	case from.Finding != nil && !from.Breach:
		to.Kind = "why"
		on(acts, from.Server)
	case from.Finding != nil:
		to.Kind = "violation"
		p.addStates(&to, p.known(from.Finding.States, story.Place{}), servers)
		to.Carry = carried(from.Finding.Carry)
	}
	return to
}

var kinds = map[story.Kind]string{
	story.Election: "election", story.Leads: "election", story.Over: "over", story.Start: "start", story.Stop: "stop",
	story.Refused: "refused", story.Snapshot: "snapshot", story.Remark: "remark", story.Troubled: "trouble",
}

// signs puts a moment on the lanes.
func (p *page) signs(m *story.Moment, on func(sign int, ids ...spec.ID)) {
	with := append([]spec.ID{m.Server}, m.With...)
	switch m.Kind {
	case story.Election, story.Leads:
		if m.Won || m.Rival || m.Kind == story.Leads {
			on(won, m.Server)
		} else {
			on(lost, m.Server)
		}
		yes, no := p.story.Answers(m)
		on(granted, yes...)
		on(refused, no...)
	case story.Refused:
		on(lost, m.Server)
		on(refused, m.With...)
	case story.Start:
		on(starts, with...)
	case story.Stop:
		on(stops, with...)
	case story.Troubled:
		on(acts, m.Server)
	case story.Over:
		on(over, m.Server)
	case story.Snapshot:
		on(snapshot, m.Server)
	}
}

// maxStretches limits how many terms of a log a row shows. It keeps the latest.
const maxStretches = 24

// stretchesOf splits the log that ends with index@term by term, oldest first. It omits parts that are unknown or
// contradictory.
func stretchesOf(l *spec.Lineage, index, term uint64) stretches {
	log, t := stretches{}, spec.Tip{Index: index, Run: l.Find(term)}
	for range maxStretches {
		r := l.Run(t.Run)
		if t.Index == 0 || l.Varied(r.Term) {
			break
		}
		if l.Covers(t.Run, t.Index) {
			log = append(log, [3]uint64{r.Low, t.Index, r.Term})
		} else if t.Run != 0 && r.Low == 0 { // this entry is the only one of its term that is known
			log = append(log, [3]uint64{t.Index, t.Index, r.Term})
		}
		t = r.Parent // the empty log if it is not known
	}
	slices.Reverse(log)
	return log
}

// addStates adds the state and the log of each server after a line.
func (p *page) addStates(to *row, all []spec.State, servers []spec.ID) {
	to.States = p.states(all, servers)
	for _, id := range servers {
		log, commit := stretches{}, uint64(0)
		if int(id) < len(all) {
			s := &all[id]
			if s.Has&spec.HasLastIndex != 0 && s.Has&spec.HasLastTerm != 0 && p.story.Lineage != nil {
				log = stretchesOf(p.story.Lineage, s.LastIndex, s.LastTerm)
			}
			if s.Has&spec.HasCommit != 0 {
				commit = s.CommitIndex
			}
		}
		to.Logs, to.Commits = append(to.Logs, log), append(to.Commits, commit)
	}
}

// carried groups the entries of a message by term.
func carried(entries []spec.Entry) stretches {
	all := stretches{}
	for _, e := range entries {
		if n := len(all); n > 0 && all[n-1][2] == e.Term && all[n-1][1]+1 == e.Index {
			all[n-1][1] = e.Index
		} else if e.Term != 0 && e.Index != 0 {
			all = append(all, [3]uint64{e.Index, e.Index, e.Term})
		}
	}
	return all
}

package record

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
)

// Timeline is what the lines of one group say, in its final order.
type Timeline struct {
	Group   *spec.Group // nil if no line names one
	Word    string      // "term" or "epoch"
	Events  uint64      // how many actions were replayed
	Lanes   []*Lane     // by server ID; nil for one without lines
	Reigns  []*Reign    // the earliest first
	Moments []*Moment
	Lineage *spec.Lineage // nil unless [Watch.Detailed]

	Since      Place   // where it begins, if an endless watch has forgotten what came before
	Unnamed    spec.ID // the server whose name appears in no line; Nil if there is none
	TwoLeaders bool    // two servers lead one term

	Order
}

// Order says how the lines of a timeline are sorted.
type Order struct {
	Clocked   bool // by time, and not as they were replayed
	Backwards bool // the newest line of the file comes first
}

// Compare puts two places into that order.
func (o Order) Compare(a, b Place) int {
	if o.Clocked && a.Time != b.Time {
		return cmp.Compare(a.Time, b.Time)
	}
	return CompareLines(a.Ref, b.Ref, o.Backwards)
}

// Timelines returns one timeline for each group, and at least one. skewed says that the clocks of the servers disagree.
func (w *Watch) Timelines(skewed bool) []Timeline {
	all := []Timeline{w.timeline(skewed)}
	for _, other := range w.others {
		if other != nil {
			all = append(all, other.timeline(skewed))
		}
	}
	return all
}

// timeline returns that of the watch's own group.
func (w *Watch) timeline(skewed bool) Timeline {
	s := Timeline{Word: w.Word(), Events: w.events, Since: w.chapters.previous, TwoLeaders: w.twoLeaders}
	s.Backwards = w.Backwards
	s.Moments = slices.DeleteFunc(slices.Clone(w.moments), w.settled)
	if w.group == nil {
		return s
	}
	s.Group, s.Lanes = w.group, w.lanes
	s.Clocked = (w.Merged || w.Joined) && !skewed
	for id := range w.group.Servers() {
		if w.File != "" && w.group.Label(spec.ID(id+1)) == w.File {
			s.Unnamed = spec.ID(id + 1)
		}
	}
	s.Reigns = slices.SortedFunc(maps.Values(w.reigns), func(a, b *Reign) int { return cmp.Compare(a.Term, b.Term) })
	for k, m := range s.Moments {
		if m.Kind == Troubled && (m.Server == spec.Nil || m.Complaint.ofProcess) {
			s.Moments[k] = w.withServer(m)
		}
	}
	if w.Detailed && w.book != nil {
		s.Lineage = &w.book.Lineage
	}
	s.settle(w.elections)
	return s
}

// withServer gives a complaint that names no server the one whose log has it, if the group knows that server.
func (w *Watch) withServer(m *Moment) *Moment {
	named := *m // the original must go on showing that it came before the first step of its log
	switch log := m.Complaint.writer; {
	case w.isShared(): // that may have turned out only after this line
		named.Server = spec.Nil
	case m.Server != spec.Nil:
	case log != nil && log.Name != "":
		named.Server = w.group.Find(log.Name)
	default:
		named.Server = w.only()
	}
	return &named
}

// HasTwoLeaders is [Timeline.TwoLeaders] of the first group.
func (w *Watch) HasTwoLeaders() bool { return w.twoLeaders }

// Word returns what the protocol calls a term.
func (w *Watch) Word() string {
	if w.group != nil && (w.group.Protocol != nil || w.group.Epochs) {
		return "epoch"
	}
	return "term"
}

// settle puts the moments into their final order, and says of each election whether it was won.
func (s *Timeline) settle(elections map[ballot]*Moment) {
	moments := slices.Clone(s.Moments)
	for k, r := range s.Reigns {
		m := elections[ballot{r.Leader, r.Term}]
		if m == nil {
			m = &Moment{Kind: Leads, Server: r.Leader, Term: r.Term}
			moments = append(moments, m)
		}
		m.Reign, m.Won, m.Place = r, m.Kind == Election, r.Seen
		if r.Won.Known() {
			m.Won, m.Kind, m.Place = true, Election, r.Won
		}
		if k > 0 && m.Transfer && s.Reigns[k-1].Term+1 == r.Term {
			s.Reigns[k-1].End, s.Reigns[k-1].By = HandedOver, r.Leader
		}
		if s.over(r, s.Reigns[k+1:]) {
			moments = append(moments, &Moment{Kind: Over, Place: r.Until, Server: r.Leader, Term: r.Term, Reign: r, End: r.End, By: r.By})
		}
	}
	s.Clocked = s.Clocked && !slices.ContainsFunc(moments, func(m *Moment) bool { return m.Time == 0 })
	slices.SortStableFunc(moments, func(a, b *Moment) int { return s.Compare(a.Place, b.Place) })
	s.Moments = together(moments)
	for _, l := range s.Lanes {
		if l != nil {
			slices.SortStableFunc(l.Turns, func(a, b Turn) int { return s.Compare(a.Place, b.Place) })
		}
	}
}

// over reports whether the end of a reign needs its own moment. It does not if the next leader appears at
// about the same time.
func (s *Timeline) over(r *Reign, later []*Reign) bool {
	if r.noted {
		return false
	}
	switch r.End {
	case Stopped:
		return !slices.ContainsFunc(s.Moments, func(m *Moment) bool {
			return m.Kind == Stop && m.Server == r.Leader && s.Compare(m.Place, r.Until) >= 0
		})
	case SteppedDown, NoQuorum, Deposed, Resigned:
		return len(later) == 0 || s.Compare(Begun(later[0]), r.Until) > 0 &&
			(later[0].Term > r.Term+1 || Begun(later[0]).Time-r.Until.Time > int64(limit.Second))
	}
	return false
}

// together merges the starts or stops of several servers that come within a second.
func together(moments []*Moment) []*Moment {
	kept := moments[:0]
	for _, m := range moments {
		n := len(kept)
		for n > 0 && kept[n-1].Kind == Troubled { // a server that starts mostly cannot reach the others yet
			n--
		}
		if n > 0 && kept[n-1].joins(m) {
			last := kept[n-1]
			last.With, last.Last = append(last.With, m.Server), m.Place
			if last.Term != m.Term {
				last.Term = 0 // it is not the same for all
			}
			continue
		}
		kept = append(kept, m)
	}
	return kept
}

// joins reports whether another server does the same right after.
func (m *Moment) joins(o *Moment) bool {
	return (m.Kind == Start || m.Kind == Stop) && o.Kind == m.Kind && o.Again == m.Again &&
		o.Server != m.Server && !slices.Contains(m.With, o.Server) && o.Time-m.Time < int64(limit.Second)
}

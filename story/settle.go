package story

import "slices"

// settle puts the moments into their final order, and says of each election whether it was won.
func (s *Story) settle(elections map[ballot]*Moment) {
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
func (s *Story) over(r *Reign, later []*Reign) bool {
	if r.noted {
		return false
	}
	switch r.End {
	case Stopped:
		return !slices.ContainsFunc(s.Moments, func(m *Moment) bool {
			return m.Kind == Stop && m.Server == r.Leader && s.Compare(m.Place, r.Until) >= 0
		})
	case SteppedDown, NoQuorum, Deposed, Resigned:
		return len(later) == 0 || s.Compare(later[0].begun(), r.Until) > 0 &&
			(later[0].Term > r.Term+1 || later[0].begun().Time-r.Until.Time > int64(second))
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
		o.Server != m.Server && !slices.Contains(m.With, o.Server) && o.Time-m.Time < int64(second)
}

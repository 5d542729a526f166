package rows

import "slices"

// paths numbers the keys that some templates look at, such as event.term, so that an object is walked only once for all of them.
type paths struct {
	ids   map[string]int
	outer map[string]bool // the paths that lead to one of those
}

func (p *paths) add(path string) int {
	if p.ids == nil {
		p.ids, p.outer = make(map[string]int), make(map[string]bool)
	}
	if _, known := p.ids[path]; !known {
		p.ids[path] = len(p.ids)
	}
	for i := range path {
		if path[i] == '.' {
			p.outer[path[:i]] = true
		}
	}
	return p.ids[path]
}

// fits reports whether a line has the text and the keys of a template. If so, l.found has what is in its holes.
func (l *line) fits(t *template) bool {
	l.found = l.found[:0]
	if t.text == nil {
		return !slices.ContainsFunc(t.fields, func(f field) bool { return !l.hasField(f) })
	}
	first := len(l.texts) - 1
	if t.text.beginsWithStar() {
		first = l.starred
	}
	if l.fitsText(t.text, l.texts[first]) {
		return true
	}
	for i, v := range slices.Backward(l.texts) {
		if i != first && l.fitsText(t.text, v) {
			return true
		}
	}
	return false
}

// fitsText is [line.fitsValue] for a text that may begin with a time.
func (l *line) fitsText(p pattern, v value) bool {
	l.found = l.found[:0]
	if !l.fitsValue(p, v) {
		return false
	}
	isOfTime := func(time [2]int) bool { return time[0] <= l.found[0].at && l.found[0].at < time[1] }
	return len(l.found) == 0 || !slices.ContainsFunc(l.times, isOfTime)
}

// hasField is [line.fitsValue] for the value of a key. A hole that is the whole value takes any JSON.
func (l *line) hasField(f field) bool {
	v, found := l.last(f.id)
	hole := f.value.onlyHole()
	if !found || hole == nil {
		return found && l.fitsValue(f.value, v)
	}
	l.found = append(l.found, capture{part: hole, text: v.text, isJSON: v.isJSON, at: v.at})
	return true
}

func (l *line) fitsValue(p pattern, v value) bool {
	before := len(l.found)
	if !p.fit(v.text, &l.found) {
		l.found = l.found[:before]
		return false
	}
	for i := before; i < len(l.found); i++ {
		if l.found[i].at += v.at; v.at < 0 {
			l.found[i].at = -1
		}
	}
	return true
}

// matches reports whether a line fits a template, with one value for each hole.
func (t *Table) matches(l *line, of *template) bool {
	return l.fits(of) && (!of.repeatsHole || t.secondValue(l.found) == nil)
}

// secondValue returns the first capture whose hole has another value already, or nil. Only a command may be printed in several parts.
func (t *Table) secondValue(found []capture) *capture {
	var first values
	for i, c := range found {
		var v values
		v.take(t, c)
		h := c.hole
		isOtherChoice := h == role && v.role != first.role || h.kind() == aFlag && v.result != first.result
		differs := v.number[h] != first.number[h] || v.text[h] != first.text[h] || isOtherChoice
		if h != command && first.has(h) && v.has(h) && differs {
			return &found[i]
		}
		first.take(t, c)
	}
	return nil
}

// match returns the first row that matches a line, or nil. It appends the values for its holes to found: first the row's own, then
// those of with, and last those of every.
func (t *Table) match(l *line, found *[]capture) *row {
	at := slices.IndexFunc(t.rows, func(r *row) bool { return t.matches(l, &r.template) })
	if at < 0 {
		return nil
	}
	r := t.rows[at]
	*found = append(append(*found, l.found...), r.with...)
	for i := range t.every {
		if t.matches(l, &t.every[i]) {
			*found = append(*found, l.found...)
		}
	}
	return r
}

package tla

// What a log leaves open, when it is checked line by line: steps that write no line, and more states than are kept apart.

// takeSilentSteps adds the states that any number of steps without a line lead to.
func (c *Checker) takeSilentSteps(ref uint64) {
	var all stateSet
	for _, s := range c.states {
		all.add(s)
	}
	done := c.frame.bounded(c.patience()+100*len(c.states), func() {
		for tried := 0; tried < len(all.list); tried++ {
			if len(all.list) > c.width() {
				panic(tooMuch{})
			}
			for _, action := range c.options.Silent {
				for _, s := range c.successors(all.list[tried:tried+1], &Event{Ref: ref, Action: action}) {
					all.add(s)
				}
			}
		}
	})
	c.states = all.list
	if !done { // one state stands for those that were not reached
		some := all.list[:min(len(all.list), leastWidth):min(len(all.list), leastWidth)]
		for _, action := range c.options.Silent {
			c.states = []*state{c.lost(&Event{Action: action})}
		}
		c.states = append(some, c.states...)
		c.Joined++
	}
}

// Lines are the steps of a whole log, which can be read in any order.
type Lines struct {
	Count int

	// Event returns what a line says, in the states that the checker has now. It is valid until the next call, and
	// nil if the line cannot be searched.
	Event func(line int) *Event
}

// searched is the result of a search in depth through a whole log.
type searched struct {
	standing *Standing
	conforms bool

	// If the log is refused: the step at which, counted from 1, how it reads, and the states before it.
	step    int
	event   string
	reached []*state
}

// Explained reports whether one behaviour explains the whole log, although the states that were kept apart do not show
// it. The first call may read the log again, and search it in depth.
func (c *Checker) Explained() bool {
	if c.Lines == nil || c.Joined+c.GaveUp == 0 {
		return false
	}
	if c.searched == nil {
		c.searched = c.searchLines(c.Lines())
	}
	return c.searched.standing == c.Standing && c.searched.conforms
}

// useSearch puts the states that a search has found in the place of those that were joined, if it has refused this step.
func (c *Checker) useSearch(e *Event) {
	if s := c.searched; s != nil && s.standing == c.Standing && s.step == c.Steps && s.event == e.String() {
		c.states = s.reached
	}
}

func (c *Checker) searchLines(lines Lines) *searched {
	own := c.Standing
	c.Use(c.Begin())
	defer c.Use(own)

	// The check goes on whatever this finds, so it gets no more than twenty hard lines would, and a little for each line.
	d := &depthFirst{checker: c, lines: lines.Count, budget: 20*c.options.Work + 200*lines.Count, accepts: func(n *node) bool { return n.read == lines.Count }}
	if len(c.options.Silent) > 0 { // then the search is the usual way to a verdict
		d.budget = max(d.budget, searchWork(lines.Count))
	}
	for _, i := range c.invariants {
		if i.held || i.onSteps {
			d.invariants = append(d.invariants, i)
		}
	}
	d.expand = func(n *node) {
		from := []*state{n.state}
		for _, action := range c.options.Silent {
			for _, s := range c.successors(from, &Event{Action: action}) {
				d.add(n, s, n.read, nil)
			}
		}
		c.states = from
		e := lines.Event(n.read)
		if e == nil {
			d.cutShort = true
			return
		}
		for _, s := range c.after(from, e) {
			d.add(n, s, n.read+1, nil)
		}
	}
	d.first = c.states
	d.firstRead = func(*state) int { return 0 }
	d.run()

	result := &searched{standing: own, conforms: lines.Count > 0 && d.accepted != nil && d.accepted.rank() == sound}
	if best := d.best(); d.accepted == nil && !d.cutShort && d.doubted() == nil && best.state != nil {
		for _, n := range d.ends() {
			result.reached = append(result.reached, n.state)
		}
		c.states = result.reached[:1]
		if e := lines.Event(best.read); e != nil {
			result.step, result.event = best.read+1, e.String()
		}
	}
	return result
}

// after returns the states that a line leads to.
func (c *Checker) after(from []*state, e *Event) []*state {
	for _, first := range e.First {
		from = c.after(from, first)
	}
	if len(from) == 0 {
		return nil
	}
	c.states = from
	if from = c.matching(e); e.NoStep {
		return from
	}
	return c.successors(from, e)
}

package merge

import "time"

func (c *Merge) SkipQuiet() {
	c.skims = true
	for _, m := range c.members {
		m.skim()
	}
}

// signOfLife is how often a log of a cluster delivers a quiet line. It stays below minRest in package story, the
// shortest pause that counts.
const signOfLife = 450 * time.Millisecond

func (m *member) skim() {
	if m.stamps == nil {
		m.SkimEvery(0)
	} else {
		m.SkimEvery(signOfLife)
	}
}

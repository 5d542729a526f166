package unexplained

import (
	"cmp"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Tally counts the unexplained warnings and errors of one log. It must see every line, in order. A nil Tally counts nothing.
type Tally struct {
	// MaySample lets skimming skip most warnings of a log that is full of them. See [allowance].
	MaySample    bool
	keptWarnings uint64 // how many warnings its Keeper has picked

	isStopped bool `state:"-"`

	levels levels
	groups map[uint64]*group
	opened uint64 // how many groups there have been
	newest *group // the group that the last line has opened, which the next line may continue; otherwise nil

	lines   uint64
	started uint64 // the value of lines at the last start of the process; 0 if none was seen

	restarted bool // more than one start was seen

	floods floods
}

// group is the lines of one log with the same message.
type group struct {
	quoted
	level level
	count uint64

	ref   spec.Ref // of the first line
	stamp ingest.Stamp
	line  uint64 // how many lines of the log it had seen by then

	running uint64 // the same for its first line that was not written during a start; 0 if there is none

	novel bool // an earlier start in the log did not print it
}

const (
	// maxGroups bounds the memory of a tally. When it is reached, the less serious half is forgotten.
	maxGroups = 512

	// A process is taken to be starting from some lines before the one that says so, until some lines after it.
	preamble, startLines = 5, 60

	// Two lines that say so belong to one start, unless they are further apart than this.
	oneStart = 20
)

// Explained counts a line that is a step, an alarm or a trouble. starts says that it is the start of a process.
func (t *Tally) Explained(line []byte, starts bool) {
	if !t.counts() {
		return
	}
	t.lines++
	if t.newest != nil {
		t.finishNewest(line)
	}
	t.floods.interrupt()
	if starts {
		t.restarted = t.restarted || t.started > 0 && t.lines > t.started+oneStart
		t.started = t.lines
		for _, g := range t.groups {
			if g.running+preamble >= t.lines {
				g.running = 0
			}
		}
	}
}

// See counts any other line.
func (t *Tally) See(line []byte, ref spec.Ref) {
	if t.counts() {
		t.see(line, ref)
	}
}

// Stop makes a tally count nothing more. Its Keeper picks the same lines as before, since another reading may use them.
func (t *Tally) Stop() {
	if t != nil {
		t.isStopped = true
	}
}

func (t *Tally) counts() bool { return t != nil && !t.isStopped }

// see counts a line, and returns its level.
func (t *Tally) see(line []byte, ref spec.Ref) level {
	t.lines++
	if t.newest != nil {
		t.finishNewest(line)
	}
	level, end := t.levels.of(line)
	if level > calm {
		t.floods.interrupt()
		t.count(line, ref, level, messageOf(line, end))
	} else {
		t.floods.see(line, end, ref)
	}
	return level
}

// Skipped counts the lines that were skipped before a record, with a [Keeper].
func (t *Tally) Skipped(run ingest.Skimmed) {
	if !t.counts() || run.Skipped == 0 {
		return
	}
	before := t.lines
	if run.Kept != nil {
		for _, kept := range run.Kept.Lines {
			t.passTo(before + kept.Before)
			if t.see(kept.Text, kept.Ref) == warning {
				t.keptWarnings++
			}
		}
	}
	t.passTo(before + run.Skipped)
}

// passTo counts lines that continue no message and are no warning, up to a total.
func (t *Tally) passTo(lines uint64) {
	if lines > t.lines {
		t.floods.unseen += lines - t.lines
		t.lines, t.newest = lines, nil
	}
}

func (t *Tally) count(line []byte, ref spec.Ref, level level, m message) {
	key := m.key() + uint64(level)
	g := t.groups[key]
	if g == nil {
		t.makeRoom()
		g = &group{quoted: quote(m.String()), level: level, ref: ref, line: t.lines, novel: t.restarted}
		g.stamp, _ = new(ingest.Stamps).Read(line)
		t.groups[key], t.newest = g, g
		t.opened++
	}
	g.count++
	if starting := t.started > 0 && t.lines <= t.started+startLines; g.running == 0 && !starting {
		g.running = t.lines
	}
}

// finishNewest adds a line to the message before it, if it continues that.
func (t *Tally) finishNewest(line []byte) {
	g := t.newest
	t.newest = nil
	if level, _, _ := search(line); level != noLevel {
		return
	}
	if text := continued(g.text, line); text != g.text {
		ordinary := g.ordinary
		g.quoted = quote(text)
		g.ordinary = g.ordinary || ordinary // the text may have been clipped before those words
	}
}

// makeRoom forgets half of the groups if there are too many: the least serious, then the rarest, and then the latest, since
// a cause comes before its consequences.
func (t *Tally) makeRoom() {
	if t.groups == nil {
		t.groups = make(map[uint64]*group)
	}
	if len(t.groups) < maxGroups {
		return
	}
	keys := slices.SortedFunc(maps.Keys(t.groups), func(a, b uint64) int {
		x, y := t.groups[a], t.groups[b]
		return cmp.Or(cmp.Compare(x.weight(), y.weight()), cmp.Compare(x.count, y.count), cmp.Compare(y.line, x.line))
	})
	for _, key := range keys[:maxGroups/2] {
		delete(t.groups, key)
	}
}

func (g *group) weight() level {
	if g.ordinary {
		return calm
	}
	return g.level
}

// Opened returns how many different messages the log has had. It changes whenever there is a new one.
func (t *Tally) Opened() uint64 {
	if t == nil {
		return 0
	}
	return t.opened
}

// The first lines of a long log are taken for a start even if no line says so. A message that begins there and comes again and
// again is no part of it.
const longLog, fewStarts = 200, 8

// atStarts reports whether a group has only lines of starts.
func (t *Tally) atStarts(g *group) bool {
	if t.started == 0 {
		return t.lines > longLog && g.line <= startLines && g.count <= fewStarts
	}
	return g.running == 0
}

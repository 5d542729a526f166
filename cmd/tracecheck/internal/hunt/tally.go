package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// This file has what a hunt accumulates over its runs: the tally, which decides whether it has done enough to pass, and the lessons,
// which later runs use to choose their faults.

// tally counts what one run has brought about, or several.
type tally struct {
	runs          int           // on the virtual clock
	undecided     int           // those of them that have shown too little for a verdict
	played        time.Duration // on the clock of the servers
	leaders       int           // how many terms had one
	operations    int           // that have succeeded
	kills, losses int           // of servers, and of unsynced writes in a file
	configs       int           // how often a leader has begun to use other voters

	completed, givenUp counts // by scene. completed has all that fit the cluster
	situations         []replay.Situation
}

type counts map[string]int

func (c *counts) add(more counts) {
	if *c == nil {
		*c = counts{}
	}
	for name, n := range more {
		(*c)[name] += n
	}
}

func (c counts) sum() (sum int) {
	for _, n := range c {
		sum += n
	}
	return sum
}

func (t *tally) add(more tally) {
	t.runs += more.runs
	t.undecided += more.undecided
	t.played += more.played
	t.leaders += more.leaders
	t.operations += more.operations
	t.kills += more.kills
	t.losses += more.losses
	t.configs += more.configs
	t.completed.add(more.completed)
	t.givenUp.add(more.givenUp)
	t.situations = replay.AddSituations(t.situations, more.situations)
}

// Reach says what a hunt has brought about.
func (t tally) Reach() string {
	return prose.List([]string{prose.Plural(t.leaders, "leader"), prose.Plural(t.completed.sum(), "scene"), prose.Plural(t.operations, "successful operation")})
}

// What a hunt needs to pass.
const (
	minLeaders    = 3
	minOperations = 20
	minScenes     = 3
)

// tooLittle says what a hunt lacks to mean anything; it is empty if it lacks nothing.
func (t tally) tooLittle(faults Faults) string {
	completed, givenUp := t.completed.sum(), t.givenUp.sum()
	switch {
	case givenUp > max(completed, minScenes):
		return fmt.Sprintf("most scenes were given up, %d of %d; faults.txt says which message did not come", givenUp, givenUp+completed)
	case t.leaders < minLeaders, t.operations < minOperations, completed < minScenes && faults != Random && faults != Partitions:
		return fmt.Sprintf("the hunt reached too little: %s, where a pass needs %d, %d and %d; give it more time with --for",
			t.Reach(), minLeaders, minScenes, minOperations)
	case 2*t.undecided > t.runs:
		return fmt.Sprintf("%d of %s showed too little for a verdict", t.undecided, prose.Plural(t.runs, "run"))
	}
	return ""
}

// lessons are what runs have learnt about the program. Later runs begin with them.
type lessons struct {
	timeout    time.Duration // the election timeout; 0 until it is measured
	snapshots  bool          // one was sent
	vainBursts int           // how often a burst of writes has brought no snapshot

	verbs        []script.Verb // that init_ok lists
	printsConfig bool

	fileOperations counts // as package power names them
	unfollowed     string // see [power.Report]
	syncs          bool   // likewise
}

// with returns what two runs have learnt together. It shares no map with them.
func (l lessons) with(other lessons) lessons {
	if other.snapshots == l.snapshots {
		l.vainBursts = max(l.vainBursts, other.vainBursts)
	} else if other.snapshots {
		l.snapshots, l.vainBursts = true, other.vainBursts
	}
	l.unfollowed = cmp.Or(l.unfollowed, other.unfollowed)
	l.syncs = l.syncs || other.syncs
	l.fileOperations = maps.Clone(l.fileOperations)
	for operation, n := range other.fileOperations {
		if n > 1 && l.fileOperations[operation] <= 1 { // a random name occurs once
			l.fileOperations.add(counts{operation: n})
		}
	}
	return l
}

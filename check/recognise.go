package check

import (
	"fmt"
	"math"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/ingest"
)

// surest returns the adapter that is surest that the lines are its own, and how sure it is; nil
// if none knows them.
func surest(lines [][]byte) (best *adapters.Adapter, sure int) {
	ask := func(list []*adapters.Adapter) {
		for _, a := range list {
			if sure == 100 { // nobody can be surer
				return
			}
			if n := a.Sniff(lines); n > sure {
				best, sure = a, n
			}
		}
	}
	if ask(BuiltIn); sure < mapping.Sureness {
		ask(mapped())
	}
	return best, sure
}

// alarmed returns the adapter of the implementation that raises an alarm in the lines; nil if
// none does. A crash loop begins with a panic, and may hold no other line of the consensus.
func alarmed(lines [][]byte) *adapters.Adapter {
	for _, line := range lines {
		if alarm, ok := adapters.FindAlarm(line); ok {
			if a := Named(alarm.Adapter); a != nil {
				return a
			}
		}
	}
	return nil
}

const (
	// lookedThrough is how many bytes are searched for lines that an adapter knows.
	lookedThrough = 4 << 20
	// ratherSure is the score that an adapter needs on later lines. Any long log contains a weak match eventually.
	ratherSure = 60
)

// known returns the adapter that is rather sure of some lines; nil if none is.
func known(lines [][]byte) *adapters.Adapter {
	if a, sure := surest(lines); sure >= ratherSure {
		return a
	}
	return alarmed(lines)
}

// chooseLater searches beyond the first seen lines, because a program may print a lot before its first consensus
// line. On a pipe it waits for more. It returns nil if no adapter matches.
func chooseLater(src *ingest.Source, seen int) *Choice {
	for looked := seen; ; {
		lines := src.Head(math.MaxInt)
		for looked < len(lines) {
			end := min(seen+sniffed, len(lines))
			for _, from := range []int{seen, looked} { // the new lines alone may give a clearer match
				if a := known(lines[from:end]); a != nil {
					return &Choice{Adapter: a, How: fmt.Sprintf("detected from the lines after line %d; -a NAME chooses another", from)}
				}
			}
			if looked = end; end == seen+sniffed {
				seen = end
			}
		}
		if !src.More(lookedThrough) {
			return nil
		}
	}
}

package check

import (
	"fmt"
	"math"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/ingest"
)

// bestMatch returns the adapter with the highest Sniff score, and that score. It returns nil if all score 0.
func bestMatch(lines [][]byte) (best *adapters.Adapter, sure int) {
	ask := func(list []*adapters.Adapter) {
		for _, a := range list {
			if sure == 100 { // the highest score
				return
			}
			if n := a.Sniff(lines); n > sure {
				best, sure = a, n
			}
		}
	}
	// Loading the mappings is slow, so skip them if they cannot win.
	if ask(BuiltIn); sure < mapping.Score {
		ask(mapped())
	}
	return best, sure
}

// matchByAlarm returns the adapter whose alarm appears in the lines, or nil. The log of a crash loop may contain nothing
// else to recognise.
func matchByAlarm(lines [][]byte) *adapters.Adapter {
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
	// maxSearchBytes is how many bytes are searched for lines that an adapter knows.
	maxSearchBytes = 4 << 20
	// goodScore is the score that an adapter needs on later lines. Any long log contains a weak match eventually.
	goodScore = 60
)

// goodMatch returns an adapter that matches the lines well, or nil.
func goodMatch(lines [][]byte) *adapters.Adapter {
	if a, sure := bestMatch(lines); sure >= goodScore {
		return a
	}
	return matchByAlarm(lines)
}

// chooseLater searches beyond the first seen lines, because a program may print a lot before its first consensus
// line. On a pipe it waits for more. It returns nil if no adapter matches.
func chooseLater(src *ingest.Source, seen int) *Choice {
	for looked := seen; ; {
		lines := src.Head(math.MaxInt)
		for looked < len(lines) {
			end := min(seen+sniffLines, len(lines))
			for _, from := range []int{seen, looked} { // the new lines alone may give a clearer match
				if a := goodMatch(lines[from:end]); a != nil {
					return &Choice{Adapter: a, How: fmt.Sprintf("detected from the lines after line %d; -a NAME chooses another", from)}
				}
			}
			if looked = end; end == seen+sniffLines {
				seen = end
			}
		}
		if !src.More(maxSearchBytes) {
			return nil
		}
	}
}

package plain

import (
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// These bound the memory of a cache: its entries, and the bytes of each text.
const mostCached, longestCached = 1 << 12, 400

// cached returns a function that remembers the recent answers of a slow one. Several goroutines may call it.
func cached[V any](slow func(string) V) func(string) V {
	var mutex sync.Mutex
	answers := make(map[string]V)
	return func(text string) V {
		if len(text) > longestCached {
			return slow(text)
		}
		mutex.Lock()
		defer mutex.Unlock()
		answer, known := answers[text]
		if known {
			return answer
		}
		if len(answers) == mostCached {
			clear(answers)
		}
		answer = slow(text)
		answers[strings.Clone(text)] = answer
		return answer
	}
}

// cachedMatch returns the test for a pattern, for texts that come again and again, such as the names of keys.
func cachedMatch(pattern string) func(string) bool {
	compiled := lazy.MustCompile(pattern)
	return cached(func(text string) bool { return compiled().MatchString(text) })
}

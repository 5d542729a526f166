package decode

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/ingest"
)

// bestMatch returns the adapter with the highest Sniff score, and that score. It returns nil if all score 0.
func bestMatch(lines [][]byte) (best *adapters.Adapter, sure int) {
	const certain = 100
	for _, a := range *BuiltIn {
		if score := a.Sniff(lines); score > sure {
			best, sure = a, score
		}
		if sure == certain {
			break
		}
	}
	if sure < mapping.Score {
		if a := mapping.Detect(lines); a != nil {
			return a, mapping.Score
		}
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
			} else if alarm.System != "" {
				return AnyLog
			}
		}
	}
	return nil
}

const (
	// MaxSearchBytes is how many bytes are searched for lines that an adapter knows, without consuming them.
	MaxSearchBytes = 4 << 20
	// goodScore is the score that an adapter needs on later lines. Any long log contains a weak match eventually.
	goodScore = 60
)

// GoodMatch returns an adapter that matches the lines well, or nil. Asking all adapters is slow, so they see only the
// lines that may be about a cluster.
func GoodMatch(lines [][]byte) *adapters.Adapter {
	var some [][]byte
	for _, line := range lines {
		if topical(line) {
			some = append(some, line)
		}
	}
	if len(some) == 0 {
		return matchByAlarm(lines)
	}
	if a, sure := bestMatch(some); sure >= goodScore {
		return a
	}
	return matchByAlarm(lines)
}

// topics are words of which any log of a consensus system has some, by their first two letters without case.
var topics = func() (byStart [32][32][][]byte) {
	words := "raft leader follower candidate election elected vote term epoch quorum primary tracecheck " + strings.Join(adapters.Topics(), " ")
	for word := range bytes.FieldsSeq([]byte(words)) {
		byStart[word[0]%32][word[1]%32] = append(byStart[word[0]%32][word[1]%32], word)
	}
	return byStart
}()

func topical(line []byte) bool {
	for i := 1; i < len(line); i++ {
		for _, word := range topics[line[i-1]%32][line[i]%32] {
			if rest := line[i-1:]; len(rest) >= len(word) && bytes.EqualFold(rest[:len(word)], word) {
				return true
			}
		}
	}
	return false
}

func detectedAfter(line int, a *adapters.Adapter) *Choice {
	return &Choice{Adapter: a, How: fmt.Sprintf("detected from the lines after line %d; -a NAME chooses another", line)}
}

// Recognise returns the adapter of a log, or nil. It searches the whole log if it must, and then consumes lines: after
// is what comes before the first ones that the adapter knows. A given adapter reads any log, so its search is short.
func Recognise(src *ingest.Source, given *Choice) (a *Choice, after Passed) {
	head := src.Head(SniffLines)
	a, err := Choose(head, given)
	switch {
	case err != nil:
		var match *adapters.Adapter
		after = search(src, math.MaxInt, func(lines [][]byte) bool {
			match = GoodMatch(lines)
			return match != nil
		})
		if match != nil {
			a = detectedAfter(after.Lines, match)
		}
	case given != nil && Ordinary(given) && given.Sniff(head) == 0:
		after = search(src, MaxSearchBytes, func(lines [][]byte) bool { return given.Sniff(lines) > 0 })
	}
	return a, after
}

// Passed is the lines that a search has gone past.
type Passed struct {
	Lines   int
	TooLong uint64 // the number of the first that could not be searched for its length; 0 if there is none
}

// search reads a few lines at a time, until they match or most bytes are read. It returns what came before.
func search(src *ingest.Source, most int, matches func(lines [][]byte) bool) (seen Passed) {
	var rec ingest.Record
	var text []byte
	var lines [][]byte
	for ; most > 0; most -= len(text) {
		text, lines = text[:0], lines[:0]
		for len(lines) < SniffLines && len(text) < MaxSearchBytes && src.Next(&rec) {
			if rec.Flaws&ingest.TooLong != 0 && seen.TooLong == 0 {
				_, seen.TooLong = ingest.SplitRef(rec.Ref)
			}
			text = append(text, rec.Data...)
			lines = append(lines, text[len(text)-len(rec.Data):])
		}
		if len(lines) == 0 || matches(lines) {
			break
		}
		seen.Lines += len(lines)
	}
	return seen
}

// chooseLater searches beyond the first seen lines, because a program may print a lot before its first consensus
// line. On a pipe it waits for more. It returns nil if no adapter matches.
func chooseLater(src *ingest.Source, seen int) *Choice {
	for looked := seen; ; {
		lines := src.Head(math.MaxInt)
		for looked < len(lines) {
			end := min(seen+SniffLines, len(lines))
			for _, from := range slices.Compact([]int{seen, looked}) { // the new lines alone may give a clearer match
				if a := GoodMatch(lines[from:end]); a != nil {
					return detectedAfter(from, a)
				}
			}
			if looked = end; end == seen+SniffLines {
				seen = end
			}
		}
		if !src.More(MaxSearchBytes) {
			return nil
		}
	}
}

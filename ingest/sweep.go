package ingest

import (
	"bytes"

	"github.com/tracecheck/tracecheck/ingest/internal/wrap"
)

// sweeper finds the quiet lines of a text by searching its buffer as a whole, with their prefixes on.
type sweeper struct {
	words  Words
	suited Words // to the lines before suitAt
	suitAt int64 // see [Source.Passed]

	quietUntil int64 // the lines that end before this place in the text are quiet; see [Source.Passed]
}

const (
	// Suiting the search to a log takes a millisecond or two, so a short log goes without. It is repeated, because the lines change.
	firstSuit = 2 << 20
	suitEvery = 64 << 20

	// searchedAtOnce is the most bytes of one search. A line that is longer is read by itself.
	searchedAtOnce = 16 << 10
)

func newSweeper(words Words) sweeper { return sweeper{words: words, suited: words, suitAt: firstSuit} }

// suit prepares the search for the lines in the buffer, if that is due.
func (w *sweeper) suit(s *Source) {
	if s.Passed() >= w.suitAt {
		w.suited = w.words.Suited(s.buf[:s.end])
		w.suitAt = s.Passed() + suitEvery
	}
}

// quietAhead returns a part of what is read and not delivered, in which all whole lines are quiet.
func (w *sweeper) quietAhead(s *Source) []byte {
	if s.buf == nil || s.rest != nil {
		return nil
	}
	text := s.buf[s.start:min(s.end, s.start+searchedAtOnce)]
	if w.quietUntil <= s.Passed() {
		w.quietUntil = s.Passed() + int64(w.suited.Quiet(text))
	}
	return text[:w.quietUntil-s.Passed()]
}

// firstPlain returns the first line of a text, the time of its wrapper, and how many bytes it takes with its prefix and its
// end. That is 0 if the line needs more than to be cut out. stack is nil if the lines are not wrapped.
func firstPlain(text []byte, stack *wrap.Stack) (line, time []byte, length int) {
	end := bytes.IndexByte(text, '\n')
	if end <= 0 {
		return nil, nil, 0
	}
	line = text[:end]
	if line[end-1] == '\r' {
		line = line[:end-1]
	}
	if stack != nil {
		var ok bool
		if line, time, ok = stack.Cut(line); !ok {
			return nil, nil, 0
		}
	}
	usual := printable(line) && beginsAsUsual(line) // a shortcut for nearly all lines
	if usual || tidy(line) && !blank(line) && !mayMarkGap(line) {
		return line, time, end + 1
	}
	return nil, nil, 0
}

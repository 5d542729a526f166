package roster

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// boundarySearch finds the records where one log of a file ends and the next begins. Usually time goes back there. It does not
// if the next server is in a later time zone. So a boundary is also where one server's lines end for good. In a file that has
// a boundary, the prompt of a shell is one too.
type boundarySearch struct {
	stamps  ingest.Stamps
	seen    int           // how many records
	latest  int64         // the time of the last line that had one
	above   []undatedLine // the lines without a time since then
	first   boundary
	back    []boundary // where time goes back
	prompts []boundary

	survey  *survey // nil if the servers do not matter, or if their lines are mixed
	steps   int     // of the survey
	writers []string
	pause   int64 // the longest one since the last step; it ends at the record resumes
	resumes int
	turns   []boundary // after the longest pause between the steps of one server and those of the next
}

// boundary is where a log begins in a file.
type boundary struct {
	record int    // counted from 0
	name   string // of its server, if a heading has that; see [byHeadings]

	above []undatedLine // the lines without a time before its first line with one
}

// undatedLine is a line that may be a heading.
type undatedLine struct {
	record int
	text   string
}

const (
	longestUndated = 160
	mostUndated    = 64 // above one log; a banner may follow its heading
)

// prompt matches "$ cat n1.log", "ops@n1:~$ cat app.log" and "[root@n1 ~]# cat app.log".
var prompt = lazy.MustCompile(`^(?:\$|\[?[\w.-]+@[\w.-]+[^$#%]*[$#%]) \S`)

// newBoundarySearch begins the search in a file with these first lines. byWriters says to decode the lines, which is slow.
func newBoundarySearch(adapter *decode.Choice, head [][]byte, byWriters bool) *boundarySearch {
	s := &boundarySearch{}
	if byWriters {
		survey := newSurvey(adapter, "", head)
		s.survey = &survey
	}
	return s
}

// see takes the next record.
func (s *boundarySearch) see(rec *ingest.Record) {
	if rec.Flaws&(ingest.Lost|ingest.TooLong) != 0 { // [ingest.SplitBy] gives it to all logs
		return
	}
	if stamp, ok := s.stamps.Logged(rec); ok {
		s.seeTime(stamp.Time)
	} else if n := len(rec.Data); n > 0 && n <= longestUndated && rec.Data[0] != '\t' {
		s.above = append(s.above[max(0, len(s.above)-mostUndated+1):], undatedLine{s.seen, string(rec.Data)})
	}
	if s.survey != nil {
		s.seeWriter(rec)
	}
	s.seen++
}

func (s *boundarySearch) seeTime(time int64) {
	here := boundary{record: s.seen, above: s.above}
	prompted := false
	for i, line := range slices.Backward(s.above) {
		if prompted = strings.ContainsAny(line.text, "$@") && prompt().MatchString(line.text); prompted {
			here = boundary{record: line.record, above: s.above[i:]}
			break
		}
	}
	switch pause := time - s.latest; {
	case s.latest == 0:
		s.first.above = here.above
	case pause < -decode.SetBack:
		s.back = append(s.back, here)
		s.writers = nil // this boundary is found already
	case prompted:
		s.prompts = append(s.prompts, here)
		s.writers = nil
	case pause >= s.pause:
		s.pause, s.resumes = pause, s.seen
	}
	s.latest, s.above = time, nil
}

func (s *boundarySearch) seeWriter(rec *ingest.Record) {
	s.survey.see(rec)
	if s.survey.steps == s.steps {
		return
	}
	writer := s.survey.writer
	switch i := slices.Index(s.writers, writer); {
	case i < 0:
		if len(s.writers) > 0 && s.pause > decode.SetBack {
			s.turns = append(s.turns, boundary{record: s.resumes})
		}
		s.writers = append(s.writers, writer)
	case i < len(s.writers)-1:
		s.survey, s.turns = nil, nil
		return
	}
	s.steps, s.pause = s.survey.steps, 0
}

// starts returns where each log begins, or nil if the file is one log. byWriters adds those where only the server changes.
func (s *boundarySearch) starts(byWriters bool) []boundary {
	all := s.back
	if byWriters {
		all = slices.Concat(all, s.turns)
	}
	if len(all) == 0 {
		return nil
	}
	all = slices.Concat([]boundary{s.first}, all, s.prompts)
	slices.SortStableFunc(all, func(a, b boundary) int { return a.record - b.record })
	return slices.CompactFunc(all, func(a, b boundary) bool { return a.record == b.record })
}

// count returns how many boundaries there are so far.
func (s *boundarySearch) count() int { return len(s.back) + len(s.prompts) }

// byHeadings names the logs of a file by their headings, and moves each boundary up to its heading. That is the first line
// above a log with a word that some log knows as a server: "{code:title=n1.log}", "ok: [n1] => {", "Logs of 10.0.0.1".
func byHeadings(starts []boundary, logs []*Log) []boundary {
	isServer := func(word string) bool {
		return !plainNumber.MatchString(word) && slices.ContainsFunc(logs, func(l *Log) bool { return l.known[word] })
	}
	starts = slices.Clone(starts)
	for i := range starts {
		for _, line := range starts[i].above {
			words := logname.Phrases(strings.Map(blankUnlessInName, line.text))
			if k := slices.IndexFunc(words, isServer); k >= 0 {
				starts[i].name, starts[i].record = words[k], min(starts[i].record, line.record)
				break
			}
		}
	}
	return starts
}

func blankUnlessInName(c rune) rune {
	if c == '.' || c < utf8.RuneSelf && wordByte(byte(c)) {
		return c
	}
	return ' '
}

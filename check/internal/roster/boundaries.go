package roster

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
)

// Boundaries finds the records where one log of a file ends and the next begins. Usually time goes back there. It does not
// if the next server is in a later time zone. That hides faults where only their times put the lines of several
// servers in order, so there a boundary is also where one server's lines end for good.
type Boundaries struct {
	stamps ingest.Stamps
	seen   int   // how many records
	latest int64 // the time of the last line that had one
	back   []int // the records whose time goes back

	survey  *survey // nil if the servers do not matter, or if their lines are mixed
	steps   int     // of the survey
	writers []string
	pause   int64 // the longest one since the last step; it ends at the record resumes
	resumes int
	turns   []int // the records after the longest pause between the steps of one server and those of the next
}

// NewBoundaries begins the search in a file with these first lines.
func NewBoundaries(adapter *decode.Choice, head [][]byte) *Boundaries {
	s := &Boundaries{}
	if decode.MergedByTime(adapter) {
		survey := newSurvey(adapter, head)
		s.survey = &survey
	}
	return s
}

// See takes the next record.
func (s *Boundaries) See(rec *ingest.Record) {
	if rec.Flaws&(ingest.Lost|ingest.TooLong) != 0 { // [ingest.SplitBy] gives it to all logs
		return
	}
	if stamp, ok := s.stamps.Read(rec.Data); ok {
		switch pause := stamp.Time - s.latest; {
		case s.latest == 0:
		case pause < -decode.SetBack:
			s.back = append(s.back, s.seen)
			s.writers = nil // this boundary is found already
		case pause >= s.pause:
			s.pause, s.resumes = pause, s.seen
		}
		s.latest = stamp.Time
	}
	if s.survey != nil {
		s.seeWriter(rec)
	}
	s.seen++
}

func (s *Boundaries) seeWriter(rec *ingest.Record) {
	s.survey.see(rec)
	if s.survey.steps == s.steps {
		return
	}
	writer := s.survey.writer
	switch i := slices.Index(s.writers, writer); {
	case i < 0:
		if len(s.writers) > 0 && s.pause > decode.SetBack {
			s.turns = append(s.turns, s.resumes)
		}
		s.writers = append(s.writers, writer)
	case i < len(s.writers)-1:
		s.survey, s.turns = nil, nil
		return
	}
	s.steps, s.pause = s.survey.steps, 0
}

// Starts returns the first record of each log but the first.
func (s *Boundaries) Starts() []int {
	return slices.Sorted(slices.Values(slices.Concat(s.back, s.turns)))
}

// Count returns how often time has gone back so far.
func (s *Boundaries) Count() int { return len(s.back) }

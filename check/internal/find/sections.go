package find

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// maxSections is the most logs that are looked for in a file without prefixes. With more, it is read as one log whose
// time goes back.
const maxSections = 1000

// sections takes apart what `cat n1.log n2.log` has joined. A clock that is set back looks the same, so each section
// must name a server of its own, and all must be one cluster. Otherwise it returns none. src is the unread file.
func (o *Options) sections(f File, src *ingest.Source) []*ingest.Part {
	if o.Separate || len(o.Servers) > 0 || !decode.Ordinary(f.adapter) {
		return nil
	}
	head := src.Head(decode.SniffLines)
	sample, all := newSeams(f.adapter, head), newSeams(f.adapter, head)
	for i, line := range src.Sample() {
		sample.see(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))})
	}
	if len(sample.starts()) == 0 && !src.Backwards() {
		return nil
	}
	var rec ingest.Record
	for len(all.back) < maxSections && src.Next(&rec) {
		all.see(&rec)
	}
	starts := all.starts()
	if len(starts) == 0 || len(starts) >= maxSections {
		return nil
	}
	parts := cutAt(f.File, starts)
	var logs []*roster.Log
	for _, p := range parts {
		logs = append(logs, roster.NewLog(p.Name, []*roster.FileSurvey{roster.SurveyFile(f.File, p, p.Name, f.adapter)}))
	}
	nameless := func(l *roster.Log) bool { return l.Server == l.Name && len(l.Survey.Own()) == 0 }
	if slices.ContainsFunc(logs, nameless) {
		return nil
	}
	if found, _ := roster.Clusters(logs, false); len(found) != 1 || len(found[0]) != len(parts) {
		return nil
	}
	return parts
}

// cutAt divides a file before some of its records, which are counted from 0. It returns nil if that fails.
func cutAt(in ingest.File, starts []int) []*ingest.Part {
	src, err := decode.OpenPart(in, nil, 0)
	if err != nil {
		return nil
	}
	defer src.Close()
	name, seen := "from line 1", 0
	parts, _ := ingest.SplitBy(src, func(rec *ingest.Record) string {
		if len(starts) > 0 && seen == starts[0] {
			_, line := ingest.SplitRef(rec.Ref)
			name, starts = fmt.Sprintf("from line %d", line), starts[1:]
		}
		seen++
		return name
	})
	return parts
}

// seams finds the records where one log of a file ends and the next begins. Usually time goes back there. It does not
// if the next server is in a later time zone. That hides faults where only their times put the lines of several
// servers in order, so there a seam is also where one server's lines end for good.
type seams struct {
	stamps ingest.Stamps
	seen   int   // how many records
	latest int64 // the time of the last line that had one
	back   []int // the records whose time goes back

	survey  *roster.Survey // nil if the servers do not matter, or if their lines are mixed
	steps   int            // of the survey
	writers []string
	pause   int64 // the longest one since the last step; it ends at the record resumes
	resumes int
	turns   []int // the records after the longest pause between the steps of one server and those of the next
}

func newSeams(adapter *decode.Choice, head [][]byte) *seams {
	s := &seams{}
	if decode.MergedByTime(adapter) {
		survey := roster.NewSurvey(adapter, roster.Unnamed, head)
		s.survey = &survey
	}
	return s
}

func (s *seams) see(rec *ingest.Record) {
	if rec.Flaws&(ingest.Lost|ingest.TooLong) != 0 { // [ingest.SplitBy] gives it to all logs
		return
	}
	if stamp, ok := s.stamps.Read(rec.Data); ok {
		switch pause := stamp.Time - s.latest; {
		case s.latest == 0:
		case pause < -decode.SetBack:
			s.back = append(s.back, s.seen)
			s.writers = nil // this seam is found already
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

func (s *seams) seeWriter(rec *ingest.Record) {
	s.survey.See(rec)
	if s.survey.Steps == s.steps {
		return
	}
	writer := s.survey.Writer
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
	s.steps, s.pause = s.survey.Steps, 0
}

// starts returns the first record of each log but the first.
func (s *seams) starts() []int {
	return slices.Sorted(slices.Values(slices.Concat(s.back, s.turns)))
}

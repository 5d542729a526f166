package decode

import (
	"time"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Input is where the lines of a trace come from: one stream, the logs of the servers of
// a cluster, or the records of one key of a topic.
type Input interface {
	// Next reads and classifies the next line, and fills a if it is [adapters.Checked]. It returns false at the end.
	Next(rec *ingest.Record, a *spec.Action) (out adapters.Outcome, ok bool)

	// Place says where a line is.
	Place(ref spec.Ref) report.Position

	// Span finds a field in a line, as [adapters.Decoder] does.
	Span(ref spec.Ref, line []byte, f spec.Field) (start, end int)

	// Flaws returns problems of the input as a whole, such as clock skew. Call it at the end.
	Flaws() []spec.Breach

	// Err returns the read error that ended the input early, or nil.
	Err() error

	// Size is how many bytes there are to read, or -1 if that is not known. Offset is how
	// many were read.
	Size() int64
	Offset() int64

	Close() error
}

// Stream is the [Input] of a single file, standard input, or a topic partition.
type Stream struct {
	*ingest.Source
	Decoder
}

func (s *Stream) Next(rec *ingest.Record, a *spec.Action) (out adapters.Outcome, ok bool) {
	if !s.Source.Next(rec) {
		return out, false
	}
	return s.Decode(rec, a), true
}

func (s *Stream) Place(ref spec.Ref) report.Position {
	if s.Offsets() {
		name, offset := s.Source.Place(ref)
		if s.IsLine(ref) {
			return report.Position{Source: name, Line: offset}
		}
		return report.Position{Source: name, Line: offset, Unit: "offset"}
	}
	_, line := ingest.SplitRef(ref)
	return report.Position{Source: s.Name(), Line: line}
}

func (s *Stream) Span(_ spec.Ref, line []byte, f spec.Field) (start, end int) {
	return s.Inner.Span(line, f)
}

func (s *Stream) Flaws() []spec.Breach { return s.flaws() }

func (s *Stream) SkipQuiet() { s.Skim(s.Skimming(TimeOfLife)) }

// SignOfLife is how often a log of a cluster delivers a quiet line. It stays below the shortest pause that counts in the story.
const SignOfLife = 450 * time.Millisecond

// TimeOfLife asks for only the times of those lines. That is enough for a log that need not take turns with others.
const TimeOfLife = -SignOfLife

// Skimming says which lines the decoder does not need. For every, see [ingest.Skim].
func (l *Decoder) Skimming(every time.Duration) ingest.Skim {
	if l.objects != nil {
		return ingest.Skim{Words: l.objects.QuietLines(), Every: every}
	}
	if l.skimmed == nil {
		return ingest.Skim{}
	}
	words := l.skimmed.Words()
	how := ingest.Skim{Words: words, Following: words.Following, Every: every}
	if l.warnings != nil {
		how.Keeper = l.warnings.Keeper()
	}
	return how
}

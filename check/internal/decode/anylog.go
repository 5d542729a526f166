package decode

import (
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// AnyLog reads a log of which nothing is known. It decodes no step, so all that is learned comes from the messages of the
// known systems, and from the levels of the lines.
var AnyLog = &adapters.Adapter{
	Name: "any log", Printed: true,
	Sniff: func([][]byte) int { return 0 },
	New:   func(*spec.Groups) adapters.Decoder { return &anyLine{} },
}

type anyLine struct{}

func (*anyLine) Decode(*ingest.Record, *spec.Action) adapters.Outcome {
	return adapters.Outcome{Verdict: adapters.Ignored, Why: "not a Raft line"}
}

func (*anyLine) Span([]byte, spec.Field) (start, end int) { return 0, 0 }

func (*anyLine) Words() *adapters.Words { return sharedWords() }

var sharedWords = sync.OnceValue(func() *adapters.Words { return adapters.NewWords(adapters.Vocabulary{}) })

package decode

import (
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Recogniser tells package ingest which field of an export holds a log: the one that the user has named, or else the one that an
// adapter reads. Finished files, pipes, followed files and topics all use it.
type Recogniser struct {
	Given  *Choice // nil to detect the adapter
	Fields ingest.Fields

	IsAlone bool // no other input has lines of the same trace, so this one may wait for its first election
}

// Advise makes a stream ask the recogniser. Call it before anything is read.
func (j Recogniser) Advise(src *ingest.Source) { src.Expect(j.Fields, j.judge()) }

// judge returns nil for a specification. It understands no line, so a stream would wait in vain.
func (j Recogniser) judge() ingest.Judge {
	if j.Given != nil && j.Given.Against != "" {
		return nil
	}
	return j
}

// Understood implements [ingest.Judge]. A line counts if it is a step, a note or an alarm, and one more if an adapter
// recognises the lines at all.
func (j Recogniser) Understood(lines [][]byte) int {
	adapter := j.Given
	if adapter == nil {
		adapter = new(Detector).See(lines)
	}
	if adapter == nil || adapter.Against != "" {
		return 0
	}
	n := min(1, adapter.Sniff(lines))
	d := New(adapter, &spec.Groups{}, "", "log", lines)
	d.Unreported()
	counts := isStepOrNote
	if adapter.OwnLog { // any text may show trouble, such as a stack trace beside the message
		counts = mayBeStep
	}
	var a spec.Action
	for i, line := range lines {
		if counts(d.Decode(&ingest.Record{Data: line, Ref: ingest.MakeRef(0, uint64(i+1))}, &a), &a) {
			n++
		}
	}
	return n
}

// Chosen implements [ingest.Judge].
func (j Recogniser) Chosen() bool { return j.Given != nil }

// NamesServers reports whether the user has said where each line names its server.
func (j Recogniser) NamesServers() bool {
	if j.Given == nil || !j.Given.OwnLog {
		return false
	}
	d, is := j.Given.New(&spec.Groups{}).(interface{ NamesServers() bool })
	return is && d.NamesServers()
}

// Skimming says how a log of a cluster is skimmed that has this beginning. A wrong answer only costs time.
func (j Recogniser) Skimming(beginning *ingest.Source) ingest.Skim {
	adapter, err := ChooseFor(beginning, j.Given)
	if err != nil || adapter.Against != "" {
		return ingest.Skim{}
	}
	d := New(adapter, &spec.Groups{}, "", "", nil)
	return d.Skimming(SignOfLife)
}

package decode

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/ingest"
)

// A finished file shows all its first lines at once. Pipes, followed files, topics and the keys of a consumer group keep theirs
// until they show how they are wrapped and which adapter reads them. No pause decides that.

// So many lines or bytes decide in any case. A file is not asked for more either.
const (
	OpeningLines = 200
	OpeningBytes = 256 << 10
)

// Decides reports whether the first lines of an input are enough to choose its wrappers and its adapter.
func (j Recogniser) Decides(head [][]byte) bool {
	if len(head) >= OpeningLines || len(bytes.Join(head, nil)) >= OpeningBytes {
		return true
	}
	lines := j.unwrapped(head, head)
	if len(lines) == 0 || j.judge() == nil {
		return len(lines) > 0
	}
	// A prefix counts only once several lines have it, and they outnumber what its tool has printed first.
	last := lines[len(lines)-1]
	if joint := ingest.JointOf([][]byte{last, last}); joint != nil && joint.OfContainers() && !j.NamesServers() {
		return false
	}
	if j.IsAlone && awaitsElection(lines) { // beside others, a leader would be judged without the votes that wait here
		return false
	}
	return j.isSure(lines) && slices.EqualFunc(lines, j.unwrapped(head, slices.Concat(head, head)), bytes.Equal)
}

// isSure reports whether an adapter makes something of some lines, or fits them well and finds none of them strange.
func (j Recogniser) isSure(lines [][]byte) bool {
	a, err := Choose(lines, j.Given)
	if err != nil {
		return false
	}
	fitsWell := a.Sniff(lines) >= goodScore
	return fitsWell && !(a.Printed && understands(a.Adapter, lines, isStrange)) || understands(a.Adapter, lines, isStepOrNote)
}

// envelopes returns those that some first records show, or nil.
func (j Recogniser) envelopes(head [][]byte) *ingest.Envelopes {
	return ingest.EnvelopesOf(head, j.Fields, j.judge())
}

// unwrapped returns the lines in some records, if they are wrapped like those of head.
func (j Recogniser) unwrapped(records, head [][]byte) (lines [][]byte) {
	envelopes := j.envelopes(head)
	for _, text := range records {
		for _, line := range envelopes.Open(&ingest.Record{Data: text}) {
			if line.Aside == "" {
				lines = append(lines, bytes.Clone(line.Data))
			}
		}
	}
	return lines
}

// MayDecide reports whether it is worth asking for the adapter again after a further record, which is the nth. It looks at that
// record alone, so that a long log of another program costs little.
func (j Recogniser) MayDecide(record []byte, n int) bool {
	if j.Given != nil || n == OpeningLines {
		return true
	}
	d := Detector{Strict: n > SniffLines}
	return d.See(j.unwrapped([][]byte{record}, [][]byte{record, record})) != nil
}

// ChooseForRecords is [ChooseFor] for the first records of a trace. It also returns their lines.
func (j Recogniser) ChooseForRecords(name string, head [][]byte) (*Choice, [][]byte, error) {
	lines := j.unwrapped(head, head)
	a, err := ChooseFor(SourceOf(name, lines), j.Given)
	return a, lines[:min(len(lines), SniffLines)], err
}

// SourceOf returns lines as a source.
func SourceOf(name string, lines [][]byte) *ingest.Source {
	var text []byte
	for _, line := range lines {
		text = append(append(text, line...), '\n')
	}
	return ingest.Continue(bytes.NewReader(text), name, 0)
}

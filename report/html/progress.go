package html

import "github.com/tracecheck/tracecheck/spec"

// maxSamples bounds the samples of the commit index. Half of it is still far more than the picture has rows of pixels.
const maxSamples = 1024

// progress samples the highest commit index of the cluster. It samples by index and not by time, so a stall keeps
// its place and its length however long the run is.
type progress struct {
	samples []sample
	step    uint64 // the least difference between two samples, apart from the last
	end     sample // the last line
}

// sample is the first line that shows a commit index.
type sample struct {
	event  uint64
	time   int64 // ns since 1970, or 0
	commit uint64
}

// see takes an action. Logs that print the commit index only now and then are skipped: they would show stalls that
// never happened.
func (p *progress) see(a *spec.Action, g *spec.Group, event uint64, time int64) {
	if g.Shows&spec.ShowsCommit == 0 {
		return
	}
	before := p.end.commit
	p.end = sample{event, max(time, p.end.time), max(before, committed(a))}
	if p.end.commit == before {
		return
	}
	p.add(p.end)
	for len(p.samples) > maxSamples {
		all := p.samples
		p.samples, p.step = nil, max(2, 2*p.step)
		for _, s := range all {
			p.add(s)
		}
	}
}

// add appends a sample. It replaces the last one if that was too small a step.
func (p *progress) add(s sample) {
	if n := len(p.samples); n > 1 && p.samples[n-1].commit-p.samples[n-2].commit < p.step {
		p.samples = p.samples[:n-1]
	}
	p.samples = append(p.samples, s)
}

// committed is the highest index that a line shows as committed. Fields that it does not show are zero.
func committed(a *spec.Action) uint64 {
	index := max(a.Before.CommitIndex, a.After.CommitIndex, a.Message.Commit)
	if a.Kind == spec.Apply || a.Kind == spec.AdvanceCommitIndex {
		index = max(index, a.Index)
	}
	return index
}

// commits returns the samples and the end of the run. It is empty unless the index rose, in a single group.
func (p *page) commits(from *progress) series {
	var out series
	if len(from.samples) < 2 || len(p.Servers) == 0 {
		return out
	}
	for _, s := range append(from.samples, from.end) {
		out.add(p.micros(s.time), s.event, s.commit, 0)
	}
	return out
}

package drive

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/merge"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// A finished file that `cat` has joined is cut into its logs. A stream cannot be: what follows the first log is read as more
// lines of the same server. So news from there is held back.

// oneStream is an input that is not merged from several logs.
type oneStream interface {
	Concatenated() (joined, inBlocks bool, repeatsUntil spec.Ref)
	decode.Timed
}

// lines returns the input. A log of several servers is one stream, even if it is in pieces.
func (t *Trace) lines() decode.Input {
	if logs, merged := t.Input.(*merge.Merge); merged && logs.OfSeveral() != nil {
		return logs.OfSeveral()
	}
	return t.Input
}

// isInBlocks reports whether a stream seems to have the log of one server after that of another.
func (t *Trace) isInBlocks() bool {
	log, isOne := t.lines().(oneStream)
	if _, isKey := t.Input.(*records); !isOne || isKey { // the records of several producers overtake each other
		return false
	}
	_, inBlocks, _ := log.Concatenated()
	return inBlocks && !decode.HasOneWriter(log, t.Groups)
}

// mayBeOfAnother reports whether a line may be taken for that of the wrong server, because the only log has turned out to
// hold those of several.
func (d *Driver) mayBeOfAnother(line spec.Ref) bool {
	log, ok := d.trace.lines().(oneStream)
	if _, isKey := d.trace.Input.(*records); !ok || isKey { // the records of several producers overtake each other
		return false
	}
	_, _, repeatsUntil := log.Concatenated()
	return repeatsUntil != 0 && line <= repeatsUntil || d.trace.mixesServers()
}

// noteJoined tells the story whether the only log seems to be several.
func (d *Driver) noteJoined() {
	if log, ok := d.trace.lines().(*decode.Stream); ok {
		d.story.Joined, _, _ = log.Concatenated()
	}
}

// newIncidents returns the incidents that the story has newly understood, and whose server is certain.
func (d *Driver) newIncidents() []*story.Incident {
	d.noteJoined()
	return slices.DeleteFunc(d.story.NewIncidents(), func(i *story.Incident) bool { return d.mayBeOfAnother(i.From.Ref) })
}

package drive

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/internal/dumps"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// dumped returns what the trace has had of the output of kafka-dump-log.
func (t *Trace) dumped() dumps.Shown {
	if in, isOne := t.Input.(*decode.Stream); isOne {
		if d, ok := in.Inner.(interface{ Dumped() dumps.Shown }); ok {
			return d.Dumped()
		}
	}
	return dumps.Shown{}
}

// coverDumps adds to what was not checked all that the disks would have shown, and their dumps do not.
func (d *Driver) coverDumps() {
	shown, s := d.trace.dumped(), d.Report.Summary
	if shown == (dumps.Shown{}) {
		return
	}
	if shown.Decoded < shown.Records {
		text := "the contents of " + prose.Plural(shown.Records-shown.Decoded, "metadata record")
		s.Cover(replay.Aspect{Topic: "contents", Text: text, Needs: "a whole dump with --cluster-metadata-decoder"})
	}
	if shown.Decoded == 0 && s.Elections == 0 { // the heads of batches show only their epochs
		s.Aspects = slices.DeleteFunc(s.Aspects, func(a replay.Aspect) bool { return a.Topic == replay.TopicElections })
		s.Cover(replay.Aspect{Topic: replay.TopicElections, Text: "elections"})
	}
	var compared uint64
	if at := slices.IndexFunc(s.Coverage, func(c replay.Coverage) bool { return c.Rule.ID == "D13" }); at >= 0 {
		compared = s.Coverage[at].Verified + s.Coverage[at].Broken
	}
	if compared < shown.Snapshots {
		text := "whether the log builds " + prose.Plural(shown.Snapshots-compared, "snapshot")
		s.Cover(replay.Aspect{Topic: "snapshots", Text: text, Needs: "all records before each, back to offset 0 or to an earlier snapshot"})
	}
	lacked := "quorum-state and partition directories"
	if shown.Snapshots == 0 {
		lacked = "snapshots, " + lacked
	}
	s.Cover(replay.Aspect{Topic: "disk", Text: lacked + ", which the dump lacks", Needs: "the data directories"})
}

package drive

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// compareMembers passes on a line that is no step, if it says which members its server has. Such a line stays ignored,
// because it also has a note for the story.
func (d *Driver) compareMembers(rec *ingest.Record, a *spec.Action) error {
	if _, is := a.Own.(*spec.Holding); !is || d.decodeOnly || d.groups != nil && !d.selected(a.Group) {
		return nil
	}
	a.Ref = rec.Ref
	for _, f := range d.Checker.Step(a) {
		if err := d.list(rec, f); err != nil {
			return err
		}
	}
	return nil
}

// needs returns the input that would allow a check of each topic, beside the logs that an adapter reads.
func needs(a *adapters.Adapter) map[string]string {
	return map[string]string{replay.TopicEntries: a.EntriesNeed, replay.TopicData: a.DataNeeds}
}

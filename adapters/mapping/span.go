package mapping

import (
	"bytes"

	"github.com/tracecheck/tracecheck/spec"
)

// places lists, for each field, the mapping keys whose capture a report may underline.
var places = [spec.NumFields][]string{
	spec.FieldTerm: {"currentTerm"}, spec.FieldRole: {"role"}, spec.FieldVote: {"votedFor", "to"},
	spec.FieldLastIndex: {"lastIndex"}, spec.FieldLastTerm: {"lastTerm"}, spec.FieldCommit: {"commitIndex", "index"},
	spec.FieldApplied: {"appliedIndex", "index"}, spec.FieldMessageTerm: {"term"}, spec.FieldPeer: {"from", "to", "peer"},
	spec.FieldMessageIndex: {"logIndex", "match"}, spec.FieldMessageLogTerm: {"logTerm"},
	spec.FieldMessageEntries: {"entries"}, spec.FieldMessageCommit: {"commit"}, spec.FieldMessageResult: {"success"},
	spec.FieldEntryIndex: {"index"}, spec.FieldEntryTerm: {"term"}, spec.FieldEntryHash: {"contents"},
	spec.FieldSnapshotIndex: {"snapshotIndex"}, spec.FieldSnapshotTerm: {"snapshotTerm"}, spec.FieldServer: {"server"},
}

// Span implements [adapters.Decoder]. For a multi-line record, it highlights the whole last line.
func (d *decoder) Span(line []byte, f spec.Field) (start, end int) {
	if steps := d.mapping.steps; steps != nil {
		if start, end, fits := steps.Span(line, f); fits {
			return start, end
		}
	}
	r := parsedLine{line: d.mapping.own(line, false)}
	if !d.mapping.unwrap(&r) {
		return 0, 0
	}
	base := bytes.Index(line, r.message)
	if base < 0 || len(r.message) == 0 {
		return 0, 0 // a JSON string that has to be unescaped
	}
	for _, row := range d.mapping.rows { // without conditions: what was remembered at that line is gone
		if r.match = row.match(r.message); r.match != nil {
			r.row = row
			break
		}
	}
	if r.row == nil {
		return base, base + len(r.message)
	}
	if f == spec.FieldAction {
		return base + r.match[0], base + r.match[1]
	}
	for _, key := range places[f] {
		name := r.row.variable(key)
		if i := r.row.pattern.SubexpIndex(name); i > 0 && r.match[2*i] >= 0 {
			return base + r.match[2*i], base + r.match[2*i+1]
		}
	}
	if f == spec.FieldTerm || f == spec.FieldMessageTerm || f == spec.FieldRole {
		return base + r.match[0], base + r.match[1]
	}
	return 0, 0
}

// variable returns the name of the capture that supplies a key. It defaults to the key itself.
func (r *row) variable(key string) string {
	for _, list := range [][]value{r.before, r.after, r.about, r.entry, {r.server, r.index, r.term, r.peer}} {
		for _, v := range list {
			if v.key == key && v.variable {
				return v.text
			}
		}
	}
	return key
}

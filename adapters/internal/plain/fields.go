package plain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A command may be spread over several fields of its entry, as in {"term":1,"command":"add","args":[2]}. The machine gets only the hash of those
// that we read. This file compares the others between the whole logs of a recording, as the reader of states does.

// spareFields are those others, in one entry of a list.
type spareFields struct {
	place int // in the list
	hash  uint64
}

// findPartsOfCommand returns the unread keys of an object that would be part of its command, if it is an entry. Without a known command, any but a flag may be that.
func (r *reader) findPartsOfCommand(object gjson.Result) (paths []string) {
	if r.has(names.Server) { // so it is no entry
		return nil
	}
	for key, value := range object.ForEach {
		use := names.UseOf(key.Str)
		isRead := slices.ContainsFunc(keysOfCommand[:], func(k names.Key) bool { return r.paths[k] == key.Str })
		mayBeCommand := use == names.UnknownUse && !r.hasCommand() && slices.Contains(r.unread, key.Str) && !value.IsBool()
		if use == names.OfCommand && !isRead && key.Str[0] != '_' || mayBeCommand {
			paths = append(paths, strings.Clone(gjson.Escape(key.Str)))
		}
	}
	if paths != nil && r.has(names.Command) { // another copy may have them in another order
		paths = append(paths, r.paths[names.Command])
	}
	return paths
}

// noteFields takes the next entry of a log, which is l, and has this text.
func (d *decoder) noteFields(l *line, text string) {
	f := spareFields{place: len(d.entries)}
	for _, path := range l.partsOfCommand {
		f.hash += HashOfValue(gjson.Get(text, path).Raw)
	}
	d.fields = append(d.fields, f)
}

// compareFields doubts the entries of a log whose earlier copies have had other values. Only their names call them commands, so that is no violation.
func (d *decoder) compareFields(log []spec.Entry) {
	for _, f := range d.fields {
		e := log[f.place]
		if _, differs := d.show(subject{kind: fieldsOf, index: e.Index, term: e.Term}, f.hash); differs && e.Term != 0 {
			d.raise("other fields", fmt.Sprintf(`entry %d@%d has other values here than in an earlier state; put all that must be equal under "command", `+
				`and begin the name of any other key with "_"`, e.Index, e.Term))
		}
	}
}

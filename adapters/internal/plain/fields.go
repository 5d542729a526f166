package plain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A command may be spread over several fields of its entry, as in {"term":1,"command":"add","args":[2]}. The machine gets only the hash of those
// that we read, in their usual form. This file compares all of them between the whole logs of a recording, as the reader of states does.

// spareFields are those fields, in one entry of a list.
type spareFields struct {
	place int // in the list
	hash  uint64
}

var useOfField = cached(names.UseOf)

// findPartsOfCommand returns the keys of an object that would be part of its command, if it is an entry. Without a known command, any may be that.
// A flag counts only if the entry has nothing else.
func (r *reader) findPartsOfCommand(object gjson.Result) (paths []string) {
	if r.has(names.Server) { // so it is no entry
		return nil
	}
	var flags []string
	for key, value := range object.ForEach {
		isOneOf := func(keys ...names.Key) bool {
			return slices.ContainsFunc(keys, func(k names.Key) bool { return r.paths[k] == key.Str })
		}
		switch path, use := strings.Clone(gjson.Escape(key.Str)), useOfField(key.Str); {
		case strings.HasPrefix(key.Str, "_"), isOneOf(names.Index, names.Term, names.EntryTerm):
		case use == names.OfCommand, isOneOf(keysOfCommand[:]...):
			paths = append(paths, path)
		case use == names.OfServer, r.hasCommand():
		case value.IsBool():
			flags = append(flags, path)
		default:
			paths = append(paths, path)
		}
	}
	if paths == nil {
		return flags
	}
	return paths
}

// noteFields takes the next entry e of a log, which has this text. l is nil unless that is an object. An empty field counts as absent.
func (d *decoder) noteFields(e spec.Entry, l *line, text string) {
	f := spareFields{place: len(d.entries)}
	switch {
	case text[0] == '[':
		f.hash = HashOfValue(text)
	case l != nil && e.Kind != spec.NoOp: // a no-op has many spellings
		for _, path := range l.partsOfCommand {
			f.hash += HashOfValue(gjson.Get(text, path).Raw) * (adapters.Hash(path) | 1)
		}
	}
	d.fields = append(d.fields, f)
}

// compareFields doubts the entries of a log whose earlier copies have had other values. Those may be local, or in another form, so that is no violation.
func (d *decoder) compareFields(log []spec.Entry) {
	for _, f := range d.fields {
		e := log[f.place]
		if _, differs := d.show(subject{kind: fieldsOf, index: e.Index, term: e.Term}, f.hash); differs && e.Term != 0 {
			d.raise("other fields", fmt.Sprintf(`entry %d@%d has other values here than in an earlier state; put all that must be equal under "command", `+
				`and begin the name of any other key with "_"`, e.Index, e.Term))
		}
	}
}

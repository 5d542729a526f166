package plain

import (
	"slices"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/entry"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Beside an action, "stateHash" means what it does in the native format or in a state: a digest of the state machine at an index.

// stepsWithCommand are those on whose lines a program may identify an entry by any hash.
var stepsWithCommand = []names.Step{names.Apply, names.Append, names.ClientRequest, names.AdvanceCommit}

// setStateHashAside notes the path of that digest, which the table of names would take for the hash of a command.
func (r *reader) setStateHashAside(object gjson.Result) {
	isDigest := func(f leaf) bool { return !f.mapped && (f.path == "stateHash" || f.path == "after.stateHash") }
	i := slices.IndexFunc(r.leaves, isDigest)
	mayBeCommand := r.title == "" || !r.namesAction() && slices.Contains(stepsWithCommand, r.event.Step)
	if i >= 0 && (!mayBeCommand || r.showsWholeState(object)) {
		r.leaves[i].key, r.hashPath = names.NoKey, r.leaves[i].path
	}
}

// isStateHash reports whether the key at a path is that digest, and has its index.
func (l *line) isStateHash(path string) bool {
	return path != "" && path == l.hashPath && (l.appliesIndex() || l.has(names.Applied))
}

func (l *line) appliesIndex() bool {
	return l.event.Step == names.Apply && l.namesAction() && l.has(names.Index)
}

// addStateHash adds the step that shows it.
func (d *decoder) addStateHash() {
	l := d.l
	if !l.isStateHash(l.hashPath) {
		return
	}
	index := d.position(l.first(names.Applied, names.Index))
	if l.appliesIndex() && d.position(names.Index) != index { // the digest may be of either
		return
	}
	digest := gjson.Get(jsonline.View(d.rec.Data), l.hashPath)
	if digest.Type == gjson.Null {
		return
	}
	a := d.add(spec.Observe)
	a.Index, a.Hash, a.HasHash = index, entry.Usual.ForData().OfCommand(digest.Raw, "", ""), true
}

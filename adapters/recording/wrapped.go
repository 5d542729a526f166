package recording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest"
)

// A logger may put a state under a key of its own, the wrapper, as in {"level":"info","raft":{"server":"a",…}}. The keys in there
// then mean what they mean at the top of a line, and restarts and calls may stand in the same place.

// objectsWithRole returns the paths of the objects within a line that have a role.
func objectsWithRole(object gjson.Result, path string, depth int) (paths []string) {
	for name, v := range object.ForEach {
		switch {
		case meaningOf(name.Str).key == keyRole && fits(keyRole, v):
			return []string{path}
		case v.IsObject() && depth < maxDepth:
			paths = append(paths, objectsWithRole(v, strings.TrimPrefix(path+"."+name.Str, "."), depth+1)...)
		}
	}
	return paths
}

// locateWrapped finds the keys of a line that has a whole state under one of its keys, and sets the wrapper if it has.
func (p *parser) locateWrapped(object gjson.Result) {
	paths := objectsWithRole(object, "", 0)
	if p.prefersState {
		paths = []string{"after"}
	}
	if len(paths) != 1 || paths[0] == "" { // two states are those around a step, or of several servers
		return
	}
	wrapper, prefix := paths[0], paths[0]+"."
	p.leaves = p.leaves[:0]
	p.collect(object.Get(wrapper), "", func(m *meaning) bool { return m.mayNest })
	for i, f := range p.leaves {
		p.leaves[i].meaning = new(*f.meaning)
		p.leaves[i].path = prefix + f.path
	}
	inner := len(p.leaves)
	p.collect(object, "", func(m *meaning) bool { return m.mayNest || strings.HasPrefix(wrapper, m.path+".") })
	if p.prefersState {
		leaveToMessage(p.leaves[inner:], p.leaves[:inner], names.EventOf(cmp.Or(object.Get("action").Str, object.Get("event").Str)))
	}
	p.leaves = slices.DeleteFunc(p.leaves, func(f leaf) bool { return f.path == wrapper })
	p.locate()

	// An event names its server and its step itself, and the state within it may be the one before that step.
	namesStep := func(title string) bool { return names.EventOf(object.Get(title).Str).Step > names.Observe }
	isEvent := !strings.HasPrefix(p.paths[keyServer], prefix) && slices.ContainsFunc(p.titles, namesStep)
	hasVoters := p.keys&ofEveryState == ofEveryState && p.keys&ofLog != 0 && p.has(keyConfig) // which no search would find
	if (p.hasBasicKeys() || hasVoters) && (!isEvent || p.prefersState) {
		p.wrapper, p.isBare = strings.Clone(wrapper), true
	}
}

// leaveToMessage takes their meaning from the variables outside "after", if the state has them too, or the line has a message.
func leaveToMessage(outer, state []leaf, action names.Event) {
	const variables = (ofBasicState | ofLog | 1<<keyLastTerm | 1<<keySnapshotIndex | 1<<keySnapshotTerm) &^ (1 << keyServer)
	for i, f := range outer {
		isSame := func(own leaf) bool {
			return own.rank != 0 && (own.key == f.key || ofLog.has(own.key) && ofLog.has(f.key))
		}
		isOwnSnapshot := (f.key == keySnapshotIndex || f.key == keySnapshotTerm) && action.Step != names.InstallSnapshot
		mayBeOfMessage := action.IsMessage() && !isOwnSnapshot && f.key != keyLog && names.Simple(f.path) != "votedfor"
		if f.rank != 0 && variables.has(f.key) && (mayBeOfMessage || slices.ContainsFunc(state, isSame)) {
			outer[i].meaning = &meaning{path: f.path}
		}
	}
}

// noteUnreadKeys lists the documented keys beside the role of a partial state that the search cannot find. The report asks about them.
func (p *parser) noteUnreadKeys(object gjson.Result) {
	prefix := p.paths[keyRole][:strings.LastIndex(p.paths[keyRole], ".")+1]
	for _, k := range []key{keyConfig, keyStateHash, keyStoredTerm, keyStoredIndex} {
		if v := object.Get(prefix + k.String()); prefix != "" && v.Exists() && fits(k, v) {
			p.misspelt = append(p.misspelt, misspelling{prefix + k.String(), k})
		}
	}
}

// unwrapCall returns the restart or the call that a line has under the wrapper of the states, or else the line itself.
func (r *reader) unwrapCall(rec *ingest.Record) *ingest.Record {
	inner := gjson.GetBytes(rec.Data, r.wrapper)
	if !names.IsOfCalls(inner) {
		return rec
	}
	text := inner.Raw
	if time := valueOf(rec.Data, "time"); time != "" && !inner.Get("time").Exists() { // the logger's time orders several files
		text = `{"time":` + time + "," + text[1:]
	}
	return &ingest.Record{Data: []byte(text), Ref: rec.Ref}
}

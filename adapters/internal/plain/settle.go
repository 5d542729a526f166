package plain

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// The name of a key does not always say what it means. "to" may be a receiver, a new role or a new term, and "id" may or may not be
// the server. This file decides such keys, after the reader has collected all values of a line and has found its event.

// settleKeys decides the keys whose meaning depends on their value, on the event, or on the other keys.
func (r *reader) settleKeys() {
	for i := range r.leaves {
		f := &r.leaves[i]
		f.key = r.keyByValue(*f)
		switch {
		case f.key == names.Offset:
			f.key, r.indexIsOffset = names.Index, true
		case f.key == names.EndOffset && strings.HasSuffix(names.Simple(f.path), "fetchoffset"): // an earlier one is the end of the log
			r.find(names.EndOffset).key = names.Length
			f.key = names.EndOffset
		case f.key == names.Term && r.find(names.Term) != f:
			r.settleTerms(r.find(names.Term), f)
		}
		r.saysEpoch = r.saysEpoch || isServersTerm(f.key) && strings.HasSuffix(names.Simple(f.path), "epoch")
	}
	if role := r.find(names.Role); role != nil && r.event.IsMessage() {
		r.settleEnvelope(role.rank)
	}
	r.settleID()
	if r.event.Step.Topic() == names.OfLog && r.find(keysOfPositions...) == nil {
		r.settleIndex()
	}
}

// isServersTerm reports whether a key may hold the current term of a line's server.
func isServersTerm(k names.Key) bool { return k == names.Term || k == names.OwnTerm }

// settleIndex takes a key such as "proposed_index" for the index of an entry, on a line without any other position.
func (r *reader) settleIndex() {
	var found []*leaf
	for i, f := range r.leaves {
		name := names.Simple(f.path)
		isUnknownNumber := f.key == names.NoKey && f.value.Type == gjson.Number
		if isUnknownNumber && mayNameIndex().MatchString(name) && !mayNameOtherIndex().MatchString(name) {
			found = append(found, &r.leaves[i])
		}
	}
	if len(found) == 1 {
		found[0].key, found[0].derived = names.Index, true
	}
}

// find returns the first value with one of some keys, or nil.
func (r *reader) find(keys ...names.Key) *leaf {
	if i := slices.IndexFunc(r.leaves, func(f leaf) bool { return slices.Contains(keys, f.key) }); i >= 0 {
		return &r.leaves[i]
	}
	return nil
}

// newValueOf says what a key such as "to" or "new" is the new value of.
var newValueOf = map[names.Step]names.Key{names.AdvanceCommit: names.NewCommit, names.UpdateTerm: names.NewTerm}

// keyByValue returns what a key stands for, given the type of its value.
func (r *reader) keyByValue(f leaf) names.Key {
	v := f.value
	switch f.key {
	case names.To, names.New:
		if !r.event.IsMessage() && names.RoleOf(v.Str) != spec.UnknownRole {
			return names.NewRole
		}
		isReceiver := f.key == names.To && r.find(names.MessageTerm) != nil
		if changed, ok := newValueOf[r.event.Step]; ok && !isReceiver && (v.Type == gjson.Number || v.Uint() > 0) {
			return changed
		}
	case names.ID:
		return r.keyBesideServer(f)
	case names.Entries:
		if v.Type == gjson.Number && names.Simple(f.path) != "appended" {
			return names.Count
		}
	case names.Vote:
		if v.IsBool() {
			return names.Granted
		}
	case names.Role:
		if eventOf(v.Str).Result != spec.Unknown { // "status":"rejected"
			return names.Success
		}
	case names.Entry:
		if !v.IsArray() {
			return names.Command
		}
	}
	return f.key
}

// keyBesideServer returns what a key that may name the server stands for, if another key does that.
func (r *reader) keyBesideServer(f leaf) names.Key {
	switch {
	case r.find(names.Server) == nil:
	case f.path == "n":
		return names.Count
	case strings.Contains(f.path, "replica") && r.event.IsMessage():
		return names.Peer
	}
	return names.ID
}

// settleTerms handles a line with two keys that both just say "term". The less deeply nested one is the server's own.
func (r *reader) settleTerms(outer, inner *leaf) {
	if inner.derived {
		inner.key = names.Decoration
		return
	}
	outer.key, outer.derived = names.OwnTerm, outer.derived || outer.rank == inner.rank
	r.guessesOwnTerm = r.event.IsMessage()
	if r.event.Step == names.Append && strings.HasSuffix(names.Simple(inner.path), "leaderepoch") { // as in Kafka's batches
		inner.key = names.EntryTerm
	}
}

var keysOfPeers = []names.Key{names.From, names.To, names.Peer, names.Candidate, names.Leader, names.Voter}

var keysOfEnd = []names.Key{names.LastIndex, names.LastTerm, names.EndOffset}

// settleEnvelope handles a line that has a server's state outside and a message inside, as in
// {"role":"follower","lastIndex":7,"data":{"from":"n1"}}. The end of the log beside the role is then the server's, and not the
// message's. rank is the depth of the role.
func (r *reader) settleEnvelope(rank int) {
	namesPeer := func(f leaf) bool { return f.rank > rank && slices.Contains(keysOfPeers, f.key) }
	if !slices.ContainsFunc(r.leaves, namesPeer) {
		return
	}
	term := r.find(names.MessageTerm)
	r.hasOwnMessage = r.namesAction() && term != nil && term.path == "message.term" // as in the native format, that object has the whole message
	for i, f := range r.leaves {
		if slices.Contains(keysOfEnd, f.key) && f.rank == rank {
			r.leaves[i].key, r.leaves[i].derived = within[inState][f.key], true
		}
	}
}

// settleID takes a key such as "id" for the server if no better key names one.
func (r *reader) settleID() {
	id := r.find(names.ID)
	isLink := r.event.IsMessage() && r.find(names.From) != nil && r.find(names.To) != nil // the id is the message's
	if id == nil || r.find(names.Server) != nil || isLink || r.event.Step == names.Begin {
		return
	}
	id.key, r.serverIsID = names.Server, id.path == "id" && !id.mapped
	r.serverIsWeak = !id.mapped
	other, from := r.find(names.ID), r.find(names.From)
	switch {
	case other != nil && other.rank == id.rank: // the decoder asks if the two differ
		other.key = names.Server
	case from != nil && from.path == "source" && r.event.Step == names.Timeout: // a timeout has no sender
		from.key = names.Server
	}
}

package rpc

import (
	"slices"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// number reads a key into a field of a message. An index may be -1; see [spec.Call].
func (d *decoder) number(s *structure, k *key, within string, m *spec.Message, to *uint64, has spec.MessageFields) {
	f := d.take(s, k, within)
	if f.field == nil {
		return
	}
	n, _ := whole(f.value)
	d.writesZeros = d.writesZeros || n == 0
	lowest := int64(-1)
	if has == spec.MsgTerm || has == spec.MsgLogTerm {
		lowest = 0 // the term of no entry
	}
	*to = uint64(max(n, lowest))
	m.Has |= has
}

// position reads an index and its term.
func (d *decoder) position(s *structure, index, term *key, within string, m *spec.Message) {
	d.number(s, index, within, m, &m.LogIndex, spec.MsgLogIndex)
	d.number(s, term, within, m, &m.LogTerm, spec.MsgLogTerm)
	const both = spec.MsgLogIndex | spec.MsgLogTerm
	bothAreZero := m.Has&both == 0 && d.leavesOut(index) && d.leavesOut(term)
	if bothAreZero && m.Type != spec.InstallSnapshotRequest {
		m.Has |= both
	}
}

// readRequest fills in a request whose type is set.
func (d *decoder) readRequest(within string, m *spec.Message, a *spec.Action) {
	s := &d.request
	d.number(s, term, within, m, &m.Term, spec.MsgTerm)
	switch m.Type {
	case spec.RequestVoteRequest, spec.PreVoteRequest:
		d.position(s, lastLogIndex, lastLogTerm, within, m)
	case spec.InstallSnapshotRequest:
		d.position(s, lastIncludedIndex, lastIncludedTerm, within, m)
	case spec.HeartbeatRequest, spec.AppendEntriesRequest:
		d.position(s, prevLogIndex, prevLogTerm, within, m)
		d.number(s, leaderCommit, within, m, &m.Commit, spec.MsgCommit)
		d.readEntries(within, m, a)
		m.Type = spec.AppendEntriesRequest // the reply to a heartbeat may acknowledge entries, too
	}
}

// readEntries reads the entries of a request. Their number stays unknown if a key that was not understood may hold them.
func (d *decoder) readEntries(within string, m *spec.Message, a *spec.Action) {
	f := d.take(&d.request, entries, within)
	single := d.singleEntry()
	switch {
	case single != nil:
		d.note(entries, within, single)
		a.Entries = append(a.Entries, d.readEntry(single.value))
		m.Entries = 1
	case f.field == nil:
		if m.Type == spec.HeartbeatRequest || d.seen(entries) {
			m.Has |= spec.MsgEntries
		}
		return
	case f.value.IsArray():
		for _, v := range f.value.ForEach {
			a.Entries = append(a.Entries, d.readEntry(v))
		}
		m.Entries = uint64(len(a.Entries))
	default:
		n, _ := whole(f.value)
		m.Entries = uint64(n)
	}
	m.Has |= spec.MsgEntries
	if len(a.Entries) == 0 || a.Entries[0].Index == 0 {
		return
	}
	switch before := a.Entries[0].Index - 1; {
	case m.Has&spec.MsgLogIndex == 0:
		m.LogIndex = before
		m.Has |= spec.MsgLogIndex
	case before != m.LogIndex:
		// The entries count in another way than prevLogIndex, or their memory was reused before the line was written.
		m.Has &^= spec.MsgEntries
		m.Entries = 0
		a.Entries = slices.DeleteFunc(a.Entries, func(e spec.Entry) bool { return e.Kind != spec.Configuration })
		for i := range a.Entries {
			a.Entries[i] = spec.Entry{Kind: spec.Configuration}
		}
	}
}

// singleEntry returns the entry of a request that has one in place of a list, or nil.
func (d *decoder) singleEntry() *field {
	for i := range d.request.objects {
		f := &d.request.objects[i]
		isEntries := isOneOf(f.name, entries.spellings) || f.name == d.namings[entries.name].spelling
		if isEntries && d.request.named(f.name+"term") != nil {
			return f
		}
	}
	return nil
}

// contents are the keys of an entry that hold its command. Others may differ from server to server, such as a time.
var contents = words("command cmd data payload op operation key value hash")

func (d *decoder) readEntry(v gjson.Result) (e spec.Entry) {
	if !v.IsObject() {
		return e
	}
	s := &d.entry
	s.read(v, "")
	if f := d.take(s, entryTerm, ""); f.field != nil {
		e.Term = uint64(max(f.value.Int(), 0))
	}
	if f := d.take(s, entryIndex, ""); f.field != nil {
		e.Index = uint64(max(f.value.Int(), 0))
	}
	for key, v := range v.ForEach {
		name := plain(key.Str)
		switch {
		case slices.Contains(contents, name):
			e.Hash += hashOf(name, v, 1)
		case contains(name, "config", "member") && !isZero(v),
			contains(name, "type", "kind") && contains(plain(v.Str), "conf", "member"):
			e.Kind = spec.Configuration
		}
	}
	e.HasHash = e.Hash != 0
	return e
}

// maxHashDepth is how deep the contents of an entry are compared.
const maxHashDepth = 16

// hashOf hashes a value so that it survives a trip over the network: the order of keys does not count, and neither do
// values that are zero or empty.
func hashOf(path string, v gjson.Result, depth int) (sum uint64) {
	switch {
	case isZero(v), depth == maxHashDepth:
		return 0
	case v.Type == gjson.Number:
		return adapters.Hash(path + "=" + strconv.FormatFloat(v.Num, 'g', -1, 64))
	case v.Type != gjson.JSON:
		return adapters.Hash(path + "=" + v.String())
	}
	for key, v := range v.ForEach {
		sum += hashOf(path+"."+key.String(), v, depth+1)
	}
	return sum
}

// readReply fills in a reply whose type is set.
func (d *decoder) readReply(s *structure, within string, m *spec.Message) {
	d.number(s, replyTerm, within, m, &m.Term, spec.MsgTerm)
	if m.Term == 0 { // some handlers set it only to refuse
		m.Has &^= spec.MsgTerm
	}
	result := success
	if m.Type == spec.RequestVoteResponse || m.Type == spec.PreVoteResponse {
		result = voteGranted
	}
	if truth := d.agrees(s, result, within); truth != spec.Unknown {
		m.Success = truth == spec.Holds
		m.Has |= spec.MsgSuccess
	}
	if result == voteGranted {
		return
	}
	d.number(s, matchIndex, within, m, &m.Match, spec.MsgMatch)
	if m.Type == spec.HeartbeatResponse && m.Has&spec.MsgMatch != 0 {
		m.Type = spec.AppendEntriesResponse
	}
	for i := range s.fields {
		f := &s.fields[i]
		n, isWhole := whole(f.value)
		if f.name == "nextindex" {
			n--
		}
		if isWhole && n > int64(m.LogIndex) && slices.Contains(logEnds, f.name) {
			m.LogIndex = uint64(n)
			m.Has |= spec.MsgLogIndex
		}
	}
}

// logEnds are the keys with which a follower says where its log ends.
var logEnds = words("lastlogindex lastindex lastlog index nextindex")

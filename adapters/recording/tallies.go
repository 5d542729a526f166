package recording

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
)

// This file compares a leader's matchIndex and a candidate's votesGranted with its step, and with the states of the other servers.
// These two keys are the tallies. A contradiction prevents a pass but is no violation, since a program may keep something else under
// these names.

const ofTallies keys = 1<<keyMatch | 1<<keyGranted

func (r *stateReader) compareTallies() {
	now := &r.a.After
	r.s.longestLog = max(r.s.longestLog, now.LastIndex)
	isOfMessage := r.hasMessage && gjson.Parse(r.text(keyMatch)).Type == gjson.Number
	if r.has(keyMatch) && now.Role == spec.Leader && !isOfMessage {
		r.compareMatchIndex()
	}
	if r.has(keyGranted) && (now.Role == spec.Candidate || r.a.Kind == spec.BecomeLeader) {
		r.compareVotesGranted()
	}
}

func (r *stateReader) compareMatchIndex() {
	now := &r.a.After
	var lacking spec.Set // the followers whose matchIndex is below the commit index
	for _, item := range r.byServer(keyMatch) {
		number, err := strconv.ParseInt(item.value.String(), 10, 64) // protobuf's JSON quotes it
		if err != nil || item.id == r.a.Server {
			continue
		}
		shown := uint64(max(number, 0))
		shift := now.CommitIndex - min(now.CommitIndex, r.numbers[keyCommit]) // 1 if the program counts from 0
		match := shown + shift
		if match < now.CommitIndex || number < 0 {
			lacking.Add(item.id)
		}
		// Where a log counts from 0, many programs still begin with a matchIndex of 0.
		if peer := r.currentState(item.id, spec.HasLastIndex); peer != nil && shown > 0 && match > max(peer.longestLog, peer.LastIndex) {
			r.askAbout(keyMatch, fmt.Sprintf("less for %s, whose states have not shown entry %d", r.g.NameOf(item.id), shown))
		}
	}
	commits := r.a.Kind == spec.Observe && now.CommitIndex > max(r.s.CommitIndex, now.SnapshotIndex)
	mayCountFormerVoters := r.g.Profile.CountsByFormerConfig && now.Config != r.g.Voters // only a change leaves former voters
	hasOtherQuorum := r.g.Conventions.Holds(conventions.CommitQuorum) || mayCountFormerVoters
	mayHaveCopy := func(id spec.ID) bool { return !lacking.Has(id) }
	if commits && !hasOtherQuorum && r.lacksMajority(mayHaveCopy) {
		r.noteMinority(keyMatch, hidden.MinorityOfCopies, fmt.Sprint("committed ", r.numbers[keyCommit]))
	}
}

func (r *stateReader) compareVotesGranted() {
	term := r.a.After.CurrentTerm
	var granted spec.Set
	for _, item := range r.byServer(keyGranted) {
		if item.value.Type != gjson.True {
			continue
		}
		granted.Add(item.id)
		voter := r.currentState(item.id, spec.HasVote)
		if voter == nil || item.id == r.a.Server {
			continue
		}
		if voter.CurrentTerm < term || voter.CurrentTerm == term && voter.VotedFor != r.a.Server {
			r.askAbout(keyGranted, fmt.Sprintf("no vote of %s, whose state does not show it in term %d", r.g.NameOf(item.id), term))
		}
	}
	showsWin := r.a.Kind == spec.BecomeLeader && granted.Len() > 0 // a winner may clear the set
	granted.Add(r.a.Server)
	if showsWin && r.lacksMajority(granted.Has) {
		r.noteMinority(keyGranted, hidden.MinorityOfVotes, fmt.Sprint("won term ", term))
	}
}

// serverValue is what a tally has for one server.
type serverValue struct {
	id    spec.ID
	value gjson.Result
}

// byServer reads an object whose keys are servers, a list with a place for each of the servers 0, 1, 2 and so on, or a list of
// voters. It returns nil for anything else.
func (r *stateReader) byServer(k key) (items []serverValue) {
	tally := gjson.Parse(r.text(k))
	var named spec.Set
	for place, v := range tally.ForEach {
		name := place.Str
		switch {
		case !tally.IsArray(): // {"a":3,"b":2}
		case k == keyGranted && !v.IsBool(): // ["a","b"]
			name, v = v.String(), gjson.Result{Type: gjson.True}
		case len(tally.Array()) == r.g.Servers(): // [3,2,0]
			name = strconv.Itoa(len(items))
		}
		id := r.g.Find(r.renamed(name))
		if id == spec.Nil || named.Has(id) {
			addKey(&r.g.Recording.Ignored, k.String()+" (where it is not by server)")
			return nil
		}
		named.Add(id)
		items = append(items, serverValue{id, v})
	}
	return items
}

// currentState returns another server if its last state has a field, and it has taken no step since. Otherwise it returns nil.
func (r *stateReader) currentState(id spec.ID, field spec.StateFields) *server {
	// Several files are read ahead of each other, also if one clock then merges them.
	hasOneClock := r.g.Conventions.Holds(conventions.InOrder)
	isOneFile := !r.g.Apart && !hasOneClock
	if s := r.g.server(id); r.g.WholeRun && isOneFile && s.Has&field != 0 {
		return s
	}
	return nil
}

// lacksMajority reports whether the servers that count are too few, both among the voters before the step and among those after it.
func (r *stateReader) lacksMajority(counts func(spec.ID) bool) bool {
	var counted spec.Set
	for i := range r.g.Servers() {
		if id := spec.ID(i + 1); counts(id) {
			counted.Add(id)
		}
	}
	isShort := func(shown spec.ConfigID) bool {
		voters := r.g.ConfigOf(cmp.Or(shown, r.g.Voters))
		return voters != nil && !voters.Quorum(counted)
	}
	return !r.g.hidesVoters && isShort(r.s.Config) && isShort(r.a.After.Config)
}

// askAbout puts the value of a key into the report, with what was expected instead.
func (r *stateReader) askAbout(k key, want string) {
	r.questions.WrongValue("", r.paths[k], r.text(k), want)
}

// noteMinority puts a step into the report for which the server's own tally has no majority. That points to the server, not to the trace.
func (r *stateReader) noteMinority(k key, about, step string) {
	r.questions.List = append(r.questions.List, adapters.Mistake{
		Rule: adapters.UnknownValue, About: about, Word: strconv.Quote(r.paths[k]),
		Text: fmt.Sprintf("server %s %s; its own %q is %s, which is no majority", r.g.NameOf(r.a.Server), step, r.paths[k], r.text(k)),
	})
}

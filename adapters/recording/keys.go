package recording

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// This file lists the documented keys of a state, and says which of them a name stands for.

// key is a documented key of a state. Saved states hold these numbers.
type key uint8

// The keys with numbers come first.
const (
	keyTerm key = iota
	keyCommit
	keyApplied
	keyLastIndex
	keyLastTerm
	keyLength
	keySnapshotIndex
	keySnapshotTerm
	keyStoredTerm
	keyStoredIndex
	keyStoredLastTerm
	keyServer
	keyGroup
	keyVote
	keyStoredVote
	keyLog
	keyConfig
	keyStateHash
	keyTime
	keyRole
	keySeq
	keyMatch
	keyGranted
	numKeys

	numNumbers = keyServer
)

// vocabulary has the documented paths of each key, and the meanings under which package names knows its other spellings.
var vocabulary = [numKeys]struct {
	paths  []string
	others []names.Key
}{
	keyServer:         {[]string{"server"}, []names.Key{names.Server}},
	keyGroup:          {[]string{"group"}, []names.Key{names.Group}},
	keyTime:           {[]string{"time"}, []names.Key{names.Time}},
	keyRole:           {[]string{"role"}, []names.Key{names.NewRole, names.Role}},
	keyTerm:           {[]string{"term"}, []names.Key{names.NewTerm, names.OwnTerm, names.Term}},
	keyVote:           {[]string{"votedFor"}, []names.Key{names.Vote}},
	keyCommit:         {[]string{"commitIndex"}, []names.Key{names.NewCommit, names.Commit}},
	keyApplied:        {[]string{"lastApplied"}, []names.Key{names.Applied}},
	keyLog:            {[]string{"log"}, []names.Key{names.Log}},
	keyLastIndex:      {[]string{"lastLogIndex"}, []names.Key{names.OwnLastIndex, names.LastIndex, names.EndOffset}},
	keyLastTerm:       {[]string{"lastLogTerm"}, []names.Key{names.OwnLastTerm, names.LastTerm}},
	keyLength:         {[]string{"logLength"}, []names.Key{names.Length}},
	keySnapshotIndex:  {[]string{"snapshotIndex", "snapshot.index", "snapshot.lastIncludedIndex"}, []names.Key{names.SnapshotIndex}},
	keySnapshotTerm:   {[]string{"snapshotTerm", "snapshot.term", "snapshot.lastIncludedTerm"}, []names.Key{names.SnapshotTerm}},
	keySeq:            {paths: []string{"seq"}},
	keyMatch:          {paths: []string{"matchIndex"}},
	keyGranted:        {paths: []string{"votesGranted"}},
	keyConfig:         {paths: []string{"config"}},
	keyStateHash:      {paths: []string{"stateHash"}},
	keyStoredTerm:     {paths: []string{"stored.term", "stored.currentTerm"}},
	keyStoredVote:     {paths: []string{"stored.votedFor", "stored.vote"}},
	keyStoredIndex:    {paths: []string{"stored.lastLogIndex", "stored.lastIndex"}},
	keyStoredLastTerm: {paths: []string{"stored.lastLogTerm", "stored.lastTerm"}},
}

func (k key) String() string { return vocabulary[k].paths[0] }

// keys is a set of documented keys.
type keys uint32

func (k key) bit() keys { return 1 << k }

func (all keys) has(k key) bool { return all&k.bit() != 0 }

const (
	// ofEveryState are the basic keys, apart from the vote, which a serialiser may leave out, and the log, which has several forms.
	ofEveryState keys = 1<<keyServer | 1<<keyRole | 1<<keyTerm | 1<<keyCommit
	ofBasicState      = ofEveryState | 1<<keyVote | 1<<keyLog

	ofDisk keys = 1<<keyStoredTerm | 1<<keyStoredVote | 1<<keyStoredIndex | 1<<keyStoredLastTerm
	ofLog  keys = 1<<keyLog | 1<<keyLastIndex | 1<<keyLength
)

// rank says how surely a name stands for a key. Of two names for one key, the lower rank counts.
type rank uint8

const (
	mapped        rank = iota + 1 // the user's mapping says so
	documented                    // as in votedFor
	otherCase                     // as in VotedFor or voted_for
	otherSpelling                 // as in currentTerm; each further meaning in [vocabulary] ranks one higher

	inContext  = otherSpelling + 4 // likewise, but the rest of the line has decided it; see search.go
	lastResort = inContext + 4     // "isLeader" in place of a role
)

// meaning is what a name says, whatever its line and its value.
type meaning struct {
	path       string
	key        key
	rank       rank // 0 if it stands for no key
	resembles  keys // the keys from which the name differs in one letter
	mayReplace keys // those that it resembles less, as "lgo" and "comitIndx" do. That counts only in their place
	mayLabel   bool // its value may name an event
	mayNest    bool // documented paths go on in its object
}

// meanings caches each meaning by its path, since a line with a new layout looks up all its keys.
var meanings struct {
	sync.Map
	count atomic.Int32
}

const maxMeanings = 1 << 12

func meaningOf(path string) *meaning {
	if m, isKnown := meanings.Load(path); isKnown {
		return m.(*meaning)
	}
	m := newMeaning(strings.Clone(path))
	if meanings.count.Add(1)%maxMeanings == 0 {
		meanings.Clear()
	}
	meanings.Store(m.path, m)
	return m
}

func newMeaning(path string) *meaning {
	m := &meaning{path: path}
	if strings.HasPrefix(path, "_") { // it is the user's own
		return m
	}
	simple, inTable := strings.ReplaceAll(names.Simple(path), "idx", "index"), names.KeyOf(path)
	if strings.Contains(simple, "epoch") { // Kafka's states have other rules
		inTable = names.NoKey
	}
	m.mayLabel = inTable.Holds() == names.Title
	m.mayNest = simple == "snapshot" || isTypo(simple, "stored")
	for k := range numKeys {
		switch word := &vocabulary[k]; {
		case slices.Contains(word.paths, path):
			m.key, m.rank = k, documented
		case slices.Contains(simplePaths[k], simple):
			m.key, m.rank = k, otherCase
		case slices.Contains(word.others, inTable):
			m.key, m.rank = k, otherSpelling+rank(slices.Index(word.others, inTable))
		case isTypo(simple, simplePaths[k][0]):
			m.resembles |= k.bit()
		case inTable == names.NoKey && isLooseTypo(simple, simplePaths[k][0]):
			m.mayReplace |= k.bit()
		}
	}
	m.resembles &^= keyTime.bit() | keySeq.bit() | ofTallies // no rule needs them, and "timer" is an ordinary key
	return m
}

// simplePaths has the documented paths in the form of [names.Simple], in which votedFor and voted_for are equal.
var simplePaths = func() (all [numKeys][]string) {
	for k, word := range vocabulary {
		for _, path := range word.paths {
			all[k] = append(all[k], names.Simple(path))
		}
	}
	return all
}()

// isTypo is [adapters.IsTypo] for two simple names. It is quick if they differ at both ends, which one slip cannot cause.
func isTypo(name, of string) bool {
	sharesAnEnd := strings.HasPrefix(name, of[:1]) || strings.HasSuffix(name, of[len(of)-1:])
	return sharesAnEnd && adapters.IsTypo(name, of)
}

// isLooseTypo reports whether a name is no longer than another, begins alike, and has most of its letters.
func isLooseTypo(name, of string) bool {
	return len(name) <= len(of) && strings.HasPrefix(name, of[:1]) && adapters.Nearest(name, []string{of}) != ""
}

// fits reports whether a value has the type of a key. Under a name that is not the documented one, any other value is the user's own.
func fits(k key, v gjson.Result) bool {
	switch {
	case k == keyRole:
		return names.RoleOf(v.Str) != spec.UnknownRole
	case v.Type == gjson.Null, k == keyStateHash:
		return true
	case k < numNumbers:
		return v.Type == gjson.Number || v.Type == gjson.String // protobuf's JSON quotes large numbers
	case k == keyLog:
		return v.IsArray()
	case k == keyConfig:
		return namesVoters(v)
	}
	return v.Type == gjson.String || v.Type == gjson.Number
}

// keysOfField has the keys that may hold each value of a finding.
var keysOfField = [spec.NumFields][]key{
	spec.FieldServer: {keyServer}, spec.FieldRole: {keyRole}, spec.FieldTerm: {keyTerm}, spec.FieldVote: {keyVote},
	spec.FieldLastIndex: {keyLastIndex, keyLength, keyLog}, spec.FieldLastTerm: {keyLastTerm},
	spec.FieldCommit: {keyCommit}, spec.FieldApplied: {keyApplied}, spec.FieldConfig: {keyConfig},
	spec.FieldSnapshotIndex: {keySnapshotIndex}, spec.FieldSnapshotTerm: {keySnapshotTerm},
}

// span returns where a value of a finding stands in the text of a state.
func (l *line) span(text []byte, f spec.Field) (start, end int) {
	for _, k := range keysOfField[f] {
		if v := gjson.GetBytes(text, l.paths[k]); l.has(k) {
			return v.Index, v.Index + len(v.Raw)
		}
	}
	return 0, 0
}

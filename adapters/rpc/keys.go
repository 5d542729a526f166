package rpc

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
)

// key is a field of Figure 2.
type key struct {
	name      string   // the paper's
	spellings []string // in plain spelling, the most certain first
	opposites []string // of a truth value: spellings that say the contrary
	kind      valueKind
	field     spec.Field // what a finding calls it
}

type valueKind uint8

const (
	number valueKind = iota
	truth
	list
	server
)

func words(text string) []string { return strings.Fields(text) }

var (
	term = &key{name: "term", field: spec.FieldMessageTerm,
		spellings: words("term currentterm leaderterm candidateterm voteleaderidterm")}
	replyTerm = &key{name: "term", field: spec.FieldTerm,
		spellings: words("term currentterm followerterm voterterm replyterm voteleaderidterm")}
	candidateID = &key{name: "candidateId", kind: server, field: spec.FieldServer,
		spellings: words("candidateid candidate candidatename")}
	leaderID = &key{name: "leaderId", kind: server, field: spec.FieldServer,
		spellings: words("leaderid leader leadername")}
	lastLogIndex = &key{name: "lastLogIndex", field: spec.FieldMessageIndex,
		spellings: words("lastlogindex lastindex lastlogidindex lastentryindex candidatelastlogindex loglength")}
	lastLogTerm = &key{name: "lastLogTerm", field: spec.FieldMessageLogTerm,
		spellings: words("lastlogterm lastterm lastlogidterm lastlogidleaderidterm lastentryterm candidatelastlogterm logterm")}
	preVote = &key{name: "preVote", kind: truth,
		spellings: words("prevote isprevote ispre pre")}
	voteGranted = &key{name: "voteGranted", kind: truth, field: spec.FieldMessageResult,
		spellings: words("votegranted granted isgranted isvotegranted votegrant grant vote voted success ok accepted"),
		opposites: words("reject rejected denied")}
	prevLogIndex = &key{name: "prevLogIndex", field: spec.FieldMessageIndex,
		spellings: words("prevlogindex previndex prevlogentry prevlogidindex preventryindex baseindex prefixlen prefixlength")}
	prevLogTerm = &key{name: "prevLogTerm", field: spec.FieldMessageLogTerm,
		spellings: words("prevlogterm prevterm prevlogidterm prevlogidleaderidterm preventryterm baseterm prefixterm")}
	entries = &key{name: "entries", kind: list, field: spec.FieldMessageEntries,
		spellings: words("entries logentries newentries ents logs log suffix")}
	leaderCommit = &key{name: "leaderCommit", field: spec.FieldMessageCommit,
		spellings: words("leadercommit leadercommitindex leadercommitted leadercommittedindex commitindex committedindex commit committed commitlength")}
	success = &key{name: "success", kind: truth, field: spec.FieldMessageResult,
		spellings: words("success issuccess successful succeeded succ ok accepted accept"),
		opposites: words("reject rejected")}
	matchIndex = &key{name: "matchIndex", field: spec.FieldLastIndex,
		spellings: words("matchindex matchedindex matched ack")}
	lastIncludedIndex = &key{name: "lastIncludedIndex", field: spec.FieldMessageIndex,
		spellings: words("lastincludedindex lastincludeindex snapshotindex lastsnapshotindex snapshotlastindex lastlogindex lastindex")}
	lastIncludedTerm = &key{name: "lastIncludedTerm", field: spec.FieldMessageLogTerm,
		spellings: words("lastincludedterm lastincludeterm snapshotterm lastsnapshotterm snapshotlastterm lastlogterm lastterm")}

	entryTerm  = &key{name: "entryTerm", spellings: words("term logterm entryterm logidterm logidleaderidterm")}
	entryIndex = &key{name: "entryIndex", spellings: words("index logindex entryindex logidindex")}
)

// keyNames are the keys that a header may name.
var keyNames = words(`term candidateId leaderId lastLogIndex lastLogTerm preVote voteGranted prevLogIndex prevLogTerm entries
	leaderCommit success matchIndex lastIncludedIndex lastIncludedTerm entryTerm entryIndex`)

// naming is what a header says about a key: "PrevIdx", "!Rejected" or "Err=0".
type naming struct {
	spelling string
	opposite bool
	equals   string // the value that means true; empty if the field is true or false itself
}

func parseNaming(text string) (n naming) {
	text, n.opposite = strings.CutPrefix(text, "!")
	text, equals, compares := strings.Cut(text, "=")
	n.spelling = plain(text)
	if compares {
		n.equals = "=" + strings.Clone(equals)
	}
	return n
}

// found is a field that stands for a key.
type found struct {
	*field
	naming
}

// find returns the field of a structure that stands for a key. Its field is nil if there is none.
func (d *decoder) find(s *structure, k *key) found {
	if n, named := d.namings[k.name]; named {
		i := slices.IndexFunc(s.fields, func(f field) bool { return f.name == n.spelling || plain(f.path) == n.spelling })
		if i >= 0 && (n.equals != "" || k.fits(s.fields[i].value)) {
			return found{&s.fields[i], n}
		}
	}
	if f := s.first(k, k.spellings); f != nil {
		return found{field: f}
	}
	return found{s.first(k, k.opposites), naming{opposite: true}}
}

// first returns the field with the first of the spellings whose value fits the key, or nil.
func (s *structure) first(k *key, spellings []string) *field {
	for _, spelling := range spellings {
		for i := range s.fields {
			if f := &s.fields[i]; f.spelled(spelling) && k.fits(f.value) {
				return f
			}
		}
	}
	return nil
}

// fits reports whether a key can have a value.
func (k *key) fits(v gjson.Result) bool {
	n, isWhole := whole(v)
	switch k.kind {
	case number:
		return isWhole
	case truth:
		return v.IsBool() || isWhole && (n == 0 || n == 1) && k != voteGranted // a vote may be for server 1
	case list:
		return v.IsArray() || v.Type == gjson.Null || isWhole && n >= 0
	}
	return v.Type == gjson.String || v.Type == gjson.Number
}

// isTrue reads a truth value.
func (f found) isTrue() bool {
	is := f.value.Bool()
	if f.equals != "" {
		is = "="+f.value.String() == f.equals
	}
	return is != f.opposite
}

// has reports whether a structure has one of the keys.
func (d *decoder) has(s *structure, keys ...*key) bool {
	return slices.ContainsFunc(keys, func(k *key) bool { return d.find(s, k).field != nil })
}

// take is [decoder.find] for a key that is used. It notes how the key was read, for the report and to underline it.
// within is the key of the structure in its line.
func (d *decoder) take(s *structure, k *key, within string) found {
	f := d.find(s, k)
	if f.field == nil {
		return f
	}
	known := func(r reading) bool {
		return r.key == k.name && r.field == k.field && r.within == within && r.path == f.path
	}
	if !slices.ContainsFunc(d.readings, known) && len(d.readings) < maxReadings {
		d.readings = append(d.readings, reading{k.name, k.field, strings.Clone(within), strings.Clone(f.path)})
		d.unreported = true
	}
	return f
}

// reading is a place where a key was found.
type reading struct {
	key          string
	field        spec.Field
	within, path string
}

// maxReadings bounds the list, in case the keys never repeat.
const maxReadings = 64

// leavesOut reports whether a line without a key has the value 0 there. Many serialisers leave that out.
func (d *decoder) leavesOut(k *key) bool { return !d.writesZeros && d.seen(k) }

// seen reports whether an earlier line had a key.
func (d *decoder) seen(k *key) bool {
	return slices.ContainsFunc(d.readings, func(r reading) bool { return r.key == k.name })
}

// report tells a group how the keys were read.
func (d *decoder) report(g *spec.Group) {
	for _, r := range d.readings {
		text := r.key
		if r.path != r.key {
			text += " = " + r.path
		}
		if !slices.Contains(g.Keys, text) {
			g.Keys = append(g.Keys, text)
		}
	}
	d.unreported = false
}

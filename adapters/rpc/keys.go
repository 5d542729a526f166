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
	parts     []string // of any other spelling: one word of each, as in "prev", "index|entry"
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
		spellings: words("term currentterm leaderterm candidateterm senderterm requestterm nextterm voteleaderidterm")}
	replyTerm = &key{name: "term", field: spec.FieldTerm,
		spellings: words("term currentterm followerterm voterterm replyterm responseterm respterm voteleaderidterm")}
	candidateID = &key{name: "candidateId", kind: server, field: spec.FieldServer,
		spellings: words("candidateid candidate candidatename")}
	leaderID = &key{name: "leaderId", kind: server, field: spec.FieldServer,
		spellings: words("leaderid leader leadername")}
	lastLogIndex = &key{name: "lastLogIndex", field: spec.FieldMessageIndex,
		spellings: words("lastlogindex lastindex lastlogidindex lastentryindex loglength"),
		parts:     words("last index")}
	lastLogTerm = &key{name: "lastLogTerm", field: spec.FieldMessageLogTerm,
		spellings: words("lastlogterm lastterm lastlogidterm lastlogidleaderidterm lastentryterm logterm"),
		parts:     words("last term")}
	preVote = &key{name: "preVote", kind: truth,
		spellings: words("prevote isprevote ispre pre")}
	voteGranted = &key{name: "voteGranted", kind: truth, field: spec.FieldMessageResult,
		spellings: words("votegranted granted isgranted isvotegranted votegrant grant vote voted success ok accepted result"),
		opposites: words("reject rejected denied"),
		parts:     words("vote|grant|agree|accept|approv|succe")}
	prevLogIndex = &key{name: "prevLogIndex", field: spec.FieldMessageIndex,
		spellings: words("prevlogindex previndex prevlogentry prevlogidindex preventryindex baseindex prefixlen prefixlength"),
		parts:     words("prev index")}
	prevLogTerm = &key{name: "prevLogTerm", field: spec.FieldMessageLogTerm,
		spellings: words("prevlogterm prevterm prevlogidterm prevlogidleaderidterm preventryterm baseterm prefixterm"),
		parts:     words("prev term")}
	entries = &key{name: "entries", kind: list, field: spec.FieldMessageEntries,
		spellings: words("entries logentries newentries ents logs log suffix entry logentry"),
		parts:     words("entries")}
	leaderCommit = &key{name: "leaderCommit", field: spec.FieldMessageCommit,
		spellings: words("leadercommit leadercommitindex leadercommitted leadercommittedindex commitindex committedindex commit committed commitlength"),
		parts:     words("commit")}
	success = &key{name: "success", kind: truth, field: spec.FieldMessageResult,
		spellings: words("success issuccess successful succeeded succ ok accepted accept result"),
		opposites: words("reject rejected"),
		parts:     words("agree|accept|succe")}
	matchIndex = &key{name: "matchIndex", field: spec.FieldLastIndex,
		spellings: words("matchindex matchedindex matched ack")}
	lastIncludedIndex = &key{name: "lastIncludedIndex", field: spec.FieldMessageIndex,
		spellings: words("lastincludedindex lastincludeindex snapshotindex lastsnapshotindex snapshotlastindex lastlogindex lastindex")}
	lastIncludedTerm = &key{name: "lastIncludedTerm", field: spec.FieldMessageLogTerm,
		spellings: words("lastincludedterm lastincludeterm snapshotterm lastsnapshotterm snapshotlastterm lastlogterm lastterm")}

	entryTerm  = &key{name: "entryTerm", spellings: words("term logterm entryterm logidterm logidleaderidterm")}
	entryIndex = &key{name: "entryIndex", spellings: words("index logindex entryindex logidindex")}
)

// rejectedIndex are the spellings of a number that is 0 in a reply that agrees.
var rejectedIndex = words("rejected rejectindex rejectedindex")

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
	guessed bool // its name only resembles the key
}

// find returns the field of a structure that stands for a key. Its field is nil if there is none.
func (d *decoder) find(s *structure, k *key) found {
	if n, named := d.namings[k.name]; named {
		i := slices.IndexFunc(s.fields, func(f field) bool { return f.name == n.spelling || plain(f.path) == n.spelling })
		if i >= 0 && (n.equals != "" || k.fits(s.fields[i].value)) {
			return found{field: &s.fields[i], naming: n}
		}
	}
	if f := s.first(k, k.spellings); f != nil {
		return found{field: f}
	}
	if f := s.first(k, k.opposites); f != nil {
		return found{field: f, naming: naming{opposite: true}}
	}
	if f := s.named(rejectedIndex...); f != nil && k == success && f.value.Type == gjson.Number && f.value.Num >= 0 {
		return found{field: f, naming: naming{opposite: true}}
	}
	return found{field: s.resembling(k), guessed: true}
}

// misleading are words that give a name with the right parts another meaning: lastAppliedIndex, alreadyVoted.
var misleading = words("appl includ snap conflict voter already has not pre next commit term reject den refus fail un dis")

// resembling returns the only field whose name has the parts of a key, or nil.
func (s *structure) resembling(k *key) (only *field) {
	if k.parts == nil {
		return nil
	}
	for i := range s.fields {
		f := &s.fields[i]
		rest, hasParts := withoutParts(f.name, k.parts)
		isFlag := k.kind == truth && f.value.IsBool()
		fits := isFlag || k.kind == number && k.fits(f.value) || k.kind == list && f.value.IsArray()
		switch {
		case !hasParts, !fits, contains(rest, misleading...):
		case only != nil:
			return nil
		default:
			only = f
		}
	}
	return only
}

// withoutParts returns what is left of a name without one word of each part, and whether it has them all.
func withoutParts(name string, parts []string) (rest string, hasParts bool) {
	for _, part := range parts {
		length := len(name)
		for word := range strings.SplitSeq(part, "|") {
			name = strings.Replace(name, word, "", 1)
		}
		if len(name) == length {
			return "", false
		}
	}
	return name, true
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
	if f.field != nil {
		d.note(k, within, f.field)
	}
	return f
}

func (d *decoder) note(k *key, within string, f *field) {
	known := func(r reading) bool {
		return r.key == k.name && r.field == k.field && r.within == within && r.path == f.path
	}
	if f.path != "" && !slices.ContainsFunc(d.readings, known) && len(d.readings) < maxReadings {
		d.readings = append(d.readings, reading{key: k.name, field: k.field, within: strings.Clone(within), path: strings.Clone(f.path)})
		d.unreported = true
	}
}

// reading is a place where a key was found.
type reading struct {
	key          string
	field        spec.Field
	within, path string
	code         string // of a result that was learned: the value that agrees
}

// maxReadings bounds the list, in case the keys never repeat.
const maxReadings = 64

// leavesOut reports whether a line without a key has the value 0 there. Many serialisers leave that out.
func (d *decoder) leavesOut(k *key) bool { return !d.writesZeros && d.seen(k) }

// seen reports whether an earlier line had a key.
func (d *decoder) seen(k *key) bool {
	return slices.ContainsFunc(d.readings, func(r reading) bool { return r.key == k.name && r.code == "" })
}

// report tells a group how the keys were read.
func (d *decoder) report(g *spec.Group) {
	for _, r := range d.readings {
		text := r.key
		switch {
		case r.code != "":
			text += " from " + r.path + "=" + r.code + " (guessed)"
		case r.path != r.key:
			text += " from " + r.path
		}
		if !slices.Contains(g.Keys, text) {
			g.Keys = append(g.Keys, text)
		}
	}
	d.unreported = false
}

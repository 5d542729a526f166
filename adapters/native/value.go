package native

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec"
)

// values reads the values of a line and collects what is wrong with them. A value is read exactly
// or not at all: one of the wrong type makes the line damaged, with a reason that names the key.
type values struct {
	warning  *spec.Rule
	bad      string // why the line is damaged; empty if it is not
	place    string // the key of the object that is being read; empty at the top of the line
	mistakes adapters.Mistakes
}

// problems returns what is wrong so far, or nil if nothing is.
func (vs *values) problems() *values {
	if vs.warning == nil && vs.bad == "" && len(vs.mistakes.List) == 0 {
		return nil
	}
	return new(*vs)
}

// include adds the problems of a part of the line. They may be nil.
func (vs *values) include(part *values) {
	if part != nil {
		vs.warning, vs.bad = cmp.Or(vs.warning, part.warning), cmp.Or(vs.bad, part.bad)
		vs.mistakes.List = append(vs.mistakes.List, part.mistakes.List...)
	}
}

// warn notes a Q rule that the line breaks; the first counts.
func (vs *values) warn(r *spec.Rule) {
	if vs.warning == nil {
		vs.warning = r
	}
}

// maxKeys is how many keys of an object are checked for duplicates. No valid object has that many.
const maxKeys = 24

// object calls visit for each member of an object. A duplicate key gets a warning, and its last value wins.
func (vs *values) object(key string, v gjson.Result, visit func(key string, v gjson.Result)) {
	if !v.IsObject() {
		vs.wrong(key, v, "an object")
		return
	}
	place := vs.place
	vs.place = key
	var seen [maxKeys]string
	n := 0
	v.ForEach(func(k, v gjson.Result) bool {
		if slices.Contains(seen[:n], k.Str) {
			vs.warn(adapters.DuplicateKey)
		} else if n < maxKeys {
			seen[n] = k.Str
			n++
		}
		visit(k.Str, v)
		return vs.bad == ""
	})
	vs.place = place
}

// list calls visit for every item of a list.
func (vs *values) list(key string, v gjson.Result, visit func(v gjson.Result)) {
	if !v.IsArray() {
		vs.wrong(key, v, "a list")
		return
	}
	v.ForEach(func(_, v gjson.Result) bool {
		visit(v)
		return vs.bad == ""
	})
}

func (vs *values) text(key string, v gjson.Result) string {
	if v.Type != gjson.String {
		vs.wrong(key, v, "a string")
	}
	return v.Str
}

func (vs *values) truth(key string, v gjson.Result) bool {
	if v.Type != gjson.True && v.Type != gjson.False {
		vs.wrong(key, v, "true or false")
	}
	return v.Type == gjson.True
}

// number reads a whole number from 0 to 2^64-1.
func (vs *values) number(key string, v gjson.Result) uint64 {
	if v.Type == gjson.Number {
		if n, err := strconv.ParseUint(v.Raw, 10, 64); err == nil {
			return n
		}
	}
	want := "a whole number from 0 to 2^64-1"
	if v.Raw == "-1" && (strings.HasSuffix(key, "Index") || key == "lastApplied" || key == "leaderCommit") {
		want = countsFromOne
	}
	vs.wrong(key, v, want)
	return 0
}

// maxExact is the largest integer up to which a double holds every integer.
const maxExact = "9007199254740992"

// name reads the name of a server: a string, or a whole number, which stands for its digits.
func (vs *values) name(key string, v gjson.Result) string {
	name := v.Str
	if v.Type == gjson.Number && digits(v.Raw) {
		name = v.Raw
		// Many JSON tools round such numbers, which could merge two servers.
		if len(name) > len(maxExact) || len(name) == len(maxExact) && name > maxExact {
			vs.warn(adapters.InexactNumber)
		}
	}
	if name == "" {
		vs.wrong(key, v, "the name of a server (a string or a whole number)")
	}
	return name
}

// server reads a name into a field.
func (r *reader) server(key string, v gjson.Result, to *string) {
	if r.name(key, v) != "" {
		r.Text(v, to)
	}
}

// count reads a number into a field.
func (r *reader) count(key string, v gjson.Result, to *uint64) {
	if v.Type != gjson.Number || !r.Uint(v, to) {
		r.number(key, v) // says what is wrong
	}
}

// vote reads votedFor. Both null and "" mean no vote.
func (r *reader) vote(v gjson.Result, to *string) {
	switch {
	case v.Type == gjson.Null || v.Type == gjson.String && v.Str == "":
	case v.Type != gjson.String && !digits(v.Raw):
		r.wrong("votedFor", v, "a server's name, or null for no vote")
	default:
		r.server("votedFor", v, to)
	}
}

// other notes a key that is not one of the known ones.
func (r *reader) other(key string, v gjson.Result, known []string) {
	r.unknown(key, known)
	r.Skip(key, v)
}

func digits(s string) bool {
	for i := range len(s) {
		if s[i]-'0' > 9 {
			return false
		}
	}
	return s != ""
}

// token is a hash or the id of a message: a whole number, or any string.
type token struct {
	given, isText bool
	number        uint64
	text          string
}

func (r *reader) token(key string, v gjson.Result, t *token) {
	if t.given, t.isText = true, v.Type == gjson.String; t.isText {
		r.Text(v, &t.text)
	} else {
		r.count(key, v, &t.number)
	}
}

// identity is the token as the id of a message. A string of digits is that number, and any other string is hashed.
func (t *token) identity() uint64 {
	if !t.isText {
		return t.number
	}
	if digits(t.text) {
		if n, err := strconv.ParseUint(t.text, 10, 64); err == nil {
			return n
		}
	}
	return adapters.Hash(t.text)
}

// hash is the token as a hash. Up to 16 hexadecimal digits are the hash itself, and any other string is hashed.
func (t *token) hash() uint64 {
	if !t.isText {
		return t.number
	}
	if h, ok := adapters.Hexadecimal(t.text); ok {
		return h
	}
	return adapters.Hash(t.text)
}

package entry

import (
	"cmp"
	"math"
	"math/bits"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
)

// This file hashes commands. It normalises their JSON, and gives all no-ops one hash.

// Hashing is a way to hash. A hash cannot be converted, so a resumed check goes on hashing as it began.
type Hashing struct {
	// byText is set when we resume a check that release d7822ec8 has saved. That release hashed the raw text, with its escapes.
	byText bool
	// ofEmpty is the hash of an empty object or array. It is 0 in a check that an earlier release has saved, which erases the key above it.
	ofEmpty uint64
	// keepsEmpty says that a null or empty field counts. It does in the hashes that release 90093004 or an earlier one has saved.
	keepsEmpty bool
}

// Usual is the way of a new check.
var Usual = Hashing{ofEmpty: adapters.Hash("{}")}

// HashOfNoOps is the hash of every no-op, however it is written.
var HashOfNoOps = adapters.Hash("no-op")

// ForData returns the way to hash the data of a state machine, in which a key with an empty value is still a key.
func (h Hashing) ForData() Hashing {
	h.keepsEmpty = true
	return h
}

// OfCommand returns the hash of the parts of a command, each as JSON or empty: the command itself, a key and a value.
func (h Hashing) OfCommand(command, key, value string) (hash uint64) {
	h.byText, h.ofEmpty = false, Usual.ofEmpty // no release has hashed a state in those ways
	if !h.keepsEmpty && key != "" && isEmpty(value) {
		value = ""
	}
	if key == "" && IsNoOp(cmp.Or(command, value)) {
		return HashOfNoOps
	}
	for _, text := range [...]string{command, key, value} {
		if text != "" {
			hash = 31*hash + h.Of(text)
		}
	}
	return hash
}

// HashOfValue returns the hash of a part of an entry, or 0 if that is empty.
func HashOfValue(text string) uint64 {
	if text == "" {
		return 0
	}
	if hash := Usual.Of(text); !Usual.isOfEmpty(hash) {
		return hash
	}
	return 0
}

// isEmpty reports whether a value is absent, null, "", [], or an object with only such fields.
func isEmpty(text string) bool { return HashOfValue(text) == 0 }

// IsNoOp reports whether a command is the word for a no-op, or an object that has only that to say, as {"type":"noop"} does.
func IsNoOp(text string) bool {
	const longest = 40
	if len(text) > longest || strings.IndexByte(text, 'p') < 0 && strings.IndexByte(text, 'P') < 0 {
		return false
	}
	isWord := func(v gjson.Result) bool { return names.Simple(v.Str) == "noop" || names.Simple(v.Str) == "nop" }
	v := gjson.Parse(text)
	if !v.IsObject() {
		return isWord(v)
	}
	for key, inner := range v.ForEach {
		isKind := names.KeyOf(key.Str) == names.Action || names.KeyOf(key.Str) == names.Command
		if isKind && isWord(inner) || isWord(key) && inner.Type != gjson.False {
			return true
		}
	}
	return false
}

// Of hashes a value. Equal JSON has one hash, whatever its white space, its escapes and the order of its keys.
// A field that is null or empty counts as absent, since many serialisers drop it on the way to a follower.
func (h Hashing) Of(text string) (sum uint64) {
	if text[0] != '{' && text[0] != '[' {
		if h.byText {
			return adapters.Hash(text)
		}
		return adapters.Hash(canonical(text))
	}
	keepsAll := h.keepsEmpty || text[0] == '[' || isBareVariant(text)
	for key, v := range gjson.Parse(text).ForEach {
		if inner := h.Of(v.Raw); keepsAll || !h.isOfEmpty(inner) {
			sum += bits.RotateLeft64(inner, 17) * (adapters.Hash(key.String()) | 1)
		}
	}
	return cmp.Or(sum, h.ofEmpty)
}

var hashOfNull, hashOfNoText = adapters.Hash("null"), adapters.Hash(`""`)

func (h Hashing) isOfEmpty(hash uint64) bool {
	return hash == h.ofEmpty || hash == hashOfNull || hash == hashOfNoText
}

// isBareVariant reports whether an object says all by its only key, as {"Increment":{}} does.
func isBareVariant(object string) bool {
	_, value, _ := strings.Cut(object[:len(object)-1], `":`)
	value = strings.TrimSpace(value)
	return value == "{}" || value == "[]"
}

// canonical returns one way to write a string or a number. A whole number keeps its digits, which a float may not hold.
func canonical(text string) string {
	if text[0] == '"' {
		if strings.IndexByte(text, '\\') < 0 {
			return text
		}
		return `"` + gjson.Parse(text).Str + `"`
	}
	n, err := strconv.ParseFloat(text, 64)
	switch {
	case err != nil, !strings.ContainsAny(text, ".eE"):
		return text
	case n == math.Trunc(n):
		return strconv.FormatFloat(n, 'f', 0, 64)
	}
	return strconv.FormatFloat(n, 'g', -1, 64)
}

package entry

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
)

// A hook writes every field of an entry, also those that each server keeps for itself. This file says which of the fields beside
// the command may differ between copies: flags, times, counts of acknowledgements, and those that only a leader has.

// fields are those of a copy beside its command. Each is a hash of its name and its value, and an empty one is left out.
type fields struct {
	isKnown  bool
	ofAll    uint64   // the sum of those that every copy must have
	optional []uint64 // those that only leaders may have
	variants []uint64 // the names of the empty objects at any depth of the entry
}

// add takes a field, and returns its hash. In an entry without the key of a command, any field may be the command.
func (f *fields) add(o *otherKey, hasCommand bool) uint64 {
	hash := HashOfValue(o.value.Raw) * hashOfName(o.name)
	switch {
	case hash == 0, o.use == names.OfServer && !isText(o.value):
	case o.use == names.OfCommand, !hasCommand:
		f.ofAll += hash
	case !o.value.IsBool():
		f.optional = append(f.optional, hash)
	}
	return hash
}

// hashOfName is odd, so that a product with it loses no bit.
func hashOfName(name string) uint64 { return adapters.Hash(name) | 1 }

// isText reports whether a value is a string that is no flag, time or count, as that of "createdBy" is.
func isText(v gjson.Result) bool {
	isFlag := slices.Contains([]string{"true", "false"}, strings.ToLower(v.Str))
	return v.Type == gjson.String && !isFlag && strings.IndexAny(v.Str, "0123456789") != 0 && !strings.Contains(v.Str, ":")
}

// addVariants finds the keys that may say all by their names, as in {"id":1,"lock":{}}. No hash has them, since an empty field
// counts as absent.
func (f *fields) addVariants(p *Plan) {
	f.addEmptyObjects("command", p.command)
	f.addEmptyObjects("value", p.value)
	for _, o := range p.others {
		if o.use != names.OfServer || o.value.Raw == "{}" { // Go writes a set as {"acks":{"b":{}}}
			f.addEmptyObjects(o.name, o.value)
		}
	}
}

func (f *fields) addEmptyObjects(name string, v gjson.Result) {
	if v.Raw == "{}" {
		f.variants = append(f.variants, adapters.Hash(name))
	} else if v.Type == gjson.JSON {
		for key, inner := range v.ForEach {
			f.addEmptyObjects(key.Str, inner)
		}
	}
}

// isOtherVariant reports whether each of two copies has an empty object that the other lacks.
func (f *fields) isOtherVariant(other *fields) bool {
	return !isSubset(f.variants, other.variants) && !isSubset(other.variants, f.variants)
}

func isSubset(part, whole []uint64) bool {
	return !slices.ContainsFunc(part, func(hash uint64) bool { return !slices.Contains(whole, hash) })
}

// agreesWith reports whether a further copy has the fields of the earlier ones. All followers have the same, and a leader has
// at least those.
func (known *firstCopy) agreesWith(c *Contents, isOfLeader bool) bool {
	first := &known.contents
	if !first.fields.isKnown { // release 2195d052 has saved only their sum
		return first.unread == c.unread
	}
	own, shared := c.fields.optional, known.ofFollower.optional
	hasNoMore := isSubset(own, shared) && isSubset(own, first.fields.optional)
	return first.fields.ofAll == c.fields.ofAll && isSubset(shared, own) && (isOfLeader || hasNoMore)
}

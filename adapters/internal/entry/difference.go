package entry

import (
	"maps"
	"strings"

	"github.com/tidwall/gjson"
)

// This file says in what two commands differ. Serialisers drop empty fields and zeros, and a leader may hold a command as an object
// while its followers have bytes. So only a difference in a value proves a fault.

// difference is the worst that two commands have.
type difference uint8

const (
	inEmptyParts difference = iota
	inZeros
	inForm
	inPresence // only one copy has a command
	inValue
)

// isReordered reports whether two copies have the same fields, and another of them was taken for the command, as of "op" and "data".
func (c *Contents) isReordered(other *Contents) bool {
	hasSameRest := HashOfValue(c.key) == HashOfValue(other.key) && HashOfValue(c.value) == HashOfValue(other.value) &&
		isSubset(c.fields.optional, other.fields.optional) && isSubset(other.fields.optional, c.fields.optional)
	return c.hasOtherKey(other) && hasSameRest && c.sumOfFields() == other.sumOfFields()
}

// sumOfFields counts the command as one of the fields that all copies must have.
func (c *Contents) sumOfFields() uint64 {
	hash := HashOfValue(c.command)
	if len(c.command) >= maxText && c.key+c.value == "" { // its end may not be kept
		hash = c.hash
	}
	return c.fields.ofAll + hash*c.keyOfCommand
}

// hasOtherKey reports whether two commands are known to stand under different keys.
func (c *Contents) hasOtherKey(other *Contents) bool {
	return c.keyOfCommand != other.keyOfCommand && c.keyOfCommand != 0 && other.keyOfCommand != 0
}

// parts returns the values that make up the command, each as JSON or empty.
func (c *Contents) parts() [3]string { return [...]string{c.command, c.key, c.value} }

// differenceFrom compares the first copy of an entry with another. isSure says that a value differs which has one type in both,
// in a part that is kept.
func (c *Contents) differenceFrom(other *Contents) (worst difference, isSure bool) {
	own, others := c.parts(), other.parts()
	switch {
	case c.hash == 0, other.hash == 0:
		return inPresence, false
	case c.kind != other.kind, c.hasOtherKey(other) && c.unread|other.unread != 0: // one may have both keys
		return inForm, false
	case !c.fields.isKnown && c.command == other.command: // release 2195d052 has saved the key and the value only within the entry
		own, others = [3]string{c.text}, [3]string{other.text}
	case !c.fields.isKnown:
		others = [3]string{other.command}
	}
	for i := range own {
		found, kind := differenceOfParts(own[i], others[i]), typeOf(own[i])
		isKept := len(own[i]) < maxText || kind == gjson.String && !strings.HasPrefix(others[i], own[i]) // the end of a long one is unknown
		worst, isSure = max(worst, found), isSure || found == inValue && isKept && kind == typeOf(others[i])
	}
	return worst, isSure
}

// typeOf returns the JSON type of a value. False stands for both truth values.
func typeOf(text string) gjson.Type {
	if t := gjson.Parse(text).Type; t != gjson.True {
		return t
	}
	return gjson.False
}

// differenceOfParts compares two values, each as JSON or empty.
func differenceOfParts(one, other string) difference {
	a, b := gjson.Parse(one), gjson.Parse(other)
	switch {
	case HashOfValue(one) == HashOfValue(other):
		return inEmptyParts
	case one == "" && isZero(b), other == "" && isZero(a), differOnlyInZeros(a, b):
		return inZeros
	case a.IsObject() && mayBeBytes(b), b.IsObject() && mayBeBytes(a):
		return inForm
	}
	return inValue
}

func isZero(v gjson.Result) bool { return v.Raw == "0" || v.Raw == "false" }

// mayBeBytes reports whether a value may be an encoded object: a string, or a list of several numbers.
func mayBeBytes(v gjson.Result) bool {
	return v.Type == gjson.String || v.IsArray() && v.Get("1").Type == gjson.Number
}

// differOnlyInZeros reports whether one of two values is the other without some fields that are 0 or false. Many serialisers
// leave those out, but in some languages an absent field means something else.
func differOnlyInZeros(a, b gjson.Result) bool {
	if a.Raw == b.Raw {
		return true
	}
	if !a.IsObject() || !b.IsObject() {
		return false
	}
	ofA, ofB := a.Map(), b.Map()
	isAbsent := func(_ string, v gjson.Result) bool { return isEmpty(v.Raw) }
	maps.DeleteFunc(ofA, isAbsent)
	maps.DeleteFunc(ofB, isAbsent)
	if len(ofA) < len(ofB) {
		ofA, ofB = ofB, ofA
	}
	for name, v := range ofA {
		other, isShared := ofB[name]
		if isLeftOut := !isShared && isZero(v); !isLeftOut && !differOnlyInZeros(v, other) {
			return false
		}
		delete(ofB, name)
	}
	return len(ofB) == 0 &&
		len(ofA) > 0 // otherwise they are two variants without fields
}

package entry

import (
	"maps"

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
	sum := func(c *Contents) uint64 { return c.unread + HashOfValue(c.command)*c.keyOfCommand }
	return c.hasOtherKey(other) && c.key == other.key && c.value == other.value && sum(c) == sum(other)
}

// hasOtherKey reports whether two commands are known to stand under different keys.
func (c *Contents) hasOtherKey(other *Contents) bool {
	return c.keyOfCommand != other.keyOfCommand && c.keyOfCommand != 0 && other.keyOfCommand != 0
}

func (c *Contents) differenceFrom(other *Contents) difference {
	switch {
	case c.hash == 0, other.hash == 0:
		return inPresence
	case c.kind != other.kind, c.hasOtherKey(other):
		return inForm
	}
	return max(differenceOfParts(c.command, other.command), differenceOfParts(c.key, other.key), differenceOfParts(c.value, other.value))
}

// hasFormOf reports whether the parts of two commands have the same types. The end of a long part is not kept, and may have had a zero.
func (c *Contents) hasFormOf(other *Contents) bool {
	isAlike := func(a, b string) bool { return len(a) < maxText && typeOf(a) == typeOf(b) }
	return isAlike(c.command, other.command) && isAlike(c.key, other.key) && isAlike(c.value, other.value)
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

package value

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Logs are JSON or text, which have fewer forms than TLA+. A list may stand for a sequence, a set
// or a function; an object for a function on anything; a string for a number.

// Shows says whether v may be the value that a log shows. If the forms do not match at all, the
// log may use an encoding of its own, and the answer is Maybe.
func Shows(shown, v Value) Truth {
	x, y := shown.o, v.o
	switch {
	case x.kind == KindUnknown || y.kind == KindUnknown:
		return Maybe
	case x.kind <= KindString && y.kind <= KindString:
		return showsScalar(shown, v)
	case x.kind <= KindString:
		if list, ok := listed(x.text); ok && (v.IsSet() || y.kind == KindSequence) {
			return Shows(list, v)
		}
		return Is(!x.model).And(Maybe)
	case y.kind <= KindString: // a log may write None as [] or {}
		return Is(!y.model || x.size() == 0).And(Maybe)
	case !x.unknown && Identical(shown, v):
		return Yes
	case v.IsSet() && shown.IsSet():
		return showsSet(members(shown), v)
	case v.IsSet() && x.kind == KindSequence:
		return showsSet(x.allItems(), v)
	case v.IsSet() || shown.IsSet():
		return Maybe
	case x.kind == KindFunction:
		return showsFunction(x.allKeys(), x.allItems(), v)
	}
	return showsList(x.allItems(), v)
}

// listed reads a list of words or numbers as text logs print it: [a b], {1, 2} or <<"a">>.
func listed(text string) (list Value, ok bool) {
	if text == "" || !strings.Contains("[{<", text[:1]) || !wordList.MatchString(text) {
		return Unknown, false
	}
	var items []Value
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(`[]{}<>, "'`, r) }) {
		items = append(items, String(word))
	}
	return Tuple(items...), true
}

var wordList = regexp.MustCompile(`^(\[|\{|<<)([\w, -]|"[\w-]+"|'[\w-]+')*(\]|\}|>>)$`)

func showsScalar(shown, v Value) Truth {
	switch x, y := shown.o, v.o; {
	case shown == v:
		return Yes
	case len(y.items) > 0: // see [Fresh]
		_, in := Member(shown, y.items[0])
		return Is(x.text == y.text).Or(in.Not())
	case x.kind == KindString && y.kind == KindInt:
		return Is(x.text == strconv.FormatInt(v.n, 10))
	case x.kind == KindInt && y.kind == KindString:
		n, err := strconv.ParseInt(y.text, 10, 64)
		return Is(err == nil && n == shown.n)
	case x.kind == KindString && y.kind == KindBool:
		return Is(strings.EqualFold(x.text, v.String()))
	}
	return Equal(shown, v)
}

// showsList says whether a list shows a function: its values in order, or pairs of key and value.
func showsList(shown []Value, f Value) Truth {
	have := f.o.allItems()
	answer := Is(len(shown) == len(have))
	for i := 0; i < len(shown) && answer != No; i++ {
		answer = answer.And(Shows(shown[i], have[i]))
	}
	if f.o.kind == KindSequence || answer == Yes {
		return answer
	}
	var keys, items []Value
	for _, pair := range shown {
		if pair.o.kind == KindSequence && pair.o.size() == 2 {
			keys, items = append(keys, pair.o.item(0)), append(items, pair.o.item(1))
		}
	}
	switch {
	case len(keys) > 0 && len(keys) == len(shown) && showsFunction(keys, items, f) != No:
		return showsFunction(keys, items, f)
	case len(shown) == len(have) && consecutive(f.o.allKeys()) && f.o.key(0).n == 0:
		return answer
	}
	return Maybe // a bag as a list, say
}

// showsSet says whether every shown member is in a set, and every member is shown.
func showsSet(shown []Value, set Value) Truth {
	if set = finite(set); !set.IsSet() {
		return Maybe
	}
	have := members(set)
	covered := make([]Truth, len(have))
	answer := Is(!set.o.open).Or(Maybe)
	for _, s := range shown {
		if i, ok := find(have, s); ok && !set.o.unknown && covered[i] != Yes {
			covered[i] = Yes
			continue
		}
		in := openly(set.o.open)
		for i, m := range have {
			t := Shows(s, m)
			in, covered[i] = in.Or(t), covered[i].Or(t)
		}
		if answer = answer.And(in); answer == No {
			return No
		}
	}
	for _, t := range covered {
		answer = answer.And(t)
	}
	return answer
}

// showsFunction says whether f has these values for these keys. Other keys may have any value.
func showsFunction(keys, items []Value, f Value) Truth {
	answer := Yes
	for i := 0; i < len(keys) && answer != No; i++ {
		k, in := key(f, keys[i])
		if in == Yes {
			in = Shows(items[i], Apply(f, k))
		}
		if !items[i].IsUnknown() { // null may stand for a field that the record does not have
			answer = answer.And(in)
		}
	}
	return answer
}

// Key returns the key of a function that a log shows as x; Unknown if there is not exactly one.
func Key(f, x Value) Value {
	if k, in := key(f, x); in == Yes {
		return k
	}
	return Unknown
}

func key(f, x Value) (Value, Truth) {
	if i, ok := f.o.find(x); ok && !x.o.unknown && f.o.kind == KindFunction {
		return f.o.key(i), Yes
	}
	return Member(x, Domain(f))
}

// Member returns the member of a set that a log shows as x, and whether there is one. If several
// fit, it returns what they have in common.
func Member(x, s Value) (found Value, in Truth) {
	Members(x, s, func(m Value, t Truth) {
		if in != No {
			m = Join(found, m)
		}
		found, in = m, in.Or(t)
	})
	if in == No {
		return x, No
	}
	return found, in
}

// Members calls do for every member of a set that a log may show as x. A record in a log may leave
// out fields, so several can fit. The Truth is Maybe if it is unknown whether the value is a member.
func Members(x, s Value, do func(Value, Truth)) {
	scalar := x.o.kind <= KindString && !x.IsUnknown()
	if s.o.kind == KindSet && scalar {
		if i, ok := s.o.find(x); ok {
			do(s.o.item(i), Yes)
			return
		}
	}
	switch {
	case x.o.kind != KindFunction && In(x, s) == Yes, bound(s) > far && In(x, s) == Yes:
		do(x, Yes)
	case !small(s) || s.o.kind == KindInterval && scalar || s.o.kind == KindLazy && bound(s) > 1024:
		if m := shaped(x, s); In(m, s) != No {
			do(m, In(m, s))
		}
	default:
		scan(x, s, do)
	}
}

// scan is [Members] by trying all members. Those that surely fit win over those of another form.
func scan(x, s Value, do func(Value, Truth)) {
	var fit [3][]Value // by Truth
	all := Each(s, func(m Value) bool {
		if t := Shows(x, m); t == Yes || t == Maybe && (x.o.unknown || m.o.unknown) {
			fit[Yes] = append(fit[Yes], m)
		} else if t == Maybe {
			fit[Maybe] = append(fit[Maybe], m)
		}
		return true
	})
	for _, m := range fit[Yes] {
		do(m, Is(!m.o.unknown).Or(Maybe))
	}
	if len(fit[Yes]) > 0 {
		return
	}
	for _, m := range fit[Maybe] {
		do(m, Maybe)
	}
	if !all {
		do(Fill(Unknown, x), Maybe)
	}
}

// shaped returns x in the form that the members of s have, without listing them.
func shaped(x, s Value) Value {
	o := s.o
	part := func(x, s Value) Value { m, _ := Member(x, s); return m }
	switch {
	case !s.IsSet():
		return Fill(Unknown, x)
	case o.kind == KindInterval || o.form <= integers:
		if n, err := strconv.ParseInt(x.o.text, 10, 62); err == nil {
			return Int(n)
		}
		return x
	case o.form == allStrings && x.o == integer:
		return String(x.String())
	case o.form >= union:
		if m, in := Member(x, o.items[0]); in == Yes || o.form == difference {
			return m
		} else if n, also := Member(x, o.items[1]); in == No || also == Yes {
			return n
		}
	case o.form == product && (x.o.kind == KindFunction || x.o.kind == KindSequence && x.o.size() == len(o.keys) && consecutive(o.keys)):
		items := make([]Value, len(o.keys))
		for i, k := range o.keys {
			if x.o.kind == KindSequence {
				k = Int(int64(i + 1))
			}
			items[i] = part(Apply(x, Key(x, k)), o.items[i])
		}
		return function(o.keys, items)
	case (o.form == sequences || o.form == powerset) && x.o.kind == KindSequence:
		items := make([]Value, x.o.size())
		for i, item := range x.o.allItems() {
			items[i] = part(item, o.items[0])
		}
		if o.form == powerset {
			return SetOf(items...)
		}
		return Tuple(items...)
	}
	return Unknown
}

// Fill returns v with the parts that a log shows. A part that the log shows differently becomes
// unknown if the log's form could stand for several values.
func Fill(v, shown Value) Value {
	x, y := shown.o, v.o
	switch t := Shows(shown, v); {
	case t != No && (!y.unknown || shown.IsUnknown()):
		return v
	case plain(shown), x.kind == KindString && y.kind == KindString:
		return shown
	case x.kind == KindFunction && v.isFunction(), x.kind == KindSequence && y.kind == KindSequence && x.size() == y.size():
		items := slices.Clone(y.allItems())
		for i, k := range domain(shown) {
			at := Place(v, Key(v, k))
			if at < 0 {
				return Unknown
			}
			items[at] = Fill(items[at], x.item(i))
		}
		return function(domain(v), items)
	case x.kind != KindSequence || slices.ContainsFunc(x.allItems(), func(v Value) bool { return !plain(v) }):
	case y.kind == KindSequence:
		return shown
	case v.IsSet():
		return SetOf(slices.Clone(x.allItems())...)
	}
	return Unknown
}

// plain reports whether what a log shows can only stand for itself. "7" may be a number, and a list
// may be a set.
func plain(x Value) bool {
	if x.o.kind != KindString {
		return x.o.kind == KindInt || x.o.kind == KindBool
	}
	_, err := strconv.ParseInt(x.o.text, 10, 64)
	_, list := listed(x.o.text)
	return err != nil && !list && !strings.EqualFold(x.o.text, "true") && !strings.EqualFold(x.o.text, "false")
}

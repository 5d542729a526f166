package binding

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// texts are the strings of a log, each made only once.
type texts map[string]value.Value

func (t texts) value(s string) value.Value {
	v, ok := t[s]
	if !ok {
		s = strings.Clone(s) // not the whole line
		v = value.String(s)
		if len(t) < 1<<16 {
			t[s] = v
		}
	}
	return v
}

// json returns a value of a line. null is unknown, and so is a number that is no integer.
func (t texts) json(r gjson.Result) value.Value {
	switch r.Type {
	case gjson.String:
		return t.value(r.Str)
	case gjson.Number:
		if n, err := strconv.ParseInt(strings.TrimSuffix(r.Raw, ".0"), 10, 62); err == nil {
			return value.Int(n)
		}
	case gjson.True, gjson.False:
		return value.Is(r.Type == gjson.True).Value()
	case gjson.JSON:
		if v, is := t.typed(r); is {
			return v
		}
		var keys, items []value.Value
		r.ForEach(func(k, v gjson.Result) bool {
			if r.IsObject() {
				keys = append(keys, t.value(k.Str))
			}
			items = append(items, t.json(v))
			return true
		})
		if r.IsArray() {
			return value.Tuple(items...)
		}
		return value.Function(keys, items)
	}
	return value.Unknown
}

// typed returns a value that is written as in the Informal Trace Format: {"#set": [1, 2]}.
func (t texts) typed(r gjson.Result) (v value.Value, is bool) {
	r.ForEach(func(k, x gjson.Result) bool {
		if is = r.IsObject() && len(k.Str) > 3 && k.Str[0] == '#'; !is {
			return false
		}
		items, _ := value.Elements(t.json(x))
		switch k.Str {
		case "#bigint":
			if v = t.text(x.Str); v.Kind() != value.KindInt {
				v = value.Unknown
			}
		case "#tup":
			v = value.Tuple(items...)
		case "#set":
			v = value.SetOf(items...)
		case "#map":
			var keys, values []value.Value
			for _, pair := range items {
				keys, values = append(keys, value.Apply(pair, value.Int(1))), append(values, value.Apply(pair, value.Int(2)))
			}
			v = value.Function(keys, values)
		default: // #unserializable
			v = value.Unknown
		}
		return false
	})
	return v, is
}

// text returns what a pattern has captured: digits are a number, everything else is a string or
// a model value of that name.
func (t texts) text(s string) value.Value {
	if n, err := strconv.ParseInt(s, 10, 62); err == nil {
		return value.Int(n)
	}
	return t.value(s)
}

// wanted are the paths of the values that a mapping file uses, as a tree, so that a line is gone
// through only once.
type wanted struct {
	size  int // how many there are
	leaf  int // which one ends here; -1 if none does
	keys  []string
	below []*wanted
}

func wants(paths []string) wanted {
	root := wanted{size: len(paths), leaf: -1}
	for i, path := range paths {
		w := &root
		for _, key := range strings.Split(path, ".") {
			at := slices.Index(w.keys, key)
			if at < 0 {
				at = len(w.keys)
				w.keys, w.below = append(w.keys, key), append(w.below, &wanted{leaf: -1})
			}
			w = w.below[at]
		}
		w.leaf = i
	}
	return root
}

// look calls found for every path that leads to a value, with its text. The text is valid JSON, which is
// gone through once.
func (w *wanted) look(s []byte, i int, found func(leaf int, text []byte)) (end int) {
	object := s[i] == '{'
	for at := 0; ; at++ {
		if i = blank(s, i+1); s[i] == '}' || s[i] == ']' {
			return i + 1
		}
		var below *wanted
		if object {
			to := skipped(s, i)
			below = w.key(s[i+1 : to-1])
			i = blank(s, blank(s, to)+1) // behind the colon
		} else if len(w.keys) > 0 {
			below = w.key(strconv.AppendInt(nil, int64(at), 10))
		}
		switch {
		case below == nil:
			end = skipped(s, i)
		case len(below.keys) > 0 && (s[i] == '{' || s[i] == '['):
			end = below.look(s, i, found)
		default:
			end = skipped(s, i)
		}
		if below != nil && below.leaf >= 0 {
			found(below.leaf, s[i:end])
		}
		if i = blank(s, end); s[i] != ',' {
			return i + 1
		}
	}
}

// key returns what is wanted below a key.
func (w *wanted) key(name []byte) *wanted {
	for i, k := range w.keys {
		if string(name) == k {
			return w.below[i]
		}
	}
	return nil
}

// blank returns where the next token begins.
func blank(s []byte, i int) int {
	for s[i] == ' ' || s[i] == '\t' || s[i] == '\n' || s[i] == '\r' {
		i++
	}
	return i
}

// skipped returns where a value ends.
func skipped(s []byte, i int) int {
	for open := 0; ; i++ {
		switch s[i] {
		case '"':
			for i++; s[i] != '"'; i++ {
				if s[i] == '\\' {
					i++
				}
			}
		case '{', '[':
			open++
			continue
		case '}', ']':
			open--
		case ',', ':', ' ', '\t', '\n', '\r':
			continue
		default: // a number, or a word
			for i+1 < len(s) && s[i+1] >= '+' && s[i+1] != ',' && s[i+1] != ']' && s[i+1] != '}' {
				i++
			}
		}
		if open == 0 {
			return i + 1
		}
	}
}

// raw returns the value of a text.
func (t texts) raw(s []byte) value.Value {
	if s[0] == '"' {
		if v, known := t[string(s[1:len(s)-1])]; known && bytes.IndexByte(s, '\\') < 0 {
			return v
		}
	} else if len(s) < 10 && s[0] <= '9' && s[0] >= '0' {
		n := int64(0)
		for _, c := range s {
			if c < '0' || c > '9' {
				return t.json(gjson.ParseBytes(s))
			}
			n = 10*n + int64(c-'0')
		}
		return value.Int(n)
	}
	if s[0] == 't' || s[0] == 'f' {
		return value.Is(s[0] == 't').Value()
	}
	return t.json(gjson.ParseBytes(s))
}

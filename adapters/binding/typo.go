package binding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A line may have keys of its own, and we ignore them. But a misspelt variable would silently go
// unchecked. So we report a key that looks like a variable, both by its name and by its value.

// loggerKeys are keys that loggers add. They are never typos, even beside a variable such as timer.
var loggerKeys = strings.Fields("time date level line file func host node name msg message logger caller thread source seq pid tid tag tags type kind error desc step")

// unknownKey reports a key of a line if it is a misspelling of one that we read.
func (o *named) unknownKey(line gjson.Result, key string, v gjson.Result) {
	right, seen := o.typos[key]
	if !seen {
		if right = o.spelling(key); len(o.typos) < mostNames {
			o.typos[strings.Clone(key)] = right
		}
	}
	if right == "" || line.Get(right).Exists() {
		return
	}
	// "lock": "disk" is not the function locks.
	if i, ok := o.checker.Variable(right); ok && v.Type != gjson.JSON && o.checker.Initial(i).Kind() > value.KindString {
		return
	}
	o.mistakes.UnknownKey("", key, fmt.Sprintf("did you mean %q? If not, begin the key with _", right), nil)
}

// spelling returns the key that was probably meant; "" if there is none.
func (o *named) spelling(key string) string {
	if strings.HasPrefix(key, "_") || len(key) > 100 || slices.Contains(loggerKeys, strings.ToLower(key)) {
		return ""
	}
	for _, name := range append([]string{"event", "event_args"}, o.checker.Variables()...) {
		if adapters.IsTypo(key, name) {
			return name
		}
	}
	return ""
}

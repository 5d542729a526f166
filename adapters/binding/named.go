package binding

import (
	"cmp"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// named reads a log that uses the specification's names.
type named struct {
	checker *tla.Checker
	texts   texts
	known   map[string]string      // the action that an event names
	unread  map[string]string      // why an action cannot be checked
	key     func(int, value.Value) // see watch
}

// Own returns the binding of a log that uses the specification's names.
func Own() Binding { return &named{texts: make(texts)} }

func (o *named) Bind(c *tla.Checker) error {
	o.checker, o.known, o.unread = c, make(map[string]string), make(map[string]string)
	return nil
}

func (o *named) Read(line []byte, e *tla.Event, m *Memory) adapters.Outcome {
	if !jsonline.IsValid(line) {
		return adapters.Outcome{Verdict: adapters.Damaged, Why: "not JSON"}
	}
	r := gjson.ParseBytes(line)
	if !r.IsObject() {
		return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "not a JSON object"}
	}
	said := true // {} is a step of which nothing is said
	r.ForEach(func(k, v gjson.Result) bool {
		said = false
		return false
	})
	m.Clock = 0
	r.ForEach(func(k, v gjson.Result) bool {
		switch k.Str {
		case "event":
			e.Action = v.Str
		case "event_args":
			v.ForEach(func(_, a gjson.Result) bool {
				arg := tla.Argument{Loose: true}
				if a.Type != gjson.Null {
					arg.Value = o.texts.json(a)
				}
				e.Args = append(e.Args, arg)
				return true
			})
		default:
			if i, ok := o.checker.Variable(k.Str); ok {
				said = true
				e.After = append(e.After, o.claim(i, v))
			} else if k.Str == "clock" {
				m.Clock = v.Int()
			}
		}
		return true
	})
	switch {
	case e.Action == "" && !said:
		return adapters.Outcome{Verdict: adapters.Unrecognised, Why: "neither an event nor a variable"}
	case e.Action == "":
		return adapters.Outcome{}
	case e.Action == First:
		e.Action, e.NoStep, e.Before, e.After = "", true, e.After, nil
		return adapters.Outcome{}
	case e.Action == "Stuttering":
		e.Action, e.NoStep = "", true
		return adapters.Outcome{}
	}
	name, seen := o.known[e.Action]
	if !seen {
		name = o.action(e.Action)
		o.known[e.Action] = name
	}
	if name == "" {
		return adapters.Outcome{Verdict: adapters.Unrecognised, Why: cmp.Or(o.unread[e.Action], foreign+e.Action)}
	}
	e.Action = name
	return adapters.Outcome{}
}

// First is the event of a line that shows the state in which the system begins.
const First = "#first"

// foreign begins the reason why a line is not recognised that names an event which is no action. It
// may have changed anything.
const foreign = "no action is called "

// action returns the action that an event names, in whatever case; empty if there is none.
func (o *named) action(event string) string {
	if o.checker.Prepare(event) == nil {
		return event
	}
	for _, a := range o.checker.Actions() {
		if !strings.EqualFold(a, event) {
			continue
		}
		err := o.checker.Prepare(a)
		if err == nil {
			return a
		}
		o.unread[event] = foreign + event + " that can be checked: " + err.Error()
	}
	return ""
}

// claim is what a line shows of a variable: its value, or how it was changed.
func (o *named) claim(variable int, v gjson.Result) tla.Claim {
	if o.key != nil {
		o.keys(variable, v)
	}
	if !v.IsArray() || !v.Get("0.op").Exists() {
		return o.checker.Shows(variable, o.texts.json(v))
	}
	var updates []tla.Update
	v.ForEach(func(_, u gjson.Result) bool {
		updates = append(updates, tla.Update{Op: u.Get("op").Str, Path: o.list(u.Get("path")), Args: o.list(u.Get("args"))})
		return true
	})
	return o.checker.Updated(variable, updates)
}

func (o *named) list(r gjson.Result) (items []value.Value) {
	r.ForEach(func(_, v gjson.Result) bool {
		items = append(items, o.texts.json(v))
		return true
	})
	return items
}

// keys tells of the keys that a line shows of a variable.
func (o *named) keys(variable int, v gjson.Result) {
	v.ForEach(func(k, u gjson.Result) bool {
		if v.IsObject() {
			o.key(variable, o.texts.json(k))
		} else if first := u.Get("path.0"); first.Exists() {
			o.key(variable, o.texts.json(first))
		}
		return true
	})
}

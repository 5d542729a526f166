package userspec

import (
	"bytes"
	"fmt"
	"os"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/binding"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec/tla"
)

// maxModelTrace is how many bytes of a model checker's trace are read.
const maxModelTrace = 256 << 20

// openStates opens a trace that a model checker has written: in the Informal Trace Format of
// Apalache and Quint, or as TLC does with -dumpTrace json. Each of its states is a line that
// shows all variables. It returns nil if the file is something else.
func openStates(path string) (*ingest.Source, error) {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxModelTrace || !strings.HasSuffix(path, ".json") {
		return nil, nil // the caller opens it as a log, and reports any error
	}
	text, err := os.ReadFile(path)
	if err != nil || !gjson.ValidBytes(text) {
		return nil, err
	}
	var lines bytes.Buffer
	trace := gjson.ParseBytes(text)
	if trace.Get("counterexample").Exists() {
		trace = trace.Get("counterexample")
	}
	for i, s := range trace.Get("states").Array() { // ITF
		state(&lines, i, s, s.Get("mbt::actionTaken").Str)
	}
	actions := make(map[int64]string)                  // by the number of the state that they lead to
	for _, step := range trace.Get("action").Array() { // TLC: a state, an action and the next state
		actions[step.Get("2.0").Int()] = step.Get("1.name").Str
	}
	for i, s := range trace.Get("state").Array() { // TLC: pairs of number and state
		state(&lines, i, s.Get("1"), actions[s.Get("0").Int()])
	}
	if lines.Len() == 0 {
		return nil, nil
	}
	return ingest.NewReader(&lines, path, 0)
}

// state writes a state as a line, with the action that led to it. That is empty if the trace does not name it.
func state(to *bytes.Buffer, i int, s gjson.Result, action string) {
	to.WriteString(`{"` + binding.Whole + `":`)
	if i == 0 {
		to.WriteString(`"","event":"` + binding.First + `"`)
	} else {
		to.Write(gjson.AppendJSONString(nil, action[strings.LastIndex(action, ":")+1:]))
	}
	s.ForEach(func(k, v gjson.Result) bool {
		name := k.Str[strings.LastIndex(k.Str, ":")+1:] // Quint writes bank::balances
		if strings.HasPrefix(name, "#") || strings.HasPrefix(k.Str, "mbt::") {
			return true
		}
		to.WriteByte(',')
		to.Write(gjson.AppendJSONString(nil, name))
		to.WriteByte(':')
		to.WriteString(v.Get("@ugly").Raw) // on one line
		return true
	})
	to.WriteString("}\n")
}

// checkAlias looks at a trace in which TLC may have written the configuration's ALIAS in place of the variables. Its
// values are made for people. A trace that lacks a variable is an error, and one that may show other values gets a
// caveat. each may be nil.
func (s *Specification) checkAlias(each func(line func([]byte)) error) (caveat string, _ error) {
	if each == nil || s.config == nil || len(s.config.Others["ALIAS"]) == 0 {
		return "", nil
	}
	var first map[string]gjson.Result
	err := each(func(line []byte) {
		if first == nil {
			first = gjson.ParseBytes(line).Map()
		}
	})
	if err != nil || !first[binding.Whole].Exists() {
		return "", err
	}
	alias := s.config.Others["ALIAS"][0]
	for _, variable := range s.module.Variables {
		if !first[variable].Exists() {
			return "", fmt.Errorf("%s: TLC has written ALIAS %s in place of the states, so the trace lacks the variable %s; "+
				"write it again without the ALIAS", s.options.ConfigFile, alias, variable)
		}
	}
	if variable := tla.ChangedByAlias(s.module, alias); variable != "" {
		return fmt.Sprintf("ALIAS %s in %s may have changed what the trace shows of %s; remove the ALIAS, and write the trace again",
			alias, s.options.ConfigFile, variable), nil
	}
	return "", nil
}

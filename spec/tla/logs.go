package tla

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A trace specification gets its log in one of three forms: lines of JSON, one JSON value, or a sequence of records that
// a script has pasted into a module. It may read several files. This file finds the expressions that are logs, and
// keeps the line of each record.
//
// The lines of the log that the user has named have the numbers from 1. Records of other files continue these numbers,
// see [Validation.Elsewhere].

// logForm is one of these forms.
type logForm uint8

const (
	jsonLines logForm = iota
	jsonDocument
	pastedRecords
)

// Record is a record of a log that is not a line of the named one, or that is also pasted into a module.
type Record struct {
	File  string
	Line  int
	Value value.Value
}

// forms returns the forms in which the specification may read its log.
func (o *Options) forms() []logForm {
	switch {
	case o.asTLC:
		return []logForm{jsonLines, jsonDocument, pastedRecords}
	case o.Pasted:
		return []logForm{pastedRecords}
	case o.Document != nil:
		return []logForm{jsonDocument}
	}
	return []logForm{jsonLines}
}

// findLogs returns the expressions that are logs. If no step uses one, the formulas that judge the steps may.
func (c *compiler) findLogs(o *Options) (logs map[*syntax.Expr]bool) {
	for _, formulas := range [][]string{o.stepFormulas(), slices.Concat([]string{o.Init}, o.Invariants, o.Properties)} {
		for _, form := range o.forms() {
			if logs = c.findLogsIn(formulas, form, o); len(logs) > 0 {
				return logs
			}
		}
	}
	return nil
}

// source returns the log of this form that an expression reads or names; nil if it is none.
func (form logForm) source(e *syntax.Expr, m meaning) *syntax.Expr {
	isRecord := func(item *syntax.Expr) bool { return item.Kind == syntax.Record }
	switch {
	case e.Kind != syntax.Call:
	case form == jsonLines && e.Name == "ndJsonDeserialize" && len(e.Args) == 1, form == jsonDocument && e.Name == "JsonDeserialize" && len(e.Args) == 1:
		return e
	case form == pastedRecords && m.def != nil && m.body != nil && len(m.params) == 0:
		if m.body.Kind == syntax.Tuple && len(m.body.Args) > 0 && isRecord(m.body.Args[0]) {
			return m.body
		}
	}
	return nil
}

// findLogsIn returns the logs of one form among all that some formulas use. A specification may read its settings in
// the same way, but it indexes only the log by a variable.
func (c *compiler) findLogsIn(formulas []string, form logForm, o *Options) map[*syntax.Expr]bool {
	collecting := func(calls map[*syntax.Expr]bool) *search {
		return newSearch(func(e *syntax.Expr, m meaning) value.Truth {
			if source := form.source(e, m); source != nil {
				calls[source] = true
			}
			return value.Maybe
		})
	}
	all, byVariable, byPart := make(map[*syntax.Expr]bool), make(map[*syntax.Expr]bool), make(map[*syntax.Expr]bool)
	indexed := newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		if e.Kind != syntax.Apply || c.finds(c.changing, e.Args[0], nil) {
			return value.Maybe
		}
		switch x, isIndex := c.index(closure{e.Args[1], nil, c.home}, false); {
		case isIndex && x.key.body == nil:
			c.finds(collecting(byVariable), e.Args[0], nil)
		case isIndex:
			c.finds(collecting(byPart), e.Args[0], nil)
		}
		return value.Maybe
	})
	for _, name := range formulas {
		c.finds(collecting(all), named(name), nil)
		c.finds(indexed, named(name), nil)
	}
	switch {
	case len(byVariable) > 0:
		return c.withSamePath(byVariable, all)
	case len(byPart) > 0 || form == jsonDocument && !o.asTLC: // a plain specification may read its constants from a document
		return c.withSamePath(byPart, all)
	}
	return c.withSamePath(all, all)
}

// withSamePath returns some logs, and the calls that name the same file: those among all, and in the main module.
func (c *compiler) withSamePath(logs, all map[*syntax.Expr]bool) map[*syntax.Expr]bool {
	same := make(map[*syntax.Expr]bool)
	add := func(e *syntax.Expr) bool {
		for call := range logs {
			if e == call || e.Kind == syntax.Call && e.Name == call.Name && len(e.Args) == 1 && e.Args[0].Text() == call.Args[0].Text() {
				same[e] = true
			}
		}
		return true
	}
	for e := range all {
		add(e)
	}
	for _, d := range c.main.module.Defs {
		syntax.Walk(d.Body, add)
	}
	for _, e := range c.main.module.Assumptions {
		syntax.Walk(e, add)
	}
	return same
}

// supplyLogPath sets the variable of the environment that is the path of the only log, unless the user has set it. A
// specification may ask whether it is set before it reads the log.
func (c *compiler) supplyLogPath(o *Options) {
	variables := make(map[string]bool) // "" stands for any other path
	paths := newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		if c.outside.logCalls[e] && e.Kind == syntax.Call {
			path, _ := c.unfold(e.Args[0], nil)
			variables[environmentVariable(path.body)] = true
		}
		return value.Maybe
	})
	for _, name := range slices.Concat(o.stepFormulas(), o.Invariants, o.Properties) {
		c.hasSafely(paths, named(name))
	}
	if len(variables) != 1 || variables[""] {
		return
	}
	environment := make(map[string]string)
	for name := range variables {
		environment[name] = cmp.Or(o.LogName, "-")
	}
	maps.Copy(environment, c.outside.Environment)
	c.outside.Environment = environment
}

// environmentVariable returns the NAME of IOEnv.NAME or IOEnv["NAME"]; it is empty for any other expression.
func environmentVariable(e *syntax.Expr) string {
	if len(e.Args) == 0 || e.Args[0].Kind != syntax.Call || e.Args[0].Name != "IOEnv" {
		return ""
	}
	switch {
	case e.Kind == syntax.Field:
		return e.Name
	case e.Kind == syntax.Apply && e.Args[1].Kind == syntax.Literal:
		name, _ := e.Args[1].Value.Text()
		return name
	}
	return ""
}

// logFile is the call of ndJsonDeserialize or JsonDeserialize that reads a log. If the specification asks for only one
// path, it gets the named log. Otherwise only the path that ends in its name does.
func (c *compiler) logFile(call *syntax.Expr, env *scope, primed bool) eval {
	o := c.outside
	file, isFixed := c.compile(call.Args[0], env, primed)
	return func(f *frame) value.Value {
		name, isKnown := file(f).Text()
		if !isKnown && !isFixed && f.probe != nil {
			return value.Unknown
		}
		if !isKnown {
			name = call.Args[0].Text()
		}
		if _, isRead := o.logs[name]; !isRead {
			o.logs[name] = o.readLog(call, name, isKnown)
		}
		return o.logs[name]
	}
}

func (o *outside) readLog(call *syntax.Expr, name string, isKnown bool) value.Value {
	if !o.hasSeveralLogs || isKnown && o.logName != "" && baseName(name) == baseName(o.logName) && !o.gaveNamedLog {
		o.gaveNamedLog = true
		return o.log
	}
	var d *Document
	err := fmt.Errorf("%s has no value; set the environment variable that it needs", name)
	if isKnown && o.ReadLog != nil {
		d, err = o.ReadLog(name, call.Name == "ndJsonDeserialize")
	} else if isKnown {
		err = fmt.Errorf("cannot read %s", name)
	}
	if err != nil {
		o.err = cmp.Or[error](o.err, &syntax.Error{Place: call.Place, Message: err.Error()})
		return value.Unknown
	}
	inOrder := func(a, b value.Value) int { return cmp.Or(d.Lines[a]-d.Lines[b], cmp.Compare(a.Hash(), b.Hash())) }
	for _, record := range slices.SortedFunc(maps.Keys(d.Lines), inOrder) {
		o.lastNumber++
		o.noteRecord(record, o.lastNumber)
		o.elsewhere[o.lastNumber] = Record{cmp.Or(d.Name, name), d.Lines[record], record}
	}
	return d.Value
}

func baseName(file string) string { return path.Base(strings.ReplaceAll(file, `\`, "/")) }

// noteRecord notes the line of a record, and of those inside it.
func (o *outside) noteRecord(v value.Value, line int) {
	for _, record := range records(v, 2) {
		o.lines[record] = line
	}
}

// ownCopy returns a record that is equal to another one, but not the same in memory. Equal lines must differ in that.
func ownCopy(record value.Value) value.Value {
	fields, _ := value.Contents(record)
	return value.Sorted(value.Keys(record), slices.Clone(fields))
}

// PastedLog is a sequence of records in a module that a specification may use as its log.
type PastedLog struct {
	File   string
	Fields []string // of its first record

	IsIndexed bool // a step picks one of its records by a variable
}

// Pasted returns such a sequence; nil if there is none. It may also be a table of a plain specification, which only the
// log can tell. To check it as the log, set [Options.Pasted].
func Pasted(m *syntax.Module, o Options) (log *PastedLog) {
	k, longest := newCompiler(m, o), 0
	o.Pasted = true
	_ = k.try(func() { // New reports what is wrong
		for e := range k.findLogs(&o) {
			if len(e.Args) > longest {
				log, longest = &PastedLog{File: e.Source.Name, Fields: e.Args[0].Names}, len(e.Args)
				k.outside.logCalls = map[*syntax.Expr]bool{e: true}
				log.IsIndexed = k.finds(k.indexingLog(), named(o.Next), nil)
			}
		}
	})
	return log
}

// pasted is a sequence of records in a module that is the log.
func (o *outside) pasted(e *syntax.Expr, written eval) eval {
	return func(f *frame) value.Value {
		key := e.Place.String()
		if _, isRead := o.logs[key]; !isRead {
			items, _ := value.Elements(written(f))
			o.logs[key] = o.placePasted(e, slices.Clone(items))
		}
		return o.logs[key]
	}
}

// placePasted gives each pasted record its line: in the module if that is the named log, else in the named log if the
// records were made from its lines.
func (o *outside) placePasted(e *syntax.Expr, items []value.Value) value.Value {
	lines, _ := value.Elements(o.log)
	isNamed := o.logName != "" && baseName(o.logName) == e.Source.Name
	isCopy := !isNamed && !o.isConverted && slices.EqualFunc(items, lines, agree)
	o.gaveNamedLog = o.gaveNamedLog || isNamed || isCopy
	for i, item := range items {
		if item.Kind() != value.KindFunction {
			continue
		}
		line := i + 1
		switch at := e.Args[i].Line; {
		case isNamed:
			line = min(len(lines), at-blankLines(e.Source.Lines[:at]))
		case !isCopy:
			o.lastNumber++
			line = o.lastNumber
		}
		items[i] = ownCopy(item)
		o.noteRecord(items[i], line)
		if !isNamed {
			o.elsewhere[line] = Record{e.Source.Name, e.Args[i].Line, items[i]}
		}
	}
	return value.Tuple(items...)
}

func blankLines(lines []string) (count int) {
	for _, line := range lines {
		if strings.TrimSpace(line) == "" {
			count++
		}
	}
	return count
}

// agree reports whether a record may have been made from a line: no field of both has two different plain values.
func agree(record, line value.Value) bool {
	if record.Kind() != value.KindFunction || line.Kind() != value.KindFunction {
		return false
	}
	return !slices.ContainsFunc(value.Keys(record), func(field value.Value) bool {
		a, b := value.Apply(record, field), value.Apply(line, field)
		return a.Kind() == b.Kind() && a.Kind() <= value.KindString && !b.IsModel() && !value.Identical(a, b) // null is a model value
	})
}

// derived is [i \in DOMAIN Lines |-> [op |-> Lines[i].op]], in which a specification makes records of its own. Each
// gets the line that it was made from. Any other function stays as it is.
func (c *compiler) derived(e *syntax.Expr, env *scope, function eval) eval {
	o, index := c.outside, e.Binds[0].Names[0]
	if len(o.logCalls) == 0 || len(e.Binds) > 1 || len(e.Binds[0].Names) > 1 || c.finds(c.changing, e, env) {
		return function
	}
	var line *syntax.Expr
	syntax.Walk(e.Args[0], func(x *syntax.Expr) bool {
		if line == nil && x.Kind == syntax.Apply && x.Args[0].Kind == syntax.Call && len(x.Args[0].Args) == 0 && mentions(x.Args[1], index) {
			isOuter := !slices.ContainsFunc(definedIn(e.Args[0]), func(name string) bool { return mentions(x, name) })
			if isOuter && c.finds(c.readingLog(), x.Args[0], env) {
				line = x
			}
		}
		return line == nil
	})
	if line == nil {
		return function
	}
	sources := c.function(&syntax.Expr{Kind: syntax.Function, Binds: e.Binds, Args: []*syntax.Expr{line}, Place: e.Place}, env, false)
	return func(f *frame) value.Value {
		v := function(f)
		items, isSequence := value.Elements(v)
		from, _ := value.Elements(sources(f))
		if !isSequence || len(from) != len(items) {
			return v
		}
		items = slices.Clone(items)
		for i, item := range items {
			if at := o.lineOf(from[i]); at > 0 && item.Kind() == value.KindFunction && o.lines[item] != at {
				items[i] = ownCopy(item)
				o.lines[items[i]] = at
			}
		}
		return value.Tuple(items...)
	}
}

// definedIn returns the names that an expression binds.
func definedIn(e *syntax.Expr) (names []string) {
	syntax.Walk(e, func(x *syntax.Expr) bool {
		for _, b := range x.Binds {
			names = append(names, b.Names...)
		}
		for _, d := range x.Defs {
			names = append(append(names, d.Name), d.Params...)
		}
		if x.Kind == syntax.Lambda {
			names = append(names, x.Names...)
		}
		return true
	})
	return append(names, "@")
}

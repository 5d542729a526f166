package binding

import (
	"errors"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/tracecheck/tracecheck/adapters"
)

// file is a mapping file with a spec part, as it is written. docs/spec.md explains every key.
type file struct {
	Spec      string          `yaml:"spec"`    // the specification, beside this file
	Config    string          `yaml:"config"`  // TLC's configuration file
	Next      string          `yaml:"next"`    // the formula for the next step, if it is not that of the configuration
	Network   string          `yaml:"network"` // the variable with messages that may be lost, repeated and reordered
	Decoded   bool            `yaml:"decoded"` // the lines are those that tracecheck decode writes
	Constants map[string]text `yaml:"constants"`
	Silent    []string        `yaml:"silent"` // actions that write no line

	Lines []line `yaml:"lines"` // of a text log

	// Of a log in JSON.
	Event    text             `yaml:"event"`    // the value that chooses among steps
	Steps    map[string]steps `yaml:"steps"`    // by the values of event, several in one key
	Kind     text             `yaml:"kind"`     // the value that chooses among messages
	Message  text             `yaml:"message"`  // what a line says of a message m, whatever its kind
	Messages map[string]text  `yaml:"messages"` // and what it says besides, several kinds in one key
	Clock    text             `yaml:"clock"`    // the value that is a logical clock
	Shows    []text           `yaml:"shows"`    // what every line says of the state
	Hides    []string         `yaml:"hides"`    // events of which shows is not true
	Begin    begin            `yaml:"begin"`
}

// line is one kind of line of a text log.
type line struct {
	Pattern text   `yaml:"pattern"`
	Step    text   `yaml:"step"`
	Shows   []text `yaml:"shows"`
}

// begin says how each server begins: its first lines are believed, as long as they are of these
// events.
type begin struct {
	Server text     `yaml:"server"`
	Lines  []string `yaml:"lines"`
	Set    []text   `yaml:"set"`
}

// steps are the steps that an event may be. The first one whose condition holds is taken.
type steps []choice

type choice struct{ when, step text }

// UnmarshalYAML implements [yaml.NodeUnmarshaler].
func (s *steps) UnmarshalYAML(n ast.Node) error {
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		one := choice{}
		err := one.step.UnmarshalYAML(n)
		*s = steps{one}
		return err
	}
	for _, item := range list.Values {
		c := choice{}
		var err error
		switch item := item.(type) {
		case *ast.MappingNode:
			if len(item.Values) != 1 {
				at := item.GetToken().Position
				return text{Line: at.Line, Column: at.Column}.Errorf("one condition and its step are expected here")
			}
			err = errors.Join(c.when.UnmarshalYAML(item.Values[0].Key), c.step.UnmarshalYAML(item.Values[0].Value))
		case *ast.MappingValueNode:
			err = errors.Join(c.when.UnmarshalYAML(item.Key), c.step.UnmarshalYAML(item.Value))
		default:
			err = c.step.UnmarshalYAML(item)
		}
		if err != nil {
			return err
		}
		*s = append(*s, c)
	}
	return nil
}

// text is a value with its place in the file.
type text = adapters.Scalar

// decode reads the YAML. Its errors begin with file:line:column.
func decode(name string, src []byte) (*file, error) {
	f := &file{}
	if err := adapters.DecodeYAML(name, src, f); err != nil {
		return nil, err
	}
	return f, adapters.InFile(name, f.comments(strings.Split(string(src), "\n")))
}

// comments refuses a condition that # cuts short: in YAML, a # behind a space begins a comment
// unless the value is in quotation marks.
func (f *file) comments(lines []string) error {
	for _, t := range f.texts() {
		if !t.Plain || t.Line < 1 || t.Line > len(lines) {
			continue
		}
		if l := lines[t.Line-1]; strings.HasPrefix(strings.TrimLeft(l[min(len(l), t.Column-1+len(t.Value)):], " "), "#") {
			return t.Errorf("put this value into quotation marks: without them, # begins a comment")
		}
	}
	return nil
}

// texts are all values that are expressions.
func (f *file) texts() (list []text) {
	list = append(append(list, f.Message), f.Shows...)
	list = append(list, f.Begin.Set...)
	for _, t := range f.Constants {
		list = append(list, t)
	}
	for _, t := range f.Messages {
		list = append(list, t)
	}
	for _, s := range f.Steps {
		for _, c := range s {
			list = append(list, c.when, c.step)
		}
	}
	for _, l := range f.Lines {
		list = append(append(list, l.Step), l.Shows...)
	}
	return list
}

package adapters

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// Limits for a mapping file. The largest real ones have a few hundred lines and five levels.
const (
	maxYAML   = 1 << 20 // bytes
	maxLevels = 50      // lists and maps within each other
)

// limitYAML rejects a file that would cost the parser gigabytes: its memory is quadratic in the nesting depth.
func limitYAML(name string, src []byte) error {
	if len(src) > maxYAML {
		return fmt.Errorf("%s:1:1: the file has %d bytes; the limit is %d", name, len(src), maxYAML)
	}
	open, inLine, line := 0, 0, 0 // depth by brackets, and depth by dashes and keys within one line
	for _, t := range lexer.Tokenize(string(src)) {
		if t.Position != nil && t.Position.Line != line {
			inLine, line = 0, t.Position.Line
		}
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			open++
		case token.SequenceEndType, token.MappingEndType:
			open--
		case token.SequenceEntryType, token.MappingKeyType:
			inLine++
		}
		if open > maxLevels || inLine > maxLevels {
			return fmt.Errorf("%s:%d:1: lists and maps are nested more than %d levels deep", name, line, maxLevels)
		}
	}
	return nil
}

// DecodeYAML reads a mapping file, and refuses unknown keys. Its errors begin with file:line:column.
func DecodeYAML(name string, src []byte, into any) (err error) {
	defer func() {
		if p := recover(); p != nil { // the library panics on some odd input
			err = fmt.Errorf("%s:1:1: this is not valid YAML: %v", name, p)
		}
	}()
	if err := limitYAML(name, src); err != nil {
		return err
	}
	return InFile(name, yaml.NewDecoder(bytes.NewReader(src), yaml.DisallowUnknownField()).Decode(into))
}

// Scalar is a single value in a YAML file, with its position.
type Scalar struct {
	Value        string
	Line, Column int  // from 1; 0 if the value is not in the file
	Plain        bool // a string without quotation marks
}

// UnmarshalYAML implements [yaml.NodeUnmarshaler].
func (s *Scalar) UnmarshalYAML(n ast.Node) error {
	if p := n.GetToken().Position; p != nil {
		s.Line, s.Column = p.Line, p.Column
	}
	switch n := n.(type) {
	case *ast.StringNode:
		s.Value, s.Plain = n.Value, n.Token.Type == token.StringType
	case *ast.LiteralNode:
		s.Value = n.Value.Value
	case *ast.IntegerNode, *ast.BoolNode, *ast.FloatNode:
		s.Value = n.GetToken().Value
	case *ast.NullNode:
	default:
		return s.Errorf("a single value is expected here, not %s", n.Type())
	}
	return nil
}

// Errorf returns an error about the value. [InFile] adds the position to its text.
func (s Scalar) Errorf(format string, args ...any) error {
	return mistake{s.Line, s.Column, fmt.Sprintf(format, args...)}
}

type mistake struct {
	line, column int
	what         string
}

func (m mistake) Error() string { return m.what }

// InFile puts file:line:column before an error. It returns nil for nil.
func InFile(name string, err error) error {
	if err == nil {
		return nil
	}
	m := mistake{what: err.Error()}
	var y yaml.Error
	if !errors.As(err, &m) && errors.As(err, &y) {
		m.what = y.GetMessage()
		if t := y.GetToken(); t != nil && t.Position != nil {
			m.line, m.column = t.Position.Line, t.Position.Column
		}
	}
	return fmt.Errorf("%s:%d:%d: %s", name, max(1, m.line), max(1, m.column), m.what)
}

package rows

import (
	"github.com/goccy/go-yaml/ast"

	"github.com/tracecheck/tracecheck/adapters"
)

// A row may be a text or a map, and a mistake in it needs its line. So the rows are read from the nodes of the YAML file.

func isEmpty(n ast.Node) bool { return n == nil || n.Type() == ast.NullType }

// itemsOf returns the items of a list. Any other value is a list of one.
func itemsOf(n ast.Node) []ast.Node {
	if list, ok := n.(*ast.SequenceNode); ok {
		return list.Values
	}
	if isEmpty(n) {
		return nil
	}
	return []ast.Node{n}
}

func pairsOf(n ast.Node) (pairs []*ast.MappingValueNode, isMap bool) {
	if m, ok := n.(*ast.MappingNode); ok {
		return m.Values, true
	}
	return nil, false
}

func keyOf(pair *ast.MappingValueNode) string { return pair.Key.GetToken().Value }

func scalarOf(n ast.Node) (string, error) {
	if isEmpty(n) {
		return "null", nil
	}
	var s adapters.Scalar
	if s.UnmarshalYAML(n) != nil {
		return "", errorAt(n, "a text is expected here; put it in quotes")
	}
	return s.Value, nil
}

func positionOf(n ast.Node) (s adapters.Scalar) {
	if pairs, _ := pairsOf(n); len(pairs) > 0 {
		n = pairs[0].Key
	}
	if token := n.GetToken(); token != nil && token.Position != nil {
		s.Line, s.Column = token.Position.Line, token.Position.Column
	}
	return s
}

func errorAt(n ast.Node, format string, args ...any) error {
	return positionOf(n).Errorf(format, args...)
}

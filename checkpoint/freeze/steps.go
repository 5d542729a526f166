package freeze

import (
	"maps"
	"reflect"
	"slices"
)

// Step brings saved values of one type up to date with one change of the code. It sees names and
// numbers, and no Go types, so it still compiles when the code has changed again.
type Step struct {
	Type string // as in [Node.Type]; empty for every value
	Do   func(*Node)
}

// Rename is the step for a renamed field.
func Rename(typ, from, to string) Step {
	return Step{typ, func(n *Node) { n.Fields[to] = n.Take(from) }}
}

// Apply runs a step on each value of its type.
func (root *Node) Apply(s Step) { root.ApplyAll([]Step{s}) }

// ApplyAll runs steps in their order. Most steps find no value of their type in a state, so the values are listed again
// only after a step that has run.
func (root *Node) ApplyAll(steps []Step) {
	var all, found []*Node
	for _, s := range steps {
		if len(all) == 0 {
			all = root.appendReached(all)
		}
		found = found[:0]
		for _, n := range all {
			if s.Type == "" || n.Type == s.Type {
				found = append(found, n)
			}
		}
		for _, n := range found {
			s.Do(n)
		}
		if len(found) > 0 {
			all = all[:0]
		}
	}
}

// appendReached appends a node and all that it leads to, each once.
func (root *Node) appendReached(all []*Node) []*Node {
	walk := new(byte)
	var open []*Node // those whose parts are still to be added. Most nodes are numbers, and have none
	add := func(n *Node) {
		if n == nil || n.seenBy == walk {
			return
		}
		n.seenBy = walk
		all = append(all, n)
		if n.To != nil || len(n.Items) > 0 || n.Fields != nil {
			open = append(open, n)
		}
	}
	add(root)
	for next := 0; next < len(open); next++ {
		n := open[next]
		add(n.To)
		for _, item := range n.Items {
			add(item)
		}
		if n.Fields != nil {
			for _, f := range n.Fields {
				add(f)
			}
		}
	}
	return all
}

// Take removes a field and returns it.
func (n *Node) Take(field string) *Node {
	f := n.Fields[field]
	delete(n.Fields, field)
	return f
}

// Get follows fields, and the pointers and interfaces before each. It returns an empty node if one is nil.
func (n *Node) Get(fields ...string) *Node {
	for _, name := range fields {
		for n != nil && n.Fields == nil {
			n = n.To
		}
		if n != nil {
			n = n.Fields[name]
		}
	}
	if n == nil {
		return &Node{}
	}
	return n
}

// List returns the items of a slice.
func (n *Node) List() []*Node {
	if n.Len == 0 {
		return nil
	}
	return slices.Clone(n.To.Items[n.From : n.From+n.Len])
}

// Number returns a new node for an integer.
func Number(n uint64) *Node { return &Node{Kind: reflect.Uint64, N: n} }

// String returns a new node for a string.
func String(text string) *Node { return &Node{Kind: reflect.String, Text: text} }

// Bool returns a new node for a bool.
func Bool(is bool) *Node {
	if is {
		return &Node{Kind: reflect.Bool, N: 1}
	}
	return &Node{Kind: reflect.Bool}
}

// Fields are those of a struct.
type Fields = map[string]*Node

// Struct returns a new node for a struct. Later steps find it by its type.
func Struct(typ string, fields Fields) *Node {
	return &Node{Type: typ, Kind: reflect.Struct, Fields: fields}
}

// Pointer returns a new node that points to another.
func Pointer(to *Node) *Node { return &Node{Type: "*" + to.Type, Kind: reflect.Pointer, To: to} }

// Array returns a new node for an array.
func Array(items ...*Node) *Node { return &Node{Kind: reflect.Array, Items: items, Len: len(items)} }

// Slice returns a new node for a slice.
func Slice(items ...*Node) *Node {
	return &Node{Kind: reflect.Slice, To: Array(items...), Len: len(items), Cap: len(items)}
}

// Map returns a new node for a map, from keys and values in turn.
func Map(items ...*Node) *Node { return &Node{Kind: reflect.Map, To: &Node{Items: items}} }

// Copy copies a node and all that it leads to. What has an entry in copies is replaced by that.
func (n *Node) Copy(copies map[*Node]*Node) *Node {
	if c, ok := copies[n]; ok || n == nil {
		return c
	}
	c := new(*n)
	copies[n] = c
	c.To, c.Items, c.Fields = n.To.Copy(copies), slices.Clone(n.Items), maps.Clone(n.Fields)
	for i, item := range c.Items {
		c.Items[i] = item.Copy(copies)
	}
	for name, f := range c.Fields {
		c.Fields[name] = f.Copy(copies)
	}
	return c
}

// Drop is the step for fields whose values are not needed any more.
func Drop(typ string, fields ...string) Step {
	return Step{typ, func(n *Node) {
		for _, f := range fields {
			delete(n.Fields, f)
		}
	}}
}

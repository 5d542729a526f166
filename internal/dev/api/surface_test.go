package api

import (
	"fmt"
	"go/types"
	"iter"
	"slices"
	"strings"
)

const modulePath = "github.com/tracecheck/tracecheck"

// A surface has the uses that compile, each with its type, by their owner. An owner is [imports], or one of our types, which is
// written as «report.Report». A compatible change only adds uses.
type surface map[string]map[string]string

// imports owns the names that packages export.
const imports = ""

func surfaceOf(packages []*types.Package) surface {
	s := surface{imports: {}}
	for _, p := range packages {
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				s[imports][nameOf(o)] = s.declaration(o)
			}
		}
	}
	return s
}

func nameOf(o types.Object) string {
	return strings.TrimPrefix(o.Pkg().Path(), modulePath+"/") + "." + o.Name()
}

func (s surface) declaration(o types.Object) string {
	switch o := o.(type) {
	case *types.Const:
		return "const " + s.text(o.Type()) + " = " + o.Val().ExactString()
	case *types.Var:
		return "var " + s.text(o.Type())
	case *types.TypeName:
		text := s.text(o.Type())
		if alias, is := o.Type().(*types.Alias); is { // one that only passes its parameters on is the generic type itself
			text = strings.TrimSuffix(text, list(alias.TypeParams().TypeParams(), func(p *types.TypeParam) string { return s.text(p) }))
		}
		return "type " + text
	}
	return s.text(o.Type())
}

// text writes a type without aliases and without the names of parameters. It adds each of our types that it meets.
func (s surface) text(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		return s.named(t.Origin()) + list(t.TypeArgs().Types(), s.text)
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte is uint8
	case *types.TypeParam:
		return fmt.Sprint("T", t.Index())
	case *types.Pointer:
		return "*" + s.text(t.Elem())
	case *types.Slice:
		return "[]" + s.text(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), s.text(t.Elem()))
	case *types.Map:
		return "map[" + s.text(t.Key()) + "]" + s.text(t.Elem())
	case *types.Chan:
		return [...]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] + s.text(t.Elem())
	case *types.Signature:
		return s.signature(t)
	case *types.Struct:
		return "struct" + list(t.Fields(), func(f *types.Var) string { return f.Name() + " " + s.text(f.Type()) })
	case *types.Interface:
		if t.IsMethodSet() {
			return "interface" + list(t.Methods(), func(m *types.Func) string { return m.Name() + " " + s.text(m.Type()) })
		}
	}
	return t.String() // a constraint
}

func (s surface) signature(t *types.Signature) string {
	typeOf := func(v *types.Var) string { return s.text(v.Type()) }
	text := "func" + s.constraints(t.TypeParams()) + list(t.Params().Variables(), typeOf)
	if t.Variadic() {
		text += "..."
	}
	if t.Results().Len() > 0 {
		text += " -> " + list(t.Results().Variables(), typeOf)
	}
	return text
}

func (s surface) constraints(parameters *types.TypeParamList) string {
	return list(parameters.TypeParams(), func(p *types.TypeParam) string { return s.text(p) + " " + s.text(p.Constraint()) })
}

// list returns "(a, b)", or "" if there is no item.
func list[T any](items iter.Seq[T], text func(T) string) string {
	var texts []string
	for item := range items {
		texts = append(texts, text(item))
	}
	if texts == nil {
		return ""
	}
	return "(" + strings.Join(texts, ", ") + ")"
}

func isOurs(o types.Object) bool {
	return o.Pkg() != nil && strings.HasPrefix(o.Pkg().Path(), modulePath)
}

func (s surface) named(t *types.Named) string {
	if !isOurs(t.Obj()) {
		name, _, _ := strings.Cut(t.String(), "[")
		return name
	}
	name := "«" + nameOf(t.Obj()) + "»"
	if s[name] == nil {
		s[name] = map[string]string{}
		s.addUses(s[name], t)
	}
	return name
}

func (s surface) addUses(uses map[string]string, t *types.Named) {
	uses[" as a type"] = s.constraints(t.TypeParams()) + s.shape(t)
	if types.Comparable(t) {
		uses[" with =="] = ""
	}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if m.Obj().Exported() {
			uses["."+m.Obj().Name()] = s.text(m.Type())
		}
	}
	for m := range types.NewMethodSet(t).Methods() {
		if m.Obj().Exported() {
			uses["."+m.Obj().Name()] = s.text(m.Type())
			uses["."+m.Obj().Name()+" without a pointer"] = ""
		}
	}
	for _, name := range fieldNames(t, nil) {
		selected, path, _ := types.LookupFieldOrMethod(t, true, nil, name)
		if field, ok := selected.(*types.Var); ok { // otherwise it is ambiguous, or a method hides it
			uses["."+name] = s.declaration(field)
			if len(path) == 1 {
				uses["."+name+" in a literal"] = ""
			}
		}
	}
}

// shape returns the underlying type, without the parts that may grow. An interface may grow only if no user can implement it.
func (s surface) shape(t *types.Named) string {
	switch u := t.Underlying().(type) {
	case *types.Struct:
		return "struct"
	case *types.Interface:
		for m := range u.Methods() {
			if !m.Exported() {
				return "sealed interface"
			}
		}
	}
	return s.text(t.Underlying())
}

// fieldNames returns the exported fields of a struct, and of those that it embeds.
func fieldNames(t types.Type, outer []*types.Struct) (names []string) {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	fields, ok := t.Underlying().(*types.Struct)
	if !ok || slices.Contains(outer, fields) {
		return nil
	}
	for f := range fields.Fields() {
		if f.Exported() {
			names = append(names, f.Name())
		}
		if f.Embedded() {
			names = append(names, fieldNames(f.Type(), append(outer, fields))...)
		}
	}
	return names
}

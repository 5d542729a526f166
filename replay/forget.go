package replay

import (
	"reflect"

	"github.com/tracecheck/tracecheck/spec"
)

// This file frees the entries of old terms while an endless trace is watched. Like a garbage collector, it keeps those to which a
// machine still refers.

// Forget bounds the memory of a group in an endless trace: its readings forget the entries of all but the latest terms.
// It is cheap unless there is much to forget. See [spec.Lineage.Forget].
func (c *Checker) Forget(group uint32, latest int) {
	t := c.trials[group]
	t.first.forget(latest)
	for i := range t.others {
		t.others[i].forget(latest)
	}
}

func (r *reading) forget(latest int) {
	r.Lineage.Forget(latest, func() map[spec.RunID]bool {
		s := runSearch{found: map[spec.RunID]bool{}, seen: map[address]bool{}}
		s.visit(reflect.ValueOf(r))
		return s.found
	})
}

// runSearch finds every run that a machine and its invariants still refer to. A run is the entries of one term; see [spec.Lineage].
// Dozens of fields hold the id of a run, and a freed id is used again for another term. A list of those fields could miss one, so the
// search visits all by reflection.
type runSearch struct {
	found map[spec.RunID]bool
	seen  map[address]bool
}

type address struct {
	at uintptr
	of reflect.Type
}

func (s *runSearch) visit(v reflect.Value) {
	switch v.Type() {
	case reflect.TypeFor[spec.RunID]():
		s.found[spec.RunID(v.Int())] = true
		return
	case reflect.TypeFor[spec.Lineage](), reflect.TypeFor[spec.Group](): // the lineage has every run, and all machines share the group
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		if at := (address{v.Pointer(), v.Type()}); !v.IsNil() && !s.seen[at] {
			s.seen[at] = true
			s.visit(v.Elem())
		}
	case reflect.Interface:
		if !v.IsNil() {
			s.visit(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			s.visit(v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			s.visit(v.Index(i))
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			s.visit(key)
			s.visit(value)
		}
	}
}

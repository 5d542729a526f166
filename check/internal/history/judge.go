package history

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/inorder"
	"github.com/tracecheck/tracecheck/internal/linear"
)

// budget limits the search for one key. docs/histories.md states it.
var budget = linear.Budget{Steps: 50_000_000, Bytes: 512 << 20}

// object is one key, and the answer for it.
type object struct {
	key string
	ops []*linear.Op // Source is the index in [reading.ops]

	unknown   *operation // the first that the model does not know; nil if there is none
	why       string     // what is unknown of it
	result    linear.Result
	fitsZero  bool // it is linearizable only if it began with the value 0
	readEmpty bool // a read has returned no value
}

// objects divides the operations by their keys, in the order of appearance. An operation that the model does not know
// makes its key unknown. If that key is not known either, it is returned as everywhere.
func (r *reading) objects(m model) (all []*object, everywhere *object) {
	byKey := map[string]*object{}
	for i := range r.ops {
		o := &r.ops[i]
		kind, isKnown := kinds[o.f]
		if o.outcome == "fail" || isKnown && kind == linear.Read && o.outcome != "ok" {
			continue
		}
		if !isKnown {
			kind = linear.Write
		}
		key, value, hasKey := m.keyOf(o, o.value(kind))
		op := &linear.Op{Kind: kind, Source: i}
		op.Call, op.Return = r.interval(o)
		var why string
		switch {
		case o.f == "txn":
			why = "no model knows the operation txn; Jepsen's Elle checks transactions"
		case !isKnown:
			why = "no model knows the operation " + o.f
		case !hasKey:
			why = fmt.Sprintf("this %s names no key", o.f)
		default:
			why = m.fill(op, o.f, value)
		}
		if !hasKey {
			everywhere = cmp.Or(everywhere, &object{unknown: o, why: why})
			continue
		}
		obj := byKey[key]
		if obj == nil {
			obj = &object{key: key}
			byKey[key], all = obj, append(all, obj)
		}
		if why != "" && obj.unknown == nil {
			obj.unknown, obj.why = o, why
		}
		obj.ops = append(obj.ops, op)
		obj.readEmpty = obj.readEmpty || kind == linear.Read && op.Value == ""
	}
	return all, everywhere
}

// judge decides each object that the model knows, on all cores.
func judge(all []*object, m model, o Options) {
	limit := budget
	limit.Stop = o.Stop
	// Many tests begin with 0 and not with an empty register, and the history does not say so.
	mayBeginAtZero := o.Initial == "" && !slices.ContainsFunc(all, func(obj *object) bool { return obj.readEmpty })
	initial := o.Initial
	if initial == "nil" {
		initial = ""
	}
	decide := func(i int) struct{} {
		switch obj := all[i]; {
		case obj.unknown != nil:
		case m.set:
			obj.result = linear.Set(obj.ops)
		default:
			obj.result = linear.Register(obj.ops, initial, limit)
			if p := obj.result.Proof; p != nil && mayBeginAtZero && slices.ContainsFunc(p.Ops, observesZero) {
				again := linear.Register(obj.ops, "0", limit)
				obj.fitsZero = again.Proof == nil
				obj.result.Proof = cmp.Or(again.Proof, p)
			}
		}
		return struct{}{}
	}
	for range inorder.Map(len(all), decide) {
	}
}

func observesZero(o *linear.Op) bool {
	return o.Kind == linear.Read && o.Value == "0" || o.Kind == linear.Swap && o.Expected == "0"
}

// observes reports whether the result of an operation depends on the state.
func observes(o *linear.Op) bool {
	return o.Return != linear.Never && (o.Kind == linear.Read || o.Kind == linear.Swap)
}

// isModelled reports whether some model knows the operation.
func isModelled(o operation) bool {
	_, known := kinds[o.f]
	return known
}

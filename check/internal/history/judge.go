package history

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/inorder"
	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/jepsen"
)

// object is one key, and the answer for it.
type object struct {
	key     string
	sources []int // indexes in [reading.ops]; see [judgement.opsOf]

	unknown   *operation // the first that the model does not know; nil if there is none
	why       string     // what is unknown of it
	readEmpty bool       // a read has returned no value
	observed  bool       // the result of some operation depends on the state

	result linear.Result
	guess  *assume.Assumption // without which the proof does not hold; usually nil
}

// objects divides the operations by their keys, in the order of appearance. An operation that the model does not know
// makes its key unknown. If that key is not known either, it is returned as everywhere.
func (r *reading) objects(m model) (all []*object, everywhere *object) {
	byKey := map[string]*object{}
	for i, o := range r.ops {
		if o.outcome == "fail" || o.isRead() && o.outcome != "ok" {
			continue
		}
		if o.isRead() && o.value.Kind == jepsen.Absent { // it changes nothing, so the others can be judged without it
			r.leave(fmt.Sprintf(`the %s in %s has no value; record what it has returned under "value", and nothing as null`, o.f, r.place(o.end)))
			continue
		}
		key, _, hasKey := m.keyOf(o, *o.value)
		op, why := r.convert(m, i, *o.value, r.clock)
		if !hasKey {
			everywhere = cmp.Or(everywhere, &object{unknown: o, why: why})
			continue
		}
		name := m.keys.of(key)
		obj := byKey[name]
		if obj == nil {
			obj = &object{key: name}
			byKey[name], all = obj, append(all, obj)
		}
		if why != "" && obj.unknown == nil {
			obj.unknown, obj.why = o, why
		}
		obj.sources, obj.observed = append(obj.sources, i), obj.observed || observes(op)
		obj.readEmpty = obj.readEmpty || op.Kind == linear.Read && op.Value == ""
	}
	return all, everywhere
}

// convert returns an operation as package linear takes it, and what the model does not know of it.
func (r *reading) convert(m model, source int, value jepsen.Value, clock func(moment) int64) (op *linear.Op, unknown string) {
	o := r.ops[source]
	op = &linear.Op{Kind: linear.Write, Source: source}
	op.Call, op.Return = interval(o, clock)
	_, value, hasKey := m.keyOf(o, value)
	switch {
	case o.f == "txn":
		return op, "no model knows the operation txn; Jepsen's Elle checks transactions"
	case !o.isModelled():
		return op, "no model knows the operation " + o.f
	case !hasKey:
		return op, fmt.Sprintf("this %s names no key", o.f)
	}
	op.Kind = kinds[o.f]
	return op, m.fill(op, o.f, value)
}

// judgement decides the objects of one history.
type judgement struct {
	*reading
	model   model
	initial string

	// Many tests begin with 0 and not with an empty register, and the history does not say so.
	mayBeginAtZero bool
}

// judge decides each object that the model knows. Most need little, so several are tried at once, each with a share of the
// budget. Those that need more then get all of it, one after the other.
func (r *reading) judge(all []*object, m model, o Options) {
	const shares = 8
	j := &judgement{reading: r, model: m}
	j.mayBeginAtZero = o.Initial == "" && !m.set && !slices.ContainsFunc(all, func(obj *object) bool { return obj.readEmpty })
	if o.Initial != "nil" {
		j.initial = o.Initial
	}
	j.doubtOrder(all)
	whole := r.budget()
	whole.Stop = o.Stop
	share, running := whole, make(chan struct{}, shares)
	if len(all) > 1 {
		share.Steps, share.Bytes = whole.Steps/shares, whole.Bytes/shares
	}
	var hard []*object
	for i, settled := range inorder.Map(len(all), func(i int) bool {
		running <- struct{}{}
		defer func() { <-running }()
		return j.decide(all[i], share)
	}) {
		if !settled && len(all) > 1 {
			hard = append(hard, all[i])
		}
	}
	for _, obj := range hard {
		if proved := *obj; !j.decide(obj, whole) && obj.result.Proof == nil {
			*obj = proved
		}
	}
}

// opsOf converts the operations of an object. They are not kept, so that only the objects that are being decided need that memory.
// asCalled gives each write the value of its call.
func (j *judgement) opsOf(obj *object, clock func(moment) int64, asCalled bool) []*linear.Op {
	ops := make([]*linear.Op, len(obj.sources))
	for i, source := range obj.sources {
		value := j.ops[source].value
		if asCalled {
			value = cmp.Or(j.ops[source].asked, value)
		}
		ops[i], _ = j.convert(j.model, source, *value, clock)
	}
	return ops
}

func (j *judgement) check(ops []*linear.Op, initial string, b linear.Budget) linear.Result {
	if j.model.set {
		return linear.Set(ops)
	}
	return linear.Register(ops, initial, b)
}

// decide judges an object. If the history can be read in another way, a violation must hold for that too. It reports
// whether the budget was enough.
func (j *judgement) decide(obj *object, b linear.Budget) (settled bool) {
	if obj.unknown != nil {
		return true
	}
	initial, ops := j.initial, j.opsOf(obj, j.clock, false)
	obj.result, obj.guess = j.check(ops, initial, b), nil
	if p := obj.result.Proof; p != nil && j.mayBeginAtZero && (p.Whole || slices.ContainsFunc(p.Ops, observesZero)) {
		initial = "0"
		again := j.check(ops, initial, b)
		if again.Proof == nil {
			obj.guess = &beginsEmpty
			return !again.Undecided
		}
		obj.result = again
	}
	if obj.result.Proof == nil {
		return !obj.result.Undecided
	}
	for _, other := range j.otherReadings(obj) {
		if again := j.check(other.ops, initial, b); again.Proof == nil {
			obj.guess = &other.guess
			return !again.Undecided
		}
	}
	obj.guess = cmp.Or(j.doubtBeginning(obj), j.doubtLoneClient(obj))
	return !obj.result.Proof.Whole
}

var beginsEmpty = assume.Assumption{
	Kind: assume.Model, Text: "the register began empty",
	Unless: "the register began with 0. If so, say --assume initial=0; if it began empty, say --assume initial=nil",
	Answers: []assume.Answer{
		{Text: "it began with 0", Flags: []string{"--assume", "initial=0"}},
		{Text: "it began empty", Flags: []string{"--assume", "initial=nil"}},
	},
}

// otherReading is the operations of an object if some guess is wrong.
type otherReading struct {
	guess assume.Assumption
	ops   []*linear.Op
}

func (j *judgement) otherReadings(obj *object) (all []otherReading) {
	add := func(guess assume.Assumption, clock func(moment) int64, asCalled bool) {
		all = append(all, otherReading{guess, j.opsOf(obj, clock, asCalled)})
	}
	if j.sorted && j.interleaved && len(j.Files) == 1 && !j.looksJoined() {
		add(assume.Assumption{
			Kind: assume.InOrder, Text: "the times give the order of the events",
			Unless: "the lines are in order, and the clocks of the clients differ: the time goes back in " + j.place(j.stepsBack[0]),
		}, byPosition, false)
	}
	if at := slices.IndexFunc(obj.sources, func(source int) bool { return j.ops[source].asked != nil }); at >= 0 {
		o := j.ops[obj.sources[at]]
		add(assume.Assumption{
			Kind: assume.Model, Text: "the end of a write says what it has written",
			Unless: fmt.Sprintf("the %s that ends in %s has written the value of its call; give both the same", o.f, j.place(o.end)),
		}, j.clock, true)
	}
	return all
}

// doubtBeginning returns the guess that the history is no later piece of another, if a proof needs that.
func (j *judgement) doubtBeginning(obj *object) *assume.Assumption {
	if j.follows == "" || obj.result.Proof.Missed != nil || j.complete {
		return nil
	}
	return &assume.Assumption{
		Kind: assume.AllLogs, Text: "this history is a run of its own",
		Unless:  "this history continues " + j.follows + ". If so, join the files with cat; if not, say --complete",
		Answers: []assume.Answer{{Text: "it is a run of its own", Flags: []string{"--complete"}}},
	}
}

// doubtLoneClient returns the guess that there are no other clients, if the only one has read what it never tried to write.
func (j *judgement) doubtLoneClient(obj *object) *assume.Assumption {
	p := obj.result.Proof
	isOther := func(o *operation) bool {
		return o.process != j.ops[0].process || o.call.file != 0 || o.outcome == "fail" && !o.isRead()
	}
	if p.Anomaly != linear.Unwritten || j.complete || !j.unnumbered || j.undated || slices.ContainsFunc(j.ops, isOther) {
		return nil
	}
	return &assume.Assumption{
		Kind: assume.AllLogs, Text: "the test had only one client",
		Unless:  "another client wrote it. Check the files of all clients together, or say --complete if there is no other",
		Answers: []assume.Answer{{Text: "there is no other", Flags: []string{"--complete"}}},
	}
}

func observesZero(o *linear.Op) bool {
	return o.Kind == linear.Read && o.Value == "0" || o.Kind == linear.Swap && o.Expected == "0"
}

// observes reports whether the result of an operation depends on the state.
func observes(o *linear.Op) bool {
	return o.Return != linear.Never && (o.Kind == linear.Read || o.Kind == linear.Swap)
}

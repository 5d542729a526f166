package tla

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A trace specification reads its log itself, with ndJsonDeserialize, and allows only the behaviours that fit it. No line
// drives the check. judgement.go says how two searches through Init and Next give the verdict.

// IsTraceSpecification reports whether the steps of a specification depend on a log that it reads itself.
func IsTraceSpecification(m *syntax.Module, o Options) (is bool) {
	k := newCompiler(m, o)
	_ = k.try(func() { is = len(k.findLogs(&o)) > 0 }) // New reports what is wrong
	return is
}

// stepFormulas are the names of all that decides whether a step is possible.
func (o *Options) stepFormulas() []string {
	return slices.Concat([]string{o.Init, o.Next}, o.constraints, o.actionConstraints)
}

// LineFate is what became of one line of the log.
type LineFate uint8

// The fates of a line.
const (
	Unread    LineFate = iota // the specification leaves it out
	Explained                 // a behaviour has read it
	Unreached                 // no behaviour comes as far
)

// NoLine stands for the number of a line if it is not known from which line a record of the specification was made.
const NoLine = -1

// Validation is the result for one log. Lines count from 1. A number may also be [NoLine], or lie beyond the last
// line if the record is in another file.
type Validation struct {
	*Checker
	Fates []LineFate // by line, from the first

	// Refused is the first line that no behaviour explains; 0 if there is none. Refusal says why.
	Refused int
	Refusal Refusal
	Hint    string // what else is worth knowing about that line; may be empty

	// Broken is the invariant or property that is false; empty if there is none.
	Broken       string
	BrokenAt     int    // the line after which
	How          string // what to say of it in place of "is not true after this line"; mostly empty
	BrokenReason *Reason

	// Unsure says why the log is neither accepted nor certainly refused; empty if it is.
	Unsure   string
	UnsureAt int // the line that it is about; 0 if it is about the finding, or the whole log

	// Unsearched says why not all behaviours were searched, although the log conforms; empty if they were, or need not be.
	Unsearched     string
	IsOneBehaviour bool // only one had to be

	Elsewhere map[int]Record // by the number of a line: where a module or another file has it
}

// Validate runs a trace specification on the lines of a log.
func Validate(m *syntax.Module, o Options, log []value.Value) (*Validation, error) {
	// TLC's CHOOSE takes a first value too, but its order is ours only for numbers. So a refusal needs the other values.
	first := &choosing{first: true}
	v, err := validate(m, o, log, first)
	if err != nil || !first.hadOthers || v.Refused == 0 && v.Broken == "" || v.Unsure != "" {
		return v, err
	}
	needsAll := o.isConfigured && !o.AnyBehaviour
	isTLCsOrder := needsAll && !first.mayDiffer
	o.isConfigured = false // TLC makes only one of these picks
	every, err := validate(m, o, log, nil)
	isAllowed := err == nil && every.Refused == 0 && every.Broken == ""
	switch {
	case err != nil, every.Unsure != "", isAllowed && isTLCsOrder:
		v.Unsure = "the specification may allow the line if a CHOOSE picks another value"
		return v, nil
	case isAllowed && needsAll:
		every.Unsearched = "the log matches only some of the values that a CHOOSE may pick, and TLC may pick another"
	}
	return every, nil
}

// traceRun is the search of one trace specification through one log.
type traceRun struct {
	*Checker
	depthFirst
	ending
	acceptance
	conclusion
	log      []value.Value
	next     step         // Next with the constraints
	bareNext step         // and without them
	from     *node        // the node that is being expanded
	take     func(*state) // gets its successors in the place of the search; mostly nil

	indexings       map[*syntax.Expr][]indexing // for each f[x] in the steps, one for each time that it was compiled
	invariantsIndex bool                        // the steps only count the lines, and the cursor was found in the invariants
	tellsEnd        bool                        // there is no cursor, but the configuration says when the log is read

	// How a search begins.
	firstStates    []*state
	firstRegisters map[string]value.Value
	initFailure    *failure // nil if TLC could compute the initial states

	unevaluated *failure // the first atom of a temporal formula that had no value; mostly nil
}

// traceWork bounds one evaluation. The first ones go through the whole log.
const traceWork = 100 * defaultWork

// searchWork bounds the search through a log.
func searchWork(lines int) int { return 3*traceWork + traceWork/1000*lines }

func validate(m *syntax.Module, o Options, log []value.Value, how *choosing) (*Validation, error) {
	v, world, err := validateAs(m, o, log, how, false)
	if world != nil && !o.Pasted && len(world.logs) > 1 {
		if v, world, err = validateAs(m, o, log, how, true); !world.gaveNamedLog {
			return nil, fmt.Errorf("%s reads several logs, and none is called %s; name one of %s",
				m.Source.Name, baseName(o.LogName), strings.Join(slices.Sorted(maps.Keys(world.logs)), ", "))
		}
	}
	if err != nil {
		return nil, err
	}
	if o.Pasted && !o.Converted && !world.gaveNamedLog {
		v.Unsure = cmp.Or(v.Unsure, "the log that is pasted into the specification was checked, and it differs from this one; paste it again, or name that module as the log")
	}
	v.Elsewhere = world.elsewhere
	return v, nil
}

// validateAs is validate for a specification that reads one log, or several. It also returns what was read.
func validateAs(m *syntax.Module, o Options, log []value.Value, how *choosing, hasSeveralLogs bool) (*Validation, *outside, error) {
	r, err := newTraceRun(m, o, log, how)
	if err != nil {
		return nil, nil, err
	}
	world := r.compiler.outside
	world.hasSeveralLogs, world.isConverted = hasSeveralLogs, o.Converted
	v := &Validation{Checker: r.Checker, Fates: make([]LineFate, len(log))}
	switch f, err := r.compile(); {
	case err != nil || !hasSeveralLogs && !o.Pasted && len(world.logs) > 1:
		return nil, world, err
	case f != nil:
		v.Unsure = f.String()
		r.setFates(v, nil, false)
	case r.cursor == nil && !r.tellsEnd && !o.isConfigured:
		return nil, world, r.noPosition()
	default:
		r.decide(v)
	}
	return v, world, world.err
}

func newTraceRun(m *syntax.Module, o Options, log []value.Value, how *choosing) (*traceRun, error) {
	o.Work = traceWork
	c, err := newChecker(m, o)
	if err != nil {
		return nil, err
	}
	c.frame.choosing, c.frame.fault = how, &fault{}
	c.compiler.outside.setLog(log)
	c.compiler.outside.logName, c.compiler.outside.checksDeadlock = o.LogName, o.checksDeadlock
	c.compiler.adopt(c.compiler.outside.log)
	c.trail = make([]trail, len(m.Variables))
	return &traceRun{Checker: c, log: log, ending: ending{hasLastStep: value.Maybe, stopsShort: value.Maybe}}, nil
}

// compile prepares the searches. It returns a failure if TLC would stop before it searches.
func (r *traceRun) compile() (*failure, error) {
	c, k := r.Checker, r.compiler
	if err := r.checkNames(); err != nil {
		return nil, err
	}
	if err := k.try(func() { k.outside.logCalls = k.findLogs(&c.options) }); err != nil {
		return nil, err
	}
	if !k.outside.hasSeveralLogs {
		k.supplyLogPath(&c.options)
	}
	if f := r.checkAssumptions(); f != nil {
		return f, k.outside.err
	}
	if err := r.computeInit(); err != nil {
		return nil, err
	}
	if err := r.findCursor(); err != nil {
		return nil, err
	}
	r.watchActions()
	c.taken = make([]bool, len(c.watchedActions))
	if err := k.try(func() { r.next = r.compileNext(r.reach) }); err != nil {
		return nil, err
	}
	r.bareNext = r.next
	if len(c.options.constraints)+len(c.options.actionConstraints) > 0 {
		if err := k.try(func() { r.bareNext = k.action(named(c.options.Next), nil, false, r.reach) }); err != nil {
			return nil, err
		}
	}
	if err := r.compileAcceptance(); err != nil {
		return nil, err
	}
	lines := max(len(r.log), r.cursor.size())
	r.depthFirst = depthFirst{
		checker: c, cursor: r.cursor, lines: lines, budget: searchWork(lines),
		invariants: c.invariants, expand: r.expand, accepts: r.isAtEnd, findSymmetry: r.findSymmetry,
		first: r.firstStates, firstRead: func(s *state) int { return r.linesRead(s, 1, 0) },
	}
	r.tellsEnd = r.cursor == nil && len(r.firstStates) > 0 && r.waitsForLog()
	return nil, nil
}

// computeInit computes the initial states.
func (r *traceRun) computeInit() (err error) {
	k := r.compiler
	r.initFailure = r.strictly(nil, func() { err = k.try(r.Checker.begin) })
	if err = cmp.Or(k.outside.err, err); err != nil {
		return err
	}
	r.firstStates, r.firstRegisters = r.states, maps.Clone(k.outside.registers)
	for _, s := range r.firstStates {
		if unset := slices.IndexFunc(s.values, value.Value.IsUnknown); r.initFailure == nil && s.assumed {
			r.initFailure = &failure{kind: OutOfBudget, text: r.options.Init + " allows too many states"}
		} else if r.initFailure == nil && unset >= 0 {
			r.initFailure = &failure{kind: NoValue, text: r.options.Init + " does not give " + r.module.Variables[unset] + " a value"}
		}
	}
	return nil
}

func (o *Options) isStopped() bool { return o.Stop != nil && o.Stop() }

// isSpent reports whether the present search must end.
func (r *traceRun) isSpent() bool { return r.work <= 0 || r.options.isStopped() }

// findCursor finds where the steps index the log. If they never do, the invariants and properties may: the steps then
// only count the lines.
func (r *traceRun) findCursor() error {
	c, k := r.Checker, r.compiler
	var indexings []indexing
	k.indexings = &indexings
	err := k.try(func() { r.compileNext(func(*frame) {}) })
	k.indexings = nil
	if err != nil || len(r.firstStates) == 0 {
		return err
	}
	r.cursor = c.chooseCursor(indexings)
	r.indexings = make(map[*syntax.Expr][]indexing)
	for _, x := range indexings {
		r.indexings[x.at] = append(r.indexings[x.at], x)
	}
	if r.cursor == nil {
		r.cursor = c.chooseCursor(r.indexingsOfInvariants())
		r.invariantsIndex = r.cursor != nil
	}
	if r.startsAnywhere() { // the index picks one of several traces, and is no position
		r.cursor = nil
	}
	return k.outside.err
}

// indexingsOfInvariants returns where the invariants and properties apply a function. A state has read the line that
// they look at.
func (r *traceRun) indexingsOfInvariants() (indexings []indexing) {
	skipped := r.skipped
	r.compiler.indexings = &indexings
	_ = r.compileInvariants() // they are compiled again, which reports what is wrong
	r.compiler.indexings = nil
	r.Checker.invariants = nil
	r.skipped = skipped
	for i := range indexings {
		if !indexings[i].isPrimed {
			indexings[i].offset++
		}
	}
	return indexings
}

// startsAnywhere reports whether the initial states differ in how much they have read.
func (r *traceRun) startsAnywhere() bool {
	first, _ := r.cursor.read(r.firstStates[0].values, 1)
	return slices.ContainsFunc(r.firstStates, func(s *state) bool {
		read, known := r.cursor.read(s.values, 1)
		return known && read != first
	})
}

// watchActions watches the actions of the specification that this one extends or instantiates. If its steps call none
// of these, it watches its own.
func (r *traceRun) watchActions() {
	k, m := r.compiler, r.module
	candidates := []*syntax.Expr{named("Next")}
	for _, name := range m.Order {
		if d := m.Defs[name]; d.Instance != nil && len(d.Params) == 0 {
			candidates = append(candidates, &syntax.Expr{Kind: syntax.Call, Names: []string{name}, Name: "Next"})
		} else if strings.HasSuffix(name, "Next") && len(d.Params) == 0 {
			candidates = append(candidates, named(name))
		}
	}
	for _, next := range candidates {
		usesCursor := newSearch(func(_ *syntax.Expr, m meaning) value.Truth {
			return value.Is(m.variable >= 0 && r.cursor.uses(m.variable)).Or(value.Maybe)
		})
		if k.hasSafely(usesCursor, next) || k.hasSafely(k.indexingLog(), next) {
			continue
		}
		r.watch(next, nil)
		isWatched := newSearch(func(_ *syntax.Expr, m meaning) value.Truth {
			_, is := k.watched[m.def]
			return value.Is(is).Or(value.Maybe)
		})
		if k.hasSafely(isWatched, named(r.options.Next)) {
			return
		}
	}
	r.watch(named(r.options.Next), func(m meaning) bool { return r.readsOnlyCursor(m.closure) })
}

// hasSafely runs a search in the main module, outside of [compiler.try].
func (c *compiler) hasSafely(s *search, e *syntax.Expr) (found bool) {
	_ = c.try(func() { found = c.finds(s, e, nil) })
	return found
}

// compileNext compiles Next, followed by the constraints. A constraint that only bounds the cursor is left out.
func (r *traceRun) compileNext(then step) step {
	k, o := r.compiler, &r.options
	for _, e := range r.constraints() {
		if !r.boundsCursor(closure{e, nil, k.main}) {
			then = r.constraint(e, then)
		}
	}
	for _, name := range o.actionConstraints {
		then = k.action(named(name), nil, false, passing(then))
	}
	next := k.action(named(o.Next), nil, false, passing(then))
	r.frame.grow(k.slots)
	return next
}

// constraints returns the conditions on the state after a step. One that bounds the cursor and something else is split.
func (r *traceRun) constraints() (list []*syntax.Expr) {
	k := r.compiler
	boundsCursor := func(e *syntax.Expr) bool {
		x := closure{e, nil, k.main}
		return r.boundsCursor(x) && k.has(k.readingLog(), x)
	}
	for _, name := range r.options.constraints {
		call := named(name)
		x, _ := k.unfold(call, nil)
		if parts := conjuncts(x.body); x.home == k.main && x.env == nil && slices.ContainsFunc(parts, boundsCursor) {
			list = append(list, parts...)
			continue
		}
		if d := r.module.Defs[name]; d != nil {
			call.Place = d.Place
		}
		list = append(list, call)
	}
	return list
}

// constraint compiles a condition on the state after a step. It may be all invariants in one, so it gets their memory.
func (r *traceRun) constraint(call *syntax.Expr, then step) step {
	k := r.compiler
	k.growing = k.explaining == nil
	holds := k.expr(call, nil, false)
	k.growing = false
	after := make([]value.Value, len(r.module.Variables))
	return func(f *frame) {
		for i, v := range f.next {
			after[i] = cmp.Or(v, value.Unknown)
		}
		before := f.now
		f.now = after
		k.outside.level++
		t := holds(f).Truth()
		if t == value.No && f.why != nil && f.why.wants(f) {
			f.why.refuse(k, f, closure{call, nil, k.main})
			f.why.best.Reads = nil // their values are not those before the step
		}
		k.outside.level--
		f.now = before
		f.goOn(t, call, then)
	}
}

func (r *traceRun) readsOnlyCursor(x closure) bool {
	return !slices.ContainsFunc(r.compiler.variablesOf(x), func(v int) bool { return !r.cursor.uses(v) })
}

// boundsCursor reports whether a formula is only about how much of the log was read, and not about what the lines say.
func (r *traceRun) boundsCursor(x closure) bool {
	k := r.compiler
	return r.readsOnlyCursor(x) && !k.has(k.indexingLog(), x) && !k.has(calling("Head"), x)
}

// indexingLog returns the search for Log[x], where x depends on the state.
func (c *compiler) indexingLog() *search {
	readsLog := c.readingLog()
	return newSearch(func(e *syntax.Expr, _ meaning) value.Truth {
		is := e.Kind == syntax.Apply && c.finds(c.changing, e.Args[1], nil) && c.finds(readsLog, e.Args[0], nil)
		return value.Is(is).Or(value.Maybe)
	})
}

// linesRead returns the progress of a state. Without a cursor, every step counts as a line.
func (r *traceRun) linesRead(s *state, level, before int) int {
	if r.cursor == nil {
		return level - 1
	}
	read, known := r.cursor.read(s.values, level)
	if !known {
		s.assumed = true
		return before
	}
	return read
}

// expand adds the successors of a node. What follows the last line is left to [traceRun.isAtEnd], unless a sign of
// success is still to come.
func (r *traceRun) expand(n *node) {
	if r.cursor == nil || len(r.signs) > 0 || n.read < r.cursor.size() {
		r.successorsOf(n)
	}
}

func (r *traceRun) successorsOf(n *node) {
	f := &r.frame
	r.from, f.now, f.line = n, n.values, &Event{}
	f.everyPick(func() bool { r.next(f); return true })
}

// reach takes the state after a step.
func (r *traceRun) reach(f *frame) {
	f.spend(10)
	if f.why != nil {
		return
	}
	from := r.from
	s := r.state(f, from.state)
	s.assumed = s.assumed || slices.ContainsFunc(f.next, value.Value.None)
	if r.take != nil {
		r.take(s)
		return
	}
	if r.cursor == nil && slices.ContainsFunc(from.path(), func(n *node) bool { return n.equals(s) }) {
		return // a loop is no progress
	}
	if !r.add(from, s, r.linesRead(s, from.level+1, from.read), f.entered) {
		isBeforeLastLine := from.read < r.cursor.size()-1
		if !r.hasIdled && isBeforeLastLine {
			r.hasIdled = from.equals(s)
		}
		r.spare = s
	}
}

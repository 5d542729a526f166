package corecheck

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/formal"
	"github.com/tracecheck/tracecheck/spec/tla"
	"github.com/tracecheck/tracecheck/spec/tla/syntax"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// engine is States.tla, compiled for one group.
type engine struct {
	*tla.Model
	variables []string
	changes   []string // the operators that are taken for each state, in order
}

// configuration has the variants that no state can rule out. Only Next and TypeOK need the sets Log and Quorum.
const configuration = `INIT Begin NEXT NoStep
CONSTANTS
    Term = {0}  Log = {}  Quorum = {}
    OwnVote = TRUE  AsksEarly = TRUE  ByFormer = TRUE  SendsLate = FALSE  PastRequest = FALSE  MayFall = FALSE
    %s`

const fastDefinitions = "SetsAt <- FastSetsAt  Configs <- FastConfigs"

// maxWorkOfAction is in the evaluator's units, and comes to some seconds.
const maxWorkOfAction = 1 << 27

// compile panics if the module is wrong, since it is part of the program.
func compile(g *spec.Group, replacements string) *engine {
	m := certain(formal.Parse("core", "States"))
	o := certain(tla.Configure(m, certain(syntax.ParseConfig("States.cfg", fmt.Appendf(nil, configuration, replacements)))))
	o.Constants["Server"] = value.Interval(1, maxServers)
	o.Constants["Voters"] = value.Apply(config(g, g.Voters), value.Int(1))
	o.Constants["OnApply"] = truth(g.Profile.ConfigOnApply)
	o.Work = maxWorkOfAction
	model := certain(tla.NewModel(m, o))
	changes, _ := value.Elements(certain(model.Value("Changes", model.Initial()[0])))
	return &engine{model, m.Variables, texts(changes)}
}

// repeat takes an operator until it changes nothing, or is not enabled. It returns the variables at that point.
func (e *engine) repeat(from []value.Value, change string, state value.Value) (to []value.Value, isEnabled bool, err error) {
	for {
		next, err := e.Take(from, change, state)
		if len(next) == 0 || slices.EqualFunc(from, next[0], value.Identical) {
			return from, len(next) > 0, err
		}
		from = next[0]
	}
}

func (e *engine) place(variable string) int { return slices.Index(e.variables, variable) }

func certain[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// config returns a configuration as the module has it: the outgoing voters come first. One without voters is empty.
func config(g *spec.Group, id spec.ConfigID) value.Value {
	if id == 0 {
		return empty
	}
	var sets []value.Value
	for _, voters := range slices.Backward(g.ConfigOf(id).Quorums) {
		var names []value.Value
		for _, id := range voters.Members() {
			names = append(names, number(uint64(id)))
		}
		if names != nil {
			sets = append(sets, value.SetOf(names...))
		}
	}
	return value.Tuple(slices.CompactFunc(sets, value.Identical)...) // a joint change of learners has one set twice
}

func texts(values []value.Value) (all []string) {
	for _, v := range values {
		text, _ := v.Text()
		all = append(all, text)
	}
	return all
}

func number(n uint64) value.Value { return value.Int(int64(n)) }
func truth(b bool) value.Value    { return value.Is(b).Value() }

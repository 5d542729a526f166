package userspec

import (
	"cmp"
	"context"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// This file gives a trace of Kafka's controllers a second opinion. The reference machine in Go checks it as usual, and the TLA+ module
// KRaft.tla ("the module") checks the same steps again. The driver calls [Opinion.See] for each action, and [Opinion.Judge] at the end.

// RunsBeside reports whether a specification is the built-in KRaft.tla, which judges a trace beside the machine. s may be nil.
func RunsBeside(s *Specification) bool { return s != nil && s.isShipped }

// Opinion collects the steps of a quorum for KRaft.tla. The module judges them at the end, because its constants are the servers
// and the versions of the whole trace.
type Opinion struct {
	Spec *Specification

	group  *spec.Group
	events kraftEvents
	steps  []quorumStep
	doubt  spec.Doubt // about the steps that were not collected
}

type quorumStep struct {
	event  []byte
	ref    spec.Ref
	server spec.ID
}

// maxSteps bounds the memory on a pipe that never ends. An election has about ten steps.
const maxSteps = 100_000

// See takes the next action of the trace.
func (o *Opinion) See(a *spec.Action, g *spec.Group) {
	own, isKRaft := a.Own.(*kraft.Action)
	if !isKRaft || o.doubt.Ref != 0 || a.Flags&spec.SameLine != 0 {
		return
	}
	if o.group = cmp.Or(o.group, g); g != o.group || len(o.steps) == maxSteps {
		o.doubt = spec.Doubt{Ref: a.Ref, Why: fmt.Sprintf("it follows one quorum, for at most %d steps", maxSteps)}
	} else if event := o.events.encode(g, a.Server, own); event != nil {
		o.steps = append(o.steps, quorumStep{event, a.Ref, a.Server})
	}
}

// Judge shows the steps to the module, up to the first that it refuses. It adds the module's coverage and states to the report.
func (o *Opinion) Judge(ctx context.Context, r *report.Report) replay.Opinion {
	result := replay.Opinion{Module: replay.Module{Name: o.Spec.module.Source.Name, Unchecked: true}, Doubt: o.doubt}
	if len(o.steps) == 0 {
		return result
	}
	hidden := o.events.caveat(o.group)
	choice, err := o.bind(ctx)
	if err != nil {
		result.Doubt = spec.Doubt{Ref: o.steps[0].ref, Why: cmp.Or(hidden, err.Error())}
		return result
	}
	groups := &spec.Groups{}
	decoder, checker := choice.New(groups), replay.New(groups, replay.Options{})
	var refusal *spec.Breach
	for _, step := range o.steps {
		var a spec.Action
		if decoder.Decode(&ingest.Record{Data: step.event, Ref: step.ref}, &a).Verdict == adapters.Checked {
			a.Ref = step.ref
			if found := checker.Step(&a); len(found) > 0 {
				refusal = &found[0].Breach
				refusal.Group, refusal.Server, refusal.Line = o.group.Index, step.server, nil
				break
			}
		}
		result.Allowed++
	}
	decode.TraitsOf(choice).Finish(r)
	r.Use.Selects = true
	switch doubt := checker.Finish().Doubt; {
	case refusal != nil && (hidden != "" || refusal.Doubtful):
		result.Doubt = spec.Doubt{Ref: refusal.Ref, Why: cmp.Or(hidden, doubt.Why, "the fetches, which have no line, allow too many states")}
	case refusal != nil:
		result.Refusal = refusal
	case doubt.Ref != 0:
		result.Doubt = doubt
	default:
		result.Unchecked = o.doubt.Ref != 0 || ctx.Err() != nil
	}
	return result
}

// bind returns an adapter that checks events against the module, with constants taken from the collected steps.
func (o *Opinion) bind(ctx context.Context) (*decode.Choice, error) {
	ofEvents := *o.Spec
	ofEvents.decoded = false
	return Bind(ctx, &ofEvents, Log{Each: func(line func([]byte)) error {
		for _, step := range o.steps {
			line(step.event)
		}
		return nil
	}})
}

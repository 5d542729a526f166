package userspec

import (
	"cmp"
	"context"
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/kraftcheck"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

// This file gives Kafka's quorum a second opinion. The reference machine in Go checks it as usual, and the TLA+ module
// KRaft.tla ("the module") checks the same steps again. The driver calls [Opinion.See] for each action, and [Opinion.Judge] at the end.

// RunsBeside reports whether a specification is the built-in KRaft.tla, which judges a trace beside the machine. s may be nil.
func RunsBeside(s *Specification) bool { return s != nil && s.isShipped }

// Opinion collects the steps of a quorum for KRaft.tla. The module judges them at the end, because later votes show
// what was fetched.
type Opinion struct {
	Spec *Specification

	group  *spec.Group
	events kraftEvents
	steps  []kraftcheck.Event
	disks  kraftcheck.Disks
	doubt  spec.Doubt // about the steps that were not collected
}

// maxSteps bounds the memory on a pipe that never ends. An election has about ten steps.
const maxSteps = 100_000

// See takes the next action of the trace.
func (o *Opinion) See(a *spec.Action, g *spec.Group) {
	own, isKRaft := a.Own.(*kraft.Action)
	if !isKRaft || o.doubt.Ref != 0 || a.Flags&spec.SameLine != 0 {
		return
	}
	if o.group = cmp.Or(o.group, g); g != o.group || len(o.steps)+o.disks.Size >= maxSteps {
		o.doubt = spec.Doubt{Ref: a.Ref, Why: fmt.Sprintf("it follows one quorum, for at most %d steps", maxSteps)}
		return
	}
	source := kraftcheck.Source{Ref: a.Ref, Writer: a.Server}
	o.disks.See(kraftcheck.Nodes{Group: g}, source, own)
	if event := o.events.event(g, a.Server, own); event != nil {
		event.Source = source
		o.steps = append(o.steps, *event)
	}
}

// Judge shows the steps to the module, up to the first that it refuses. It adds the module's coverage and states to the report.
func (o *Opinion) Judge(ctx context.Context, r *report.Report) replay.Opinion {
	result := replay.Opinion{Module: replay.Module{Name: kraftcheck.Name, Unchecked: true}, Doubt: o.doubt}
	if len(o.steps)+o.disks.Size == 0 {
		return result
	}
	f := kraftcheck.New(ctx)
	f.Keep = o.Spec.Keep
	f.Lines(o.steps)
	f.Disks(&o.disks)
	if r.Use = useOf(f.Coverage(), true); f.Keep {
		r.Path = &report.Path{Names: f.Variables(), States: f.States}
	}
	result.Allowed, result.Inferred = f.Allowed, o.inferred(f)
	switch hidden := cmp.Or(o.events.caveat(o.group), o.disks.Hidden); {
	case f.Refusal != nil && hidden != "":
		result.Doubt = spec.Doubt{Ref: f.Refusal.Ref, Why: hidden}
	case f.Refusal != nil:
		result.Refusal, f.Refusal.Group = f.Refusal, o.group.Index
	case f.Stop.Why != "":
		result.Doubt = f.Stop
	default:
		result.Unchecked = o.doubt.Ref != 0
	}
	return result
}

// inferred says what the module was given although the input does not show it.
func (o *Opinion) inferred(f *kraftcheck.Follower) string {
	if o.disks.Size == 0 {
		return "for KRaft.tla, the fetches between the controllers' lines were inferred"
	}
	text := "for KRaft.tla, the fetches behind the metadata log were inferred"
	if f.Assumed > 0 {
		text += ", and " + prose.Plural(f.Assumed, "election") + " whose votes the input does not show"
	}
	return text + "; rules in Go judge the records' contents"
}

package plain

import (
	"fmt"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/jsonline"
	"github.com/tracecheck/tracecheck/internal/ownlog/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A hook may write the calls of the servers between their states. The adapter for RPCs checks those, and this one sets them aside.

// BesideCalls returns the adapter for the states in a trace that is known to have calls too. A header says the same.
func BesideCalls() *adapters.Adapter {
	a := *Adapter(Mapping{})
	alone := a.New
	a.New = func(groups *spec.Groups) adapters.Decoder {
		d := alone(groups).(*decoder)
		d.besideCalls = true
		return d
	}
	return &a
}

// setsCallAside reports whether the line is for the adapter for RPCs. A restart among those lines holds for the states too.
func (d *decoder) setsCallAside() (out adapters.Outcome, isAside bool) {
	l := d.l
	isBareState := l.title == "" && l.isState() && !l.has(names.To)
	if !d.besideCalls || isBareState {
		return out, false
	}
	object := gjson.Parse(jsonline.View(d.rec.Data))
	if !names.IsOfCalls(object) {
		return out, false
	}
	if name := object.Get("restart"); name.Exists() && !object.Get("to").Exists() {
		d.choose(object.Get("group").String())
		if s := d.server(d.resolve(name.String())); s != nil {
			s.restartsNext = true
		}
		return adapters.Outcome{Verdict: adapters.Ignored, Why: "announces a restart"}, true
	}
	return adapters.Outcome{Verdict: adapters.Ignored, Why: names.WhyCall}, true
}

// Declared implements [adapters.Declaring].
func (d *decoder) Declared() string {
	if !d.besideCalls {
		return ""
	}
	return fmt.Sprint(d.voters, d.wholeRun)
}

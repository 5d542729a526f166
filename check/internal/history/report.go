package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/excerpt"
	"github.com/tracecheck/tracecheck/check/internal/linear"
	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/jepsen"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/clients"
	"github.com/tracecheck/tracecheck/story"
)

// Options say how a history is checked.
type Options struct {
	Model   string // one of [Models]; empty to tell it from the operations
	Initial string // the value with which each register begins, or "nil"; empty if the user has not said

	Complete    bool // no line is missing
	Hidden      bool // the rule is not to be reported
	Alone       bool // there are no logs beside it
	Around      bool // the findings need the lines around them, and a page needs the bars
	MaxFindings int  // 0 is no limit

	Story *story.Story // of the servers; may be nil

	Stop     func() bool
	UserName func(text string) string // replaces temporary paths by what the user knows
}

// Check judges the history.
func (h *History) Check(o Options) verdict.Part {
	r := h.read(o.Complete, o.Stop)
	r.dropAcknowledgements()
	m := r.learnSpellings(modelOf(o.Model, r.ops))
	objects, everywhere := r.objects(m)
	out := &outcome{reading: r, options: o, model: m, test: readTest(h.Log)}
	out.test.anyUnit = r.hasFractions || r.latestTime > longestTest
	p := &out.part
	p.History = &report.History{
		Alone: o.Alone, Source: o.UserName(strings.Join(h.Paths(), ", ")), Model: m.String(), Operations: uint64(len(r.ops)), Keys: uint64(len(objects)),
		NoModel: len(r.ops) > 0 && !slices.ContainsFunc(r.ops, (*operation).isModelled),
	}
	if everywhere != nil {
		objects = []*object{everywhere}
	}
	switch misfit := out.misfit(objects); {
	case o.Hidden:
		p.History.Undecided = []string{"the rule " + clients.Linearizable.ID + " is left out"}
	case misfit != "":
		p.History.Undecided = []string{misfit}
		out.cover(replay.Coverage{Rule: clients.Linearizable, Assumed: 1})
	default:
		out.doubtKeys(objects)
		out.addObjects(objects)
	}
	if o.Around {
		p.History.Bars = out.bars()
		for _, path := range h.Paths() {
			p.History.Files = append(p.History.Files, o.UserName(path))
		}
	}
	out.account()
	p.Enough = true // otherwise an omission says what is lacking
	return *p
}

// longestTest is more nanoseconds than a test takes: eleven days. A time above it is a date.
const longestTest = 1e15

// outcome fills in a part.
type outcome struct {
	*reading
	options Options
	model   model
	test    test

	part verdict.Part
}

// misfit says why a model that the user has not chosen proves nothing, or returns "". An operation that the model does not
// know has a better reason of its own.
func (out *outcome) misfit(objects []*object) string {
	if out.options.Model != "" || !slices.ContainsFunc(objects, func(obj *object) bool { return obj.unknown == nil }) {
		return ""
	}
	return out.reading.misfit(out.model, out.options.Initial != "" && !out.model.set)
}

// account gives the part what was assumed and left out.
func (out *outcome) account() {
	p, userName := &out.part, out.options.UserName
	p.Lines = out.lines
	for i := range p.Lines.Reasons {
		reason := &p.Lines.Reasons[i]
		if reason.First.Source = userName(reason.First.Source); reason.Kind == "damaged" {
			p.Left.Add(assume.Unreadable, fmt.Sprintf("%s: %s", reason.First, reason.Name))
		}
	}
	left := out.left.Renamed(userName)
	p.Basis.List, p.Left, p.Incomplete = out.assumed.Renamed(userName), append(p.Left, left...), left.First(assume.Unreadable)
	for i, why := range p.History.Undecided {
		p.History.Undecided[i] = userName(why)
		p.Left.Add(assume.Undecided, userName(why))
	}
	if why := left.First(assume.Unchecked); why != "" {
		p.History.Undecided = slices.Insert(p.History.Undecided, 0, why)
	}
	if out.options.Stop() {
		p.Incomplete = "interrupted"
		p.Left.Add(assume.Unchecked, "the check of the history was interrupted")
	}
}

func (out *outcome) addObjects(objects []*object) {
	out.judge(objects, out.model, out.options)
	coverage := replay.Coverage{Rule: clients.Linearizable}
	for _, obj := range objects {
		out.addObject(obj, &coverage)
	}
	out.cover(coverage)
	out.quote()
	excerpt.Add(out.part.Findings, out.Files, Recogniser{}, out.options.UserName, out.options.Around)
}

func (out *outcome) addObject(obj *object, c *replay.Coverage) {
	h, key := out.part.History, ""
	if obj.key != "" {
		key = "key " + show(obj.key) + ": "
	}
	switch {
	case obj.unknown != nil:
		c.Assumed++
		at := obj.unknown.call
		if obj.unknown.uncalled {
			at = obj.unknown.end
		}
		h.Undecided = append(h.Undecided, fmt.Sprintf("%s%s (%s)", key, obj.why, out.place(at)))
	case obj.result.Undecided:
		c.Assumed++
		h.Undecided = append(h.Undecided, fmt.Sprintf("%sthe search has reached its budget, with %d operations", key, len(obj.sources)))
	case obj.result.Proof != nil:
		c.Broken++
		out.addProof(obj)
	case obj.observed:
		c.Verified++
	}
}

func (out *outcome) addProof(obj *object) {
	proof := obj.result.Proof
	culprit := out.ops[proof.Culprit.Source]
	f := &report.Finding{Finding: &replay.Finding{Breach: out.breach(proof)}}
	if most := out.options.MaxFindings; most > 0 && len(out.part.Findings) >= most {
		f.Open = obj.guess != nil || verdict.Guesses(f, assume.Basis{List: out.assumed}) != nil
		out.part.Unlisted.Add(f)
		return
	}
	if guess := obj.guess; guess != nil {
		own := *guess
		own.A = assume.Lines{From: f.Ref, To: f.Ref}
		out.assumed = append(out.assumed, own)
	}
	t := &teller{reading: out.reading, proof: proof, set: out.model.set}
	if obj.key != "" {
		t.key = " of key " + show(obj.key)
	}
	f.Message, f.Pos = t.message(), out.position(culprit.end)
	hidden.SetProvesLoss(f, proof.Anomaly == linear.LostWrite)
	f.Help = out.test.meanwhile(out.ops[proof.Ops[0].Source], culprit, out.options.Story)
	node, stated := out.test.node(culprit)
	switch {
	case !stated || proof.Missed == nil || f.Help != node+" answered":
	case proof.MissedMayBeStale:
		f.Help += ". The two values may have been written in either order, so either this answer or the earlier read came from an outdated state"
	default:
		f.Help += " from an outdated state. It may have lost entries, or have answered as a deposed leader, or as a new one that had not yet " +
			"committed an entry of its own term"
	}
	for _, op := range proof.Ops {
		o := out.ops[op.Source]
		f.Why = append(f.Why, report.Evidence{
			Pos:      out.position(cmp.Or(o.end, o.call)),
			Evidence: spec.Evidence{Server: "client " + o.process, Peer: o.node, Sends: true, What: t.deed(op), Change: out.span(o)},
		})
		told := out.operation(op.Source, t.deed(op))
		told.Culprit = op == proof.Culprit
		f.Operations = append(f.Operations, told)
	}
	out.part.Findings = append(out.part.Findings, f)
}

func (out *outcome) operation(source int, text string) report.Operation {
	o := out.ops[source]
	node, _ := out.test.node(o)
	return report.Operation{
		Number: source, Client: o.process, Server: node, Text: text, Unknown: o.outcome == "info",
		CallLine: o.call.line, EndLine: o.end.line, Call: out.test.timeOfDay(o.call), End: out.test.timeOfDay(o.end),
	}
}

// breach cites the events of a proof, so that the judge can tell on which guesses it rests. That no operation explains a read
// rests on all of them.
func (out *outcome) breach(proof *linear.Proof) spec.Breach {
	b := spec.Breach{Rule: clients.Linearizable, Ref: refOf(out.ops[proof.Culprit.Source].end)}
	if proof.Whole || proof.Anomaly == linear.Unwritten {
		b.Why = append(b.Why, spec.Evidence{Ref: 1}, spec.Evidence{Ref: spec.Ref(out.events)})
	}
	for _, op := range proof.Ops {
		o := out.ops[op.Source]
		b.Why = append(b.Why, spec.Evidence{Ref: refOf(o.call)}, spec.Evidence{Ref: refOf(o.end)})
	}
	return b
}

func (out *outcome) position(m moment) report.Position {
	return report.Position{Source: out.options.UserName(out.Files[m.file].Path), Line: m.line}
}

// cover says what was checked.
func (out *outcome) cover(c replay.Coverage) {
	p, h := &out.part, out.part.History
	p.Coverage = []replay.Coverage{c}
	if h.Alone {
		p.Aspects = append(p.Aspects, replay.Aspect{Topic: replay.TopicElections, Text: "what the servers did", Needs: "their logs"})
	}
	if c.Verified+c.Broken+c.Assumed == 0 {
		h.Undecided = []string{"no read and no cas has returned, so any order explains the history"}
	}
	if c.Verified > 0 {
		p.Aspects = append(p.Aspects, replay.Aspect{Topic: replay.TopicClients, Checked: true, Text: "what clients were told, as " + h.Model})
	}
}

// quote reads the files again for the events of the findings. An event may span lines, or share one with thousands.
func (out *outcome) quote() {
	const longest = 2000
	wanted := map[report.Position][]*report.Finding{}
	for _, f := range out.part.Findings {
		wanted[f.Pos] = append(wanted[f.Pos], f)
	}
	for i, file := range out.Files {
		if len(wanted) == 0 {
			return
		}
		position, name := out.before[i], out.options.UserName(file.Path)
		_ = records(file, func(e *jepsen.Record) bool { // the findings stand without their lines
			if e.What != jepsen.Operation {
				return true
			}
			position++
			at := report.Position{Source: name, Line: e.Line}
			wanted[at] = slices.DeleteFunc(wanted[at], func(f *report.Finding) bool {
				if !out.crowded || f.Ref == spec.Ref(position) {
					f.Line = []byte(e.Text[:min(len(e.Text), longest)])
				}
				return f.Line != nil
			})
			if len(wanted[at]) == 0 {
				delete(wanted, at)
			}
			return len(wanted) > 0
		})
	}
}

package history

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/clients"
)

// Options say how a history is checked.
type Options struct {
	Model   string // one of [Models]; empty to tell it from the operations
	Initial string // the value with which each register begins, or "nil"; empty if the user has not said

	Complete    bool // no line is missing
	Hidden      bool // the rule is not to be reported
	Alone       bool // there are no logs beside it
	MaxFindings int  // 0 is no limit

	Stop     func() bool
	UserName func(text string) string // replaces temporary paths by what the user knows
}

// AddTo checks the history, and adds the outcome to a finished report. It returns the new findings. The verdict is still to
// be decided.
func (h *History) AddTo(r *report.Report, o Options) (added []*report.Finding) {
	read := read(h.File, o.Complete, o.Stop)
	m := modelOf(o.Model, read.ops)
	objects, everywhere := read.objects(m)
	out := &outcome{History: h, reading: read, report: r, options: o, model: m, test: readTest(h.Log), source: o.UserName(h.File.Path)}
	r.History = &report.History{Alone: o.Alone, Source: out.source, Model: m.String(), Operations: uint64(len(read.ops)), Keys: uint64(len(objects))}
	r.History.NoModel = len(read.ops) > 0 && !slices.ContainsFunc(read.ops, isModelled)
	out.addLines()
	if o.Hidden {
		r.History.Undecided = []string{"the rule " + clients.Linearizable.ID + " is left out"}
		return nil
	}
	if everywhere != nil {
		objects = []*object{everywhere}
	}
	judge(objects, m, o)
	coverage := replay.Coverage{Rule: clients.Linearizable}
	for _, obj := range objects {
		out.addObject(obj, &coverage)
	}
	out.cover(coverage)
	out.quote()
	if o.Stop() {
		r.Incomplete = "interrupted"
	}
	r.Findings = append(r.Findings, out.findings...)
	return out.findings
}

// outcome fills in a report.
type outcome struct {
	*History
	*reading
	report  *report.Report
	options Options
	model   model
	test    test
	source  string

	findings []*report.Finding
}

func (out *outcome) addLines() {
	from, to := &out.lines, &out.report.Lines
	to.Read += from.Read
	to.Checked += from.Checked
	to.Ignored += from.Ignored
	to.Damaged += from.Damaged
	for _, reason := range from.Reasons {
		reason.First.Source = out.source
		to.Reasons = append(to.Reasons, reason)
	}
	if out.err != nil {
		out.report.Incomplete = cmp.Or(out.report.Incomplete, out.options.UserName(out.err.Error()))
	}
}

func (out *outcome) addObject(obj *object, c *replay.Coverage) {
	h, key := out.report.History, ""
	if obj.key != "" {
		key = "key " + show(obj.key) + ": "
	}
	switch {
	case obj.unknown != nil:
		c.Assumed++
		h.Undecided = append(h.Undecided, fmt.Sprintf("%s%s (line %d)", key, obj.why, cmp.Or(obj.unknown.call.line, obj.unknown.end.line)))
	case obj.result.Undecided:
		c.Assumed++
		h.Undecided = append(h.Undecided, fmt.Sprintf("%sthe search has reached its budget, with %d operations", key, len(obj.ops)))
	case obj.result.Proof != nil:
		c.Broken++
		out.addProof(obj)
	case slices.ContainsFunc(obj.ops, observes):
		c.Verified++
	}
}

func (out *outcome) addProof(obj *object) {
	s, proof := out.report.Summary, obj.result.Proof
	f := &report.Finding{Finding: &replay.Finding{Unless: out.doubt}}
	if obj.fitsZero {
		f.Unless = "the register began with 0. If so, say --assume initial=0; if it began empty, say --assume initial=nil"
	}
	if f.Open = f.Unless != ""; f.Open {
		s.Open++
	} else {
		s.Violations++
	}
	if most := out.options.MaxFindings; most > 0 && len(out.findings) >= most {
		return
	}
	t := &teller{reading: out.reading, proof: proof, set: out.model.set}
	if obj.key != "" {
		t.key = " of key " + show(obj.key)
	}
	culprit := &out.ops[proof.Culprit.Source]
	f.Breach = spec.Breach{Rule: clients.Linearizable, Message: t.message()}
	f.Pos = report.Position{Source: out.source, Line: culprit.end.line}
	f.Help = out.test.meanwhile(&out.ops[proof.Ops[0].Source], culprit, out.report.Story)
	for _, op := range proof.Ops {
		o := &out.ops[op.Source]
		at := report.Position{Source: out.source, Line: cmp.Or(o.end.line, o.call.line)}
		node, _ := out.test.node(o)
		f.Why = append(f.Why, report.Evidence{Pos: at, Evidence: spec.Evidence{Server: "client " + o.process, Peer: o.node, Sends: true, What: t.deed(op), Change: o.span()}})
		f.Operations = append(f.Operations, report.Operation{
			Client: o.process, Server: node, Text: t.deed(op), Culprit: op == proof.Culprit, Unknown: o.outcome != "ok",
			CallLine: o.call.line, EndLine: o.end.line, Call: out.test.timeOfDay(o.call), End: out.test.timeOfDay(o.end),
		})
	}
	out.findings = append(out.findings, f)
}

// cover says what was checked.
func (out *outcome) cover(c replay.Coverage) {
	s, h := out.report.Summary, out.report.History
	if h.Alone {
		s.Coverage = nil
		s.Cover(replay.Aspect{Topic: replay.TopicElections, Text: "what the servers did", Needs: "their logs"})
	}
	at := slices.IndexFunc(s.Coverage, func(other replay.Coverage) bool { return other.Rule.ID > c.Rule.ID })
	if at < 0 {
		at = len(s.Coverage)
	}
	s.Coverage = slices.Insert(s.Coverage, at, c)
	if c.Verified+c.Broken+c.Assumed == 0 {
		h.Undecided = []string{"no read and no cas has returned, so any order explains the history"}
	}
	if c.Verified > 0 {
		s.Cover(replay.Aspect{Topic: replay.TopicClients, Checked: true, Text: "what clients were told, as " + h.Model})
	}
}

// quote reads the file again for the lines of the findings.
func (out *outcome) quote() {
	wanted := map[uint64]*report.Finding{}
	for _, f := range out.findings {
		wanted[f.Pos.Line] = f
	}
	if len(wanted) == 0 {
		return
	}
	src, err := out.File.Open(0)
	if err != nil {
		return // the findings stand without their lines
	}
	defer src.Close()
	for rec := new(ingest.Record); len(wanted) > 0 && src.Next(rec); {
		if _, line := ingest.SplitRef(rec.Ref); wanted[line] != nil {
			wanted[line].Line = bytes.Clone(rec.Text())
			delete(wanted, line)
		}
	}
}

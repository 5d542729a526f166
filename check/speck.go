package check

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/speck"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Speck is the result of testing a .speck specification against a trace, with the built-in machine's verdict for
// comparison.
type Speck struct {
	*speck.Test
	Trace   string
	Verdict replay.Verdict // of the built-in machine
	Lines   uint64
	place   func(spec.Ref) report.Position
}

// TestSpeck tests a .speck file against a trace. The trace may be "".
func TestSpeck(file, trace string, given *Choice) (*Speck, error) {
	text, err := ingest.ReadFile(file)
	if err != nil {
		return nil, err
	}
	f, err := speck.Parse(file, text)
	if err != nil {
		return nil, err
	}
	s := &Speck{Trace: trace}
	if s.Test, err = speck.NewTest(f); err != nil {
		return nil, err
	}
	if trace == "" {
		return s, nil
	}
	t, err := Open(trace, os.Stdin, given)
	if err != nil {
		return nil, err
	}
	defer t.Close()
	d := NewDriver(t, Options{})
	if err := d.Run(); err != nil {
		return nil, err
	}
	s.Verdict, s.Lines = d.Report.Summary.Verdict, d.Report.Lines.Read
	return s, s.replay(trace, given)
}

// replay feeds the trace to the specification. The built-in machine supplies the values that the lines do not show.
func (s *Speck) replay(trace string, given *Choice) error {
	t, err := Open(trace, os.Stdin, given)
	if err != nil {
		return err
	}
	defer t.Close()
	s.place = t.Place
	books := make(map[uint32]*spec.Book)
	handled := make(map[string]*speck.Step) // what a server has received, until its next line shows the effect
	var rec ingest.Record
	var a spec.Action
	for {
		out, ok := t.Next(&rec, &a)
		if !ok {
			return t.Err()
		}
		if out.Verdict != 0 || a.Server == spec.Nil {
			continue
		}
		a.Ref = rec.Ref
		g := t.Groups.List[a.Group]
		b := books[a.Group]
		if b == nil {
			b = spec.Open(g, spec.NothingMissing)
			books[a.Group] = b
		}
		name := g.Name + "/" + g.NameOf(a.Server)
		if before := handled[name]; before != nil {
			if a.Kind == spec.Send || a.Kind == spec.Receive {
				before.After = variables(g, shown(a.Before, a.After))
			}
			s.Step(before)
			delete(handled, name)
		}
		step := &speck.Step{
			Ref: uint64(a.Ref), Server: g.NameOf(a.Server), Action: spec.ActionName(a.Kind, a.Message.Type),
			Args: arguments(g, &a), Before: variables(g, shown(a.Before, b.State(a.Server))),
		}
		if a.Kind == spec.Receive {
			step.Before = variables(g, shown(a.Before, shown(a.After, b.State(a.Server))))
		}
		b.Step(&a)
		if a.Kind == spec.Receive {
			handled[name] = step
			continue
		}
		step.After = variables(g, shown(a.After, a.Before))
		if a.Kind == spec.Send { // which changes nothing
			step.After = step.Before
		}
		if step.Action == "AppendEntries" { // only a leader sends these, whatever it has shown last
			step.Before["state"] = value.String("Leader")
		}
		s.Step(step)
	}
}

// shown returns first, or second if first has no values.
func shown(first, second spec.State) spec.State {
	if first.Has == 0 {
		return second
	}
	return first
}

// variables returns the known parts of a state under the paper's variable names.
func variables(g *spec.Group, s spec.State) map[string]value.Value {
	m := make(map[string]value.Value)
	set := func(has spec.StateFields, name string, v func() value.Value) {
		if s.Has&has == has {
			m[name] = v()
		}
	}
	number := func(n uint64) func() value.Value { return func() value.Value { return value.Int(int64(n)) } }
	set(spec.HasTerm, "currentTerm", number(s.CurrentTerm))
	set(spec.HasCommit, "commitIndex", number(s.CommitIndex))
	set(spec.HasRole, "state", func() value.Value { return value.String(s.Role.String()) })
	set(spec.HasVote, "votedFor", func() value.Value {
		if s.VotedFor == spec.Nil {
			return value.String("None")
		}
		return value.String(g.NameOf(s.VotedFor))
	})
	set(spec.HasLastIndex, "log", func() value.Value { return entries(s.LastIndex) })
	return m
}

// unknownEntries is a shared sequence of unknown values. It grows to the longest log so far.
var unknownEntries = value.Tuple()

// entries returns a log of n unknown entries.
func entries(n uint64) value.Value {
	if n > 1<<20 {
		return value.Unknown
	}
	if known, _ := value.Len(unknownEntries).AsInt(); known < int64(n) {
		unknownEntries = value.Resize(unknownEntries, int64(n))
	}
	return value.SubSeq(unknownEntries, 1, int64(n))
}

// arguments returns the fields of a message under all their usual parameter names.
func arguments(g *spec.Group, a *spec.Action) map[string]value.Value {
	m, args := &a.Message, make(map[string]value.Value)
	set := func(has bool, v value.Value, names ...string) {
		for _, n := range names {
			if has {
				args[n] = v
			}
		}
	}
	set(m.From != spec.Nil, value.String(g.NameOf(m.From)), "candidate", "leader", "sender", "from")
	set(m.To != spec.Nil, value.String(g.NameOf(m.To)), "follower", "peer", "receiver", "to")
	set(m.Has&spec.MsgTerm != 0, value.Int(int64(m.Term)), "term", "candidateTerm", "leaderTerm")
	set(m.Has&spec.MsgLogIndex != 0, value.Int(int64(m.LogIndex)), "lastLogIndex", "prevLogIndex")
	set(m.Has&spec.MsgLogTerm != 0, value.Int(int64(m.LogTerm)), "lastLogTerm", "prevLogTerm")
	set(m.Has&spec.MsgCommit != 0, value.Int(int64(m.Commit)), "leaderCommit")
	set(m.Has&spec.MsgEntries != 0, entries(m.Entries), "entries")
	return args
}

// Write writes the report. It returns whether the specification is wrong.
func (s *Speck) Write(w io.Writer) (wrong bool, err error) {
	b, f := &strings.Builder{}, s.File
	switch {
	case s.Trace == "":
	case s.Verdict != replay.Conforms:
		fmt.Fprintf(b, "The built-in machine does not accept %s either (%s), so what follows may be the system's fault.\n\n", s.Trace, s.Verdict)
	case len(s.Faults) > 0:
		fmt.Fprintf(b, "The system is right here and the specification is not: the built-in machine accepts all %d lines of %s.\n\n", s.Lines, s.Trace)
	default:
		fmt.Fprintf(b, "%s agrees with all %d lines of %s.\n\n", f.Path, s.Lines, s.Trace)
	}
	slices.SortFunc(s.Faults, func(a, b *speck.Fault) int { return a.Line - b.Line })
	for _, x := range s.Faults {
		of := fmt.Sprintf("%d of %d %s", x.Times, s.Steps[x.Action], x.Action)
		fmt.Fprintf(b, "%s:%d: %s\n", f.Path, x.Line, f.Text(x.Line))
		if x.Is.None() {
			fmt.Fprintf(b, "   forbids %s\n   --> %s  server %s", of, s.place(spec.Ref(x.Ref)), x.Server)
			for _, n := range x.Values {
				fmt.Fprintf(b, "  %s is %s", n.Name, n.Value)
			}
			fmt.Fprintln(b)
			continue
		}
		says, is := x.Says.String(), x.Is.String()
		if n, ok := value.Len(x.Says).AsInt(); ok {
			m, _ := value.Len(x.Is).AsInt()
			says, is = fmt.Sprintf("%d entries", n), fmt.Sprint(m)
		}
		fmt.Fprintf(b, "   is wrong in %s\n   --> %s  server %s  the file says %s, the server has %s\n", of, s.place(spec.Ref(x.Ref)), x.Server, says, is)
	}
	s.missing(b)
	remarks := f.Remarks()
	if len(remarks) > 0 && s.Trace != "" {
		fmt.Fprintf(b, "\nWithout a trace:\n")
	}
	for _, r := range remarks {
		fmt.Fprintf(b, "%s:%d: %s%s\n", f.Path, r.Line, r.Text, instead(f, r.Line))
	}
	_, err = io.WriteString(w, b.String())
	return len(s.Faults)+len(remarks) > 0, err
}

// instead names the built-in rule that replaces the invariant on this line, or returns "". A specification of one
// server cannot state an invariant about several.
func instead(f *speck.File, line int) string {
	for _, i := range f.Invariants {
		for _, r := range replay.Rules() {
			if i.Line == line && r.Invariant() && strings.EqualFold(strings.ReplaceAll(r.Name, "-", ""), i.Name) {
				return "; tracecheck checks it as " + r.ID
			}
		}
	}
	return ""
}

// missing names the steps that servers take and the file does not have.
func (s *Speck) missing(b *strings.Builder) {
	var list []string
	for name, n := range s.Steps {
		if s.File.Action(name) == nil {
			list = append(list, fmt.Sprintf("%s (%d)", name, n))
		}
	}
	if slices.SortFunc(list, cmp.Compare); len(list) > 0 {
		fmt.Fprintf(b, "\nThe trace has steps that no action describes: %s\n", strings.Join(list, ", "))
	}
}

package main

import (
	"bufio"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/adapters/rpc"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

func newDecode(in *interrupt) *cobra.Command {
	var reader readerFlags
	var o check.Options
	c := &cobra.Command{
		Use:   "decode FILE",
		Short: "Show how tracecheck understood each line of a log",
		Long: `Decode converts a log to tracecheck's own format (see tracecheck help trace-format), with a line
for each step. KRaft steps and whole RPCs become text in "skip" lines. Other logs
keep their verdict and rule. A line of plain JSON may become several steps.
An alarm is no step, so it becomes a question that prevents a pass.`,
		Example: `  tracecheck decode trace.ndjson
  tracecheck decode trace.ndjson | tracecheck check -a native -`,
		Args: oneArgument("a file, or - for stdin"),
		RunE: func(c *cobra.Command, args []string) error {
			var err error
			if o.Adapter, err = reader.choice(); err != nil {
				return err
			}
			out := bufio.NewWriterSize(c.OutOrStdout(), 1<<16)
			var e *native.Encoder
			var beside besideStates
			begin := func(t *check.Trace) decoder {
				e, beside = native.NewEncoder(out, t.Groups), besideStates{}
				e.Decoded = true
				return encoder(e, t, out, beside)
			}
			err = decodeLines(in, args[0], c.InOrStdin(), o, begin, func(r *check.Result) error { return encodeDoubt(e, r, len(beside) > 0) })
			if failed := out.Flush(); failed != nil {
				return exit{3, fmt.Errorf("writing: %w", failed)}
			}
			return err
		},
	}
	c.Flags().StringVarP(&reader.adapter, "adapter", "a", "", "the adapter that reads the trace (default: detected from the first lines)")
	c.Flags().StringVarP(&reader.mapping, "mapping", "m", "", "read the log with this mapping file")
	c.Flags().StringVar(&reader.groupKey, "group-key", "", groupKeyUsage)
	c.Flags().BoolVar(&o.WholeRun, "whole-run", false, wholeRunUsage)
	c.Flags().StringSliceVar(&o.Voters, "voters", nil, votersUsage)
	return c
}

const (
	wholeRunUsage = "declare that the cluster of your own log starts empty, and that every step has a line"
	votersUsage   = "the voters with which the cluster of your own log starts, such as a,b,c"
)

const alarmIsNoStep = "the log has an alarm on this line, which is no step; check the log itself to see it"

// encodeDoubt writes what keeps plain JSON from a pass although none of its lines does, such as a second reading as a whole run.
// hasDropped says that the lines lack what has stood beside some states.
func encodeDoubt(e *native.Encoder, r *check.Result, hasDropped bool) error {
	groups, doubt := r.Report.Groups.List, r.Report.Summary.Doubt.Why
	if len(r.Report.Findings) > 0 {
		doubt = ""
	}
	if len(r.Report.Findings) > 0 && hasDropped {
		doubt = "a finding may rest on the messages beside the states, which these lines no longer show; check the log itself to see it"
	}
	if slices.ContainsFunc(groups, func(g *spec.Group) bool { return conventions.HasRefuted(&g.Recording) }) {
		doubt = "a finding rests on how the program logs, which these lines no longer show; check the log itself to see it"
	}
	if doubt == "" || len(groups) == 0 || !groups[0].Plain {
		return nil
	}
	e.Questions = []adapters.Mistake{{Rule: adapters.UnknownValue, About: "the whole trace", Text: doubt}}
	return e.Skip("end of the trace")
}

// encoder writes one line for each step of a trace, and for each line without one.
func encoder(e *native.Encoder, t *check.Trace, out *bufio.Writer, beside besideStates) decoder {
	return func(_ *ingest.Record, a *spec.Action, o adapters.Outcome) error {
		e.Questions = o.Mistakes
		step, isKRaft := a.Own.(*kraft.Action)
		call, isCall := a.Own.(*spec.Call)
		switch {
		case o.Verdict == adapters.Checked && isCall:
			return e.Skip(rpc.Describe(t.Groups.List[a.Group], call))
		case o.Verdict == adapters.Checked && isKRaft:
			return e.Skip("KRaft: " + step.Summary(t.Groups.List[a.Group], a.Server))
		case o.Verdict == adapters.Checked && a.Own != nil:
			return e.Skip("not a step of Raft")
		case o.Verdict == adapters.Checked:
			return e.Encode(beside.withLateRequest(withStoredVote(a)))
		case o.Verdict == adapters.Damaged:
			return e.Damaged(o.Why)
		case o.Verdict == adapters.Unrecognised:
			return e.Unrecognised(o.Why)
		case o.Why == adapters.WhyAlarm: // the format has no alarms, and without this one the rest might pass
			e.Questions = []adapters.Mistake{{Rule: adapters.UnknownValue, About: "an alarm", Text: alarmIsNoStep}}
		case o.Why == check.WhyBlank:
			return out.WriteByte('\n')
		}
		return e.Skip(o.Why)
	}
}

// withStoredVote joins the two steps of a plain event that grants a vote, since one native line can say both.
func withStoredVote(a *spec.Action) *spec.Action {
	stored := a.Then
	if stored == nil || a.Message.Type != spec.RequestVoteResponse || stored.Flags != spec.Durable {
		return a
	}
	joined := *a
	joined.After.Has, joined.After.VotedFor = a.After.Has|spec.HasVote, stored.After.VotedFor
	joined.Flags, joined.Then = a.Flags|spec.Durable, stored.Then
	return &joined
}

// besideStates has the last commit index of each server that has shown a message or an entry beside a state. No native line can do that.
type besideStates map[serverOfGroup]uint64

type serverOfGroup struct {
	group uint32
	id    spec.ID
}

// withLateRequest puts a request before its state if it may lower the commit index, since that state would be accused without it.
func (commits besideStates) withLateRequest(a *spec.Action) *spec.Action {
	beside, server := hidden.BesideOf(a), serverOfGroup{a.Group, a.Server}
	was, isKnown := commits[server]
	if beside != nil || isKnown {
		commits[server] = a.After.CommitIndex
	}
	if beside == nil || beside.Received.Has&spec.MsgCommit == 0 || min(beside.Received.Commit, a.After.CommitIndex) >= was {
		return a
	}
	return &spec.Action{Kind: spec.Receive, Group: a.Group, Server: a.Server, Message: beside.Received, Then: a}
}

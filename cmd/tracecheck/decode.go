package main

import (
	"bufio"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
)

func newDecode(in *interrupt) *cobra.Command {
	var reader readerFlags
	c := &cobra.Command{
		Use:   "decode FILE",
		Short: "Show how tracecheck understood each line of a log",
		Long: `Decode converts a log to tracecheck's own format (see docs/trace-format.md), line for
line. Checking the output gives the same verdict, rule and line as checking the log.

That format has no KRaft steps, so they are printed as text in "skip" lines.`,
		Example: `  tracecheck decode trace.ndjson
  tracecheck decode trace.ndjson | tracecheck check -a native -`,
		Args: oneArgument("a file, or - for standard input"),
		RunE: func(c *cobra.Command, args []string) error {
			given, err := reader.choice()
			if err != nil {
				return err
			}
			var t *check.Trace
			if isTopic(args[0]) { // an interrupt ends a topic cleanly
				t, err = openTopic(in.listen(), args[0], given)
			} else {
				t, err = check.Open(args[0], c.InOrStdin(), given)
			}
			if err != nil {
				return exit{3, err}
			}
			defer t.Close()
			if err := decode(t, c.OutOrStdout()); err != nil {
				return exit{3, err}
			}
			return nil
		},
	}
	c.Flags().StringVarP(&reader.adapter, "adapter", "a", "", "the adapter that reads the trace (default: detected from the first lines)")
	c.Flags().StringVarP(&reader.mapping, "mapping", "m", "", "read the log with this mapping file")
	c.Flags().StringVar(&reader.groupKey, "group-key", "", groupKeyUsage)
	return c
}

// decode writes one line for each line of a trace.
func decode(t *check.Trace, w io.Writer) error {
	out := bufio.NewWriterSize(w, 1<<16)
	e := native.NewEncoder(out, t.Groups)
	var rec ingest.Record
	var a spec.Action
	for {
		o, ok := t.Next(&rec, &a)
		if !ok {
			break
		}
		var err error
		switch step, isKRaft := a.Own.(*kraft.Action); {
		case o.Verdict == adapters.Checked && isKRaft:
			err = e.Skip("KRaft: " + step.Summary(t.Groups.List[a.Group], a.Server))
		case o.Verdict == adapters.Checked && a.Own != nil:
			err = e.Skip("not a step of Raft")
		case o.Verdict == adapters.Checked:
			err = e.Encode(&a)
		case o.Verdict == adapters.Damaged:
			err = e.Damaged(o.Why)
		case o.Verdict == adapters.Unrecognised:
			err = e.Unrecognised(o.Why)
		case o.Why == check.WhyBlank:
			err = out.WriteByte('\n')
		default:
			err = e.Skip(o.Why)
		}
		if err != nil {
			return fmt.Errorf("writing: %w", err)
		}
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("writing: %w", err)
	}
	return t.Err()
}

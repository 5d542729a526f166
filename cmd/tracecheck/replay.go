package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/steps"
)

// newReplay returns check with another view: the steps take the place of the findings on standard output.
func newReplay(in *interrupt) *cobra.Command {
	f := &checkFlags{interrupt: in, memory: 1 << 30}
	c := &cobra.Command{
		Use:   "replay FILE…",
		Short: "Print each step as an action of the specification, and mark the illegal ones",
		Long: `Replay prints one line for each step: its place, the specification's action, and what has changed.
An illegal step is marked with ✗ and its rule. It is a view of tracecheck check, with the same
inputs, flags, summary and exit status. See tracecheck help report.`,
		Example: `  tracecheck replay trace.ndjson
  tail -f trace.ndjson | tracecheck replay -`,
		RunE: func(c *cobra.Command, args []string) error {
			if slices.ContainsFunc(f.outputs, func(o string) bool { return !strings.Contains(o, "=") }) {
				return exit{2, errors.New("replay prints its steps on standard output, so -o needs a file, as in -o json=report.json")}
			}
			if !c.Flags().Changed("max-violations") {
				f.max = 0
			}
			f.steps = steps.New(c.OutOrStdout())
			f.steps.Color = colored(f.color, c.OutOrStdout())
			defer f.steps.Close()
			return f.run(c, args)
		},
	}
	newCheckWith(f).Flags().VisitAll(func(flag *pflag.Flag) {
		flag.Hidden = true // the help of check describes them
		c.Flags().AddFlag(flag)
	})
	return c
}

package main

import (
	"bytes"
	"errors"
	"io"
	"math"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/drafting"
	"github.com/tracecheck/tracecheck/report"
)

func newMapping(in *interrupt) *cobra.Command {
	c := &cobra.Command{
		Use:   "mapping",
		Short: "Teach tracecheck a new log: begin or test a mapping file",
		Long: `A mapping says what the lines of your own log mean, in JSON or in text. Each of its
rows is a step of Raft and a line of the log with holes in it:

  steps:
    - BecomeLeader: "* [{server}] wins term {currentTerm}"

check and decode take it with -m. tracecheck help mapping explains it.`,
		Example: `  tracecheck mapping new raft.log > mapping.yaml
  tracecheck mapping test mapping.yaml raft.log
  tracecheck check -m mapping.yaml raft.log`,
		Args: noArguments,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(newMappingTest(in), newMappingNew(in))
	return c
}

func newMappingTest(in *interrupt) *cobra.Command {
	most := 20
	c := &cobra.Command{
		Use:   "test FILE [LOG]",
		Short: "Run the inline tests of a mapping and list the lines of a log that it misses",
		Long: `Test runs the inline tests of a mapping file. Given a log, it also names each
row that matches no line, shows the lines that nearly match a row, and drafts a row
for each kind of line that the mapping misses.

Exit status: 0 all tests pass, 1 one fails, 2 the mapping is invalid, 3 the
log cannot be read.`,
		Example: "  tracecheck mapping test mapping.yaml\n  tracecheck mapping test mapping.yaml raft.log",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) < 1 || len(args) > 2 {
				return exit{2, errors.New("mapping test needs a mapping file; a log may follow it")}
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			m, err := check.ReadMapping(args[0])
			if err != nil {
				return exit{2, err}
			}
			out, failed := &bytes.Buffer{}, 0
			for i, t := range m.Tests {
				if d := m.Run(t); len(d) > 0 {
					failed++
					report.Fprintf(out, "test %d fails:\n", i+1)
					for _, difference := range d {
						report.Fprintf(out, "  %s\n", report.Raw(difference)) // two lines, whose values are already quoted
					}
				}
			}
			if len(m.Tests) > 0 || len(args) == 1 {
				report.Fprintf(out, "%s: %d of %d tests pass\n", m.Name, len(m.Tests)-failed, len(m.Tests))
			}
			if len(args) == 2 {
				if err := unmatched(in, c.InOrStdin(), out, m, args[1], most); err != nil {
					return err
				}
			}
			if _, err := c.OutOrStdout().Write(out.Bytes()); err != nil {
				return exit{3, err}
			}
			if failed > 0 {
				return exit{code: 1}
			}
			return nil
		},
	}
	c.Flags().IntVar(&most, "shapes", most, "print at most this many kinds of lines")
	return c
}

// unmatched counts the lines of a log by outcome, and shows what the mapping misses.
func unmatched(in *interrupt, stdin io.Reader, w *bytes.Buffer, m *mapping.Mapping, path string, most int) error {
	missed := drafting.NewMissed()
	o := check.Options{Adapter: &check.Choice{Adapter: m.Adapter()}}
	if err := decodeLogs(in, path, stdin, o, math.MaxInt, func(*check.Trace) decoder { return missed.See }, missed.End); err != nil {
		return err
	}
	missed.Write(w, path, most)
	return nil
}

func newMappingNew(in *interrupt) *cobra.Command {
	return &cobra.Command{
		Use:   "new LOG...",
		Short: "Draft a mapping file for a log",
		Long: `New prints a mapping with a row for each kind of line in some logs, which may be
JSON or text. Give it the files or the directory of a healthy run, or - for stdin.
A row that is only a guess is a comment. The head of the file explains the notation.`,
		Example: "  tracecheck mapping new logs/ > mapping.yaml\n  go test -v -run 3B | tracecheck mapping new - > mapping.yaml",
		Args:    func(c *cobra.Command, args []string) error { return oneArgument("a log")(c, args[:min(len(args), 1)]) },
		RunE: func(c *cobra.Command, args []string) error {
			ctx := in.listen()
			text, err := drafting.Mapping(ctx, args, c.InOrStdin())
			switch {
			case ctx.Err() != nil:
				return exit{code: 130}
			case err == nil:
				_, err = io.WriteString(c.OutOrStdout(), text)
			}
			if err != nil {
				return exit{3, err}
			}
			return nil
		},
	}
}

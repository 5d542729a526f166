package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

func newAdapters() *cobra.Command {
	var verbose bool
	c := &cobra.Command{
		Use:   "adapters [NAME…]",
		Short: "List the systems whose logs can be read, and what each log shows",
		Example: `  tracecheck adapters
  tracecheck adapters tikv
  tracecheck adapters -v`,
		RunE: func(c *cobra.Command, names []string) error {
			var parts []string
			if len(names) == 0 {
				parts = []string{adaptersTable(), "`tracecheck adapters NAME` says how to turn a log on, and what it cannot show."}
				if verbose {
					names = check.AdapterNames()
				}
			}
			for _, name := range names {
				a, err := adapterNamed(name)
				if err != nil {
					return err
				}
				parts = append(parts, a.Name, "  "+strings.ReplaceAll(strings.TrimSpace(a.Doc), "\n", "\n  "))
			}
			_, err := fmt.Fprintln(c.OutOrStdout(), strings.Join(parts, "\n\n"))
			return err
		},
	}
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "also show how to switch each one on, and what it cannot show")
	return c
}

func adaptersTable() string {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.Style().Format.Header = text.FormatDefault
	t.Style().Options.SeparateRows = true
	t.AppendHeader(table.Row{"name", "reads", "shows completely"})
	wrapped := func(number, width int) table.ColumnConfig {
		return table.ColumnConfig{Number: number, WidthMax: width, WidthMaxEnforcer: text.WrapSoft}
	}
	t.SetColumnConfigs([]table.ColumnConfig{wrapped(2, 36), wrapped(3, 44)})
	for _, a := range check.Adapters() {
		t.AppendRow(table.Row{a.Name, a.Title, cmp.Or(strings.Join(report.FactNames(a.Shows), ", "), "(single events only)")})
	}
	return t.Render()
}

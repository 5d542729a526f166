package main

import (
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
		Use:   "adapters",
		Short: "List the systems whose logs can be read, and what each log shows",
		Example: `  tracecheck adapters
  tracecheck adapters -v`,
		Args: noArguments,
		RunE: func(c *cobra.Command, _ []string) error {
			out := adaptersTable() + "\n"
			if verbose {
				for _, a := range check.Adapters() {
					out += fmt.Sprintf("\n%s\n\n  %s\n", a.Name, strings.ReplaceAll(strings.TrimSpace(a.Doc), "\n", "\n  "))
				}
			}
			_, err := fmt.Fprint(c.OutOrStdout(), out)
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
	t.AppendHeader(table.Row{"name", "reads", "shows"})
	wrapped := func(number, width int) table.ColumnConfig {
		return table.ColumnConfig{Number: number, WidthMax: width, WidthMaxEnforcer: text.WrapSoft}
	}
	t.SetColumnConfigs([]table.ColumnConfig{wrapped(2, 36), wrapped(3, 44)})
	for _, a := range check.Adapters() {
		t.AppendRow(table.Row{a.Name, a.Title, strings.Join(report.FactNames(a.Shows), ", ")})
	}
	return t.Render()
}

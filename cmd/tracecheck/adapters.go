package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

func newAdapters() *cobra.Command {
	var verbose bool
	c := &cobra.Command{
		Use:   "adapters [NAME…]",
		Short: "List the systems whose logs can be read, and what each log shows",
		Example: `  tracecheck adapters
  tracecheck adapters vault
  tracecheck adapters -v`,
		ValidArgsFunction: completeAdapters,
		RunE: func(c *cobra.Command, names []string) error {
			var parts []string
			if len(names) == 0 {
				parts = []string{adaptersTable(), "`tracecheck adapters NAME` says how to turn a log on, and what it cannot show."}
				if verbose {
					names = check.AdapterNames()
				}
			}
			for _, name := range withSystems(names) {
				a, err := adapterNamed(name)
				if err != nil {
					return err
				}
				about := strings.TrimSpace(strings.TrimSpace(a.Doc) + "\n" + evidence(a.Adapter))
				parts = append(parts, a.Name, "  "+strings.ReplaceAll(about, "\n", "\n  "))
			}
			_, err := fmt.Fprintln(c.OutOrStdout(), strings.Join(parts, "\n\n"))
			return err
		},
	}
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "also show how to switch each one on, and what it cannot show")
	return c
}

// adaptersFor returns the names of the adapters whose titles name a system, such as Vault.
func adaptersFor(system string) (names []string) {
	for _, a := range check.Adapters() {
		words := strings.FieldsFunc(a.Title, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		if slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(word, system) }) {
			names = append(names, a.Name)
		}
	}
	return names
}

// withSystems replaces each name of a system by those of its adapters.
func withSystems(names []string) (replaced []string) {
	for _, name := range names {
		if found := adaptersFor(name); check.Named(name) == nil && len(found) > 0 {
			replaced = append(replaced, found...)
		} else {
			replaced = append(replaced, name)
		}
	}
	return replaced
}

func adaptersTable() string {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.Style().Format.Header = text.FormatDefault
	t.Style().Options.SeparateRows = true
	t.AppendHeader(table.Row{"name", "reads", "tested against", "shows completely"})
	wrapped := func(number, width int) table.ColumnConfig {
		return table.ColumnConfig{Number: number, WidthMax: width, WidthMaxEnforcer: text.WrapSoft}
	}
	t.SetColumnConfigs([]table.ColumnConfig{wrapped(2, 28), wrapped(3, 20), wrapped(4, 26)})
	for _, a := range check.Adapters() {
		t.AppendRow(table.Row{a.Name, a.Title, testedAgainst(a), cmp.Or(strings.Join(report.FactNames(a.Shows), ", "), "(single events only)")})
	}
	return t.Render()
}

// testedAgainst is the short form of [evidence], for a table.
func testedAgainst(a *adapters.Adapter) string {
	if a.Caveat() != "" {
		return "never run; written from the source"
	}
	return a.Tested
}

// evidence says in a sentence how we know what an adapter's lines mean. It is empty for a format of our own.
func evidence(a *adapters.Adapter) string {
	switch {
	case a.Tested != "":
		return "Tested against " + a.Tested + "."
	case a.Source != "":
		return "Written from the source of " + a.Source + ", and never run."
	}
	return ""
}

package main

import (
	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/check"
)

// addCompletions lets a shell complete the names of rules and adapters, in a command and all below it.
func addCompletions(c *cobra.Command) {
	for flag, complete := range map[string]cobra.CompletionFunc{"rule": completeRules, "skip": completeRules, "adapter": completeAdapters} {
		if c.Flags().Lookup(flag) != nil {
			cobra.CheckErr(c.RegisterFlagCompletionFunc(flag, complete)) // it fails only for a flag that is missing or has one
		}
	}
	for _, sub := range c.Commands() {
		addCompletions(sub)
	}
}

func completeRules(*cobra.Command, []string, string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
	for _, r := range allRules() {
		names = append(names, cobra.CompletionWithDesc(r.ID, r.Name), cobra.CompletionWithDesc(r.Name, r.Statement))
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func completeAdapters(*cobra.Command, []string, string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
	for _, a := range check.Adapters() {
		names = append(names, cobra.CompletionWithDesc(a.Name, a.Title))
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

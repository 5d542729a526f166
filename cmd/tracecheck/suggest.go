package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// suggest returns ` (did you mean "x"?)` for the nearest of the known words, or
// nothing if none is near.
func suggest(word string, known []string) string { return adapters.DidYouMean(word, known) }

// oneArgument demands exactly one argument and says what it is.
func oneArgument(what string) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if len(args) == 1 {
			return nil
		}
		return exit{2, fmt.Errorf("%s needs one argument, %s; %d were given", c.Name(), what, len(args))}
	}
}

// misplaced returns advice if the first argument of check is a specification instead of a log, or an address that lacks its scheme.
func misplaced(args []string) error {
	if len(args) == 0 {
		return nil
	}
	switch _, err := os.Stat(args[0]); {
	case strings.HasSuffix(args[0], ".tla"):
		return fmt.Errorf("%s is a specification, not a log; run: tracecheck check --spec %s LOG", args[0], prose.ShellWord(args[0]))
	case err != nil:
		return source.Mistaken(args[0])
	}
	return nil
}

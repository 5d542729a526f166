package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	_ "github.com/tracecheck/tracecheck"      // the pages beside the code, and the changelog
	_ "github.com/tracecheck/tracecheck/docs" // the pages of the manual
	"github.com/tracecheck/tracecheck/internal/manual"
)

// newHelp returns the command that prints the help of a command, a page of the manual, or both if they have one name.
func newHelp() *cobra.Command {
	return &cobra.Command{
		Use:     "help [COMMAND or TOPIC]",
		Short:   "Print the help of a command, or a page of the manual; help manual lists them",
		Example: "  tracecheck help start\n  tracecheck help manual\n  tracecheck help check",
		ValidArgsFunction: func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return helpTopics(c.Root()), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, args []string) error {
			topic := strings.Join(args, " ")
			page := manual.Page(topic)
			command, _, err := c.Root().Find(args)
			isCommand := err == nil && (command != c.Root() || topic == "")
			switch {
			case isCommand && command.Name() == "check":
				command.InitDefaultHelpFlag()
				c.Printf("%s\n\n%s\n\nUsage:\n  %s\n\nExamples:\n%s\n\n", command.Long, checkDetails, command.UseLine(), command.Example)
				c.Print(usageByPurpose(command.LocalFlags(), checkPurposes))
			case isCommand:
				command.InitDefaultHelpFlag()
				err = command.Help()
				if page != "" {
					c.Println()
				}
			case page == "": // a release has exited with 0 here
				c.PrintErrf("Unknown help topic %q%s. tracecheck help manual lists the topics.\n", topic, suggest(topic, helpTopics(c.Root())))
			}
			fmt.Fprint(c.OutOrStdout(), page)
			return err
		},
	}
}

func helpTopics(root *cobra.Command) []string {
	topics := manual.Topics()
	for _, c := range root.Commands() {
		topics = append(topics, c.Name())
	}
	return topics
}

package main

import (
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// purpose is a heading in the help of a command, and the flags below it.
type purpose struct {
	heading string
	flags   []string
}

// checkPurposes groups the flags of check. A flag that is not here stands under "Other flags".
var checkPurposes = []purpose{
	{"Say what belongs together", []string{"cluster", "node", "separate"}},
	{"Say how the input is read", []string{"adapter", "mapping", "line-field", "host-field", "group-key", "complete", "whole-run", "voters", "model", "assume"}},
	{"Choose what is checked", []string{"group", "rule", "skip", "situations"}},
	{"Choose what fails", []string{"fail-on", "strict", "require-situations"}},
	{"Shape the report", []string{"output", "open", "context", "max-violations", "verbose", "quiet", "color"}},
	{"Watch live input", []string{"follow", "state", "events", "metrics"}},
	{"Check against a specification in TLA+", []string{"spec", "config", "library", "any-behaviour", "success-if-broken"}},
	{"Set limits", []string{"memory", "max-files", "max-servers", "max-unpacked"}},
}

// commonFlags are those of check that most people need.
var commonFlags = []string{"mapping", "whole-run", "voters", "complete", "follow", "events", "fail-on", "output", "open", "verbose"}

// showCommonFlags makes the help of check describe only those, and name the others.
func showCommonFlags(check *cobra.Command) {
	check.SetUsageFunc(func(c *cobra.Command) error {
		common := pflag.FlagSet{}
		for _, name := range commonFlags {
			common.AddFlag(c.Flags().Lookup(name))
		}
		c.Printf("Usage:\n  %s\n\nExamples:\n%s\n\nCommon flags:\n%s\n", c.UseLine(), c.Example, asSwitches(&common).FlagUsages())
		var others []string
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if common.Lookup(f.Name) != nil {
				return
			}
			if f.Shorthand != "" {
				others = append(others, "-"+f.Shorthand+",")
			}
			others = append(others, "--"+f.Name)
		})
		c.Println("tracecheck help check describes all inputs, the exit statuses, and these other flags:")
		for line := range strings.Lines(text.WrapSoft(strings.Join(others, " "), columns-2)) {
			c.Println(" ", strings.TrimSpace(line))
		}
		return nil
	})
}

// commandGroups are the headings in the help of the program, and the commands below each.
var commandGroups = []struct {
	heading  string
	commands []string
}{
	{"Check a recording or a live log:", []string{"check", "replay", "demo", "mapping", "decode"}},
	{"Test your own Raft or specification:", []string{"hunt", "spec", "tlc"}},
	{"Operate a cluster:", []string{"timeline", "survivors"}},
	{"Look something up:", []string{"help", "explain", "rules", "adapters", "version", "completion"}},
}

func groupCommands(root *cobra.Command) {
	for _, g := range commandGroups {
		root.AddGroup(&cobra.Group{ID: g.heading, Title: g.heading})
		for _, c := range root.Commands() {
			if slices.Contains(g.commands, c.Name()) {
				c.GroupID = g.heading
			}
		}
	}
}

// bareValue is a value without its further methods.
type bareValue struct{ pflag.Value }

// asSwitches keeps pflag from printing "[=true|false]" behind each boolean flag, which would widen the whole table. They parse as before.
func asSwitches(flags *pflag.FlagSet) *pflag.FlagSet {
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			f.Value = bareValue{f.Value}
		}
	})
	return flags
}

// showSwitches does that in the help of all commands.
func showSwitches(root *cobra.Command) {
	usage := root.UsageFunc()
	root.SetUsageFunc(func(c *cobra.Command) error {
		asSwitches(c.Flags())
		return usage(c)
	})
}

func usageByPurpose(all *pflag.FlagSet, purposes []purpose) string {
	purposes = append(slices.Clone(purposes), purpose{heading: "Other flags"})
	sets := make([]pflag.FlagSet, len(purposes))
	all.VisitAll(func(f *pflag.Flag) {
		at := slices.IndexFunc(purposes, func(p purpose) bool { return p.flags == nil || slices.Contains(p.flags, f.Name) })
		sets[at].AddFlag(f)
	})
	var sections []string
	for i := range sets {
		if sets[i].HasAvailableFlags() {
			sections = append(sections, purposes[i].heading+":\n"+asSwitches(&sets[i]).FlagUsages())
		}
	}
	return strings.Join(sections, "\n")
}

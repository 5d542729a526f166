package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
)

// timelineFlags are the flags of timeline.
type timelineFlags struct {
	reader   readerFlags
	from, to string // a line or a time: "1200", "05:38:40"; empty for no limit
	all      bool
	ascii    bool
	color    string
	groups   []string
	nodes    []string // NAME=FILE
	clusters []string // NAME=PATH
}

func newTimeline(in *interrupt) *cobra.Command {
	var f timelineFlags
	c := &cobra.Command{
		Use:   "timeline FILE…",
		Short: "Show what happened in a run: elections, starts, stops, and why",
		Long: `Timeline reads traces as check does, and shows what happened in them: first in a few
sentences, then a line for each election, start and stop, with a lane for each server.

  ◆ ◇     an election, won or not; ● a vote that was given, ✗ one that was rejected
  ┃ │ ┆   leads, follows, campaigns; no line: nothing is known
  ┬ ┴ ╹   starts, stops, stops leading; ▣ installs a snapshot; ▾ a note of the test
  ▶ !     an incident begins; a server has trouble

The lines of a violation are numbered. A sentence says only what stays true if lines or
the logs of some servers are missing.

--from and --to take a line, a time of day or a time. All times are UTC. For a run with
many elections, you get a strip of who led when, and one line for each storm; --all shows them all.`,
		Example: `  tracecheck timeline n1.log n2.log n3.log
  tracecheck timeline --from 05:38:30 --to 05:39:10 logs/`,
		RunE: func(c *cobra.Command, args []string) error { return f.run(in, c, args) },
	}
	fl := c.Flags()
	fl.StringVarP(&f.reader.adapter, "adapter", "a", "", "the adapter that reads the traces (default: detected from the first lines)")
	fl.StringVarP(&f.reader.mapping, "mapping", "m", "", "read the logs with this mapping file")
	fl.StringVar(&f.reader.groupKey, "group-key", "", groupKeyUsage)
	f.reader.addFieldFlags(fl)
	fl.StringVar(&f.from, "from", "", "begin at this line or time")
	fl.StringVar(&f.to, "to", "", "end at this line or time")
	fl.BoolVar(&f.all, "all", false, "show every line: also what follows from an incident, and each election of a storm")
	fl.StringArrayVar(&f.groups, "group", nil, "show only this Raft group, by its name in reports")
	fl.StringArrayVar(&f.nodes, "node", nil, "NAME=FILE: FILE is a log of server NAME; may repeat, also with one NAME. Without --cluster, all files then belong to one cluster")
	fl.StringArrayVar(&f.clusters, "cluster", nil, clusterUsage)
	fl.BoolVar(&f.ascii, "ascii", !unicodeTerminal(), "draw with ASCII signs (default: where the locale is not UTF-8)")
	fl.StringVar(&f.color, "color", "auto", "auto, always or never; the variable NO_COLOR counts as never")
	fl.Lookup("ascii").DefValue = "false"
	return c
}

// unicodeTerminal reports whether the locale is UTF-8 or unset.
func unicodeTerminal() bool {
	for _, name := range []string{"LC_ALL", "LC_CTYPE", "LANG"} {
		if v := os.Getenv(name); v != "" {
			v = strings.ToUpper(v)
			return strings.Contains(v, "UTF-8") || strings.Contains(v, "UTF8")
		}
	}
	return true
}

func (f *timelineFlags) run(in *interrupt, c *cobra.Command, args []string) error {
	if len(args)+len(f.nodes)+len(f.clusters) == 0 {
		return exit{2, errors.New("timeline needs a file, a directory, or - for stdin")}
	}
	given, err := f.reader.choice()
	if err != nil {
		return err
	}
	o := report.TimelineOptions{All: f.all, ASCII: f.ascii, Color: colored(f.color, c.OutOrStdout())}
	if o.From, err = report.ReadBound(f.from); err != nil {
		return exit{2, fmt.Errorf("--from: %w", err)}
	}
	if o.To, err = report.ReadBound(f.to); err != nil {
		return exit{2, fmt.Errorf("--to: %w", err)}
	}
	how := check.Options{Fields: f.reader.fields, Adapter: given, Groups: f.groups, Options: replay.Options{MaxFindings: check.MaxFindings}}
	if how.Servers, err = serverNames(f.nodes); err != nil {
		return err
	}
	if how.Clusters, err = clusterNames(f.clusters); err != nil {
		return err
	}
	tellAboutInput(&how, c.ErrOrStderr())
	ctx := in.listen()
	batch, done, err := gather(ctx, slices.Sorted(slices.Values(args)), source.Settings{Stdin: c.InOrStdin()}, how)
	if err != nil {
		return err
	}
	defer done()
	var reports []*report.Report
	for results, err := range batch.Run(ctx, nil) {
		if err != nil {
			return failure(err)
		}
		for _, result := range results {
			reports = append(reports, result.Report)
		}
	}
	if ctx.Err() != nil && !batch.Live() {
		return exit{code: 130}
	}
	code := 0
	for k, r := range reports {
		if len(reports) > 1 {
			report.Fprintf(c.OutOrStdout(), "%s%s\n", report.Raw(strings.Repeat("\n", min(k, 1))), r.Trace)
		}
		if r.Adapter == "" {
			report.Fprintf(c.ErrOrStderr(), "tracecheck: %s\n", r.Incomplete)
			code = 3
			continue
		}
		if err := report.Timeline(c.OutOrStdout(), r, o); err != nil {
			return exit{3, err}
		}
	}
	if code != 0 {
		return exit{code: code}
	}
	return nil
}

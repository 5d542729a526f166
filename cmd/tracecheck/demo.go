package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/samples"
)

// demos are the built-in traces with their expected results.
var demos = []struct {
	path    string
	data    []byte
	about   string
	verdict replay.Verdict
	rule    string // of the first finding; empty if there must be none
}{
	{
		"samples/etcd-raft/replication/trace.ndjson", samples.Replication,
		"Three servers of etcd-io/raft elect a leader and replicate.", replay.Conforms, "",
	},
	{
		"samples/etcd-raft/mutant-double-vote/trace.ndjson", samples.DoubleVote,
		"The same library with one bug put in: a voter forgets whom it has voted for.", replay.Violation, "V01",
	},
}

func newDemo() *cobra.Command {
	return &cobra.Command{
		Use:   "demo",
		Short: "Check two built-in traces: a healthy one, and one with a bug",
		Long: `Demo checks two built-in traces of etcd's raft library: a healthy one, and one with a
planted bug. It exits 0 if both get the expected verdict.`,
		Example: "  tracecheck demo\n  tracecheck demo | less",
		Args:    noArguments,
		RunE:    func(c *cobra.Command, _ []string) error { return demo(c.OutOrStdout()) },
	}
}

func demo(w io.Writer) error {
	text := report.TextOptions{Color: colored("auto", w), AfterFindings: true}
	for _, demo := range demos {
		if _, err := fmt.Fprintf(w, "# %s\n$ tracecheck check --max-violations 1 %s\n", demo.about, demo.path); err != nil {
			return exit{3, err}
		}
		sample := check.Source{Name: demo.path, Open: func() (*ingest.Source, error) {
			return ingest.NewReader(bytes.NewReader(demo.data), demo.path, 0)
		}}
		reports, err := check.All(context.Background(), []check.Source{sample}, check.Options{Options: replay.Options{MaxFindings: 1}})
		if err != nil {
			return err
		}
		r := reports[0]
		for _, f := range r.Findings {
			err = errors.Join(err, report.Text(w, f, text))
		}
		if err == nil {
			err = report.Summary(w, r, text)
		}
		if err == nil {
			_, err = fmt.Fprintf(w, "exit %d\n\n", report.ExitCode(r.Summary.Verdict))
		}
		if err != nil {
			return exit{3, err}
		}
		rule := ""
		for _, f := range r.Findings {
			rule = f.Rule.ID
		}
		if r.Summary.Verdict != demo.verdict || rule != demo.rule {
			return exit{5, fmt.Errorf("%s came out as %s %s, not %s %s; please report this",
				demo.path, r.Summary.Verdict, rule, demo.verdict, demo.rule)}
		}
	}
	return nil
}

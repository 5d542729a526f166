package main

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/samples"
)

// demos are the built-in examples.
var demos = []struct {
	path   string // in [samples.Demo]
	about  string
	short  bool // it is printed whole
	status int  // the exit status that its check must have
}{
	{path: "json/two-leaders/trace.ndjson", about: "A split brain in four synthetic lines of JSON.", short: true, status: 1},
	{path: "etcd-raft/replication/trace.ndjson", about: "A real trace of etcd's raft: three servers elect a leader and replicate."},
	{path: "kraft-metadata/4.4-lost-topic/trace", about: "Real Kafka metadata logs: a controller came back with an old disk.", status: 1},
}

func newDemo() *cobra.Command {
	return &cobra.Command{
		Use:   "demo",
		Short: "Check three built-in examples: plain JSON, an etcd trace, and Kafka's metadata",
		Long: `Demo checks a split brain in plain JSON, a healthy etcd trace, and a real loss of Kafka's
metadata, in a temporary directory. It exits 0 if each gets the expected verdict.`,
		Example: "  tracecheck demo\n  tracecheck demo | less",
		Args:    noArguments,
		RunE: func(c *cobra.Command, _ []string) error {
			leave, err := enterSamples()
			if err != nil {
				return exit{3, err}
			}
			defer leave()
			return demo(c.OutOrStdout())
		},
	}
}

// enterSamples changes to a temporary directory in which the samples have the same paths as in a clone.
func enterSamples() (leave func(), err error) {
	before, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "tracecheck-demo-")
	if err != nil {
		return nil, err
	}
	leave = func() {
		_ = os.Chdir(before) // Windows cannot remove the working directory
		_ = os.RemoveAll(dir)
	}
	if err = os.Chdir(dir); err == nil {
		err = os.CopyFS("samples", samples.Demo)
	}
	if err != nil {
		leave()
		return nil, err
	}
	return leave, nil
}

// demo prints the command for each example, and runs it.
func demo(w io.Writer) error {
	for _, d := range demos {
		path := "samples/" + d.path
		fmt.Fprintf(w, "# %s\n", d.about)
		if d.short {
			text, err := os.ReadFile(path)
			if err != nil {
				return exit{3, err}
			}
			fmt.Fprintf(w, "$ cat %s\n%s", path, text)
		}
		fmt.Fprintf(w, "$ tracecheck check %s\n", path)
		status := run(newInterrupt(), []string{"check", path}, nil, w, w)
		if _, err := fmt.Fprintf(w, "exit %d\n\n", status); err != nil {
			return exit{3, err}
		}
		if status != d.status {
			return exit{5, fmt.Errorf("%s exits with %d, not %d; please report this", path, status, d.status)}
		}
	}
	return nil
}

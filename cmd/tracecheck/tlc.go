package main

import (
	"bufio"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/tlc"
	"github.com/tracecheck/tracecheck/report"
)

func newTLC(in *interrupt) *cobra.Command {
	return &cobra.Command{
		Use:   "tlc [JAVA FLAGS] [TLC FLAGS] MODULE",
		Short: "Run a trace specification with TLC's arguments, output and exit status",
		Long: `Tlc stands in for TLC in a script that validates traces: replace "java" by
"tracecheck tlc". It ends with TLC's closing lines, and then explains the error.
The specification finds its log as it does with TLC. It runs no command and
writes no file. See tracecheck help trace-specs.

It obeys -config, -deadlock, -DTLA-Library, the directories of -cp, and a StateDeque,
also where Java takes them from CLASSPATH, JAVA_TOOL_OPTIONS or JDK_JAVA_OPTIONS.
It accepts the flags that only tune Java or TLC, such as -Xmx, -workers, -metadir,
-lncheck and -noTE. It rejects all others, such as -simulate, -dump and -tool.

Exit status, as TLC's: 0 no error, 10 ASSUME or POSTCONDITION, 11 deadlock,
12 invariant, 13 property, 14 Assert, 75 or 76 an expression has no value, 150 the
module is wrong, 151 the configuration is, 152 too many states, 1 the arguments are wrong.`,
		Example: `  JSON=trace.ndjson tracecheck tlc -config TraceLockServer.cfg TraceLockServer.tla
  tracecheck tlc -Xmx4G -cp tla2tools.jar tlc2.TLC -deadlock TraceLockServer`,
		DisableFlagParsing: true, // TLC's flags have one dash
		RunE: func(c *cobra.Command, args []string) error {
			if slices.ContainsFunc(args, func(arg string) bool { return arg == "--help" || arg == "-help" || arg == "-h" }) {
				return c.Help()
			}
			if len(args) == 1 && (args[0] == "-version" || args[0] == "--version") { // a script asks whether Java is there
				return newVersion().RunE(c, nil)
			}
			model, err := tlc.Parse(tlc.WithEnvironment(args, os.Getenv))
			if err != nil {
				return exit{1, err}
			}
			w := bufio.NewWriter(c.OutOrStdout())
			model.Print = func(text string) { report.Fprintf(w, "%s\n", text) }
			code := runTLC(in, model, w)
			if err := w.Flush(); err != nil {
				return exit{153, err}
			}
			if code != 0 {
				return exit{code: code}
			}
			return nil
		},
	}
}

// runTLC returns the exit status. An error of the writer stays in it.
func runTLC(in *interrupt, model check.Model, w *bufio.Writer) int {
	began := time.Now()
	out, err := check.ModelCheck(in.listen(), model)
	switch {
	case in.requested.Load():
		report.Fprintf(w, "Error: interrupted\n")
		return 130
	case err != nil:
		return tlc.WriteRefusal(w, err)
	}
	_ = tlc.Write(w, out, time.Since(began), time.Now())
	return out.ExitStatus()
}

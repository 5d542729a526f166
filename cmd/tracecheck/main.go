// Command tracecheck checks the logs of a distributed system against its specification.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/report"
)

func main() {
	signal.Ignore(syscall.SIGPIPE) // a closed pipe is then an ordinary write error
	in := newInterrupt()
	in.catch()
	code := run(in, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	in.ending.Store(true)
	os.Exit(code)
}

// run is the whole program. It reports a panic as a bug in tracecheck.
func run(in *interrupt, args []string, stdin io.Reader, stdout, stderr io.Writer) (code int) {
	defer func() {
		if p := recover(); p != nil {
			bug(stderr, p)
			code = 5
		}
	}()
	root := newRoot(in, stdout)
	root.SetArgs(args)
	root.SetIn(stdin)
	root.SetErr(stderr)
	err := root.ExecuteContext(context.WithValue(context.Background(), typedWords{}, args))
	if err == nil {
		return 0
	}
	if isClosedOutput(err) {
		return 3
	}
	var e exit
	if !errors.As(err, &e) {
		e = exit{2, err} // cobra's own, about the command line
	}
	if e.err != nil {
		report.Fprintf(stderr, "tracecheck: %s\n", strings.ReplaceAll(e.err.Error(), "\n", "; "))
	}
	return e.code
}

// typedWords is the key under which the context of a command has the arguments of the program.
type typedWords struct{}

// commandLine returns the command as the user has typed it.
func commandLine(c *cobra.Command) []string {
	args, _ := c.Context().Value(typedWords{}).([]string)
	return append([]string{c.Root().Name()}, args...)
}

// bug reports a panic.
func bug(w io.Writer, p any) {
	at, stack := "", debug.Stack()
	if c, ok := p.(check.Crash); ok {
		at, stack, p = fmt.Sprintf(" at %s", c.At), c.Stack, c.Value
	}
	report.Fprintf(w, "tracecheck: internal error%s: %v\n"+
		"please report it with the text below at https://github.com/tracecheck/tracecheck/issues\n\n%s %s\n%s",
		at, p, "tracecheck", version(), report.Raw(stack))
}

func newRoot(in *interrupt, stdout io.Writer) *cobra.Command {
	root := &cobra.Command{
		Use:   "tracecheck",
		Short: "Check the logs of distributed systems against their specification",
		Long: `tracecheck validates what a Raft or Kafka cluster did against the formal specification.
It reads JSON traces, Kafka's metadata log and server logs, from files or stdin. It
shows the first illegal step, with the earlier lines that prove it.

To check your own Raft, write each server's state after every step, never on a timer:
  {"tracecheck":1,"voters":["a","b","c"],"wholeRun":true}
  {"server":"a","role":"candidate","term":1,"votedFor":"a","commitIndex":0,"log":[]}
  {"restart":"a"}
  {"server":"a","role":"follower","term":1,"votedFor":"a","commitIndex":0,"log":[]}`,
		Example: theThreeUses + `
  tracecheck help recorders                     # hooks that write those, in five languages
  tracecheck mapping new test.log > rows.yaml   # or draft rows for the log that it has
  tracecheck help start                         # read the first page of the manual`,
		Args:          cobra.ArbitraryArgs,
		SilenceErrors: true, SilenceUsage: true, DisableFlagsInUseLine: true,
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return c.Help()
			}
			if _, err := os.Stat(args[0]); err == nil {
				return exit{2, fmt.Errorf("unknown command %q; to check it, run: tracecheck check %s", args[0], strings.Join(lists.Map(args, prose.ShellWord), " "))}
			}
			if meansFollow(args[0]) {
				command := strings.Join(append([]string{"tracecheck check --follow"}, args[1:]...), " ")
				return exit{2, fmt.Errorf("unknown command %q; to watch a cluster, run: %s", args[0], command)}
			}
			var known []string
			for _, sub := range c.Commands() {
				known = append(known, sub.Name())
			}
			return exit{2, fmt.Errorf("unknown command %q%s", args[0], suggest(args[0], known))}
		},
	}
	root.Version = version()
	root.SetVersionTemplate("tracecheck {{.Version}}\n")
	root.Flags().Bool("version", false, "print the version") // declared here, or cobra would also take -v
	root.SetFlagErrorFunc(flagError)
	root.AddCommand(newCheck(in), newReplay(in), newHunt(in), newExplain(), newRules(), newAdapters(), newTimeline(in), newSurvivors(in), newDecode(in), newMapping(in), newSpec(), newTLC(in), newDemo(), newVersion())
	root.SetOut(stdout) // the command for completion keeps the writer that it is made with
	root.InitDefaultCompletionCmd()
	root.SetHelpCommand(newHelp())
	root.InitDefaultHelpCmd()
	groupCommands(root)
	showSwitches(root)
	addCompletions(root)
	for _, c := range root.Commands() {
		if c.Name() == "completion" {
			c.Example = `  source <(tracecheck completion bash)
  tracecheck completion zsh > "${fpath[1]}/_tracecheck"`
		}
	}
	return root
}

// flagError suggests a similar name for an unknown flag, and gives an example for an invalid value.
func flagError(c *cobra.Command, err error) error {
	var value *pflag.InvalidValueError
	if errors.As(err, &value) {
		f := value.GetFlag()
		return exit{2, fmt.Errorf("--%s %s: it takes %s", f.Name, value.GetValue(), flagTypes[f.Value.Type()])}
	}
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return exit{2, err}
	}
	if meansFollow(unknown.GetSpecifiedName()) && c.Flags().Lookup("follow") != nil {
		return exit{2, fmt.Errorf(`%w (did you mean "--follow"?)`, err)}
	}
	if format := unknown.GetSpecifiedName(); slices.Contains(formats, format) && c.Flags().Lookup("output") != nil {
		if c.Name() == "replay" { // its standard output has the steps
			format += "=FILE"
		}
		return exit{2, fmt.Errorf(`%w (did you mean "-o %s"?)`, err, format)}
	}
	name := cmp.Or(unknown.GetSpecifiedShortnames(), unknown.GetSpecifiedName()) // HashiCorp's tools take one dash
	if hint := source.VariableFor(name, c.Flags().Arg(0)); hint != "" && c.Name() == "check" {
		name, _, _ = strings.Cut(name, "=")
		return exit{2, fmt.Errorf("unknown flag: --%s; %s", name, hint)}
	}
	if unknown.GetSpecifiedShortnames() == "" {
		var known []string
		c.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, "--"+f.Name) })
		err = fmt.Errorf("%w%s", err, suggest("--"+unknown.GetSpecifiedName(), known))
	}
	return exit{2, err}
}

// meansFollow reports whether a command or flag is what other programs call --follow.
func meansFollow(name string) bool {
	return name == "watch" || name == "follow" || name == "tail" || name == "f"
}

// flagTypes says what a value of each type of flag looks like.
var flagTypes = map[string]string{
	"bool": "true or false", "int": "a whole number", "stringSlice": "names separated by commas",
	"uint64": "a whole number", "duration": "a time with its unit, such as 90s or 2m",
	"size": "a size of at least 64MB, such as 512MiB or 2GB",
}

// noArguments refuses arguments.
func noArguments(c *cobra.Command, args []string) error {
	if len(args) > 0 {
		return exit{2, fmt.Errorf("%s takes no arguments, and was given %q", c.Name(), args[0])}
	}
	return nil
}

func newVersion() *cobra.Command {
	return &cobra.Command{
		Use:     "version",
		Short:   "Print the version of this build",
		Example: "  tracecheck version\n  tracecheck version | cut -d' ' -f2",
		Args:    noArguments,
		RunE: func(c *cobra.Command, _ []string) error {
			about := ""
			if info, ok := debug.ReadBuildInfo(); ok {
				about = " " + buildDetails(info)
			}
			_, err := fmt.Fprintf(c.OutOrStdout(), "tracecheck %s%s\n", version(), about)
			return err
		},
	}
}

// version returns the module version from the build info, or a default for development builds.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
		return info.Main.Version
	}
	return "v0.1.0-dev"
}

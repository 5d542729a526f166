package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/source"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// gather turns the arguments of any command into jobs. Call done when they have run.
func gather(ctx context.Context, args []string, s source.Settings, o check.Options) (b *check.Batch, done func(), err error) {
	if len(o.Servers) > 0 && o.Separate {
		return nil, nil, exit{2, errors.New("--node names a file of a cluster; it cannot be used with --separate")}
	}
	if args, err = withClusters(args, o.Clusters); err != nil {
		return nil, nil, err
	}
	for _, path := range slices.Sorted(maps.Keys(o.Servers)) {
		_, missing := os.Stat(path)
		if slices.Contains(args, "-") && (missing == nil || len(args) > 1) {
			return nil, nil, exit{2, fmt.Errorf("--node %s: with stdin, name the prefix of the server's lines, and no file", path)}
		}
		if !slices.Contains(args, "-") && !slices.ContainsFunc(args, func(arg string) bool { return within(path, arg) }) {
			args = append(slices.Clip(args), path)
		}
	}
	s.Note = o.Note
	list, err := source.Resolve(ctx, args, s)
	if list.Stopped {
		ctx = context.WithoutCancel(ctx)
	}
	if err == nil {
		b, err = check.Gather(ctx, list.Sources, o)
	}
	if err != nil {
		list.Close()
		return nil, nil, failure(err)
	}
	return b, func() {
		b.Close()
		list.Close()
	}, nil
}

// withClusters adds to the arguments the paths that only --cluster names. One that holds an argument, or lies in one, only
// says to which cluster those files belong.
func withClusters(args []string, clusters map[string]string) ([]string, error) {
	given := args
	for _, path := range slices.Sorted(maps.Keys(clusters)) {
		_, missing := os.Stat(path)
		related := func(arg string) bool { return within(path, arg) || within(arg, path) && slices.Contains(given, arg) }
		if missing != nil && len(args) == 0 && len(clusters) == 1 {
			return nil, exit{2, fmt.Errorf("--cluster: %w", missing)}
		}
		if missing == nil && !slices.ContainsFunc(args, related) {
			args = append(slices.Clip(args), path)
		}
	}
	return args, nil
}

// within reports whether a path is a file or folder, or lies in it.
func within(path, folder string) bool {
	if filepath.IsAbs(path) != filepath.IsAbs(folder) {
		path, _ = filepath.Abs(path)
		folder, _ = filepath.Abs(folder)
	}
	rel, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(rel)
}

// tellAboutInput prints what a check has to say about its input.
func tellAboutInput(o *check.Options, stderr io.Writer) {
	o.Note = func(text string) { report.Fprintf(stderr, "tracecheck: %s\n", text) }
	o.Apart = func(why string) { o.Note("these files are not checked as one cluster: " + why) }
}

// decoder gets each line of a log with what its adapter has made of it.
type decoder func(*ingest.Record, *spec.Action, adapters.Outcome) error

// decodeLines reads one log as check does with some options, but reports nothing. begin is called when the log is open, and
// end after its last line.
func decodeLines(in *interrupt, arg string, stdin io.Reader, o check.Options, begin func(*check.Trace) decoder, end func(*check.Result) error) error {
	return decodeLogs(in, arg, stdin, o, 1, begin, end)
}

// decodeLogs is decodeLines for an argument that may stand for several logs, as a directory does.
func decodeLogs(in *interrupt, arg string, stdin io.Reader, o check.Options, most int, begin func(*check.Trace) decoder, end func(*check.Result) error) error {
	ctx := in.listen()
	o.Separate, o.OnlyLogs, o.DecodeOnly = true, true, true
	batch, done, err := gather(ctx, []string{arg}, source.Settings{Stdin: stdin, Live: true}, o)
	if err != nil {
		return err
	}
	defer done()
	if n := len(batch.Jobs); n > most {
		return exit{3, fmt.Errorf("%s is one of %d logs; name one file, or one partition with partition=", batch.Jobs[0].Title(), n)}
	}
	for results, err := range batch.Run(ctx, func(p check.Pass) { p.Watch(check.Watcher{Decoded: begin(p.Trace)}) }) {
		if err == nil {
			err = results[0].Err
		}
		if err != nil {
			return failure(err)
		}
		if err := end(&results[0]); err != nil {
			return failure(err)
		}
	}
	if ctx.Err() != nil && !batch.Live() {
		return exit{code: 130}
	}
	return nil
}

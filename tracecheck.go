// Package tracecheck checks what a Raft cluster did, as its log shows it, against the specification of Raft, or any system
// against its own specification in TLA+. Users are meant to call it. A test records a trace and checks it:
//
//	report, err := tracecheck.CheckFiles([]string{"trace.ndjson"}, tracecheck.Options{})
//	if err != nil {
//		t.Fatal(err)
//	}
//	if err := report.Err(); err != nil {
//		t.Fatal(err)
//	}
//
// This package is all that a test needs. The others are the parts of the command.
package tracecheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check"
)

// Options say how traces are read. The zero value suits most of them.
type Options struct {
	Name     string // what the report calls the trace that Check reads; "trace" if empty
	Adapter  string // the format of the traces, such as "etcd-raft"; detected if empty
	Mapping  string // the path of a mapping file, for logs in a format of their own
	Complete bool   // no line is missing, so no missing line can explain a finding

	// WholeRun promises that the cluster starts empty and that every step has a line, as --whole-run does. Majorities are counted then.
	WholeRun bool
	// Voters names those with which the cluster starts, as --voters does: "n1,n2,n3". It is no slice, so that options can be compared.
	Voters string

	Spec   string // the path of a specification in TLA+, to check against in place of Raft; or "raft" or "kraft", as with --spec
	Config string // the path of its configuration for TLC; the one beside it if empty
}

// Check reads a log to its end and checks it as if it were a file. An error means that the
// options are wrong. What is wrong with the log, even if it cannot be read, is in the report.
func Check(r io.Reader, o Options) (*Report, error) {
	name := cmp.Or(o.Name, "trace")
	report, err := o.check([]check.Source{{Name: name, Pipe: r}}, nil)
	if err != nil && !errors.As(err, new(check.OptionError)) {
		return unreadable(name, err), nil
	}
	return report, err
}

// CheckFiles checks files, and all files in folders. It checks the logs of the servers of
// one cluster together. An error means that the options are wrong or that there are no files.
func CheckFiles(paths []string, o Options) (*Report, error) {
	return o.check(check.Paths(paths), nil)
}

// CheckServers checks the logs of one cluster whose lines need not name their servers, as
// --node does. logs has the path of each server's log, by the name that the others call it.
func CheckServers(logs map[string]string, o Options) (*Report, error) {
	servers := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(logs)) {
		if other := servers[logs[name]]; other != "" {
			return nil, fmt.Errorf("%s is given as the log of both %s and %s", logs[name], other, name)
		}
		servers[logs[name]] = name
	}
	return o.check(nil, servers)
}

func (o Options) check(sources []check.Source, servers map[string]string) (*Report, error) {
	how, err := o.resolve()
	if err != nil {
		return nil, check.OptionError{Err: err}
	}
	how.Servers, how.WholeRun = servers, o.WholeRun
	if o.Voters != "" {
		how.Voters = strings.FieldsFunc(o.Voters, func(r rune) bool { return r == ',' || r == ' ' })
	}
	traces, err := check.All(context.Background(), sources, how)
	if err != nil {
		return nil, err
	}
	return &Report{traces}, nil
}

// resolve reads the files that the options name.
func (o Options) resolve() (check.Options, error) {
	if o.Spec == "" && o.Config != "" {
		return check.Options{}, errors.New("a configuration needs a specification")
	}
	if o.Spec == "" {
		return check.NewOptions(o.Adapter, o.Mapping, o.Complete)
	}
	if file, err := os.Stat(o.Spec); o.Spec == "raft" && (err != nil || file.IsDir()) {
		if o.Config != "" {
			return check.Options{}, errors.New(`the specification "raft" takes its constants from the trace, and has no configuration`)
		}
		how, err := check.NewOptions(o.Adapter, o.Mapping, o.Complete)
		how.Module = true
		return how, err
	}
	how, err := check.NewOptions(o.Adapter, "", o.Complete)
	if err != nil {
		return how, err
	}
	if how.Spec, err = check.ReadSpecification(o.Spec, o.Mapping, o.Config); err != nil || how.Adapter == nil {
		return how, err
	}
	if !how.Spec.Decoded() {
		return how, errors.New("with a specification, an adapter is for a mapping file with `decoded: true`")
	}
	how.Spec.Adapter = how.Adapter.Adapter
	return how, nil
}

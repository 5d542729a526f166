// Package tracecheck checks what a Raft cluster did, as its log shows it, against the
// specification of Raft. A test records a trace and checks it:
//
//	report, err := tracecheck.CheckFiles([]string{"trace.ndjson"}, tracecheck.Options{})
//	if err != nil {
//		t.Fatal(err)
//	}
//	if err := report.Err(); err != nil {
//		t.Fatal(err)
//	}
//
// This package is stable. The other packages of this module may change in any release.
package tracecheck

import (
	"cmp"
	"io"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/report"
)

// Options say how traces are read. The zero value suits most of them.
type Options struct {
	Name     string // what the report calls the trace that Check reads; "trace" if empty
	Adapter  string // the format of the traces, such as "etcd-raft"; detected if empty
	Mapping  string // the path of a mapping file, for logs in a format of their own
	Complete bool   // no line is missing, so no missing line can explain a finding
}

// Check reads one trace to its end and checks it. An error means that the options are
// wrong. What is wrong with the trace, even if it cannot be read, is in the report.
func Check(r io.Reader, o Options) (*Report, error) {
	how, err := check.NewOptions(o.Adapter, o.Mapping, o.Complete)
	if err != nil {
		return nil, err
	}
	return &Report{[]*report.Report{check.Reader(r, cmp.Or(o.Name, "trace"), how)}}, nil
}

// CheckFiles checks files, and all files in folders. It checks the logs of the servers of
// one cluster together. An error means that the options are wrong or that there are no files.
func CheckFiles(paths []string, o Options) (*Report, error) {
	how, err := check.NewOptions(o.Adapter, o.Mapping, o.Complete)
	if err != nil {
		return nil, err
	}
	traces, err := check.Files(paths, how)
	if err != nil {
		return nil, err
	}
	return &Report{traces}, nil
}

// Report is what was found in one or more traces.
type Report struct{ traces []*report.Report }

// Err returns nil if every trace conforms, exactly where the command "tracecheck check"
// exits with 0. Otherwise the text of the error is the report on the traces that do not.
// A trace that shows too little to be sure does not conform.
func (r *Report) Err() error { return report.Err(r.traces) }

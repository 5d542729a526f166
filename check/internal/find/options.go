package find

import (
	"sync/atomic"

	"github.com/tracecheck/tracecheck/adapters/kafkahistory"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// Options are the settings that decide which files are one trace. Package check explains those of the same names.
type Options struct {
	Adapter  *decode.Choice
	Servers  map[string]string
	Voters   []string
	Fields   ingest.Fields
	Separate bool
	OnlyLogs bool
	Verbatim bool // with Separate, even an export is read as it is
	Status   bool // the status output of a cluster's tools is kept in a folder, although it is no log
	Assumed  kafkahistory.Assumptions
	Note     func(text string) // may be nil

	// ClusterOf returns the name of the cluster that the user has given a log to, or "". It is nil if the user has named none.
	ClusterOf func(*roster.Log) string

	// Progress is told how many of some files a stage has dealt with. It may be nil.
	Progress func(stage string, done, all int)

	digests *atomic.Int64 // the bytes that are left of [mostDigested]; nil before the first survey
}

func (o *Options) note(text string) {
	if o.Note != nil {
		o.Note(text)
	}
}

func (o *Options) progress(stage string, done, all int) {
	if o.Progress != nil {
		o.Progress(stage, done, all)
	}
}

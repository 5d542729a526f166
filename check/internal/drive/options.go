package drive

import (
	"github.com/tracecheck/tracecheck/adapters/kafkahistory"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/events"
	"github.com/tracecheck/tracecheck/check/internal/userspec"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
)

// Options say how traces are read, what is checked and what is reported.
type Options struct {
	Adapter *decode.Choice // nil to detect the adapter from the first lines

	// Servers names the server of each log, by path: "10.0.0.1.log": "a". Several logs may have one server. If it is not
	// empty and Clusters is, all files are the logs of one cluster.
	Servers map[string]string

	// Clusters names the cluster of all that lies at or below a path: "prod/": "prod". Paths of one name are one cluster, and
	// those of different names are not. For a log in a joined file, its prefix may stand in place of the path.
	Clusters map[string]string

	// Command is the command line of the check, from the name of the program on. The answers to questions are added to it.
	Command []string

	// Fields names the fields of an export that is not recognised by itself.
	Fields ingest.Fields

	// Spec is the user's specification, in place of a built-in machine and of Adapter; otherwise nil.
	Spec *userspec.Specification

	beside   *userspec.Specification // see [Beside]
	asStates bool                    // see [AsStates]

	// Apart is told why files are not checked as one cluster, and Note what else the user should know about the input,
	// such as files that were skipped. Both may be nil.
	Apart func(why string)
	Note  func(text string)

	// InputEvent gets the news of a live check that is about its input: what it follows, and what it cannot check. It may be nil.
	InputEvent func(name string, e events.Event)

	// Progress is told how many of the files a stage of the sorting has dealt with. It may be nil.
	Progress func(stage string, done, all int)

	MaxServers int // in a group; 0 is the default

	ListSkipped bool // the note names every file that was skipped

	Store *Store // keeps the states of followed files; may be nil

	Separate bool     // never merge files into one trace
	Complete bool     // no line of the traces is missing
	WholeRun bool     // also, the cluster starts empty and every step has a line
	Voters   []string // of a JSON trace that names none
	Groups   []string // the Raft groups to check, by name; empty is all

	OnlyLogs bool                     // every text file is a log to replay, even if it looks like a dump or a history of Kafka's
	Assumed  kafkahistory.Assumptions // settings of clients that their histories do not show
	Model    string                   // of a history, as --model names it; empty to tell it from the operations

	// What the watchers need.
	Prompt     bool // findings as they arise, so a file with findings gets a pass after which none can follow
	Serial     bool // one trace at a time
	DecodeOnly bool // the lines are decoded and counted, and not checked

	// See [report.Report].
	Version, FailOn string
	Strict          bool

	replay.Options // which rules are reported, and how many findings
}

// Beside returns options in which the built-in KRaft.tla does not replace the machine, but judges beside it.
func Beside(o Options) Options {
	if !userspec.RunsBeside(o.Spec) {
		return o
	}
	o.beside, o.Spec, o.Adapter = o.Spec, nil, nil
	if a := o.beside.Adapter; a != nil {
		o.Adapter = &decode.Choice{Adapter: a, How: "as asked for"}
	}
	return o
}

// OptionError says that the options are wrong, or do not fit the input. Other errors are about the input itself.
type OptionError struct{ Err error }

func (e OptionError) Error() string { return e.Err.Error() }

func (e OptionError) Unwrap() error { return e.Err }

// AsStates returns options under which a line with a whole state is that state, even beside an action and its message.
func AsStates(o Options) Options {
	o.asStates = true
	return o
}

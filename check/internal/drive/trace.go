package drive

import (
	"errors"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/alias"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/kafka"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Trace is an open input with its name and adapter. All commands read through it, so they classify lines alike.
type Trace struct {
	decode.Input
	Name     string       // for reports
	Groups   *spec.Groups // the Raft groups that the lines name; the decoder fills them
	adapter  *decode.Choice
	files    string      // for reports: "one cluster of 3 servers: …"; empty if there is nothing to say
	replicas *kafka.Data // see [find.Trace.Replicas]
	data     *kafka.Data // checked after the lines; may be nil

	appendix       decode.Input // read after Input; usually nil
	readsAppendix  bool
	endsWithStates bool // the appendix is the files quorum-state, and no calls
	statesGuessed  bool // see [find.Trace.StatesGuessed]

	resends *resends // nil unless the lines are the records of a topic

	cluster *roster.Cluster // as which its logs were sorted; may be nil

	unnamedDisks bool  // it has several metadata logs of Kafka, and neither an id nor the user says that they are one cluster
	date         int64 // a time from its first lines, for those without a year; may be 0
	backwards    bool  // the file is read from its end

	again   rereader    // nil if its lines can be read only once
	aliases *alias.List // nil if no job opened it; a pointer keeps Trace comparable
	err     error       // what ended the lines of a live trace, which its Input does not read
}

// userNames returns the aliases of the trace's files.
func (t *Trace) userNames() alias.List {
	if t.aliases == nil {
		return nil
	}
	return *t.aliases
}

// Place says where a line is, or an offset of a partition.
func (t *Trace) Place(ref spec.Ref) (at report.Position) {
	if kafka.Holds(ref) && t.data != nil {
		at = t.data.Place(ref)
	} else {
		in, ref := t.inputOf(ref)
		at = in.Place(ref)
	}
	at.Source = t.userNames().In(at.Source)
	return at
}

// Err returns the read error that ended the input early, or nil.
func (t Trace) Err() error {
	err := errors.Join(t.Input.Err(), t.err)
	if t.appendix != nil {
		err = errors.Join(err, t.appendix.Err())
	}
	return t.userNames().InError(err)
}

// Flaws returns problems of the input as a whole, such as clock skew. Call it at the end.
func (t Trace) Flaws() []spec.Breach { return append(t.Input.Flaws(), t.notCompared()...) }

// sorted returns what the roster says about the logs of the trace.
func (t *Trace) sorted() roster.Cluster {
	if t.cluster == nil {
		return roster.Cluster{}
	}
	return *t.cluster
}

// missingSetting returns what would make the servers log enough for a verdict. It is empty if they all log at the debug level already.
func (t *Trace) missingSetting() string {
	servers := t.sorted().Servers
	logsLess := func(s *roster.Server) bool { return !s.LogsAtDebug() }
	if t.adapter.Setting != "" && len(servers) > 0 && !slices.ContainsFunc(servers, logsLess) {
		return ""
	}
	return t.adapter.Setting
}

// Sorted tells a live trace what the roster says about its logs by now.
func Sorted(t *Trace, c roster.Cluster) { t.cluster = &c }

// clusterName returns the name that the user has given to the cluster, or "".
func (t *Trace) clusterName() string { return strings.TrimPrefix(t.sorted().Name, roster.AllOne) }

// servers returns who wrote which of the logs, or nil if the trace is one file that was not sorted with others.
func (t *Trace) servers() (all []report.Server) {
	for _, s := range t.sorted().Servers {
		server := report.Server{Name: t.Groups.Label(s.Name)}
		for _, l := range s.Logs {
			server.Logs = append(server.Logs, t.userNames().In(l.Label()))
		}
		all = append(all, server)
	}
	return all
}

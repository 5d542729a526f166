package find

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/kraftmetadata"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file decides which outputs of kafka-dump-log and kafka-metadata-quorum belong to the same KRaft quorum, and to which metadata
// directories on disk, so that they are checked as one trace. A dump does not name its cluster. But the ids of topics, broker
// incarnations and directories are random, so two inputs that share one are from the same cluster.

// quorum is the evidence that is known to be of one cluster.
type quorum struct {
	trace   *Trace
	cluster string // its id; empty if it is unknown
	ids     map[string]bool
	hasLog  bool // it has metadata records, and not only the answers of a tool
	hasDisk bool
	alone   *printed // its only node, if that is text
}

// joinPrinted takes the output of those tools out of files, and adds it to the traces of metadata logs.
func (o *Options) joinPrinted(disks []*Trace, files []file) (traces []*Trace, rest []file) {
	rest = slices.DeleteFunc(slices.Clone(files), isPrintedMetadata)
	if o.OnlyLogs || len(rest) == len(files) {
		return disks, files
	}
	nodes := o.byNode(slices.DeleteFunc(slices.Clone(files), func(f file) bool { return !isPrintedMetadata(f) }))
	if o.Separate || len(nodes)+len(disks) == 1 {
		return append(disks, lists.Map(nodes, func(p printed) *Trace { return p.byItself(p.trace()) })...), rest
	}
	var quorums []*quorum
	for _, t := range disks {
		if t.Err != nil {
			traces = append(traces, t)
		} else {
			quorums = append(quorums, newQuorum(t, nil))
		}
	}
	for _, p := range nodes {
		quorums = joinQuorum(quorums, newQuorum(p.trace(), &p))
	}
	askAboutDumps(quorums)
	for _, q := range quorums {
		t := q.trace
		if q.alone != nil {
			t = q.alone.byItself(t)
		}
		traces = append(traces, t)
	}
	return traces, rest
}

func isPrintedMetadata(f file) bool {
	return f.err == nil && len(f.parts) == 0 && f.adapter != nil && f.adapter.Adapter == &kraftmetadata.Adapter
}

func newQuorum(t *Trace, text *printed) *quorum {
	q := &quorum{trace: t, cluster: t.Disks[0].Cluster, ids: map[string]bool{}, alone: text, hasDisk: text == nil}
	for _, f := range t.Disks {
		ids, isLog := f.IDs()
		maps.Copy(q.ids, ids)
		q.hasLog = q.hasLog || isLog
	}
	return q
}

// joinQuorum adds evidence to a list, and joins all that it links.
func joinQuorum(quorums []*quorum, added *quorum) (joined []*quorum) {
	for _, q := range quorums {
		if !q.isOneWith(added) {
			joined = append(joined, q)
			continue
		}
		q.trace.Disks = append(q.trace.Disks, added.trace.Disks...)
		q.trace.Cluster.Name = cmp.Or(q.trace.Cluster.Name, added.trace.Cluster.Name)
		q.trace.Cluster.Assumed = append(q.trace.Cluster.Assumed, added.trace.Cluster.Assumed...)
		q.trace.Cluster.Left = append(q.trace.Cluster.Left, added.trace.Cluster.Left...)
		q.trace.SharesIDs = true
		maps.Copy(q.ids, added.ids)
		q.cluster, q.hasLog, q.hasDisk, q.alone = cmp.Or(q.cluster, added.cluster), q.hasLog || added.hasLog, q.hasDisk || added.hasDisk, nil
		added = q
	}
	return append(joined, added)
}

// isSettled reports whether the user or the cluster ids decide if two quorums are the same, and gives that answer.
func (q *quorum) isSettled(other *quorum) (settled, one bool) {
	a, b := q.trace.Cluster.Name, other.trace.Cluster.Name
	switch {
	case q.hasDisk && other.hasDisk, len(q.trace.Disks)+len(other.trace.Disks) > maxDisks:
		return true, false
	case a != "" && b != "":
		return true, a == b
	}
	return q.cluster != "" && other.cluster != "", q.cluster == other.cluster
}

func (q *quorum) isOneWith(other *quorum) bool {
	if settled, one := q.isSettled(other); settled {
		return one
	}
	for id := range other.ids {
		if q.ids[id] {
			return true
		}
	}
	return false
}

// askAboutDumps marks it as a guess that logs which share no id are of different clusters. Separate quorums of one cluster share
// none either.
func askAboutDumps(quorums []*quorum) {
	open := slices.DeleteFunc(slices.Clone(quorums), func(q *quorum) bool {
		return !slices.ContainsFunc(quorums, func(other *quorum) bool {
			settled, _ := q.isSettled(other)
			return other != q && q.hasLog && other.hasLog && !settled
		})
	})
	one, several := assume.Answer{Text: "one cluster"}, assume.Answer{Text: "several"}
	for i, q := range open {
		for _, f := range q.trace.Disks {
			one.Flags = append(one.Flags, "--cluster", "kafka="+f.Path)
			several.Flags = append(several.Flags, "--cluster", fmt.Sprintf("kafka%d=%s", i+1, f.Path))
		}
	}
	for _, q := range open {
		these := open[0].trace.Path + " and " + open[1].trace.Path
		q.trace.Cluster.Assumed = append(q.trace.Cluster.Assumed, assume.Assumption{
			Kind: assume.OtherCluster, Text: these + " are from two clusters",
			Unless:  these + " may be metadata logs of one cluster, and were not compared",
			Sign:    "a dump does not name its cluster, and these share no id of a topic, an incarnation or a directory",
			Answers: []assume.Answer{one, several},
		})
	}
}

package find

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/dumps"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// This file decides which outputs of kafka-dump-log are from one node. Their lines do not name it.

// printed is what Kafka's tools have printed of one node.
type printed struct {
	files          []file
	sections       dumps.Replica // nil if its only file is read as it stands
	given, cluster string        // the names from the user; usually empty
}

// ofContent matches the parts of a path that say which file of a node was dumped.
var ofContent = regexp.MustCompile(`(?i)\d{20}(-\d{10})?|(log|segment|snapshot|checkpoint)s?|\.(gz|zst|bz2|xz)$`)

var number, separator = regexp.MustCompile(`\d+`), regexp.MustCompile(`[-_.]`)

// stem returns the rest of a path, without its separators. Its numbers stay apart, since 10.0.1.11 and 10.0.11.1 are two hosts.
func stem(path string) string {
	rest := ofContent.ReplaceAllString(path, "")
	return separator.ReplaceAllString(number.ReplaceAllString(rest, "($0)"), "")
}

// byNode groups files by the user's names, by their own names, and last by their folders.
func (o *Options) byNode(files []file) (nodes []printed) {
	slices.SortFunc(files, func(a, b file) int { return strings.Compare(a.Path, b.Path) })
	for _, f := range files {
		nodes = append(nodes, printed{[]file{f}, dumps.Scan(f.File), o.Servers[f.Path], o.stated(&roster.Log{Path: f.Path})})
	}
	if o.Separate {
		return nodes
	}
	nodes = joinNodes(nodes, stem, func(r dumps.Replica) bool { return len(dumps.Replicas(r)) == 1 })
	return joinNodes(nodes, filepath.Dir, dumps.Replica.FitsTogether)
}

// joinNodes joins the dumps whose paths have a part in common, if all of them may be one disk.
func joinNodes(nodes []printed, partOf func(path string) string, isOne func(dumps.Replica) bool) (joined []printed) {
	type key struct{ alone, given, cluster, part, dir string }
	keyOf := func(p printed) key {
		switch {
		case p.sections == nil:
			return key{alone: p.files[0].Path}
		case p.given != "":
			return key{given: p.given, cluster: p.cluster}
		}
		return key{cluster: p.cluster, part: partOf(p.files[0].Path), dir: p.sections[0].Dir}
	}
	for _, alike := range lists.GroupBy(nodes, keyOf) {
		all := printed{given: alike[0].given, cluster: alike[0].cluster}
		for _, p := range alike {
			all.files, all.sections = append(all.files, p.files...), append(all.sections, p.sections...)
		}
		if all.given != "" || isOne(all.sections) {
			alike = []printed{all}
		}
		joined = append(joined, alike...)
	}
	return joined
}

// trace returns the trace of the node alone.
func (p printed) trace() *Trace {
	t := &Trace{Path: p.files[0].Path, SharesIDs: true}
	for _, f := range p.files {
		t.Disks = append(t.Disks, metadatalog.Printed(f.File, cmp.Or(p.given, t.Path)))
	}
	t.Cluster.Name = p.cluster
	replicas := dumps.Replicas(p.sections)
	t.Cluster.Left = p.gaps(replicas)
	isStranger := func(r dumps.Replica) bool { return r[0].Dir == replicas[0][0].Dir && !r.IsRelated(replicas[0]) }
	if len(replicas) > 1 && p.cluster == "" && slices.ContainsFunc(replicas[1:], isStranger) {
		t.Cluster.Assumed = assume.List{{
			Kind: assume.OneCluster, Text: "the dumps in " + t.Path + " are from one cluster",
			Unless: "these dumps are from two clusters, since they share no id; if they are from one, check them as a file with --cluster NAME=FILE",
		}}
	}
	return t
}

// gaps returns the offsets that are missing between two segments. If hosts have printed equal paths, those may be of different ones.
func (p printed) gaps(replicas []dumps.Replica) (left assume.Omissions) {
	const remedy = "dump all segments of the node to their ends, or, if these are two nodes, give each its own file"
	for _, hosts := range lists.GroupBy(replicas, func(r dumps.Replica) string { return r[0].Dir }) {
		for _, r := range hosts {
			from, to := r.Gap()
			text := fmt.Sprintf("%s: offsets %d to %d are missing between two segments; %s", p.files[0].Path, from, to-1, remedy)
			switch isAlone := len(hosts) == 1; {
			case to == 0, r.LacksNoOps():
			case r.LacksSegment(slices.Concat(hosts...)), isAlone && !r.HasSnapshotOf(to):
				left.Add(assume.Unreadable, text)
			case isAlone: // the first segments may have been dumped earlier, or on another host
				left.Add(assume.Unchecked, text)
			}
		}
	}
	return left
}

// byItself returns what becomes of that trace if nothing joins it. A single file names its node, and a single section needs no arranging.
func (p printed) byItself(t *Trace) *Trace {
	if len(p.sections) <= 1 {
		plain := p.files[0].trace()
		plain.Cluster = t.Cluster
		return plain
	}
	if name := filepath.Base(t.Path); len(p.files) == 1 {
		t.Disks[0].Node = cmp.Or(p.given, strings.TrimSuffix(name, filepath.Ext(name)))
	}
	return t
}

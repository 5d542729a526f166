package find

import (
	"path/filepath"
	"slices"
	"strings"

	kraftlog "github.com/tracecheck/tracecheck/adapters/kraft"
	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest/metadatalog"
	"github.com/tracecheck/tracecheck/internal/hidden"
)

// This file gives the files quorum-state that come without their metadata logs to the server logs beside them.

// attachStates moves such files to the traces of logs, and returns the traces of disks that remain.
func attachStates(disks, logs []*Trace) (rest []*Trace) {
	logs = slices.DeleteFunc(slices.Clone(logs), func(t *Trace) bool { return t.AdapterName() != kraftlog.Adapter.Name })
	for _, t := range disks {
		staysApart := func(f *metadatalog.Folder) bool {
			quorums, _ := nearestLogs(f, logs)
			return !f.HasOnlyState() || len(quorums) != 1
		}
		if t.Disks == nil || slices.ContainsFunc(t.Disks, staysApart) || proveTwoLeaders(t.Disks) {
			rest = append(rest, t)
			continue
		}
		for _, f := range t.Disks {
			quorums, folder := nearestLogs(f, logs)
			quorums[0].addState(f, folder, t)
		}
	}
	return rest
}

// proveTwoLeaders reports whether the states of one cluster.id name two leaders of an epoch. That needs no log, and among logs it
// would rest on the guesses that have joined those.
func proveTwoLeaders(states []*metadatalog.Folder) bool {
	leaders := map[uint64]string{} // by epoch
	for _, f := range states {
		leader, epoch := hidden.Leader(f)
		if f.Cluster == "" || leader == "" {
			continue
		}
		if other, isKnown := leaders[epoch]; isKnown && other != leader {
			return true
		}
		leaders[epoch] = leader
	}
	return false
}

// nearestLogs returns the innermost folder around a state that has logs, and their traces.
func nearestLogs(state *metadatalog.Folder, logs []*Trace) (near []*Trace, folder string) {
	folder, _ = filepath.Abs(state.Path) // without a working directory nothing is near
	for len(near) == 0 && folder != filepath.Dir(folder) {
		folder = filepath.Dir(folder)
		near = slices.DeleteFunc(slices.Clone(logs), func(t *Trace) bool { return !liesIn(folder, t.LogPaths()...) })
	}
	return near, folder
}

// liesIn reports whether any of some paths is in or below a folder.
func liesIn(folder string, paths ...string) bool {
	const separator = string(filepath.Separator)
	return slices.ContainsFunc(paths, func(path string) bool {
		whole, _ := filepath.Abs(path)
		return strings.HasPrefix(whole, strings.TrimSuffix(folder, separator)+separator)
	})
}

// addState adds one of some states, which shares a folder with the trace's logs.
func (t *Trace) addState(f *metadatalog.Folder, folder string, states *Trace) {
	t.States = append(t.States, f)
	servers := slices.DeleteFunc(slices.Clone(t.Servers), func(s *roster.Server) bool { return !liesIn(folder, s.Logs[0].Path) })
	isNeighbour := func(other *metadatalog.Folder) bool { return other != f && liesIn(folder, other.Path) }
	isOfOneNode := len(servers) == 1 && !slices.ContainsFunc(states.Disks, isNeighbour)
	if isOfOneNode && f.Cluster == "" { // otherwise meta.properties has named it
		f.Node = servers[0].Name
	}
	isBeside := !liesIn(folder, filepath.Dir(f.Path))
	isStated := t.Cluster.Name != "" && t.Cluster.Name == states.Cluster.Name
	t.StatesGuessed = t.StatesGuessed || !isOfOneNode && !isBeside && !isStated
}

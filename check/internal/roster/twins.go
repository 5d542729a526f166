package roster

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
)

// Two logs are twins if their servers have the same name. They come from two clusters, such as two runs of one test, or
// from one server at different times, or one is a copy.

// sameID returns two logs whose servers have the same name, and that name. a is nil if there are none.
func sameID(logs []*Log) (a, b *Log, name string) {
	return sharing(logs, (*Log).identities)
}

func sharing(logs []*Log, names func(*Log) []string) (a, b *Log, name string) {
	owner := map[string]*Log{}
	for _, l := range logs {
		for _, name := range names(l) {
			if other := owner[name]; other != nil && other != l {
				return other, l, name
			}
			owner[name] = l
		}
	}
	return nil, nil, ""
}

// separate divides logs that have twins into several clusters. It returns nil if nothing tells the clusters apart.
func separate(logs []*Log) [][]*Log {
	if sets := byOwnLinks(logs); sets != nil {
		return sets
	}
	for _, split := range []func([]*Log) [][]*Log{byCluster, byTime, byFolder} {
		sets := split(logs)
		if len(sets) > 1 && len(sets) < len(logs) {
			return sets
		}
	}
	return nil
}

// byOwnLinks divides logs that only shared names hold together, such as those of Consul and Nomad on the same hosts. It
// returns nil unless each set is a cluster by itself.
func byOwnLinks(logs []*Log) [][]*Log {
	sets := linked(logs, false)
	noCluster := func(set []*Log) bool {
		a, _, _ := sameID(set)
		return a != nil || len(set) == 1
	}
	if len(sets) < 2 || slices.ContainsFunc(sets, noCluster) {
		return nil
	}
	return sets
}

// sameName returns two logs whose servers have one name, and that name, although their ids or addresses may differ. a is
// nil if there are none.
func sameName(logs []*Log) (a, b *Log, name string) {
	return sharing(logs, (*Log).called)
}

// byCluster divides logs by the cluster that they name first, if all name one.
func byCluster(logs []*Log) [][]*Log {
	var names []string
	for _, l := range logs {
		clusters := l.Survey.Self().clusters
		if len(clusters) == 0 {
			return nil
		}
		names = append(names, clusters[0])
	}
	return SplitBy(logs, func(i int) string { return names[i] })
}

// byFolder divides logs by their folders right below the one that has them all. It returns nil if each server has a folder.
func byFolder(logs []*Log) [][]*Log {
	var folders [][]string
	deepest := 0
	for _, l := range logs {
		folder := strings.Split(filepath.Dir(l.Oldest.Path), string(filepath.Separator))
		folders, deepest = append(folders, folder), max(deepest, len(folder))
	}
	for depth := 1; depth <= deepest; depth++ {
		sets := SplitBy(logs, func(i int) string { return strings.Join(folders[i][:min(depth, len(folders[i]))], "/") })
		if len(sets) == 1 {
			continue
		}
		if !slices.ContainsFunc(sets, hasSeveralServers) {
			return nil
		}
		return sets
	}
	return nil
}

func hasSeveralServers(logs []*Log) bool {
	return slices.ContainsFunc(logs, func(l *Log) bool { return !shares(l.identities(), logs[0].identities()) })
}

// byTime divides logs where none of them has a line.
func byTime(logs []*Log) [][]*Log {
	if slices.ContainsFunc(logs, func(l *Log) bool { return !l.dated() }) {
		return nil
	}
	period := map[*Log]int{}
	var periods int
	var end int64
	for i, l := range slices.SortedStableFunc(slices.Values(logs), OlderFirst) {
		if i == 0 || l.Survey.First.Time > end {
			periods++
			end = l.Survey.last
		}
		end = max(end, l.Survey.last)
		period[l] = periods
	}
	return SplitBy(logs, func(i int) int { return period[logs[i]] })
}

// dated reports whether it is known when the log begins and ends.
func (l *Log) dated() bool {
	return l.Survey.First.Time != 0 && !slices.ContainsFunc(l.Files, func(g *FileSurvey) bool { return !g.Whole })
}

func OlderFirst(a, b *Log) int { return cmp.Compare(a.Survey.First.Time, b.Survey.First.Time) }

// joinLives makes one log of the twins that follow each other in time, such as the logs of a container before and after
// a restart. A third log must span the gap between them: that shows that the cluster is the same.
func joinLives(logs []*Log) []*Log {
	if slices.ContainsFunc(logs, func(l *Log) bool { return !l.dated() || l.Beside }) {
		return logs
	}
	latest := map[string]*Log{}
	earlier := map[*Log]*Log{}
	for _, l := range slices.SortedStableFunc(slices.Values(logs), OlderFirst) {
		names := l.identities()
		i := slices.IndexFunc(names, func(name string) bool { return latest[name] != nil })
		if i >= 0 {
			earlier[l] = latest[names[i]]
		}
		for _, name := range names {
			latest[name] = l
		}
	}
	for l, before := range earlier {
		spans := func(third *Log) bool {
			return third.Survey.First.Time <= before.Survey.last && third.Survey.last >= l.Survey.First.Time && third != l && third != before
		}
		if before.Survey.last > l.Survey.First.Time || !slices.ContainsFunc(logs, spans) {
			return logs
		}
	}
	for _, l := range slices.SortedStableFunc(slices.Values(logs), OlderFirst) {
		first := l
		for earlier[first] != nil {
			first = earlier[first]
		}
		if first != l {
			first.Add(l.Files)
		}
	}
	return slices.DeleteFunc(slices.Clone(logs), func(l *Log) bool { return earlier[l] != nil })
}

// byPrefix divides the logs of a joined file whose servers have short names, which any cluster may use. Their prefixes
// must differ by nothing but those names: east-kafka-1 goes with east-kafka-2, and not with west-kafka-2. It returns nil
// if a prefix does not end with the name, or if the lines show that the cluster is one.
func byPrefix(logs []*Log) [][]*Log {
	if slices.ContainsFunc(logs, func(l *Log) bool { return l.Oldest.Part == nil }) {
		return nil
	}
	var stems []string
	for _, l := range logs {
		stem, ok := l.stem(logs)
		if !ok {
			return nil
		}
		stems = append(stems, stem)
	}
	if len(byCluster(logs)) == 1 {
		return nil
	}
	return SplitBy(logs, func(i int) string { return stems[i] })
}

// shortNames returns the names of a server that a prefix may end with, and that any cluster may use.
func (l *Log) shortNames() []string {
	const short = 8
	names := append([]string{l.Server, l.Name}, l.Survey.Self().Names...)
	return slices.DeleteFunc(names, func(name string) bool { return len(name) >= short || name == l.Oldest.Part.Name })
}

// stem returns the prefix of a log without the short name of its server. ok is false if it does not end with one. A
// server that has not shown its name yet may have that of another log.
func (l *Log) stem(logs []*Log) (stem string, ok bool) {
	names := l.shortNames()
	if len(names) == 0 {
		for _, other := range logs {
			names = append(names, other.shortNames()...)
		}
		names = slices.DeleteFunc(names, plainNumber.MatchString)
	}
	for _, name := range names {
		if stem, ok = stemOf(l.Oldest.Part.Name, name); ok {
			return stem, true
		}
	}
	return "", false
}

// stemOf returns a prefix without the name of its server. Docker Compose puts "-1" or "_1" behind the name.
func stemOf(prefix, server string) (stem string, ok bool) {
	for _, end := range []string{server + "-1", server + "_1", server} {
		if stem, ok = strings.CutSuffix(prefix, end); ok {
			return stem, true
		}
	}
	return "", false
}

package check

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
)

// Two logs are twins if their servers have the same name. They come from two clusters, such as two runs of one test, or
// from one server at different times, or one is a copy.

// twins returns two logs whose servers have the same name, and that name. a is nil if there are none.
func twins(logs []*serverLog) (a, b *serverLog, name string) {
	return sharing(logs, (*serverLog).identities)
}

func sharing(logs []*serverLog, names func(*serverLog) []string) (a, b *serverLog, name string) {
	owner := map[string]*serverLog{}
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
func separate(logs []*serverLog) [][]*serverLog {
	if sets := byOwnLinks(logs); sets != nil {
		return sets
	}
	for _, split := range []func([]*serverLog) [][]*serverLog{byCluster, byTime, byFolder} {
		sets := split(logs)
		if len(sets) > 1 && len(sets) < len(logs) {
			return sets
		}
	}
	return nil
}

// byOwnLinks divides logs that only shared names hold together, such as those of Consul and Nomad on the same hosts. It
// returns nil unless each set is a cluster by itself.
func byOwnLinks(logs []*serverLog) [][]*serverLog {
	sets := linked(logs, false)
	noCluster := func(set []*serverLog) bool {
		a, _, _ := twins(set)
		return a != nil || len(set) == 1
	}
	if len(sets) < 2 || slices.ContainsFunc(sets, noCluster) {
		return nil
	}
	return sets
}

// namesakes returns two logs whose servers have one name, and that name, although their ids or addresses may differ. a is
// nil if there are none.
func namesakes(logs []*serverLog) (a, b *serverLog, name string) {
	return sharing(logs, (*serverLog).called)
}

// byCluster divides logs by the cluster that they name first, if all name one.
func byCluster(logs []*serverLog) [][]*serverLog {
	var names []string
	for _, l := range logs {
		clusters := l.survey.self().clusters
		if len(clusters) == 0 {
			return nil
		}
		names = append(names, clusters[0])
	}
	return splitBy(logs, func(i int) string { return names[i] })
}

// byFolder divides logs by their folders right below the one that has them all. It returns nil if each server has a folder.
func byFolder(logs []*serverLog) [][]*serverLog {
	var folders [][]string
	deepest := 0
	for _, l := range logs {
		folder := strings.Split(filepath.Dir(l.preview.path), string(filepath.Separator))
		folders, deepest = append(folders, folder), max(deepest, len(folder))
	}
	for depth := 1; depth <= deepest; depth++ {
		sets := splitBy(logs, func(i int) string { return strings.Join(folders[i][:min(depth, len(folders[i]))], "/") })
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

func hasSeveralServers(logs []*serverLog) bool {
	return slices.ContainsFunc(logs, func(l *serverLog) bool { return !shares(l.identities(), logs[0].identities()) })
}

// byTime divides logs where none of them has a line.
func byTime(logs []*serverLog) [][]*serverLog {
	if slices.ContainsFunc(logs, func(l *serverLog) bool { return !l.dated() }) {
		return nil
	}
	period := map[*serverLog]int{}
	var periods int
	var end int64
	for i, l := range slices.SortedStableFunc(slices.Values(logs), olderFirst) {
		if i == 0 || l.survey.first.Time > end {
			periods++
			end = l.survey.last
		}
		end = max(end, l.survey.last)
		period[l] = periods
	}
	return splitBy(logs, func(i int) int { return period[logs[i]] })
}

// dated reports whether it is known when the log begins and ends.
func (l *serverLog) dated() bool {
	return l.survey.first.Time != 0 && !slices.ContainsFunc(l.files, func(g *preview) bool { return !g.whole })
}

func olderFirst(a, b *serverLog) int { return cmp.Compare(a.survey.first.Time, b.survey.first.Time) }

// joinLives makes one log of the twins that follow each other in time, such as the logs of a container before and after
// a restart. A third log must span the gap between them: that shows that the cluster is the same.
func joinLives(logs []*serverLog) []*serverLog {
	if slices.ContainsFunc(logs, func(l *serverLog) bool { return !l.dated() || l.beside }) {
		return logs
	}
	latest := map[string]*serverLog{}
	earlier := map[*serverLog]*serverLog{}
	for _, l := range slices.SortedStableFunc(slices.Values(logs), olderFirst) {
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
		spans := func(third *serverLog) bool {
			return third.survey.first.Time <= before.survey.last && third.survey.last >= l.survey.first.Time && third != l && third != before
		}
		if before.survey.last > l.survey.first.Time || !slices.ContainsFunc(logs, spans) {
			return logs
		}
	}
	for _, l := range slices.SortedStableFunc(slices.Values(logs), olderFirst) {
		first := l
		for earlier[first] != nil {
			first = earlier[first]
		}
		if first != l {
			first.add(l.files)
		}
	}
	return slices.DeleteFunc(slices.Clone(logs), func(l *serverLog) bool { return earlier[l] != nil })
}

// byPrefix divides the logs of a joined file whose servers have short names, which any cluster may use. Their prefixes
// must differ by nothing but those names: east-kafka-1 goes with east-kafka-2, and not with west-kafka-2. It returns nil
// if a prefix does not end with the name, or if the lines show that the cluster is one.
func byPrefix(logs []*serverLog) [][]*serverLog {
	if slices.ContainsFunc(logs, func(l *serverLog) bool { return l.preview.part == nil }) {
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
	return splitBy(logs, func(i int) string { return stems[i] })
}

// shortNames returns the names of a server that a prefix may end with, and that any cluster may use.
func (l *serverLog) shortNames() []string {
	const short = 8
	names := append([]string{l.server, l.name}, l.survey.self().names...)
	return slices.DeleteFunc(names, func(name string) bool { return len(name) >= short || name == l.preview.part.Name })
}

// stem returns the prefix of a log without the short name of its server. ok is false if it does not end with one. A
// server that has not shown its name yet may have that of another log.
func (l *serverLog) stem(logs []*serverLog) (stem string, ok bool) {
	names := l.shortNames()
	if len(names) == 0 {
		for _, other := range logs {
			names = append(names, other.shortNames()...)
		}
		names = slices.DeleteFunc(names, plainNumber.MatchString)
	}
	for _, name := range names {
		if stem, ok = stemOf(l.preview.part.Name, name); ok {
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

package roster

import (
	"cmp"
	"fmt"
	"slices"
)

// joinThem is the advice for logs that may be one cluster after all.
const joinThem = "if they belong to one cluster, name the server of each with --node NAME=FILE"

// Clusters groups logs into clusters of two or more. The logs of a cluster name each other's servers. If sure is set, the
// user has named the servers, and all logs are one cluster. Empty and unreadable logs are left out. reason says why the
// others are not all in one cluster.
//
// Files of one server that follow each other may become one log: the first of them.
func Clusters(logs []*Log, sure bool) (found [][]*Log, reason string) {
	logs = slices.DeleteFunc(slices.Clone(logs), func(l *Log) bool { return l.Oldest.Err != nil || Empty(l) })
	if len(logs) < 2 {
		return nil, ""
	}
	if sure {
		if reason = conflict(logs, sure); reason != "" {
			return nil, reason
		}
		avoidClashes(logs)
		return [][]*Log{logs}, ""
	}
	systems := SplitBy(logs, func(i int) string { return logs[i].Oldest.Adapter.Name })
	for _, system := range systems {
		renameNamesakes(system)
		sets, why := clustersOfSystem(system)
		found, reason = append(found, sets...), cmp.Or(reason, why)
	}
	if reason == "" && len(systems) > 1 {
		reason = otherAdapter(systems[0][0], systems[1][0])
	}
	return found, reason
}

// clustersOfSystem is [Clusters] for logs that one adapter reads. It keeps logs apart only after it has read them to
// their ends.
func clustersOfSystem(logs []*Log) (found [][]*Log, reason string) {
	if len(logs) < 2 {
		return nil, ""
	}
	g := &grouping{}
	if g.add(logs); g.reason != "" && readAll(logs) {
		g = &grouping{}
		g.add(logs)
	}
	for _, cluster := range g.found {
		avoidClashes(cluster)
	}
	return g.found, g.reason
}

// readAll surveys logs to their ends, and reports whether there was more to read. A log that mixes several servers
// stays apart in any case.
func readAll(logs []*Log) (more bool) {
	for _, l := range logs {
		for _, g := range l.Files {
			if !g.Whole && Unfit(l) == "" {
				g.readAll()
				more = true
			}
		}
		l.sumUp()
	}
	return more
}

// grouping collects the clusters among the logs of one system.
type grouping struct {
	found  [][]*Log
	reason string // the first reason to keep logs apart
}

func (g *grouping) apart(format string, args ...any) {
	if g.reason == "" {
		g.reason = fmt.Sprintf(format, args...)
	}
}

// add finds the clusters among some logs.
func (g *grouping) add(logs []*Log) {
	var fit []*Log
	for _, l := range logs {
		if why := Unfit(l); why != "" {
			g.apart("%s", why)
			continue
		}
		fit = append(fit, l)
	}
	sets := linked(fit, true)
	for _, set := range sets {
		g.addLinked(set)
	}
	if len(sets) < 2 {
		return
	}
	slices.SortStableFunc(sets, func(a, b []*Log) int { return len(b) - len(a) })
	most, stranger := sets[0][0], sets[1][0]
	switch clusters, others := most.Survey.Self().clusters, stranger.Survey.Self().clusters; {
	case differ(clusters, others):
		g.apart("%s is from cluster %s and %s from cluster %s; %s", most.Oldest.Path, clusters[0], stranger.Oldest.Path, others[0], joinThem)
	case stranger.Survey.silent():
		g.apart("no line of %s names a server; %s", stranger.Oldest.Path, joinThem)
	default:
		g.apart("%s and the others do not name each other's servers; %s", stranger.Oldest.Path, joinThem)
	}
}

// addLinked finds the clusters among logs that name each other's servers.
func (g *grouping) addLinked(logs []*Log) {
	if len(logs) < 2 {
		return
	}
	if sets := byPrefix(logs); len(sets) > 1 {
		g.apart("the prefixes %s and %s seem to be from different clusters; %s", sets[0][0].Name, sets[1][0].Name, joinThem)
		for _, set := range sets {
			g.add(set)
		}
		return
	}
	if a, b, name := sameName(logs); a != nil && g.addApart(byOwnLinks(logs), a, b, name) {
		return
	}
	if a, b, name := sameID(logs); a != nil {
		if g.addApart(separate(logs), a, b, name) {
			return
		}
		logs = joinLives(logs)
	}
	if why := conflict(logs, false); why != "" {
		g.apart("%s", why)
		return
	}
	g.found = append(g.found, logs)
}

// addApart finds the clusters of sets that were divided because a and b share a name. It reports whether there are sets.
func (g *grouping) addApart(sets [][]*Log, a, b *Log, name string) bool {
	if sets == nil {
		return false
	}
	g.apart("%s and %s are both from a server %s, so they seem to be from different clusters; to join some of the files, name their servers with --node NAME=FILE",
		a.Oldest.Path, b.Oldest.Path, name)
	for _, set := range sets {
		g.add(set)
	}
	return true
}

// ByLog returns the cluster of each file.
func ByLog(found [][]*Log) map[*FileSurvey][]*Log {
	clusterOf := map[*FileSurvey][]*Log{}
	for _, cluster := range found {
		for _, l := range cluster {
			for _, file := range l.Files {
				clusterOf[file] = cluster
			}
		}
	}
	return clusterOf
}

// Unfit says why a log cannot be part of a cluster, or returns "".
func Unfit(l *Log) string {
	if acting := l.Survey.Acting; len(acting) > 1 {
		return fmt.Sprintf("%s holds the lines of several servers, such as %s and %s", l.Oldest.Path, acting[0], acting[1])
	}
	return ""
}

// conflict says why logs cannot be checked together, or returns "". They must share an adapter, come from different
// servers, and have matching headers.
func conflict(together []*Log, sure bool) string {
	first := together[0]
	for _, l := range together {
		switch g := l.Oldest; {
		case g.Adapter.Name != first.Oldest.Adapter.Name:
			return otherAdapter(first, l)
		case Unfit(l) != "":
			return Unfit(l)
		case g.declared != first.Oldest.declared:
			return fmt.Sprintf("the headers of %s and %s differ", first.Oldest.Path, g.Path)
		}
	}
	if why := twice(together); why != "" {
		return why
	}
	if sure {
		return ""
	}
	return samePlace(together)
}

// twice says which two logs are from one server, or returns "".
func twice(logs []*Log) string {
	a, b, name := sameID(logs)
	if a == nil || a.Server != b.Server {
		for original, copy := range copies(logs) {
			return fmt.Sprintf("%s and %s begin with the same lines, so one seems to be a copy", logs[original].Oldest.Path, logs[copy].Oldest.Path)
		}
	}
	if a == nil {
		return ""
	}
	return fmt.Sprintf("%s and %s are both from server %s", a.Oldest.Path, b.Oldest.Path, name)
}

func otherAdapter(a, b *Log) string {
	return fmt.Sprintf("%s is read by adapter %s, %s by %s", a.Oldest.Path, a.Oldest.Adapter.Name, b.Oldest.Path, b.Oldest.Adapter.Name)
}

// samePlace says which two logs have prefixes that name one host, if the lines of one do not name their server. Then both
// logs may come from the same server. It returns "" if there are none.
func samePlace(logs []*Log) string {
	from := map[string]*Log{}
	for _, l := range logs {
		part := l.Oldest.Part
		if part == nil {
			continue
		}
		if other := from[part.Name]; other != nil && (l.Server == l.Name || other.Server == other.Name) {
			return fmt.Sprintf("%s and %s are both from %s", other.Oldest.Path, l.Oldest.Path, part.Name)
		}
		from[part.Name] = l
	}
	return ""
}

func Empty(l *Log) bool { return len(l.Oldest.Head) == 0 }

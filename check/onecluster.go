package check

import (
	"cmp"
	"fmt"
	"slices"
)

// joinThem is the advice for logs that may be one cluster after all.
const joinThem = "if they belong to one cluster, name the server of each with --node NAME=FILE"

// clusters groups logs into clusters of two or more. The logs of a cluster name each other's servers. If sure is set, the
// user has named the servers, and all logs are one cluster. Empty and unreadable logs are left out. reason says why the
// others are not all in one cluster.
//
// Files of one server that follow each other may become one log: the first of them.
func clusters(logs []*serverLog, sure bool) (found [][]*serverLog, reason string) {
	logs = slices.DeleteFunc(slices.Clone(logs), func(l *serverLog) bool { return l.preview.err != nil || empty(l) })
	if len(logs) < 2 {
		return nil, ""
	}
	if sure {
		if reason = conflict(logs, sure); reason != "" {
			return nil, reason
		}
		avoidClashes(logs)
		return [][]*serverLog{logs}, ""
	}
	systems := splitBy(logs, func(i int) string { return logs[i].preview.adapter.Name })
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

// clustersOfSystem is [clusters] for logs that one adapter reads. It keeps logs apart only after it has read them to
// their ends.
func clustersOfSystem(logs []*serverLog) (found [][]*serverLog, reason string) {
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
func readAll(logs []*serverLog) (more bool) {
	for _, l := range logs {
		for _, g := range l.files {
			if !g.whole && unfit(l) == "" {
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
	found  [][]*serverLog
	reason string // the first reason to keep logs apart
}

func (g *grouping) apart(format string, args ...any) {
	if g.reason == "" {
		g.reason = fmt.Sprintf(format, args...)
	}
}

// add finds the clusters among some logs.
func (g *grouping) add(logs []*serverLog) {
	var fit []*serverLog
	for _, l := range logs {
		if why := unfit(l); why != "" {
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
	slices.SortStableFunc(sets, func(a, b []*serverLog) int { return len(b) - len(a) })
	most, stranger := sets[0][0], sets[1][0]
	switch clusters, others := most.survey.self().clusters, stranger.survey.self().clusters; {
	case differ(clusters, others):
		g.apart("%s is from cluster %s and %s from cluster %s; %s", most.preview.path, clusters[0], stranger.preview.path, others[0], joinThem)
	case stranger.survey.silent():
		g.apart("no line of %s names a server; %s", stranger.preview.path, joinThem)
	default:
		g.apart("%s and the others do not name each other's servers; %s", stranger.preview.path, joinThem)
	}
}

// addLinked finds the clusters among logs that name each other's servers.
func (g *grouping) addLinked(logs []*serverLog) {
	if len(logs) < 2 {
		return
	}
	if sets := byPrefix(logs); len(sets) > 1 {
		g.apart("the prefixes %s and %s seem to be from different clusters; %s", sets[0][0].name, sets[1][0].name, joinThem)
		for _, set := range sets {
			g.add(set)
		}
		return
	}
	if a, b, name := namesakes(logs); a != nil && g.addApart(byOwnLinks(logs), a, b, name) {
		return
	}
	if a, b, name := twins(logs); a != nil {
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
func (g *grouping) addApart(sets [][]*serverLog, a, b *serverLog, name string) bool {
	if sets == nil {
		return false
	}
	g.apart("%s and %s are both from a server %s, so they seem to be from different clusters; to join some of the files, name their servers with --node NAME=FILE",
		a.preview.path, b.preview.path, name)
	for _, set := range sets {
		g.add(set)
	}
	return true
}

// byLog returns the cluster of each file.
func byLog(found [][]*serverLog) map[*preview][]*serverLog {
	clusterOf := map[*preview][]*serverLog{}
	for _, cluster := range found {
		for _, l := range cluster {
			for _, file := range l.files {
				clusterOf[file] = cluster
			}
		}
	}
	return clusterOf
}

// unfit says why a log cannot be part of a cluster, or returns "".
func unfit(l *serverLog) string {
	if acting := l.survey.acting; len(acting) > 1 {
		return fmt.Sprintf("%s holds the lines of several servers, such as %s and %s", l.preview.path, acting[0], acting[1])
	}
	return ""
}

// conflict says why logs cannot be checked together, or returns "". They must share an adapter, come from different
// servers, and have matching headers.
func conflict(together []*serverLog, sure bool) string {
	first := together[0]
	for _, l := range together {
		switch g := l.preview; {
		case g.adapter.Name != first.preview.adapter.Name:
			return otherAdapter(first, l)
		case unfit(l) != "":
			return unfit(l)
		case g.declared != first.preview.declared:
			return fmt.Sprintf("the headers of %s and %s differ", first.preview.path, g.path)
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
func twice(logs []*serverLog) string {
	a, b, name := twins(logs)
	if a == nil || a.server != b.server {
		for original, copy := range copies(logs) {
			return fmt.Sprintf("%s and %s begin with the same lines, so one seems to be a copy", logs[original].preview.path, logs[copy].preview.path)
		}
	}
	if a == nil {
		return ""
	}
	return fmt.Sprintf("%s and %s are both from server %s", a.preview.path, b.preview.path, name)
}

func otherAdapter(a, b *serverLog) string {
	return fmt.Sprintf("%s is read by adapter %s, %s by %s", a.preview.path, a.preview.adapter.Name, b.preview.path, b.preview.adapter.Name)
}

// samePlace says which two logs have prefixes that name one host, if the lines of one do not name their server. Then both
// logs may come from the same server. It returns "" if there are none.
func samePlace(logs []*serverLog) string {
	from := map[string]*serverLog{}
	for _, l := range logs {
		part := l.preview.part
		if part == nil {
			continue
		}
		if other := from[part.Name]; other != nil && (l.server == l.name || other.server == other.name) {
			return fmt.Sprintf("%s and %s are both from %s", other.preview.path, l.preview.path, part.Name)
		}
		from[part.Name] = l
	}
	return ""
}

func empty(l *serverLog) bool { return len(l.preview.head) == 0 }

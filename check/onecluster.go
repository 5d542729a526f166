package check

import (
	"bytes"
	"fmt"
	"slices"
)

// clusters groups logs into clusters of two or more. The logs of a cluster mention each other in their first lines. If
// sure is set, the user has named the servers, and all logs are one cluster. Empty and unreadable logs are left out.
// reason says why the others are not all in one cluster.
func clusters(logs []*serverLog, sure bool) (found [][]*serverLog, reason string) {
	logs = slices.DeleteFunc(slices.Clone(logs), func(l *serverLog) bool { return l.preview.err != nil || empty(l) })
	if len(logs) < 2 {
		return nil, ""
	}
	if reason = conflict(logs, sure); reason != "" {
		return nil, reason
	}
	if sure {
		return [][]*serverLog{logs}, ""
	}
	var sets [][]*serverLog
	for slices.ContainsFunc(logs, func(l *serverLog) bool { return !silent(l) }) {
		strangers := unlinked(logs)
		sets = append(sets, slices.DeleteFunc(logs, func(l *serverLog) bool { return slices.Contains(strangers, l) }))
		logs = strangers
	}
	if len(sets) > 1 {
		slices.SortStableFunc(sets, func(a, b []*serverLog) int { return len(b) - len(a) })
		reason = fmt.Sprintf("the first lines of %s and of the others do not name each other's servers; if they belong to one cluster, name the server of each with --node NAME=FILE",
			sets[1][0].preview.path)
	}
	return slices.DeleteFunc(sets, func(set []*serverLog) bool { return len(set) < 2 }), reason
}

// clusterOf returns the cluster that has a log, or nil.
func clusterOf(l *serverLog, found [][]*serverLog) []*serverLog {
	if i := slices.IndexFunc(found, func(set []*serverLog) bool { return slices.Contains(set, l) }); i >= 0 {
		return found[i]
	}
	return nil
}

// conflict says why logs cannot be checked together, or returns "". They must share an adapter, come from different
// servers, and have matching headers.
func conflict(together []*serverLog, sure bool) string {
	first := together[0]
	owner := map[string]*serverLog{}
	for _, l := range together {
		g := l.preview
		switch other := owner[l.server]; {
		case g.adapter.Name != first.preview.adapter.Name:
			return fmt.Sprintf("%s is read by adapter %s, %s by %s", first.preview.path, first.preview.adapter.Name, g.path, g.adapter.Name)
		case len(g.acting) > 1:
			return fmt.Sprintf("%s holds the lines of several servers, such as %s and %s", g.path, g.acting[0], g.acting[1])
		case g.reversed:
			return fmt.Sprintf("%s has its newest line first, and a compressed file cannot be read backwards", g.path)
		case other != nil:
			return fmt.Sprintf("%s and %s are both from server %s", other.preview.path, g.path, l.server)
		case g.declared != first.preview.declared:
			return fmt.Sprintf("the headers of %s and %s differ", first.preview.path, g.path)
		}
		owner[l.server] = l
	}
	for _, l := range together {
		for _, other := range together {
			if other != l && copied(l.preview, other.preview) {
				return fmt.Sprintf("%s and %s begin with the same lines, so one seems to be a copy", l.preview.path, other.preview.path)
			}
			if other != l && !sure && samePlace(l, other) {
				return fmt.Sprintf("%s and %s are both from %s", l.preview.path, other.preview.path, l.preview.part.Name)
			}
		}
	}
	return ""
}

// copied reports whether a log begins with the first lines of another. Two servers never
// write the same lines at the same times.
func copied(g, of *preview) bool {
	const lines = 3 // fewer may be the same by chance
	return g.first.Time != 0 && bytes.HasPrefix(g.head, of.head) && bytes.Count(of.head, []byte("\n")) >= lines-1
}

// samePlace reports whether the prefixes of two logs name one host, and the lines of l do not name their server. Then
// both logs may come from the same server.
func samePlace(l, other *serverLog) bool {
	a, b := l.preview.part, other.preview.part
	return a != nil && b != nil && a.Name == b.Name && l.server == l.name
}

// silent reports whether a log names no server, for example because its server never joined. It is left out, and the
// others can still form a cluster.
func silent(l *serverLog) bool { return len(l.preview.acting) == 0 && len(l.preview.known) == 0 }

func empty(l *serverLog) bool { return len(l.preview.head) == 0 }

// unlinked returns the logs that have no link to the first one that names a server. Two
// logs are linked if one of them names the server of the other.
func unlinked(logs []*serverLog) (strangers []*serverLog) {
	first := max(0, slices.IndexFunc(logs, func(l *serverLog) bool { return !silent(l) }))
	linked := map[*serverLog]bool{logs[first]: true}
	for grown := true; grown; {
		grown = false
		for _, a := range logs {
			for _, b := range logs {
				if linked[a] && !linked[b] && (a.preview.names(b.server) || b.preview.names(a.server)) {
					linked[b], grown = true, true
				}
			}
		}
	}
	for _, l := range logs {
		if !linked[l] {
			strangers = append(strangers, l)
		}
	}
	return strangers
}

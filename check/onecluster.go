package check

import (
	"bytes"
	"fmt"
	"slices"
)

// oneCluster returns the logs that form one cluster, or the reason why they do not. They must share an adapter, come
// from different servers, have matching headers, and mention each other in their first lines. If sure is set, the
// user has named the servers and the last test is skipped. Empty and unreadable logs are left out.
func oneCluster(logs []*serverLog, sure bool) (together []*serverLog, reason string) {
	for _, l := range logs {
		if l.preview.err == nil && !empty(l) {
			together = append(together, l)
		}
	}
	if len(together) < 2 {
		return nil, ""
	}
	first := together[0]
	owner := map[string]*serverLog{}
	for _, l := range together {
		g := l.preview
		switch other := owner[l.server]; {
		case g.adapter.Name != first.preview.adapter.Name:
			return nil, fmt.Sprintf("%s is read by adapter %s, %s by %s", first.preview.path, first.preview.adapter.Name, g.path, g.adapter.Name)
		case len(g.acting) > 1:
			return nil, fmt.Sprintf("%s holds the lines of several servers, such as %s and %s", g.path, g.acting[0], g.acting[1])
		case g.reversed:
			return nil, fmt.Sprintf("%s has its newest line first, and a compressed file cannot be read backwards", g.path)
		case other != nil:
			return nil, fmt.Sprintf("%s and %s are both from server %s", other.preview.path, g.path, l.server)
		case g.declared != first.preview.declared:
			return nil, fmt.Sprintf("the headers of %s and %s differ", first.preview.path, g.path)
		}
		owner[l.server] = l
	}
	for _, l := range together {
		for _, other := range together {
			if other != l && copied(l.preview, other.preview) {
				return nil, fmt.Sprintf("%s and %s begin with the same lines, so one seems to be a copy", l.preview.path, other.preview.path)
			}
			if other != l && !sure && samePlace(l, other) {
				return nil, fmt.Sprintf("%s and %s are both from %s", l.preview.path, other.preview.path, l.preview.part.Name)
			}
		}
	}
	if sure {
		return together, ""
	}
	for _, l := range unlinked(together) {
		if !silent(l) {
			return nil, fmt.Sprintf("the first lines of %s and of the others do not name each other's servers; if they belong to one cluster, name the server of each with --node NAME=FILE",
				l.preview.path)
		}
		together = slices.DeleteFunc(together, func(other *serverLog) bool { return other == l })
	}
	if len(together) < 2 {
		return nil, ""
	}
	return together, ""
}

// copied reports whether a log begins with the first lines of another. Two servers never
// write the same lines at the same times.
func copied(g, of *preview) bool {
	const lines = 3 // fewer may be the same by chance
	return g.first.Time != 0 && bytes.HasPrefix(g.head, of.head) && bytes.Count(of.head, []byte("\n")) >= lines-1
}

// samePlace reports whether the prefixes of two logs name one host, and the lines of l do not name their server. Then
// both logs may be of one server.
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

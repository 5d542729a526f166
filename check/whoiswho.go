package check

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// self is what a log says about its own server.
type self struct {
	ids, names, addresses, clusters []string
}

func (s *survey) self() (own self) {
	add := func(list *[]string, text string) {
		if text != "" && !slices.Contains(*list, text) {
			*list = append(*list, text)
		}
	}
	for _, tie := range s.own() {
		add(&own.ids, tie.ID)
		add(&own.names, tie.Name)
		add(&own.addresses, tie.Address)
		add(&own.clusters, tie.Cluster)
	}
	return own
}

// all returns the names by which other servers may call it.
func (s self) all() []string { return slices.Concat(s.ids, s.names, s.addresses) }

// shares reports whether two lists have an element in common.
func shares(a, b []string) bool {
	return slices.ContainsFunc(a, func(text string) bool { return slices.Contains(b, text) })
}

// differ reports whether two lists both have elements, but none in common.
func differ(a, b []string) bool { return len(a) > 0 && len(b) > 0 && !shares(a, b) }

// sameServer reports whether the lines of two files show that one server wrote them.
func sameServer(a, b *survey) bool {
	return shares(slices.Concat(a.acting, a.successors, a.self().all()), slices.Concat(b.acting, b.successors, b.self().all()))
}

// hasOwnName reports whether a line of the log gives its server that name.
func (l *serverLog) hasOwnName(name string) bool { return slices.Contains(l.survey.self().all(), name) }

// namedByFile reports whether the server has its name only from its file, although its lines show others or none.
func (l *serverLog) namedByFile() bool {
	return l.given == "" && l.server == l.name && !l.hasOwnName(l.name)
}

// called returns the names by which other logs may call the server. The name of the file counts only if the lines give
// none but an address.
func (l *serverLog) called() []string {
	own := l.survey.self()
	names := slices.Concat(own.all(), l.survey.successors)
	if !l.namedByFile() || len(own.ids)+len(own.names) == 0 {
		names = append(names, l.server)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// identities returns the names that no other server of the same cluster can have. Addresses pass from one server to
// another, and a member that replaces another takes its name.
func (l *serverLog) identities() []string {
	own := l.survey.self()
	names := slices.Clone(own.ids)
	if len(names) == 0 {
		names = slices.Clone(own.names)
	}
	if !l.namedByFile() || len(own.all()) == 0 {
		names = append(names, l.server)
	} else if len(names) == 0 {
		names = own.addresses[:1]
	}
	return names
}

// renameNamesakes names logs by their files if their folder has given them one name: run1/n1.log and run1/n2.log, beside
// run2/n1.log and run2/n2.log.
func renameNamesakes(logs []*serverLog) {
	type place struct{ folder, name string }
	placeOf := func(l *serverLog) place { return place{filepath.Dir(l.preview.path), l.name} }
	count := map[place]int{}
	for _, l := range logs {
		count[placeOf(l)]++
	}
	for _, l := range logs {
		if l.given == "" && l.preview.part == nil && count[placeOf(l)] > 1 {
			l.name = nameOf(l.preview.path, true)
			l.sumUp()
		}
	}
}

// avoidClashes gives a server a name from its lines if the name of its file belongs to another server of the cluster.
func avoidClashes(cluster []*serverLog) {
	claims := map[string]int{}
	for _, l := range cluster {
		claims[l.server]++
		for _, name := range l.survey.self().all() {
			claims[name]++
		}
	}
	for _, l := range cluster {
		if own := l.survey.self().all(); l.namedByFile() && claims[l.server] > 1 && len(own) > 0 {
			l.server = own[0]
		}
	}
}

// tieNames makes all that the surveys have learned known to a trace before its first line. What a server says about
// itself comes first, because it counts for more than what others say.
func tieNames(groups *spec.Groups, logs []*serverLog) {
	for _, l := range logs {
		l.tieOwnNames(groups, l.survey.told && len(logs) > 1)
	}
	for _, l := range logs {
		for _, tie := range l.survey.ties {
			if tie.Log == "" {
				groups.Tie(tie)
			}
		}
	}
}

// tieOwnNames ties the names that the server gives itself. told says that its decoder will call the log l.server.
func (l *serverLog) tieOwnNames(groups *spec.Groups, told bool) {
	own := l.survey.own()
	if len(own) == 0 && cmp.Or(l.given, l.server) != l.server {
		own = []spec.Names{{Log: l.server}}
	}
	for _, tie := range own {
		if told {
			tie.Log = l.server
		}
		if tie.Log == l.server || !l.survey.told {
			tie.Given, tie.File = l.given, l.name
		}
		groups.Tie(tie)
	}
}

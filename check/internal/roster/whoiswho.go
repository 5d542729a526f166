package roster

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// self is what a log says about its own server.
type self struct {
	Ids, Names, addresses, clusters []string
}

func (s *Survey) Self() (own self) {
	add := func(list *[]string, text string) {
		if text != "" && !slices.Contains(*list, text) {
			*list = append(*list, text)
		}
	}
	for _, tie := range s.Own() {
		add(&own.Ids, tie.ID)
		add(&own.Names, tie.Name)
		add(&own.addresses, tie.Address)
		add(&own.clusters, tie.Cluster)
	}
	return own
}

// all returns the names by which other servers may call it.
func (s self) all() []string { return slices.Concat(s.Ids, s.Names, s.addresses) }

// shares reports whether two lists have an element in common.
func shares(a, b []string) bool {
	return slices.ContainsFunc(a, func(text string) bool { return slices.Contains(b, text) })
}

// differ reports whether two lists both have elements, but none in common.
func differ(a, b []string) bool { return len(a) > 0 && len(b) > 0 && !shares(a, b) }

// SameServer reports whether the lines of two files show that one server wrote them.
func SameServer(a, b *Survey) bool {
	return shares(slices.Concat(a.Acting, a.Successors, a.Self().all()), slices.Concat(b.Acting, b.Successors, b.Self().all()))
}

// HasOwnName reports whether a line of the log gives its server that name.
func (l *Log) HasOwnName(name string) bool { return slices.Contains(l.Survey.Self().all(), name) }

// NamedByFile reports whether the server has its name only from its file, although its lines show others or none.
func (l *Log) NamedByFile() bool {
	return l.Given == "" && l.Server == l.Name && !l.HasOwnName(l.Name)
}

// called returns the names by which other logs may call the server. The name of the file counts only if the lines give
// none but an address.
func (l *Log) called() []string {
	own := l.Survey.Self()
	names := slices.Concat(own.all(), l.Survey.Successors)
	if !l.NamedByFile() || len(own.Ids)+len(own.Names) == 0 {
		names = append(names, l.Server)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// identities returns the names that no other server of the same cluster can have. Addresses pass from one server to
// another, and a member that replaces another takes its name.
func (l *Log) identities() []string {
	own := l.Survey.Self()
	names := slices.Clone(own.Ids)
	if len(names) == 0 {
		names = slices.Clone(own.Names)
	}
	if !l.NamedByFile() || len(own.all()) == 0 {
		names = append(names, l.Server)
	} else if len(names) == 0 {
		names = own.addresses[:1]
	}
	return names
}

// renameNamesakes names logs by their files if their folder has given them one name: run1/n1.log and run1/n2.log, beside
// run2/n1.log and run2/n2.log.
func renameNamesakes(logs []*Log) {
	type place struct{ folder, name string }
	placeOf := func(l *Log) place { return place{filepath.Dir(l.Oldest.Path), l.Name} }
	count := map[place]int{}
	for _, l := range logs {
		count[placeOf(l)]++
	}
	for _, l := range logs {
		if l.Given == "" && l.Oldest.Part == nil && count[placeOf(l)] > 1 {
			l.Name = NameOf(l.Oldest.Path, true)
			l.sumUp()
		}
	}
}

// avoidClashes gives a server a name from its lines if the name of its file belongs to another server of the cluster.
func avoidClashes(cluster []*Log) {
	claims := map[string]int{}
	for _, l := range cluster {
		claims[l.Server]++
		for _, name := range l.Survey.Self().all() {
			claims[name]++
		}
	}
	for _, l := range cluster {
		if own := l.Survey.Self().all(); l.NamedByFile() && claims[l.Server] > 1 && len(own) > 0 {
			l.Server = own[0]
		}
	}
}

// TieNames makes all that the surveys have learned known to a trace before its first line. What a server says about
// itself comes first, because it counts for more than what others say.
func TieNames(groups *spec.Groups, logs []*Log) {
	for _, l := range logs {
		l.TieOwnNames(groups, l.Survey.Told && len(logs) > 1)
	}
	for _, l := range logs {
		for _, tie := range l.Survey.Ties {
			if tie.Log == "" {
				groups.Tie(tie)
			}
		}
	}
}

// TieOwnNames ties the names that the server gives itself. told says that its decoder will call the log l.server.
func (l *Log) TieOwnNames(groups *spec.Groups, told bool) {
	own := l.Survey.Own()
	if len(own) == 0 && cmp.Or(l.Given, l.Server) != l.Server {
		own = []spec.Names{{Log: l.Server}}
	}
	for _, tie := range own {
		if told {
			tie.Log = l.Server
		}
		if tie.Log == l.Server || !l.Survey.Told {
			tie.Given, tie.File = l.Given, l.Name
		}
		groups.Tie(tie)
	}
}

// Named returns the servers that wrote the lines, without one that only has the name that was assumed.
func (s *Survey) Named() []string {
	return slices.DeleteFunc(slices.Clone(s.Acting), func(server string) bool { return server == s.Name })
}

func (l *Log) Named() (servers []string) {
	for _, g := range l.Files {
		servers = append(servers, g.Named()...)
	}
	return slices.Compact(servers)
}

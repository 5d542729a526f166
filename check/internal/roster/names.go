package roster

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/spec"
)

// self is what a log says about its own server.
type self struct {
	ids, names, addresses, clusters []string
}

func (s *survey) self() self { return selfOf(s.ties) }

func selfOf(ties []spec.Names) (own self) {
	add := func(list *[]string, text string) {
		if text != "" && !slices.Contains(*list, text) {
			*list = append(*list, text)
		}
	}
	for _, tie := range ties {
		if tie.Log != "" {
			add(&own.ids, tie.ID)
			add(&own.names, tie.Name)
			add(&own.addresses, tie.Address)
			add(&own.clusters, tie.Cluster)
		}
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

// ownNames returns all names that the lines give to the server that wrote them.
func (s *Server) ownNames() []string {
	if s.sum.Mixed() {
		return nil
	}
	return slices.Concat(s.sum.named(), s.sum.successors, s.sum.self().all())
}

// namedByFile reports whether the server has its name only from its file, although its lines show others or none.
func (s *Server) namedByFile() bool {
	return s.given == "" && s.Name == s.Assumed && !slices.Contains(s.sum.self().all(), s.Assumed)
}

// called returns the names by which other logs may call the server. The name of the file counts only if the lines give
// none but an address.
func (s *Server) called() []string {
	own := s.sum.self()
	names := slices.Concat(own.all(), s.sum.successors)
	if !s.namedByFile() || len(own.ids)+len(own.names) == 0 {
		names = append(names, s.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// identities returns the names that no other server of the same cluster can have. Addresses pass from one server to
// another, and a member that replaces another takes its name.
func (s *Server) identities() []string {
	own := s.sum.self()
	names := slices.Clone(own.ids)
	if len(names) == 0 {
		names = slices.Clone(own.names)
	}
	if !s.namedByFile() || len(own.all()) == 0 {
		names = append(names, s.Name)
	} else if len(names) == 0 {
		names = own.addresses[:1]
	}
	return names
}

// assumeNames gives each server the name to use if its lines have none. The first that applies is taken:
//
//	the user's                              --node a=x.log
//	the words of its prefix that others use  n2 for raft-n2-1
//	its prefix
//	its file, if no other is named so       n1 for n1.log
//	the nearest folder that differs         n1 for n1/logs/raft.log
func assumeNames(servers []*Server) {
	var files []*Server
	for _, s := range servers {
		switch {
		case s.given != "":
			s.assume(s.given)
		case !s.isFile():
			s.assume(s.part().Name)
		default:
			files = append(files, s)
		}
	}
	for _, alike := range lists.GroupBy(files, func(s *Server) string { return logname.Base(s.main().Path) }) {
		nameByFolder(alike)
	}
	// The folders of run1/n1.log and run1/n2.log name a cluster, and not a server.
	type key struct{ system, folder, name string }
	for _, alike := range lists.GroupBy(files, func(s *Server) key { return key{s.system(), filepath.Dir(s.main().Path), s.Assumed} }) {
		if len(alike) > 1 {
			for _, s := range alike {
				s.assume(logname.Server(s.main().Path, true))
			}
		}
	}
	if len(servers) <= fewServers {
		for _, s := range servers {
			nameByMention(s, servers)
		}
	}
}

// nameByFolder names the servers whose files have one name.
func nameByFolder(alike []*Server) {
	var folders [][]string
	for _, s := range alike {
		s.assume(logname.Server(s.main().Path, true))
		folders = append(folders, logname.Folders(s.main().Path))
	}
	for up := 0; up < len(folders[0]); up++ {
		differs := func(other []string) bool { return up >= len(other) || other[up] != folders[0][up] }
		if !slices.ContainsFunc(folders, differs) {
			continue
		}
		for i, s := range alike {
			s.assume(logname.WithoutSuffix(folders[i][min(up, len(folders[i])-1)]))
		}
		return
	}
}

// nameByMention gives a server whose lines show neither id nor name the words of its prefix by which another log knows it.
// If the prefix has a digit, they must have one too.
func nameByMention(s *Server, servers []*Server) {
	const digits = "0123456789"
	own := s.sum.self()
	if s.isFile() || !s.namedByFile() || len(own.ids)+len(own.names) > 0 {
		return
	}
	prefix := s.Assumed
	for _, name := range logname.Phrases(prefix) {
		if strings.ContainsAny(name, digits) != strings.ContainsAny(prefix, digits) {
			continue
		}
		lacksIt := func(other *Server) bool { return !slices.Contains(logname.Phrases(other.label()), name) }
		if !slices.ContainsFunc(servers, lacksIt) { // the 1 of db-a-1 and db-b-1
			continue
		}
		inOtherPrefix := slices.ContainsFunc(servers, func(other *Server) bool { return other != s && strings.Contains(other.label(), name) })
		knows := func(other *Server) bool {
			inText := func() bool {
				return !inOtherPrefix && !plainNumber.MatchString(name) && hasWord(other.Logs[0].entire().firstLines(), name)
			}
			return other != s && other.system() == s.system() && (other.sum.known[name] || inText())
		}
		if slices.ContainsFunc(servers, knows) {
			s.assume(name)
			return
		}
	}
}

// avoidClashes gives a server a name from its lines if the name of its file belongs to another server of the cluster.
func avoidClashes(cluster []*Server) {
	claims := map[string]int{}
	for _, s := range cluster {
		claims[s.Name]++
		for _, name := range s.sum.self().all() {
			claims[name]++
		}
	}
	for _, s := range cluster {
		if own := s.sum.self().all(); s.namedByFile() && claims[s.Name] > 1 && len(own) > 0 {
			s.Name = own[0]
		}
	}
}

// TieNames makes all that the logs have shown of names known to a trace before its first line. What a server says about
// itself comes first, because it counts for more than what others say. several is whether the trace has other servers, or
// may get some; the decoders then call each log by the name of its server.
func TieNames(groups *spec.Groups, servers []*Server, several bool) {
	for _, s := range servers {
		s.tieOwnNames(groups, several)
	}
	for _, s := range servers {
		for _, tie := range s.sum.ties {
			if tie.Log == "" {
				groups.Tie(tie)
			}
		}
	}
}

func (s *Server) tieOwnNames(groups *spec.Groups, several bool) {
	own := s.sum.own()
	if len(own) == 0 && cmp.Or(s.given, s.Name) != s.Name {
		own = []spec.Names{{Log: s.Name}}
	}
	for _, tie := range own {
		if several && s.sum.isMember {
			tie.Log = s.Name
		} else if tie.Log == unnamed {
			tie.Log = s.Assumed
		}
		if tie.Log == s.Name || !s.sum.isMember {
			tie.Given, tie.File = s.given, s.Assumed
		}
		groups.Tie(tie)
	}
}

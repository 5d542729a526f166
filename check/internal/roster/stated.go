package roster

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// What the user states is never overruled. If the lines contradict it, the logs do not pass, and the report says why.

// Stated is the clusters that the user has named, by a path or by the prefix of a log in a joined file.
type Stated map[string]string

// Of returns the name of the cluster that a file belongs to, or "". Of several paths that lead to it, the longest counts.
func (s Stated) Of(path string) string { return s[s.Key(path)] }

// Key returns the path by which the user has named the cluster of a file, or "".
func (s Stated) Key(path string) (best string) {
	longest := -1
	for key := range s {
		if folder := logname.Absolute(key); isWithin(logname.Absolute(path), folder) && len(folder) > longest {
			best, longest = key, len(folder)
		}
	}
	return best
}

// KeyOfLog is [Stated.Key] for a log, which may be one of several in its file. name turns a temporary path into the user's.
func (s Stated) KeyOfLog(l *Log, name func(string) string) string {
	if !l.isFile() {
		for _, key := range []string{name(l.Label()), l.Part.Name} {
			if s[key] != "" {
				return key
			}
		}
	}
	return s.Key(name(l.Source()))
}

// isWithin reports whether a path is a file or a folder, or lies in it.
func isWithin(path, folder string) bool {
	rel, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(rel)
}

// AllOne is the name of the cluster if the user has said that all logs are one, without naming it.
const AllOne = "\x00"

// sameGivenName joins the logs that the user gives to one server. It leaves out those that two servers wrote at the same
// time, by their own lines; see [contradiction].
func sameGivenName(servers []*Server) []*Server {
	type name struct{ cluster, server string }
	named := slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return s.given == "" || s.isCopy })
	for _, logs := range lists.GroupBy(named, func(s *Server) name { return name{s.stated, s.given} }) {
		if len(logs) == 1 {
			continue
		}
		readAll(logs)
		slices.SortStableFunc(logs, olderFirst)
		for _, next := range logs[1:] {
			switch first := logs[0]; {
			case !overlap(first, next):
				first.take(next)
			case mayBeOne(first, next):
				first.takeBeside(next)
			}
		}
	}
	return remaining(servers)
}

// addStated adds the clusters that the user has stated, and returns the servers that belong to none of them.
func (g *grouping) addStated(servers []*Server) (others []*Server) {
	if !slices.ContainsFunc(servers, (*Server).isStated) {
		return servers
	}
	for _, set := range linkedToStated(servers) {
		stated := slices.DeleteFunc(slices.Clone(set), func(s *Server) bool { return !s.isStated() })
		if len(stated) < len(set) && (len(stated) == 0 || contradiction(set) != "") {
			others = append(others, slices.DeleteFunc(set, (*Server).isStated)...)
			set = stated
		}
		for _, program := range programsOf(set) {
			g.addOneStated(program)
		}
	}
	return others
}

func (s *Server) isStated() bool { return s.stated != "" }

// programsOf divides servers by their programs, if they have several. A folder may hold the logs of Consul and of Nomad.
func programsOf(servers []*Server) [][]*Server {
	if len(servers) == 0 {
		return nil
	}
	if sets, _ := byProgram(servers); sets != nil {
		return sets
	}
	return [][]*Server{servers}
}

// addOneStated adds a stated cluster. If that cannot be one, it adds what the lines allow, and notes why.
func (g *grouping) addOneStated(servers []*Server) {
	if contradiction(servers) != "" {
		readAll(servers)
		if joined := joinLives(servers, true); joined != nil {
			servers = joined
		}
	}
	why := contradiction(servers)
	if why == "" {
		g.found = append(g.found, servers)
		return
	}
	g.apart(why)
	for _, s := range servers {
		s.contradicted = why
	}
	if a, _, _ := sharing(servers, (*Server).givenName); a != nil {
		g.found = slices.AppendSeq(g.found, slices.Chunk(servers, 1))
		return
	}
	g.add(servers)
}

func (s *Server) givenName() []string {
	if s.given == "" {
		return nil
	}
	return []string{s.given}
}

// contradiction says what in the lines speaks against the statement that some servers are one cluster, or returns "".
func contradiction(servers []*Server) string {
	if a, b, name := sharing(servers, (*Server).givenName); a != nil {
		return fmt.Sprintf("%s and %s are both called %s, but their lines are from two servers that ran at the same time", a.path(), b.path(), name)
	}
	if why := conflict(servers, true); why != "" {
		return why
	}
	var first *Server // that names its cluster
	for _, s := range inOrderOfTime(servers) {
		ids := s.sum.self().clusters
		if first != nil && differ(first.sum.self().clusters, ids) && !s.beginsEmptyAfter(first) {
			return otherCluster(first, s)
		}
		if ids != nil {
			first = s
		}
	}
	return ""
}

// beginsEmptyAfter reports whether a log begins with a start without data, or with restored data, after another has ended.
func (s *Server) beginsEmptyAfter(other *Server) bool {
	other.readAll()
	return (s.sum.events.beginsEmpty || s.sum.events.afresh) && other.sum.last != 0 && other.sum.last <= s.sum.first.Time+slack
}

// refuted returns the user's statement about a cluster, if the lines contradict it.
func (c *Cluster) refuted() assume.List {
	var why string
	for _, s := range c.Servers {
		why = cmp.Or(why, s.contradicted)
	}
	if why == "" {
		return nil
	}
	logs := labels(logsOf(c.Servers))
	return assume.List{{
		Kind: assume.OneCluster, Source: assume.Contradicted, A: assume.In(logs...), B: assume.Outside(logs...),
		Text: "the logs that were stated to be one cluster are one", Unless: "these logs were stated to be one cluster, but " + why,
	}}
}

// Unreadable says why logs that the user calls one cluster cannot even be read together, or returns "".
func Unreadable(r Roster) string {
	var servers []*Server
	for _, c := range r.Clusters {
		servers = append(servers, c.Servers...)
	}
	if len(servers) == 0 {
		return ""
	}
	return conflict(servers, true)
}

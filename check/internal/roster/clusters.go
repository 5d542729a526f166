package roster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// joinThem is the advice for logs that may be one cluster after all.
const joinThem = "if they belong to one cluster, say so with --cluster NAME=PATH"

// clustersOf sorts servers into clusters. The logs of a cluster name each other's servers, or the user says that they are
// one. reason says why they are not all one; it is empty if the user has said so.
func clustersOf(servers []*Server) (clusters []Cluster, reason string) {
	systems := lists.GroupBy(servers, (*Server).system)
	for _, system := range systems {
		found, why := clustersOfSystem(system)
		clusters, reason = append(clusters, found...), cmp.Or(reason, why)
	}
	if reason == "" && len(systems) > 1 {
		reason = otherAdapter(systems[0][0], systems[1][0])
	}
	slices.SortFunc(clusters, func(a, b Cluster) int { return inPlace(a.Servers[0], b.Servers[0]) })
	return clusters, reason
}

// clustersOfSystem is [clustersOf] for logs that one adapter reads. It keeps logs apart only after it has read them to
// their ends.
func clustersOfSystem(servers []*Server) (clusters []Cluster, reason string) {
	g := newGrouping(servers)
	if len(g.found) > 1 && readAll(remaining(slices.Clone(servers))) {
		g = newGrouping(remaining(servers))
	}
	for _, set := range g.found {
		if len(set) > 1 {
			avoidClashes(set)
		}
		slices.SortFunc(set, inPlace)
		clusters = append(clusters, Cluster{Servers: set, Name: statedName(logsOf(set))})
	}
	return clusters, g.reason
}

func newGrouping(servers []*Server) *grouping {
	g := &grouping{}
	if others := g.addStated(servers); len(others) > 0 {
		if len(g.found) > 0 {
			g.apart(others[0].path() + " belongs to none of the clusters that were stated")
		}
		g.add(others)
	}
	return g
}

// readAll surveys logs to their ends, and reports whether there was more to read. A log that mixes several servers
// stays apart in any case.
func readAll(servers []*Server) (more bool) {
	for _, s := range servers {
		more = !s.sum.Mixed() && s.readAll() || more
	}
	return more
}

// grouping collects the clusters among the servers of one system.
type grouping struct {
	found  [][]*Server
	reason string // the first reason to keep logs apart
}

func (g *grouping) apart(reason string) { g.reason = cmp.Or(g.reason, reason) }

// add finds the clusters among some servers.
func (g *grouping) add(servers []*Server) {
	if len(servers) == 1 {
		g.found = append(g.found, servers)
		return
	}
	var single []*Server
	for _, s := range servers {
		if s.sum.Mixed() {
			g.apart(mixes(s))
			g.found = append(g.found, []*Server{s})
		} else {
			single = append(single, s)
		}
	}
	sets := linked(single, true)
	var unlinked string
	if len(sets) > 1 {
		unlinked = whyUnlinked(sets)
	}
	for _, set := range sets {
		g.addLinked(set)
	}
	g.apart(unlinked)
}

// whyUnlinked says what keeps the two largest sets apart.
func whyUnlinked(sets [][]*Server) string {
	sets = slices.SortedStableFunc(slices.Values(sets), func(a, b []*Server) int { return len(b) - len(a) })
	most, other := sets[0][0], sets[1][0]
	switch clusters, others := most.sum.self().clusters, other.sum.self().clusters; {
	case isOtherProgram(most, other):
		return otherProgram(most, other)
	case differ(clusters, others):
		return otherCluster(most, other)
	case other.sum.silent():
		return fmt.Sprintf("no line of %s names a server; %s", other.path(), joinThem)
	}
	return fmt.Sprintf("%s and the others do not name each other's servers; %s", other.path(), joinThem)
}

// addLinked finds the clusters among servers that name each other.
func (g *grouping) addLinked(servers []*Server) {
	if len(servers) == 1 {
		g.found = append(g.found, servers)
		return
	}
	for _, divide := range divisions {
		sets, why := divide(servers)
		if len(sets) == 1 { // it has joined some of them
			servers = sets[0]
		} else if len(sets) > 1 {
			g.apart(why)
			for _, set := range sets {
				g.add(set)
			}
			return
		}
	}
	if why := conflict(servers, false); why != "" {
		g.apart(why)
		alone, others := withoutClones(servers)
		g.found = slices.AppendSeq(g.found, slices.Chunk(alone, 1))
		if len(others) > 0 {
			g.add(others)
		}
		return
	}
	g.found = append(g.found, servers)
}

// withoutClones divides servers that cannot be one cluster. If that is only because several have one id, the others may stay together.
func withoutClones(servers []*Server) (alone, others []*Server) {
	first, _, id := sameID(servers)
	for _, s := range servers {
		if first != nil && slices.Contains(s.identities(), id) {
			alone = append(alone, s)
		} else {
			others = append(others, s)
		}
	}
	if first == nil || len(others) > 0 && conflict(others, false) != "" {
		return servers, nil
	}
	return alone, others
}

func otherCluster(a, b *Server) string {
	return fmt.Sprintf("%s is from cluster %s and %s from cluster %s", a.path(), a.sum.self().clusters[0], b.path(), b.sum.self().clusters[0])
}

func mixes(s *Server) string {
	return fmt.Sprintf("%s holds the lines of several servers, such as %s and %s", s.path(), s.sum.writers[0], s.sum.writers[1])
}

// conflict says why servers cannot be checked together, or returns "". They must share an adapter and a program, differ
// from each other, and have matching headers.
func conflict(together []*Server, sure bool) string {
	first := together[0]
	for _, s := range together {
		if why := otherFormat(first, s); why != "" {
			return why
		}
		if s.sum.Mixed() && len(together) > 1 {
			return mixes(s)
		}
	}
	if why := beginAlike(together); sure && why != "" {
		return why
	}
	if a, b, name := sameID(together); a != nil {
		why := fmt.Sprintf("%s and %s are both from server %s", a.path(), b.path(), name)
		if a.sum.steps > 0 && b.sum.steps > 0 && simultaneous(a, b) && decode.TraitsOf(a.Adapter()).Ordinary {
			why += ", and their times overlap; unless one process wrote both, two servers run under one id, as after a disk was cloned, or have swapped their disks"
		}
		return why
	}
	if sure {
		return ""
	}
	return cmp.Or(samePlace(together), splitByLevel(together))
}

// otherFormat says why the lines of two servers cannot be read as one trace, or returns "".
func otherFormat(a, b *Server) string {
	switch {
	case a.system() != b.system():
		return otherAdapter(a, b)
	case isOtherProgram(a, b):
		return otherProgram(a, b)
	case a.sum.declared != b.sum.declared:
		return fmt.Sprintf("the headers of %s and %s differ", a.path(), b.path())
	}
	return ""
}

// splitByLevel says which two logs seem to be one that was split by level, or returns "". Each would count as a server, and
// they cannot be joined, since lines of the same millisecond have lost their order.
func splitByLevel(servers []*Server) string {
	for _, alike := range lists.GroupBy(servers, func(s *Server) string { return logname.WithoutLevel(s.path()) }) {
		if len(alike) > 1 && alike[0].isFile() && alike[0].path() != alike[1].path() && decode.TraitsOf(alike[0].Adapter()).Ordinary {
			return fmt.Sprintf("%s and %s seem to be one log that was split by level; check a log that has all levels", alike[0].path(), alike[1].path())
		}
	}
	return ""
}

func otherAdapter(a, b *Server) string {
	return fmt.Sprintf("%s is read by adapter %s, %s by %s", a.path(), a.system(), b.path(), b.system())
}

func otherProgram(a, b *Server) string {
	return fmt.Sprintf("%s is a log of %s, and %s of %s", a.path(), a.sum.program, b.path(), b.sum.program)
}

// samePlace says which two logs have prefixes that name one host, if the lines of one do not name their server. Then both
// logs may come from the same server. It returns "" if there are none.
func samePlace(servers []*Server) string {
	from := map[string]*Server{}
	for _, s := range servers {
		mayBeOfLogger := s.isFile() && s.Adapter() != nil && s.Adapter().OwnLog // as in "raft:2026/01/05 …", on each line of each file
		if s.part() == nil || mayBeOfLogger {
			continue
		}
		host := s.part().Name
		if other := from[host]; other != nil && (s.Name == s.Assumed || other.Name == other.Assumed) {
			return fmt.Sprintf("%s and %s are both from %s", other.path(), s.path(), host)
		}
		from[host] = s
	}
	return ""
}

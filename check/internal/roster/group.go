package roster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// Roster is who is who in some logs. Each log is in exactly one of its three lists, except for the empty log of a member, which
// only the assumptions of its cluster name.
type Roster struct {
	Clusters []Cluster // in the order of their first logs. A server that is checked alone is a cluster of one
	Copies   []*Log    // other logs have all their lines
	Unread   []*Log    // empty, unreadable, or quiet and no piece of another log

	Apart string // why the logs are not all one cluster; empty if they are
}

// Cluster is the servers whose logs are checked together.
type Cluster struct {
	Servers []*Server
	Name    string // that the user has given to it; see [Log.Stated]

	Assumed assume.List      // about who wrote the logs, and which belong together
	Left    assume.Omissions // the logs that should be among them, and are not

	// See [Cluster.identify].
	logs         int      // the servers and the empty logs
	unidentified int      // how many of those may belong to a member that the lines call by another name
	silent       []string // the members whose logs are empty
}

// Group sorts logs into servers and clusters, and says what each cluster rests on. It may read more of a finished log than
// [Read] has.
func Group(logs []*Log) Roster {
	r := sortOut(logs)
	in, lone := newInput(r.Clusters), loneHeader(r.Clusters)
	for i := range r.Clusters {
		c := &r.Clusters[i]
		measureClocks(c.Servers)
		c.Assumed = slices.Concat(c.refuted(), in.assumeOf(c))
		for _, s := range c.Servers {
			c.Left = append(c.Left, s.omissions(logs)...)
			c.Assumed = slices.Concat(c.Assumed, s.guessOfPieces(logs), s.guessesOfPauses())
		}
		c.Left = slices.Concat(c.Left, c.blanks(r.Unread), c.unappliedHeader(lone))
		c.Assumed = append(c.Assumed, c.otherNames()...)
		c.Assumed = append(c.Assumed, c.identify(c.emptyBeside(r.Unread))...)
	}
	for _, c := range r.Clusters { // such a file is evidence about its cluster, and no trace of its own
		silent := c.emptyBeside(r.Unread)
		r.Unread = slices.DeleteFunc(r.Unread, func(l *Log) bool { return slices.Contains(silent, l) })
	}
	in.assumeApart(r.Clusters, r.Apart)
	return r
}

// sortOut is [Group] without the clocks and the assumptions.
func sortOut(logs []*Log) (r Roster) {
	place := map[*Log]int{}
	var servers []*Server
	for i, l := range logs {
		place[l], l.continues, l.joined = i, false, nil // live logs are sorted again and again
		if l.Err != nil {
			r.Unread = append(r.Unread, l)
			continue
		}
		servers = append(servers, newServer(l))
	}

	var joined []*Server
	for _, system := range lists.GroupBy(followEvents(joinPieces(joinRecordings(servers))), (*Server).system) {
		for _, join := range signs {
			system = join(system)
		}
		joined = append(joined, system...)
	}
	servers = nil
	for _, s := range joined {
		s.place = len(logs)
		for _, l := range s.Logs {
			s.place = min(s.place, place[l])
		}
		switch {
		case s.isCopy:
			r.Copies = append(r.Copies, s.Logs...)
		case s.unread() && !s.isQuietPeer(joined):
			r.Unread = append(r.Unread, s.Logs...)
		default:
			servers = append(servers, s)
		}
	}
	slices.SortFunc(servers, inPlace)

	for _, stated := range lists.GroupBy(servers, func(s *Server) string { return s.stated }) {
		assumeNames(stated)
		markVoters(stated)
	}
	r.Clusters, r.Apart = clustersOf(servers)
	return r
}

// omissions returns the logs of the server, or of its peers, that seem to be missing from all that were given.
func (s *Server) omissions(all []*Log) (left assume.Omissions) {
	if piece := s.missingPiece(all); piece != "" {
		left = append(left, MissingPiece(piece))
	}
	if s.unread() {
		left.Add(assume.Unchecked, "no line of "+s.path()+" is about Raft, or the adapter cannot read that log")
	}
	if s.misnamed != "" {
		left.Add(assume.Unchecked, fmt.Sprintf("%s is named like the log of another server, but is a copy of %s; fetch that log again, or leave the copy out", s.misnamed, s.path()))
	}
	if ids := s.sum.self().clusters; len(ids) > 1 && !s.LosesData() && !s.sum.Mixed() {
		left.Add(assume.Unchecked, fmt.Sprintf("%s begins in cluster %s and goes on in cluster %s without an empty start, so its server may have "+
			"the disk of another cluster; check the logs of both clusters", s.path(), ids[0], ids[1]))
	}
	return left
}

// MissingPiece returns the omission of a rotated piece that lies between two others.
func MissingPiece(path string) assume.Omission {
	return assume.Omission{Reason: assume.Unchecked, Text: path + " is missing between the other pieces of that log; fetch it, or leave the older ones out"}
}

// inPlace orders servers as their logs were given.
func inPlace(a, b *Server) int { return a.place - b.place }

// Title names the trace of some servers after their files, and after any further ones: "n1.log, n2.log, n3.log".
func Title(servers []*Server, more ...string) string {
	var files []string
	for _, s := range servers {
		files = append(files, s.main().Source())
	}
	files = append(slices.Compact(files), more...) // joined logs share a file name
	if n := len(files); n > 5 {
		files = append(files[:4], fmt.Sprintf("%d more", n-4))
	}
	return strings.Join(files, ", ")
}

// Files returns the files with the lines of some servers, each once.
func Files(servers []*Server) (files []ingest.File) {
	seen := map[string]bool{}
	for _, s := range servers {
		for _, l := range s.Logs {
			if !seen[l.Path] {
				files = append(files, l.file)
			}
			seen[l.Path] = true
		}
	}
	return files
}

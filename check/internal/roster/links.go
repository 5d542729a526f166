package roster

import (
	"bytes"
	"cmp"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/logname"
	"github.com/tracecheck/tracecheck/internal/lists"
)

// partition divides logs into sets, by joining two sets at a time. Each element is the index of another log of the same
// set, or its own.
type partition []int

func newPartition(servers int) partition {
	p := make(partition, servers)
	for i := range p {
		p[i] = i
	}
	return p
}

func (p partition) root(i int) int {
	for p[i] != i {
		p[i] = p[p[i]]
		i = p[i]
	}
	return i
}

func (p partition) join(i, j int) { p[p.root(i)] = p.root(j) }

// sets returns the sets in the order of their first logs.
func (p partition) sets(servers []*Server) [][]*Server {
	root := map[*Server]int{}
	for i, s := range servers {
		root[s] = p.root(i)
	}
	return lists.GroupBy(servers, func(s *Server) int { return root[s] })
}

// linked divides logs into sets in which each log names the server of another, or is named by one. A name that several
// logs have links all of them if shared is set, and otherwise none.
func linked(servers []*Server, shared bool) [][]*Server {
	p, d := newPartition(len(servers)), newDirectory(servers)
	if shared {
		for _, owners := range d.owners {
			for _, other := range owners {
				d.joinNamesakes(p, other, owners)
			}
		}
	}
	for i, s := range servers {
		for name := range d.mentions(s) {
			owners := d.owners[name]
			if len(owners) > 1 && shared {
				d.joinNamesakes(p, i, owners)
			} else if len(owners) == 1 && d.means(i, name, owners[0]) {
				p.join(i, owners[0])
			}
		}
	}
	p.joinVoters(servers)
	linkByHashes(d, p)
	linkByPeers(d, p)
	linkByGroups(servers, p)
	linkByCluster(d, p)
	linkPlainEvents(servers, p)
	linkByFileNames(d, p)
	return p.sets(servers)
}

// linkPlainEvents links the files of plain events, whose lines need not name any other server. They must lie in one folder, or each in
// the folder of its server.
func linkPlainEvents(servers []*Server, p partition) {
	last := map[string]int{}
	for i, s := range servers {
		if a := s.Adapter(); a == nil || !a.OwnLog {
			continue
		}
		folder := filepath.Dir(s.path())
		if s.isNamedLike(filepath.Base(folder)) {
			folder = filepath.Dir(folder)
		}
		if other, ok := last[folder]; ok {
			p.join(i, other)
		}
		last[folder] = i
	}
}

// isNamedLike reports whether the lines of a server give it some name, apart from dashes, underscores and letter case.
func (s *Server) isNamedLike(name string) bool {
	bare := strings.NewReplacer("-", "", "_", "").Replace
	return slices.ContainsFunc(s.sum.raftNames(), func(own string) bool { return strings.EqualFold(bare(own), bare(name)) })
}

// linkByFileNames links a log without a single step, which nothing else links, to one that is named like it and covers the same time.
// Logs that start late may hold nothing but one complaint, again and again.
func linkByFileNames(d *directory, p partition) {
	if len(d.servers) > fewServers {
		return
	}
	size := map[int]int{}
	for i := range d.servers {
		size[p.root(i)]++
	}
	for i, s := range d.servers {
		startsLate := s.sum.steps == 0 && !s.sum.starts // a server that starts and takes no step has joined no cluster
		if size[p.root(i)] > 1 || !startsLate || !decode.TraitsOf(s.Adapter()).Ordinary {
			continue
		}
		isPeer := func(other *Server) bool { return s.liesBeside(other) && s.ranAtAboutTheTimeOf(other) }
		if k := slices.IndexFunc(d.servers, isPeer); k >= 0 && d.means(i, unnamed, k) {
			joined := size[p.root(k)] + 1
			p.join(i, k)
			size[p.root(k)] = joined
		}
	}
}

// liesBeside reports whether the logs of two servers are named like n1.log and n2.log, or like n1/etcd.log and n2/etcd.log.
func (s *Server) liesBeside(other *Server) bool {
	a, b := s.path(), other.path()
	if a == b && s.part() != nil && other.part() != nil { // within one file the prefixes count, as they do on a pipe
		a, b = s.part().Name, other.part().Name
	}
	isNumbered := logname.Unnumbered(filepath.Base(a)) != filepath.Base(a)
	return logname.ArePeers(a, b) && (filepath.Dir(a) == filepath.Dir(b) || !isNumbered && filepath.Base(a) == filepath.Base(b))
}

func (s *Server) ranAtAboutTheTimeOf(other *Server) bool {
	gap := max(s.sum.first.Time, other.sum.first.Time) - min(s.sum.last, other.sum.last)
	return s.dated() && other.dated() && gap < int64(time.Minute)
}

// joinNamesakes links a log with the first few servers of one name, except those that name another cluster.
func (d *directory) joinNamesakes(p partition, log int, owners []int) {
	for _, owner := range owners[:min(len(owners), fewServers)] {
		if !differ(d.selves[log].clusters, d.selves[owner].clusters) {
			p.join(log, owner)
		}
	}
}

// joinStated joins the servers that the user has given to one cluster.
func (p partition) joinStated(servers []*Server) {
	p.joinAlike(servers, func(s *Server) string { return s.stated })
}

// joinAlike joins the servers that have the same key, unless it is empty.
func (p partition) joinAlike(servers []*Server, key func(*Server) string) {
	first := map[string]int{}
	for i, s := range servers {
		if other, ok := first[key(s)]; ok {
			p.join(i, other)
		} else if key(s) != "" {
			first[key(s)] = i
		}
	}
}

// linkedToStated divides servers into one set for each stated cluster, and one for the rest. A server whose cluster is not
// stated joins one if Raft's own evidence links it to that alone, or else if only that one names it.
func linkedToStated(servers []*Server) [][]*Server {
	cluster := map[*Server]string{}
	attach := func(sets [][]*Server) {
		for _, set := range sets {
			var names []string
			for _, s := range set {
				if name := cmp.Or(s.stated, cluster[s]); name != "" && !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
			for _, s := range set {
				if cluster[s] == "" && len(names) == 1 {
					cluster[s] = names[0]
				}
			}
		}
	}
	if slices.ContainsFunc(servers, func(s *Server) bool { return !s.isStated() }) {
		attach(linkedByRaft(servers, false).sets(servers))
		attach(linked(servers, false))
	}
	return lists.GroupBy(servers, func(s *Server) string { return cmp.Or(s.stated, cluster[s]) })
}

// directory finds the logs whose servers have a name.
type directory struct {
	servers []*Server
	selves  []self
	owners  map[string][]int    // indexes of logs
	lengths []int               // of the names that are looked for in text
	begins  [256]bool           // the first bytes of those names
	within  map[*directory]bool // caches [directory.covers]
}

// plainNumber matches the names that are too short to be looked for in text, such as "1".
var plainNumber = regexp.MustCompile(`^(.|[0-9a-f]{1,3})$`)

func newDirectory(servers []*Server) *directory {
	d := &directory{servers: servers, owners: map[string][]int{}, within: map[*directory]bool{}}
	for i, s := range servers {
		d.selves = append(d.selves, s.sum.self())
		for _, name := range s.called() {
			d.owners[name] = append(d.owners[name], i)
			if name == "" || plainNumber.MatchString(name) {
				continue
			}
			d.begins[name[0]] = true
			if !slices.Contains(d.lengths, len(name)) {
				d.lengths = append(d.lengths, len(name))
			}
		}
	}
	return d
}

// mentions returns the names in the directory that a log has: as servers, or as whole words in its first lines.
func (d *directory) mentions(s *Server) map[string]bool {
	found := map[string]bool{}
	for name := range s.sum.known {
		if d.owners[name] != nil {
			found[name] = true
		}
	}
	inText := d.namesIn(s.Logs[0].entire())
	if s.sideBySide { // Kafka's settings are in server.log
		inText = slices.Concat(inText, d.namesIn(s.main()))
	}
	for _, name := range inText {
		if d.owners[name] != nil {
			found[name] = true
		}
	}
	return found
}

// search is the names that a directory has found in the first lines of a finished log.
type search struct {
	by    *directory
	found []string
}

// covers reports whether the directory has all names of another.
func (d *directory) covers(other *directory) bool {
	is, known := other.within[d]
	if !known {
		is = true
		for name := range other.owners {
			is = is && d.owners[name] != nil
		}
		other.within[d] = is
	}
	return is
}

// namesIn returns at least those names in the directory that the first lines of a log have as whole words. The text of a
// finished log is searched once, since later directories mostly have fewer names.
func (d *directory) namesIn(l *Log) []string {
	if l.kept == nil && l.searched.by != nil && l.searched.by.covers(d) {
		return l.searched.found
	}
	text, seen := l.firstLines(), map[string]bool{}
	for at, c := range text {
		if !d.begins[c] || at > 0 && wordByte(text[at-1]) {
			continue
		}
		for _, length := range d.lengths {
			end := at + length
			endsWord := end == len(text) || end < len(text) && !wordByte(text[end])
			if endsWord && d.owners[string(text[at:end])] != nil && !seen[string(text[at:end])] && !plainNumber.Match(text[at:end]) {
				seen[string(text[at:end])] = true
			}
		}
	}
	l.searched = search{d, slices.Collect(maps.Keys(seen))}
	return l.searched.found
}

func wordByte(c byte) bool {
	return c == '_' || c == '-' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z'
}

// randomID is from which length on an id counts as drawn at random, so that no other cluster has it.
const randomID = 12

// means reports whether one log may mean the server of another by a name. It does not if they name different clusters,
// or if it knows that name at another address: every cluster may have an n1.
func (d *directory) means(log int, name string, other int) bool {
	target := d.selves[other]
	if differ(d.selves[log].clusters, target.clusters) || isOtherProgram(d.servers[log], d.servers[other]) {
		return false
	}
	var addresses []string
	for _, tie := range d.servers[log].sum.ties {
		if tie.Address != "" && (tie.Name == name || tie.ID == name) {
			addresses = append(addresses, tie.Address)
		}
	}
	return !differ(addresses, target.addresses) || len(name) >= randomID && slices.Contains(target.ids, name)
}

// hasWord reports whether a text has a name as a whole word.
func hasWord(text []byte, name string) bool {
	for from := 0; ; from++ {
		i := bytes.Index(text[from:], []byte(name))
		if i < 0 {
			return false
		}
		from += i
		end := from + len(name)
		if (from == 0 || !wordByte(text[from-1])) && (end == len(text) || !wordByte(text[end])) {
			return true
		}
	}
}

// soon is how far apart the lines of two servers may be to link them without a name.
const soon = int64(10 * time.Minute)

// linkByGroups links the nodes that hold replicas of one group at about the same time. Their steps name other replicas, and
// not the nodes of those.
func linkByGroups(servers []*Server, p partition) {
	holders := map[string]int{}
	for i, s := range servers {
		if !s.sum.hosts {
			continue
		}
		for group := range s.sum.events.first {
			other, ok := holders[group]
			if !ok {
				holders[group] = i
			} else if a, b := &s.sum, &servers[other].sum; a.first.Time < b.last+soon && b.first.Time < a.last+soon {
				p.join(i, other)
			}
		}
	}
}

// randomCluster is from which length on the id of a cluster counts as drawn at random. etcd derives its 16 digits from the
// configuration, so two clusters can share them.
const randomCluster = 32

// linkByCluster links the servers that state the same random id of their cluster. Those of RedisRaft name no other server.
func linkByCluster(d *directory, p partition) {
	first := map[string]int{}
	for i, self := range d.selves {
		for _, id := range self.clusters {
			if other, ok := first[id]; ok {
				p.join(i, other)
			} else if len(id) >= randomCluster {
				first[id] = i
			}
		}
	}
}

// distinctPeer matches the ids and addresses that two clusters hardly have at the same time.
var distinctPeer = regexp.MustCompile(`^([0-9a-f-]{13,}|[\d.]+:\d+)$`)

// linkByPeers links the servers that name one member without a log at about the same time. Logs that start late often have nothing
// else in common than the member that both miss.
func linkByPeers(d *directory, p partition) {
	first := map[string]int{}
	for i, s := range d.servers {
		for name := range s.sum.known {
			isPeer := s.sum.peers[name] || !strings.Contains(name, ":") // any other address may be that of a client
			if !isPeer || d.owners[name] != nil || !s.dated() || plainNumber.MatchString(name) {
				continue
			}
			if !distinctPeer.MatchString(name) { // it links only files that are named alike
				name += " " + logname.Unnumbered(s.path())
			}
			other, ok := first[name]
			if !ok {
				first[name] = i
			} else if s.ranAtAboutTheTimeOf(d.servers[other]) && d.means(i, unnamed, other) {
				p.join(i, other)
			}
		}
	}
}

// linkByHashes links the servers that hash the same revisions at about the same time. A quiet member of etcd logs nothing
// else, and so names nobody.
func linkByHashes(d *directory, p partition) {
	type hashed struct {
		server int
		time   int64
	}
	first := map[eventKey]hashed{}
	for i, s := range d.servers {
		for _, e := range s.sum.events.list {
			if e.what.kind != hashesData {
				continue
			}
			other, ok := first[e.what]
			if !ok {
				first[e.what] = hashed{i, e.time.Time}
				continue
			}
			nameless := !s.sum.namesItself() || !d.servers[other.server].sum.namesItself()
			if nameless && abs(e.time.Time-other.time) < soon && !differ(d.selves[i].clusters, d.selves[other.server].clusters) {
				p.join(i, other.server)
			}
		}
	}
}

package etcdserver

import (
	"bytes"
	"cmp"

	"github.com/tracecheck/tracecheck/spec"
)

// Docker's managers are members of a raft, and log its sentences with logrus:
//
//	time="2018-03-28T15:08:16Z" level=info msg="26eb09ce1c2e6f1e became leader at term 2" module=raft node.id=x7pk…
//
// One log may cover several clusters: a host leaves one swarm and begins or joins another,
// and people put the logs of several members into one file. Only etcd names its cluster, and only at a start.

// clusters assigns members to groups. A member has its own group until a line links it to another member. So members
// of different clusters are never compared.
type clusters struct {
	of    map[string]*spec.Group // where the lines of a member belong
	named map[string]*spec.Group // where a member was last named
	sure  map[string]bool        // the members that have named their cluster
	byID  byClusterID
}

// byClusterID has the group of each cluster id. The decoders of all logs of a trace share it.
type byClusterID map[string]*spec.Group

// share returns the groups of the cluster ids, and makes the maps that are still missing.
func (d *decoder) share() byClusterID {
	s := &d.clusters
	if s.of == nil {
		s.of, s.named = make(map[string]*spec.Group), make(map[string]*spec.Group)
	}
	if s.byID == nil {
		s.byID, s.sure = byClusterID{}, make(map[string]bool)
	}
	if shared, ok := d.groups.Shared.(byClusterID); ok {
		s.byID = shared
	}
	d.groups.Shared = s.byID
	return s.byID
}

// startsIn puts a member of etcd into the group of its cluster. The first cluster of a trace has the default group.
func (d *decoder) startsIn(member, cluster string) {
	if cluster == "" {
		return
	}
	s := &d.clusters
	groups := d.share()
	switch stranger := len(s.of) > 0 && s.of[member] == nil && s.named[member] == nil; {
	case groups[cluster] != nil:
	case len(groups) == 0 && stranger: // the lines before it may be of its cluster or of another
		return
	case len(groups) == 0:
		groups[cluster] = cmp.Or(s.of[member], s.named[member], d.defaultGroup())
	case s.of[member] == nil:
		groups[cluster] = d.groups.Get(member, profile, shows)
	case s.sure[member]: // an id comes from the peer URL, so a new cluster may have it again
		groups[cluster] = d.groups.Get("cluster "+cluster, profile, shows)
	default:
		groups[cluster] = s.of[member]
	}
	s.of[member], s.sure[member] = groups[cluster], true
}

// The lengths of a member's random id. Shorter ids are rare and look like terms and indexes.
const shortestID, longestID = 13, 16

// nextID finds the first word of a text that is such an id. to is 0 if there is none.
func nextID(text []byte) (from, to int) {
	hex := true
	for i := 0; i <= len(text); i++ {
		if i < len(text) && inWord(text[i]) {
			hex = hex && (text[i] <= '9' || 'a' <= text[i] && text[i] <= 'f')
			continue
		}
		if hex && shortestID <= i-from && i-from <= longestID {
			return from, i
		}
		from, hex = i+1, true
	}
	return 0, 0
}

func inWord(c byte) bool { return c-'0' <= 9 || c|0x20-'a' < 26 || c == '_' }

// memberIDs returns all such ids of a text.
func memberIDs(text []byte) (ids [][]byte) {
	for from, to := nextID(text); to > 0; from, to = nextID(text) {
		ids = append(ids, text[from:to])
		text = text[to:]
	}
	return ids
}

// cluster returns the group of a line. The first member id in the text is its writer.
func (d *decoder) cluster(text []byte) *spec.Group {
	ids := memberIDs(text)
	if len(ids) == 0 {
		return d.defaultGroup()
	}
	s, self := &d.clusters, string(ids[0])
	if len(s.of) == 0 {
		s.of, s.named = map[string]*spec.Group{self: d.defaultGroup()}, make(map[string]*spec.Group)
	}
	g := s.of[self]
	for _, id := range ids {
		tied := s.named[string(id)]
		if tied != nil && (g == nil || g.Name == self && !s.sure[self]) {
			g = tied
		}
	}
	if g == nil {
		g = d.groups.Get(self, profile, shows)
	}
	s.of[self] = g
	for _, id := range ids {
		s.named[string(id)] = g
	}
	return g
}

// defaultGroup returns the default group.
func (d *decoder) defaultGroup() *spec.Group {
	if d.first == nil {
		d.first = d.groups.Get("", profile, shows)
	}
	return d.first
}

// logrus finds the message of a line that logrus wrote as text.
func logrus(line []byte) (from, to int, found bool) {
	const begin = ` msg="`
	i := bytes.Index(line, []byte(begin))
	if i < 0 || !bytes.Contains(line[:i], []byte("level=")) {
		return 0, 0, false
	}
	i += len(begin)
	for j := i; j < len(line); j++ {
		switch line[j] {
		case '\\':
			j++
		case '"':
			return i, j, true
		}
	}
	return i, len(line), true
}

// fromRaftLibrary reports whether a message comes from the raft library rather than from swarmkit: it begins with a member id.
func fromRaftLibrary(text []byte) bool {
	text = bytes.TrimPrefix(text, []byte("raft.node: "))
	text = bytes.TrimPrefix(text, []byte("newRaft "))
	from, to := nextID(text)
	return from == 0 && to > 0
}

// moduleRaft reports whether a logrus line, in text or JSON, comes from the raft module.
func moduleRaft(line []byte) bool {
	return bytes.Contains(line, []byte("module=raft")) || bytes.Contains(line, []byte(`"module":"raft"`))
}

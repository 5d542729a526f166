package roster

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
)

// Logs are checked together on any hint, because a fault may show only in all of them. This file asks what that rests on.
// Only Raft's own evidence shows that two logs are one cluster: its id, a list of members, a vote, or replication. A name that
// merely occurs in a line is a guess. So is every id, if another cluster among the logs has the same ones.

// assumeOf returns what it rests on that the logs of a cluster are checked together.
func (in *input) assumeOf(c *Cluster) assume.List {
	list := in.guessesOf(c)
	if list != nil && readAll(c.Servers) { // the rest of the lines may settle them
		list = in.guessesOf(c)
	}
	if len(c.Servers) > 1 && list.Of(assume.OneCluster) == nil {
		known := assume.Assumption{Kind: assume.OneCluster, Source: assume.FromLines, Text: "these logs are from one cluster"}
		if !slices.ContainsFunc(c.Servers, func(s *Server) bool { return !s.isStated() && s.voterIn == "" }) {
			known.Source = assume.FromUser
		}
		list = append(list, known)
	}
	return list
}

func (in *input) guessesOf(c *Cluster) (list assume.List) {
	var stretches []*Server // each is a server as far as the lines show
	twins, peers := in.hasTwin(c), c.Servers
	if twins {
		peers = nil
	}
	for _, s := range c.Servers {
		logs := s.stretches(peers)
		if len(logs) == 1 {
			stretches = append(stretches, s)
			continue
		}
		for _, some := range logs {
			part := Recalled("", s.Assumed, some)
			part.assume(s.Assumed)
			part.isStretch = true
			stretches = append(stretches, part)
		}
		list = append(list, in.oneServer(s, logs)...)
	}
	if len(c.Servers) == 1 {
		return list
	}
	sets := linkedByRaft(stretches, twins).sets(stretches)
	slices.SortStableFunc(sets, func(a, b []*Server) int { return weight(b) - weight(a) })
	for _, set := range sets[1:min(len(sets), fewServers)] {
		list = append(list, in.oneCluster(sets[0], set, stretches))
	}
	if len(sets) > fewServers { // one guess stands for all further ones, since its text costs time
		rest := in.oneCluster(sets[0], slices.Concat(sets[fewServers:]...), stretches)
		rest.B = assume.Lines{}
		list = append(list, rest)
	}
	return list
}

// weight ranks the sets of a cluster. The others are taken to belong to the heaviest.
func weight(set []*Server) int {
	if slices.ContainsFunc(set, (*Server).isStated) {
		return 1 << 30
	}
	return len(set)
}

// oneServer returns the guesses that join the stretches of a server's logs.
func (in *input) oneServer(s *Server, stretches [][]*Log) (list assume.List) {
	all, before := labels(s.Logs), 0
	oneServer := in.sameServer(s, s.Logs)
	for i, logs := range stretches {
		if own := Recalled("", "", logs); !own.sum.namesItself() && own.given == "" && s.sum.namesItself() {
			list = append(list, assume.Assumption{Kind: assume.OwnID, A: assume.In(labels(logs)...), Text: all[before] + " is a log of " + s.Name})
		}
		if i > 0 {
			list = append(list, assume.Assumption{
				Kind: assume.OneServer, A: assume.In(all[:before]...), B: assume.In(all[before:]...),
				Text:    fmt.Sprintf("%s and %s are logs of one server", all[before-1], all[before]),
				Unless:  fmt.Sprintf("%s and %s are logs of two servers", all[before-1], all[before]),
				Sign:    whyOneServer(s.Logs[before-1], s.Logs[before]),
				Answers: slices.Concat(oneServer, in.twoClusters(stretches[i-1], logs)),
			})
		}
		before += len(logs)
	}
	return list
}

func whyOneServer(a, b *Log) string {
	for _, name := range b.raftNames() {
		if slices.Contains(a.raftNames(), name) {
			return fmt.Sprintf("both call their server %s, as two runs of one configuration would too", name)
		}
	}
	return "their names and times match, but their lines do not give the server the same id"
}

// oneCluster returns the guess that some servers belong to the cluster of the main ones.
func (in *input) oneCluster(main, set, all []*Server) assume.Assumption {
	cited := labels(logsOf(set))
	mainLogs, logs := in.byFolders(logsOf(main), logsOf(set))
	these := fmt.Sprintf("%s and %s", in.describe(mainLogs), in.describe(logs))
	return assume.Assumption{
		Kind: assume.OneCluster, A: assume.In(cited...), B: assume.Outside(cited...), PoolsEntries: haveSteps(set),
		Text: these + " are from one cluster", Unless: these + " are from two clusters",
		Sign:    in.whyLinked(set, all),
		Answers: slices.Concat(in.sameCluster(mainLogs, logs), in.twoClusters(mainLogs, logs)),
	}
}

// linkedByRaft joins the servers that the user or Raft's own evidence gives to one cluster. With twins, other logs have the
// same ids at the same time, so only those that are drawn at random count.
func linkedByRaft(servers []*Server, twins bool) partition {
	p, d := newPartition(len(servers)), newDirectory(servers)
	p.joinStated(servers)
	p.joinVoters(servers)
	owners, reused := map[string][]int{}, reusedAddresses(servers)
	for i, s := range servers {
		names := s.sum.raftNames()
		if s.given != "" {
			names = append(names, s.given)
		} else if a := s.Adapter(); len(names) == 0 && a != nil && a.OwnLog { // many programs leave it to the file to name its server
			names = s.called()
		}
		for _, name := range names {
			if !reused[name] && (!twins || isUnique(name)) {
				owners[name] = append(owners[name], i)
			}
		}
	}
	for i, s := range servers {
		for _, name := range slices.Sorted(maps.Keys(s.sum.members())) {
			for _, owner := range owners[name] {
				if ranTogether(s, servers[owner], name, servers) && d.means(i, name, owner) && d.agree(owner, i) {
					p.join(i, owner)
				}
			}
		}
	}
	linkByCluster(d, p)
	if !twins {
		linkByHashes(d, p)
		linkByGroups(servers, p)
		linkByDerivedID(d, p)
		linkByMutualNames(servers, p)
	}
	return p
}

// reusedAddresses returns those that the logs give to several ids. The address of a pod may pass to one of another cluster.
func reusedAddresses(servers []*Server) map[string]bool {
	idAt, reused := map[string]string{}, map[string]bool{}
	for _, s := range servers {
		for _, tie := range s.sum.ties {
			if tie.ID == "" || tie.Address == "" || tie.ID == tie.Address {
				continue
			}
			if id, known := idAt[tie.Address]; known && id != tie.ID {
				reused[tie.Address] = true
			}
			idAt[tie.Address] = tie.ID
		}
	}
	return reused
}

// ranTogether reports whether nothing in their times speaks against a name's meaning the same server in two logs. If it is
// one of the stretches of a server, the other may be from another run. For whole servers, the merge knows their times better,
// unless stretches bridge the time between them: it takes those for one server that runs all the while.
func ranTogether(a, b *Server, name string, all []*Server) bool {
	if isUnique(name) || !a.dated() || !b.dated() || a.sharesTime(b) {
		return true
	}
	meetsStretch := func(s *Server) bool {
		return slices.ContainsFunc(all, func(other *Server) bool { return other.isStretch && s.sharesTime(other) })
	}
	areBridged := meetsStretch(a) && meetsStretch(b)
	return !a.isStretch && !b.isStretch && !areBridged
}

func (s *Server) sharesTime(other *Server) bool {
	return s.sum.first.Time <= other.sum.last+slack && other.sum.first.Time <= s.sum.last+slack
}

// members returns the names that Raft's own lines give to the members of the writer's cluster.
func (s *survey) members() map[string]bool {
	names := maps.Clone(s.peers)
	for _, tie := range s.ties {
		byAddressAlone := tie == spec.Names{Address: tie.Address} // a protocol without ids
		if tie.Log == "" && (tie.ID != "" || byAddressAlone || names[tie.Address] || names[tie.Name]) {
			names[tie.ID], names[tie.Address] = true, true
		}
	}
	delete(names, "")
	return names
}

// agree reports whether one log does not know any name of another's server at another address.
func (d *directory) agree(log, other int) bool {
	return !slices.ContainsFunc(d.selves[other].ids, func(id string) bool { return !d.means(log, id, other) })
}

// linkByDerivedID links the servers that name the same cluster, by an id that was derived from the list of its members.
func linkByDerivedID(d *directory, p partition) {
	first := map[string]int{}
	for i, self := range d.selves {
		for _, id := range self.clusters {
			if other, ok := first[id]; ok && ranTogether(d.servers[i], d.servers[other], id, d.servers) {
				p.join(i, other)
			} else if len(id) >= randomID {
				first[id] = i
			}
		}
	}
}

// linkByMutualNames links the logs of a user's own program that name each other's servers at the same time. Such a program lists its
// members on lines that no adapter knows.
func linkByMutualNames(servers []*Server, p partition) {
	isOwn := func(s *Server) bool {
		return s.Adapter() != nil && s.Adapter().OwnLog && s.sum.namesItself() && s.dated() && !s.isStretch
	}
	names := func(s, other *Server) bool {
		mentioned := newDirectory([]*Server{other}).mentions(s)
		return slices.ContainsFunc(other.sum.raftNames(), func(name string) bool {
			_, isMentioned := mentioned[name]
			return isMentioned && !plainNumber.MatchString(name) && !slices.Contains(s.called(), name)
		})
	}
	for i, a := range servers[:min(len(servers), fewServers)] {
		for j, b := range servers[:i] {
			if isOwn(a) && isOwn(b) && a.sharesTime(b) && names(a, b) && names(b, a) {
				p.join(i, j)
			}
		}
	}
}

// hasTwin reports whether a member of a cluster has the id of another server, at the same time, and neither an address nor the
// id of their clusters tells them apart. Which logs belong to which cluster is then a guess.
func (in *input) hasTwin(c *Cluster) bool {
	if in.twins == nil {
		in.twins = map[string][]*Server{}
		for id, servers := range in.byID {
			if len(servers) > 1 {
				in.twins[id] = slices.DeleteFunc(slices.Clone(servers), func(s *Server) bool { return in.twinOf(s) == nil })
			}
		}
	}
	for _, s := range c.Servers {
		for id := range s.sum.known {
			if slices.ContainsFunc(in.twins[id], func(twin *Server) bool { return twin == s || mayMean(s, id, twin) }) {
				return true
			}
		}
	}
	return false
}

// mayMean reports whether the log of one server may mean another by a name.
func mayMean(s *Server, name string, other *Server) bool {
	return s.system() == other.system() && !statedApart(s, other) && newDirectory([]*Server{s, other}).means(0, name, 1)
}

// twinOf returns another server that runs under the id of s at the same time, or nil. Each test may have the same ids, and
// writes its traces by itself.
func (in *input) twinOf(s *Server) *Server {
	if !decode.TraitsOf(s.Adapter()).Ordinary {
		return nil
	}
	own := s.sum.self()
	for _, id := range s.sum.raftNames() {
		for _, other := range in.byID[id][:min(len(in.byID[id]), fewServers)] {
			theirs := other.sum.self()
			if slices.Contains(other.Logs, s.Logs[0]) {
				continue
			}
			distinct := differ(own.ids, theirs.ids) || differ(own.addresses, theirs.addresses) || differ(own.clusters, theirs.clusters)
			if other.system() == s.system() && !distinct && !statedApart(s, other) && simultaneous(s, other) {
				return other
			}
		}
	}
	return nil
}

func statedApart(a, b *Server) bool { return a.isStated() && b.isStated() && a.stated != b.stated }

// whyLinked returns the first line in which one of some servers names another of all, or is named by one.
func (in *input) whyLinked(set, all []*Server) string {
	others := slices.DeleteFunc(slices.Clone(all), func(s *Server) bool { return slices.Contains(set, s) })
	for _, s := range slices.Concat(set, others)[:min(len(all), fewServers)] {
		if twin := in.twinOf(s); twin != nil {
			return fmt.Sprintf("%s has the same id as %s, at the same time, so the ids do not tell the clusters apart", twin.label(), s.label())
		}
	}
	for _, pair := range [][2][]*Server{{set, others}, {others, set}} {
		d := newDirectory(pair[1])
		for _, s := range pair[0][:min(len(pair[0]), fewServers)] {
			names := slices.DeleteFunc(slices.Sorted(maps.Keys(d.mentions(s))), func(name string) bool { return slices.Contains(s.called(), name) })
			if len(names) > 0 {
				return s.Logs[0].firstMention(names)
			}
		}
	}
	return "only the names of their servers or files are alike"
}

// firstMention says which of the first lines of a log has one of some names: "scratch.log:88 names consul-1".
func (l *Log) firstMention(names []string) string {
	count := uint64(0)
	for rec := range l.records {
		if count++; count > HeadLines {
			break
		}
		_, line := ingest.SplitRef(rec.Ref)
		for _, name := range names {
			if !plainNumber.MatchString(name) && hasWord(rec.Data, name) {
				return fmt.Sprintf("%s:%d names %s", l.Source(), max(line, count), name)
			}
		}
	}
	return l.Label() + " names " + names[0]
}

// OneRun returns the guesses that some servers, whose logs have no time in common, are from one run of their cluster.
func OneRun(runs [][]*Server) (list assume.List) {
	for _, run := range runs[min(1, len(runs)):] {
		if isOneRun(runs[0], run) {
			continue
		}
		in, first, logs := run[0].input.orOnly(runs), logsOf(runs[0]), logsOf(run)
		list = append(list, assume.Assumption{
			Kind: assume.OneCluster, A: assume.In(labels(logs)...), B: assume.Outside(labels(logs)...), PoolsEntries: haveSteps(run),
			Text:    fmt.Sprintf("%s and %s are from one run of the cluster", in.describe(first), in.describe(logs)),
			Unless:  "these logs are from two runs with the same ids: they have no time in common, and nothing proves that a clock is off",
			Sign:    "they name each other's servers, but have no time in common",
			Answers: slices.Concat(in.sameCluster(first, logs), in.twoClusters(first, logs)),
		})
	}
	return list
}

// isOneRun reports whether the user, or an id that was drawn at random, shows some servers to be of the same run as others.
func isOneRun(a, b []*Server) bool {
	if slices.ContainsFunc(a, (*Server).isStated) && slices.ContainsFunc(b, (*Server).isStated) {
		return true
	}
	for _, s := range a {
		for name := range s.sum.known {
			if isUnique(name) && slices.ContainsFunc(b, func(other *Server) bool { return other.sum.known[name] }) {
				return true
			}
		}
	}
	return false
}

func haveSteps(servers []*Server) bool {
	return slices.ContainsFunc(servers, func(s *Server) bool { return s.sum.steps > 0 })
}

func logsOf(servers []*Server) (logs []*Log) {
	for _, s := range servers {
		logs = append(logs, s.Logs...)
	}
	return logs
}

func labels(logs []*Log) (all []string) {
	for _, l := range logs {
		all = append(all, l.Label())
	}
	return all
}

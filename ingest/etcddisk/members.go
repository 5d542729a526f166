package etcddisk

import (
	"slices"

	"github.com/tracecheck/tracecheck/survivors"
)

// configs replays the changes in the log on top of the newest snapshot that lists the voters. It returns nil if neither
// a snapshot nor the first entries do.
func (r *reader) configs() (all []survivors.Config) {
	var now survivors.Config
	for _, p := range slices.Concat(r.files, r.logged) {
		if p.voters != nil && p.Index >= now.Index && p.Index <= r.disk.Snapshot.Index {
			now = *p.voters
		}
	}
	if now.Index > 0 {
		all = append(all, now)
	} else if r.disk.First() != 1 {
		return nil
	}
	from := now.Index
	roster := r.roster()
	for _, c := range r.changes {
		if c.index > from && roster.accepts(c, now) {
			now = c.apply(now)
			all = append(all, now)
		}
	}
	return all
}

// A roster decides which changes etcd accepts. etcd commits a change first and validates it afterwards, so the log also
// has those that it refused, such as a member with the peer URL of another.
type roster struct {
	db      *database
	applied uint64              // the database shows the outcome of the changes up to here, and perhaps of later ones
	urls    map[string][]string // the peer URLs of each member
	removed map[string]bool
}

func (r *reader) roster() *roster {
	s := &roster{db: &r.db, urls: map[string][]string{}, removed: map[string]bool{}}
	for id, m := range r.db.members {
		s.urls[id] = m.PeerURLs
	}
	if len(r.db.members) > 0 {
		s.applied = r.db.applied
	}
	return s
}

// accepts reports whether a change takes effect, and takes note of it if so.
func (s *roster) accepts(c change, now survivors.Config) bool {
	if len(c.steps) != 1 {
		return true // etcd itself never proposes such changes
	}
	id := c.steps[0].id
	members := slices.Concat(now.Voters, now.Learners)
	isMember := slices.Contains(members, id)
	switch kind := c.steps[0].kind; {
	case s.removed[id]:
		return false
	case kind == removeMember:
		s.removed[id] = isMember
		return isMember
	case kind == updateMember:
		if isMember && !s.taken(c.member.PeerURLs, members) {
			s.urls[id] = c.member.PeerURLs
		}
		return false // the voters stay as they are
	case c.member.IsPromote:
		return slices.Contains(now.Learners, id)
	case isMember:
		return false
	case s.db.knows(id):
	case c.index <= s.applied, s.taken(c.member.PeerURLs, members):
		return false
	}
	s.urls[id] = c.member.PeerURLs
	return true
}

// taken reports whether one of some members has one of some URLs.
func (s *roster) taken(urls, members []string) bool {
	return slices.ContainsFunc(members, func(id string) bool {
		return slices.ContainsFunc(s.urls[id], func(url string) bool { return slices.Contains(urls, url) })
	})
}

// apply makes the next configuration.
func (c change) apply(before survivors.Config) survivors.Config {
	next := survivors.Config{Index: c.index, Voters: slices.Clone(before.Voters), Learners: slices.Clone(before.Learners), Outgoing: before.Outgoing}
	if c.leave {
		next.Outgoing = nil
	}
	if c.joint {
		next.Outgoing = before.Voters
	}
	for _, s := range c.steps {
		if s.kind == updateMember {
			continue
		}
		same := func(id string) bool { return id == s.id }
		next.Voters = slices.DeleteFunc(next.Voters, same)
		next.Learners = slices.DeleteFunc(next.Learners, same)
		switch s.kind {
		case addVoter:
			next.Voters = append(next.Voters, s.id)
		case addLearner:
			next.Learners = append(next.Learners, s.id)
		}
	}
	return next
}

// forced returns the first of the entries that --force-new-cluster wrote last, or 0. It removes the other members without
// a request.
func (r *reader) forced() (first uint64) {
	var before uint64
	for _, c := range r.changes {
		if c.request != 0 || len(c.steps) != 1 || c.steps[0].kind != removeMember {
			continue
		}
		if c.index != before+1 {
			first = c.index
		}
		before = c.index
	}
	return first
}

// blank reports whether the log has only the entries with which a member sets up a new cluster.
func (r *reader) blank() bool {
	d := r.disk
	return d.First() == 1 && d.Last().Term == 1 && len(r.changes) == len(d.Log) && r.db.lastChange == 0
}

// restored reports whether the log shows that its cluster was made from a backup. Only a restore takes a snapshot in term
// 1, which has no leader.
func (r *reader) restored() bool {
	return slices.ContainsFunc(slices.Concat(r.files, r.logged), func(p point) bool { return p.Index > 0 && p.Term == 1 })
}

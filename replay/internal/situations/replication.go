package situations

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec"
)

// reign returns the reign of a term, or nil.
func (c *Counter) reign(term uint64) *reign {
	for _, r := range slices.Backward(c.reigns) {
		if r.term == term {
			return r
		}
	}
	return nil
}

// leads returns the reign of a server that acts as leader; nil if another one leads that term, or it is long over.
func (c *Counter) leads(id spec.ID, term uint64) *reign {
	if r := c.reign(term); r != nil {
		if r.leader != id {
			return nil
		}
		return r
	}
	s := c.server(id)
	if term < s.term || term == 0 {
		return nil
	}
	c.enters(s, term)
	s.campaigns, s.knowsLeader, s.leads, s.vote = false, true, true, id
	last := s.log.last()
	r := &reign{term: term, leader: id, log: slices.Clone(s.log), inherited: last.index, uncertain: c.committed + 1}
	if n := len(c.reigns); n > 0 {
		before := c.reigns[n-1].log.last()
		c.count(InheritsUncommitted, last.index > c.committed)
		c.count(DeposedWithUncommitted, before.term < term && r.log.termAt(before.index) != before.term)
	}
	if len(c.reigns) == maxReigns {
		c.reigns = slices.Delete(c.reigns, 0, 1)
	}
	c.reigns = append(c.reigns, r)
	return r
}

// has notes an entry of a leader.
func (c *Counter) has(r *reign, p point) {
	if r.answered && p.index > r.log.last().index {
		c.count(LateAcknowledgement, c.seemsHeld(r))
		r.answered = false
	}
	r.log.add(p)
	if s := c.server(r.leader); s.term == r.term {
		s.log.add(p)
	}
}

// appends takes a line in which a leader appends to its log.
func (c *Counter) appends(a *spec.Action) {
	s := c.server(a.Server)
	if a.Kind == spec.ChangeConfiguration && len(a.Entries) == 0 {
		c.Counts[MembersChange]++
	}
	if r := c.leads(a.Server, max(s.term, a.After.CurrentTerm)); r != nil && len(a.Entries) > 0 {
		c.showsEntries(r, int64(a.Entries[0].Index)-1, a.Entries)
	}
}

// replicates takes a leader's request that is sent.
func (c *Counter) replicates(m *spec.Message, entries []spec.Entry) {
	r := c.reign(m.Term)
	if m.Type != spec.InstallSnapshotRequest { // a follower may send one, too
		r = c.leads(m.From, m.Term)
	}
	if r == nil || r.leader != m.From {
		return
	}
	c.count(AcknowledgementsOutOfOrder, r.reordered.Has(m.To))
	r.reordered.Remove(m.To)
	if m.Has&spec.MsgCommit != 0 {
		c.committed = max(c.committed, int64(m.Commit))
	}
	if m.Has&spec.MsgLogIndex == 0 {
		return
	}
	prev := max(int64(m.LogIndex), -1)
	c.has(r, point{prev, m.LogTerm})
	c.showsEntries(r, prev, entries)
	if last := end(m); last > r.log.last().index && m.Entries > 0 {
		c.has(r, point{last, r.term})
	}
}

func (c *Counter) showsEntries(r *reign, prev int64, entries []spec.Entry) {
	for i := range entries {
		e, index := &entries[i], prev+1+int64(i)
		if i == len(entries)-1 || entries[i+1].Term != e.Term {
			c.has(r, point{index, e.Term})
		}
		inherited := index <= r.inherited || index <= 1 // the first entry may name the first voters
		if e.Kind == spec.Configuration && !inherited && index > c.changedAt && (e.Config == 0 || e.Config != c.first) {
			c.changedAt = index
			c.Counts[MembersChange]++
		}
	}
}

// follows takes a follower's reply to a request of its term's leader.
func (c *Counter) follows(s *server, request, reply *spec.Message, everyReply bool) {
	r := c.reign(request.Term)
	if r == nil || request.Has&spec.MsgLogIndex == 0 || s.term != request.Term {
		return
	}
	prev, last := int64(request.LogIndex), end(request)
	isSnapshot := request.Type == spec.InstallSnapshotRequest
	if !isSnapshot && prev > s.acknowledged {
		// A follower that accepts may have got the entries in a call whose reply was lost.
		own, refuses := s.log.termAt(prev), !reply.Success
		c.count(LogGap, own == 0 && refuses && request.Entries > 0)
		c.count(PrevConflict, own != 0 && request.LogTerm != 0 && own != request.LogTerm && (refuses || everyReply))
	}
	if !reply.Success && (reply.Has&spec.MsgSuccess != 0 || !isSnapshot) {
		return
	}
	if isSnapshot {
		if last > s.log.last().index {
			s.snapshot = last
		}
		s.log.follow(r.log, last)
		return
	}
	s.overtaken, s.unfilled = last < min(s.acknowledged, c.committed), false
	c.count(LateRequest, last < s.acknowledged)
	c.count(OlderCommit, request.Has&spec.MsgCommit != 0 && min(int64(request.Commit), last) < s.commit)
	if request.Entries > 0 || last > s.log.last().index {
		c.stores(s, r, request)
	}
	c.count(CommitBeyondLog, int64(request.Commit) > s.log.last().index)
	s.commit = max(s.commit, min(int64(request.Commit), last))
	if upTo := min(int64(request.Commit), s.log.last().index); upTo > last {
		c.count(CommitOverStaleEntries, s.log.termAt(upTo) != r.log.termAt(upTo))
	}
	s.acknowledged = max(s.acknowledged, last)
	if request.Entries > 0 {
		s.stored = s.acknowledged
	}
	s.hasAcknowledged = s.hasAcknowledged || request.Entries > 0
}

// stores lets a follower take the log of its leader up to the end of a request.
func (c *Counter) stores(s *server, r *reign, request *spec.Message) {
	last := end(request)
	differs := func(index int64) bool { return s.log.termAt(index) != r.log.termAt(index) }
	isNew := request.Entries > 0 && differs(last)
	severalNew := request.Entries > 1 && differs(last-1)
	replaces := s.log.follow(r.log, last) && request.Entries > 0
	c.count(ConflictOverwritten, replaces)
	c.count(OverwrittenByBatch, replaces && severalNew)
	if isNew {
		s.fresh, s.overwritten = true, replaces
	}
}

// isAcknowledged takes a reply to entries that reaches a leader. The request may be nil.
func (c *Counter) isAcknowledged(request, reply *spec.Message) {
	r := c.reign(reply.Term)
	if r == nil || r.leader != reply.To || !reply.Success || c.server(r.leader).term != r.term {
		return
	}
	match := c.server(reply.From).acknowledged
	if reply.Has&spec.MsgMatch != 0 {
		match = int64(reply.Match)
	} else if request != nil {
		match = end(request)
	}
	raise(&r.matches, reply.From, match)
	r.reordered.Remove(reply.From)
	if match < r.matches[reply.From] {
		r.reordered.Add(reply.From)
	}
	raise(&r.ends, reply.From, r.log.last().index)
	r.answered = true
	c.count(LearnerAcknowledgement, match > max(r.inherited, c.committed) && c.learnersTip(r.holders(r.matches, match)))
	c.weighsMajorities(r, match)
	if !r.figure8 && r.uncertain <= r.inherited && c.majorityHas(r, r.uncertain) && !c.majorityHas(r, r.inherited+1) {
		c.Counts[Figure8]++
	}
	r.figure8 = r.figure8 || r.uncertain > r.inherited || c.majorityHas(r, r.uncertain)
}

// seemsHeld reports whether a majority would have an entry that it lacks, if each acknowledgement stood for the whole log
// that the leader had when it arrived.
func (c *Counter) seemsHeld(r *reign) bool {
	return slices.ContainsFunc(r.ends, func(end int64) bool {
		return end > r.inherited && !c.majorityHas(r, end) && c.isMajority(r.holders(r.ends, end))
	})
}

// raise raises the index of a server in a list by ID.
func raise(indexes *[]int64, id spec.ID, index int64) {
	for int(id) >= len(*indexes) {
		*indexes = append(*indexes, 0)
	}
	(*indexes)[id] = max((*indexes)[id], index)
}

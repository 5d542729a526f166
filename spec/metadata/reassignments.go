package metadata

import "slices"

// This file checks the records that move a partition to other brokers. A reassignment first adds the new replicas, then waits until
// they are in the ISR, and only then drops the old ones. s.was and s.now are the partition before and after the record s.r. Each check
// returns nil or an [objection]. Its "guard" is the same check in the class of Kafka's controller that it names.

// reassignsInOrder is the guard of PartitionReassignmentReplicas. A request may replace a reassignment that is under way, and one
// that only removes replicas may end in the record that begins it.
func (s *transition) reassignsInOrder() *objection {
	r, was, now := s.r, s.was, s.now
	if !r.Replicas.Known && !r.Adding.Known && !r.Removing.Known {
		return nil
	}
	if id, found := outside(now.replicas.List, was.replicas.List, now.adding.List); found {
		return s.object("a new replica that is listed as being added", "gets replica %d without a reassignment that adds it", id)
	}
	if id, found := outside(now.removing.List, now.replicas.List); found {
		return s.object("only replicas among those being removed", "is to lose broker %d, which is no replica", id)
	}
	if id, found := outside(r.Removing.List, was.replicas.List); found {
		return s.object("replicas that are either added or removed", "is to gain and to lose broker %d", id)
	}
	if len(now.adding.List)+len(now.removing.List) == 0 {
		return s.endsInSync()
	}
	if id, found := outside(was.replicas.List, now.replicas.List); found {
		return s.object("a replica that stays until the reassignment ends", "loses replica %d in the middle of a reassignment", id)
	}
	return s.addsOnlyRegistered()
}

// endsInSync checks the record that completes or cancels a reassignment. A cancellation removes the new replicas, and leaves the
// others as they are.
func (s *transition) endsInSync() *objection {
	was, now := s.was, s.now
	if now.recovering && s.elects() { // that has replaced the ISR
		return nil
	}
	for _, id := range was.adding.List {
		if slices.Contains(now.replicas.List, id) && !slices.Contains(now.isr.List, id) {
			return s.object("a reassignment that waits for its new replicas", "ends its reassignment, although the new replica %d is not in the ISR %v", id, now.isr.List)
		}
	}
	_, admits := outside(now.isr.List, was.isr.List)
	hasFewerReplicas := len(now.replicas.List) < s.countOld(was.replicas.List)
	weakensIsr := len(now.isr.List) < min(s.countOld(was.isr.List), len(now.replicas.List))
	// With as many replicas as before, the ISR may also shrink because this record is about a failed broker.
	if weakensIsr && (hasFewerReplicas || admits) {
		return s.object("a reassignment that waits until the remaining replicas are in sync",
			"ends a reassignment to %v, and its ISR shrinks from %v to %v", now.replicas.List, was.isr.List, now.isr.List).as(earlyReassignment)
	}
	return nil
}

// countOld counts the brokers in a list that the reassignment has not added.
func (s *transition) countOld(list []int32) int {
	return len(slices.DeleteFunc(slices.Clone(list), func(id int32) bool { return slices.Contains(s.was.adding.List, id) }))
}

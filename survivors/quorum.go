package survivors

import (
	"slices"
)

// quorum decides which members are needed. During a membership change, the disks do not show which list of
// voters was in force. So every answer must hold for each possible list.
type quorum struct {
	configs []Config
	sound   map[string]bool // the voters whose disks can be read to their end
	strange int             // undamaged disks without a member id
}

// quorum finds the voters, and whether the disks of a majority of them are here.
func (r *Result) quorum() quorum {
	q := quorum{configs: inForce(r.Disks, r.Committed), sound: map[string]bool{}}
	for _, d := range r.Disks {
		switch {
		case d.lost() != "": // it may have lost what it acknowledged, so it does not count
		case d.Member == "":
			q.strange++
		default:
			q.sound[d.Member] = true
		}
	}
	if len(q.configs) == 0 {
		return q
	}
	r.Voters = q.configs[len(q.configs)-1].Voters
	r.Assumed = q.strange > 0
	r.Majority = true
	for _, c := range q.configs {
		r.Majority = r.Majority && q.majority(c.Voters) && (len(c.Outgoing) == 0 || q.majority(c.Outgoing))
	}
	for _, v := range r.Voters {
		if !q.sound[v] && q.strange == 0 {
			r.Missing = append(r.Missing, v)
		}
	}
	return q
}

// inForce lists the configurations that may have been in force at the end: the last committed one, and all later ones.
func inForce(disks []*Disk, committed uint64) (list []Config) {
	var settled uint64
	for _, d := range disks {
		for _, c := range d.Configs {
			if c.Index <= committed {
				settled = max(settled, c.Index)
			}
		}
	}
	for _, d := range disks {
		for _, c := range d.Configs {
			same := func(o Config) bool {
				return o.Index == c.Index && slices.Equal(o.Voters, c.Voters) && slices.Equal(o.Outgoing, c.Outgoing)
			}
			if c.Index >= settled && len(c.Voters) > 0 && !slices.ContainsFunc(list, same) {
				list = append(list, c)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Config) int { return int(a.Index) - int(b.Index) })
	return list
}

// here counts the voters whose disks are here.
func (q quorum) here(voters []string) int {
	n := q.strange
	for _, v := range voters {
		if q.sound[v] {
			n++
		}
	}
	return min(n, len(voters))
}

func (q quorum) majority(voters []string) bool { return 2*q.here(voters) > len(voters) }

// possible reports whether d and the voters whose disks are not here could be a majority, so that an entry which only d
// holds here may have been committed.
func (q quorum) possible(d *Disk) bool {
	if len(q.configs) == 0 || q.strange > 0 {
		return true
	}
	for _, c := range q.configs {
		holders := len(c.Voters) - q.here(c.Voters)
		if d.lost() == "" && (d.Member == "" || slices.Contains(c.Voters, d.Member)) {
			holders++
		}
		if 2*holders > len(c.Voters) {
			return true
		}
	}
	return false
}

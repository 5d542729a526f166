package survivors

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/states"
)

// Raft's argument holds within one history. A cluster that was restored from a backup is another one, although it may
// have the ids and even the first entries of the cluster before it. The functions here tell histories apart.

// An Outsider is a disk of another history than the one that the advice is about.
type Outsider struct {
	Disk *Disk
	Why  string // "n1 was restored from a backup, and n3 is not of that cluster"

	contained bool // the history that goes on has all that this disk has committed
}

// shareEntry reports whether two logs have the same command at the last place where both have one of the same term.
// Other entries prove nothing: every cluster begins with the same ones.
func shareEntry(a, b *Disk) bool {
	for index := common(a, b); index > 0; index-- {
		x, inA := a.entry(index)
		y, inB := b.entry(index)
		if !inA || !inB {
			return false
		}
		if x.Kind == Command || x.Kind == 0 {
			return x == y
		}
	}
	return false
}

// shareNoCommand reports whether two logs are there from their first entry on, and have no command in common.
func shareNoCommand(a, b *Disk) bool {
	return a.First() == 1 && b.First() == 1 && !slices.ContainsFunc(a.Log, func(e Entry) bool {
		other, _ := b.entry(e.Index)
		return other == e && (e.Kind == Command || e.Kind == 0)
	})
}

// members lists everybody whom a disk knows as a member, now or earlier.
func (d *Disk) members() (all []string) {
	for _, c := range d.Configs {
		all = slices.Concat(all, c.Voters, c.Outgoing, c.Learners)
	}
	if d.Listed != nil {
		all = slices.Concat(all, d.Listed.Voters, d.Listed.Learners)
	}
	return all
}

// foreign says what shows that two disks are of unrelated clusters; it is empty if nothing does.
func foreign(a, b *Disk) string {
	ours, theirs := a.members(), b.members()
	switch {
	case a.Cluster != "" && b.Cluster != "" && a.Cluster != b.Cluster:
		return fmt.Sprintf("%s belongs to cluster %s, but %s to cluster %s", a.Name, a.Cluster, b.Name, b.Cluster)
	case a.Cluster != "" && a.Cluster == b.Cluster, shareEntry(a, b):
		return ""
	case a.Origin != 0 && b.Origin != 0 && a.Origin != b.Origin:
		return fmt.Sprintf("%s and %s are of two clusters that were set up separately", a.Name, b.Name)
	case len(ours) > 0 && len(theirs) > 0 && !slices.ContainsFunc(ours, func(id string) bool { return slices.Contains(theirs, id) }):
		return fmt.Sprintf("%s and %s have no member in common, so they seem to be of two clusters", a.Name, b.Name)
	}
	return ""
}

// restoredWithout reports whether d is of a cluster that was restored from a backup, and old is not of that cluster.
func (r *Result) restoredWithout(d, old *Disk) bool {
	if !d.Restored || shareEntry(d, old) {
		return false
	}
	fromTheStart := !old.Restored && !old.Blank && old.First() == 1
	logsContradict := !d.Backup && !old.Backup && contradiction(d, old) != nil
	// Backups of one restored cluster may differ too, and that is a finding.
	dataDiffer := r.Data.Differ(d.Data, old.Data) && !(old.Restored && d.Backup && old.Backup)
	return fromTheStart || logsContradict || dataDiffer
}

// apart says why two disks are not of one history; it is empty if nothing shows that.
func (r *Result) apart(a, b *Disk) string {
	if why := foreign(a, b); why != "" {
		return why
	}
	if !a.Restored {
		a, b = b, a
	}
	if r.restoredWithout(a, b) {
		return fmt.Sprintf("%s is of a cluster that was restored from a backup, and %s is not of that cluster", a.Name, b.Name)
	}
	return ""
}

// histories groups disks so that none is apart from another of its group. One that holds nothing is in a group only if
// that alone knows its member.
func (r *Result) histories(disks []*Disk) (groups [][]*Disk) {
	empty := filter(disks, func(d *Disk) bool { return !d.holdsAnything() })
	disks = without(disks, empty...)
	// Sound members show most, so they found the groups.
	sound := filter(disks, func(d *Disk) bool { return !d.Backup && d.unfit() == "" })
	for _, d := range slices.Concat(sound, without(disks, sound...)) {
		fits := func(group []*Disk) bool { return r.apartFrom(d, group) == "" }
		at := slices.IndexFunc(groups, func(group []*Disk) bool {
			return fits(group) && slices.ContainsFunc(group, func(other *Disk) bool { return shareEntry(d, other) })
		})
		if at < 0 {
			at = slices.IndexFunc(groups, fits)
		}
		if at < 0 {
			at, groups = len(groups), append(groups, nil)
		}
		groups[at] = append(groups[at], d)
	}
	for _, d := range empty {
		var knowing []int
		for i, group := range groups {
			if slices.ContainsFunc(group, func(other *Disk) bool { return slices.Contains(other.members(), d.Member) }) {
				knowing = append(knowing, i)
			}
		}
		if len(knowing) == 1 && len(d.Member) >= generatedID { // any cluster may have an n1
			groups[knowing[0]] = append(groups[knowing[0]], d)
		}
	}
	return groups
}

func (d *Disk) holdsAnything() bool { return !d.Blank && (d.Last().Index > 0 || d.Applied > 0) }

func (r *Result) apartFrom(d *Disk, group []*Disk) (why string) {
	for _, other := range group {
		why = cmp.Or(why, r.apart(other, d))
	}
	return why
}

// chooseHistory returns the one of several groups that is to go on, or nil if only the operator can know that.
func (r *Result) chooseHistory(groups [][]*Disk) []*Disk {
	for _, prefers := range []func(group, others []*Disk) bool{r.hasAllOf, inUse} {
		var chosen [][]*Disk
		for _, group := range groups {
			if prefers(group, without(slices.Concat(groups...), group...)) {
				chosen = append(chosen, group)
			}
		}
		if len(chosen) == 1 {
			return chosen[0]
		}
	}
	return nil
}

// inUse reports whether a group seems to be the cluster that its operator means, beside some stray disks: it has several
// disks or the others are only its own earlier backups, and none of the others was restored from it.
func inUse(group, others []*Disk) bool {
	isMember := func(d *Disk) bool { return !d.Backup }
	successor := func(d *Disk) bool { return d.Restored && foreign(d, group[0]) == "" }
	noOwnBackup := func(d *Disk) bool { return isMember(d) || foreign(d, group[0]) != "" }
	several := len(group) > 1 || !slices.ContainsFunc(others, noOwnBackup)
	return several && slices.ContainsFunc(group, isMember) && !slices.ContainsFunc(others, successor)
}

// hasAllOf reports whether the database of some disk of a group goes on from all that the other disks have committed.
func (r *Result) hasAllOf(group, others []*Disk) bool {
	return !slices.ContainsFunc(others, func(old *Disk) bool {
		continues := func(d *Disk) bool { return r.Data.Continues(d.Data, old.Data) }
		return old.Data == nil || !old.Backup && old.Data.Unapplied() || !slices.ContainsFunc(group, continues)
	})
}

// showsHistoryOf reports whether two disks prove that they are of one history.
func (r *Result) showsHistoryOf(a, b *Disk) bool {
	switch {
	case len(a.System.New) == 0: // the system has no way to begin a new generation
		return true
	case shareEntry(a, b), r.Data.Continues(a.Data, b.Data), r.Data.Continues(b.Data, a.Data):
		return true
	case a.First() == 1 && b.First() == 1: // all that they have is compared
		return true
	case len(a.System.Restore) > 0: // a restore may keep the voters
		return false
	}
	// A new generation rewrites the list of voters. If it is set up with the same ones, its indexes begin again.
	if a.Snapshot.Index > b.Snapshot.Index {
		a, b = b, a
	}
	if b.SnapshotTime > 0 && a.SnapshotTime > b.SnapshotTime && a.Last().Index < b.Snapshot.Index {
		return false
	}
	return slices.ContainsFunc(a.Configs, func(x Config) bool {
		return slices.ContainsFunc(b.Configs, func(y Config) bool { return x.Index == y.Index && sameMembers(x.Voters, y.Voters) })
	})
}

// unproven returns those of some disks that nothing links to d, directly or through others.
func (r *Result) unproven(d *Disk, disks []*Disk) []*Disk {
	linked := []*Disk{d}
	for i := 0; i < len(linked); i++ {
		linked = append(linked, filter(without(r.all(), linked...), func(other *Disk) bool { return r.showsHistoryOf(linked[i], other) })...)
	}
	return without(filter(disks, (*Disk).holdsAnything), linked...)
}

func sameMembers(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// explainHistories says what each choice keeps, if the operator must choose.
func (r *Result) explainHistories(s *sentences) {
	for _, group := range r.unsettled {
		most := slices.MaxFunc(group, func(a, b *Disk) int { return cmp.Compare(a.Commit, b.Commit) })
		text := fmt.Sprintf("To go on from %s keeps the history up to %s %s", list(names(group)), r.System.Entry, r.System.Number(max(most.Last().Index, most.Applied)))
		if most.Data != nil && most.Data.History != nil {
			text += " and revision " + thousands(most.Data.History.Revision)
		}
		if c := most.Configs; len(c) > 0 {
			voters := namesIn(group, r.System, c[len(c)-1].Voters)
			slices.Sort(voters)
			text += ". Its voters are " + list(voters)
		}
		if most.Member != "" && most.Member != most.Name {
			text += ". The id of " + most.Name + " is " + most.Member
		}
		s.say("%s.", text)
	}
	for _, d := range r.Data.Differences {
		if d.Part == states.Keys {
			for _, choice := range d.Choices() {
				s.say("%s.", choice)
			}
		}
	}
}

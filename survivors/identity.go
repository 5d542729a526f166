package survivors

import (
	"fmt"
	"slices"
)

// A server that has lost the file with its id makes up a new one. It is then no voter of its own cluster, and may keep
// the others from electing a leader. Its log and its vote are sound, so it only needs its id back.

// withoutID returns the disks that the plan starts, and that lack that file.
func (r *Result) withoutID() []*Disk {
	return filter(r.Disks, func(d *Disk) bool {
		started := slices.Contains(r.Plan.First, d) || slices.Contains(r.Plan.Then, d)
		forced := r.Plan.Advice == NewCluster && r.Plan.From.is(d) || r.Plan.Advice == Try && (r.Plan.From.is(d) || r.Pick.is(d))
		return d.LostID != "" && (started || forced)
	})
}

// idSteps says how to give those disks their ids back.
func (r *Result) idSteps() (steps []string) {
	for _, d := range r.withoutID() {
		steps = append(steps, fmt.Sprintf(`Write the old id of %s into a file %s beside its folder "raft", unless the server has that file or its configuration sets the id. `+
			"Otherwise it makes up a new id, and is no voter. %s", d.Name, d.LostID, r.whichID(d)))
	}
	return steps
}

// whichID says what the disks know of the id of d.
func (r *Result) whichID(d *Disk) string {
	if d.Member != "" {
		return "By the name of its folder, the id is " + d.Member + "."
	}
	var free []string
	for _, id := range slices.Concat(r.config.Voters, r.config.Learners) {
		if slices.ContainsFunc(r.Disks, func(other *Disk) bool { return other.Member == id }) {
			continue
		}
		if name := r.Names(id)[0]; name != id {
			id += " (" + name + ")"
		}
		free = append(free, id)
	}
	if len(free) == 0 {
		return "Look for the id in the server's log."
	}
	return "No other disk here has the id " + or(free) + "."
}

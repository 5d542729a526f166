package survivors

import "fmt"

// Somebody who has begun a forced recovery may have left its file behind. The server would then make a new cluster when
// it starts. Until then its log and its vote are sound, so the disk counts, and a restart first removes the file.

// aboutToForce returns the disks that have such a file, and that may be started in the old cluster.
func (r *Result) aboutToForce() []*Disk {
	return filter(r.fit, func(d *Disk) bool { return d.ForcingFile != "" && r.Plan.Advice == Restart })
}

// leftoverSteps says how to keep those disks from making a new cluster.
func (r *Result) leftoverSteps() (steps []string) {
	for _, d := range r.aboutToForce() {
		steps = append(steps, fmt.Sprintf(`Remove the file %s from the folder "raft" of %s. Otherwise it makes a new cluster by force.`, d.ForcingFile, d.Name))
	}
	return steps
}

// startsUnchanged reports whether no file must be put back or removed before the members start.
func (r *Result) startsUnchanged() bool { return len(r.withoutID())+len(r.aboutToForce()) == 0 }

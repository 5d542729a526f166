package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/power"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// With --power-loss, this file decides when a server loses power, and says whether the hunt has really tested that. Package power
// watches the file operations, kills the process, and discards what it had not synced.

// cutPower lets a server lose power at one of its next file operations. Each sort of operation that the program is known to do
// is equally likely, so that the rare ones around a snapshot get their turn.
func (r *run) cutPower(name string) {
	sorts := []string{power.Sync}
	for _, operation := range slices.Sorted(maps.Keys(r.fileOperations)) {
		if r.fileOperations[operation] > 1 {
			sorts = append(sorts, operation)
		}
	}
	cut := &power.Cut{At: pick(r, sorts), Later: int(r.between(1, 6)) - 1}
	r.perform(script.Step{Do: script.CutPower, Server: name, Seed: r.newSeed(), Cut: cut}, nil)
}

// provokeLoss lets the leader lose power just before it syncs a write, unless a file has lost something already. So whether a
// short hunt tests the disks does not depend on chance.
func (r *run) provokeLoss() {
	const tries = 8
	for try := 0; try < tries && r.losses == 0 && !r.stopped; try++ {
		r.recover()
		leader := cmp.Or(r.leader, r.names[0])
		r.perform(script.Step{Do: script.CutPower, Server: leader, Seed: r.newSeed(), Cut: &power.Cut{At: power.Sync}}, nil)
		r.do(leader, r.newKey(), write)
	}
}

// cutInRecovery sometimes lets a server that restarts lose power again, at one of its first file operations.
func (r *run) cutInRecovery() *power.Cut {
	const odds = 0.15
	if !r.PowerLoss || !r.happens(odds) {
		return nil
	}
	return &power.Cut{Later: int(r.between(1, 10)) - 1}
}

// cutBefore returns the file operation at which a server has lost power, or "".
func (l *life) cutBefore() string {
	if l.Disk() == nil {
		return ""
	}
	return l.Disk().Report().CutBefore
}

// settleDisk closes the disk of a process that has ended. Unless the seed is 0, its files first lose writes that it has not synced.
func (r *run) settleDisk(l *life, seed uint32) {
	disk, name := l.Disk(), l.server.name
	defer disk.Close()
	if seed != 0 {
		losses, err := disk.Lose(seed)
		if err != nil {
			r.fail("cannot take the unsynced writes from %s: %w", name, err)
		}
		for _, loss := range losses {
			r.losses++
			r.note(lossPrefix+"%s/%s", name, loss)
			r.tell("its file %s", loss)
		}
	}
	seen := disk.Report()
	r.fileOperations.add(seen.Operations)
	r.unfollowed = cmp.Or(r.unfollowed, seen.Unfollowed)
	r.syncs = r.syncs || seen.Syncs
	if seen.Traces {
		r.metTracer.Store(true)
	}
}

// powerUntested says why a hunt without a finding shows nothing about a loss of power. It is empty if it does show something.
func (h *hunt) powerUntested(total tally, learnt lessons) string {
	isReplay := h.script != nil
	switch {
	case !h.PowerLoss, isReplay && total.kills == 0:
		return ""
	case learnt.unfollowed != "":
		return fmt.Sprintf("--power-loss has not tested all files: the program %s, which the hunt cannot follow. "+
			"Change that for the hunt, or use --durable", learnt.unfollowed)
	case !learnt.syncs:
		return "--power-loss has tested nothing: no server synced a file in its working directory. Keep the state there, and start the server itself, not a client of a daemon"
	case total.losses == 0 && !isReplay: // once a missing sync is added, the steps of a script have nothing left to take
		return fmt.Sprintf("--power-loss has tested nothing: servers lost power %s, but never had an unsynced write to lose; give it more time with --for",
			prose.Plural(total.kills, "time"))
	}
	return ""
}

// lossPrefix begins the faults that say what a file has lost.
const lossPrefix = "not synced: "

package datacheck

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/survivors"
)

// This file records what a comparison of the members' disks has left out, so that the report does not claim too much. A voter whose
// disk is missing prevents a pass. Tables that were skipped are only listed as not checked.

// takeInventory records the voters whose disks are not among those of a cluster, and the tables that were not compared.
func (out *outcome) takeInventory(r *survivors.Result, cluster []*survivors.Disk) {
	voters, anonymous := r.Voters, 0
	var skipped []string
	for _, d := range cluster {
		if len(voters) == 0 {
			voters = votersOf(d)
		}
		if d.Data != nil {
			for _, table := range d.Data.Skipped {
				skipped = append(skipped, table.Name)
			}
		}
	}
	missing := slices.Clone(voters)
	for _, d := range cluster {
		if missing = slices.DeleteFunc(missing, func(id string) bool { return id == d.Member }); d.Member == "" {
			anonymous++
		}
	}
	switch n := len(missing) - anonymous; {
	case n > 0 && anonymous == 0:
		out.voters.Meet(assume.Item{Class: assume.VoterData, Name: "the data of " + prose.List(r.Names(missing...)), Why: "are not among these"})
	case n > 0: // a snapshot does not say whose it is
		out.voters.Meet(assume.Item{Class: assume.VoterData, Name: fmt.Sprintf("the data of %d of %d voters", n, len(voters)), Why: "are not among these"})
	}
	if slices.Sort(skipped); skipped != nil {
		skipped = slices.Compact(skipped)
		text := fmt.Sprintf("the %s %s, and fields that each server sets by itself", prose.Choose(len(skipped), "table", "tables"), prose.List(skipped))
		out.aspects = append(out.aspects, replay.Aspect{Topic: "records", Text: text})
	}
	if d := cluster[0]; d.Backup && d.Data != nil && d.Data.Stamped {
		out.aspects = append(out.aspects, replay.Aspect{Topic: "origin", Text: "whose each snapshot is: without -stale, all are the leader's"})
	}
}

// votersOf returns the latest voters that a disk knows, or nil.
func votersOf(d *survivors.Disk) []string {
	switch {
	case len(d.Configs) > 0:
		return d.Configs[len(d.Configs)-1].Voters
	case d.Listed != nil:
		return d.Listed.Voters
	}
	return nil
}

// leaveVoters keeps the disks from passing if those of some voters are missing.
func (out *outcome) leaveVoters() {
	for _, o := range out.voters.Left() {
		out.left = append(out.left, o)
		out.short = cmp.Or(out.short, "no difference was found, but "+o.Text)
	}
}

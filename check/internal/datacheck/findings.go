package datacheck

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/verdict"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/states"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/survivors"
)

// This file words what a comparison of disks has found.

const askSurvivors = "copy the data directories before you change anything; `tracecheck survivors` then says which to keep"

var stateEqual = verdict.Rule("I09")

// sameMoment returns the guess that some copies can be compared, or nil if nothing else may be true instead.
func sameMoment(unless string) assume.List {
	return assume.LocalGuess(assume.SameMoment, "these copies show the members at one moment", unless)
}

func otherHistory(d *survivors.Disk, why string) *report.Finding {
	f := verdict.NewFinding(stateEqual, "these disks do not show one history: "+why, citeEnd(d))
	f.RestsOn = assume.LocalGuess(assume.OneCluster, "these disks are meant to be of one cluster", "they were not meant to be of one cluster")
	f.Help = "check only the disks of one cluster, and do not start these together"
	return f
}

func citeEntry(d *survivors.Disk, index uint64, what string) report.Evidence {
	return verdict.Cite(report.Position{Source: d.Path, Line: index, Unit: "entry"}, d.Name, what)
}

func citeEnd(d *survivors.Disk) report.Evidence {
	return citeEntry(d, d.Last().Index, "ends with "+d.System.Show(d.Last()))
}

// conflictFinding points at the disk that contradicts more of the others.
func conflictFinding(c survivors.Conflict, all []survivors.Conflict) *report.Finding {
	involved := map[*survivors.Disk]int{}
	for _, other := range all {
		involved[other.A]++
		involved[other.B]++
	}
	if involved[c.A] > involved[c.B] {
		c.A, c.B = c.B, c.A
	}
	why := []report.Evidence{citeEnd(c.A), citeEnd(c.B)}
	if c.Index > 0 {
		why = []report.Evidence{citeEntry(c.A, c.Index, "has the entry"), citeEntry(c.B, c.Index, "has the entry")}
	}
	f := verdict.NewFinding(verdict.Rule(c.Rule), c.Text, why...)
	f.Help = askSurvivors
	if c.Stale {
		f.RestsOn = sameMoment("some of the directories were copied earlier than the others")
	}
	return f
}

// differenceFinding words a difference between databases. stated says that the user has called them one cluster.
func differenceFinding(d states.Difference, cluster []*survivors.Disk, stated bool) *report.Finding {
	owner := func(db *states.Database) *survivors.Disk {
		return cluster[slices.IndexFunc(cluster, func(d *survivors.Disk) bool { return d.Data == db })]
	}
	place := func(c states.Clue) report.Position {
		if c.Revision > 0 {
			return report.Position{Source: owner(c.Database).Path, Line: c.Revision, Unit: "revision"}
		}
		return report.Position{Source: owner(c.Database).Path, Line: cmp.Or(c.Entry, c.Database.Applied), Unit: "entry"}
	}
	var why []report.Evidence
	for _, c := range d.Why {
		why = append(why, verdict.Cite(place(c), c.Database.Name, c.Text))
	}
	f := verdict.NewFinding(stateEqual, d.Message, why...)
	f.Deviant, f.RestsOn, f.Help = d.Deviant(), sameMoment(d.Unless), d.Blame()+"; "+askSurvivors
	if !stated {
		f.RestsOn = append(oneCluster(owners(d.Others, cluster), owners(d.Odd, cluster)), f.RestsOn...)
	}
	f.Pos = place(states.Clue{Database: d.Odd[0], Entry: d.Entry})
	if d.Entry == 0 {
		f.Pos = place(states.Clue{Database: d.Odd[0], Revision: d.Revision})
	}
	return f
}

func owners(databases []*states.Database, cluster []*survivors.Disk) []*survivors.Disk {
	return slices.DeleteFunc(slices.Clone(cluster), func(d *survivors.Disk) bool { return !slices.Contains(databases, d.Data) })
}

// misfitFinding reports a database whose members are not those of its log.
func misfitFinding(d *survivors.Disk) *report.Finding {
	misfit, leftovers := d.Misfit()
	if misfit == "" {
		return nil
	}
	f := verdict.NewFinding(stateEqual, misfit, citeEntry(d, d.Applied, "has applied all changes of members up to here"))
	f.Help = "compare with `etcdctl member list`"
	if !d.UsesListed {
		f.Help = "etcd goes by this list from 3.6 on; before you upgrade to that, upgrade to the newest release of 3.5, which repairs it"
	}
	if !d.UsesListed && leftovers {
		f.RestsOn = assume.LocalGuess(assume.OneGeneration, "this database was not restored from a backup",
			"they are left over from a restored backup, which does no harm before 3.6")
	}
	return f
}

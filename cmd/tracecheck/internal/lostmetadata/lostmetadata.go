// Package lostmetadata finds committed records that Kafka's controllers have lost, for the command survivors.
//
// A comparison of disks shows only that their logs differ. A replay of those logs can also show that a record was
// committed, or that two quorums ran apart. Package survivors lies below package check, so it cannot run that replay itself.
package lostmetadata

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters/kraftmetadata"
	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/survivors"
)

// rules are those that a lost record or a separate quorum breaks.
var rules = []string{"I01", "I04", "K23", "K32"}

// AddFindings checks the metadata logs on Kafka's disks, and adds each loss or separate quorum to the findings of a disk.
// It also names the records that a restart would drop. It leaves the disks of other systems alone.
func AddFindings(disks []*survivors.Disk) error {
	paths := metadataLogs(disks)
	if paths == nil {
		return nil
	}
	reports, err := check.Files(paths, check.Options{Options: replay.Options{Only: rules}})
	for _, r := range reports {
		addDropped(disks, r.Summary.Notes)
		for _, f := range r.Findings {
			isProved := r.Adapter == kraftmetadata.Adapter.Name && f.Verdict() == replay.Violation
			namesCause := f.Help != "" // otherwise it says no more than the comparison of the disks
			if !isProved || !namesCause {
				continue
			}
			c := survivors.Conflict{Rule: f.Rule.ID, Name: f.Rule.Name, Text: f.Message, Help: f.Help}
			c.A, c.B = diskOf(disks, f.Why[0].Server), diskOf(disks, f.Why[len(f.Why)-1].Server)
			c.A.Findings = append(c.A.Findings, c)
		}
	}
	return err
}

// addDropped gives each note about dropped records to the disk that it names first, as in "node 3 has records that …".
func addDropped(disks []*survivors.Disk, notes []replay.Note) {
	for _, note := range notes {
		if words := strings.Fields(note.Text); note.Topic == "dropped" {
			d := diskOf(disks, words[1])
			d.Dropped = append(d.Dropped, strings.ToUpper(note.Text[:1])+note.Text[1:]+".")
		}
	}
}

// metadataLogs returns the directories and archives that hold Kafka's records, each once.
func metadataLogs(disks []*survivors.Disk) (paths []string) {
	for _, d := range disks {
		path := cmp.Or(d.Archive, d.Path) // one archive may hold several disks
		hasRecords := d.System.Name == "Kafka" && d.Last().Index > 0
		if hasRecords && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// diskOf returns the disk of a member, or else the first one.
func diskOf(disks []*survivors.Disk, member string) *survivors.Disk {
	return disks[max(0, slices.IndexFunc(disks, func(d *survivors.Disk) bool { return d.Member == member }))]
}

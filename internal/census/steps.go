package census

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file writes the steps. They say what to copy and where to look, and never which broker to start or to elect: whom Kafka
// elects depends on timing, and on settings that no evidence shows.

// UncleanSetting is the configuration that lets the controller elect a stale replica.
const UncleanSetting = "unclean.leader.election.enable"

// OnlyDisksTell is the step for an outage whose evidence does not show the partitions.
const OnlyDisksTell = "a start may truncate records if a stale replica becomes leader, and only the disks can tell. " +
	"Before any broker starts, copy the data directories of all nodes, and run `tracecheck check` on them"

// MetadataFirst is the first step if the metadata logs break a rule of the quorum.
const MetadataFirst = "start nothing until you have dealt with the findings above: a start may drop metadata, and the partitions of lost topics"

// AroundQuorum adds what keeps the partitions safe to some steps that start controllers. All are whole sentences.
func AroundQuorum(steps []string) []string {
	const (
		before = "Keep the brokers stopped, and copy their data too, since a start may truncate records. " +
			"A node with both roles must start as a controller only: set process.roles=controller, and take the broker's listeners out of " +
			"listeners and advertised.listeners."
		after = "Before any broker starts with its old settings, run `tracecheck check` on the data directories of all nodes. It shows what each replica holds."
	)
	return slices.Concat([]string{before}, steps, []string{after})
}

func (t Table) endangered() []*Row {
	return lists.Filter(t.rows, func(row *Row) bool { return row.MayTruncate })
}

// Warning returns a clause for the headline if the disks show that records are in danger, and otherwise "".
func Warning(t Table) string {
	if n := partitionsOf(t.endangered()).Count; n > 0 {
		return "a start may truncate records of " + prose.Plural(n, "partition")
	}
	return ""
}

// Steps returns those for the partitions in doubt, each without a final period.
func Steps(t Table) (steps []string) {
	if rows := t.endangered(); rows != nil {
		steps = append(steps, "a start may truncate records: "+dangers(rows)+". "+copyAll(t.rows))
	}
	isUnread := func(r Replica) bool { return r.Holds == unread }
	impaired := lists.Filter(t.rows, func(row *Row) bool { return !row.isHealthy })
	if rows, ids := having(impaired, isUnread); rows != nil {
		steps = append(steps, fmt.Sprintf("only the disks can tell whether a start may truncate records of %s, and the replicas on %s were not read. ",
			partitionsOf(rows).list(), brokersNamed(ids))+uncleanExample(rows)+
			"Before a broker starts, even with an empty disk, copy the data directories of all nodes, and run `tracecheck check` on them")
	}
	return steps
}

// having returns the rows with a replica that passes a test, and the brokers of those replicas.
func having(rows []*Row, passes func(Replica) bool) (found []*Row, brokers []int32) {
	ids := map[int32]bool{}
	for _, row := range rows {
		if replicas := lists.Filter(row.Replicas, passes); replicas != nil {
			found = append(found, row)
			mark(ids, lists.Map(replicas, func(r Replica) int32 { return r.Broker }))
		}
	}
	return found, sorted(ids)
}

// dangers says why some rows are endangered.
func dangers(rows []*Row) string {
	var clauses []string
	say := func(format string, passes func(Replica) bool) {
		if found, ids := having(rows, func(r Replica) bool { return r.endangers() && passes(r) }); found != nil {
			clauses = append(clauses, fmt.Sprintf(format, brokersNamed(ids), partitionsOf(found).list()))
		}
	}
	say("%s may lead with fewer records than another replica (%s)", func(r Replica) bool { return r.isShort() && r.Metadata != outside })
	say("after an unclean election, %s may lead with fewer records (%s)", func(r Replica) bool { return r.isShort() && r.Metadata == outside })
	say("the logs on %s have diverged (%s)", func(r Replica) bool { return r.Holds == diverged })
	say("a log on %s is damaged (%s)", func(r Replica) bool { return r.Holds == damaged })
	return strings.Join(clauses, "; ")
}

// copyAll names every log directory that has one of the partitions in doubt. It does not choose, since a shorter log may have records
// that retention or compaction has removed from a longer one.
func copyAll(rows []*Row) string {
	directories := map[string]bool{}
	for _, row := range rows {
		for _, r := range row.Replicas {
			if r.Holds != unread && r.Holds != nothing {
				directories[r.Directory] = true
			}
		}
	}
	what := prose.List(slices.Sorted(maps.Keys(directories)))
	if some := partitionsOf(rows); some.Count <= Named {
		what = "every directory of " + some.list() + " from " + what
	}
	return "First copy " + what + ". `tracecheck help kafka` says how to get records out of the copy"
}

// uncleanExample returns a sentence about the first row that is known to allow a stale leader, or "".
func uncleanExample(rows []*Row) string {
	for _, row := range rows {
		var listed, stale []string
		for _, r := range lists.Filter(row.Replicas, func(r Replica) bool { return !r.isLeftover }) {
			if name := fmt.Sprint("broker ", r.Broker); r.Metadata == outside {
				stale = append(stale, name)
			} else {
				listed = append(listed, name)
			}
		}
		if row.unclean.isOn() && listed != nil && stale != nil {
			return fmt.Sprintf("For %s, %s is true, so Kafka need not wait for %s, and may take the stale log of %s. ",
				row.Partitions[0], UncleanSetting, strings.Join(listed, " or "), strings.Join(stale, " or "))
		}
	}
	return ""
}

// whereToLook returns the steps for the brokers of a running cluster that are in trouble.
func whereToLook(lagging, failed []int32) (steps []string) {
	if ids := without(lagging, failed); len(ids) > 0 {
		steps = append(steps, "find out why "+brokersNamed(ids)+prose.Choose(len(ids), " is", " are")+" fenced or out of sync")
	}
	if failed != nil {
		steps = append(steps, "find out why a log directory of "+brokersNamed(failed)+" has failed, and do not empty it")
	}
	return steps
}

// Text joins steps into the text of a report, in which several are numbered. It is empty if there are none.
func Text(steps []string) string {
	if len(steps) == 1 {
		return steps[0]
	}
	var numbered []string
	for k, step := range steps {
		numbered = append(numbered, fmt.Sprintf("%d. %s", k+1, Capitalised(step)))
	}
	return strings.Join(numbered, ". ")
}

// Capitalised returns a clause as the beginning of a sentence.
func Capitalised(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

package report

import (
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/replay"
)

// An author reads a pass as "my Raft has none of the usual bugs". So a pass says which of those its recording could not have shown.

// unseenInPass returns the bugs that a passing trace could not have shown; nil for any other verdict, and for an operator's log.
func (r *Report) unseenInPass() *replay.Unseen {
	if r.Summary.Verdict != replay.Conforms {
		return nil
	}
	return r.Summary.Unseen
}

// missedBugs counts by their themes the classic bugs that a recording may miss. It is empty if there are none.
func missedBugs(u *replay.Unseen) string {
	if u == nil || len(u.Bugs) == 0 {
		return ""
	}
	var counts []string
	for _, bugs := range byTheme(u) {
		counts = append(counts, fmt.Sprintf("%d in %s", len(bugs), bugs[0].Theme))
	}
	return fmt.Sprintf("the recording may miss %d of %d classic bugs: %s", len(u.Bugs), len(replay.Bugs()), strings.Join(counts, ", "))
}

func byTheme(u *replay.Unseen) [][]replay.Bug {
	return lists.GroupBy(u.Bugs, func(b replay.Bug) string { return b.Theme })
}

// firstAddition returns the next step after a pass, without its alternative. u may be nil.
func firstAddition(u *replay.Unseen) string {
	if u == nil {
		return ""
	}
	alone := *u
	hidden.SetStandsAlone(&alone)
	return alone.Next()
}

// unseen lists the ids of some bugs by their themes, and the next step. u may be nil.
func (w *writer) unseen(u *replay.Unseen) {
	if u == nil {
		return
	}
	label := "unseen"
	for _, bugs := range byTheme(u) {
		var ids []string
		for _, b := range bugs {
			ids = append(ids, b.ID)
		}
		w.field(label, bugs[0].Theme+": "+strings.Join(ids, ", "))
		label = ""
	}
	w.field("next", u.Next())
}

// unseenInPasses returns the bugs that none of the passes could have shown, or nil.
func unseenInPasses(rs []*Report) (u *replay.Unseen) {
	for _, r := range rs {
		u = u.And(r.unseenInPass())
	}
	return u
}

// nextAddition returns the next step after a pass as a note, for the formats that have no line of their own for it.
func (r *Report) nextAddition() []replay.Note {
	if u := r.Summary.Unseen; u != nil && r.mayReassure() && u.Next() != "" {
		return []replay.Note{{Topic: "more", Text: u.Next()}}
	}
	return nil
}

package report

import (
	"fmt"
	"strings"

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

// countOfUnseen returns the clause for the first line of a pass, or "".
func (r *Report) countOfUnseen() string {
	u, all := r.unseenInPass(), len(replay.Bugs())
	switch {
	case u == nil:
		return ""
	case len(u.Bugs) == 0:
		return fmt.Sprintf("this recording can show all %d classic bugs", all)
	}
	return fmt.Sprintf("this recording cannot show %d of %d classic bugs", len(u.Bugs), all)
}

// unseen lists some bugs by their themes, and the next step. u may be nil.
func (w *writer) unseen(u *replay.Unseen) {
	if u == nil {
		return
	}
	w.unseenBugs(u)
	w.field("next", 100, u.Next())
}

func (w *writer) unseenBugs(u *replay.Unseen) {
	label, ids := "unseen", []string(nil)
	for i, b := range u.Bugs {
		ids = append(ids, b.ID)
		if i+1 == len(u.Bugs) || u.Bugs[i+1].Theme != b.Theme {
			w.field(label, 100, b.Theme+": "+strings.Join(ids, ", "))
			label, ids = "", nil
		}
	}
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

package report

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// Use says how much of the user's specification a trace has met.
type Use struct {
	Actions []string `json:"actions,omitempty"`           // all that a step can be; nil if it is not known which were taken
	Untaken []string `json:"neverTaken"`                  // those that no line can have been
	Skipped []string `json:"skippedProperties,omitempty"` // properties that were not checked, or not whole

	// Selects: the mapping picks among events that an adapter has decoded, so those without a step are no flaw.
	Selects bool `json:"-"`

	// ReadsLog: the specification reads the log itself, and so has the last word on it.
	ReadsLog bool `json:"-"`

	// Partial: a trace specification conforms, but TLC would have checked more. That is no pass for a strict check.
	Partial bool `json:"partial,omitempty"`
}

// FewSteps reports whether most lines of a check with a specification could not be read as steps.
func (r *Report) FewSteps() bool {
	return r.Use != nil && !r.Use.Selects && !replay.Understood(r.Lines.Checked, r.Lines.Unrecognised)
}

// skipped names the properties that a verdict does not cover.
func (w *writer) skipped(u *Use) {
	if u != nil && len(u.Skipped) > 0 && !u.ReadsLog {
		w.field("skipped", strings.Join(u.Skipped, ", ")+": not checked, or only in part, such as the []P and [][A]_v of a property")
	}
}

// actions says which actions were never taken.
func (w *writer) actions(u *Use) {
	if u != nil && len(u.Actions) > 0 {
		w.field("actions", u.String())
	}
}

// String is "3 of 4 taken; never Refund".
func (u *Use) String() string {
	text := prose.Thousands(len(u.Actions)-len(u.Untaken)) + " of " + prose.Thousands(len(u.Actions)) + " taken"
	if len(u.Untaken) > 0 {
		text += "; never " + strings.Join(u.Untaken, ", ")
	}
	return text
}

// useOfAll returns what several traces have met together; nil if none says.
func useOfAll(rs []*Report) (all *Use) {
	for _, r := range rs {
		switch {
		case r.Use == nil || len(r.Use.Actions) == 0:
		case all == nil:
			all = &Use{Actions: r.Use.Actions, Untaken: append([]string{}, r.Use.Untaken...), Skipped: r.Use.Skipped}
		default:
			all.Untaken = slices.DeleteFunc(all.Untaken, func(name string) bool { return !slices.Contains(r.Use.Untaken, name) })
		}
	}
	return all
}

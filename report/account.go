package report

import (
	"fmt"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// briefAccount says what was checked, and how much. It adds the details that decide the verdict.
func (w *writer) briefAccount(r *Report) {
	if r.Adapter == "" {
		return
	}
	s := r.Summary
	for _, text := range r.decisiveUnread() {
		w.field("unread", text)
	}
	if s.Verdict == replay.Inconclusive && s.Unanswered && !r.withoutLogs() {
		w.advice(r)
	}
	w.aspects(r, r.amount(), false)
}

// amount says how many lines were checked against how many rules. It is empty if the input has no logs.
func (r *Report) amount() string {
	if r.Adapter == "" || r.withoutLogs() {
		return ""
	}
	l, s := &r.Lines, r.Summary

	var parts []string
	if l.Read > 0 || s.Disks.Partitions == 0 {
		parts = append(parts, prose.Thousands(l.Checked)+" of "+prose.Plural(l.Read-l.headers(), "line"))
	}
	count := statuses(s)
	if n := count["broken"] + count["verified"] + count["assumed"]; n > 0 || parts == nil {
		parts = append(parts, prose.Plural(n, "rule"))
	}
	return fmt.Sprintf("%s, with adapter %s (-v says more)", strings.Join(parts, " against "), r.Adapter)
}

// decisiveUnread describes the lines that were not checked and that decide the exit status.
func (r *Report) decisiveUnread() (texts []string) {
	for _, reason := range r.Lines.Reasons {
		if r.decides(reason) {
			texts = append(texts, r.describe(reason))
		}
	}
	return texts
}

// decides reports whether lines that were not checked are why the trace does not pass.
func (r *Report) decides(reason Reason) bool {
	switch reason.Kind {
	case "damaged":
		return true
	case "unrecognised":
		tooMany := r.Summary.Verdict == replay.Inconclusive && !replay.Understood(r.Lines.Checked, r.Lines.Unrecognised)
		return tooMany || r.Strict
	}
	return false
}

// describe says how many lines were not checked for one reason, and where the first is.
func (r *Report) describe(reason Reason) string {
	return fmt.Sprintf("%s %s: %s, first at %s", prose.Thousands(reason.Count), reason.Kind, reason.Name, r.at(reason.First))
}

// shortFiles describes the files of a trace. It names their folder only once if that is long, as it is in an archive.
func (r *Report) shortFiles() string {
	const long = 40
	if len(r.Folder) < long || r.Files == "" {
		return r.Files
	}
	return strings.ReplaceAll(r.Files, r.Folder, "") + "; all in " + r.Folder
}

// fullAccount says what became of every file, line and rule.
func (w *writer) fullAccount(r *Report) {
	l, s := &r.Lines, r.Summary
	w.aspects(r, "", true)
	w.field("files", r.shortFiles())
	if r.Adapter != "" {
		w.fitted("  adapter ", fmt.Sprintf("%s (%s)", r.Adapter, r.How))
	}
	if l.Read > 0 || s.Disks.Partitions == 0 && !r.withoutLogs() {
		w.fitted("  lines   ", fmt.Sprintf("%s read = %s checked + %s ignored + %s unrecognised + %s damaged",
			prose.Thousands(l.Read), prose.Thousands(l.Checked), prose.Thousands(l.Ignored), prose.Thousands(l.Unrecognised), prose.Thousands(l.Damaged)))
	}
	for _, reason := range l.Reasons {
		w.fitted("          ", r.describe(reason))
	}
	if s.Groups > 0 && r.Against == "" {
		w.fitted("  run     ", fmt.Sprintf("%s, %s, %s, commit %d", r.lastTerm(), r.electionCount(), prose.Plural(s.Restarts, "restart"), s.MaxCommit))
	}
	w.actions(r.Use)
	w.rules(s)
	w.advice(r)
	w.coverage(s)
}

// advice says what to log so that more rules can be checked.
func (w *writer) advice(r *Report) {
	if r.Empty() { // no line shows what kind of log it is
		return
	}
	label := "more"
	for _, text := range r.more() {
		w.field(label, text)
		label = ""
	}
}

// statuses counts the rules by their status.
func statuses(s *replay.Summary) map[string]uint64 {
	count := map[string]uint64{}
	for i := range s.Coverage {
		count[s.Coverage[i].Status()]++
	}
	return count
}

// rules says how many rules had anything to check.
func (w *writer) rules(s *replay.Summary) {
	count := statuses(s)
	var counts []string
	for _, status := range []string{"broken", "verified", "assumed", "not exercised", "not checkable"} {
		if n := count[status]; n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, status))
		}
	}
	if len(counts) > 0 {
		w.fitted("  rules   ", strings.Join(counts, " · "))
	}
}

// coverage writes one row for each rule.
func (w *writer) coverage(s *replay.Summary) {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.AppendHeader(table.Row{"rule", "name", "status", "verified", "assumed", "broken", "the log does not show"})
	for i := range s.Coverage {
		c := &s.Coverage[i]
		t.AppendRow(table.Row{c.Rule.ID, c.Rule.Name, c.Status(), c.Verified, c.Assumed, c.Broken, strings.Join(FactNames(c.Missing), ", ")})
	}
	w.printf("%s\n", Raw(t.Render()))
}

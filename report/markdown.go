package report

import (
	"cmp"
	"html"
	"io"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story"
)

// GitHub refuses a summary of more than 1 MiB. These limits keep a report well below it.
const (
	maxRows    = 500       // of a table
	maxCell    = 200       // characters of a cell
	maxReports = 500 << 10 // bytes of all reports in full
)

// Markdown writes a page about all traces: the overall line, the incidents, the traces that did not
// pass with their reports, and a folded list of the others.
func Markdown(out io.Writer, rs []*Report) error {
	w := &writer{w: out}
	w.printf("## tracecheck\n\n**%s**\n\n", overall(rs))
	counts := map[*Report]bool{}
	for _, r := range deciding(rs) {
		counts[r] = true
	}
	var failed, passed []*Report
	for _, r := range rs {
		if counts[r] && r.ExitCode() != 0 {
			failed = append(failed, r)
		} else {
			passed = append(passed, r)
		}
	}
	if len(failed) > 0 {
		w.traces(failed)
	}
	w.incidents(rs)
	w.unexplainedTables(rs)
	w.reports(failed)
	if len(passed) > 0 {
		w.printf("<details><summary>%s</summary>\n\n", overall(passed))
		w.traces(passed)
		w.printf("</details>\n")
	}
	return w.err
}

// traces writes a table with one row for each trace.
func (w *writer) traces(rs []*Report) {
	t := table.NewWriter()
	t.AppendHeader(table.Row{"verdict", "trace", "what was seen"})
	for _, r := range rs[:min(len(rs), maxRows)] {
		t.AppendRow(table.Row{r.verdict(), inline(cut(r.Trace)), inline(cut(headline(r)))})
	}
	w.printf("%s\n\n", Raw(t.RenderMarkdown()))
	if n := len(rs) - maxRows; n > 0 {
		w.printf("%s not listed.\n\n", prose.Plural(n, "more trace"))
	}
}

// incidents writes a table of what happened, for each trace that has incidents. It can be pasted into a post-mortem.
func (w *writer) incidents(rs []*Report) {
	room := maxRows
	for _, r := range rs {
		if r.Story == nil || len(r.Story.Incidents) == 0 || room <= 0 {
			continue
		}
		all := r.Story.Incidents
		t := table.NewWriter()
		t.AppendHeader(table.Row{"from (UTC)", "to", "server", "incident", "what happened", "lines", "next step"})
		for _, i := range all[:min(len(all), room)] {
			t.AppendRow(table.Row{dated(i.From), dated(i.To), inline(i.Server), i.Kind, inline(i.Text), inline(strings.Join(r.clues(i), "; ")), inline(i.Next)})
		}
		w.printf("### What happened in %s\n\n%s\n\n", inline(r.shortName(TextOptions{Many: len(rs) > 1})), Raw(t.RenderMarkdown()))
		if n := len(all) - room; n > 0 {
			w.printf("%s not listed; -o json has all.\n\n", prose.Plural(n, "more incident"))
		}
		room -= len(all)
		w.outages(r)
	}
}

// outages writes a table of the times without a leader.
func (w *writer) outages(r *Report) {
	all := r.Story.Outages
	if len(all) == 0 {
		return
	}
	t := table.NewWriter()
	t.AppendHeader(table.Row{"no leader is seen from", "to", "for at least", "because"})
	for _, o := range all[:min(len(all), maxRows/10)] {
		var reasons []string
		for _, k := range o.Incidents {
			reasons = append(reasons, r.Story.Incidents[k].Gist())
		}
		from, to, lasted := dated(o.From), dated(o.To), ""
		if o.Group != "" {
			from += " in " + o.Group
		}
		if o.Untimed {
			to = "not known"
		} else if o.To.Known() {
			lasted = time.Duration(o.To.Time - o.From.Time).Round(time.Millisecond).String()
		}
		t.AppendRow(table.Row{inline(from), to, lasted, inline(cut(cmp.Or(strings.Join(reasons, "; "), "the lines do not say")))})
	}
	w.printf("%s\n\n", Raw(t.RenderMarkdown()))
	if n := len(all) - maxRows/10; n > 0 {
		w.printf("%s not listed; -o json has all.\n\n", prose.Plural(n, "more outage"))
	}
}

// dated writes the date and time of a line; it is empty if the line has none.
func dated(p story.Place) string {
	if p.Time == 0 {
		return ""
	}
	return time.Unix(0, p.Time).UTC().Format(time.DateTime)
}

// reports writes the text report of each trace, as many as there is room for.
func (w *writer) reports(rs []*Report) {
	size := 0
	for i, r := range rs {
		text := r.fullText()
		if size += len(text); size > maxReports && i > 0 {
			w.printf("The reports of %s are left out, since the page would be too long.\n\n", prose.Plural(len(rs)-i, "more trace"))
			return
		}
		fence := "```"
		// The report quotes log lines, which may contain a fence.
		for strings.Contains(text, fence) {
			fence += "`"
		}
		w.printf("### %s\n\n%stext\n%s\n%s\n\n", inline(r.Trace), fence, Raw(strings.TrimSpace(text)), fence)
	}
}

// cut shortens a text to what a cell has room for.
func cut(s string) string {
	if r := []rune(s); len(r) > maxCell {
		return string(r[:maxCell-1]) + "…"
	}
	return s
}

// inline escapes text for a paragraph or a table cell.
func inline(s string) string {
	s = html.EscapeString(Plain(strings.Join(strings.Fields(s), " ")))
	for _, c := range `\` + "`*_[]~" {
		s = strings.ReplaceAll(s, string(c), `\`+string(c))
	}
	return s
}

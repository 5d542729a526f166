package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// Unexplained is a warning or an error that no rule, alarm or incident accounts for, or any such line that makes up most of a log.
// It changes no verdict.
type Unexplained struct {
	Level   string   // "warning", "error" or "fatal"; "info" for a lower level or none
	Text    string   // the message of its first line
	Servers []string // those whose logs have it; empty if the trace has one log
	Count   uint64   // its lines, which differ only in numbers, ids and addresses; an estimate for "info"
	First   Position
	Time    int64 // of the first line, in nanoseconds since 1970; 0 if it has none

	// AtLeast says that there may be more lines than Count, because a log had so many warnings that they were sampled.
	AtLeast bool

	// Ordinary says that it probably means nothing: healthy starts print it, or it follows from an incident.
	Ordinary bool
}

// How many messages a summary shows, and how many -v and JSON do.
const shownUnexplained, MaxUnexplained = 3, 30

// Notable returns the unexplained messages that a summary shows.
func (r *Report) Notable() []Unexplained {
	n := 0
	for n < min(len(r.Unexplained), shownUnexplained) && !r.Unexplained[n].Ordinary {
		n++
	}
	return r.Unexplained[:n]
}

// Sentence says who logged the message, and how often: `n1 logged the warning "…" 5 times`.
func (u *Unexplained) Sentence() string {
	if u.Level == "info" {
		return fmt.Sprintf(`%s logged "%s" in most lines of %s`, u.who(), u.Text, prose.Choose(max(1, len(u.Servers)), "its log", "their logs"))
	}
	what := map[string]string{"warning": "the warning", "error": "the error", "fatal": "the fatal error"}[u.Level]
	text := fmt.Sprintf(`%s logged %s "%s"`, u.who(), what, u.Text)
	if u.Count < 2 {
		return text
	}
	if u.AtLeast {
		text += " at least"
	}
	if u.Count == 2 {
		return text + " twice"
	}
	return text + " " + prose.Thousands(u.Count) + " times"
}

func (u *Unexplained) who() string {
	const mostNamed = 5
	switch n := len(u.Servers); {
	case n == 0:
		return "this server"
	case n > mostNamed:
		return prose.Plural(n, "server")
	}
	if _, err := strconv.ParseUint(u.Servers[0], 10, 16); err != nil {
		return prose.List(u.Servers)
	} else if len(u.Servers) == 1 {
		return "server " + u.Servers[0]
	}
	return "servers " + prose.List(u.Servers)
}

// located is the sentence with the time and the place of its first line.
func (r *Report) located(u *Unexplained) string {
	first := r.at(u.First)
	if u.Time != 0 {
		layout := time.TimeOnly
		if r.Story != nil && r.Story.Long() {
			layout = "Jan 02 15:04"
		}
		first = time.Unix(0, u.Time).UTC().Format(layout) + ", " + first
	}
	if u.Count > 1 {
		first = "first at " + first
	}
	return u.Sentence() + " (" + first + ")"
}

// unexplained writes some messages into a summary.
func (w *writer) unexplained(r *Report, all []Unexplained) {
	var texts []string
	for i := range all {
		texts = append(texts, r.located(&all[i]))
	}
	w.aspect("unexplained", texts...)
}

// otherUnexplained writes the messages that a summary leaves out.
func (w *writer) otherUnexplained(r *Report) {
	var more, ordinary []string
	for _, u := range r.Unexplained[len(r.Notable()):] {
		if u.Ordinary {
			ordinary = append(ordinary, r.located(&u))
		} else {
			more = append(more, r.located(&u))
		}
	}
	w.aspect("unexplained", more...)
	w.aspect("ordinary", ordinary...)
}

// unexplainedTables writes the notable messages of each trace in Markdown.
func (w *writer) unexplainedTables(rs []*Report) {
	t := table.NewWriter()
	t.AppendHeader(table.Row{"first at (UTC)", "line", "servers", "level", "lines", "message"})
	for _, r := range rs {
		for _, u := range r.Notable() {
			if t.Length() < maxRows {
				t.AppendRow(table.Row{u.when(time.DateTime), inline(cut(u.First.String())), inline(cut(strings.Join(u.Servers, ", "))), u.Level, u.Count, inline(u.Text)})
			}
		}
	}
	if t.Length() > 0 {
		w.printf("### Unexplained warnings and errors\n\n%s\n\n", Raw(t.RenderMarkdown()))
	}
}

// when formats the time of the first line. It is empty if that has none.
func (u *Unexplained) when(layout string) string {
	if u.Time == 0 {
		return ""
	}
	return time.Unix(0, u.Time).UTC().Format(layout)
}

type unexplainedDocument struct {
	Level    string   `json:"level"`
	Message  string   `json:"message"`
	Servers  []string `json:"servers,omitempty"`
	Count    uint64   `json:"count"`
	AtLeast  bool     `json:"atLeast,omitempty"`
	Position Position `json:"position"`
	Time     string   `json:"time,omitempty"`
	Ordinary bool     `json:"ordinary"`
	Text     string   `json:"text"`
}

func (r *Report) unexplainedDocuments() (all []unexplainedDocument) {
	for _, u := range r.Unexplained {
		all = append(all, unexplainedDocument{u.Level, u.Text, u.Servers, u.Count, u.AtLeast, u.First, u.when(time.RFC3339Nano), u.Ordinary, r.located(&u)})
	}
	return all
}

// errorNotes returns the first unexplained errors of a short, single log as notes. Programs read them there.
func (r *Report) errorNotes() (notes []replay.Note) {
	const longestExcerpt, most = 1000, 3
	if r.Summary.Verdict != replay.Inconclusive || r.Files != "" || r.Lines.Read > longestExcerpt {
		return nil
	}
	errors := slices.DeleteFunc(slices.Clone(r.Unexplained), func(u Unexplained) bool { return u.Level == "warning" || u.Level == "info" })
	slices.SortStableFunc(errors, func(a, b Unexplained) int { return cmp.Compare(a.First.Line, b.First.Line) })
	for _, u := range errors[:min(len(errors), most)] {
		notes = append(notes, replay.Note{Topic: "error", Text: u.First.within() + ": " + u.Text})
	}
	return notes
}

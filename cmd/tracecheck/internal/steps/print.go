package steps

import (
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/fatih/color"

	"github.com/tracecheck/tracecheck/internal/lists"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// row is a step whose Title and Text are written.
type row struct {
	step
	group   *spec.Group
	marks   []mark
	holders spec.Set // the replicas that have its record
}

// table prints the rows of one pass in columns. It sees a limited number of rows ahead, so a column may widen later.
type table struct {
	view   *View
	report *report.Report
	log    *oneLog
	names  map[string]string // the short names of the sources; nil while more may come
	widths [3]int            // of the place, the group and the action
}

// widest keeps one long cell from widening all rows.
const widest = 72

func (v *View) newTable(r *report.Report) *table { return &table{view: v, report: r, log: newOneLog()} }

// addAll takes rows with their marks, and then the findings about other lines.
func (t *table) addAll(rows iter.Seq[row], findings []*report.Finding) {
	m := newMarks(findings)
	var previous *row
	for next := range rows {
		if previous != nil {
			t.add(previous, m.of(previous, next.Pos != previous.Pos))
		}
		previous = &next
	}
	if previous != nil {
		t.add(previous, m.of(previous, true))
	}
	for _, f := range findings {
		if slices.Contains(m.waiting[f.Pos], f) {
			t.add(&row{step: step{Pos: f.Pos, Title: f.Step}, group: &spec.Group{}}, []mark{markOf(f)})
		}
	}
}

func (t *table) add(r *row, marks []mark) {
	if r.marks = marks; r.Minor && marks == nil {
		return
	}
	t.log.add(r)
	t.write(t.log.overflow())
}

// print writes the rows that are ready into the view's buffer.
func (t *table) print(hasEnded bool) { t.write(t.log.flush(hasEnded)) }

func (t *table) write(rows []*row) {
	cells := lists.Map(rows, t.measure)
	for i, r := range rows {
		t.view.head(t.report.Trace)
		for column, width := range t.widths {
			cells[i][column] = fmt.Sprintf("%-*s", width, cells[i][column])
		}
		marks := when(r.marks != nil, "✗ ", strings.Join(lists.Map(r.marks, t.view.paint), ", "))
		text := join("  ", append(cells[i], report.Plain(r.Text), marks)...)
		report.Fprintf(t.view.out, "%s\n", report.Raw(strings.TrimRight(text, " ")))
	}
}

// measure returns the aligned cells of a row, escaped, and widens their columns.
func (t *table) measure(r *row) []string {
	cells := lists.Map([]string{t.place(r), r.group.Name, r.Title}, report.Plain)
	for column, cell := range cells {
		t.widths[column] = max(t.widths[column], min(utf8.RuneCountInString(cell), widest))
	}
	return cells
}

// place is only a number if the trace is one file, or if the row is of the log that Kafka's disks share.
func (t *table) place(r *row) string {
	at, isOfDisk := r.Pos, len(t.log.begins) > 0 && r.Pos.Unit != ""
	switch name, isShortened := t.names[at.Source]; {
	case r.IsWholeFile && r.marks == nil:
		return "-"
	case at.Source == t.report.Trace, isOfDisk && r.Server != spec.Nil:
		return fmt.Sprint(at.Line)
	case isShortened:
		at.Source = name
	default:
		at.Source = strings.TrimPrefix(at.Source, t.report.Folder)
	}
	return at.String()
}

// shortNames leaves out of each path the folders that all have at the same depth.
func shortNames(paths []string) map[string]string {
	all := lists.Map(paths, func(path string) []string { return strings.Split(filepath.ToSlash(path), "/") })
	names := map[string]string{}
	for i, parts := range all {
		for depth, part := range parts {
			differs := func(other []string) bool { return depth >= len(other)-1 || other[depth] != part }
			names[paths[i]] = join("/", names[paths[i]], when(slices.ContainsFunc(all, differs), part))
		}
	}
	return names
}

// head names a trace before its first row.
func (v *View) head(trace string) {
	if trace != v.trace && (v.Headings || v.trace != "") {
		report.Fprintf(v.out, "== %s\n", trace)
	}
	v.trace = trace
}

func (v *View) paint(m mark) string {
	if !v.Color {
		return report.Plain(m.text)
	}
	pen := color.New(m.shade, color.Bold)
	pen.EnableColor()
	return pen.Sprint(report.Plain(m.text))
}

// join joins the parts that are not empty.
func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

// when writes its parts if they apply, and is empty otherwise.
func when(applies bool, parts ...any) string {
	if !applies {
		return ""
	}
	return fmt.Sprint(parts...)
}

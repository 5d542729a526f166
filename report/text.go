package report

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/fatih/color"

	"github.com/tracecheck/tracecheck/spec"
)

// TextOptions says how text is laid out.
type TextOptions struct {
	Color   bool
	Width   int // columns; 0 is 100
	Verbose bool
	Many    bool // there are several traces, so one that passes gets a single line

	// AfterFindings: the text of the findings stands right above the summary, which need not repeat a single one.
	AfterFindings bool

	// BeforeSummary: the summary follows the findings, so one that its headline tells in full is not printed twice.
	BeforeSummary bool

	// Asked keeps the summaries of several traces from asking the same question, and their texts from explaining the same rule. It may be nil.
	Asked *Asked
}

// writer remembers its first error and skips later writes, so callers check once at the end.
type writer struct {
	w   io.Writer
	err error

	columns int      // see [TextOptions.Width]
	repairs []string // those whose steps it has written
	isWide  bool     // every label has the width of "not checked"
}

// lineWidth returns the column at which text is wrapped.
func (w *writer) lineWidth() int { return cmp.Or(w.columns, 100) }

func (w *writer) printf(format string, args ...any) {
	if w.err == nil {
		_, w.err = Fprintf(w.w, format, args...)
	}
}

// Text writes one finding: the message, the line, the rule, and the earlier lines that prove it.
func Text(out io.Writer, f *Finding, o TextOptions) error { return fault{proof: f}.text(out, o) }

// text writes the proof of a fault in full, and a row for each finding that agrees.
func (x fault) text(out io.Writer, o TextOptions) error {
	f := x.proof
	w := &writer{w: out, columns: o.Width}
	w.title(f, o)
	if f.Line != nil {
		excerpt(w, f)
	}
	if f.Condition != nil {
		condition(w, f.Condition)
	}
	statement := f.Rule.Statement
	if f.ofKRaft {
		statement = strings.NewReplacer(" a term", " an epoch", " term", " epoch").Replace(statement)
	}
	w.field("rule", statement)
	if f.Rule.Cite != "" {
		w.field("", f.Rule.Cite)
	}
	w.field("spec", f.inModule())
	if !f.Rule.Quality() {
		label := "before"
		if f.Rule.AboutState {
			label = "state"
		}
		w.field(label, f.labelled(f.Before))
		w.field("step", f.labelledStep())
		w.why(f.Pos, f.labelledWhy())
	}
	label := "also"
	for _, row := range x.alsoRows() {
		w.field(label, row)
		label = ""
	}
	w.field("allowed", f.labelled(f.Allowed))
	w.field("or", f.Otherwise())
	w.fieldOrSteps("help", f.labelled(f.Help))
	w.field("caution", f.Caveat)
	switch {
	case f.After && f.Server == spec.Nil:
		w.field("note", "after an earlier violation, so this may be its consequence")
	case f.After:
		w.field("note", "after an earlier violation of this server, so this may be its consequence")
	}
	for _, other := range x.sameStep { // scripts look for the first word of each finding, so that line stays
		w.firstLine(other, o, " (the same step)")
	}
	w.printf("\n")
	return w.err
}

func (w *writer) firstLine(f *Finding, o TextOptions, remark string) {
	kind, shade := f.class(), color.FgYellow
	if kind == violation || kind == alarm {
		shade = color.FgRed
	}
	w.printf("%s %s%s\n", o.paint(shade, kind+" "+f.Rule.ID+" "+f.Rule.Name+":"), f.labelled(f.Message), remark)
}

// title writes what is wrong, and where.
func (w *writer) title(f *Finding, o TextOptions) {
	w.firstLine(f, o, "")
	w.printf("   --> %s\n", f.Pos)
}

// paint makes words bold and gives them a colour, if the options allow that.
func (o TextOptions) paint(shade color.Attribute, words string) Raw {
	pen := color.New(shade, color.Bold)
	if o.Color {
		pen.EnableColor()
	} else {
		pen.DisableColor()
	}
	return Raw(pen.Sprint(Plain(words)))
}

// The classes of findings, as reports name them.
const (
	violation    = "violation"
	inconclusive = "inconclusive"
	aboutTrace   = "trace"
	alarm        = "alarm" // raised by the implementation itself
)

func (f *Finding) class() string {
	switch {
	case f.Rule.Quality():
		return aboutTrace
	case f.Rule.Alarm():
		return alarm
	case f.Open:
		return inconclusive
	}
	return violation
}

// Otherwise returns the innocent explanation of an inconclusive finding, such as a missing line. It is empty for a
// violation.
func (f *Finding) Otherwise() string {
	switch {
	case !f.Open:
		return ""
	case f.Unless != "":
		return f.Unless
	case f.Doubtful: // states from before Alternative have only the mark
		return cmp.Or(f.Alternative, "something has happened that the log, the configuration or the specification does not show")
	case f.Twice():
		return "this line was written twice, and the server is not at fault"
	case f.Sent.Line == 0:
		return "a line is missing before this one, and the server is not at fault"
	}
	return "the message of " + f.Sent.within() + " has arrived, the line that says so is missing, and the server is not at fault"
}

// Withdrawn writes that a reported violation is no longer certain.
func Withdrawn(out io.Writer, f *Finding) error {
	if !f.Withdrawn {
		return nil
	}
	_, err := Fprintf(out, "%s %s at %s: withdrawn as a violation; later lines show that the trace does not prove it\n",
		f.Rule.ID, f.Rule.Name, f.Pos.within())
	return err
}

// Repeats writes how often a finding was repeated.
func Repeats(out io.Writer, f *Finding) error {
	if f.Folded == 0 {
		return nil
	}
	_, err := Fprintf(out, "%s %s: %s\n", f.Rule.ID, f.Rule.Name, andMore(f.Folded, f.Pos, f.Last))
	return err
}

// andMore counts the repeats of a finding.
func andMore(n int, first, last Position) string {
	if n == 1 {
		return fmt.Sprintf("and 1 more at %s", last)
	}
	return fmt.Sprintf("and %d more like the one at %s, the last at %s", n, first.within(), last)
}

// Afterwards writes what has become of the findings since they were printed: which are withdrawn, and which were repeated. A
// finding that only agrees with another was not printed by itself, and neither are its repeats.
func Afterwards(out io.Writer, r *Report, o TextOptions) (err error) {
	printed := slices.DeleteFunc(slices.Clone(r.Findings), func(f *Finding) bool { return r.isLeftToSummary(f, o) })
	o.Verbose = o.Verbose || !o.AfterFindings
	for _, f := range printed {
		err = errors.Join(err, Withdrawn(out, f))
	}
	w := &writer{w: out, columns: o.Width, err: err}
	for _, alike := range r.alikeFaults(printed, o) {
		w.repeats(r, alike, o)
	}
	return w.err
}

// field writes a labelled text, wrapped under its own column.
func (w *writer) field(label, text string) {
	if text == "" {
		return
	}
	line, indent := w.margin(label), w.margin("")
	used := len(line)
	words := wordsOf(text)
	for i, word := range words {
		if i < len(words)-1 {
			word += " "
		}
		n := utf8.RuneCountInString(word)
		if used+n > w.lineWidth() && used > len(indent) {
			w.printf("%s\n", strings.TrimRight(line, " "))
			line, used = indent, len(indent)
		}
		line += word
		used += n
	}
	w.printf("%s\n", strings.TrimRight(line, " "))
}

// margin returns a label, padded to the width of its column.
func (w *writer) margin(label string) string {
	if w.isWide {
		return wideMargin(label)
	}
	return fmt.Sprintf("  %-8s", label)
}

func wideMargin(label string) string { return fmt.Sprintf("  %-*s", len("not checked  "), label) }

// excerpt shows the pieces of the source line that matter, with carets below.
func excerpt(w *writer, f *Finding) {
	number := strconv.FormatUint(f.Pos.Line, 10)
	room := w.lineWidth() - len(number) - 3
	text, marks := window(f.Line, f.Spans, room)
	w.printf("%s | %s\n", number, text)
	if strings.Contains(marks, "^") {
		w.printf("%s | %s\n", strings.Repeat(" ", len(number)), strings.TrimRight(marks, " "))
	}
}

// condition underlines the false condition in the user's specification.
func condition(w *writer, c *spec.Condition) {
	number := strconv.Itoa(c.Line)
	text := strings.ReplaceAll(c.Text, "\t", " ")
	from, to := min(c.From, len(text)), min(c.To, len(text))
	w.printf("   --> %s\n%s | %s\n", c.Place, number, text)
	w.printf("%s | %s%s%s\n", strings.Repeat(" ", len(number)), strings.Repeat(" ", utf8.RuneCountInString(text[:from])),
		strings.Repeat("^", max(1, utf8.RuneCountInString(text[from:max(from, to)]))), c.Values)
}

// window cuts a line to width columns so that its spans show. Every byte that is
// not printable is one column, so that the carets stay below what they mark.
func window(line []byte, spans [][2]int, width int) (text, marks string) {
	sort.Slice(spans, func(i, j int) bool { return spans[i][0] < spans[j][0] })
	var pieces []piece
	if len(line) <= width {
		pieces = []piece{{0, len(line)}}
	} else if fields := wholeFields(line, spans, width); fields != nil {
		pieces = fields
	} else if len(spans) == 0 {
		pieces = []piece{{0, width - 1}}
	} else {
		marked := 0
		for _, s := range spans {
			marked += s[1] - s[0]
		}
		margin := max(4, (width-marked)/len(spans)-2)
		used := 0
		// Most of the margin goes before a span, where its key is. Pieces that touch are merged.
		for _, s := range spans {
			from, to := max(0, s[0]-margin*4/5), min(len(line), s[1]+margin/5)
			if n := len(pieces); n > 0 && from <= pieces[n-1].to+1 {
				from = pieces[n-1].to
				if to <= from {
					continue
				}
				if used+to-from+2 > width {
					break
				}
				pieces[n-1].to = to
				used += to - from
				continue
			}
			if used+to-from+2 > width {
				to = from + max(0, width-used-2)
				if to <= s[0] {
					break
				}
			}
			pieces = append(pieces, piece{from, to})
			used += to - from + 1
		}
	}
	var t, c strings.Builder
	end := 0
	// Draw the pieces, with "…" for each gap and "^" below each span.
	for _, p := range pieces {
		if p.from > end {
			t.WriteRune('…')
			c.WriteByte(' ')
		}
		for i := p.from; i < p.to; {
			r, n := utf8.DecodeRune(line[i:])
			if r == utf8.RuneError && n == 1 || !Printable(r) {
				r = '·'
			}
			t.WriteRune(r)
			mark := byte(' ')
			for _, s := range spans {
				if i >= s[0] && i < s[1] {
					mark = '^'
				}
			}
			c.WriteByte(mark)
			i += n
		}
		end = p.to
	}
	if end < len(line) {
		t.WriteRune('…')
	}
	return t.String(), c.String()
}

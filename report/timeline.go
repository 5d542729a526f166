package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/fatih/color"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story"
)

// TimelineOptions say which part of a timeline is written, and how.
type TimelineOptions struct {
	Color bool
	ASCII bool  // for terminals without Unicode
	All   bool  // every moment, also where there are very many
	From  Bound // the part that is written
	To    Bound
}

// maxLanes is how many servers can have a lane. With more, no lanes are drawn.
const maxLanes = 12

// signs are the signs of a timeline.
type signs struct {
	leads, follows, asks             string
	won, lost, granted, refused      string
	start, stop, over, snapshot, via string
	remark, breach, trouble, event   string
	led, storm                       string // in the strip
}

var (
	unicodeSigns = signs{"┃", "│", "┆", "◆", "◇", "●", "✗", "┬", "┴", "╹", "▣", "─", "▾", "✗", "!", "▶", "█", "▲"}
	asciiSigns   = signs{"#", "|", ":", "*", "o", "+", "x", "T", "_", "'", "S", "-", "v", "x", "!", ">", "#", "^"}
	ascii        = strings.NewReplacer(" · ", "; ", "→", "->", "←", "<-", "…", "...", "≥", ">=", "≤", "<=", "µ", "u")
)

// timeline writes the moments of a story, one below the other.
type timeline struct {
	*writer
	*Report
	TimelineOptions
	signs
	servers []spec.ID // with a lane, by name
	width   int       // of the column with the time
	folded  uint64    // how many consequences have no row
}

// Timeline writes what happened in a trace: first the head, then a row for each moment, with
// a lane for each server.
func Timeline(out io.Writer, r *Report, o TimelineOptions) error {
	w := newTimeline(out, r, o)
	w.head(r, slices.DeleteFunc(r.entries(), w.outside), "")
	switch s := r.Story; {
	case s != nil && s.Group == nil && len(s.Parts) == 0 && len(s.Incidents) > 0: // they are all that there is to show
	case s == nil || s.Group == nil:
		w.printf("There is no timeline: %s.\n", whyNoTimeline(r))
	case len(s.Moments) == 0 && len(s.Incidents) > 0:
	case len(s.Moments) == 0:
		w.printf("No election, start or stop was recognised in these lines.\n")
	default:
		w.rows()
	}
	return w.err
}

func newTimeline(out io.Writer, r *Report, o TimelineOptions) *timeline {
	w := &timeline{writer: &writer{w: out}, Report: r, TimelineOptions: o, signs: unicodeSigns}
	if o.ASCII {
		w.signs = asciiSigns
	}
	if s := r.Story; s != nil && s.Group != nil {
		w.servers = s.Servers()
		slices.SortFunc(w.servers, func(a, b spec.ID) int { return natural(s.Group.Label(a), s.Group.Label(b)) })
	}
	return w
}

// whyNoTimeline says why there is no timeline.
func whyNoTimeline(r *Report) string {
	if r.Story != nil && len(r.Story.Parts) > 1 {
		return fmt.Sprintf("these lines cover %d Raft groups; choose one with --group", len(r.Story.Parts))
	}
	return "no line was checked"
}

func (w *timeline) rows() {
	if len(w.servers) > maxLanes {
		w.servers = nil
	}
	rows := w.chosen()
	if len(rows) == 0 {
		w.printf("\nNo moment lies between --from and --to.\n")
		return
	}
	w.strip()
	for _, row := range rows {
		w.width = max(w.width, utf8.RuneCountInString(w.time(row)))
	}
	w.printf("\n%s\n", strings.TrimRight(w.legend(), " "))
	for _, row := range rows {
		w.row(row)
	}
	if w.folded > 0 {
		w.printf("\nWhat follows from the incidents is left out (%s); --all shows it.\n", prose.Plural(w.folded, "line"))
	}
}

// legend names the lanes: by numbers, unless the names themselves are that short.
func (w *timeline) legend() string {
	line, names := strings.Repeat(" ", w.width+4), ""
	short := !slices.ContainsFunc(w.servers, func(id spec.ID) bool { return len(w.Story.Group.Label(id)) > 1 })
	for k, id := range w.servers {
		name := w.Story.Group.Label(id)
		if short {
			line += name + " "
			continue
		}
		sign := string("123456789abc"[k])
		line += sign + " "
		if sign != name {
			names += fmt.Sprintf("%s %s · ", sign, w.Story.Name(id))
		}
	}
	if names = strings.TrimSuffix(names, " · "); w.ASCII {
		names = ascii.Replace(names)
	}
	return line + "  " + names
}

// row is one row of a timeline: a moment, or a line that belongs to a violation.
type row struct {
	at     story.Place
	moment *story.Moment
	mark   string // in front of the lanes
	text   string
	server spec.ID // only for evidence and incidents
	breach bool

	incident *story.Incident // the incident that begins here; server is its lane, if it has one

	finding  *Finding // the violation that the row belongs to
	unplaced bool     // its time is unknown, or shown in the row above
}

// row writes a row. The lanes continue beside wrapped text.
func (w *timeline) row(r row) {
	lanes, below := w.lanes(r), w.plain(r.at)
	if r.moment != nil && r.moment.Last.Known() {
		below = w.plain(r.moment.Last)
	}
	left := w.width + 4 + 2*len(w.servers)
	if w.ASCII {
		r.text = ascii.Replace(r.text)
	}
	lines := wrap(Plain(r.text), max(30, 99-left))
	for k, text := range lines {
		at, mark, signs := "", " ", below
		if k == 0 {
			at, mark, signs = w.time(r), cmp.Or(r.mark, " "), lanes
		}
		if r.incident != nil {
			text = w.paint(color.Bold, text)
		}
		if r.breach {
			text = w.paint(color.FgRed, text)
		}
		w.printf("%s\n", Raw(strings.TrimRight(fmt.Sprintf("%-*s %s  %s %s", w.width, at, mark, signs, text), " ")))
	}
}

// lanes draws the lanes at a row, with the signs of its moment on them.
func (w *timeline) lanes(r row) string {
	on := map[spec.ID]string{}
	linked := false
	if m := r.moment; m != nil {
		linked = w.marks(m, on)
	} else if r.incident != nil {
		on[r.server] = w.trouble
	} else if r.server != spec.Nil {
		on[r.server] = w.granted
	}
	first, last := len(w.servers), -1
	for k, id := range w.servers {
		if on[id] != "" {
			first, last = min(first, k), k
		}
	}
	var line strings.Builder
	for k, id := range w.servers {
		between := linked && k >= first && k < last
		sign := on[id]
		if sign == "" {
			sign = w.lane(id, r.at)
		}
		if sign == " " && linked && k > first && k < last {
			sign = w.via
		}
		line.WriteString(sign)
		if between {
			line.WriteString(w.via)
		} else {
			line.WriteByte(' ')
		}
	}
	return line.String()
}

// marks puts the signs of a moment on the lanes. linked says that a line joins them.
func (w *timeline) marks(m *story.Moment, on map[spec.ID]string) (linked bool) {
	all := func(sign string) {
		on[m.Server] = sign
		for _, id := range m.With {
			on[id] = sign
		}
	}
	switch m.Kind {
	case story.Election, story.Leads:
		granted, refused := w.Story.Answers(m)
		for _, id := range granted {
			on[id] = w.granted
		}
		for _, id := range refused {
			on[id] = w.signs.refused
		}
		if on[m.Server] = w.lost; m.Won || m.Rival || m.Kind == story.Leads {
			on[m.Server] = w.won
		}
		return true
	case story.Refused:
		all(w.signs.refused)
		on[m.Server] = w.lost
		return true
	case story.Start:
		all(w.start)
	case story.Stop:
		all(w.stop)
	case story.Over:
		all(w.over)
	case story.Snapshot:
		all(w.snapshot)
	case story.Troubled:
		on[m.Server] = w.trouble
	}
	return false
}

// plain draws the lanes without a moment.
func (w *timeline) plain(p story.Place) string {
	var line strings.Builder
	for _, id := range w.servers {
		line.WriteString(w.lane(id, p) + " ")
	}
	return line.String()
}

// lane is the sign of one server at a place.
func (w *timeline) lane(id spec.ID, p story.Place) string {
	now := w.Story.At(id, p)
	sign := " "
	switch now.Role {
	case spec.Leader:
		sign = w.leads
	case spec.Follower:
		sign = w.follows
	case spec.Candidate, spec.PreCandidate:
		sign = w.asks
	}
	return w.paint(hues[now.Term%uint64(len(hues))], sign)
}

// hues are the colours of terms, in turn. Red is for violations.
var hues = []color.Attribute{color.FgBlue, color.FgYellow, color.FgGreen, color.FgMagenta, color.FgCyan}

func (w *timeline) paint(hue color.Attribute, text string) string {
	if !w.Color {
		return text
	}
	c := color.New(hue)
	c.EnableColor()
	return c.Sprint(text)
}

// time writes the time of a row: the time of day; the time since the first moment in a run too
// short for that; the line, if the lines have no time.
func (w *timeline) time(r row) string {
	first, p := w.first(), r.at
	switch t := time.Unix(0, p.Time).UTC(); {
	case r.unplaced:
		return ""
	case p.Time == 0 && w.Files == "":
		return w.Report.Place(p.Ref).within()
	case p.Time == 0:
		return ""
	case w.Story.Brief() && w.Lines.Checked > maxMoments: // a test, and no excerpt
		return fmt.Sprintf("%.2f ms", float64(p.Time-first.Time)/1e6)
	case w.Story.Long():
		return t.Format("Jan 02 15:04:05")
	default:
		return t.Format("15:04:05.000")
	}
}

// first is where the story begins.
func (w *timeline) first() story.Place {
	if len(w.Story.Moments) == 0 {
		return w.Story.Incidents[0].From
	}
	return w.Story.Moments[0].Place
}

// wrap breaks a text into lines of at most width columns.
func wrap(text string, width int) (lines []string) {
	line := ""
	for _, word := range strings.Fields(text) {
		if line != "" && utf8.RuneCountInString(line)+1+utf8.RuneCountInString(word) > width {
			lines, line = append(lines, line), ""
		}
		line = strings.TrimPrefix(line+" "+word, " ")
	}
	return append(lines, line)
}

// natural compares names as people do: n2 before n10.
func natural(a, b string) int {
	if c := cmp.Compare(len(a), len(b)); c != 0 && strings.TrimRight(a, "0123456789") == strings.TrimRight(b, "0123456789") {
		return c
	}
	return cmp.Compare(a, b)
}

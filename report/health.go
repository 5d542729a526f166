package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/dustin/go-humanize"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file writes the health of a cluster as text and as JSON, and derives an exit status from it. The health says whether the cluster
// works at the end of the input, whatever rules it has broken before. Package health decides it.

// isHealthOfLogs reports whether the logs have decided the health. The section on the state at their end then reports it.
func (r *Report) isHealthOfLogs() bool {
	return r.Health != nil && r.Health.Groups[0].Source == health.Logs
}

// health writes the state of the members, and what to do about that.
func (w *writer) health(r *Report, verbose bool) {
	h := r.Health
	isAskedFor := r.healthExitCode() != 0
	if how := health.HowToDecide(h); how != "" && (isAskedFor || h != nil && r.worst() == nil) {
		w.field("health", "unknown. "+how)
	}
	switch {
	case h == nil:
		return
	case !r.isHealthOfLogs():
		w.field("status", h.Text()+" "+h.Conclusion())
		w.members(h)
	case r.Status != nil:
		w.field("status", r.Status.Text)
		fallthrough
	case verbose:
		w.members(h)
	}
	w.fieldOrSteps("next", r.healthStep().Text)
}

// healthStep is the next step for the state at the end. It is empty if the logs have decided the health and show an
// accident, an incident that has lost data, because the advice for that comes first.
func (r *Report) healthStep() advice.Step {
	if r.isHealthOfLogs() && r.accidents() != nil {
		return advice.Step{}
	}
	return r.Health.Next()
}

// members writes a table with a row for each member. An arrow marks those that differ from the others.
func (w *writer) members(h *health.Health) {
	rows := h.Rows()
	if rows == nil {
		return
	}
	known := func(n uint64, text string) string {
		if n == 0 {
			return "-"
		}
		return text
	}
	var text strings.Builder
	columns := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	showsAddresses := slices.ContainsFunc(rows, func(m health.Row) bool { return !strings.Contains(m.Name, m.Address) })
	withAddress := func(name, address string) string {
		if !showsAddresses {
			return name
		}
		return name + "\t" + cmp.Or(address, "-")
	}
	fmt.Fprintf(columns, "  %s\trole\t%s\tposition\tdatabase\tstate\tnote\n", withAddress("member", "address"), h.Groups[0].Words.Term)
	for _, m := range rows {
		mark, name := " ", m.Name
		if m.Differs {
			mark = "→"
		}
		if rows[0].Group != rows[len(rows)-1].Group {
			name += " in " + m.Group
		}
		fmt.Fprintf(columns, "%s %s\t%s\t%s\t%s\t%s\t%s\t%s\n", mark, withAddress(Plain(name), Plain(m.Address)), m.Role, known(m.Term, prose.Thousands(m.Term)),
			known(m.Position, prose.Thousands(m.Position)), known(m.Size, humanize.Bytes(m.Size)), m.Condition, Plain(m.Note()))
	}
	_ = columns.Flush() // a builder cannot fail
	for row := range strings.Lines(text.String()) {
		w.printf("%s%s\n", w.margin("")[2:], strings.TrimRight(row, " \n"))
	}
}

// healthExitCode is the exit status that --fail-on asks for because of the health.
func (r *Report) healthExitCode() int {
	switch word := r.Health.Word(); {
	case !r.failsOn("down") && !r.failsOn("degraded"):
	case word == health.Down, word == health.Degraded && r.failsOn("degraded"):
		return 1
	case word == health.Unknown:
		return 4
	}
	return 0
}

// healthOf is the health of several traces: the worst of those that decide.
func healthOf(rs []*Report) health.Word {
	if len(rs) == 0 {
		return health.Unknown
	}
	return slices.MinFunc(deciding(rs), func(a, b *Report) int { return health.Compare(a.Health.Word(), b.Health.Word()) }).Health.Word()
}

// quorumDocument is what the health rests on.
type quorumDocument struct {
	Text        string          `json:"text"`
	Leader      string          `json:"leader,omitempty"`
	AccordingTo string          `json:"accordingTo,omitempty"`
	Voters      int             `json:"voters,omitempty"`
	Spare       *int            `json:"spare,omitempty"`
	Members     []voterDocument `json:"members"`
	RestsOn     []string        `json:"restsOn,omitempty"`
	Assumes     string          `json:"assumes,omitempty"`
	Next        string          `json:"next,omitempty"`
	NextChanges bool            `json:"nextChanges,omitempty"`
}

type voterDocument struct {
	Name     string `json:"name"`
	Address  string `json:"address,omitempty"`
	Group    string `json:"group,omitempty"`
	Role     string `json:"role"`
	State    string `json:"state"`
	Term     uint64 `json:"term,omitempty"`
	Position uint64 `json:"position,omitempty"`
	Size     uint64 `json:"size,omitempty"`
	Note     string `json:"note,omitempty"`
	At       string `json:"at,omitempty"`
	Differs  bool   `json:"differs,omitempty"`
}

func (r *Report) quorumDocument() *quorumDocument {
	h := r.Health
	if h == nil {
		return nil
	}
	a, next := h.Weakest(), r.healthStep()
	d := &quorumDocument{
		Text: h.Text() + " " + cmp.Or(h.Conclusion(), health.HowToDecide(h)), Leader: a.Leader.Leader, AccordingTo: a.Leader.By, Voters: a.Counted,
		Members: []voterDocument{}, RestsOn: a.Guesses, Assumes: a.Assumes(), Next: next.Text, NextChanges: next.Changes,
	}
	if a.Counted > 0 {
		d.Spare = &a.Spare
	}
	for _, m := range h.Rows() {
		if m.Line != 0 && r.Place != nil {
			m.At = r.Place(m.Line).String()
		}
		d.Members = append(d.Members, voterDocument{m.Name, m.Address, m.Group, m.Role, m.Condition.String(), m.Term, m.Position, m.Size, m.Note(), m.At, m.Differs})
	}
	return d
}

package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/replay"
)

// SituationsOf sums the situations of several traces. It is nil if none of them shows the messages of a Raft.
func SituationsOf(rs []*Report) (sum []replay.Situation) {
	for _, r := range rs {
		sum = replay.AddSituations(sum, r.Summary.Situations)
	}
	return sum
}

// Demanded returns the situations that a list of names stands for. A topic stands for its situations, and "all" for all of
// them. A name after a minus sign takes them out again, together with their special cases.
func Demanded(list []string) (names []string, err error) {
	var all []string
	caseOf, standsFor := map[string]string{}, map[string][]string{}
	for _, s := range replay.Situations() {
		all = append(all, s.Name)
		caseOf[s.Name] = s.CaseOf
		standsFor[s.Name], standsFor[s.Topic] = []string{s.Name}, append(standsFor[s.Topic], s.Name)
	}
	standsFor["all"] = all
	for i, item := range list {
		name, excluded := strings.CutPrefix(item, "-")
		meant := standsFor[name]
		if meant == nil {
			return nil, fmt.Errorf("unknown situation %q; there are %s, and the topics %s",
				name, strings.Join(all, ", "), strings.Join(replay.SituationTopics(), ", "))
		}
		if excluded && i == 0 {
			names = slices.Clone(all)
		}
		names = slices.DeleteFunc(names, func(n string) bool { return slices.Contains(meant, n) || excluded && caseOf[n] == name })
		if !excluded {
			names = append(names, meant...)
		}
	}
	return names, nil
}

// Unmet returns an error that names the demanded situations which never occurred, or nil if there are none.
func Unmet(sum []replay.Situation, demanded []string) error {
	if sum == nil {
		sum = replay.Situations()
	}
	absent := slices.DeleteFunc(absentOf(sum), func(s replay.Situation) bool { return !slices.Contains(demanded, s.Name) })
	if len(absent) == 0 {
		return nil
	}
	var text strings.Builder
	(&writer{w: &text}).absent(absent)
	return fmt.Errorf("%d of the required situations never occurred:\n%s", len(absent), strings.TrimSuffix(text.String(), "\n"))
}

func absentOf(sum []replay.Situation) []replay.Situation {
	return slices.DeleteFunc(slices.Clone(sum), func(s replay.Situation) bool { return s.Count > 0 })
}

// Situations writes how often each situation has occurred, and how to cause those that never did.
func Situations(out io.Writer, sum []replay.Situation) error {
	w := &writer{w: out}
	if w.seen(sum) {
		for _, topic := range replay.SituationTopics() {
			w.topic(slices.DeleteFunc(slices.Clone(sum), func(s replay.Situation) bool { return s.Topic != topic }))
		}
		if len(absentOf(sum)) > 0 {
			w.printf("  `tracecheck explain NAME` says what a situation is, and which bug it finds\n")
		}
	}
	return w.err
}

// seen writes the situations that have occurred, and reports whether any can be counted.
func (w *writer) seen(sum []replay.Situation) bool {
	if sum == nil {
		w.printf("situations: none can be counted, because no trace shows the messages of a Raft\n")
		return false
	}
	var counts []string
	for _, s := range sum {
		if s.Count > 0 {
			counts = append(counts, fmt.Sprintf("%s (%s)", s.Name, prose.Thousands(s.Count)))
		}
	}
	w.printf("situations: %d of %d occurred\n", len(counts), len(sum))
	w.field("seen", strings.Join(counts, ", "))
	return true
}

// topic says briefly how to cause the absent situations of one topic. If the Raft may lack the topic altogether, one
// sentence is enough.
func (w *writer) topic(all []replay.Situation) {
	absent := absentOf(all)
	if len(absent) == 0 {
		return
	}
	first := absent[0]
	if first.Optional() && len(absent) == len(all) {
		w.wrapped("  ", fmt.Sprintf("%s: 0 of %d. %s", first.Topic, len(all), toBegin(all)))
		return
	}
	w.printf("  %s: %d of %d. How to cause those that are missing:\n", first.Topic, len(all)-len(absent), len(all))
	for _, s := range absent {
		how := s.How
		if s.NeedsSteps {
			how += "; RPCs alone cannot show it"
		}
		w.wrapped(fmt.Sprintf("    %-31s", s.Name), how)
	}
}

// toBegin says how to cause the first situation of a topic.
func toBegin(topic []replay.Situation) string {
	text := "To begin, " + topic[0].How + "."
	if !slices.ContainsFunc(topic, func(s replay.Situation) bool { return !s.NeedsRestarts }) {
		return text + showRestarts
	}
	if !slices.ContainsFunc(topic, func(s replay.Situation) bool { return !s.NeedsSteps }) {
		return text + recordState
	}
	return text
}

// What a trace needs for some situations.
const (
	showRestarts = ` The trace must show the restart: in an RPC trace, with a line such as {"restart":"a"}.`
	recordState  = " RPCs alone cannot show this situation; record the state, too."
)

// absent says how to cause some situations. If a wider one is absent too, its special cases are only named.
func (w *writer) absent(situations []replay.Situation) {
	isAbsent, casesOf := map[string]bool{}, map[string][]string{}
	for _, s := range situations {
		isAbsent[s.Name], casesOf[s.CaseOf] = true, append(casesOf[s.CaseOf], s.Name)
	}
	for _, s := range situations {
		if isAbsent[s.CaseOf] {
			continue
		}
		text := fmt.Sprintf("%s: %s. To find %s, %s.", s.Name, s.What, s.Finds, s.How)
		if cases := casesOf[s.Name]; cases != nil {
			text += " Its special cases never occurred either: " + strings.Join(cases, ", ") + "."
		}
		if s.NeedsRestarts {
			text += showRestarts
		}
		if s.NeedsSteps {
			text += recordState
		}
		w.field("never", text)
	}
}

// Untested says in one sentence which situations never occurred. It is empty if all did, or if none can be counted.
func Untested(sum []replay.Situation) string {
	const listed = 6
	var names []string
	for _, s := range absentOf(sum) {
		names = append(names, s.Name)
	}
	absent := len(names)
	if absent == 0 {
		return ""
	}
	if absent > listed {
		names = append(names[:listed-1], fmt.Sprintf("and %d more", absent-listed+1))
	}
	return fmt.Sprintf("%d of %d situations in which Rafts go wrong never occurred: %s", absent, len(sum), strings.Join(names, ", "))
}

// Thoroughness writes what the passes of a run leave open, below its last verdict: the notes that the short summaries
// have left out, each once, and the situations that never occurred. all lists every situation.
//
// Unless all is set, the situations are listed only with -v, and if a trace is from the user's own recorder.
func Thoroughness(out io.Writer, rs []*Report, o TextOptions, all bool) error {
	w := &writer{w: out, columns: o.Width, isWide: true}
	w.sharedNotes(rs, o)
	w.isWide = false
	sum := SituationsOf(rs)
	ofTests := slices.ContainsFunc(rs, func(r *Report) bool { return r.Summary.OwnRecorder })
	switch {
	case w.err != nil:
	case all && o.Verbose:
		w.seen(sum)
		w.absent(absentOf(sum))
	case all, o.Verbose && ofTests:
		return Situations(out, sum)
	}
	return w.err
}

// Covered writes what was checked in a trace and what was not.
func Covered(out io.Writer, r *Report) error {
	w := &writer{w: out}
	w.aspects(r, "", false)
	if r.mayReassure() {
		w.aspect("", missedBugs(r.Summary.Unseen))
	}
	return w.err
}

// Limits returns the notes that say what was not checked in a trace of calls, and why.
func (r *Report) Limits() []replay.Note {
	return slices.DeleteFunc(slices.Clone(r.Summary.Notes), func(n replay.Note) bool {
		return n.Topic != "voters" && n.Topic != "hidden" && !strings.HasPrefix(n.Text, "not found")
	})
}

func (w *writer) sharedNotes(rs []*Report, o TextOptions) {
	const most = 8
	var notes []replay.Note
	traces := map[replay.Note]uint64{}
	for _, r := range rs {
		if !r.Short(o) {
			continue
		}
		for _, note := range r.Limits() {
			note.At = 0 // each trace has its own
			if traces[note]++; traces[note] == 1 {
				notes = append(notes, note)
			}
		}
	}
	for _, note := range notes[:min(len(notes), most)] {
		w.field(note.Topic, fmt.Sprintf("in %s, %s", prose.Plural(traces[note], "trace"), note.Text))
	}
}

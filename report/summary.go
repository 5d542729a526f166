package report

import (
	"io"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/spec"
)

// Summary writes the outcome of one trace: the verdict in one line, what happened, and how much was checked. The first
// line is enough for a trace that passes among others.
func Summary(out io.Writer, r *Report, o TextOptions) error {
	w := &writer{w: out, columns: o.Width}
	s := r.Summary
	hasTable := s.Verdict == replay.Conforms && !o.Verbose
	w.isWide = hasTable || !o.Verbose && r.mayReassure() // as "not checked" may be among the labels
	w.printf("%s: %s%s: %s\n", r.verdict(), r.emergency(), r.shortName(o)+r.besideLogs(), r.afterEmergency())
	w.skipped(r.Use)
	w.hazards(r)
	w.stalls(r)
	if r.Short(o) {
		w.opening(r.ending())
		if a := s.Account; a != nil && (a.Changes+a.Compared > 0 || a.Clients != nil || a.Elections != nil) {
			w.data(r, false) // "was anything lost?" deserves an answer even then
		}
		w.aspect("guessed", r.guessed(r.guessedLinks(), 1)...)
		notable := r.Notable()
		w.unexplained(r, notable[:min(len(notable), 1)])
		return w.err
	}
	onlyRepeats := r.onlyRepeats(o)
	if onlyRepeats && r.isOfTest() { // one more test with the same bugs
		w.brokenRules(r)
		return w.err
	}
	entries := w.opening(r.entries())
	if o.Verbose || !r.needsRows() {
		w.questions(r, o.Asked)
		w.mappingQuestions(r)
	}
	w.replicas(r)
	w.health(r, o.Verbose)
	for k, e := range entries {
		if !o.Verbose && e.incident != nil && r.wasPlanned(e.incident) {
			entries[k].Next = ""
		}
	}
	standsAbove := o.AfterFindings && !onlyRepeats && len(r.faults(r.Findings, o)) == 1
	listsRules := r.needsListOfRules(standsAbove)
	hasCause := len(r.accidents()) > 0 // it comes before the rules that it has broken
	if listsRules && !hasCause {
		w.brokenRules(r)
	}
	if standsAbove || listsRules {
		entries = slices.DeleteFunc(entries, func(e entry) bool { return e.repeats })
	}
	isAdvised := slices.ContainsFunc(entries, func(e entry) bool { return e.Next != "" })
	if hasTable && r.isOfTest() && !r.hasRows() && !isAdvised { // a test changes its leaders on purpose
		entries = slices.DeleteFunc(entries, func(e entry) bool { return e.incident == nil })
	}
	w.head(r, entries, "  ")
	if listsRules && hasCause {
		w.brokenRules(r)
	}
	w.data(r, true)
	w.unreadData(r)
	w.history(r)
	w.secondOpinion(r)
	if hasTable {
		w.passTable(r, o, isAdvised || r.Health.Headline() != "")
		return w.err
	}

	if f := r.spoiler(); f != nil && s.Verdict == replay.Inconclusive {
		w.field("help", f.Help)
	}
	if s.Verdict == replay.Inconclusive && s.Unanswered && r.Setting != "" {
		w.field("help", "to log enough for a verdict, "+r.Setting)
	}
	mayLackLines := slices.ContainsFunc(r.Findings, r.isDecidedIfComplete)
	mayBeComplete := !s.Records() && !s.Spoilt && r.Against == ""
	if r.needsRows() {
		w.rowsAsNextStep(r)
	} else if mayLackLines && mayBeComplete && s.Verdict == replay.Inconclusive {
		w.field("certain", "number the lines of each server, or say that none is missing (--complete), to rule out a missing line")
	}
	w.unseen(r.unseenInPass())
	if u := s.Unseen; u != nil && r.hasRows() && s.Verdict == replay.Inconclusive && s.Unanswered {
		w.field("more", u.Next())
	}
	for _, note := range r.notes(o.Verbose) {
		w.note(r, note)
	}
	w.aspect("assumed", r.unproved(o.Verbose)...)
	if o.Verbose {
		w.field("unknown", r.unknownEventsText())
		w.otherUnexplained(r)
		w.aspect("guessed", r.guessed(r.Assumed.Guesses(), len(r.Assumed))...)
		w.leftOut(r)
	} else {
		w.aspect("servers", r.roster())
		w.aspect("guessed", r.briefGuesses()...)
	}
	if o.Verbose && r.Adapter != "" {
		w.fullAccount(r)
	} else {
		w.briefAccount(r)
	}
	return w.err
}

func isPlan(note replay.Note) bool { return note.Topic == "next" }

// note writes a note. The rescue of lost records comes before the steps for Kafka's partitions, under the same label.
func (w *writer) note(r *Report, note replay.Note) {
	label := note.Topic
	if isPlan(note) && r.rescue() != "" {
		w.field(label, r.rescue())
		label = ""
	}
	w.fieldOrSteps(label, note.Text)
}

// notes returns the notes to print, each with its place.
func (r *Report) notes(verbose bool) (notes []replay.Note) {
	for _, note := range r.Summary.Notes {
		if !verbose && r.isForVerbose(note) {
			continue
		}
		if note.At != 0 && r.Place != nil {
			note.Text = r.at(r.Place(note.At)) + ": " + note.Text
		}
		notes = append(notes, note)
	}
	return notes
}

// shortName names the trace by the folder of its files. Other traces may share that folder, so among many the files
// stay, without it.
func (r *Report) shortName(o TextOptions) string {
	switch {
	case r.Folder == "", !strings.Contains(r.Trace, ", "): // one file may hold the logs of all servers
		return r.Trace
	case o.Many:
		return strings.ReplaceAll(r.Trace, ", "+r.Folder, ", ")
	}
	return r.Folder
}

// Short reports whether one line is enough for a trace: it is one of many, and nothing is wrong with it.
func (r *Report) Short(o TextOptions) bool {
	if r.hasPartitionSteps() {
		return false
	}
	return o.Many && !o.Verbose && (r.ExitCode() == 0 && r.Summary.Verdict != replay.Loss && !asks(r) && !r.needsItsHealth() || r.Empty())
}

// at formats a position. It includes the file only if the trace has several, and leaves out their common folder.
func (r *Report) at(p Position) string {
	isOtherPiece := p.Source != r.Trace && ingest.PieceOf(p.Source).Log == r.Trace // a followed log is named after its newest one
	if r.Files != "" || isOtherPiece || r.Held != nil || r.History != nil && !r.History.Alone {
		p.Source = strings.TrimPrefix(p.Source, r.Folder)
		return p.String()
	}
	return p.within()
}

// FactNames returns the names of a set of facts: "terms", "votes".
func FactNames(f spec.Facts) []string {
	names := []string{}
	for i, name := range spec.FactNames {
		if f&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// isDecidedIfComplete reports whether --complete would make a violation of a finding.
func (r *Report) isDecidedIfComplete(f *Finding) bool {
	switch {
	case !f.Open, f.hasOtherExplanation(), f.Twice(), f.RestsOn != nil:
		return false
	case r.Groups == nil || int(f.Group) >= len(r.Groups.List):
		return true
	}
	g := r.Groups.List[f.Group]
	needsOrder := g.Apart && g.Implied != 0 // only clocks order its files
	return !g.Complete && !g.Counted && !needsOrder
}

// hasOtherExplanation reports whether a finding would stay inconclusive even if no line were missing.
func (f *Finding) hasOtherExplanation() bool { return f.Unless != "" || f.Doubtful }

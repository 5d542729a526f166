package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/replay"
)

// A pass ends with one table: what was checked, what was not, and the next step. With -v it has the full account instead.

// passHeadline returns the size of a trace that conforms, and one statement: the worst news, if there is any.
func (r *Report) passHeadline() string {
	news := cmp.Or(r.gravest(), r.worstOfState(), r.worstIncident(false))
	if r.Health.Word() == health.Unknown && r.healthExitCode() == 0 { // a crash loop then says more than that its server is away
		news = cmp.Or(r.gravest(), r.worstIncident(true), news)
	}
	news = cmp.Or(census.Warning(r.InDoubt), news)
	if r.isDownUnplanned() { // the line begins with "down", and must say why
		news = r.worstOfState()
	}
	if suspicion := r.noteOn("suspected"); suspicion != "" {
		return joinClauses(outcome(r), news) + "; but see " + suspicion
	}
	if news != "" {
		return joinClauses(news, outcome(r)) + r.howItEnds()
	}
	return outcome(r) + cmp.Or(r.howItEnds(), r.luck(), r.littleChecked(), r.ofModule())
}

// noteOn returns the note on a topic that belongs into the headline, with its line; "" if there is none.
func (r *Report) noteOn(topic string) string {
	for _, note := range r.notes(true) {
		if note.Topic == topic {
			return note.Text
		}
	}
	return ""
}

// luck returns the end of the headline for a trace with a hazard.
func (r *Report) luck() string {
	if len(r.Summary.Hazards) == 0 {
		return ""
	}
	return "; a step was safe only by luck"
}

// littleChecked returns the end of the headline for a recording that may miss most of the classic bugs.
func (r *Report) littleChecked() string {
	if u := r.Summary.Unseen; u != nil && len(u.Bugs) > len(replay.Bugs())/2 {
		return "; little was checked"
	}
	return ""
}

// passTable writes the table. isAdvised says that a next step stands above it.
func (w *writer) passTable(r *Report, o TextOptions, isAdvised bool) {
	aspects, _ := r.covered()
	checked := []string{strings.Join(aspects, "; "), r.amount(), r.allowedByModule(), after("servers ", r.roster())}
	unchecked := append(r.decisiveUnread(), strings.Join(r.uncheckedInShort(), "; "), r.unknownEventsText())
	for _, note := range r.notes(false) {
		switch note.Topic {
		case "keys", "indexes", "profile", "reading", "files": // how the input was read
			checked = append(checked, note.Text)
		case "voters": // its text goes on from its topic
			unchecked = append(unchecked, "voters: "+note.Text)
		case "quorum", "gaps", "order", "likely", "unread", "more", "file", "tracer", "killed", "members":
			unchecked = append(unchecked, note.Text)
		default: // what happened, and what to do about it
			isAdvised = isAdvised || isPlan(note)
			w.note(r, note)
		}
	}
	unchecked = append(unchecked,
		after("it is assumed ", strings.Join(r.unproved(false), ", and ")),
		after("it is guessed ", r.withoutFolder(strings.Join(r.briefGuesses(), "; "))))
	if !o.Many { // the last lines say it of all traces
		unchecked = append(unchecked, untestedInPasses([]*Report{r}))
	}
	w.aspect("checked", checked...)
	w.aspect("not checked", append(unchecked, missedBugs(r.Summary.Unseen))...)
	w.aspect("next", r.stepAfterPass(isAdvised))
}

// after returns text behind its opening words, or "" if there is no text.
func after(opening, text string) string {
	if text == "" {
		return ""
	}
	return opening + text
}

// withoutFolder shortens the paths in a text, since the first line has their folder.
func (r *Report) withoutFolder(text string) string {
	return strings.NewReplacer(" "+r.Folder, " ", "("+r.Folder, "(").Replace(text)
}

// allowedByModule says what the built-in specification has checked, unless the headline does.
func (r *Report) allowedByModule() string {
	if strings.HasSuffix(r.passHeadline(), r.ofModule()) {
		return ""
	}
	return strings.TrimPrefix(r.ofModule(), "; ")
}

// stepAfterPass returns the one step that would let the next check say more, or "".
func (r *Report) stepAfterPass(isAdvised bool) string {
	if len(r.Summary.Stalls)+len(r.Summary.Hazards) > 0 { // each has its own, which is more urgent
		return ""
	}
	if step := firstAddition(r.Summary.Unseen); step != "" || isAdvised {
		return step
	}
	if untestedInPasses([]*Report{r}) != "" {
		return "add tests for the situations that never occurred"
	}
	for _, a := range r.Summary.Aspects {
		if needs := r.Needs[a.Topic]; !a.Checked && a.Needs == "" && needs != "" {
			return fmt.Sprintf("checking %s needs %s", a.Text, needs)
		}
	}
	return ""
}

// untestedInPasses counts the situations that the user's own tests never caused. It is empty for other traces.
func untestedInPasses(rs []*Report) string {
	sum := SituationsOf(rs)
	absent := len(absentOf(sum))
	if absent == 0 || !slices.ContainsFunc(rs, func(r *Report) bool { return r.Summary.OwnRecorder && r.Summary.Verdict == replay.Conforms }) {
		return ""
	}
	return fmt.Sprintf("%d of %d situations in which Rafts go wrong never occurred (see --situations)", absent, len(sum))
}

package report

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/story"
)

// Where a guess would decide the answer, the report asks, and prints a command line for each reply.

// decisive returns the guesses on which a finding or an accident rests, and those that prevent a pass.
func (r *Report) decisive() assume.List {
	var all assume.List
	for _, f := range r.Findings {
		all = append(all, f.RestsOn...)
	}
	if r.Story != nil {
		for _, i := range r.Story.Incidents {
			all = append(all, i.RestsOn...)
		}
	}
	return append(all, r.Assumed.MayHide()...)
}

// maxQuestions is how many a summary asks. The reply to one often settles others.
const maxQuestions = 2

// questions returns the first decisive guesses that an option can settle.
func (r *Report) questions() (asked assume.List) {
	for _, a := range r.decisive() {
		isNew := !slices.ContainsFunc(asked, func(other assume.Assumption) bool { return other.Text == a.Text })
		if isNew && a.Answers != nil && len(asked) < maxQuestions {
			asked = append(asked, a)
		}
	}
	return asked
}

// Asked is the questions that the summaries of a run have printed. The zero value has none.
type Asked struct {
	texts     []string
	explained map[explanation]*Report // the trace that has the full text of each broken rule
}

// isNew reports whether a question has not been printed, and notes that it now is. To a nil pointer all are new.
func (a *Asked) isNew(text string) bool {
	if a == nil {
		return true
	}
	if slices.Contains(a.texts, text) {
		return false
	}
	a.texts = append(a.texts, text)
	return true
}

func (w *writer) questions(r *Report, earlier *Asked) {
	for _, a := range r.questions() {
		if !earlier.isNew(a.Text) {
			continue
		}
		text := "Is it true that " + a.Text + "?"
		if a.Sign != "" && a.Kind != assume.OtherCluster { // why logs were checked apart is said once, for all of them
			text += " That is only a guess: " + a.Sign + "."
		}
		w.aspect("question", text)
		for _, answer := range a.Answers {
			if answer.Mapping != nil {
				w.mappingLines(answer.Text+":", answer.Mapping)
				continue
			}
			w.printf("    %-14s%s\n", answer.Text+":", r.commandFor(answer)) // never wrapped, so that it can be copied
		}
	}
}

// commandFor returns the command line of the check with the flags of an answer. Without one, it returns the flags alone.
func (r *Report) commandFor(answer assume.Answer) string {
	end := slices.Index(r.Command, "--")
	if end < 0 {
		end = len(r.Command)
	}
	words := slices.Concat(r.Command[:end], answer.Flags, r.Command[end:])
	for i, word := range words {
		words[i] = advice.Quote(word)
	}
	return strings.Join(words, " ")
}

// suspectedLoss returns the first incident that is no loss only because it rests on a guess, or nil.
func (r *Report) suspectedLoss() *story.Incident {
	if r.Story == nil {
		return nil
	}
	for _, i := range r.Story.Incidents {
		if i.RestsOn != nil && i.LossIfTrue() {
			return i
		}
	}
	return nil
}

func asks(r *Report) bool { return r.questions() != nil }

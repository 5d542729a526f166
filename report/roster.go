package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file says who wrote which log, and what of that was guessed.

// maxRoster is how many servers and guesses a summary lists without -v.
const maxRoster = 9

// roster returns the servers of a trace with their logs, unless there is only one log.
func (r *Report) roster() string {
	if len(r.Servers) == 0 || len(r.Servers) == 1 && len(r.Servers[0].Logs) == 1 {
		return ""
	}
	var parts []string
	for _, s := range r.Servers[:min(len(r.Servers), maxRoster)] {
		parts = append(parts, fmt.Sprintf("%s (%s)", s.Name, r.logsOf(s)))
	}
	if more := len(r.Servers) - maxRoster; more > 0 {
		parts = append(parts, fmt.Sprintf("%d more", more))
	}
	text := strings.Join(parts, ", ")
	if r.Cluster != "" {
		text = "of " + r.Cluster + ": " + text
	}
	return text
}

// logsOf lists the logs of a server, without the folder of the trace.
func (r *Report) logsOf(s Server) string {
	var logs []string
	for _, log := range s.Logs {
		logs = append(logs, strings.TrimPrefix(log, r.Folder))
	}
	if n := len(logs); n > 3 {
		logs = []string{logs[0], fmt.Sprintf("%d more", n-2), logs[n-1]}
	}
	return strings.Join(logs, " + ")
}

// guessedLinks returns the guesses by which logs were joined.
func (r *Report) guessedLinks() assume.List {
	return slices.DeleteFunc(r.Assumed.Guesses(), func(a assume.Assumption) bool {
		return a.Local || a.Source != assume.Guessed || a.Kind != assume.OneServer && a.Kind != assume.OneCluster
	})
}

// guessedWriters returns the guesses about who wrote the logs that are empty, or never name their server.
func (r *Report) guessedWriters() assume.List {
	writers := slices.Concat(r.Assumed.Of(assume.WroteNothing), r.Assumed.Of(assume.OwnID))
	return slices.DeleteFunc(writers, func(a assume.Assumption) bool { return !a.Local })
}

// guessed returns the first of some guesses, each with what suggested it. It leaves out those that a question has.
func (r *Report) guessed(guesses assume.List, most int) []string {
	asked := r.questions()
	var texts []string
	for _, a := range guesses {
		if !slices.ContainsFunc(asked, func(q assume.Assumption) bool { return q.Text == a.Text }) {
			asked = append(asked, a)
			texts = append(texts, "that "+a.Text+aside(a.Sign))
		}
	}
	if more := len(texts) - most; more > 0 {
		texts = append(texts[:most], prose.Plural(more, "more thing")+", which -v lists")
	}
	return texts
}

// briefGuesses returns the guesses about who wrote a log, and which logs belong together.
func (r *Report) briefGuesses() []string {
	writers := r.guessedWriters()
	return r.guessed(append(writers, r.guessedLinks()...), min(maxQuestions+len(writers), maxRoster))
}

func aside(text string) string {
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}

// leftOut writes what was not checked, and why.
func (w *writer) leftOut(r *Report) {
	var texts []string
	for _, o := range r.Left {
		if o.Reason != assume.Undecided { // the verdict has said that
			texts = append(texts, o.Text+" ("+o.Reason.String()+")")
		}
	}
	w.aspect("left out", texts...)
}

type rosterDocument struct {
	Cluster string   `json:"cluster,omitempty"`
	Servers []Server `json:"servers"`
}

type assumptionDocument struct {
	Kind    string           `json:"kind"`
	Source  string           `json:"source"`
	Text    string           `json:"text"`
	Unless  string           `json:"unless,omitempty"`
	Sign    string           `json:"sign,omitempty"`
	Decides bool             `json:"decides"`
	Answers []answerDocument `json:"answers,omitempty"`
}

type answerDocument struct {
	Text    string   `json:"text"`
	Flags   []string `json:"flags"`
	Command string   `json:"command,omitempty"`
	Mapping []string `json:"mapping,omitempty"`
}

type omissionDocument struct {
	Reason string `json:"reason"`
	Text   string `json:"text"`
}

func (r *Report) rosterDocument() *rosterDocument {
	if r.Servers == nil {
		return nil
	}
	return &rosterDocument{r.Cluster, r.Servers}
}

func (r *Report) assumptionDocuments() (all []assumptionDocument) {
	decisive := r.decisive()
	for _, a := range slices.Concat(r.Assumed, r.Summary.Unproved).With(decisive.Of(assume.KeysMean)) {
		d := assumptionDocument{Kind: a.Kind.String(), Source: a.Source.String(), Text: a.Text, Unless: a.Unless, Sign: a.Sign}
		d.Decides = slices.ContainsFunc(decisive, func(other assume.Assumption) bool { return other.Text == a.Text })
		for _, answer := range a.Answers {
			doc := answerDocument{Text: answer.Text, Flags: append([]string{}, answer.Flags...), Mapping: answer.Mapping}
			if d.Decides && answer.Mapping == nil {
				doc.Command = r.commandFor(answer)
			}
			d.Answers = append(d.Answers, doc)
		}
		all = append(all, d)
	}
	return all
}

func (r *Report) omissionDocuments() (all []omissionDocument) {
	for _, o := range r.Left {
		all = append(all, omissionDocument{o.Reason.String(), o.Text})
	}
	return all
}

// textsOf returns what some guesses assume.
func textsOf(guesses assume.List) (texts []string) {
	for _, a := range guesses {
		texts = append(texts, a.Text)
	}
	return texts
}

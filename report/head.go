package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/story"
)

// Head is what happened in a trace, in a few sentences. The first one is the headline: an accident, or else the first
// violation or alarm, if there is one.
func (r *Report) Head() (head []story.Sentence) {
	for _, e := range r.entries() {
		head = append(head, e.Sentence)
	}
	return head
}

// entry is a sentence of the summary.
type entry struct {
	story.Sentence
	incident *story.Incident // nil if it is none
	isState  bool            // it says how the cluster stands at the end
	repeats  bool            // it says nothing that the text of the first violation does not
}

// entries returns the sentences of the summary: accidents, what is broken, the state at the end, stated causes, then the rest in order of time.
func (r *Report) entries() (all []entry) {
	if r.Story == nil {
		return nil
	}
	add := func(sentences []story.Sentence) {
		for _, s := range sentences {
			all = append(all, entry{Sentence: s})
		}
	}
	accidents, others, _ := r.incidents()
	all = accidents
	head := r.Story.Head()
	isCause := func(s story.Sentence) bool { return s.Next != "" }
	causes := slices.DeleteFunc(slices.Clone(head), func(s story.Sentence) bool { return !isCause(s) })
	head = slices.DeleteFunc(head, isCause)
	if f := r.worst(); f != nil {
		repeats := f.class() == violation && !r.followsAccident(f)
		for _, s := range r.broken(f) {
			s.Ground = f.ground()
			all = append(all, entry{Sentence: s, repeats: repeats})
		}
		head = leaders(r.Story, head)
	}
	all = append(all, r.ending()...)
	if len(others)+len(causes) == 0 {
		add(head)
		return all
	}
	if len(head) > 0 && !head[0].At.Known() {
		add(head[:1])
		head = head[1:]
	}
	add(causes)
	add(r.tally())
	from := len(all)
	add(head)
	all = append(all, others...)
	slices.SortStableFunc(all[from:], func(a, b entry) int { return cmp.Compare(a.At.Time, b.At.Time) })
	return all
}

// ground says how a violation or an alarm is known.
func (f *Finding) ground() story.Ground {
	if f.class() == alarm {
		return story.Stated
	}
	return story.Proved
}

// broken describes the first violation or alarm.
func (r *Report) broken(f *Finding) []story.Sentence {
	if f.class() == alarm {
		return r.quote(f)
	}
	if !r.followsAccident(f) {
		return r.violationSentences(f)
	}
	text := fmt.Sprintf("That breaks the rule %s %s: %s (%s).", f.Rule.ID, f.Rule.Name, f.labelled(f.Message), r.at(f.Pos))
	if others := r.laterConsequences(f); others > 0 {
		text += fmt.Sprintf(" %s may follow from it.", prose.Plural(others, "more finding"))
	}
	return []story.Sentence{{Text: text}}
}

// worst is the first violation, or else the first alarm; nil if there is neither.
func (r *Report) worst() *Finding {
	for _, class := range []string{violation, alarm} {
		for _, f := range r.Findings {
			if f.class() == class {
				return f
			}
		}
	}
	return nil
}

// leaders shortens the head of a story to at most two sentences, to follow a violation.
func leaders(s *story.Story, head []story.Sentence) []story.Sentence {
	if len(s.Incidents) > 0 {
		// What came after the last incident may still go on.
		if n := len(head); n > 1 && head[n-1].At.Time > s.Incidents[len(s.Incidents)-1].From.Time {
			return []story.Sentence{head[0], head[n-1]}
		}
		return head[:min(len(head), 1)]
	}
	if len(s.Reigns) == 0 {
		return nil
	}
	if n := len(head); n > 2 {
		return []story.Sentence{head[0], head[n-1]}
	}
	return head
}

// violationSentences describes the first violation.
func (r *Report) violationSentences(f *Finding) []story.Sentence {
	sentences := []story.Sentence{{Text: asSentence(f.labelled(f.Message))}}
	if proof := r.proof(f); proof != "" {
		sentences = append(sentences, story.Sentence{Text: "It shows in " + r.at(f.Pos) + ", together with " + proof + "."})
	}
	return sentences
}

// quotesServer reports whether an alarm is in the server's own words. A crash is reported by the test that saw it.
func (f *Finding) quotesServer() bool {
	return !slices.Contains([]string{"server-crashed", "member-silent", "member-behind", "snapshot-repeated"}, f.Rule.Name)
}

// quote explains the first alarm and quotes it.
func (r *Report) quote(f *Finding) []story.Sentence {
	if !f.quotesServer() {
		return []story.Sentence{{Text: asSentence(f.Message)}}
	}
	means, sentence, _ := strings.Cut(f.Message, `: "`)
	text := fmt.Sprintf("The implementation says so itself in %s", r.at(f.Pos))
	if sentence != "" {
		text += `: "` + sentence
	} else {
		text += "."
	}
	return []story.Sentence{{Text: asSentence(means)}, {Text: text}}
}

// proof names the other lines that make a line a violation: "lines 41 and 42".
func (r *Report) proof(f *Finding) string {
	var lines []string
	for _, e := range f.Why {
		if at := r.at(e.Pos); e.Pos != f.Pos && !slices.Contains(lines, at) {
			lines = append(lines, at)
		}
	}
	switch n := len(lines); {
	case n == 0:
		return ""
	case n > 4:
		return fmt.Sprintf("%d earlier lines", n)
	case n > 1 && strings.HasPrefix(lines[0], "line "):
		return "lines " + strings.ReplaceAll(prose.List(lines), "line ", "")
	}
	return prose.List(lines)
}

// asSentence turns a message into a sentence: "server 2 granted …" gets a capital and a full stop. A name at
// the start is left as it is.
func asSentence(message string) string {
	for _, word := range []string{"server ", "in ", "leader ", "the ", "a ", "an ", "entry ", "voter ", "this ", "two ", "stale ", "lost ", "value ", "committed ", "node "} {
		if strings.HasPrefix(message, word) {
			first, size := utf8.DecodeRuneInString(message)
			message = string(unicode.ToUpper(first)) + message[size:]
			break
		}
	}
	return strings.TrimSuffix(message, ".") + "."
}

// head writes the sentences, each after its time or line if it has one.
func (w *writer) head(r *Report, all []entry, indent string) {
	places, width := make([]string, len(all)), 0
	for k, e := range all {
		// The headline has a place only if it begins a sequence of events, or the next step is about it.
		isAdvised := e.Next != "" || len(all) == 1 && r.nextStep() != ""
		if k > 0 || isAdvised || len(all) > 1 && r.Story.Compare(e.At, all[1].At) < 0 {
			places[k] = r.when(e.At)
			width = max(width, len(places[k]))
		}
	}
	advised := make(map[string]bool) // a next step is printed once, even if it names another server
	dated := r.Dates() == ""
	for k, e := range all {
		margin := indent
		if isTime := strings.Contains(places[k], ":"); isTime && !dated {
			w.printf("  %s:\n", r.Dates())
			dated = true
		}
		if places[k] != "" {
			margin = fmt.Sprintf("  %-*s  ", width, places[k])
		}
		w.wrapped(margin, e.Text)
		below, step := strings.Repeat(" ", len(margin)), e.Next
		if i := e.incident; i != nil {
			w.joined(below+"see   ", r.clues(i), " · ")
			step = strings.ReplaceAll(step, i.Server, "")
		}
		if step != "" && !advised[step] {
			if !w.steps(below+"next  ", advice.Numbered(e.Next)) {
				w.wrapped(below+"next  ", e.Next)
			}
		}
		advised[step] = true
	}
	w.unexplained(r, r.Notable())
	w.fieldOrSteps("next", r.nextStep())
}

// fieldOrSteps is [writer.field] for a text that may be the steps of a repair.
func (w *writer) fieldOrSteps(label, text string) {
	if !w.steps(w.margin(label), advice.Numbered(text)) {
		w.field(label, text)
	}
}

// steps numbers some steps behind a margin, and reports whether there are any. It writes the same steps only once.
func (w *writer) steps(margin string, steps []string) bool {
	repair := strings.Join(steps, " ")
	if repair != "" && slices.Contains(w.repairs, repair) {
		w.printf("%sfollow the steps above\n", margin)
		return true
	}
	w.repairs = append(w.repairs, repair)
	for k, step := range steps {
		w.step(fmt.Sprintf("%s%d. ", margin, k+1), step)
		margin = strings.Repeat(" ", len(margin))
	}
	return len(steps) > 0
}

// nextStep says what to do about trouble that is no incident. A violation or an alarm has better advice of its own.
func (r *Report) nextStep() string {
	if r.Story == nil || r.worst() != nil {
		return ""
	}
	if r.Story.NextGround == story.Inferred && r.healthStep().Text != "" { // that sends the reader to the same servers
		return ""
	}
	return r.Story.Next
}

// when says when a line was written: "05:38:36". In a run that is too short for that it says
// which line it is, if there is one file only.
func (r *Report) when(p story.Place) string {
	switch {
	case !p.Known():
		return ""
	case p.Time != 0 && r.Story.Long():
		return time.Unix(0, p.Time).UTC().Format("Jan 02 15:04")
	case p.Time != 0 && !r.Story.Brief():
		return time.Unix(0, p.Time).UTC().Format("15:04:05")
	case p.Time != 0 && len(r.Story.Reigns) < 2: // an excerpt, in which fractions of a second matter
		return time.Unix(0, p.Time).UTC().Format("15:04:05.000")
	case r.Files == "" && r.Place(p.Ref).Unit == "": // the records of a disk say nothing to anybody
		return r.Place(p.Ref).within()
	}
	return ""
}

// fitted is [writer.wrapped] on a terminal. Files and pipes get one line.
func (w *writer) fitted(margin, text string) {
	if w.columns == 0 {
		w.printf("%s%s\n", margin, text)
		return
	}
	w.wrapped(margin, text)
}

// wrapped writes a text behind a margin, with all further lines below the first one.
func (w *writer) wrapped(margin, text string) {
	var words []string
	for _, word := range wordsOf(text) {
		if n := len(words); n > 0 && slices.Contains(units, strings.TrimRight(word, ".,;:)")) {
			words[n-1] += " " + word
		} else {
			words = append(words, word)
		}
	}
	w.joined(margin, words, " ")
}

// wordsOf splits a text at its blanks. A command between backquotes is one word, since a line break would end it in a shell.
func wordsOf(text string) (words []string) {
	for rest := strings.Split(text, " "); len(rest) > 0; {
		n := 1
		if strings.HasPrefix(rest[0], "`") && strings.Count(rest[0], "`") == 1 {
			n += 1 + slices.IndexFunc(rest[1:], func(word string) bool { return strings.Contains(word, "`") })
		}
		words, rest = append(words, strings.Join(rest[:n], " ")), rest[n:]
	}
	return words
}

// units stay on the line of their number.
var units = []string{"µs", "ms", "s", "min", "h"}

// joined is [writer.wrapped] for parts that each stay on one line.
func (w *writer) joined(margin string, parts []string, separator string) {
	line := margin + parts[0]
	for _, part := range parts[1:] {
		if utf8.RuneCountInString(line+separator+part) > w.lineWidth() {
			w.printf("%s\n", strings.TrimRight(line, " "))
			line = strings.Repeat(" ", utf8.RuneCountInString(margin)) + part
		} else {
			line += separator + part
		}
	}
	w.printf("%s\n", strings.TrimRight(line, " "))
}

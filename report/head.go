package report

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/tracecheck/tracecheck/story"
)

// Head is what happened in a trace, in a few sentences. The first one is the headline: the
// first violation, or else the first alarm, if there is one.
func (r *Report) Head() []story.Sentence {
	if r.Story == nil {
		return nil
	}
	head := r.Story.Head()
	switch f := r.worst(); {
	case f == nil:
		return head
	case f.class() == alarm:
		return append(r.quote(f), leaders(r.Story, head)...)
	default:
		return append(r.violationSentences(f), leaders(r.Story, head)...)
	}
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
	text := "It shows in " + r.at(f.Pos)
	if proof := r.proof(f); proof != "" {
		text += ", together with " + proof
	}
	return []story.Sentence{{Text: asSentence(f.Message)}, {Text: text + "."}}
}

// quote explains the first alarm and quotes it.
func (r *Report) quote(f *Finding) []story.Sentence {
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
		return "lines " + strings.ReplaceAll(list(lines), "line ", "")
	}
	return list(lines)
}

// list joins words: "1, 2 and 3".
func list(words []string) string {
	n := len(words)
	if n == 1 {
		return words[0]
	}
	return strings.Join(words[:n-1], ", ") + " and " + words[n-1]
}

// asSentence turns a message into a sentence: "server 2 granted …" gets a capital and a full stop. A name at
// the start is left as it is.
func asSentence(message string) string {
	for _, word := range []string{"server ", "leader ", "the ", "a ", "an ", "entry ", "voter ", "this ", "two "} {
		if strings.HasPrefix(message, word) {
			first, size := utf8.DecodeRuneInString(message)
			message = string(unicode.ToUpper(first)) + message[size:]
			break
		}
	}
	return strings.TrimSuffix(message, ".") + "."
}

// head writes the sentences, each after its time or line if it has one.
func (w *writer) head(r *Report) {
	head := r.Head()
	places, width := make([]string, len(head)), 0
	for k, s := range head {
		// The headline has a place only if it begins a sequence of events.
		if k > 0 || len(head) > 1 && r.Story.Compare(s.At, head[1].At) < 0 {
			places[k] = r.when(s.At)
			width = max(width, len(places[k])+2)
		}
	}
	for k, s := range head {
		margin := ""
		if places[k] != "" {
			margin = fmt.Sprintf("%-*s", width, places[k])
		}
		w.wrapped("  "+margin, 100, s.Text)
	}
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

// wrapped writes a text behind a margin, with all further lines below the first one.
func (w *writer) wrapped(margin string, width int, text string) {
	line, used := margin, utf8.RuneCountInString(margin)
	indent := strings.Repeat(" ", used)
	for _, word := range strings.SplitAfter(text, " ") {
		n := utf8.RuneCountInString(word)
		if used+len(strings.TrimRight(word, " ")) > width && used > len(indent) {
			w.printf("%s\n", strings.TrimRight(line, " "))
			line, used = indent, len(indent)
		}
		line += word
		used += n
	}
	w.printf("%s\n", strings.TrimRight(line, " "))
}

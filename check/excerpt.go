package check

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/replay"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// This file reads a log a second time if no rule could judge it. People paste a few lines and ask why, and the answer is
// often an error that no adapter knows.

var anyLog = &Choice{Adapter: AnyLog}

// explain adds to an inconclusive result what the errors in its log say.
func (j *Job) explain(ctx context.Context, o Options, result Result) Result {
	r := result.Report
	if r.Summary.Verdict != replay.Inconclusive || o.DecodeOnly || o.Spec != nil || !j.Rereadable() {
		return result
	}
	var head decode.UnknownLog
	if errors.As(result.Err, &head) {
		j.explainUnknown(ctx, r, head)
	} else if r.Story != nil && r.Files == "" && len(r.Findings) == 0 {
		j.quoteErrors(r, o.Adapter, r.Lines.Read)
	}
	return result
}

// explainUnknown gives a log that no adapter recognises a story, if its lines show any trouble.
func (j *Job) explainUnknown(ctx context.Context, r *report.Report, head decode.UnknownLog) {
	t, err := j.Open(nil, anyLog)
	if err != nil {
		return
	}
	defer t.Close()
	d := NewDriver(t, Options{})
	d.Stop = func() bool { return ctx.Err() != nil }
	drive.Skim(d)
	if d.Run() != nil || d.Report.Story == nil {
		return
	}
	r.Story = d.Report.Story
	r.Place = d.Report.Place
	j.quoteErrors(r, anyLog, d.Report.Lines.Read)
	if r.Story.Next == "" && len(r.Story.Incidents) == 0 {
		r.Story = nil
		return
	}
	help := "to check it against the rules, begin a mapping: tracecheck mapping new " + r.Trace
	if a, _, _ := decode.Closest(head); a != nil {
		help += "; or try -a " + a.Name
	}
	r.Summary.Notes = append(r.Summary.Notes, replay.Note{Topic: "help", Text: help})
}

const (
	// maxExcerpt is the length in lines up to which a log is taken for an excerpt. In a longer one, the first errors need
	// have nothing to do with the trouble.
	maxExcerpt = 1000

	// maxErrors is how many errors are quoted.
	maxErrors = 3
)

// quoteErrors adds to the summary of an excerpt the first errors that its story does not tell.
func (j *Job) quoteErrors(r *report.Report, given *Choice, lines uint64) {
	if lines > maxExcerpt {
		return
	}
	t, err := j.Open(nil, given)
	if err != nil {
		return
	}
	defer t.Close()
	if !drive.AdapterOf(t).Printed {
		return
	}
	var remedy string
	found := untoldErrors(t)
	incidents := r.Story.Incidents
	if len(incidents) > 0 { // later errors may only follow from it
		found = slices.DeleteFunc(found, func(e loggedError) bool { return (e.ref < incidents[0].From.Ref) == drive.ReadsBackwards(t) })
	}
	for _, e := range found[:min(len(found), maxErrors)] {
		text := fmt.Sprintf("line %d: %s", t.Place(e.ref).Line, e.text)
		r.Summary.Notes = append(r.Summary.Notes, replay.Note{Topic: "error", Text: text})
		remedy = cmp.Or(remedy, e.next)
	}
	if len(found) > 0 && len(incidents) == 0 {
		r.Story.Next = cmp.Or(remedy, r.Story.Next, "begin with the first error; the lines before it, and the logs of the other servers, may say more")
	}
}

// loggedError is a line of the level ERROR or above.
type loggedError struct {
	ref        spec.Ref
	text, next string
}

// continueWith adds the next line to an error, if that is an exception or the error ends with a colon.
func (e *loggedError) continueWith(line []byte, n *spec.Note) {
	switch {
	case n.Kind == spec.Because && n.Text != "":
		e.text += ": " + n.Text
	case strings.HasSuffix(e.text, ":"):
		e.text += " " + shortened(string(line))
	default:
		return
	}
	e.next = cmp.Or(remedyIn(line), e.next)
}

// untoldErrors returns the errors that are no step, note or alarm. Of those that begin alike it keeps the first.
func untoldErrors(t *Trace) (found []loggedError) {
	var rec ingest.Record
	var a spec.Action
	seen := make(map[string]bool)
	follows := false // the line before was the last error
	for {
		out, ok := t.Next(&rec, &a)
		if !ok {
			return found
		}
		if follows {
			found[len(found)-1].continueWith(rec.Data, &a.Note)
		}
		follows = false
		if out.Verdict == adapters.Checked || out.Warn != nil || a.Note.Kind != spec.NoNote {
			continue
		}
		text := errorIn(rec.Data)
		if kind := wording(text); kind != "" && !seen[kind] {
			seen[kind] = true
			found = append(found, loggedError{rec.Ref, text, remedyIn(rec.Data)})
			follows = true
		}
	}
}

func remedyIn(line []byte) string {
	n := spec.Note{Kind: spec.Dies}
	adapters.ReadCause(line, &n)
	return n.Next
}

// wording returns the first letters of a message, which its repeats have in common.
func wording(message string) string {
	const most = 40
	letters := strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) {
			return -1
		}
		return r
	}, message)
	return letters[:min(len(letters), most)]
}

// errorLevel matches the level of an error as the usual loggers write it, and otherLevel any other one.
var (
	errorLevel = lazy.MustCompile(`\[(?i:err|error|ftl|fatal|crit|critical)\]|<(?:Error|Fatal)>|\b(?:ERROR|FATAL|CRITICAL)\b:?|level=(?:error|fatal)|\d [EF] \|?|^[EF]\d{4,8} [\d:.]+ +\d*|^thread '[^']*'`)
	otherLevel = lazy.MustCompile(`(?i)\b(?:trace|debug|dbg|info|inf|information|notice|warn|wrn|warning)\b`)
)

// errorIn returns the message of a line of the level ERROR or above, or "".
func errorIn(line []byte) string {
	if at := bytes.IndexByte(line, '{'); at >= 0 && gjson.ValidBytes(line[at:]) {
		if record := gjson.ParseBytes(line[at:]); field(record, "level", `\@level`, "s") != "" {
			return errorInJSON(record)
		}
	}
	at := errorLevel().FindIndex(line)
	if at == nil || otherLevel().Match(line[:at[0]]) {
		return ""
	}
	return shortened(string(line[at[1]:]))
}

func errorInJSON(record gjson.Result) string {
	switch strings.ToLower(field(record, "level", `\@level`, "s")) {
	case "error", "fatal", "e", "f":
	default:
		return ""
	}
	text := field(record, "msg", "message", `\@message`)
	if detail := field(record, "error", "err", "attr.error.errmsg", "attr.error", "attr.message"); detail != "" {
		text += ": " + detail
	}
	return shortened(text)
}

// field returns the first of some fields that a record has.
func field(record gjson.Result, paths ...string) string {
	for _, path := range paths {
		if text := record.Get(path).String(); text != "" {
			return text
		}
	}
	return ""
}

// shortened cuts a message to about two lines.
func shortened(message string) string {
	const most = 170
	message = strings.Join(strings.Fields(strings.ToValidUTF8(message, "?")), " ")
	if runes := []rune(message); len(runes) > most {
		return string(runes[:most]) + "…"
	}
	return message
}

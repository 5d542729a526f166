package plain

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// Many programs put values into the sentence of a line, as in "n2 voted for n1 in term 3". A key of the line has the last word.

var (
	// pairs matches "term=3" and "commitIndex: 7".
	pairs = lazy.MustCompile(`\b([A-Za-z_]+)(?:=|: )([\w.:-]*\w)`)
	// subjectOfSentence matches "[n1] …", "Node 1 …" and "n1 …".
	subjectOfSentence = lazy.MustCompile(`^\[?(?:(?i:node|server|replica) #?([\w-]*\d+)|([A-Za-z][A-Za-z_-]*\d+))\]?:? `)

	termInSentence     = lazy.MustCompile(`(?i)\b(?:term|epoch) #?(\d+)(?: ?(?:->|→|to) ?(\d+))?\b`)
	indexInSentence    = lazy.MustCompile(`(?i)\b(?:index|idx|entry|up to|advanced to) (?:to |from )?#?(-?\d+)(?: ?(?:->|→|to) ?(\d+))?\b`)
	receiverInSentence = lazy.MustCompile(`(?i)\b(?:for|to) (?:node |server |replica |peer |candidate )?#?([\w.:-]*\d)\b`)
	senderInSentence   = lazy.MustCompile(`(?i)\bfrom (?:node |server |replica |peer )?#?([\w.:-]*\d)\b`)
)

// These match the simple name of a key that we do not know.
var (
	mayNameIndex      = lazy.MustCompile(`(index|idx)$`)
	mayNameOtherIndex = lazy.MustCompile(`prev|old|next|match|first|last|conflict|snapshot`)
	mayNameData       = lazy.MustCompile(`(db|database|store|statemachine|kv|hash|checksum|digest)$`)
	mayNameMeasure    = lazy.MustCompile(`time|tick|clock|date$|elapsed|duration|latency|took|[mun]s$|count|size|len$|length|total|bytes`)
)

// takeCaptured reads the values that the pattern of a mapped event names.
func (r *reader) takeCaptured() {
	for k, text := range r.captured {
		r.setFromText(k, text)
		r.stated[k] = true
	}
}

// readSentence reads the values in the title that no key of the line has.
func (r *reader) readSentence() {
	sentence := r.sentence
	if !strings.Contains(sentence, " ") || r.captured != nil {
		return
	}
	if m := subjectOfSentence().FindStringSubmatch(sentence); m != nil {
		r.subject = cmp.Or(m[1], m[2])
	}
	if r.event.Step.Topic() != names.NoTopic { // most sentences are no step, and the search is slow
		r.clauseSubject = names.SubjectIn(sentence)
	}
	for _, m := range pairs().FindAllStringSubmatch(sentence, -1) {
		if k := names.KeyOf(m[1]); k.Holds() != names.Anything { // a command may have spaces, so its end is unknown
			r.setFromText(k, m[2])
		}
	}
	if !r.hasTerm() {
		r.setFromText(names.Term, onlyValue(termInSentence, sentence))
	}
	if r.event.Step.Topic() == names.OfLog && !r.hasAny(names.Commit, names.NewCommit) {
		r.setFromText(names.Index, onlyValue(indexInSentence, sentence))
	}
	if !r.event.IsMessage() || r.hasPeer() {
		return
	}
	r.setFromText(names.From, onlyValue(senderInSentence, sentence))
	if r.event.Step == names.RequestVote {
		r.setFromText(names.To, onlyValue(receiverInSentence, sentence))
	}
}

// onlyValue returns what a pattern captures last, if it matches a sentence once. Otherwise the value is ambiguous.
func onlyValue(pattern lazy.Regexp, sentence string) (value string) {
	matches := pattern().FindAllStringSubmatch(sentence, -1)
	if len(matches) != 1 {
		return ""
	}
	for _, captured := range matches[0][1:] {
		value = cmp.Or(captured, value)
	}
	return value
}

// setFromText gives a key a value from the sentence, unless it has one, or cannot hold that text.
func (r *reader) setFromText(k names.Key, text string) {
	if r.has(k) || text == "" {
		return
	}
	switch k.Holds() {
	case names.Name:
		r.setText(k, text)
	case names.Anything:
		r.setText(k, strconv.Quote(text))
	case names.RoleName:
		r.present[k] = r.setRole(k, text)
	case names.Flag:
		r.present[k] = r.setFlag(k, text)
	case names.Number:
		if n, err := strconv.ParseUint(text, 10, 64); err == nil {
			r.setNumber(k, n)
		}
	}
}

// hasOtherSubject reports whether the sentence has a subject that is not the name of its writer.
func (d *decoder) hasOtherSubject() bool {
	return d.l.clauseSubject != "" && !isSameServer(d.l.clauseSubject, d.c.NameOf(d.s.id))
}

// speaksOfPeer reports whether that subject is another server of the cluster. The step may then be that server's.
func (d *decoder) speaksOfPeer() bool {
	if !d.hasOtherSubject() {
		return false
	}
	for i := range d.c.Servers() {
		if isSameServer(d.l.clauseSubject, d.c.NameOf(spec.ID(i+1))) {
			return true
		}
	}
	return false
}

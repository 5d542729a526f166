package wrap

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/ingest/internal/export"
	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

// labelled is any other text before a line that begins with its own time or is JSON. No list of tools is ever complete,
// and lines that differ there may be from different servers. So the words of that text are the line's label, without times,
// line numbers and process ids, and each label is an origin.
//
//	| 2026-03-01 10:00:01 | db-1 | 2026-03-01 10:00:00.9 [info] started |     db-1
//	test	Dump logs	2026-03-01T10:00:01.0000000Z n1-1  | started           test Dump logs; the next layers take the rest
//	INSERT INTO logs VALUES(7,'db-1','2026-03-01 10:00:00.9 [info] started');   INSERT INTO logs VALUES db-1
var labelled = kind{"lines with a label in front", true, detectLabels}

// longestLabel is how much text may come before a line.
const longestLabel = 300

// fewServers is how many different names the first lines may have in one place.
const fewServers = 9

// labelBehind returns the words that may name an origin in the text behind a line.
func labelBehind(text []byte) []byte {
	var b labeller
	return b.labelOf(b.split(text))
}

// labeller cuts the labels off the lines of one text.
type labeller struct {
	serial  []bool          // by the place of a word: it differs from line to line, as the id of a record does
	numbers bool            // small numbers are part of a label, because they take turns
	behind  bool            // the lines are strings, and the words behind them are part of the label
	known   map[string]int  // how many words stand before a line with that label
	frames  map[string]bool // of those labels; see [frameOf]
	words   [][]byte
	label   []byte
}

func detectLabels(head [][]byte, _ export.Fields) func(*Stack) layer {
	if namesLoggers(head) {
		return nil
	}
	var fronts [][]byte
	learned, behinds := &labeller{numbers: true}, map[string]bool{}
	for i, line := range head {
		if n := learned.lineStart(line); n > 0 {
			fronts = append(fronts, line[:n])
			if _, behind, isString := cutString(line[n:]); isString {
				behinds[string(labelBehind(behind))] = true
			}
		}
		if i == Seen/2 && len(fronts) == 0 && slices.ContainsFunc(head[:i], shape.BeginsLine) {
			return nil
		}
	}
	if len(fronts) < 2 || 10*len(fronts) < len(head) {
		return nil
	}
	learned.learn(fronts)
	fronts = slices.DeleteFunc(fronts, func(front []byte) bool { return len(learned.labelOf(learned.split(front))) == 0 })
	if len(fronts) < 2 {
		return nil
	}
	make := func(*Stack) layer {
		b := &labeller{serial: learned.serial, numbers: learned.numbers, known: map[string]int{}, frames: map[string]bool{}}
		b.behind = len(behinds) > 0 && len(behinds) <= fewServers && !behinds[""]
		for _, front := range fronts {
			b.remember(front)
		}
		return b.cut
	}
	if !mostHave(head, 2, make(nil)) {
		return nil
	}
	return make
}

// learn finds out which words tell the origins apart.
func (b *labeller) learn(fronts [][]byte) {
	var values []map[string]bool
	for _, front := range fronts {
		for i, word := range b.split(front) {
			if i == len(values) {
				values = append(values, map[string]bool{})
			}
			values[i][string(word)] = true
		}
	}
	for _, seen := range values {
		b.serial = append(b.serial, len(seen) > fewServers && 10*len(seen) > 9*len(fronts) && len(fronts) > 2*fewServers)
	}
	labels := map[string]bool{}
	for _, front := range fronts {
		labels[string(b.labelOf(b.split(front)))] = true
	}
	mayBeProcess := bytes.IndexByte(fronts[0], '[') >= 0
	b.numbers = len(labels) <= fewServers && 2*len(labels) <= len(fronts) && !mayBeProcess
}

// remember returns the label of the text before a line, and keeps it for the lines that do not show where they begin.
func (b *labeller) remember(front []byte) []byte {
	const mostKnown = 4096
	words := b.split(front)
	label := b.labelOf(words)
	if b.known[string(label)] != len(words) && len(b.known) < mostKnown {
		b.known[string(label)] = len(words)
		if frame := frameOf(front, words); frame != "" {
			b.frames[frame] = true
		}
	}
	return label
}

func (b *labeller) cut(l *Line) bool {
	n := b.lineStart(l.Text)
	if n == 0 {
		n = b.knownFront(l.Text)
	}
	if n == 0 {
		return false
	}
	front, text := l.Text[:n], l.Text[n:]
	inner, behind, isString := cutString(text)
	switch {
	case isString:
		text = inner
	case front[0] == '<' && front[len(front)-1] == '>' && bytes.Contains(text, []byte("</")): // an element of XML
		text = unescapeEntities(text[:bytes.Index(text, []byte("</"))])
	case front[0] == '|': // a row of a table
		text = bytes.TrimRight(bytes.TrimSuffix(bytes.TrimRight(text, " "), []byte("|")), " ")
	case bytes.Count(front, []byte("[")) > bytes.Count(front, []byte("]")):
		text = bytes.TrimSuffix(text, []byte("]"))
	}
	if first := bytes.TrimLeft(front, "|[ "); shape.ISOTime(first) > 0 {
		l.Time = first[:shape.ISOTime(first)]
	}
	label := b.remember(front)
	if isString && b.behind {
		label = slices.Concat(label, []byte(" "), labelBehind(behind))
	}
	if l.from.label != nil {
		label = slices.Concat(l.from.label, []byte(" "), label)
	}
	l.from.label, l.placed, l.Text = label, true, text
	return true
}

// lineStart returns where a line begins that has a label before it, or 0. A level before a time is the program's own,
// unless the line has another. So is a message that quotes a line.
func (b *labeller) lineStart(text []byte) int {
	isKlog := len(text) > 0 && text[0]-'A' < 26 && shape.Like(text[1:], "0000 00:00:00")
	if len(text) == 0 || text[0] == '{' || isKlog || shape.RedisProcess(text) > 0 {
		return 0
	}
	for n := 2; n < min(len(text), longestLabel); n++ {
		beginsWord := separates[text[n-1]] && (!separates[text[n]] || text[n] == '[')
		beginsString := isQuote(text[n]) && (beginsWord || text[n-1] == '=')
		if !(beginsString && holdsLine(text[n:]) || beginsWord && beginsOwnLine(text[n:])) {
			continue
		}
		words := b.split(text[:n])
		isQuoted := bytes.Count(text[:n], []byte(`"`))%2 == 1 || bytes.Count(text[:n], []byte(`'`))%2 == 1
		isInObject := text[n] == '{' && bytes.Count(text[:n], []byte("{")) > bytes.Count(text[:n], []byte("}")) // a long one whose time comes late
		if isQuoted || isInObject || slices.ContainsFunc(words, isLevel) && !hasLevel(text[n:]) {
			return 0
		}
		if len(b.labelOf(words)) > 0 {
			return n
		}
	}
	return 0
}

func beginsOwnLine(text []byte) bool {
	return shape.BeginsLine(text) && shape.LogLine(text) && (text[0] != '{' || shape.HasClock(text))
}

// holdsLine reports whether a text begins with a string that has a line.
func holdsLine(text []byte) bool {
	if !shape.Like(text, `"{\"`) && !shape.BeginsLine(text[1:]) {
		return false
	}
	inner, _, _ := cutString(text)
	return beginsOwnLine(inner)
}

func hasLevel(line []byte) bool {
	return slices.ContainsFunc(new(labeller).split(line[:min(len(line), 64)]), isLevel)
}

// knownFront returns the length of the text before a line without a time, or 0. Its label was seen before, or stands in the
// same frame as those that were: the first lines of a server may be a banner.
func (b *labeller) knownFront(text []byte) int {
	words := b.split(text[:min(len(text), longestLabel)])
	for n := len(words); n > 0; n-- {
		if b.known[string(b.labelOf(words[:n]))] == n {
			return frontEnd(text, words[n-1])
		}
	}
	const mostWords = 8
	for n := 1; n <= min(len(words), mostWords) && len(b.frames) > 0; n++ {
		if end := frontEnd(text, words[n-1]); b.frames[frameOf(text[:end], words[:n])] {
			return end
		}
	}
	return 0
}

// frontEnd returns where a line begins, given the last word before it.
func frontEnd(text, word []byte) int {
	end := cap(text) - cap(word) + len(word)
	for end < len(text) && separates[text[end]] && text[end] != '[' && text[end] != '(' {
		if end++; text[end-1] == '\t' || text[end-1] == ' ' && end > 1 && text[end-2] == '|' {
			break
		}
	}
	return end
}

// frameOf returns the punctuation of the text before a line, and which of its words are names: "10:00:01 db.1 | " has the
// frame "0a|". It returns "" if only blanks set the last word apart from the line, since any sentence would fit that.
func frameOf(front []byte, words [][]byte) string {
	var frame []byte
	for _, word := range words {
		if namesNoOrigin(word) {
			frame = append(frame, '0')
		} else {
			frame = append(frame, 'a')
		}
	}
	if front = bytes.TrimRight(front, " "); len(front) == 0 || !separates[front[len(front)-1]] {
		return ""
	}
	for _, c := range front {
		if separates[c] && c != ' ' {
			frame = append(frame, c)
		}
	}
	return string(frame)
}

// separates are the bytes between the words of a label.
var separates = func() (is [256]bool) {
	for _, c := range []byte(" \t|,;[]()<>") {
		is[c] = true
	}
	return is
}()

// split returns the words of a text. They last until the next call.
func (b *labeller) split(text []byte) [][]byte {
	b.words = b.words[:0]
	for from := 0; from < len(text); from++ {
		to := from
		for to < len(text) && !separates[text[to]] {
			to++
		}
		if to > from {
			b.words = append(b.words, text[from:to])
		}
		from = to
	}
	return b.words
}

// calendar is the words of a time that are no numbers.
var calendar = []byte("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun UTC GMT")

// labelOf joins the words that may name an origin. The result lasts until the next call.
func (b *labeller) labelOf(words [][]byte) []byte {
	b.label = b.label[:0]
	inDate := false
	for i, word := range words {
		word = bytes.Trim(word, `:"'@*`+"`")
		isDay := inDate
		inDate = len(word) == 3 && word[0] < 'a' && bytes.Contains(calendar, word)
		isServer := b.numbers && !isDay && len(word) <= 2 && shape.Digits(word) == len(word) && (i == 0 || i == len(words)-1) && len(words) <= 2
		if len(word) == 0 || inDate || i < len(b.serial) && b.serial[i] || namesNoOrigin(word) && !isServer {
			continue
		}
		if len(b.label) > 0 {
			b.label = append(b.label, ' ')
		}
		b.label = append(b.label, word...)
	}
	return b.label
}

// namesNoOrigin reports whether a word is a level, a number or a piece of a time, perhaps after a key and an equals sign.
// A key before a string is part of the label, so that the label is not empty.
func namesNoOrigin(word []byte) bool {
	value := word[bytes.IndexByte(word, '=')+1:]
	return len(value) > 0 && (isLevel(value) || isTimeOrNumber(value))
}

// isTimeOrNumber reports whether a word is a number or a piece of a time. An address is none.
func isTimeOrNumber(word []byte) bool {
	if string(word) == "AM" || string(word) == "PM" {
		return true
	}
	return len(bytes.Trim(word, `0123456789:.-/+TZ"`)) == 0 && bytes.Count(word, []byte(".")) != 3
}

// labelledBehind is a table that has the origin in its last column.
//
//	| 2026-03-01 10:00:00.9 [info] started    | db-1 |
var labelledBehind = kind{"a table of log lines", true, most(2, cutLastCell)}

func cutLastCell(l *Line) bool {
	row, begins := bytes.CutPrefix(l.Text, []byte("| "))
	row, ends := bytes.CutSuffix(row, []byte(" |"))
	last := bytes.LastIndex(row, []byte(" | "))
	if !begins || !ends || last < 0 {
		return false
	}
	name, rest := cutName(bytes.TrimSpace(row[last+len(" | "):]), "/:")
	if len(rest) > 0 || !hostName(name) {
		return false
	}
	l.name(&l.from.host, name)
	l.Text = bytes.TrimRight(row[:last], " ")
	return true
}

// suffixed is the name of the server behind each line, where a shipper or a script has put it.
//
//	2026-03-01 10:00:00.9 [info] started host=db-1
var suffixed = kind{"lines with a label behind", true, func(head [][]byte, _ export.Fields) func(*Stack) layer {
	frame, names := labelsBehind(head)
	// A few lines of one kind end alike by themselves, with a peer or an id.
	isMeant := setsOriginApart.MatchString(frame) || len(head) >= 2*fewServers
	if len(names) < 2 || len(names) > fewServers || !isMeant {
		return nil
	}
	return func(*Stack) layer {
		return func(l *Line) bool {
			was := *l
			around, ok := cutLastWord(l)
			if !ok || around != frame {
				*l = was
			}
			return ok && around == frame
		}
	}
}}

// setsOriginApart matches what stands around the last word of a line, if that is the key of an origin, or more than a blank and no key.
var setsOriginApart = regexp.MustCompile(`(?i)host|node|pod|instance|^[^=]*[^= ][^=]*$`)

// whyOtherHost is why a line is not read whose label the first lines did not announce.
const whyOtherHost = "the line ends with another host than the first lines do; check one file for each host"

// oneHostBehind is a log whose first lines all end with the same host. That may be a field of the program's own, so it stays.
// But the lines of another host must not be taken for those of this one.
var oneHostBehind = kind{"lines with a host behind", false, func(head [][]byte, f export.Fields) func(*Stack) layer {
	if f.Recogniser != nil && f.Recogniser.Chosen() { // the user's mapping may read that field itself
		return nil
	}
	frame, names := labelsBehind(head)
	if len(names) != 1 || !strings.Contains(strings.ToLower(frame), "host") {
		return nil
	}
	return func(*Stack) layer {
		return func(l *Line) bool {
			cut := Line{Text: l.Text}
			if around, ok := cutLastWord(&cut); ok && around == frame && !names[string(cut.from.host)] {
				l.Text, l.Aside, l.Broken = nil, whyOtherHost, true
			}
			return l.Broken
		}
	}
}}

// labelsBehind returns the names with which nearly all lines end, and what stands around each. It returns no names if the lines
// end in different ways.
func labelsBehind(head [][]byte) (frame string, names map[string]bool) {
	names = map[string]bool{}
	counted := func(l *Line) bool {
		around, ok := cutLastWord(l)
		if ok && frame == "" {
			frame = around
		}
		if ok && around == frame {
			names[string(l.from.host)] = true
		}
		return ok && around == frame
	}
	if !mostHave(head, 2*fewServers, counted) {
		return "", nil
	}
	return frame, names
}

// cutLastWord takes a name off the end of a line. It returns the key and the punctuation around the name.
func cutLastWord(l *Line) (around string, ok bool) {
	at := bytes.LastIndexAny(l.Text, " \t,;|")
	if at < 0 {
		return "", false
	}
	word := l.Text[at+1:]
	key := word[:bytes.IndexByte(word, '=')+1]
	name, rest := cutName(bytes.Trim(word[len(key):], `[]()<>"'#`), "")
	isPlainWord := len(key) == 0 && !slices.ContainsFunc(name, shape.Digit)
	if len(rest) > 0 || !hostName(name) || isPlainWord || isDuration(name) {
		return "", false
	}
	around = string(bytes.Replace(l.Text[at:], name, nil, 1))
	l.name(&l.from.host, name)
	l.Text = bytes.TrimRight(l.Text[:at], " |#")
	return around, true
}

// isDuration reports whether a word is one as Go prints it, such as 1m2.081415409s.
func isDuration(word []byte) bool {
	_, err := time.ParseDuration(string(word))
	return err == nil
}

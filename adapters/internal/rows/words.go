package rows

import (
	"slices"
	"strings"
	"unicode"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// This file compares a pattern with a text by their words alone, without regard to case, blanks and punctuation.

// wording is what a pattern says apart from its holes.
type wording struct {
	source  string
	phrases []string // the words of each literal part, as [wordsOf] has them
	words   []string // each of those by itself, without numbers, single letters and placeholders
	letters int      // in those words
	choices []hole   // its holes for a role or a result

	hasOpenStart bool // any words may stand before the first phrase. Otherwise only a name may
	hasOpenEnd   bool // likewise after the last
}

func wordingOf(source string, p pattern) wording {
	w, literals := wording{source: source}, ""
	for part := range p.all {
		phrase := wordsOf(part.literal)
		literals += " " + withoutPlaceholders(part.literal)
		switch {
		case phrase != " ":
			w.phrases, w.hasOpenEnd = append(w.phrases, phrase), false
		case part.literal == "":
			w.hasOpenStart = w.hasOpenStart || w.phrases == nil && !part.isName()
			w.hasOpenEnd = true
		}
		if part.isHole && (part.hole.kind() == aRole || part.hole.kind() == aFlag) {
			w.choices = append(w.choices, part.hole)
		}
	}
	for word := range strings.FieldsSeq(wordsOf(literals)) {
		if len(word) > 1 && !isDigit(word[0]) {
			w.words, w.letters = append(w.words, word), w.letters+len(word)
		}
	}
	return w
}

// placeholder matches what may be meant as a hole, and is none: anything in braces, and a word in other brackets.
var placeholder = lazy.MustCompile(`\{[^{}]*\}|<\w+>|%\(\w+\)`)

func withoutPlaceholders(literal string) string { return placeholder().ReplaceAllString(literal, "\n") }

// wordsOf returns the words and the numbers of a text in lower case, with a blank around each: "[S1] Wins!" is " s 1 wins ".
func wordsOf(text string) string {
	const longest = 4 << 10
	var words strings.Builder
	words.WriteByte(' ')
	isInWord, isInNumber := false, false
	for _, c := range text[:min(len(text), longest)] {
		isLetter, isNumber := unicode.IsLetter(c), unicode.IsDigit(c)
		if isInWord && !isLetter || isInNumber && !isNumber {
			words.WriteByte(' ')
		}
		if isInWord, isInNumber = isLetter, isNumber; isLetter || isNumber {
			words.WriteRune(unicode.ToLower(c))
		}
	}
	if isInWord || isInNumber {
		words.WriteByte(' ')
	}
	return words.String()
}

// said is the words of a text.
type said struct {
	text   string
	spaced string // see [wordsOf]
	joined string // without the blanks
	each   []string
}

// wordsIn returns the words of a text of the line. Most rows ask for the same text.
func (l *line) wordsIn(text string) *said {
	if s := &l.said; s.spaced == "" || s.text != text {
		spaced := wordsOf(text)
		*s = said{text, spaced, strings.ReplaceAll(spaced, " ", ""), strings.Fields(spaced)}
	}
	return &l.said
}

// isAllIn reports whether some words are those of the pattern in their order, with others only where it has a hole or a star.
func (w *wording) isAllIn(s *said, isName func(string) bool) bool {
	words, at := s.spaced, 0
	for i, phrase := range w.phrases {
		skip := strings.Index(words[at:], phrase)
		if skip < 0 {
			return false
		}
		if before := words[:skip]; i == 0 && skip > 0 && !w.hasOpenStart && !isName(before[strings.LastIndexByte(before, ' ')+1:]) {
			return false
		}
		at += skip + len(phrase) - 1
	}
	lacksWord := func(h hole) bool { return !slices.ContainsFunc(s.each, h.knows) }
	return w.phrases != nil && (w.hasOpenEnd || strings.HasSuffix(words, w.phrases[len(w.phrases)-1])) && !slices.ContainsFunc(w.choices, lacksWord)
}

// isTelling is false for a pattern of a few letters, which too many lines have.
func (w *wording) isTelling() bool { return w.letters >= 4 }

// isNearlyIn reports whether some words have three quarters of the pattern's letters, or all of its many words but one. A word may
// have a typo, or a blank too many or too few. Another role or another result makes it another line, and so do three other words.
func (w *wording) isNearlyIn(s *said) bool {
	const many, mostLacking = 4, 2
	lacking, lackingLetters := make([]string, 0, many), 0
	for _, word := range w.words {
		if strings.Contains(s.joined, word) || slices.ContainsFunc(s.each, func(other string) bool { return isTypo(word, other) }) {
			continue
		}
		if lacking = append(lacking, word); len(lacking) > 1 && 4*(lackingLetters+len(word)) > w.letters {
			return false
		}
		lackingLetters += len(word)
	}
	hasMost := 4*lackingLetters <= w.letters || len(w.words) >= many && 2*lackingLetters < w.letters
	if !w.isTelling() || len(lacking) > mostLacking || !hasMost {
		return false
	}
	meansOtherStep := slices.ContainsFunc(lacking, role.knows) || slices.ContainsFunc(lacking, voteGranted.knows)
	return !meansOtherStep
}

// isTypo reports whether two longer words differ in one letter, or in the order of two. It is much faster than an edit distance.
func isTypo(a, b string) bool {
	const shortest = 4
	if max(len(a), len(b)) < shortest || max(len(a), len(b))-min(len(a), len(b)) > 1 {
		return false
	}
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return max(len(a), len(b)) <= 1 || len(a) == 2 && b == a[1:]+a[:1]
}

// keywords returns up to two texts of which a line has one, in some letter case, if it matches a template or does so but for one slip.
// They are as long as they can be, since most lines of an application are only searched for these.
func (t *template) keywords() []string {
	const telling = 4 // bytes
	var texts, keys []string
	for _, p := range t.patterns() {
		for part := range p.all {
			texts = append(texts, piecesOf(part.literal)...)
		}
	}
	for _, f := range t.fields {
		keys = append(keys, strings.FieldsFunc(f.path, func(r rune) bool { return r <= '9' || mayBeEscaped(r) })...)
	}
	byLength := func(a, b string) int { return len(b) - len(a) }
	texts = append(texts, "", "")
	if slices.SortStableFunc(texts, byLength); len(texts[0]) < telling {
		return []string{slices.MinFunc(append(texts, keys...), byLength)}
	}
	best, half := texts[0], len(texts[0])/2
	switch {
	case len(texts[1]) >= max(half, telling):
		return texts[:2]
	case half >= telling:
		return []string{best[:half], best[half:]}
	}
	return texts[:1]
}

// piecesOf cuts a literal text at what a user may have meant as syntax, and at what JSON writes in a way that the search does not know.
func piecesOf(literal string) []string {
	return strings.FieldsFunc(withoutPlaceholders(literal), func(r rune) bool {
		return mayBeEscaped(r) || strings.ContainsRune(`\%$^{}"'`, r) || unicode.In(r, unicode.Pi, unicode.Pf, unicode.Zs) && r != ' '
	})
}

func mayBeEscaped(r rune) bool { return r < ' ' }

// Keywords returns texts of which each line has one that matters to the rows, in some letter case.
func (t *Table) Keywords() []string {
	texts := keywordsOfRunners()
	for _, r := range t.rows {
		texts = append(texts, r.keywords()...)
	}
	return texts
}

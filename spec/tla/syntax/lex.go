package syntax

import (
	"strings"
	"unicode/utf8"
)

type tokenKind uint8

const (
	word tokenKind = iota // an identifier or a keyword
	number
	text // a string, without its quotation marks
	symbol
	line // ---- or ====
	end
)

// token is a word of a module. Lines and columns count from 1.
type token struct {
	kind         tokenKind
	text         string
	line, column int
	to           int  // the column behind it
	indent       int  // the column as an editor shows it, which lines up the bullets of a list
	first        bool // of its line
}

// symbols are the operators that more than one character makes, the longest first.
var symbols = []string{
	"<=>", "(+)", "(-)", "(.)", "(/)", "|->", "...", "::=", "-+->", "<->",
	"/\\", "\\/", "->", "<-", "==", "=>", "<=", ">=", "=<", "/=", "..", ":>", "<:", "@@", "<<", ">>", "[]", "<>", "~>",
	"||", "&&", "^^", "??", "!!", "##", "%%", "++", "--", "**", "//", ":=", "::", "|-", "-|", "|=", "=|",
}

// lex cuts the lines from index start on into tokens, without comments. Of one that never ends, its opening stays.
func lex(src *Source, start int) (tokens []token) {
	depth := 0 // of comments that hold comments
	var opening token
	for n := start; n < len(src.Lines); n++ {
		l := src.Lines[n]
		first, indent, counted := true, 0, 0
		for at := 0; at < len(l); {
			rest := l[at:]
			switch {
			case strings.HasPrefix(rest, "(*"):
				if depth++; depth == 1 {
					opening = token{kind: symbol, text: "(*", line: n + 1, column: at + 1, to: at + 3}
				}
				at += 2
				continue
			case depth > 0 && strings.HasPrefix(rest, "*)"):
				depth--
				at += 2
				continue
			case depth > 0 || rest[0] == ' ' || rest[0] == '\t' || rest[0] == '\r':
				at++
				continue
			}
			if strings.HasPrefix(rest, `\*`) {
				break
			}
			kind, size := next(rest)
			indent, counted = advance(indent, l[counted:at]), at
			t := token{kind, rest[:size], n + 1, at + 1, at + size + 1, indent + 1, first}
			if kind == text {
				t.text = unquote(t.text)
			} else if ascii := glyphs[t.text]; ascii != "" {
				t.kind, _ = next(ascii)
				t.text = ascii
			}
			tokens = append(tokens, t)
			first = false
			at += size
		}
	}
	if depth > 0 {
		tokens = append(tokens, opening)
	}
	return append(tokens, token{kind: end, text: "end of the file", line: len(src.Lines) + 1, column: 0, first: true})
}

// advance returns the column after some text. Tab stops are 8 apart, as in TLA+'s own parser.
func advance(column int, text string) int {
	for _, r := range text {
		if column++; r == '\t' {
			column = (column + 7) &^ 7
		}
	}
	return column
}

// glyphs are the Unicode spellings of symbols.
var glyphs = map[string]string{
	"≜": "==", "∧": `/\`, "∨": `\/`, "¬": "~", "⇒": "=>", "⇔": "<=>", "≡": "<=>", "∀": `\A`, "∃": `\E`, "≠": "#", "≤": "<=", "≥": ">=",
	"∈": `\in`, "∉": `\notin`, "∪": `\cup`, "∩": `\cap`, "⊆": `\subseteq`, "⊂": `\subset`, "⊇": `\supseteq`, "⊃": `\supset`, "×": `\X`,
	"⟨": "<<", "⟩": ">>", "↦": "|->", "→": "->", "←": "<-", "‥": "..", "∘": `\o`, "÷": `\div`, "⊕": "(+)", "⊖": "(-)", "∷": "::",
	"□": "[]", "◇": "<>", "↝": "~>", "ℕ": "Nat", "ℤ": "Int",
}

// next returns the kind and the length of the first token.
func next(s string) (tokenKind, int) {
	c := s[0]
	switch {
	case c == '"':
		for i := 1; i < len(s); i++ {
			if s[i] == '\\' {
				i++
			} else if s[i] == '"' {
				return text, i + 1
			}
		}
		return text, len(s)
	case strings.HasPrefix(s, "----") || strings.HasPrefix(s, "===="):
		return line, len(s) - len(strings.TrimLeft(s, s[:1]))
	case c == '$' && len(s) > 1 && isLetter(s[1]): // in mapping files: $event.msg.to
		n := 1
		for n < len(s) && (isLetter(s[n]) || isDigit(s[n]) || s[n] == '.' && n+1 < len(s) && (isLetter(s[n+1]) || isDigit(s[n+1]))) {
			n++
		}
		return word, n
	case isLetter(c) || isDigit(c):
		n, digits := 0, true
		for n < len(s) && (isLetter(s[n]) || isDigit(s[n])) {
			digits = digits && isDigit(s[n])
			n++
		}
		if digits {
			return number, n
		}
		return word, n
	case c == '\\' && len(s) > 1 && isLetter(s[1]) && s[1] != '_':
		n := 1
		for n < len(s) && isLetter(s[n]) && n < 16 {
			n++
		}
		for n > 1 && infix[s[:n]] == 0 && spelled[s[:n]] == "" { // S\T is a difference
			n--
		}
		return symbol, n
	}
	for _, o := range symbols {
		if strings.HasPrefix(s, o) {
			return symbol, len(o)
		}
	}
	_, size := utf8.DecodeRuneInString(s)
	return symbol, size
}

func isLetter(c byte) bool { return c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' }
func isDigit(c byte) bool  { return c >= '0' && c <= '9' }

func unquote(s string) string {
	s = strings.TrimSuffix(s[1:], `"`)
	if !strings.Contains(s, `\`) {
		return s
	}
	return strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\n`, "\n", `\t`, "\t").Replace(s)
}

package envelope

import "github.com/tidwall/gjson"

// Text is a line of text within a string of a logger's JSON: its message, or a line of a stack trace.
type Text struct {
	Text     []byte // without escapes
	From, To int    // where the JSON has it
}

// Texts returns the lines of all strings of a logger's JSON, which are what a log of text would have in its place. It returns nil if
// the line is no JSON object with a message.
func Texts(line []byte) []Text {
	if Open(line) == nil {
		return nil
	}
	return appendTexts(nil, gjson.ParseBytes(line), 0)
}

func appendTexts(texts []Text, v gjson.Result, depth int) []Text {
	const deepest = 4
	if v.Type == gjson.String {
		return appendLines(texts, v.Raw[1:len(v.Raw)-1], v.Index+1)
	}
	if v.Type == gjson.JSON && depth < deepest {
		for _, inner := range v.ForEach {
			texts = appendTexts(texts, inner, depth+1)
		}
	}
	return texts
}

// appendLines adds the lines of the inside of a string, which begins at a place.
func appendLines(texts []Text, written string, at int) []Text {
	from := 0
	add := func(to int) {
		texts = append(texts, Text{[]byte(gjson.Parse(`"` + written[from:to] + `"`).Str), at + from, at + to})
	}
	for i := 0; i < len(written); i++ {
		if written[i] != '\\' {
			continue
		}
		if i++; written[i] == 'n' {
			add(i - 1)
			from = i + 1
		}
	}
	add(len(written))
	return texts
}

// Locate returns where the JSON has a part of the text. If that is written with escapes, it returns where all of it is.
func (t Text) Locate(from, to int) (int, int) {
	if len(t.Text) != t.To-t.From {
		return t.From, t.To
	}
	return t.From + from, t.From + to
}

package mapping

import (
	"slices"

	"github.com/tracecheck/tracecheck/adapters"
)

// Words implements [adapters.Skimmed].
func (d *decoder) Words() *adapters.Words { return d.mapping.words() }

// wordsOfRows prepares one search for the words of all rows.
func (m *Mapping) wordsOfRows() *adapters.Keywords {
	return adapters.NewKeywords(textsOf(m.patternsOfRows()...))
}

// wordsOfLines prepares one search for all that makes a line matter.
func (m *Mapping) wordsOfLines() *adapters.Words {
	v := adapters.Vocabulary{
		Always: slices.Concat(textsOf(m.sentinels...), textsOf(m.drift), m.mark.texts(), []string{linkMiddle}),
		Framed: textsOf(m.patternsOfRows()...),
	}
	if m.steps != nil {
		v.Always, v.AnyCase = append(v.Always, m.steps.Keywords()...), true
	}
	// Without a mark or drift, a line outside the envelope has another outcome than a quiet one.
	if m.envelope != nil && (len(m.mark) > 0 || m.drift != nil) {
		v.Frame = m.envelope.words.texts()
	}
	everyMatchHasMark := m.envelope != nil && len(m.mark) == 1 && needs(m.envelope.String(), string(m.mark[0]))
	if everyMatchHasMark { // then the words of the rows add nothing
		v.Framed = nil
		v.Frame = nil
	}
	if slices.ContainsFunc(m.rows, func(r *row) bool { return r.begin != nil }) {
		v.Following = maxRecordLines
	}
	return adapters.NewWords(v)
}

func (m *Mapping) patternsOfRows() (patterns []*pattern) {
	for _, r := range m.rows {
		patterns = append(patterns, r.pattern, r.begin)
	}
	return patterns
}

// textsOf returns texts of which a line has one if it matches any of the patterns. Some of those may be nil.
func textsOf(patterns ...*pattern) (texts []string) {
	for _, p := range patterns {
		if p == nil {
			continue
		}
		if len(p.words) == 0 {
			texts = append(texts, "") // any line may match
		}
		texts = append(texts, p.words.texts()...)
	}
	return texts
}

func (w words) texts() (texts []string) {
	for _, word := range w {
		texts = append(texts, string(word))
	}
	return texts
}

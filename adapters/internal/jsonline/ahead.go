package jsonline

import (
	"slices"
	"sync"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest"
)

// A plan belongs to one goroutine. But another core can find the shape of a line and its values, which needs no plan.

// match is a line that has been compared with the templates ahead of its turn.
type match struct {
	template *template
	values   []string // of its holes
}

// matches is the memory for those of a batch.
type matches struct {
	lines  []match
	values []string
}

// MatchAhead returns a parser whose results [Plans.OfRecord] uses. steers must be that of those plans.
func MatchAhead(steers func(key string) bool) ingest.Parser {
	shapes := &sync.Pool{New: func() any {
		return &Plans[struct{}]{Make: func(*struct{}, gjson.Result) {}, Values: func(*struct{}) []*gjson.Result { return nil }, Steers: steers}
	}}
	return func(records []ingest.Record, memory any) any {
		p := shapes.Get().(*Plans[struct{}])
		defer shapes.Put(p)
		m, isOurs := memory.(*matches)
		if !isOurs {
			m = new(matches)
		}
		m.lines, m.values = slices.Grow(m.lines[:0], len(records)), m.values[:0]
		for i := range records {
			if records[i].Quiet { // no decoder looks into it
				continue
			}
			text := View(records[i].Data)
			if t := p.trie.match(text); t != nil {
				records[i].Parsed = m.add(t, p.trie.found[:t.holes])
			} else {
				p.Of(text) // it learns the shape
			}
		}
		return m
	}
}

func (m *matches) add(t *template, found []value) *match {
	for i := range found {
		m.values = append(m.values, found[i].text)
	}
	m.lines = append(m.lines, match{t, m.values[len(m.values)-len(found):]})
	return &m.lines[len(m.lines)-1]
}

// mostAhead bounds [Plans.ahead], since the other cores forget their templates and learn them again.
const mostAhead = 1 << 10

// OfRecord is [Plans.Of] for a record that [MatchAhead] may have seen.
func (p *Plans[P]) OfRecord(rec *ingest.Record) *P {
	text := View(rec.Data)
	m, isMatched := rec.Parsed.(*match)
	if !isMatched || ignoreTemplates {
		return p.Of(text)
	}
	if number, isKnown := p.ahead[m.template]; isKnown {
		for i, found := range m.values {
			p.trie.found[i%mostHoles].text = found
		}
		return p.known[number].fill(&p.trie, text)
	}
	if len(p.ahead)%mostAhead == 0 {
		p.ahead = make(map[*template]int)
	}
	if own := p.trie.match(text); own != nil { // a line has the same holes in both
		p.ahead[m.template] = own.number
	}
	return p.Of(text)
}

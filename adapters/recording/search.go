package recording

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
)

// A line without the basic keys may still be a state: a partial one, or one in a program's own nesting. Only such a line is
// searched by the tables of package plain.

// deepest is how many objects may stand around a key of such a state.
const deepest = 4

// search finds the keys of a line at any depth, and tells a state from a named event and from any other line of the program.
func (p *parser) search(object gjson.Result) shape {
	s := p.spell(object)
	p.leaves, p.titles = p.leaves[:0], s.TitlePaths
	p.collect(object, "", func(m *meaning) bool {
		groupsKeys := slices.ContainsFunc(s.Paths[:], func(path string) bool { return strings.HasPrefix(path, m.path+".") })
		if m.rank == documented || m.rank == otherCase {
			return groupsKeys && (m.key == keyLog || m.key == keyServer) // as in "log":{"lastIndex":3}
		}
		return strings.Count(m.path, ".") < deepest
	})
	for i, f := range p.leaves {
		if f.rank == 0 || f.rank >= otherSpelling {
			p.leaves[i].meaning = f.asSpelt(s)
		}
	}
	p.locate()
	return p.classify(s)
}

// asSpelt returns the meaning that a name has on its line, by the objects around it and the keys beside it.
func (m meaning) asSpelt(s *plain.Spelling) *meaning {
	m.rank = 0
	if meant := names.Key(slices.Index(s.Paths[:], m.path)); meant < names.NumKeys {
		m.key, m.rank = keyFor(meant, inContext)
		m.rank += rank(max(0, slices.Index(vocabulary[m.key].others, meant)))
	}
	if names.Simple(m.path) == "isleader" { // the tables know it only where it is true
		m.key, m.rank = keyRole, lastResort
	}
	return &m
}

func (p *parser) classify(s *plain.Spelling) shape {
	const serverAndRole = 1<<keyServer | 1<<keyRole
	hasOurNames := p.documented&serverAndRole == serverAndRole
	hasVariables := p.has(keyTerm) && p.keys&(keyRole.bit()|keyVote.bit()|keyCommit.bit()|ofLog) != 0
	showsServer := hasOurNames || p.has(keyServer) && hasVariables
	mayBeState := showsServer && !s.IsOfKafka
	switch {
	case mayBeState && s.TitlePaths == nil:
		p.isBare = hasOurNames && p.has(keyTerm)
		return ofState
	case mayBeState, s.IsOfRaft:
		return ofEvent
	}
	return ofOther
}

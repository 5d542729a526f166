package recording

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
)

// This file looks for a state in a line that lacks the basic keys (server, role, term, commitIndex and the log). It may be a partial
// state, or one in a program's own nesting. Package plain has tables of the names that programs use, and its [plain.Spelling] of a line
// says which path has which meaning.

// maxDepth is how many objects may stand around a key of such a state.
const maxDepth = 4

// search finds the keys of a line at any depth, and tells a state from a named event and from any other line of the program.
func (p *parser) search(object gjson.Result) shape {
	s := p.spell(object)
	p.titles = s.TitlePaths
	p.locateWrapped(object)
	if p.wrapper != "" && !s.IsMapped {
		return ofState
	}
	p.leaves = p.leaves[:0]
	p.collect(object, "", func(m *meaning) bool {
		groupsKeys := slices.ContainsFunc(s.Paths[:], func(path string) bool { return strings.HasPrefix(path, m.path+".") })
		if m.rank == documented || m.rank == otherCase {
			return groupsKeys && (m.key == keyLog || m.key == keyServer) // as in "log":{"lastIndex":3}
		}
		return strings.Count(m.path, ".") < maxDepth
	})
	for i, f := range p.leaves {
		if f.rank == 0 || f.rank >= otherSpelling { // the name is not a documented one, so its context decides
			p.leaves[i].meaning = f.asSpelt(s)
		}
	}
	p.locate()
	p.noteUnreadKeys(object)
	return p.classify(s)
}

// asSpelt returns the meaning that a name has on its line, by the objects around it and the keys beside it.
func (m meaning) asSpelt(s *plain.Spelling) *meaning {
	m.rank = 0
	if meant := names.Key(slices.Index(s.Paths[:], m.path)); meant < names.NumKeys { // the -1 of an unknown path wraps around
		m.key, m.rank = keyFor(meant, inContext)
		m.rank += rank(max(0, slices.Index(vocabulary[m.key].others, meant)))
	}
	if names.Simple(m.path) == "isleader" { // the tables know it only where it is true
		m.key, m.rank = keyRole, lastResort
	}
	return &m
}

// classify returns the shape of a line whose keys have been located.
func (p *parser) classify(s *plain.Spelling) shape {
	const serverAndRole = 1<<keyServer | 1<<keyRole
	hasOurNames := p.documented&serverAndRole == serverAndRole
	hasVariables := p.has(keyTerm) && p.keys&(keyRole.bit()|keyVote.bit()|keyCommit.bit()|ofLog) != 0
	showsServer := hasOurNames || p.has(keyServer) && hasVariables
	mayBeState := showsServer && !s.IsOfKafka
	switch {
	case mayBeState && s.TitlePaths == nil: // no value names an event
		p.isBare = hasOurNames && p.has(keyTerm)
		return ofState
	case mayBeState, s.IsOfRaft:
		return ofEvent
	}
	return ofOther
}

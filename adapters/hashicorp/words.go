package hashicorp

import (
	"bytes"
	"maps"
	"slices"
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
)

// pieces are in the lines of raft that matter most.
var pieces = []string{
	"initial configuration", "entering follower", "entering candidate", "entering leader", "election won", "vote granted",
	"Node at ", " term=", "tally=", "Election won",
}

var pieceWords = sync.OnceValue(func() *adapters.Keywords { return adapters.NewKeywords(pieces) })

// isPiece reports whether text that is no log line seems to be a piece of such a line.
func isPiece(data []byte) bool {
	cutJSON := bytes.Contains(data, []byte(`"@message"`)) && words().Matter(data)
	return cutJSON || pieceWords().In(data) || bytes.HasPrefix(data, []byte("term="))
}

// words finds the lines of raft's modules, those of a logger without a name, pieces of them, and those of the program.
var words = sync.OnceValue(func() *adapters.Words {
	texts := slices.Concat([]string{"raft", "snapshot", "term="}, pieces, slices.Collect(maps.Keys(rows)))
	for _, p := range programLines {
		texts = append(texts, p.words)
	}
	return adapters.NewWords(adapters.Vocabulary{Always: texts})
})

// Words implements [adapters.Skimmed].
func (*decoder) Words() *adapters.Words { return words() }

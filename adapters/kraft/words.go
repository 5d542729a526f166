package kraft

import (
	"sync"

	"github.com/tracecheck/tracecheck/adapters"
)

var words = sync.OnceValue(func() *adapters.Words {
	texts := []string{brokerTag, serverTag, raftServerTag, fetcherTag, uncleanSetting, uncleanTag, strayTag}
	for _, prefix := range prefixes {
		texts = append(texts, string(prefix))
	}
	return adapters.NewWords(adapters.Vocabulary{Always: texts, Following: maxParts})
})

// Words implements [adapters.Skimmed].
func (*decoder) Words() *adapters.Words { return words() }

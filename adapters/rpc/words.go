package rpc

import (
	"hash/maphash"
	"strings"
	"sync/atomic"

	"github.com/tracecheck/tracecheck/spec"
)

// word is what follows from the spelling of a key or a name. Every line has the same few, so they are cached.
type word struct {
	text          string
	plain         string           // see [plain]
	kind          spec.MessageType // see [kindNamed]
	isBookkeeping bool
}

// maxName is the length of the longest word that is cached.
const maxName = 64

// knownWords has the last word of each hash, so a trace whose keys never repeat cannot fill the memory.
var (
	knownWords [4096]atomic.Pointer[word]
	wordSeed   = maphash.MakeSeed()
)

func wordOf(text string) *word {
	slot := &knownWords[maphash.String(wordSeed, text)%uint64(len(knownWords))]
	if w := slot.Load(); w != nil && w.text == text {
		return w
	}
	text = strings.Clone(text)
	w := &word{text: text, plain: simplify(text), kind: kindInName(text)}
	w.isBookkeeping = isBookkeeping(w.plain)
	if len(text) <= maxName {
		slot.Store(w)
	}
	return w
}

// plain returns a name in lower case, without separators, and with common abbreviations written one way.
func plain(name string) string { return wordOf(name).plain }

// kindNamed returns the kind of request that a name in plain spelling speaks of.
func kindNamed(name string) spec.MessageType { return wordOf(name).kind }

func simplify(name string) string {
	lower := strings.Map(func(r rune) rune {
		switch {
		case 'a' <= r && r <= 'z', '0' <= r && r <= '9':
			return r
		case 'A' <= r && r <= 'Z':
			return r - 'A' + 'a'
		}
		return -1
	}, name)
	return abbreviations.Replace(lower)
}

var abbreviations = strings.NewReplacer("idx", "index", "previous", "prev", "prelog", "prevlog", "curterm", "currentterm", "currterm", "currentterm")

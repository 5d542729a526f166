package adapters

import "bytes"

// keys looks for any of several texts at once. Nearly every line has none of them, and most of
// its bytes are never looked at: the two bytes at the end of a window say how far the window
// may move on before a text can begin in it. (Wu and Manber, A fast algorithm for multi-pattern
// searching, 1994)
type keys struct {
	ends   map[uint16][][]byte // the texts, by the two bytes at the end of the window
	window int                 // the length of the shortest text
	moves  [1 << 16]uint8      // by two bytes; 0: a text may begin where the window does
}

// newKeys prepares a search. Each text needs at least two bytes.
func newKeys(texts []string) *keys {
	k := &keys{window: 255, ends: make(map[uint16][][]byte)}
	for _, t := range texts {
		k.window = min(k.window, len(t))
	}
	for i := range k.moves {
		k.moves[i] = uint8(k.window - 1)
	}
	for _, text := range texts {
		t := []byte(text)
		last := pair(t, k.window-1)
		k.ends[last] = append(k.ends[last], t)
		for end := 1; end < k.window; end++ {
			move := &k.moves[pair(t, end)]
			*move = min(*move, uint8(k.window-1-end))
		}
	}
	return k
}

// pair is the two bytes of a text that end at a place.
func pair(text []byte, end int) uint16 { return uint16(text[end-1])<<8 | uint16(text[end]) }

// in reports whether a line holds one of the texts.
func (k *keys) in(line []byte) bool {
	for end := k.window - 1; end < len(line); {
		move := k.moves[pair(line, end)]
		if move > 0 {
			end += int(move)
			continue
		}
		rest := line[end-k.window+1:]
		for _, t := range k.ends[pair(line, end)] {
			if bytes.HasPrefix(rest, t) {
				return true
			}
		}
		end++
	}
	return false
}

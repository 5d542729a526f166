package adapters

import (
	"bytes"
	"encoding/binary"
)

// Keywords looks for many texts at once, in lines that mostly have none of them. It lets an adapter
// reject a line before any JSON parser or regular expression sees it.
//
// It samples the line: four bytes at every stride-th position. A keyword is long enough to cover
// one whole sample wherever it stands, so a table of its first pieces of four bytes finds it.
type Keywords struct {
	all    [][]byte
	stride int
	slots  [1 << slotBits]int32 // by the hash of a piece: where its list begins in pieces; 0 if it is empty
	pieces []piece
	short  []int // keywords that would make the stride too small; each is looked for by itself
}

const (
	slotBits     = 12
	pieceSize    = 4
	shortKeyword = 5 // bytes, or fewer
)

// piece is four bytes of a keyword.
type piece struct {
	bytes   uint32
	offset  int // in the keyword
	keyword int
	next    int32 // with the same hash; 0 ends the list
}

func slot(piece uint32) uint32 { return piece * 2654435761 >> (32 - slotBits) }

// NewKeywords prepares a search. The empty text is in every line.
func NewKeywords(texts []string) *Keywords {
	k := &Keywords{stride: 16, pieces: make([]piece, 1)}
	for _, text := range texts {
		if k.all = append(k.all, []byte(text)); len(text) > shortKeyword {
			k.stride = min(k.stride, len(text)-pieceSize+1)
		}
	}
	for number, keyword := range k.all {
		if len(keyword) <= shortKeyword {
			k.short = append(k.short, number)
			continue
		}
		for offset := range k.stride {
			x := binary.LittleEndian.Uint32(keyword[offset:])
			k.pieces = append(k.pieces, piece{x, offset, number, k.slots[slot(x)]})
			k.slots[slot(x)] = int32(len(k.pieces) - 1)
		}
	}
	return k
}

// In reports whether a line contains any of the keywords.
func (k *Keywords) In(line []byte) bool { return k.First(line) < len(k.all) }

// First returns the lowest index of a keyword that a line contains, or the number of keywords if
// it has none. A search through a table with one keyword per row can start there.
func (k *Keywords) First(line []byte) int {
	first := len(k.all)
	for i := k.candidate(line, 0); i >= 0; i = k.candidate(line, i+k.stride) {
		x := binary.LittleEndian.Uint32(line[i:])
		for at := k.slots[slot(x)]; at != 0; at = k.pieces[at].next {
			if p := &k.pieces[at]; p.bytes == x && p.offset <= i && bytes.HasPrefix(line[i-p.offset:], k.all[p.keyword]) {
				first = min(first, p.keyword)
			}
		}
	}
	for _, number := range k.short {
		if number < first && bytes.Contains(line, k.all[number]) {
			return number
		}
	}
	return first
}

// candidate returns the next sample from i on that may be part of a keyword, or -1.
func (k *Keywords) candidate(line []byte, i int) int {
	for stride := k.stride; i <= len(line)-pieceSize; i += stride {
		if k.slots[slot(binary.LittleEndian.Uint32(line[i:i+pieceSize:i+pieceSize]))] != 0 {
			return i
		}
	}
	return -1
}

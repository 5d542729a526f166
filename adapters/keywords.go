package adapters

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Keywords looks for many texts at once, in lines that mostly have none of them. It lets an adapter
// reject a line before any JSON parser or regular expression sees it.
//
// It samples the line: four bytes at every stride-th position. A keyword is long enough to cover
// one whole sample wherever it stands, so a table of its first pieces of four bytes finds it.
type Keywords struct {
	stride int
	slots  [1 << slotBits]int32 // by the hash of a piece: where its list begins in pieces; 0 if it is empty
	pieces []piece
	short  [][]byte // keywords that would make the stride too small; each is looked for by itself
}

const (
	slotBits     = 12
	pieceSize    = 4
	shortKeyword = 8 // bytes, or fewer
)

// piece is four bytes of a keyword.
type piece struct {
	bytes   uint32
	offset  int // in the keyword
	keyword []byte
	next    int32 // with the same hash; 0 ends the list
}

func slot(piece uint32) uint32 { return piece * 2654435761 >> (32 - slotBits) }

// NewKeywords prepares a search. The empty text is in every line.
func NewKeywords(texts []string) *Keywords {
	k := &Keywords{stride: 16, pieces: make([]piece, 1)}
	var long [][]byte
	for _, text := range slices.Compact(slices.Sorted(slices.Values(texts))) {
		if len(text) <= shortKeyword {
			k.short = append(k.short, []byte(text))
		} else {
			long, k.stride = append(long, []byte(text)), min(k.stride, len(text)-pieceSize+1)
		}
	}
	for _, keyword := range long {
		for offset := range k.stride {
			x := binary.LittleEndian.Uint32(keyword[offset:])
			k.pieces = append(k.pieces, piece{x, offset, keyword, k.slots[slot(x)]})
			k.slots[slot(x)] = int32(len(k.pieces) - 1)
		}
	}
	return k
}

// In reports whether a line contains any of the keywords.
func (k *Keywords) In(line []byte) bool {
	for i, stride := 0, k.stride; i+pieceSize <= len(line); i += stride {
		x := binary.LittleEndian.Uint32(line[i : i+pieceSize : i+pieceSize])
		for at := k.slots[slot(x)]; at != 0; at = k.pieces[at].next {
			if p := &k.pieces[at]; p.bytes == x && p.offset <= i && bytes.HasPrefix(line[i-p.offset:], p.keyword) {
				return true
			}
		}
	}
	return slices.ContainsFunc(k.short, func(keyword []byte) bool { return bytes.Contains(line, keyword) })
}

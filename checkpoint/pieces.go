package checkpoint

import (
	"encoding/binary"
	"slices"
	"strconv"
)

// pair is one record of the state topic. Without a value it is a tombstone.
type pair struct {
	key   string
	value []byte
}

// By default, Kafka limits a batch to 1 MB.
const (
	pieceSize = 900_000 // bytes of a value
	batchSize = 950_000
	overhead  = 32 // of a record in a batch
)

func (p pair) size() int { return len(p.key) + len(p.value) + overhead }

// pieces cuts a value. Each piece begins with its number and how many there are.
func pieces(key string, value []byte) (list []pair) {
	parts := slices.Collect(slices.Chunk(value, pieceSize))
	if len(parts) == 0 {
		parts = [][]byte{nil}
	}
	for i, part := range parts {
		head := binary.AppendUvarint(binary.AppendUvarint(nil, uint64(i)), uint64(len(parts)))
		list = append(list, pair{pieceKey(key, i), append(head, part...)})
	}
	return list
}

// pieceKey returns the key of piece i. The first piece has the key of the value itself.
func pieceKey(key string, i int) string {
	if i == 0 {
		return key
	}
	return key + "+" + strconv.Itoa(i)
}

// cutOff parses the header of a piece, such as piece 0 of 3. of is 0 if the header is invalid.
func cutOff(piece []byte) (number, of int, rest []byte) {
	i, a := binary.Uvarint(piece)
	if a <= 0 {
		return 0, 0, nil
	}
	n, b := binary.Uvarint(piece[a:])
	if b <= 0 || i >= n || n > 1<<20 {
		return 0, 0, nil
	}
	return int(i), int(n), piece[a+b:]
}

// join reverses pieces. Whole is false if a piece is missing, or if key is not that of a first piece.
func join(key string, parts map[string][]byte) (value []byte, whole bool) {
	number, of, rest := cutOff(parts[key])
	if of == 0 || number != 0 {
		return nil, false
	}
	for i := 1; i < of; i++ {
		n, _, more := cutOff(parts[pieceKey(key, i)])
		if n != i {
			return nil, false
		}
		rest = append(rest[:len(rest):len(rest)], more...)
	}
	return rest, true
}

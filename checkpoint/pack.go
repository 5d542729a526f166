package checkpoint

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// A stored state is two zstd frames. The first has the key, and the second has the frozen state.

var (
	packer      = newPacker()
	unpacker, _ = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))

	// streamer is for [packFrom]. Unlike EncodeAll, a stream cannot be shared.
	streamer = struct {
		sync.Mutex
		*zstd.Encoder
	}{Encoder: newPacker()}
)

// newPacker returns an encoder. It keeps twice its window in memory, 8 MB by default.
func newPacker() *zstd.Encoder {
	e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(256<<10))
	return e
}

func headOf(key string) []byte { return append(binary.AppendUvarint(nil, uint64(len(key))), key...) }

// pack compresses a state together with its key.
func pack(s State) []byte {
	return bytes.Clone(packer.EncodeAll(s.Frozen, packer.EncodeAll(headOf(s.Key), nil))) // two frames, so that the state is not copied
}

// packFrom is [pack] for a state that freeze writes.
func packFrom(w io.Writer, key string, freeze func(io.Writer) error) error {
	if _, err := w.Write(packer.EncodeAll(headOf(key), nil)); err != nil {
		return err
	}
	streamer.Lock()
	defer streamer.Unlock()
	streamer.Reset(w)
	defer streamer.Reset(nil) // or it would keep w
	return cmp.Or(freeze(streamer.Encoder), streamer.Close())
}

func unpack(packed []byte) (key string, frozen []byte, err error) {
	text, err := unpacker.DecodeAll(packed, nil)
	if err != nil {
		return "", nil, err
	}
	n, size := binary.Uvarint(text)
	if size <= 0 || n > uint64(len(text)-size) {
		return "", nil, errors.New("the state has no key")
	}
	return string(text[size : size+int(n)]), text[size+int(n):], nil
}

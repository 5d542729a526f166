package recordbatch

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy/xerial"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// The codecs, as the attributes of a batch number them.
const (
	codecGzip = 1 + iota
	codecSnappy
	codecLz4
	codecZstd
)

// maxUnpacked is the most bytes that the records of a batch may have, since Kafka writes their size as an int32.
const maxUnpacked = math.MaxInt32

var errTooLarge = errors.New("the records are too large")

// An unpacker decompresses records. It keeps its decoders, which are expensive to make, so it serves one goroutine at a time.
type unpacker struct {
	limit int // of the unpacked size, in bytes

	gzip gzip.Reader
	lz4  *lz4.Reader
	zstd *zstd.Decoder // nil until it is needed
}

func newUnpacker(limit int) *unpacker { return &unpacker{limit: limit, lz4: lz4.NewReader(nil)} }

var unpackers = sync.Pool{New: func() any { return newUnpacker(maxUnpacked) }}

func decompress(packed []byte, codec int) ([]byte, error) {
	u := unpackers.Get().(*unpacker)
	defer unpackers.Put(u)
	return u.unpack(packed, codec)
}

func (u *unpacker) unpack(packed []byte, codec int) ([]byte, error) {
	switch codec {
	case codecGzip:
		if err := u.gzip.Reset(bytes.NewReader(packed)); err != nil {
			return nil, err
		}
		return u.readAll(&u.gzip, len(packed))
	case codecSnappy:
		return u.unpackSnappy(packed)
	case codecLz4:
		u.lz4.Reset(bytes.NewReader(packed))
		return u.readAll(u.lz4, len(packed))
	case codecZstd:
		return u.unpackZstd(packed)
	}
	return nil, fmt.Errorf("there is no codec %d", codec)
}

// usualRatio is a guess at how much larger unpacked records are.
const usualRatio = 4

func (u *unpacker) readAll(r io.Reader, packedSize int) ([]byte, error) {
	plain := bytes.NewBuffer(make([]byte, 0, packedSize*usualRatio+bytes.MinRead))
	if n, err := plain.ReadFrom(io.LimitReader(r, int64(u.limit)+1)); n <= int64(u.limit) {
		return plain.Bytes(), err
	}
	return nil, errTooLarge
}

// unpackSnappy reads both one plain block, as librdkafka writes it, and the framing of Java's clients. Each block claims its size, and a
// damaged one may claim gigabytes.
func (u *unpacker) unpackSnappy(packed []byte) ([]byte, error) {
	const highestRatio = 22 // three bytes of snappy stand for at most 64
	for _, ratio := range []int64{usualRatio, highestRatio} {
		room := make([]byte, 0, min(ratio*int64(len(packed)), int64(u.limit)))
		if plain, err := xerial.DecodeCapped(room, packed); !errors.Is(err, xerial.ErrDstTooSmall) {
			return plain, err
		}
	}
	return nil, errTooLarge
}

func (u *unpacker) unpackZstd(packed []byte) (_ []byte, err error) {
	if u.zstd == nil { // without concurrency it starts no goroutine, and so need not be closed
		u.zstd, err = zstd.NewReader(nil, zstd.WithDecoderLowmem(true), zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(uint64(u.limit)))
	}
	if err != nil {
		return nil, err
	}
	return u.zstd.DecodeAll(packed, nil)
}

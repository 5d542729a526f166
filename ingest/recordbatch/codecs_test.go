package recordbatch

import (
	"bytes"
	"testing"

	"github.com/klauspost/compress/snappy/xerial"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

type packed struct {
	codec int
	bytes []byte
}

// packedByClients returns some records in each form, as a Kafka client compresses them.
func packedByClients(t testing.TB, plain []byte) map[string]packed {
	all := map[string]packed{"framed snappy": {codecSnappy, xerial.Encode(nil, plain)}}
	for name, codec := range map[string]kgo.CompressionCodec{
		"gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	} {
		compressor, err := kgo.DefaultCompressor(codec)
		require.NoError(t, err)
		out, number := compressor.Compress(new(bytes.Buffer), plain)
		all[name] = packed{int(number), out}
	}
	return all
}

func TestCodecs(t *testing.T) {
	plain := make([]byte, 100_000) // as compressible as can be, and more than one frame of snappy
	copy(plain[50_000:], "a record")
	for name, p := range packedByClients(t, plain) {
		got, err := decompress(p.bytes, p.codec)
		require.NoError(t, err, name)
		require.True(t, bytes.Equal(plain, got), name)

		_, err = newUnpacker(len(plain)-1).unpack(p.bytes, p.codec)
		require.Error(t, err, "%s beyond the limit", name)
		_, err = decompress(p.bytes[:len(p.bytes)/2], p.codec)
		require.Error(t, err, "half of %s", name)
	}
	_, err := decompress(plain, 5)
	require.Error(t, err)
}

func FuzzCodecs(f *testing.F) {
	for _, p := range packedByClients(f, bytes.Repeat([]byte("a record "), 100)) {
		f.Add(p.bytes, p.codec)
	}
	const limit = 1 << 20
	u := newUnpacker(limit)
	f.Fuzz(func(t *testing.T, packed []byte, codec int) {
		if plain, err := u.unpack(packed, codec); err == nil {
			require.LessOrEqual(t, len(plain), limit)
		}
	})
}

package adapters

import (
	"encoding/binary"
	"math"
	"unsafe"
)

// sieve knows some samples of four bytes, and rules out nearly all others. It has two meshes. The coarse one needs no
// branch. The few samples that pass it meet the fine one.
type sieve struct {
	bits   uint64                   // of eight bytes, those that count
	coarse [1 << coarseBits]uint8   // 1 for the hash of each sample
	fine   [1 << fineBits / 8]uint8 // a bit for another hash of each, with the next four bytes if they are known
}

const (
	coarseBits = 16
	fineBits   = 16
)

// coarseHash ignores the top three bits of the last byte. A sample that hangs over the end of a keyword may have any byte there, and so
// opens 32 places in the mesh, not 256.
func coarseHash(sample uint32) uint32 {
	return sample * (hashFactor << 3 & math.MaxUint32) >> (32 - coarseBits)
}

func fineHash(x uint64) uint64 { return x * 0x9e3779b97f4a7c15 >> (64 - fineBits) }

// add lets a sample pass if the given text follows it.
func (s *sieve) add(sample uint32, follows []byte) {
	s.coarse[coarseHash(sample)] = 1
	known := uint64(sample)
	if len(follows) >= pieceSize {
		known |= uint64(binary.LittleEndian.Uint32(follows)) << 32
	}
	h := fineHash(known & s.bits)
	s.fine[h/8] |= 1 << (h % 8)
}

// siftedAtOnce is how many samples one call of sift takes.
const siftedAtOnce = 64

// sift puts the samples at from, from+stride and so on through the coarse mesh, as far as the text has them. It returns a
// bit for each, the lowest for the first.
func (s *sieve) sift(text []byte, from, stride int) (passed uint64) {
	i, last := (siftedAtOnce-1)*stride, len(text)-pieceSize-from
	if i > last {
		i = last - int(uint32(last)%uint32(stride))
	}
	first, bits := unsafe.Pointer(&text[from]), uint32(s.bits)
	if i >= 3*stride {
		// Four samples at a time share one index. That leaves five instructions for each, and a pair need not wait for the last sum.
		second, third, fourth := unsafe.Add(first, stride), unsafe.Add(first, 2*stride), unsafe.Add(first, 3*stride)
		step := 4 * stride
		i -= 3 * stride
		if bits == math.MaxUint32 { // with a constant, the compiler drops one of those five
			for ; i >= 0; i -= step {
				passed = passed*4 + (s.passes(fourth, i, math.MaxUint32)*2 + s.passes(third, i, math.MaxUint32))
				passed = passed*4 + (s.passes(second, i, math.MaxUint32)*2 + s.passes(first, i, math.MaxUint32))
			}
		}
		for ; i >= 0; i -= step {
			passed = passed*4 + (s.passes(fourth, i, bits)*2 + s.passes(third, i, bits))
			passed = passed*4 + (s.passes(second, i, bits)*2 + s.passes(first, i, bits))
		}
		i += 3 * stride
	}
	for ; i >= 0; i -= stride {
		passed = passed*2 + s.passes(first, i, bits)
	}
	return passed
}

// passes is 1 if the sample at i passes the coarse mesh. The caller must know that the text is long enough: checking that
// here takes as long as all the rest.
func (s *sieve) passes(text unsafe.Pointer, i int, bits uint32) uint64 {
	sample := (*[pieceSize]byte)(unsafe.Add(text, i))
	return uint64(s.coarse[coarseHash(binary.LittleEndian.Uint32(sample[:])&bits)])
}

// confirms reports whether the sample at i passes the fine mesh, alone or with the bytes that follow it.
func (s *sieve) confirms(text []byte, i int) bool {
	if i+2*pieceSize > len(text) {
		return s.has(uint64(binary.LittleEndian.Uint32(text[i:]))) != 0
	}
	both := binary.LittleEndian.Uint64(text[i:])
	return s.has(both)|s.has(uint64(uint32(both))) != 0
}

func (s *sieve) has(x uint64) uint8 {
	h := fineHash(x & s.bits)
	return s.fine[h/8] >> (h % 8) & 1
}

package value

import "math/bits"

// Hashes are numbers below the prime 2^61-1. That of a sequence is a polynomial of those of
// its elements, so that the hash of every part of it follows from two prefixes. Modulo a
// power of two, such hashes of some regular sequences would be equal for every base.
const (
	prime = 1<<61 - 1
	base  = 0x1e3779b97f4a7c15 % prime
)

// mask keeps the bits of a hash. Tests clear it to force collisions.
var mask uint64 = prime

// mix spreads a number over all that are below the prime.
func mix(x uint64) uint64 {
	x ^= x >> 32
	x *= 0xd6e8feb86659fd93
	x ^= x >> 32
	x *= 0xd6e8feb86659fd93
	return min((x^x>>32)&mask, prime-1)
}

func times(a, b uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	return plus(lo&prime, lo>>61|hi<<3)
}

func plus(a, b uint64) uint64 {
	if a += b; a >= prime {
		a -= prime
	}
	return a
}

func minus(a, b uint64) uint64 {
	if a < b {
		a += prime
	}
	return a - b
}

// power returns base^n.
func power(n int) uint64 {
	r, b := uint64(1), uint64(base)
	for ; n > 0; n >>= 1 {
		if n&1 == 1 {
			r = times(r, b)
		}
		b = times(b, b)
	}
	return r
}

// HashOf returns a hash of several values in their order.
func HashOf(values []Value) (h uint64) {
	for _, v := range values {
		h = h*base + v.Hash()
	}
	return mix(h)
}

package value

import "testing"

// Collide cuts all hashes down to a few bits until the test ends.
func Collide(t *testing.T, bits int) {
	mask = 1<<bits - 1
	t.Cleanup(func() { mask = prime })
}

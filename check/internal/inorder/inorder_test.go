package inorder_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/check/internal/inorder"
)

// The results come in the order of their numbers, whichever is ready first.
func Example() {
	for i, square := range inorder.Map(3, func(i int) int { return i * i }) {
		fmt.Println(i, square)
	}
	// Output:
	// 0 0
	// 1 1
	// 2 4
}

// TestPanicAtItsTurn: the results before a panic are delivered, and none after it.
func TestPanicAtItsTurn(t *testing.T) {
	var got []int
	assert.Panics(t, func() {
		for i := range inorder.Map(50, func(i int) int { return 1 / (i - 3) }) {
			got = append(got, i)
		}
	})
	assert.Equal(t, []int{0, 1, 2}, got)
}

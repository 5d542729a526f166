package alias_test

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/tracecheck/tracecheck/check/internal/alias"
)

// The longer path wins, and an error keeps its cause.
func Example() {
	var names alias.List
	names.Add("/dev/fd/6", "<first>")
	names.Add("/dev/fd/63", "<second>")
	fmt.Println(names.In("/dev/fd/6, /dev/fd/63"))

	err := names.InError(fmt.Errorf("/dev/fd/63: %w", fs.ErrClosed))
	fmt.Println(err, errors.Is(err, fs.ErrClosed))
	// Output:
	// <first>, <second>
	// <second>: file already closed true
}

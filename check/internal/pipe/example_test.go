package pipe_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/pipe"
)

// A pipe that ends soon is copied, and can then be checked as a file. It can be read from its start either way.
func Example() {
	file, err := os.CreateTemp("", "copy")
	if err != nil {
		panic(err)
	}
	defer os.Remove(file.Name())
	defer file.Close()

	p := pipe.New(context.Background(), strings.NewReader("a line\n"))
	p.CopyTo(file, nil)
	if err := p.Settle(pipe.Needs{Alone: true}); err != nil {
		panic(err)
	}
	text, err := io.ReadAll(p)
	fmt.Printf("%v %q %v\n", p.Copied(), text, err)
	// Output: true "a line\n" <nil>
}

package userspec_test

import (
	"bytes"
	"fmt"
	"os"

	"github.com/tracecheck/tracecheck/check/internal/userspec"
)

// A specification becomes an adapter once the log has shown its constants.
func Example() {
	const folder = "../../../samples/spec/two-phase-commit/"
	s, err := userspec.ReadSpecification(folder+"TwoPhaseCommit.tla", "", "")
	if err != nil {
		panic(err)
	}
	log, err := os.ReadFile(folder + "trace.ndjson")
	if err != nil {
		panic(err)
	}
	adapter, err := s.Choice(func(line func([]byte)) error {
		for text := range bytes.Lines(log) {
			line(bytes.TrimSpace(text))
		}
		return nil
	})
	if err != nil {
		panic(err)
	}
	fmt.Println(adapter.Against, adapter.How)
	// Output: TwoPhaseCommit.tla with --spec
}

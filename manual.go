package tracecheck

import (
	"embed"

	"github.com/tracecheck/tracecheck/internal/manual"
)

// linkedPages are the pages outside docs/ to which the manual leads. Only a package at the root can embed them all, and only if they
// lie outside the nested modules.
//
//go:embed ARCHITECTURE.md CHANGELOG.md CONTRIBUTING.md */README.md
//go:embed adapters/*/*.md spec/*/*.md examples/*.md samples/rows/README.md samples/json/programs/README.md
//go:embed check/internal/*/README.md cmd/tracecheck/internal/*/README.md cmd/tracecheck/testdata/kraft-faults.md
//go:embed internal/*/*.md internal/dev/bench/README.md internal/dev/mutate/README.md
var linkedPages embed.FS

func init() { manual.Add(".", linkedPages) }

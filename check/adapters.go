package check

import (
	"fmt"
	"path/filepath"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/binding"
	"github.com/tracecheck/tracecheck/adapters/mapping"
	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// AdapterNames lists the names of all adapters.
func AdapterNames() (names []string) {
	for _, a := range Adapters() {
		names = append(names, a.Name)
	}
	return names
}

// ReadMapping reads a mapping file, which describes a log that no adapter reads.
func ReadMapping(path string) (*mapping.Mapping, error) {
	text, err := ingest.ReadFile(path)
	if err != nil {
		return nil, err
	}
	m, err := mapping.Parse(path, text)
	if err != nil {
		if b, other := binding.Parse(path, text); other == nil && b.Spec != "" {
			return nil, fmt.Errorf("%s maps a log to a TLA+ specification; use it with check --spec %s", path, prose.ShellWord(filepath.Join(filepath.Dir(path), b.Spec)))
		}
	}
	return m, err
}

// BuiltIn lists the adapters that are written in Go. A program may append its own.
var BuiltIn = *decode.BuiltIn

func init() { decode.BuiltIn = &BuiltIn }

// Adapters returns all adapters in detection order. The earlier one wins a tie. It is slow, since it parses all mappings.
func Adapters() []*adapters.Adapter { return decode.Adapters() }

// Named returns the adapter of that name, or nil if there is none.
func Named(name string) *adapters.Adapter { return decode.Named(name) }

// Choose returns the given adapter, or if that is nil the best match for the first lines of a trace.
func Choose(lines [][]byte, given *Choice) (*Choice, error) { return decode.Choose(lines, given) }

// AnyLog reads a log that no adapter recognises. It finds the alarms and troubles of the known systems, and checks no rule.
var AnyLog = decode.AnyLog

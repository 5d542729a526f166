package userspec

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/tracecheck/tracecheck/adapters/binding"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec/tla"
)

// Model is a run of TLC: a specification that finds its logs by itself.
type Model struct {
	Module, Config string   // paths; without a Config, the one beside the module counts
	Libraries      []string // more folders with modules
	IgnoreDeadlock bool
	DepthFirst     bool

	Print func(text string) // gets what the specification prints; may be nil
}

// ModelCheck returns what TLC would report. As with TLC, the specification may read any file that the user can.
func ModelCheck(ctx context.Context, m Model) (*tla.Outcome, error) {
	s := &Specification{libraries: m.Libraries, folder: filepath.Dir(m.Module)}
	if err := s.readModule(m.Module); err != nil {
		return nil, err
	}
	config := cmp.Or(m.Config, strings.TrimSuffix(m.Module, ".tla")+".cfg")
	var err error
	if s.config, err = s.readConfig(hereOrIn(s.folder, config)); err != nil {
		return nil, err
	}
	if m.IgnoreDeadlock {
		s.config.Others["CHECK_DEADLOCK"] = []string{"FALSE"}
	}
	o, err := tla.Configure(s.module, s.config)
	if err != nil {
		return nil, err
	}
	read := func(path string) ([]byte, error) { return ingest.ReadFile(hereOrIn(s.folder, path)) }
	o.ConfigFile, o.DepthFirst, o.World = filepath.Base(config), m.DepthFirst, s.world(read)
	o.World.Print = m.Print
	o.World.ReadLog = func(path string, lines bool) (*tla.Document, error) {
		text, err := read(path)
		if err != nil {
			return nil, err
		}
		return binding.ReadLog(path, text, lines)
	}
	o.Stop = func() bool { return ctx.Err() != nil }
	return tla.ModelCheck(s.module, o)
}

// hereOrIn returns a path as it is if there is such a file, and else relative to a folder if there is one.
func hereOrIn(folder, path string) string {
	inFolder := filepath.Join(folder, path)
	if _, err := os.Stat(path); err == nil || filepath.IsAbs(path) {
		return path
	}
	if _, err := os.Stat(inFolder); err == nil {
		return inFolder
	}
	return path
}

package check

import (
	"bufio"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// The directory of a hunt has its trace and its history, and beside them what each server has logged and stored.

var (
	ofHuntedServer = lazy.MustCompile(`^n\d+(/|\.stderr(\.old)?$)`)
	faultOfHunt    = lazy.MustCompile(`^\d+\.\d\ds, after line \d+: `)
)

// withoutHuntedServers skips the files of the servers in a kept hunt, unless the user has named them. Their logs lack the
// beginning, and what they store may look like events.
func (b *Batch) withoutHuntedServers(inputs []*input) []*input {
	var hunts []string
	for _, in := range inputs {
		if folder := filepath.Dir(in.Path); filepath.Base(in.Path) == "trace.ndjson" && listsFaultsOfHunt(filepath.Join(folder, "faults.txt")) {
			hunts = append(hunts, folder)
		}
	}
	return slices.DeleteFunc(inputs, func(in *input) bool {
		isOfServer := func(hunt string) bool {
			name, err := filepath.Rel(hunt, in.Path)
			return err == nil && ofHuntedServer().MatchString(filepath.ToSlash(name))
		}
		if !in.found || !slices.ContainsFunc(hunts, isOfServer) {
			return false
		}
		b.search.Skip(in.Path, nil)
		return true
	})
}

func listsFaultsOfHunt(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	return lines.Scan() && faultOfHunt().MatchString(lines.Text())
}

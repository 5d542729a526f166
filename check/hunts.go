package check

import (
	"bufio"
	"os"
	"path/filepath"
	"slices"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// `tracecheck hunt` tests a Raft by injecting faults, and can keep its files in a directory: trace.ndjson, history.ndjson, faults.txt,
// and for each server a data directory and a log, such as n0/ and n0.stderr. This file recognises such a directory among the inputs,
// so that the files of the servers are not checked as if they were traces.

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

package find

import (
	"bytes"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/systems"
)

// layouts is the set of ways in which the dated lines at the head of a file begin. It is empty if none has a time.
type layouts uint8

const (
	jsonLayout   layouts = 1 << iota // {"level":"info","ts":…
	numberLayout                     // 2026-12-01 05:17:20
	otherLayout                      // E1201 05:17:20.503000
)

func layoutsOf(head [][]byte) (all layouts) {
	var stamps ingest.Stamps
	for _, line := range head {
		switch _, dated := stamps.Read(line); {
		case !dated:
		case line[0] == '{':
			all |= jsonLayout
		case '0' <= line[0] && line[0] <= '9':
			all |= numberLayout
		default:
			all |= otherLayout
		}
	}
	return all
}

// unlike reports whether two files seem to be written by different programs.
func (l layouts) unlike(other layouts) bool { return l != 0 && other != 0 && l&other == 0 }

// isOfAgent reports whether one of some lines is written only by a client agent.
func isOfAgent(head [][]byte) bool {
	appears := func(words string) bool {
		return slices.ContainsFunc(head, func(line []byte) bool { return bytes.Contains(line, []byte(words)) })
	}
	return systems.Find(func(s *systems.System) bool { return slices.ContainsFunc(s.OfClients, appears) }) != nil
}

// beginsAsClient reports whether the file is recognised only because it quotes an error of some system. The kubelet's log
// does that with "etcdserver: request timed out".
func (f file) beginsAsClient() bool {
	isServer := func(a *decode.Choice) bool { return a != nil && !decode.TraitsOf(a).Quoted }
	for _, p := range f.parts {
		if isServer(f.adapterOf(p)) {
			return false
		}
	}
	return f.err == nil && (len(f.parts) > 0 || f.adapter != nil) && !isServer(f.adapter) && f.kind().Recognised()
}

// isOfClient is [file.beginsAsClient] for the whole file, which it reads.
func (f file) isOfClient() bool {
	if !f.beginsAsClient() {
		return false
	}
	src, err := f.Open(0)
	if err != nil {
		return false // its trace reports the error
	}
	defer src.Close()
	a, passed := recogniseWell(src)
	return a == nil && passed.tooLong == 0 && src.Err() == nil
}

package find

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/roster"
	"github.com/tracecheck/tracecheck/ingest"
)

// logs looks at the first lines of the files, and joins the pieces of rotated logs.
func (o *Options) logs(files []File) (logs []*roster.Log) {
	var paths []string
	alone := map[string]*Trace{}
	for _, f := range files {
		paths = append(paths, f.Path)
		alone[f.Path] = f.Job()
	}
	bases := map[string]int{}
	sets := o.rotated(paths)
	for _, set := range sets {
		bases[roster.Base(set[0])]++
	}
	heads := 0 // bytes
	for _, set := range sets {
		name := roster.NameOf(set[0], bases[roster.Base(set[0])] == 1)
		given := ""
		for _, p := range set {
			given = cmp.Or(o.Servers[p], given)
		}
		name = cmp.Or(given, name)
		var previews []*roster.FileSurvey
		for _, p := range set {
			g := alone[p].preview(name, o.Adapter)
			if heads += len(g.Head); heads > roster.MostHeads {
				g.CutHead()
			}
			previews = append(previews, g)
		}
		if ordered := roster.Pieces(withQuietPieces(previews, alone)); ordered != nil {
			l := roster.NewLog(name, ordered)
			l.Given = given
			logs = append(logs, l)
			continue
		}
		for _, g := range previews {
			l := roster.NewLog(cmp.Or(o.Servers[g.Path], roster.NameOf(g.Path, true)), []*roster.FileSurvey{g})
			l.Given = o.Servers[g.Path]
			logs = append(logs, l)
		}
	}
	return roster.SideBySide(logs)
}

// withQuietPieces previews the pieces that no adapter recognises with the adapter of the others. A server may have
// written nothing of note between two rotations.
func withQuietPieces(previews []*roster.FileSurvey, alone map[string]*Trace) []*roster.FileSurvey {
	known := slices.IndexFunc(previews, func(g *roster.FileSurvey) bool { return g.Err == nil && len(g.Head) > 0 })
	if known < 0 || roster.IsNumbered(previews[len(previews)-1].Path) {
		return previews
	}
	all := slices.Clone(previews)
	for i, g := range all {
		if j := alone[g.Path]; j.Foreign || g.Err == nil && len(g.Head) == 0 {
			all[i] = j.preview(g.Name, previews[known].Adapter)
		}
	}
	return all
}

// rotated sorts files into sets that may be the pieces of one log. Those that the user gives to different servers are not.
func (o *Options) rotated(paths []string) (sets [][]string) {
	for _, set := range ingest.Rotated(paths) {
		servers := map[string]bool{}
		for _, path := range set {
			if server := o.Servers[path]; server != "" {
				servers[server] = true
			}
		}
		if len(servers) > 1 {
			sets = slices.AppendSeq(sets, slices.Chunk(set, 1))
		} else {
			sets = append(sets, set)
		}
	}
	return sets
}

// serial matches what tells apart the names of the servers of a cluster: numbers, and the ids of pods and containers.
var serial = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{12,}|\d+`)

// Unnumbered returns the same for the logs of the servers of a cluster, such as n1/raft.log and n2/raft.log.
func Unnumbered(name string) string { return serial.ReplaceAllString(name, "0") }

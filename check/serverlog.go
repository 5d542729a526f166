package check

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest"
)

// serverLog is the log of one server: a single file, or its rotated files, oldest first.
type serverLog struct {
	paths   []string
	parts   map[string]*ingest.Part // by path: the log in a file whose lines have a prefix
	beside  bool                    // the files cover the same time, such as server.log and state-change.log
	server  string                  // the name of the server, from the lines if they have it, otherwise from the file
	name    string                  // the name from the file or the user, ignoring the lines
	preview *preview
}

// displayName returns the name of a file in reports.
func (l *serverLog) displayName(path string) string {
	if part := l.parts[path]; part != nil {
		return part.File
	}
	return path
}

func anyRotated(logs []*serverLog) bool {
	return slices.ContainsFunc(logs, func(l *serverLog) bool { return len(l.paths) > 1 })
}

// logs looks at the first lines of the files, and joins the pieces of rotated logs.
func (o *Options) logs(paths []string, prefixed map[string]*ingest.Part) (logs []*serverLog) {
	bases := map[string]int{}
	sets := ingest.Rotated(paths)
	for _, set := range sets {
		bases[base(set[0])]++
	}
	for _, set := range sets {
		name := nameOf(set[0], bases[base(set[0])] == 1)
		for _, p := range set {
			if given := o.Servers[p]; given != "" {
				name = given
			}
		}
		var previews []*preview
		for _, p := range set {
			g := previewPart(p, prefixed[p], name, o.Adapter)
			if g.reversed && g.part != nil { // only a whole file can be read backwards
				g = previewFile(p, name, o.Adapter)
			}
			previews = append(previews, g)
		}
		if ordered := pieces(previews); ordered != nil {
			logs = append(logs, newLog(name, ordered))
			continue
		}
		for _, g := range previews {
			logs = append(logs, newLog(nameOf(g.path, true), []*preview{g}))
		}
	}
	return sideBySide(logs)
}

// sideBySide joins the logs that one server wrote side by side.
func sideBySide(logs []*serverLog) (joined []*serverLog) {
	for _, l := range logs {
		i := slices.IndexFunc(joined, func(other *serverLog) bool { return other.goesWith(l) })
		if i < 0 {
			joined = append(joined, l)
			continue
		}
		into := joined[i]
		into.paths, into.beside = append(into.paths, l.paths...), true
		if len(into.preview.acting) == 0 {
			into.preview.acting, into.server = l.preview.acting, l.server
		}
		maps.Copy(into.preview.known, l.preview.known)
	}
	return joined
}

// title returns the path that names the log in reports: the newest piece, or the most informative of several logs.
func (l *serverLog) title() string {
	title, best := l.paths[len(l.paths)-1], len(l.preview.adapter.Beside)
	for _, path := range l.paths {
		if i := slices.Index(l.preview.adapter.Beside, base(path)); l.beside && i >= 0 && i <= best {
			title, best = path, i
		}
	}
	return title
}

// describe lists the files of the log. A log that was rotated every hour is named once.
func (l *serverLog) describe() string {
	const listed = 3
	var parts []string
	for i := 0; i < len(l.paths); {
		log, pieces := ingest.PieceOf(l.paths[i]).Log, 1
		for i+pieces < len(l.paths) && ingest.PieceOf(l.paths[i+pieces]).Log == log {
			pieces++
		}
		if pieces > listed {
			parts = append(parts, fmt.Sprintf("%s (%d pieces)", log, pieces))
		} else {
			parts = append(parts, l.paths[i:i+pieces]...)
		}
		i += pieces
	}
	return strings.Join(parts, " + ")
}

// goesWith reports whether one server wrote both logs at the same time. The adapter must know both file names, and
// the lines must not name different servers.
func (l *serverLog) goesWith(other *serverLog) bool {
	a, b := l.preview, other.preview
	return a.err == nil && b.err == nil && a.adapter.Name == b.adapter.Name && a.first.Time != 0 && b.first.Time != 0 &&
		slices.Contains(a.adapter.Beside, base(a.path)) && slices.Contains(a.adapter.Beside, base(b.path)) &&
		filepath.Dir(a.path) == filepath.Dir(b.path) && base(a.path) != base(b.path) &&
		len(a.acting) <= 1 && len(b.acting) <= 1 && (len(a.acting) == 0 || len(b.acting) == 0 || a.acting[0] == b.acting[0])
}

// base returns the name of a log without its folder: "n1.log" for "logs/n1.log.2.gz".
func base(path string) string { return filepath.Base(ingest.PieceOf(path).Log) }

// newLog makes a log from the previews of its files. A server name in the lines overrides name.
func newLog(name string, previews []*preview) *serverLog {
	l := &serverLog{name: name, server: name, preview: previews[0], parts: map[string]*ingest.Part{}}
	for _, g := range previews {
		l.paths, l.parts[g.path] = append(l.paths, g.path), g.part
	}
	if len(l.preview.acting) == 1 {
		l.server = l.preview.acting[0]
	}
	return l
}

// pieces returns the pieces of a rotated log, the oldest first. It returns nil if the
// files are separate logs: "node.1" and "node.2" may just as well be two servers.
func pieces(previews []*preview) []*preview {
	if len(previews) == 1 {
		return previews
	}
	current := ingest.PieceOf(previews[len(previews)-1].path)
	same := current.Current()
	for _, g := range previews {
		if g.err != nil || g.adapter.Name != previews[0].adapter.Name || len(g.acting) > 1 || g.reversed {
			return nil
		}
		if len(g.acting) == 1 && len(previews[0].acting) == 1 {
			if g.acting[0] != previews[0].acting[0] {
				return nil
			}
			same = true
		}
	}
	if !same {
		return nil
	}
	byTime := func(a, b *preview) int {
		if a.first.Time == 0 || b.first.Time == 0 {
			return 0
		}
		return int(min(1, max(-1, a.first.Time-b.first.Time)))
	}
	if slices.IsSortedFunc(previews, byTime) {
		return previews
	}
	if current.Current() {
		return nil // n1.log must be newer than n1.log.1
	}
	slices.Reverse(previews) // some loggers give the newest file the highest number
	if slices.IsSortedFunc(previews, byTime) {
		return previews
	}
	return nil
}

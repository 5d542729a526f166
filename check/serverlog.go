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
	paths  []string
	beside bool   // the files cover the same time, such as server.log and state-change.log
	server string // the name of the server, from the lines if they have it, otherwise from the file
	name   string // the name from the file or the user, ignoring the lines
	glance *glance
}

// called returns the name of a file in reports.
func (l *serverLog) called(path string) string {
	if part := l.glance.part; part != nil {
		return part.File
	}
	return path
}

func anyRotated(logs []*serverLog) bool {
	return slices.ContainsFunc(logs, func(l *serverLog) bool { return len(l.paths) > 1 })
}

// logs looks at the first lines of the files, and joins the pieces of rotated logs.
func (o *Options) logs(paths []string) (logs []*serverLog) {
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
		var looks []*glance
		for _, p := range set {
			looks = append(looks, look(p, name, o.Adapter))
		}
		if ordered := pieces(looks); ordered != nil {
			logs = append(logs, newLog(name, ordered))
			continue
		}
		for _, g := range looks {
			logs = append(logs, newLog(nameOf(g.path, true), []*glance{g}))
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
		if len(into.glance.acting) == 0 {
			into.glance.acting, into.server = l.glance.acting, l.server
		}
		maps.Copy(into.glance.known, l.glance.known)
	}
	return joined
}

// title returns the path that names the log in reports: the newest piece, or the most informative of several logs.
func (l *serverLog) title() string {
	title, best := l.paths[len(l.paths)-1], len(l.glance.adapter.Beside)
	for _, path := range l.paths {
		if i := slices.Index(l.glance.adapter.Beside, base(path)); l.beside && i >= 0 && i <= best {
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
	a, b := l.glance, other.glance
	return a.err == nil && b.err == nil && a.adapter.Name == b.adapter.Name && a.first.Time != 0 && b.first.Time != 0 &&
		slices.Contains(a.adapter.Beside, base(a.path)) && slices.Contains(a.adapter.Beside, base(b.path)) &&
		filepath.Dir(a.path) == filepath.Dir(b.path) && base(a.path) != base(b.path) &&
		len(a.acting) <= 1 && len(b.acting) <= 1 && (len(a.acting) == 0 || len(b.acting) == 0 || a.acting[0] == b.acting[0])
}

// base returns the name of a log without its folder: "n1.log" for "logs/n1.log.2.gz".
func base(path string) string { return filepath.Base(ingest.PieceOf(path).Log) }

// newLog makes a log from the previews of its files. A server name in the lines overrides name.
func newLog(name string, looks []*glance) *serverLog {
	l := &serverLog{name: name, server: name, glance: looks[0]}
	for _, g := range looks {
		l.paths = append(l.paths, g.path)
	}
	if len(l.glance.acting) == 1 {
		l.server = l.glance.acting[0]
	}
	return l
}

// pieces returns the pieces of a rotated log, the oldest first. It returns nil if the
// files are separate logs: "node.1" and "node.2" may just as well be two servers.
func pieces(looks []*glance) []*glance {
	if len(looks) == 1 {
		return looks
	}
	current := ingest.PieceOf(looks[len(looks)-1].path)
	same := current.Current()
	for _, g := range looks {
		if g.err != nil || g.adapter.Name != looks[0].adapter.Name || len(g.acting) > 1 || g.reversed {
			return nil
		}
		if len(g.acting) == 1 && len(looks[0].acting) == 1 {
			if g.acting[0] != looks[0].acting[0] {
				return nil
			}
			same = true
		}
	}
	if !same {
		return nil
	}
	byTime := func(a, b *glance) int {
		if a.first.Time == 0 || b.first.Time == 0 {
			return 0
		}
		return int(min(1, max(-1, a.first.Time-b.first.Time)))
	}
	if slices.IsSortedFunc(looks, byTime) {
		return looks
	}
	if current.Current() {
		return nil // n1.log must be newer than n1.log.1
	}
	slices.Reverse(looks) // some loggers give the newest file the highest number
	if slices.IsSortedFunc(looks, byTime) {
		return looks
	}
	return nil
}

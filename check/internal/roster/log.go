package roster

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
)

// Log is the log of one server: a single file, or its rotated files, oldest first.
type Log struct {
	Paths  []string
	Beside bool          // the files cover the same time, such as server.log and state-change.log
	Server string        // the name of the server, from the lines if they have it, otherwise from the file
	Name   string        // the name from the file or the user, ignoring the lines
	Given  string        // the name from the user, or empty
	Oldest *FileSurvey   // of the first file
	Files  []*FileSurvey // of each file
	Survey Survey        // of all files
}

// DisplayName returns the name of a file in reports.
func (l *Log) DisplayName(path string) string {
	for _, g := range l.Files {
		if g.Path == path && g.Part != nil {
			return g.Part.File
		}
	}
	return path
}

// Open opens one of the files.
func (l *Log) Open(i, number int) (*ingest.Source, error) {
	return decode.OpenPart(l.Files[i].File, l.Files[i].Part, number)
}

// IsNumbered reports whether a file is called like "node.1". Without "node", that may just as well be a server beside
// "node.2".
func IsNumbered(path string) bool {
	suffix, has := strings.CutPrefix(path, ingest.PieceOf(path).Log+".")
	number, _, _ := strings.Cut(suffix, ".")
	_, err := strconv.ParseUint(number, 10, 16)
	return has && err == nil
}

// SideBySide joins the logs that one server wrote side by side.
func SideBySide(logs []*Log) (joined []*Log) {
	inFolder := map[string][]*Log{}
	for _, l := range logs {
		if l.Oldest.Err != nil || len(l.Oldest.Adapter.Beside) == 0 {
			joined = append(joined, l)
			continue
		}
		folder := filepath.Dir(l.Oldest.Path)
		i := slices.IndexFunc(inFolder[folder], func(other *Log) bool { return other.goesWith(l) })
		if i < 0 {
			joined, inFolder[folder] = append(joined, l), append(inFolder[folder], l)
			continue
		}
		inFolder[folder][i].Beside = true
		inFolder[folder][i].Add(l.Files)
	}
	return joined
}

// title returns the path that names the log in reports: the newest piece, or the most informative of several logs.
func (l *Log) title() string {
	title, best := l.Paths[len(l.Paths)-1], len(l.Oldest.Adapter.Beside)
	for _, path := range l.Paths {
		if i := slices.Index(l.Oldest.Adapter.Beside, Base(path)); l.Beside && i >= 0 && i <= best {
			title, best = path, i
		}
	}
	return title
}

// Describe lists the files of the log. A log that was rotated every hour is named once.
func (l *Log) Describe() string {
	const listed = 3
	var parts []string
	for i := 0; i < len(l.Paths); {
		log, pieces := ingest.PieceOf(l.Paths[i]).Log, 1
		for i+pieces < len(l.Paths) && ingest.PieceOf(l.Paths[i+pieces]).Log == log {
			pieces++
		}
		if pieces > listed {
			parts = append(parts, fmt.Sprintf("%s (%d pieces)", log, pieces))
		} else {
			parts = append(parts, l.Paths[i:i+pieces]...)
		}
		i += pieces
	}
	return strings.Join(parts, " + ")
}

// goesWith reports whether one server wrote both logs at the same time. The adapter must know both file names, and
// the lines must not name different servers.
func (l *Log) goesWith(other *Log) bool {
	a, b := l.Oldest, other.Oldest
	return a.Err == nil && b.Err == nil && a.Adapter.Name == b.Adapter.Name && a.First.Time != 0 && b.First.Time != 0 &&
		slices.Contains(a.Adapter.Beside, Base(a.Path)) && slices.Contains(a.Adapter.Beside, Base(b.Path)) &&
		filepath.Dir(a.Path) == filepath.Dir(b.Path) && Base(a.Path) != Base(b.Path) &&
		MayBeOneServer(l.Survey.Acting, other.Survey.Acting)
}

func MayBeOneServer(a, b []string) bool {
	return len(a) <= 1 && len(b) <= 1 && (len(a) == 0 || len(b) == 0 || a[0] == b[0])
}

// Base returns the name of a log without its folder: "n1.log" for "logs/n1.log.2.gz".
func Base(path string) string { return filepath.Base(ingest.PieceOf(path).Log) }

// NewLog makes a log from the previews of its files. A server name in the lines overrides name.
func NewLog(name string, previews []*FileSurvey) *Log {
	l := &Log{Name: name, Server: name, Oldest: previews[0]}
	l.Add(previews)
	return l
}

// Add adds files at the end of the log.
func (l *Log) Add(files []*FileSurvey) {
	for _, g := range files {
		l.Paths = append(l.Paths, g.Path)
	}
	l.Files = append(l.Files, files...)
	l.sumUp()
}

// sumUp makes one survey of those of the files, and takes the server from it.
func (l *Log) sumUp() {
	l.Survey = Survey{Known: map[string]bool{}, First: l.Oldest.First, declared: l.Oldest.declared, Told: l.Oldest.Told}
	for _, g := range l.Files {
		l.Survey.absorb(&g.Survey)
	}
	switch acting, own := l.Survey.Acting, l.Survey.Own(); {
	case len(acting) == 1 && !l.calledByFile(acting[0]):
		l.Server = acting[0]
	case len(acting) == 0 && len(own) > 0 && !l.Survey.Told:
		l.Server = own[0].Log
	default:
		l.Server = l.Name
	}
}

// calledByFile reports whether a name is only the one that was assumed for the server of a file.
func (l *Log) calledByFile(name string) bool {
	assumed := slices.ContainsFunc(l.Files, func(g *FileSurvey) bool { return g.Name == name && g.Name != l.Name })
	return assumed && !l.HasOwnName(name)
}

// Pieces returns the pieces of a rotated log, the oldest first. It returns nil if the
// files are separate logs: "node.1" and "node.2" may just as well be two servers.
func Pieces(previews []*FileSurvey) []*FileSurvey {
	if len(previews) == 1 {
		return previews
	}
	current := ingest.PieceOf(previews[len(previews)-1].Path)
	same := current.Current()
	first := previews[0] // that has a step, if any has
	if i := slices.IndexFunc(previews, func(g *FileSurvey) bool { return len(g.Acting) > 0 }); i > 0 && !IsNumbered(current.Path) {
		first = previews[i]
	}
	for _, g := range previews {
		if g.Err != nil || g.Adapter.Name != previews[0].Adapter.Name || len(g.Acting) > 1 {
			return nil
		}
		switch {
		case len(g.Acting) == 0 || len(first.Acting) == 0:
		case SameServer(&g.Survey, &first.Survey):
			same = true
		case len(g.Named()) > 0 && len(first.Named()) > 0: // otherwise the lines of one do not name their server
			return nil
		}
	}
	if !same {
		return nil
	}
	byTime := func(a, b *FileSurvey) int {
		if a.First.Time == 0 || b.First.Time == 0 {
			return 0
		}
		return int(min(1, max(-1, a.First.Time-b.First.Time)))
	}
	if slices.IsSortedFunc(previews, byTime) {
		return previews
	}
	// Some loggers, such as log4j2, give the newest piece the highest number. n1.log is still newer than n1.log.1.
	previews = slices.Clone(previews)
	if current.Current() {
		slices.Reverse(previews[:len(previews)-1])
	} else {
		slices.Reverse(previews)
	}
	if slices.IsSortedFunc(previews, byTime) {
		return previews
	}
	return nil
}

// Titles returns the files that stand for some logs in the name of their trace.
func Titles(logs []*Log) (names []string) {
	for _, l := range logs {
		names = append(names, l.DisplayName(l.title()))
	}
	return slices.Compact(names) // joined logs share a file name
}

// TitleOf names a trace after its files: "n1.log, n2.log, n3.log".
func TitleOf(files []string) string {
	if n := len(files); n > 5 {
		files = append(files[:4:4], fmt.Sprintf("%d more", n-4))
	}
	return strings.Join(files, ", ")
}

// FilesOf returns the files with the lines of some logs, each once.
func FilesOf(logs []*Log) (files []ingest.File) {
	seen := map[string]bool{}
	for _, l := range logs {
		for _, g := range l.Files {
			if !seen[g.Path] {
				files = append(files, g.File)
			}
			seen[g.Path] = true
		}
	}
	return files
}

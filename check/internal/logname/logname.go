// Package logname says what the path of a log suggests: which server wrote it, and which other paths are of its pieces or
// of its peers. These are the weakest signs; package roster uses them only where the lines allow it.
package logname

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/tracecheck/tracecheck/ingest"
)

var logSuffix = regexp.MustCompile(`(?i)\.(gz|zst|bz2|xz|tar|tgz|txz|zip|csv|log|txt|text|out|json|ndjson|jsonl)$`)

// Server guesses the name of a server from the path of its log: "n1" for "logs/n1.log". If several logs have the same
// name, alone is false and the folder is used: "n1" for "n1/raft.log".
func Server(path string, alone bool) string {
	log := ingest.PieceOf(path).Log
	if !alone {
		log = filepath.Dir(log)
	}
	return WithoutSuffix(filepath.Base(log))
}

// WithoutSuffix returns "n1" for "n1.log.gz".
func WithoutSuffix(name string) string {
	for {
		short := logSuffix.ReplaceAllString(name, "")
		if short == name || short == "" {
			return name
		}
		name = short
	}
}

// Base returns the name of a log without its folder: "n1.log" for "logs/n1.log.2.gz".
func Base(path string) string { return filepath.Base(ingest.PieceOf(path).Log) }

// IsNumbered reports whether a file is called like "node.1". Without "node", that may just as well be a server beside
// "node.2".
func IsNumbered(path string) bool {
	_, has := number(path)
	return has
}

func number(path string) (n uint64, has bool) {
	suffix, has := strings.CutPrefix(path, ingest.PieceOf(path).Log+".")
	digits, _, _ := strings.Cut(suffix, ".")
	n, err := strconv.ParseUint(digits, 10, 16)
	return n, has && err == nil
}

// Between returns the name of a rotated piece that lies between two others, or "": "n1.log.2" for n1.log.3.gz and n1.log.1.
func Between(a, b string) string {
	m, isFirst := number(a)
	n, isSecond := number(b)
	log := ingest.PieceOf(a).Log
	if !isFirst || !isSecond || log != ingest.PieceOf(b).Log || max(m, n)-min(m, n) < 2 {
		return ""
	}
	return log + "." + strconv.FormatUint(min(m, n)+1, 10)
}

// serial matches what tells apart the names of the servers of a cluster: numbers, and the ids of pods and containers.
var serial = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{12,}|\d+`)

// Unnumbered returns the same for the logs of the servers of a cluster, such as n1/raft.log and n2/raft.log.
func Unnumbered(name string) string { return serial.ReplaceAllString(name, "0") }

// timeInName matches a date with any time after it, Unix time, and the TAI64 label of daemontools.
var timeInName = regexp.MustCompile(`@4[0-9a-f]{23}|(19|20)\d\d[-_./]?[01]\d[-_./]?[0-3]\d([-T_.]?[0-2]\d([-:_.]?[0-5]\d){1,2}(\.\d+)?Z?)?|\b\d{10,19}\b`)

// Timeless returns a path without what changes from one piece of a log to the next: its number and any times.
func Timeless(path string) string {
	return timeInName.ReplaceAllString(ingest.PieceOf(path).Log, "")
}

// ArePeers reports whether two paths differ only as those of two servers do: in their numbers, or in one letter.
func ArePeers(a, b string) bool {
	a, b = Timeless(a), Timeless(b)
	differences := 0
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			differences++
		}
	}
	return a != b && Unnumbered(a) == Unnumbered(b) || len(a) == len(b) && differences == 1
}

// Phrases returns the runs of words in a name, the longest first: "db-n1", "db" and "n1" for "db-n1".
func Phrases(name string) (runs []string) {
	edge := func(i int) bool { return i < 0 || i == len(name) || strings.ContainsRune("-_./= ", rune(name[i])) }
	var starts, ends []int
	for i := range len(name) {
		if edge(i-1) && !edge(i) {
			starts = append(starts, i)
		}
		if edge(i+1) && !edge(i) {
			ends = append(ends, i+1)
		}
	}
	const longest = 6 // words
	for i, start := range starts {
		for _, end := range ends[i:min(len(ends), i+longest)] {
			runs = append(runs, name[start:end])
		}
	}
	slices.SortStableFunc(runs, func(a, b string) int { return len(b) - len(a) })
	return runs
}

// ChosenWords returns the words that somebody has chosen for a file: "db" and "old" for "logs/db-old.log.2". A name without
// the suffix of a log, such as "current", has none.
func ChosenWords(path string) []string {
	name := filepath.Base(Timeless(path))
	if !logSuffix.MatchString(name) {
		return nil
	}
	return strings.FieldsFunc(Unnumbered(WithoutSuffix(name)), func(c rune) bool { return !unicode.IsLetter(c) })
}

// Folders returns the folders above a log, the nearest first.
func Folders(path string) []string {
	folders := strings.Split(filepath.Dir(ingest.PieceOf(path).Log), string(filepath.Separator))
	slices.Reverse(folders)
	return folders
}

var level = regexp.MustCompile(`(?i)\b(?:trace|debug|info|notice|warn|warning|error|fatal)\b`)

// WithoutLevel returns the same for the files into which one log was split by level: "n1/.log" for "n1/debug.log".
func WithoutLevel(path string) string {
	folder, name := filepath.Split(path)
	return folder + level.ReplaceAllString(name, "")
}

// CommonFolder returns the folder that holds several paths, with its last slash; or "".
func CommonFolder(paths []string) string {
	if len(paths) < 2 {
		return ""
	}
	folder := paths[0]
	for folder != "" {
		folder, _ = filepath.Split(folder[:len(folder)-1])
		if !slices.ContainsFunc(paths, func(path string) bool { return !strings.HasPrefix(path, folder) }) {
			break
		}
	}
	return folder
}

// Absolute returns one spelling for all paths of a file. Without a working directory, that is the path as it stands.
func Absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		return full
	}
	return path
}

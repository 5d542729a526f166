package roster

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

// NameOf guesses the name of a server from the path of its log: "n1" for "logs/n1.log". If several logs have the same
// name, alone is false and the folder is used: "n1" for "n1/raft.log".
func NameOf(path string, alone bool) string {
	log := ingest.PieceOf(path).Log
	if !alone {
		log = filepath.Dir(log)
	}
	return withoutSuffix(filepath.Base(log))
}

func withoutSuffix(name string) string {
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
	suffix, has := strings.CutPrefix(path, ingest.PieceOf(path).Log+".")
	number, _, _ := strings.Cut(suffix, ".")
	_, err := strconv.ParseUint(number, 10, 16)
	return has && err == nil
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

// namedAsPeers reports whether two paths differ only as those of two servers do: in their numbers, or in one letter.
func namedAsPeers(a, b string) bool {
	a, b = Timeless(a), Timeless(b)
	differences := 0
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			differences++
		}
	}
	return a != b && Unnumbered(a) == Unnumbered(b) || len(a) == len(b) && differences == 1
}

// wordsOf returns the runs of words in a name, the longest first: "db-n1", "db" and "n1" for "db-n1".
func wordsOf(name string) (runs []string) {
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

// stemWords returns the words that somebody has chosen for a file: "db" and "old" for "logs/db-old.log.2". A name without
// the suffix of a log, such as "current", has none.
func stemWords(path string) []string {
	name := filepath.Base(Timeless(path))
	if !logSuffix.MatchString(name) {
		return nil
	}
	return strings.FieldsFunc(Unnumbered(withoutSuffix(name)), func(c rune) bool { return !unicode.IsLetter(c) })
}

// foldersOf returns the folders above a log, the nearest first.
func foldersOf(path string) []string {
	folders := strings.Split(filepath.Dir(ingest.PieceOf(path).Log), string(filepath.Separator))
	slices.Reverse(folders)
	return folders
}

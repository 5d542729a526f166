package ingest

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Piece is a parsed file name: which log the file belongs to, and its age.
type Piece struct {
	Path string
	Log  string // the path of the current log, such as n1.log for n1.log.2.gz
	age  int    // 1 for name.0, 3 for name.2; higher is older; 0 if there is no number
	date string // 20261201 for name-20261201; empty if there is no date
	life int    // how often the container was restarted before; -1 for the one before the current one
}

// date is a day with any time after it, or the seconds or nanoseconds since 1970.
const date = `\d{4}(?:-?\d\d-?\d\d|\.\d\d\.\d\d|_\d\d_\d\d)(?:[-T_.]?[\d:._-]*\d)?Z?|\d{10,19}`

// misspelt are logs whose pieces get another name. The log4j2.yaml of Kafka 4.0.0 has this typing error.
var misspelt = map[string]string{"stage-change.log": "state-change.log"}

var (
	packed   = regexp.MustCompile(`\.(gz|zst|bz2|xz)$`)
	numbered = regexp.MustCompile(`^(.+)\.(\d{1,4})$`)
	dateTail = regexp.MustCompile(`^(.+?)[-._](` + date + `)$`)
	dateStem = regexp.MustCompile(`^(.+?)[-._](` + date + `)(\.[a-z]+)$`)
	// dottedTail is how NATS names a piece. It is tried first, because its last part looks like a number.
	dottedTail = regexp.MustCompile(`^(.+?)[-._](\d{4}(?:\.\d\d){2,5}(?:\.\d{1,9})?)$`)
)

// PieceOf reads the name of a file as logrotate, lumberjack, hclog and container
// runtimes write the names of rotated logs: node.log.1, node.log.2.gz,
// node.log-20261201.gz, node-2026-12-01T05-17-20.503.log. RabbitMQ begins with node.log.0, and
// NATS writes node.log.2026.12.01.05.17.20.503000000.
func PieceOf(path string) Piece {
	dir, name := filepath.Split(path)
	name = packed.ReplaceAllString(name, "")
	p := Piece{Path: path, Log: dir + name}
	if m := dottedTail.FindStringSubmatch(name); m != nil {
		p.Log, p.date = dir+m[1], m[2]
	} else if m := numbered.FindStringSubmatch(name); m != nil {
		number, _ := strconv.Atoi(m[2])
		p.Log, p.age = dir+m[1], number+1
	} else if m := dateTail.FindStringSubmatch(name); m != nil {
		p.Log, p.date = dir+cmp.Or(misspelt[m[1]], m[1]), m[2]
	} else if m := dateStem.FindStringSubmatch(name); m != nil {
		p.Log, p.date = dir+m[1]+m[3], m[2]
	}
	p.readLife()
	return p
}

// podFolder is pods/NAMESPACE_POD_UID. Without "pods", only a whole UID tells it from any other name with two underscores:
// a UUID, or the digest of a static pod.
const podFolder = `(?:pods[/\\][^/\\_]+_[^/\\_]+_[0-9a-f-]+|[^/\\_]+_[^/\\_]+_[0-9a-f-]{32,36})`

var (
	// kubeletLog is /var/log/pods/NAMESPACE_POD_UID/CONTAINER/RESTARTS.log.
	kubeletLog = regexp.MustCompile(`^((?:.*[/\\])?` + podFolder + `[/\\][^/\\]+[/\\])(\d{1,9})\.log$`)
	// previousLog is what must-gather and support bundles call the output of kubectl logs --previous.
	previousLog = regexp.MustCompile(`^(.*?)(?:[-._]previous|previous)(\.(?:log|txt))$`)
)

// readLife recognises the logs of one container before and after a restart.
func (p *Piece) readLife() {
	name := filepath.Base(p.Log)
	if !digit(name[0]) && !strings.Contains(name, "previous") {
		return
	}
	if m := kubeletLog.FindStringSubmatch(p.Log); m != nil {
		p.Log = m[1] + "0.log"
		p.life, _ = strconv.Atoi(m[2])
	} else if m := previousLog.FindStringSubmatch(p.Log); m != nil {
		p.Log, p.life = m[1]+m[2], -1
		if filepath.Base(p.Log) == m[2] {
			p.Log = m[1] + "current" + m[2]
		}
	}
}

// Current reports whether the name is that of the log itself.
func (p *Piece) Current() bool { return p.age == 0 && p.date == "" }

// Rotated groups files into logs, in the order of first appearance. Each log has its oldest piece first.
// Two files of the same age are not pieces of one log.
func Rotated(paths []string) (logs [][]string) {
	byLog := map[string]int{}
	var pieces [][]Piece
	for _, path := range paths {
		p := PieceOf(path)
		i, ok := byLog[p.Log]
		if !ok {
			i = len(pieces)
			byLog[p.Log] = i
			pieces = append(pieces, nil)
		}
		pieces[i] = append(pieces[i], p)
	}
	for _, set := range pieces {
		slices.SortStableFunc(set, olderFirst)
		twice := false
		for i := range set[1:] {
			twice = twice || olderFirst(set[i], set[i+1]) == 0
		}
		var log []string
		for _, p := range set {
			if twice {
				logs = append(logs, []string{p.Path})
			} else {
				log = append(log, p.Path)
			}
		}
		if !twice {
			logs = append(logs, log)
		}
	}
	return logs
}

func olderFirst(a, b Piece) int {
	if a.life != b.life {
		return cmp.Compare(a.life, b.life)
	}
	if a.Current() != b.Current() {
		if a.Current() {
			return 1
		}
		return -1
	}
	return cmp.Or(strings.Compare(a.date, b.date), cmp.Compare(b.age, a.age))
}

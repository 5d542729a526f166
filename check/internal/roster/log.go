package roster

import (
	"bytes"
	"maps"
	"math"
	"slices"
	"sync/atomic"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// Log is a file, or one of the logs that were joined into a file, with what its lines say about who is who.
type Log struct {
	Path    string
	Part    *ingest.Part // which log of a joined file; nil for an ordinary file
	Adapter *decode.Choice
	Err     error // why it cannot be read

	// The caller may set these before [Group].
	Given  string   // the name that the user has given to its server
	Stated string   // the name of the cluster that the user has given it to, or [AllOne]
	Voters []string // that the user has named for its cluster
	Alone  bool     // the part is the only log in its file
	Quiet  bool     // the adapter is that of other logs and recognises no line, so it counts only as a piece of those

	// Room is the bytes that all logs may still keep of a survey to their end, so that the check need not read them again. It may be nil.
	Room *atomic.Int64 `state:"-"`

	// section says that the part was cut from its file where time goes back. Nobody has said that it has an origin of its own.
	section bool

	// See [joinPieces].
	continues bool   // it is the next piece of a log
	joined    *Log   // the finished log of which it is a piece; usually nil
	pieces    []*Log // of such a log, the oldest first

	survey
	file  ingest.File
	kept  func() [][]byte // the lines of a live log, or nil if it has dropped some; nil for a finished one
	head  []byte          // the text of the first lines; see [Log.firstLines]
	freed bool            // head is gone
	whole bool            // the survey has seen every line so far

	broken bool `state:"-"` // reading has ended with an error, so it may only seem empty

	searched search // of its first lines

	Pauses []Pause `state:"-"` // of a log that is read from several pieces
}

const (
	// HeadLines is how many lines of a log are surveyed at least.
	HeadLines = 2000
	// headBytes bounds the text that a live log keeps of them.
	headBytes = 256 << 10
)

// Read surveys the beginning of a finished log: one part of a file, or all of it if part is nil. adapter may be nil.
func Read(in ingest.File, part *ingest.Part, adapter *decode.Choice) *Log {
	l := &Log{Path: in.Path, file: in, Part: part, Adapter: adapter}
	l.read(l.showsEnough, nil)
	return l
}

// Follow begins the survey of a live log, which has a prefix if it comes through a pipe with others. head has its first
// lines, and kept returns all so far, or nil if some are gone. Show it each line with [Log.See].
func Follow(name, prefix string, adapter *decode.Choice, head [][]byte, kept func() [][]byte) *Log {
	l := &Log{Path: name, Adapter: adapter, kept: kept, whole: true}
	if prefix != "" {
		l.Path, l.Part = prefix, &ingest.Part{Name: prefix, File: name}
	}
	l.survey = newSurvey(adapter, l.ownPath(), head)
	return l
}

// ownPath returns the path of the log, or "" if it shares that file with others.
func (l *Log) ownPath() string {
	if l.Part != nil {
		return ""
	}
	return l.Path
}

// See takes the next line of a live log.
func (l *Log) See(rec *ingest.Record) {
	if l.lines < HeadLines && len(l.head) < headBytes {
		l.head = append(append(l.head, rec.Data...), '\n')
	}
	l.see(rec)
}

// Knowledge grows whenever the lines have shown something that may change the roster. The text of the first lines counts
// only if withText is set, since it can do no more than link logs.
func (l *Log) Knowledge(withText bool) int {
	n := len(l.writers) + len(l.successors) + len(l.known) + len(l.peers) + len(l.ties) + len(l.events.list)
	if withText {
		n += len(l.head)
	}
	return n
}

// Empty reports whether the log has no line.
func (l *Log) Empty() bool { return l.Err == nil && len(l.head) == 0 && !l.freed }

// Broken reports whether reading the log has ended in an error.
func (l *Log) Broken() bool { return l.broken }

// Source returns the name of the file in reports.
func (l *Log) Source() string {
	if l.Part != nil {
		return l.Part.File
	}
	return l.Path
}

// Label tells the log from the others of a trace: its path, or its name in a file that has several.
func (l *Log) Label() string {
	if l.isFile() {
		return l.Path
	}
	return l.Part.Name + " in " + l.Part.File
}

// isFile reports whether the log is a whole file, and not its lines with one of several prefixes.
func (l *Log) isFile() bool { return l.Part == nil || l.Part.Whole || l.Alone }

// Open opens a finished log. number goes into the refs of its lines.
func (l *Log) Open(number int) (*ingest.Source, error) {
	return l.file.OpenLog(l.Part, number)
}

// showsEnough reports whether the lines so far show who wrote the log, and another server.
func (l *Log) showsEnough() bool {
	if len(l.writers) != 1 {
		return len(l.writers) > 1
	}
	isNamed := l.namesItself() || l.Adapter.OwnLog && l.steps > 0 // many programs leave it to the file to name its server
	return l.steps >= HeadLines || isNamed && len(l.groups.List) > 0 && l.groups.List[0].Servers() > 1
}

// readAll surveys the log to its end, and reports whether there was more to read.
func (l *Log) readAll() bool { return l.readUpTo(math.MaxInt) }

// readUpTo surveys the log until so many lines are read, and reports whether there was more to read.
func (l *Log) readUpTo(lines int) bool {
	if l.Err != nil || l.whole || l.lines >= lines {
		return false
	}
	skim := l.skim
	if lines == math.MaxInt {
		skim = l.digest
	}
	l.read(func() bool { return l.lines >= lines }, skim)
	return true
}

func (l *Log) skim(src *ingest.Source) { src.Skim(l.decoder.Skimming(0)) }

// digest skims a long log as its check will, and keeps the lines for that.
func (l *Log) digest(src *ingest.Source) {
	const long = 4 << 20
	if l.Room == nil || l.Part != nil || src.Size() < long {
		l.skim(src)
		return
	}
	src.Digest(l.decoder.Skimming(decode.SignOfLife), l.Room)
}

// read surveys the log from its start, until the first lines are read and enough returns true. If skim is nil, none of the first
// lines is skipped.
func (l *Log) read(enough func() bool, skim func(*ingest.Source)) {
	defer l.end()
	pieces := l.pieces
	if pieces == nil {
		pieces = []*Log{l}
	}
	l.lines = 0
	for _, piece := range pieces {
		if ended := l.readPiece(piece, enough, skim); !ended {
			return
		}
	}
	l.whole = true
}

// readPiece is [Log.read] for the next of its files. It reports whether it has reached the end of that.
func (l *Log) readPiece(piece *Log, enough func() bool, skim func(*ingest.Source)) (ended bool) {
	src, err := piece.Open(0)
	if err != nil {
		l.Err = err
		return false
	}
	defer src.Close()

	if l.Adapter, l.Err = decode.ChooseFor(src, l.Adapter); l.Err != nil {
		return false
	}
	head := src.Head(max(HeadLines-l.lines, 0))
	if l.lines == 0 {
		l.survey, l.head = newSurvey(l.Adapter, l.ownPath(), head[:min(len(head), decode.SniffLines)]), nil
	} else {
		head = slices.Insert(head, 0, l.head)
	}
	if !l.freed {
		l.head = bytes.Join(head, []byte("\n"))
	}
	if skim != nil {
		skim(src)
	}
	var rec ingest.Record
	for next := max(HeadLines, l.lines); src.Next(&rec); {
		if l.see(&rec); l.lines < next {
			continue
		}
		if next = l.lines + HeadLines; enough() {
			return false
		}
		if skim == nil { // the log is long enough for that to pay
			skim = l.skim
			skim(src)
		}
	}
	piece.broken, piece.file = src.Err() != nil, piece.file.WithDigestOf(src)
	return true
}

// Free frees the text of the first lines if it is longer than some room, and returns the room that is left. A folder may
// have thousands of files.
func (l *Log) Free(room int) (left int) {
	if len(l.head) <= room {
		return room - len(l.head)
	}
	l.head, l.freed = nil, true
	return room
}

// firstLines returns the text of the first lines. It reads them again if they were freed.
func (l *Log) firstLines() []byte {
	if !l.freed {
		return l.head
	}
	src, err := l.Open(0)
	if err != nil {
		return nil // the check reports it
	}
	defer src.Close()
	return bytes.Join(src.Head(HeadLines), []byte("\n"))
}

// ReadableAt says that a live log is all of a file, in which the lines that it has dropped can be read again.
func (l *Log) ReadableAt(path string) { l.file = ingest.File{Path: path} }

// isShortFile reports whether a live log is a file that takes little time to read again.
func (l *Log) isShortFile() bool {
	const longest = 32 << 20
	size, regular := l.file.Size()
	return regular && size <= longest
}

// records yields the lines of the log, as far as they are at hand.
func (l *Log) records(yield func(*ingest.Record) bool) {
	if l.kept != nil {
		lines := l.kept()
		if lines == nil && !l.isShortFile() {
			lines = bytes.Split(l.head, []byte("\n"))
		}
		for _, line := range lines {
			if !yield(&ingest.Record{Data: line}) {
				return
			}
		}
		if lines != nil {
			return
		}
	}
	src, err := l.Open(0)
	if err != nil {
		return // the check reports it
	}
	defer src.Close()
	var rec ingest.Record
	for src.Next(&rec) && yield(&rec) {
	}
}

// Memory is what a saved state keeps of a live log.
type Memory struct {
	Assumed        string // what earlier releases wrote for a server that the lines do not name
	Writers, Known []string
	Peers          []string // nil in the states of earlier releases, which did not tell them from the others
	Ties           []spec.Names
	First          int64
}

// Memory returns what the lines have shown so far.
func (l *Log) Memory() Memory {
	return Memory{Writers: l.writers, Known: slices.Sorted(maps.Keys(l.known)), Peers: slices.Sorted(maps.Keys(l.peers)), Ties: l.ties, First: l.first.Time}
}

// Recall gives a log from [Follow] what an earlier run has seen. head is its first lines.
func (l *Log) Recall(m Memory, head [][]byte) {
	l.head, l.writers, l.ties = bytes.Join(head, []byte("\n")), slices.Clone(m.Writers), m.Ties
	l.first.Time, l.last, l.sure = m.First, m.First, true
	if len(l.writers) == 1 && l.writers[0] == m.Assumed {
		l.writers[0] = unnamed
	}
	for _, name := range m.Known {
		l.known[name] = true
	}
	if m.Peers == nil {
		m.Peers = m.Known
	}
	for _, name := range m.Peers {
		l.peers[name] = true
	}
}

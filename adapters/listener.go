package adapters

import (
	"bytes"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/systems"
	"github.com/tracecheck/tracecheck/spec"
)

// Listener finds the alarms and troubles of one server. Its log may hold lines of other programs too: a host's journal has
// those of containerd, and Kafka's scripts let ZooKeeper write into the broker's file. Their deaths are not the server's.
type Listener struct {
	Adapter string // the one that reads the log; empty if that is not known

	programs []string // the journal's names for the programs that wrote the steps of the protocol
	other    string   // see [Listener.Other]
	untagged bool     // the first step had no such name, so the log is no journal
}

// maxPrograms bounds the names that a [Listener] remembers.
const maxPrograms = 16

// Step tells the listener about a line that the adapter has decoded.
func (l *Listener) Step(line []byte) {
	if l.untagged {
		return
	}
	name := programOf(line)
	l.untagged = name == nil && len(l.programs) == 0
	if name != nil && !l.wroteSteps(name) && len(l.programs) < maxPrograms {
		l.programs = append(l.programs, string(name))
	}
}

func (l *Listener) wroteSteps(program []byte) bool {
	return slices.ContainsFunc(l.programs, func(name string) bool { return name == string(program) })
}

// alarmsAndNotes has the rows of both tables, so that a line is searched once.
var alarmsAndNotes = newTable(alarms.rows, notes.rows)

// Hear returns the rule that a line says is broken, or else its note, as [FindAlarm] and [FindTrouble] do. It returns neither
// for a line of another program.
func (l *Listener) Hear(line []byte) (*spec.Rule, spec.Note) {
	from, to := alarmsAndNotes.keys().Range(withHiddenWords(line))
	if from == to {
		return nil, spec.Note{}
	}
	rows, firstNote := alarmsAndNotes.rows, min(max(len(alarms.rows), from), to)
	if m := alarmAmong(rows[from:firstNote], line); m.row != nil {
		if isOwn := !m.system.InAnyProgram() || !l.ofStranger(line); isOwn {
			return m.Rule, spec.Note{}
		}
	}
	return nil, l.ownNote(troubleAmong(rows[firstNote:to], line), line)
}

// Other names a system that has started in this log too, and whose lines only another adapter reads. It is usually empty.
func (l *Listener) Other() string { return l.other }

// ownNote returns the note of a message, unless another program has written it.
func (l *Listener) ownNote(m match, line []byte) spec.Note {
	switch {
	case m.row == nil:
		return spec.Note{}
	case m.system.InAnyProgram():
		if m.Kind != spec.LinesDropped && len(l.programs) > 0 && l.ofStranger(line) {
			return spec.Note{}
		}
	case !m.system.Library && l.readsOther(m.system):
		if m.Kind == spec.ProcessStarts && len(m.system.Adapters) > 0 {
			l.other = m.system.Name
		}
		if m.Kind == spec.ProcessStarts || m.Kind == spec.ShutsDown || m.Kind == spec.Dies {
			return spec.Note{}
		}
	}
	return m.note()
}

// ofStranger reports whether the journal credits a line to a program that is not known to run consensus.
func (l *Listener) ofStranger(line []byte) bool {
	name := programOf(line)
	if name == nil || l.wroteSteps(name) {
		return false
	}
	lower := strings.ToLower(string(name))
	return !slices.ContainsFunc(Topics(), func(word string) bool { return strings.Contains(lower, word) })
}

// Topics returns words in lower case that name the known systems.
func Topics() (words []string) {
	for _, s := range systems.All {
		words = append(words, s.Words...)
	}
	return words
}

// readsOther reports whether the log is that of a known system other than s.
func (l *Listener) readsOther(s *systems.System) bool {
	reads := func(s *systems.System) bool { return slices.Contains(s.Adapters, l.Adapter) }
	return !reads(s) && slices.ContainsFunc(systems.All, reads)
}

// programOf returns the name in a line of the journal or of syslog, such as etcd in "Mar 02 10:00:00 h1 etcd[70]: ". It is
// nil for any other line.
func programOf(line []byte) []byte {
	const longestPrefix = 160
	prefix, _, found := bytes.Cut(line[:min(len(line), longestPrefix)], []byte("]: "))
	if !found {
		return nil
	}
	prefix, found = bytes.CutSuffix(bytes.TrimRight(prefix, "0123456789"), []byte("["))
	name := prefix[bytes.LastIndexByte(prefix, ' ')+1:]
	if !found || len(name) == 0 || bytes.ContainsAny(prefix, `[{"`) {
		return nil
	}
	return name
}

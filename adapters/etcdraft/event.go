package etcdraft

import (
	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/scan"
	"github.com/tracecheck/tracecheck/spec"
)

// event holds the raw fields of one line. Its strings point into the line.
type event struct {
	has keys // the keys that the line has

	time           string // JSON, as the logger writes it
	seq            uint64 // the number of the line, see numbers.go; 0 if it has none
	tag            string
	name, nid      string
	role           string
	vote           string
	conf           string // JSON
	term           uint64 // of state; tag "apply": of the entry
	commit, log    uint64
	message        message
	index          uint64 // tag "apply": of the entry
	kind           string // tag "apply": type of the entry
	data, chain    string // tag "apply": JSON
	twice, inexact bool   // a key appears twice; a node id is a number above 2^53
	wrong          bool   // a value has the wrong type or is out of range
	crowded        bool   // a node has no id, since the group has too many

	// Derived from the fields above.
	clock       uint64 // time in ns; 0 if the line has a number, or no time
	step        *step  // nil if the name is unknown
	knownRole   bool
	specRole    spec.Role
	messageType spec.MessageType
	foreign     bool // the line is other output of the application

	badKey   keys   // the first key with a wrong value
	badValue string // JSON
	unknown  []unknownKey
}

// message holds the fields of an event's msg.
type message struct {
	kind, from, to          string
	term                    uint64
	entries, logTerm, index uint64
	commit, rejectHint      uint64
	reject                  bool
}

// keys is a set of keys that an event may hold.
type keys uint32

const (
	keyTag keys = 1 << iota
	keyEvent
	keyName
	keyNID
	keyState
	keyRole
	keyLog
	keyConf
	keyMsg
	keyTerm
	keyVote
	keyCommit
	keyIndex
	keyType
	keyData
	keyChain
	msgType
	msgTerm
	msgFrom
	msgTo
	msgEntries
	msgLogTerm
	msgIndex
	msgCommit
	msgReject
	msgRejectHint
)

const (
	tagTrace = "trace"
	tagApply = "apply"
)

// isEvent reports whether a line is an event, or an application's apply line, whose fields could be read.
func isEvent(o *jsonline.Object[event]) bool {
	e := &o.Fields
	isNamed := e.name != "" && e.nid != "" && e.nid != "0"
	return o.Syntax == jsonline.Valid && !e.foreign && !e.wrong && isNamed
}

// notEvent classifies any other line.
func notEvent(o *jsonline.Object[event], line []byte) adapters.Outcome {
	switch e := &o.Fields; {
	case o.Syntax == jsonline.NoObject:
		return notObject(line)
	case o.Syntax == jsonline.Invalid:
		return scan.Damaged(whyNotValid)
	case e.foreign:
		return scan.Ignored(whyOther)
	case e.wrong:
		return scan.Damaged(whyValue)
	}
	return scan.Unrecognised(whyIncomplete)
}

// outcome classifies a known event by the problems in its values.
func (e *event) outcome(n *node) adapters.Outcome {
	switch {
	case e.wrong: // in conf, which is read late
		return scan.Damaged(whyValue)
	case e.crowded || n.id == spec.Nil:
		return scan.Unrecognised(whyServers)
	case e.twice:
		return adapters.Outcome{Warn: adapters.DuplicateKey}
	case e.inexact:
		return adapters.Outcome{Warn: adapters.InexactNumber}
	}
	return adapters.Outcome{}
}

package recorder

import (
	"encoding/json"
	"hash/crc32"
	"strconv"

	"github.com/hashicorp/raft"
)

// line is a line of the trace that is being written. Each method adds a member to the
// JSON object that was opened last. A line takes the memory of the one before it, so that
// writing one allocates nothing.
type line struct{ text []byte }

// key begins a member. Keys are ours and need no escapes.
func (l *line) key(key string) {
	if last := l.text[len(l.text)-1]; last != '{' && last != '[' {
		l.text = append(l.text, ',')
	}
	l.text = append(append(append(l.text, '"'), key...), '"', ':')
}

func (l *line) open(key string) {
	l.key(key)
	l.text = append(l.text, '{')
}

func (l *line) close() { l.text = append(l.text, '}') }

func (l *line) number(key string, n uint64) {
	l.key(key)
	l.text = strconv.AppendUint(l.text, n, 10)
}

func (l *line) flag(key string, yes bool) {
	l.key(key)
	l.text = strconv.AppendBool(l.text, yes)
}

// word adds a string that needs no escapes.
func (l *line) word(key, word string) {
	l.key(key)
	l.text = append(append(append(l.text, '"'), word...), '"')
}

func (l *line) server(key string, id raft.ServerID) {
	l.key(key)
	l.text = appendString(l.text, string(id))
}

// durable marks a line whose values are on stable storage.
func (l *line) durable() {
	l.key("flags")
	l.text = append(l.text, `["durable"]`...)
}

// appendString appends a string as JSON.
func appendString(b []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c == '"' || c == '\\' || c > '~' {
			quoted, _ := json.Marshal(s) // a string has no error
			return append(b, quoted...)
		}
	}
	return append(append(append(b, '"'), s...), '"')
}

// entry adds what is in a log entry, with the configuration that it holds.
func (l *line) entry(e *raft.Log) {
	l.number("index", e.Index)
	l.number("term", e.Term)
	switch e.Type {
	case raft.LogCommand:
		l.word("kind", "command")
	case raft.LogNoop, raft.LogBarrier:
		l.word("kind", "noop")
	case raft.LogConfiguration:
		l.word("kind", "config")
		l.config("config", raft.DecodeConfiguration(e.Data))
	}
	l.hash(e)
}

// hash adds a checksum of what an entry holds.
func (l *line) hash(e *raft.Log) {
	l.key("hash")
	sum := crc32.Update(crc32.Checksum(e.Data, castagnoli), castagnoli, e.Extensions)
	l.text = append(strconv.AppendUint(append(l.text, '"'), uint64(sum), 16), '"')
}

// castagnoli is the checksum that processors compute themselves.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// entries adds a list of log entries. Set sent for those in a message. They need less detail, because they are
// consecutive and the receiver records them again.
func (l *line) entries(logs []*raft.Log, sent bool) {
	l.key("entries")
	l.text = append(l.text, '[')
	for i, e := range logs {
		if i > 0 {
			l.text = append(l.text, ',')
		}
		l.text = append(l.text, '{')
		if sent {
			l.number("term", e.Term)
			l.hash(e)
		} else {
			l.entry(e)
		}
		l.close()
	}
	l.text = append(l.text, ']')
}

func (l *line) config(key string, c raft.Configuration) {
	l.open(key)
	l.members("voters", c, true)
	l.members("learners", c, false)
	l.close()
}

func (l *line) members(key string, c raft.Configuration, voters bool) {
	l.key(key)
	l.text = append(l.text, '[')
	for _, s := range c.Servers {
		if (s.Suffrage == raft.Voter) == voters {
			if l.text[len(l.text)-1] != '[' {
				l.text = append(l.text, ',')
			}
			l.text = appendString(l.text, string(s.ID))
		}
	}
	l.text = append(l.text, ']')
}

package adapters

import (
	"bytes"
	"strings"
	"sync"
	"time"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// trouble is a log message about a problem, such as a slow disk or an unreachable member. It breaks no rule, but
// often explains why a leader was lost.
//
// means continues a sentence that starts with the server's name, and ${name} in it is a group of the pattern. Two
// groups are special: peer is another server, and took is a Go duration.
type trouble struct {
	key     string // literal text that every match contains
	pattern lazy.Regexp
	kind    spec.NoteKind
	means   string // for spec.Trouble and spec.Says; the story words the other kinds itself
}

// troubleText describes a problem with its own sentence for the story.
func troubleText(key, sentence, means string) trouble {
	return trouble{key, lazy.MustCompile(sentence), spec.Trouble, means}
}

// troubleKind describes a problem of a kind that the story knows, such as [spec.CannotReach].
func troubleKind(kind spec.NoteKind, key, sentence string) trouble {
	return trouble{key, lazy.MustCompile(sentence), kind, ""}
}

// mentions is for a harmless message that belongs in the story.
func mentions(key, sentence, means string) trouble {
	return trouble{key, lazy.MustCompile(sentence), spec.Says, means}
}

const unreachable = spec.CannotReach

// FindTrouble returns the note for a line that reports a known problem.
func FindTrouble(line []byte) (n spec.Note, found bool) {
	first := troubleKeys().First(line)
	for i := first; i < len(troubles); i++ {
		if t := &troubles[i]; t.in(line) {
			return t.note(line, t.pattern().FindSubmatchIndex(line)), true
		}
	}
	if first < len(troubles) && bytes.IndexByte(line, '\\') >= 0 { // another logger may have escaped the quotes that the patterns look for
		return FindTrouble(Quoted(line))
	}
	return n, false
}

func (t *trouble) in(line []byte) bool {
	return bytes.Contains(line, []byte(t.key)) && t.pattern().Match(line)
}

// note builds the note from the submatch indexes at.
func (t *trouble) note(line []byte, at []int) spec.Note {
	n := spec.Note{Kind: t.kind}
	if k := t.pattern().SubexpIndex("peer"); k >= 0 && at[2*k] >= 0 {
		n.Other = string(line[at[2*k]:at[2*k+1]])
		if name, _, linked := strings.Cut(n.Other, "](http"); linked { // the line was copied from a page
			n.Other = strings.TrimPrefix(name, "[")
		}
	}
	if k := t.pattern().SubexpIndex("took"); k >= 0 && at[2*k] >= 0 {
		d, err := time.ParseDuration(strings.ReplaceAll(string(line[at[2*k]:at[2*k+1]]), " ", ""))
		if err == nil {
			n.Took = d.Nanoseconds()
		}
	}
	n.Text = string(t.pattern().Expand(nil, []byte(t.means), line, at))
	return n
}

// troubleKeys finds lines that may report a problem.
var troubleKeys = sync.OnceValue(func() *Keywords {
	var texts []string
	for _, t := range troubles {
		texts = append(texts, t.key)
	}
	return NewKeywords(texts)
})

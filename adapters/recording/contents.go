package recording

import (
	"fmt"
	"maps"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/plain"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// The contents of two copies of an entry are equal, different or unknown. The machine tells the first two apart by a hash. This
// file finds the third, as when one server writes a command as an object and another as bytes. It takes the hash away, so that nobody is
// accused, and puts a question into the report, so that the run does not pass.

// contents is what a line shows of an entry besides its place.
type contents struct {
	command string     // as JSON; empty if there is none
	hash    uint64     // of the command
	unread  uint64     // a hash of the other keys and their values; 0 if they are all empty
	fields  fields     // the same keys, as far as copies must agree in them
	text    string     // the whole entry, if that says more than its command
	kind    gjson.Type // of the command; False stands for both truth values

	committedIn uint64 // of an entry without a term: the term of the first state that has committed it

	isUncompared bool // the machine has not got its hash
	hasOnlyKind  bool // only kind is set, since it comes from a checkpoint of release 90093004
}

// isBlank reports whether the entry asks nothing of the state machine.
func (c *contents) isBlank() bool {
	return c.hash == 0 || plain.IsBlank(c.hash)
}

// String returns the command, or the entry if its command is not all.
func (c *contents) String() string {
	switch {
	case c.text != "":
		return c.text
	case c.command != "":
		return c.command
	}
	return "no command"
}

// firstCopy is an entry as it was first shown.
type firstCopy struct {
	index, term uint64
	contents
	ofFollower fields // of the first copy on a server that has not led since
}

// Limits of memory: for how many of the latest entries the first copy is kept, and how many bytes of its text.
const (
	maxCopies = 1 << 10
	maxText   = 512
)

// placeOfCopy returns where the first copy of an entry is kept. Another entry may be there.
func (g *group) placeOfCopy(index uint64) *firstCopy {
	for uint64(len(g.copies)) <= index%maxCopies {
		g.copies = append(g.copies, firstCopy{})
	}
	return &g.copies[index%maxCopies]
}

// findOrAddCopy returns the first copy of an entry. If none is known, it remembers this one and returns nil. It may clear e.HasHash.
func (g *group) findOrAddCopy(e *spec.Entry, c *contents) *firstCopy {
	known := g.placeOfCopy(e.Index)
	if known.index == e.Index && known.term == e.Term {
		return known
	}
	if known.index >= e.Index && g.hasUnknownContents { // its first copy may be forgotten, and of another form
		e.HasHash = false
	}
	if known.index <= e.Index { // an old entry must not evict a newer one
		kept := func(text string) string { return strings.Clone(text[:min(len(text), maxText)]) }
		*known = firstCopy{index: e.Index, term: e.Term, contents: *c}
		known.isUncompared = !e.HasHash
		known.command, known.text = kept(c.command), kept(c.text)
	}
	return nil
}

// compareCopy compares an entry with the first copy of it.
func (r *stateReader) compareCopy(e *spec.Entry, c *contents) {
	first := r.g.findOrAddCopy(e, c)
	if first == nil {
		return
	}
	if first.hasOnlyKind {
		e.HasHash = e.HasHash && first.kind == c.kind
		return
	}
	isOfLeader := r.s.ledTerm >= e.Term
	if !isOfLeader && !first.ofFollower.isKnown {
		first.ofFollower = c.fields
	}
	const advice = `put all that must be equal under "command", and begin the name of any other key with "_"`
	switch {
	case first.agreesWith(c, isOfLeader):
	case first.unread == c.unread:
		r.ask(advice, fmt.Sprintf("entry %d@%d has other fields here than on a follower; %s", r.programIndex(e.Index), e.Term, advice))
	default:
		r.askAboutCopies(e, first, c, advice)
	}
	if first.hash == c.hash {
		if first.fields.isOtherVariant(&c.fields) {
			r.askAboutCopies(e, first, c, "they are different commands, unless an empty object means nothing")
		}
		e.HasHash = e.HasHash && !first.isUncompared
		return
	}
	one, other := first.command, c.command
	if one == other { // so a key or a value beside it differs
		one, other = first.text, c.text
	}
	switch {
	case first.isBlank() && c.isBlank(): // two ways to write a no-op
	case first.hash == 0, c.hash == 0: // only one copy has a command
		r.askAboutCopies(e, first, c, "the command is lost, unless only the recording leaves it out")
	case first.kind != c.kind:
		// A leader may hold a command as an object, and its followers as bytes.
		r.askAboutCopies(e, first, c, "write a command in the same form on every server")
	case differOnlyInZeros(gjson.Parse(one), gjson.Parse(other)):
		r.askAboutCopies(e, first, c, "if an absent field means 0 or false, write it in the same way on every server")
	default: // they really differ: the hash stays, and the machine's finding can quote both
		one, other = excerpts(one, other)
		conventions.NoteCommands(&r.g.Recording, e.Index, one, other)
		return
	}
	e.Hash, e.HasHash, r.g.hasUnknownContents = 0, false, true
}

// compareCommitted compares the entries without a term that a state newly commits. Before that, nothing says which are copies.
func (r *stateReader) compareCommitted() {
	list := r.s.log.entries
	last := min(r.a.After.CommitIndex, list[0].Index+uint64(len(list))-1)
	for index := max(r.s.CommitIndex, list[0].Index-1); index < last; index++ {
		e := r.s.log.at(index + 1)
		if e.Term != 0 { // compareCopy has seen it
			continue
		}
		if first := r.g.findOrAddCopy(&e, &contents{unread: e.Hash, committedIn: r.a.After.CurrentTerm}); first != nil && first.unread != e.Hash {
			r.askAboutCommitted(&e)
		}
	}
}

// replacesCommitted reports whether an entry without a term takes the place of a committed one. Only a leader from before the
// commit may still cause that, on a server that does not know of it.
func (r *stateReader) replacesCommitted(e *spec.Entry) bool {
	old := r.s.log.at(e.Index)
	if old.Index == 0 || old.Term != 0 || old.Hash == e.Hash {
		return false
	}
	first := r.g.placeOfCopy(e.Index)
	wasCommitted := first.index == e.Index && first.unread == old.Hash && first.committedIn <= r.a.After.CurrentTerm
	return wasCommitted || e.Index <= r.s.CommitIndex
}

func (r *stateReader) askAboutCommitted(e *spec.Entry) {
	r.ask("copies", fmt.Sprintf("entry %d differs from its committed copy, and their terms could not be read; expected %s",
		r.programIndex(e.Index), wantedEntry))
}

func (r *stateReader) askAboutCopies(e *spec.Entry, first *firstCopy, c *contents, advice string) {
	one, other := excerpts(first.String(), c.String())
	r.ask(advice, fmt.Sprintf("entry %d@%d has %s here, and %s in an earlier state; %s", r.programIndex(e.Index), e.Term, other, one, advice))
}

// ask adds a question about the log that leaves the state usable. One of each kind is enough for a line.
func (r *stateReader) ask(about, text string) {
	if n := len(r.questions.List); n == 0 || r.questions.List[n-1].About != about {
		r.questions.List = append(r.questions.List, adapters.Mistake{Rule: adapters.UnknownValue, About: about, Word: `"` + r.paths[keyLog] + `"`, Text: text})
	}
}

// differOnlyInZeros reports whether one of two values is the other without some fields that are 0 or false. Many serialisers
// leave those out, but in some languages an absent field means something else.
func differOnlyInZeros(a, b gjson.Result) bool {
	if a.Raw == b.Raw {
		return true
	}
	if !a.IsObject() || !b.IsObject() {
		return false
	}
	ofA, ofB := a.Map(), b.Map()
	isEmpty := func(_ string, v gjson.Result) bool { return plain.IsEmpty(v.Raw) }
	maps.DeleteFunc(ofA, isEmpty)
	maps.DeleteFunc(ofB, isEmpty)
	if len(ofA) < len(ofB) {
		ofA, ofB = ofB, ofA
	}
	for name, v := range ofA {
		other, isShared := ofB[name]
		isZero := v.Raw == "0" || v.Raw == "false"
		if isLeftOut := !isShared && isZero; !isLeftOut && !differOnlyInZeros(v, other) {
			return false
		}
		delete(ofB, name)
	}
	return len(ofB) == 0 &&
		len(ofA) > 0 // otherwise they are two variants without fields
}

// excerpts shortens two texts to the place where they begin to differ.
func excerpts(a, b string) (string, string) {
	const length = 80
	same := 0
	for same < min(len(a), len(b)) && a[same] == b[same] {
		same++
	}
	cut := func(text string) string {
		if same > length*3/4 {
			text = "…" + text[same-length/4:]
		}
		if len(text) > length {
			text = text[:length] + "…"
		}
		return strings.Clone(strings.ToValidUTF8(text, ""))
	}
	return cut(a), cut(b)
}

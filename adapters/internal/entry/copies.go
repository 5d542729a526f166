package entry

import (
	"fmt"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// The contents of two copies of an entry are equal, different or unknown. The machine tells the first two apart by a hash. This
// file finds the third, as when one server writes a command as an object and another as bytes. It takes the hash away, so that nobody is
// accused, and returns a doubt, so that the run does not pass.

// Contents is what a line shows of an entry besides its place.
type Contents struct {
	command string     // as JSON; empty if there is none
	hash    uint64     // of the command
	unread  uint64     // a hash of the other keys and their values; 0 if they are all empty
	fields  fields     // the same keys, as far as copies must agree in them
	text    string     // the whole entry, if that says more than its command
	kind    gjson.Type // of the command; False stands for both truth values

	key, value   string // beside the command, as JSON; empty in a checkpoint of release 2195d052
	keyOfCommand uint64 // see [Plan]; likewise 0

	committedIn uint64 // of an entry without a term: the term of the first state that has committed it

	isUncompared bool // the machine has not got its hash
	hasOnlyKind  bool // only kind is set, since it comes from a checkpoint of release 90093004
}

// Hash returns that of the command, or 0 if there is none.
func (c *Contents) Hash() uint64 { return c.hash }

// IsBlank reports whether the entry asks nothing of the state machine.
func (c *Contents) IsBlank() bool {
	return c.hash == 0 || c.hash == HashOfNoOps || Usual.isOfEmpty(c.hash)
}

// String returns the command, or the entry if its command is not all.
func (c *Contents) String() string {
	switch {
	case c.text != "":
		return c.text
	case c.command != "":
		return c.command
	}
	return "no command"
}

// Copies has the first copy of each of the latest entries of a Raft group.
type Copies struct {
	first              []firstCopy // by index, modulo maxCopies
	hasUnknownContents bool        // two copies of a command could not be compared
}

// firstCopy is an entry as it was first shown.
type firstCopy struct {
	index, term uint64
	contents    Contents
	ofFollower  fields // of the first copy on a server that has not led since
}

// Limits of memory: for how many of the latest entries the first copy is kept, and how many bytes of its text.
const (
	maxCopies = 1 << 10
	maxText   = 512
)

// NoteUnknownContents says that the machine has a hash which a later copy of the same entry may not have.
func (all *Copies) NoteUnknownContents() { all.hasUnknownContents = true }

// HandOver prepares the first copies that events have shown for the reader of states, and returns the hashes that the machine may have.
func (all *Copies) HandOver() (hashes []conventions.Copy) {
	for i := range all.first {
		known, c := &all.first[i], &all.first[i].contents
		switch {
		case c.hash == HashOfNoOps && c.keyOfCommand == 0: // it stands for a spelling that only events know, so the next copy is the first
			known.term = 0
		case c.IsBlank() && c.hash != HashOfNoOps: // events give the machine no empty command
			c.isUncompared = true
		case !c.isUncompared:
			hashes = append(hashes, conventions.Copy{Index: known.index, Term: known.term, Hash: c.hash})
		}
	}
	return hashes
}

// placeOfCopy returns where the first copy of an entry is kept. Another entry may be there.
func (all *Copies) placeOfCopy(index uint64) *firstCopy {
	for uint64(len(all.first)) <= index%maxCopies {
		all.first = append(all.first, firstCopy{})
	}
	return &all.first[index%maxCopies]
}

// findOrAddCopy returns the first copy of an entry. If none is known, it remembers this one and returns nil. It may clear e.HasHash.
func (all *Copies) findOrAddCopy(e *spec.Entry, c *Contents) *firstCopy {
	known := all.placeOfCopy(e.Index)
	if known.index == e.Index && known.term == e.Term {
		return known
	}
	if known.index >= e.Index && all.hasUnknownContents { // its first copy may be forgotten, and of another form
		e.HasHash = false
	}
	if known.index <= e.Index { // an old entry must not evict a newer one
		kept := func(text string) string { return strings.Clone(text[:min(len(text), maxText)]) }
		*known = firstCopy{index: e.Index, term: e.Term, contents: *c}
		known.contents.isUncompared = !e.HasHash
		known.contents.command, known.contents.text = kept(c.command), kept(c.text)
		known.contents.key, known.contents.value = kept(c.key), kept(c.value)
	}
	return nil
}

// Comparison is what two copies of an entry show together.
type Comparison struct {
	Doubts       []Doubt
	First, Other string // excerpts of their commands, if those really differ
	IsSure       bool   // they differ in a value of one type, and not only in the parts that they have
	OmitsZeros   bool   // their commands have one form, and differ only in that
}

// Doubt is a difference that may be a fault, or only a way of recording.
type Doubt struct{ what, Advice string }

// Sentence returns the doubt for people.
func (d Doubt) Sentence(index, term uint64) string {
	return fmt.Sprintf("entry %d@%d has %s; %s", index, term, d.what, d.Advice)
}

func (found *Comparison) doubt(first, c *Contents, advice string) {
	one, other := excerpts(first.String(), c.String())
	found.Doubts = append(found.Doubts, Doubt{other + " here, and " + one + " in an earlier state", advice})
}

// Compare compares an entry, whose contents are c, with the first copy of it. It clears e.HasHash if the hash would accuse without proof.
// isOfLeader says that the server of this copy has led since the term of the entry.
func (all *Copies) Compare(e *spec.Entry, c *Contents, isOfLeader bool) (found Comparison) {
	known := all.findOrAddCopy(e, c)
	if known == nil {
		return found
	}
	first := &known.contents
	if first.hasOnlyKind {
		e.HasHash = e.HasHash && first.kind == c.kind
		return found
	}
	if first.hash != c.hash && first.isReordered(c) {
		e.Hash, e.HasHash, all.hasUnknownContents = 0, false, true
		return found
	}
	if !isOfLeader && !known.ofFollower.isKnown {
		known.ofFollower = c.fields
	}
	const advice = `put all that must be equal under "command", and begin the name of any other key with "_"`
	switch {
	case known.agreesWith(c, isOfLeader):
	case first.unread == c.unread:
		found.Doubts = append(found.Doubts, Doubt{"other fields here than on a follower", advice})
	default:
		found.doubt(first, c, advice)
	}
	if first.hash == c.hash {
		if first.fields.isOtherVariant(&c.fields) {
			found.doubt(first, c, "they are different commands, unless an empty object means nothing")
		}
		e.HasHash = e.HasHash && !first.isUncompared
	} else if !found.compareCommands(first, c) {
		e.Hash, e.HasHash, all.hasUnknownContents = 0, false, true
	}
	return found
}

// compareCommands takes two copies with different hashes, and reports whether their commands really differ.
func (found *Comparison) compareCommands(first, c *Contents) bool {
	if first.IsBlank() && c.IsBlank() { // two ways to write a no-op
		return false
	}
	worst, isSure := first.differenceFrom(c)
	switch worst {
	case inEmptyParts:
	case inZeros:
		found.OmitsZeros = true
		found.doubt(first, c, "if an absent field means 0 or false, write it in the same way on every server")
	case inForm:
		found.doubt(first, c, "write a command in the same form on every server")
	case inPresence:
		found.doubt(first, c, "the command is lost, unless only the recording leaves it out")
	case inValue:
		if found.IsSure = isSure; first.isUncompared {
			found.doubt(first, c, "the commands differ, unless the recording leaves one out")
		}
		found.First, found.Other = excerpts(first.command, c.command)
		if first.command == c.command { // so a key or a value beside it differs
			found.First, found.Other = excerpts(first.String(), c.String())
		}
		return true
	}
	return false
}

// Commit takes an entry without a term that a state of some term commits, and reports whether it equals any earlier committed copy.
func (all *Copies) Commit(e spec.Entry, term uint64) bool {
	first := all.findOrAddCopy(&e, &Contents{unread: e.Hash, committedIn: term})
	return first == nil || first.contents.unread == e.Hash
}

// WasCommitted reports whether [Copies.Commit] has had an entry, from a state of some term or an earlier one.
func (all *Copies) WasCommitted(e spec.Entry, term uint64) bool {
	first := all.placeOfCopy(e.Index)
	return first.index == e.Index && first.contents.unread == e.Hash && first.contents.committedIn <= term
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

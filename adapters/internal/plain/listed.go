package plain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/adapters/internal/entry"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// The whole logs of a recording are compared as those of states are, by package entry. That covers more than the hashes of the usual [form]
// do, such as the "args" beside a command, a tuple, or a "del" that lacks the value of a "put".

// listed is an entry of such a log.
type listed struct {
	place    int // in the list
	contents entry.Contents
}

// noteListed takes the next entry e of a log, which has this text.
func (d *decoder) noteListed(e spec.Entry, text string) {
	c := d.contentsOf(text)
	d.contents.hasOwnHashes = d.contents.hasOwnHashes || e.Kind == spec.Command && e.Hash != c.Hash()
	if e.Kind == spec.NoOp && c.Hash() != entry.HashOfNoOps { // events know more spellings of it, such as "type":"noop"
		d.c.copies.NoteUnknownContents()
		c = d.lists.Contents(d.lists.PlanOf(`"noop"`), text)
	}
	d.parsed = append(d.parsed, listed{len(d.entries), c})
}

// contentsOf returns those of an item of a list.
func (d *decoder) contentsOf(item string) entry.Contents {
	if d.lists == nil {
		d.lists = entry.NewReader(d.mapping.Keys, d.Hashing())
	}
	return d.lists.Contents(d.lists.PlanOf(item), item)
}

// doubtAppliedZeros takes the hash from an applied entry, which has this text, if it differs from the first at its index only in fields
// that are 0 or absent. As between two logs, that prevents a pass.
func (d *decoder) doubtAppliedZeros(e *spec.Entry, item string) {
	if !d.isAction() || strings.Count(item, "{") < 2 { // its command has no fields
		return
	}
	c := d.contentsOf(item)
	if d.c.applied.Compare(&spec.Entry{Index: e.Index}, &c, false).OmitsZeros {
		e.HasHash = false
		d.raise("applied zeros", fmt.Sprintf("%s applies %s at index %d, and another line has other fields there; "+
			"if an absent field means 0 or false, write it in the same way on every server", d.c.NameOf(d.s.id), &c, e.Index))
	}
}

// compareListed compares the entries that were just parsed for a log with their first copies. It keeps the hashes of those in an unusual form.
func (d *decoder) compareListed(log []spec.Entry) {
	for i := range d.parsed {
		e, c := &log[d.parsed[i].place], &d.parsed[i].contents
		if e.Term == 0 { // nothing says which entries are its copies
			continue
		}
		asState := spec.Entry{Index: e.Index, Term: e.Term, Hash: c.Hash(), HasHash: true}
		found := d.c.copies.Compare(&asState, c, d.l.role == spec.Leader || d.s.led >= e.Term)
		d.doubtCopy(*e, found)
		isComparableAsState := asState.HasHash && found.First == found.Other && !c.IsBlank()
		switch {
		case found.IsSure && found.First != `""` && found.Other != `""`: // a follower may not show what it gets
			e.Hash, e.HasHash = asState.Hash, true // it is a fault, in whichever form the machine has had the entry
			d.show(subject{kind: usualHashOf, index: e.Index, term: e.Term}, e.Hash)
		case found.OmitsZeros:
			e.HasHash = false
		case !e.HasHash && isComparableAsState && d.c.isReadFromStart: // an earlier release has not noted the usual hashes
			d.unusual = append(d.unusual, asState)
		}
	}
}

// doubtCopy prevents a pass if a copy differs from the first. That also covers a command whose hash does not reach the machine.
func (d *decoder) doubtCopy(e spec.Entry, found entry.Comparison) {
	const about = "copies"
	for _, doubt := range found.Doubts {
		d.raise(about, doubt.Sentence(e.Index, e.Term))
	}
	if found.First != found.Other {
		conventions.NoteCommands(&d.c.Recording, e.Index, found.First, found.Other)
		d.raise(about, fmt.Sprintf("entry %d@%d has %s here, and %s in an earlier state", e.Index, e.Term, found.Other, found.First))
	}
}

// chooseHashes decides which hashes of the line reach the machine. A log and a message may write one command in two ways, so of the usual
// form and any other, the second to show an entry counts only if it agrees with the first.
func (d *decoder) chooseHashes() {
	if !conventions.HasWholeStates(&d.c.Recording) || d.last == nil {
		return
	}
	for a := d.head; a != nil; a = a.Then {
		for i := 0; i < len(a.Entries) && a.Server == d.s.id; i++ {
			d.chooseHash(a, &a.Entries[i])
		}
	}
}

func (d *decoder) chooseHash(a *spec.Action, e *spec.Entry) {
	if !e.HasHash {
		at := slices.IndexFunc(d.unusual, func(own spec.Entry) bool { return own.Index == e.Index && own.Term == e.Term })
		if at >= 0 && a.Kind == spec.Observe && d.isComparable(d.unusual[at], listedHashOf, usualHashOf) {
			e.Hash, e.HasHash = d.unusual[at].Hash, true
		}
		return
	}
	own, _ := d.s.entryAt(e.Index)
	placed := spec.Entry{Index: e.Index, Term: cmp.Or(e.Term, own.Term, d.s.term), Hash: e.Hash}
	switch {
	case e.Index == 0, a.HashedApart, d.isComparable(placed, usualHashOf, listedHashOf):
	case a.Kind == spec.Apply: // it is still compared with what others apply
		a.HashedApart = true
	default:
		e.HasHash = false
	}
}

// isComparable reports whether the machine may have the hash of an entry, which is of one kind. It notes the first that it may have.
func (d *decoder) isComparable(e spec.Entry, kind, otherKind subjectKind) bool {
	about := subject{kind: kind, index: e.Index, term: e.Term}
	if _, isKnown := d.recall(about); isKnown {
		return true
	}
	if other, isKnown := d.recall(subject{kind: otherKind, index: e.Index, term: e.Term}); isKnown && other.value != e.Hash {
		return false
	}
	d.show(about, e.Hash)
	return true
}

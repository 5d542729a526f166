// Package jsonline reads JSON objects fast, by learning what they look like.
//
// A program writes the same few kinds of line over and over. Only some values change. So an
// adapter writes one plain function that reads an object into a struct, and takes the values
// that change through a [Recorder]. The line then becomes a template with a hole for each:
//
//	{"ev":"commit","node":"n2","i":41}     the line
//	{"ev":"commit","node":"□","i":□}       its template
//
// The next line that fits the template never reaches the function. It gets a copy of the first
// line's struct, with its own values in the fields of the holes. A line that fits no template is
// read the slow way, so another key order, white space or a new key only costs time.
package jsonline

import (
	"strings"
	"sync"
	"unsafe"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/ingest"
)

// Format reads one kind of JSON object into a struct E. It is safe for concurrent use.
type Format[E any] struct {
	// Read fills the zero E from a valid object. The result must depend on the object alone, and
	// Read must not look at a value that it gives to the Recorder. All lines of a template share
	// the slices that Read makes, so nobody may change them later.
	Read func(r *Recorder, object gjson.Result, e *E)

	// Finish runs on every valid object, when its holes are filled. It may be nil.
	Finish func(e *E)

	// Holds is about how many bytes an E points to outside its line. It counts towards the memory of each template.
	Holds int

	parsers sync.Pool // of *parser[E]: each has templates of its own, so none needs a lock
}

// Syntax says whether a line could be read.
type Syntax uint8

const (
	Valid    Syntax = iota // one whole JSON object
	NoObject               // it does not begin with {
	Invalid                // it begins as an object, but is cut or damaged
)

// Object is a line that was read. The strings in Fields may point into the line.
type Object[E any] struct {
	owner *parser[E] // nil if the line was parsed ahead

	Syntax Syntax // it is read first, so it shares a cache line with the first fields
	Fields E      // zero unless Syntax is Valid
}

// Release says that the caller is done with o. The next line reuses its memory.
func (o *Object[E]) Release() {
	if o.owner != nil {
		o.owner.format.parsers.Put(o.owner)
	}
}

// Parse reads one object.
func (f *Format[E]) Parse(text string) *Object[E] {
	p := f.parser()
	p.parse(text, &p.object)
	return &p.object
}

// Items calls each with the items of a valid array. e is nil if an item is no object, and lasts only for that call.
// An item that fits a template is scanned once.
func Items[E any](f *Format[E], array string, each func(item string, e *E)) {
	p := f.parser()
	defer f.parsers.Put(p)
	for i := skipSpace(array, 1); i < len(array)-1; {
		item, e := p.firstItem(array[i:])
		each(item, e)
		i = skipSpace(array, skipSpace(array, i+len(item))+1)
	}
}

// Of returns the object of a record. It parses the record unless [Format.Ahead] has done so.
func (f *Format[E]) Of(rec *ingest.Record) *Object[E] {
	if o, ok := rec.Parsed.(*Object[E]); ok {
		return o
	}
	return f.Parse(View(rec.Data))
}

// Ahead is an [ingest.Parser]. It parses records before their turn, on another core.
func (f *Format[E]) Ahead(records []ingest.Record, memory any) any {
	objects, _ := memory.([]Object[E])
	if n := matter(records); len(objects) < n {
		objects = make([]Object[E], min(n*5/4, cap(records)))
		memory = objects
	}
	p := f.parser()
	defer f.parsers.Put(p)
	for i := range records {
		if rec := &records[i]; !rec.Quiet { // no decoder looks into a quiet line, and its text may be new each time
			p.parse(View(rec.Data), &objects[0])
			rec.Parsed, objects = &objects[0], objects[1:]
		}
	}
	return memory
}

// matter returns how many of some records are not quiet.
func matter(records []ingest.Record) (n int) {
	for i := range records {
		if !records[i].Quiet {
			n++
		}
	}
	return n
}

// View returns bytes as a string without a copy. They must not change while it is in use.
func View(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// Bytes returns a string as bytes without a copy. Nobody may change them.
func Bytes(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// parser is what one goroutine needs to read a format.
type parser[E any] struct {
	format   *Format[E]
	recorder Recorder
	trie     trie
	structs  []E // by template: what Read made of the line that the template was learned from
	missed   int // lines that fit no template since the trie became full
	object   Object[E]
}

func (f *Format[E]) parser() *parser[E] {
	p, _ := f.parsers.Get().(*parser[E])
	if p == nil {
		p = &parser[E]{format: f}
		p.object.owner = p
	}
	return p
}

// These limits bound the memory of a parser, whatever the input is.
const (
	longestTemplate = 16 << 10 // bytes of a line that is still learned
	largestTrie     = 2 << 20  // bytes, roughly
	patience        = 50_000   // after so many misses a full trie is thrown away: the log has changed
)

// ignoreTemplates is set by tests that compare the fast way with the slow one.
var ignoreTemplates bool

func (p *parser[E]) parse(text string, o *Object[E]) {
	if o.Syntax = Valid; !p.fitsTemplate(text, &o.Fields) {
		p.parseSlowly(text, o)
	}
	if o.Syntax == Valid && p.format.Finish != nil {
		p.format.Finish(&o.Fields)
	}
}

// firstItem reads the valid value with which a text begins. e is nil if that is no object.
func (p *parser[E]) firstItem(text string) (item string, e *E) {
	o := &p.object
	if t, length := p.trie.matchStart(text); t != nil && !ignoreTemplates && p.format.Finish == nil {
		p.fill(t, &o.Fields)
		return text[:length], &o.Fields
	}
	item = text[:skipValue(text, 0, maxDepth)]
	if item[0] != '{' {
		return item, nil
	}
	p.parse(item, o)
	return item, &o.Fields
}

// fitsTemplate reports whether a line fits one. If so, it fills e, whose holes then point into that line.
func (p *parser[E]) fitsTemplate(text string, e *E) bool {
	t := p.trie.match(text)
	if t == nil || ignoreTemplates {
		return false
	}
	p.fill(t, e)
	return true
}

// fill gives e the values of the text that has just matched t.
func (p *parser[E]) fill(t *template, e *E) {
	*e = p.structs[t.number]
	p.trie.fill(t, unsafe.Pointer(e))
}

// parseSlowly reads a line with the adapter's function, and learns its template if it can.
func (p *parser[E]) parseSlowly(text string, o *Object[E]) {
	var zero E
	if o.Fields, o.Syntax = zero, syntaxOf(text); o.Syntax != Valid {
		return
	}
	isLearned := p.hasRoom() && len(text) <= longestTemplate && p.learn(strings.Clone(text))
	if !isLearned || !p.fitsTemplate(text, &o.Fields) {
		p.read(text, &o.Fields)
	}
}

// learn reads the copy of a line, since its template and its struct outlive the line. It reports whether the template is new.
func (p *parser[E]) learn(text string) bool {
	var e E
	object := p.read(text, &e)
	if !p.recorder.settle() || RepeatsKey(object) || !p.trie.insert(text, p.recorder.holes, len(p.structs)) {
		return false
	}
	p.structs = append(p.structs, e)
	p.trie.size += int(unsafe.Sizeof(e)) + p.format.Holds
	return true
}

func (p *parser[E]) read(text string, e *E) gjson.Result {
	object := gjson.Parse(strings.TrimSpace(text))
	p.recorder.begin(text, unsafe.Pointer(e), unsafe.Sizeof(*e))
	if p.format.Read(&p.recorder, object, e); p.recorder.outdated {
		p.forget()
	}
	return object
}

// hasRoom reports whether another template may be learned. Call it once for each miss.
func (p *parser[E]) hasRoom() bool {
	if p.trie.size < largestTrie {
		return true
	}
	if p.missed++; p.missed == patience {
		p.forget()
	}
	return false
}

func (p *parser[E]) forget() { p.trie, p.structs, p.missed = trie{}, nil, 0 }

func syntaxOf(text string) Syntax {
	switch text = strings.TrimSpace(text); {
	case !strings.HasPrefix(text, "{"):
		return NoObject
	case skipValue(text, 0, maxDepth) != len(text):
		return Invalid
	}
	return Valid
}

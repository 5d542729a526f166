package jsonline

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/tidwall/gjson"
)

// Recorder takes the values of a line that change from line to line, and notes where each one
// stood and which field it went to. The rest of the line becomes fixed text of the template.
//
// Every field that it fills must be part of the struct that [Format.Read] was given. Every line
// of a template has the same JSON type in a hole, so Read may look at the type of any value.
type Recorder struct {
	line   string
	base   unsafe.Pointer // the struct that is being filled
	size   uintptr
	holes  []hole
	filled []uintptr // the offsets of the fields that were set

	skipped  map[string]string // by key: the only value that Skip has seen, or "" if it has seen two
	outdated bool              // a skipped value has changed for the first time
}

// hole is the place of a value: line[start:end].
type hole struct {
	start, end int
	kind       kind
	field      uintptr // an offset in the struct, or nowhere
}

const nowhere = ^uintptr(0)

// kind says what fits into a hole.
type kind uint8

const (
	noHole    kind = iota
	unsigned       // 41: a whole number of at most 19 digits. Its field is a uint64; all others are strings
	digits         // 41: a whole number of at most 15 digits, which a double holds exactly
	text           // n2: a non-empty string, without its quotes
	rawNumber      // -1.5e3
	rawString      // "n2", with its quotes
	rawArray       // [1,2]
	rawObject      // {"a":1}
	sentence       // took 3 ms: like text, but with a space
)

func (r *Recorder) begin(line string, base unsafe.Pointer, size uintptr) {
	r.line, r.base, r.size = line, base, size
	r.holes, r.filled, r.outdated = r.holes[:0], r.filled[:0], false
}

// Uint reads a whole number from 0 to 2^64-1, with or without quotes. For any other value it sets
// the field to 0 and returns false, and Read may look at the value.
func (r *Recorder) Uint(v gjson.Result, to *uint64) bool {
	field, written, meant := r.offset(unsafe.Pointer(to)), v.Raw, v.Raw
	if v.Type == gjson.String {
		written, meant = v.Raw[1:len(v.Raw)-1], v.Str
	}
	n, err := strconv.ParseUint(meant, 10, 64)
	if err != nil {
		*to = 0
		return false
	}
	*to = n
	if _, end := scanUnsigned(written, 0); end == len(written) {
		r.mark(written, unsigned, field)
	}
	return true
}

// Number is Uint for a format that takes any value for a number, as [gjson.Result.Uint] does.
func (r *Recorder) Number(v gjson.Result, to *uint64) {
	if !r.Uint(v, to) {
		*to = v.Uint()
	}
}

// String is Text for a format in which a value of another type counts as the empty string.
func (r *Recorder) String(v gjson.Result, to *string) {
	if v.Type != gjson.String {
		v = gjson.Result{}
	}
	r.Text(v, to)
}

// Text reads a string without its escapes, or any other value as it is written. Only a string that
// is not empty, or a whole number below 10^15, becomes a hole. Read may look at all other values.
func (r *Recorder) Text(v gjson.Result, to *string) {
	field := r.offset(unsafe.Pointer(to))
	if v.Type == gjson.String {
		if *to = v.Str; v.Str != "" {
			r.mark(v.Raw[1:len(v.Raw)-1], text, field)
		}
	} else if *to = v.Raw; scanDigits(v.Raw, 0) == len(v.Raw) {
		r.mark(v.Raw, digits, field)
	}
}

// IsSentence reports whether a value is a string of several words.
func IsSentence(v gjson.Result) bool { return v.Type == gjson.String && strings.Contains(v.Raw, " ") }

// Sentence is [Recorder.Text] for such a value, if Read needs to know no more than that. to may be nil.
func Sentence(r *Recorder, v gjson.Result, to *string) {
	field := nowhere
	if to != nil {
		field, *to = r.offset(unsafe.Pointer(to)), v.Str
	}
	r.mark(v.Raw[1:len(v.Raw)-1], sentence, field)
}

// Raw reads any value as it is written.
func (r *Recorder) Raw(v gjson.Result, to *string) {
	*to = v.Raw
	r.markRaw(v, r.offset(unsafe.Pointer(to)))
}

// mostSkipped is for how many keys Skip remembers a value, and how long key and value may be.
const mostSkipped = 128

// Skip says that nobody needs the value of a key. Many such values never change, like
// "level":"debug", and fixed text is faster than a hole. So it becomes a hole only once it changes.
func (r *Recorder) Skip(key string, v gjson.Result) {
	only, seen := r.skipped[key]
	switch {
	case only == v.Raw:
		return
	case !seen && max(len(r.skipped), len(key), len(v.Raw)) < mostSkipped:
		if r.skipped == nil {
			r.skipped = make(map[string]string)
		}
		r.skipped[strings.Clone(key)] = strings.Clone(v.Raw)
		return
	case only != "":
		r.skipped[strings.Clone(key)], r.outdated = "", true
	}
	r.markRaw(v, nowhere)
}

// markRaw makes a hole for a value of the same type as v. True, false and null stay fixed text.
func (r *Recorder) markRaw(v gjson.Result, field uintptr) {
	switch {
	case v.Type == gjson.Number:
		r.mark(v.Raw, rawNumber, field)
	case v.Type == gjson.String:
		r.mark(v.Raw, rawString, field)
	case v.IsArray():
		r.mark(v.Raw, rawArray, field)
	case v.IsObject():
		r.mark(v.Raw, rawObject, field)
	}
}

// mark makes a hole of a piece of the line.
func (r *Recorder) mark(piece string, k kind, field uintptr) {
	start := uintptr(unsafe.Pointer(unsafe.StringData(piece))) - uintptr(unsafe.Pointer(unsafe.StringData(r.line)))
	if start >= uintptr(len(r.line)) {
		panic("jsonline: the value is not part of the line")
	}
	r.holes = append(r.holes, hole{int(start), int(start) + len(piece), k, field})
}

// offset returns where a field is in the struct.
func (r *Recorder) offset(field unsafe.Pointer) uintptr {
	offset := uintptr(field) - uintptr(r.base)
	if offset >= r.size {
		panic("jsonline: the field is not part of the struct")
	}
	r.filled = append(r.filled, offset)
	return offset
}

// settle sorts the holes and reports whether they make a template. They do not if a value was
// read twice or a field was set twice, or if a hole could make the line nest too deeply.
func (r *Recorder) settle() bool {
	slices.SortFunc(r.holes, func(a, b hole) int { return cmp.Compare(a.start, b.start) })
	for i := 1; i < len(r.holes); i++ {
		if r.holes[i].start <= r.holes[i-1].end {
			return false
		}
	}
	slices.Sort(r.filled)
	return len(slices.Compact(r.filled)) == len(r.filled) && len(r.holes) <= mostHoles &&
		strings.Count(r.line, "{")+strings.Count(r.line, "[") <= maxDepth-holeDepth
}

package check

import (
	"math/bits"

	"github.com/tracecheck/tracecheck/spec"
)

// refs numbers the lines of several files so that refs rise in the merged order, by which evidence is sorted. From
// the highest bits down, a ref holds a count of turns, the file and the line. A turn is a step back in (file, line).
// With three files the count saturates after billions of lines; then refs rise only within each file.
type refs struct {
	files uint // how many bits the file number has
	turns uint64
	last  uint64 // the ref of the last line, without the turns
}

// refLine is how many bits the number of a line has.
const refLine = 30

func newRefs(files int) *refs { return &refs{files: uint(bits.Len(uint(files)))} }

// next returns the ref of the next line.
func (r *refs) next(file int, line uint64) spec.Ref {
	at := uint64(r.of(file, line))
	if at <= r.last && r.turns < 1<<(64-refLine-r.files)-1 {
		r.turns++
	}
	r.last = at
	return spec.Ref(r.turns<<(refLine+r.files) | at)
}

// of returns a ref with a line's position but without its merged order.
func (r *refs) of(file int, line uint64) spec.Ref {
	return spec.Ref(uint64(file)<<refLine | line&(1<<refLine-1))
}

// split is the inverse of next and of.
func (r *refs) split(ref spec.Ref) (file int, line uint64) {
	return int(uint64(ref) >> refLine & (1<<r.files - 1)), uint64(ref) & (1<<refLine - 1)
}

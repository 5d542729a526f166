package merge

import (
	"math/bits"
	"slices"
	"sort"

	"github.com/tracecheck/tracecheck/spec"
)

// refs numbers the lines of several files so that refs rise in the merged order, by which evidence is sorted. From
// the highest bits down, a ref holds a count of turns, the file and the line. A turn is a step back in (file, line).
// With three files the count saturates after billions of lines; then refs rise only within each file.
type refs struct {
	files uint // how many bits the file number has
	turns uint64
	last  uint64 // the ref of the last line, without the turns

	// Live logs have no end, and take turns all the time. Their refs hold the count of all lines, the file, and only the low
	// bits of the line. The high bits are here, by file. It is nil for finished files.
	stretches [][]stretch
}

// stretch is the lines of a file that have the same high bits.
type stretch struct {
	from uint64 // the count of all lines at its first one
	high uint64
}

// The bits of an endless ref. 37 are left for the count, which lasts for four years at 1,000 lines a second.
const (
	lowBits, fileBits = 16, 10
	maxEndlessFiles   = 1 << fileBits
)

func newEndlessRefs() *refs { return &refs{stretches: make([][]stretch, 1)} }

func (r *refs) nextEndless(file int, line uint64) spec.Ref {
	r.turns++
	for file >= len(r.stretches) {
		r.stretches = append(r.stretches, nil)
	}
	known := r.stretches[file]
	if high := line >> lowBits; len(known) == 0 && high > 0 || len(known) > 0 && known[len(known)-1].high != high {
		r.stretches[file] = append(known, stretch{r.turns, high})
	}
	return endless(r.turns, file, line)
}

func endless(count uint64, file int, line uint64) spec.Ref {
	return spec.Ref(count<<(fileBits+lowBits) | uint64(file)<<lowBits | line&(1<<lowBits-1))
}

func (r *refs) stretchesOf(file int) []stretch {
	if file < len(r.stretches) {
		return r.stretches[file]
	}
	return nil
}

// refLine is how many bits the number of a line has.
const refLine = 30

func newRefs(files int) *refs { return &refs{files: uint(bits.Len(uint(files)))} }

// next returns the ref of the next line.
func (r *refs) next(file int, line uint64) spec.Ref {
	if r.stretches != nil {
		return r.nextEndless(file, line)
	}
	at := uint64(r.of(file, line))
	if at <= r.last && r.turns < 1<<(64-refLine-r.files)-1 {
		r.turns++
	}
	r.last = at
	return spec.Ref(r.turns<<(refLine+r.files) | at)
}

// of returns a ref with a line's position but without its merged order.
func (r *refs) of(file int, line uint64) spec.Ref {
	if r.stretches != nil {
		known := r.stretchesOf(file)
		if i := slices.IndexFunc(known, func(s stretch) bool { return s.high == line>>lowBits }); i >= 0 {
			return endless(known[i].from, file, line)
		}
		return endless(0, file, line)
	}
	return spec.Ref(uint64(file)<<refLine | line&(1<<refLine-1))
}

// split is the inverse of next and of.
func (r *refs) split(ref spec.Ref) (file int, line uint64) {
	if r.stretches != nil {
		file, line = int(ref>>lowBits&(maxEndlessFiles-1)), uint64(ref)&(1<<lowBits-1)
		known := r.stretchesOf(file)
		if i := sort.Search(len(known), func(i int) bool { return known[i].from > uint64(ref)>>(fileBits+lowBits) }); i > 0 {
			line |= known[i-1].high << lowBits
		}
		return file, line
	}
	return int(uint64(ref) >> refLine & (1<<r.files - 1)), uint64(ref) & (1<<refLine - 1)
}

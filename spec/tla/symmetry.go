package tla

import (
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A log that does not say which server took a step leaves one state for each choice of the servers. If nothing tells
// some servers apart, states that differ only in these names have the same future, and one of them stands for all.
//
// No configuration declares this, because it depends on the log: two names are interchangeable in a state if swapping
// them changes no constant that a step reads, and no line mentions them from there up to the line that is refused.
// sources.go finds these constants. The search keeps real states, so a behaviour that it finds never rests on any of this.

// symmetry knows which names are interchangeable. A name is a string or a model value.
type symmetry struct {
	names   []name
	places  map[uint64]int // in names, by the hash of the value
	classes [][]int        // the names that no constant tells apart, by their places; each has at least two

	lines      []value.Value // those that the steps read through the cursor; nil if the log counts as a constant
	back, next int           // a state that has read n lines reads none outside of lines[n+back : n+next+1]
	noted      int           // how many of the lines are noted in the names

	renamer
}

// name is a member of a constant set.
type name struct {
	value value.Value
	class int // 0 if it is in none; else its place in the classes, from 1

	mentioned int // the last of the noted lines that has it, from 1; 0 if none has
}

// mostNames bounds the names that are looked at.
const mostNames = 256

// newSymmetry returns the symmetry of some constants; nil if they have no interchangeable names.
func newSymmetry(constants []value.Value) *symmetry {
	y := &symmetry{places: make(map[uint64]int)}
	for _, set := range constants {
		if set.Kind() == value.KindSet {
			value.Each(set, y.addName)
		}
	}

	// Names that play different parts cannot be swapped. That leaves few pairs to try.
	y.renamer = newRenamer(y)
	for i := range y.names {
		y.free[i] = 1
	}
	if !y.findRoles(constants, mostConstantParts) {
		return nil
	}
	roles := slices.Clone(y.roles)
	for first := range y.names {
		if y.names[first].class > 0 {
			continue
		}
		class := []int{first}
		for other := first + 1; other < len(y.names); other++ {
			if y.names[other].class == 0 && roles[other] == roles[first] && y.maySwap(first, other, constants) {
				class = append(class, other)
			}
		}
		y.addClass(class)
	}
	if len(y.classes) == 0 {
		return nil
	}
	return y
}

// addName notes a member of a constant set, and reports whether there is room for more.
func (y *symmetry) addName(v value.Value) bool {
	if _, isTaken := y.places[v.Hash()]; !isTaken && v.Kind() == value.KindString && len(y.names) < mostNames {
		y.places[v.Hash()] = len(y.names)
		y.names = append(y.names, name{value: v})
	}
	return len(y.names) < mostNames
}

func (y *symmetry) addClass(class []int) {
	if len(class) < 2 {
		return
	}
	y.classes = append(y.classes, class)
	for _, i := range class {
		y.names[i].class = len(y.classes)
	}
}

// placeOf returns the place of a string among the names; -1 if it is none of them.
func (y *symmetry) placeOf(v value.Value) int {
	if i, ok := y.places[v.Hash()]; ok && value.Identical(v, y.names[i].value) {
		return i
	}
	return -1
}

// maySwap reports whether swapping two names leaves all constants as they are.
func (y *symmetry) maySwap(a, b int, constants []value.Value) bool {
	y.keepAll()
	y.to[a] = b
	y.to[b] = a
	return !slices.ContainsFunc(constants, func(v value.Value) bool { return !value.Identical(v, y.renamed(v)) })
}

// lookAhead notes the lines that a state may read once it has read so many. It reports whether that fixes a name for
// longer than before. States that stood for each other may then no longer do so.
func (y *symmetry) lookAhead(read int) (fixesMore bool) {
	for ; y.noted < min(read+y.next+1, len(y.lines)); y.noted++ {
		eachString(y.lines[y.noted], func(v value.Value) {
			if i := y.placeOf(v); i >= 0 && y.names[i].class > 0 {
				y.names[i].mentioned = y.noted + 1
				fixesMore = true
			}
		})
	}
	return fixesMore
}

// eachString calls do for the strings in a line of the log.
func eachString(v value.Value, do func(value.Value)) {
	if v.Kind() == value.KindString {
		do(v)
		return
	}
	parts, _ := value.Contents(v)
	for _, part := range slices.Concat(value.Keys(v), parts) {
		eachString(part, do)
	}
}

// representative returns the values of a state with its interchangeable names in a standard order. States with the same
// representative differ only in these names. The reverse need not hold, which only costs time.
func (y *symmetry) representative(values []value.Value, read int) (standard []value.Value, work int) {
	for i, n := range y.names {
		y.free[i] = 0
		if n.mentioned == 0 || n.mentioned <= read+y.back {
			y.free[i] = n.class
		}
	}
	mayRename := y.findRoles(values, mostStateParts)
	work = 2 * (mostStateParts - max(y.budget, 0))
	if !mayRename {
		return values, work
	}
	y.keepAll()
	for _, class := range y.classes {
		y.sortByRole(class)
	}
	standard, _ = y.allRenamed(values)
	return standard, work
}

package jsonline

import "slices"

// list is the last long array in a hole. The next one mostly begins with the same items: a log grows at its end, and a leader
// sends its entries again. Those items need no second validation.
type list struct {
	text []byte
	ends []int32 // of its items
}

// longestList bounds the memory of a list.
const longestList = 1 << 20

// skip is [skipValue] for the array that a text begins with.
func (l *list) skip(text string) (end int) {
	same := sharedStart(text, View(l.text))
	items, _ := slices.BinarySearch(l.ends, int32(same)) // the byte after each of them is the same too
	l.text, l.ends = l.text[:same], l.ends[:items]
	if items > 0 {
		end = int(l.ends[items-1])
	} else if end = skipSpace(text, 1); at(text, end) != ']' {
		end = l.skipItem(text, end)
	}
	for end = skipSpace(text, end); at(text, end) == ','; end = skipSpace(text, end) {
		end = l.skipItem(text, skipSpace(text, end+1))
	}
	if at(text, end) != ']' {
		l.ends = l.ends[:items]
		return failed
	}
	l.text = append(l.text, text[same:min(end+1, longestList)]...)
	return end + 1
}

func (l *list) skipItem(text string, i int) (end int) {
	if end = skipValue(text, i, holeDepth-1); end != failed && end < longestList {
		l.ends = append(l.ends, int32(end))
	}
	return end
}

// sharedStart returns how many of their first bytes two texts share.
func sharedStart(a, b string) (n int) {
	for step := 512; step > 0; step /= 8 {
		for n+step <= min(len(a), len(b)) && a[n:n+step] == b[n:n+step] {
			n += step
		}
	}
	return n
}

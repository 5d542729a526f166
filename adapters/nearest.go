package adapters

import "strings"

// Nearest returns the known word that was most likely meant, or "". It ignores case and separators, so "current_term"
// matches "currentTerm". As a last resort it matches part of a word, such as "term".
func Nearest(word string, known []string) string {
	short := plain(word)
	best, distance := "", max(len(short)/3+1, min(len(short), 2)) // how many changes are too many
	for _, k := range known {
		if d := editDistance(short, plain(k)); d < distance {
			best, distance = k, d
		}
	}
	if best != "" || len(short) < 4 {
		return best
	}
	// Prefer the shortest known word that contains the input, then one that the input contains.
	for _, k := range known {
		if p := plain(k); strings.Contains(p, short) && (best == "" || len(p) < len(plain(best))) {
			best = k
		}
	}
	for _, k := range known {
		if p := plain(k); best == "" && len(p) >= 4 && strings.Contains(short, p) {
			best = k
		}
	}
	return best
}

// DidYouMean returns ` (did you mean "x"?)` for the nearest of the known words, or nothing if none is near.
func DidYouMean(word string, known []string) string {
	if near := Nearest(word, known); near != "" {
		return ` (did you mean "` + near + `"?)`
	}
	return ""
}

// IsTypo reports whether a word is almost surely a misspelling of another one. It is stricter than [Nearest]: apart from
// case and separators, only one letter may differ, and none in a short word.
func IsTypo(word, of string) bool {
	a, b := plain(word), plain(of)
	return a == b || max(len(a), len(b)) >= 4 && editDistance(a, b) == 1
}

// plain returns a word in lower case, without separators.
func plain(word string) string {
	return strings.ToLower(separators.Replace(word))
}

// separators is built once, since that allocates several KB and takes far longer than using it.
var separators = strings.NewReplacer("_", "", "-", "", " ", "", ".", "")

// editDistance counts the insertions, deletions, substitutions and adjacent swaps that turn a into b. It keeps three
// rows of the usual table; a swap looks two rows back.
func editDistance(a, b string) int {
	before, row, next := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		next[0] = i + 1
		for j := range len(b) {
			cost := row[j]
			if a[i] != b[j] {
				cost++
			}
			cost = min(cost, row[j+1]+1, next[j]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				cost = min(cost, before[j-1]+1)
			}
			next[j+1] = cost
		}
		before, row, next = row, next, before
	}
	return row[len(b)]
}

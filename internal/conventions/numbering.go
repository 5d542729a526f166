package conventions

// The machine counts entries from 1, as the paper does. Findings about a recording of states count as its author does.

const fromZero = 1<<IndexesFromZero | 1<<EndsFromZero | 1<<CommitsFromZero

// Written returns an index of the machine as a finding prints it. The result is an integer, which is -1 for none if the log counts
// from 0.
func Written(v Value, index uint64) any {
	if isAllFromZero(v) {
		return int64(index) - 1
	}
	return index
}

// IsRenumbered reports whether findings print some indexes higher than the lines have them. A program may number its entries
// from 0 and still count the committed ones, so that no single numbering is its own.
func IsRenumbered(v Value) bool {
	return v.Holds(IndexesFromZero) && !isAllFromZero(v)
}

func isAllFromZero(v Value) bool { return v.Holds(States) && v.yes&fromZero != 0 && v.no&fromZero == 0 }

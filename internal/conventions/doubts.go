package conventions

import "slices"

// Doubt is a line that is legal only if the program has some habit, which a later line may still show. A doubt that is open at
// the end of the trace prevents a pass.
type Doubt struct {
	About string // the habit
	Line  uint64 // a spec.Ref
	Why   string

	isMoved bool // see [MoveDoubts]
}

// Raise opens a doubt, unless one about that habit is open already.
func Raise(r *Recording, d Doubt) {
	if !slices.ContainsFunc(r.doubts, func(open Doubt) bool { return open.About == d.About }) {
		r.doubts = append(r.doubts, d)
	}
}

// MoveDoubts gives the doubts and excuses of the last line its place among the lines of all files. A decoder knows only the place in its own file.
func MoveDoubts(r *Recording, from, line uint64) {
	if r.openCommit == from {
		r.openCommit = line
	}
	for i := range r.refuted {
		r.refuted[i].move(line)
	}
	for i := range r.doubts {
		r.doubts[i].move(line)
	}
	for i := range r.excuses {
		r.excuses[i].move(line)
	}
}

func (d *Doubt) move(line uint64) {
	if !d.isMoved {
		d.Line, d.isMoved = line, true
	}
}

// Settle closes the doubt about a habit.
func Settle(r *Recording, about string) {
	r.doubts = slices.DeleteFunc(r.doubts, func(open Doubt) bool { return open.About == about })
}

// OpenDoubts returns the doubts that no line has settled, the earliest first.
func OpenDoubts(r *Recording) []Doubt { return r.doubts }

// LeavingOpen returns v with c denied, so that no finding rests on c, although no line has shown that.
func LeavingOpen(v Value, c Convention) Value {
	v = v.Learning(c, false)
	v.open |= 1 << c
	return v
}

// IsOpen reports whether c is denied only by [LeavingOpen].
func IsOpen(v Value, c Convention) bool { return v.open&(1<<c) != 0 }

// Forgetting returns v without what the lines have shown about some conventions. What the user has stated stays.
func Forgetting(v Value, all ...Convention) Value {
	for _, c := range all {
		if !v.States(c) {
			v = v.Learning(c, false)
			v.no &^= 1 << c
		}
	}
	return v
}

// Package judge has the only function that decides a verdict.
//
// Each kind of evidence is checked by itself, and gives a [Part]: what it claims, what it has assumed, and what it has left
// out. [Judge] then applies five rules:
//
//  1. A violation that rests on a guess is inconclusive. Each is judged by its own lines.
//  2. So is a loss that rests on a guess. The story calls any such accident suspected.
//  3. A guess that may hide a fault prevents a pass.
//  4. An alarm or a loss that a server states rests on no guess. A loss stands however little else could be checked.
//  5. A pass accounts for all that was given: what was left out prevents it, unless the user did not bring that.
//
// Package assume has the tables that say which guesses and omissions each rule means.
package judge

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/assume"
)

// Verdict is the answer for a trace. Its value is the word in reports.
type Verdict string

// The verdicts.
const (
	Conforms     Verdict = "conforms"
	Loss         Verdict = "loss"
	Inconclusive Verdict = "inconclusive"
	Damaged      Verdict = "damaged"
	Alarm        Verdict = "alarm"
	Violation    Verdict = "violation"
)

// worstFirst orders the verdicts. Damage hides no violation. A loss exits with 0, so what may hide a violation comes before it.
var worstFirst = []Verdict{Violation, Alarm, Damaged, Inconclusive, Loss}

// Part is what one kind of evidence shows: logs, disks, status output or a history.
type Part struct {
	Claims  []Claim
	Assumed assume.List
	Left    assume.Omissions
	Enough  bool // by itself it has checked enough for a pass
}

// Claim is something that is wrong.
type Claim struct {
	// Is is the verdict that it makes if it rests on no guess: Violation, Alarm, Loss, or Inconclusive for what only looks wrong.
	Is     Verdict
	Lines  []assume.Line // that it cites
	Local  assume.List   // the guesses that were made for it alone
	Stated bool          // a server says so itself

	OfEntries bool // it compares the entries of several servers
}

// Guesses returns those on which a claim of the part rests, and which may have caused it.
func (p Part) Guesses(c Claim) assume.List {
	switch {
	case c.Stated:
	case c.Is == Violation && c.OfEntries:
		return slices.Concat(c.Local, p.Assumed.UnderEntries(c.Lines...)).MayViolate()
	case c.Is == Violation:
		return slices.Concat(c.Local, p.Assumed.Under(c.Lines...)).MayViolate()
	case c.Is == Loss:
		return p.Assumed.Under(c.Lines...).MayInvent()
	}
	return nil
}

// Judge returns the verdict on some evidence. The order of the parts does not matter.
func Judge(parts ...Part) Verdict {
	var shown []Verdict
	enough, undecided := false, false
	for _, p := range parts {
		for _, c := range p.Claims {
			if p.Guesses(c) != nil {
				c.Is = Inconclusive
			}
			shown = append(shown, c.Is)
		}
		if p.Assumed.MayHide() != nil {
			shown = append(shown, Inconclusive)
		}
		for _, o := range p.Left {
			switch o.Reason {
			case assume.Unreadable:
				shown = append(shown, Damaged)
			case assume.Unchecked:
				shown = append(shown, Inconclusive)
			case assume.Undecided:
				undecided = true
			}
		}
		enough = enough || p.Enough
	}
	for _, v := range worstFirst {
		if slices.Contains(shown, v) {
			return v
		}
	}
	if undecided || !enough {
		return Inconclusive
	}
	return Conforms
}

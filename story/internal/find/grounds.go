package find

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/assume"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/record"
)

// Ground says how something is known. Its value is the word in JSON reports.
type Ground string

// The grounds.
const (
	Proved   Ground = "proved"   // it follows from terms, indexes or the order of lines
	Stated   Ground = "stated"   // a server's own line says it
	Inferred Ground = "inferred" // it rests on a silence, on what several logs suggest, or on clocks that could not be compared
)

// This file says what each ground may claim. Those who find an incident only record its ground, and what would repair it.
//
//  1. Only what is proved or stated is an accident, or makes a verdict bad: [Incident.limit] and [Incident.Loss].
//  2. Nothing in a story makes a verdict good.
//  3. What a line states is never folded under an incident that did not cause it: [Analysis.Consequence].
//  4. What is inferred has an end only if a line shows it, and its next step only looks: [Incident.limit].

// limit takes from an incident what its ground and its guesses do not support.
func (i *Incident) limit(basis assume.Basis) {
	basis.List = slices.Concat(basis.List, i.assumed)
	i.lossIfTrue = i.LossIfTrue()
	if guesses := basis.Under(i.lines()...).MayInvent(); guesses != nil && i.Ground == Proved && i.Kind.Accident() {
		i.Ground, i.RestsOn = Inferred, guesses
	}
	if guesses := basis.Under(i.lines()...).Of(assume.NoClone); guesses != nil && i.Kind == OldCopy { // it lacks what the other has acknowledged
		i.Ground, i.RestsOn, i.Next.Task = Inferred, guesses, CompareIDs
	}
	inferred := i.Ground == Inferred
	if inferred && i.Kind.Accident() {
		i.Kind = Suspected
	}
	showsEnd := slices.ContainsFunc(i.Evidence, func(c Clue) bool { return c.Ref == i.To.Ref })
	if inferred && !showsEnd {
		i.To = record.Place{}
	}
	if !inferred {
		i.Next.basis, i.Next.proof = basis, i.lines()
	}
}

// Loss reports whether the incident makes the verdict a loss: the cluster went on without some of what it had.
func (i *Incident) Loss() bool {
	return i.Ground != Inferred && i.LossIfTrue()
}

// LossIfTrue is [Incident.Loss], whatever the incident rests on.
func (i *Incident) LossIfTrue() bool {
	isOfOneServer := i.Kind == Wiped || i.Kind == OldCopy // the others still have the data
	isOfCluster := i.Kind.Accident() && !isOfOneServer
	return i.lossIfTrue || i.newGeneration || i.relapsed || isOfCluster
}

// order returns the ground for saying that one line was written before another. For the lines of one server, that is a proof. For two
// servers, their clocks must have been compared, and the gap must be well above the error of that.
func (q *analysis) order(earlier, later *event) Ground {
	if earlier.at() > later.at().plus(limit.ClockSlack) { // the lines were put together in the wrong order, or a clock was set back
		return Inferred
	}
	if earlier.at() == 0 && timeOf(earlier.Log.Last) != 0 { // the log has times, and none confirms the place of this line
		return Inferred
	}
	if earlier.by == later.by {
		return Proved
	}
	if earlier.Log == later.Log || q.clockError == nil { // one file may have been sorted by clocks that disagree
		return Inferred
	}
	if q.clockSince != nil && earlier.at() < instant(q.clockSince(earlier.Log.Name)).minus(limit.ClockSlack) { // its clock may have been set forward since
		return Inferred
	}
	a, measuredA := q.clockError(earlier.Log.Name)
	b, measuredB := q.clockError(later.Log.Name)
	if measuredA && measuredB && later.at().since(earlier.at()) > max(limit.Span(limit.ErrorMargin*(a+b)), limit.MinProofGap) {
		return Proved
	}
	return Inferred
}

// compared reports whether two servers have their times from one clock, or from two that were compared. One file counts as one clock.
func (q *analysis) compared(a, b *server) bool {
	if a == b || a.log == nil || b.log == nil || q.clockError == nil {
		return true
	}
	_, measuredA := q.clockError(a.log.Name)
	_, measuredB := q.clockError(b.log.Name)
	return measuredA && measuredB
}

// clocksExplain reports whether the lines of two logs may be in this order only because a clock is known to be off or to have jumped.
// Their order then does not even support a suspicion.
func (q *analysis) clocksExplain(earlier, later *event) bool {
	if earlier.Log == later.Log || q.clockError == nil {
		return false
	}
	return slices.ContainsFunc([]*event{earlier, later}, func(e *event) bool {
		off, measured := q.clockError(e.Log.Name)
		withinJump := off > 0 && later.at().since(earlier.at())/limit.ErrorMargin <= limit.Span(off)
		return !measured && (q.skewed || withinJump)
	})
}

// System is the program that writes the logs. Some next steps depend on it.
type System = advice.System

// systemOf returns what is known so far about the program that writes the logs.
func systemOf(w *record.Watch) advice.System {
	return advice.System{Program: w.Program(), Adapter: w.Adapter}
}

// Repair returns the next step for an alarm in the current line, and its writer. program is the one whose message that is, or empty.
func Repair(w *record.Watch, repair spec.Repair, program string) (step Step, system System, server string) {
	system = systemOf(w)
	system.Program = cmp.Or(system.Program, program)
	line, log := w.Current()
	return Step{Repair: repair, basis: basisFor(w, log, basisOf(w)), proof: []spec.Ref{line}}, system, w.NameOfLog(log)
}

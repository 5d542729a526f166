package hunt

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// This file writes the story of a replay: one sentence for each step, which says what a server was given and what it then did. An example
// is "n1 times out; sends n0 and n2 its vote request (term 2)". The user reads it to see how a finding came about. wording.go describes
// the messages, and outline.go lays out the sentences.

// narration describes the steps of a script while they are performed.
type narration struct {
	story   []toldStep // those that have applied
	telling bool       // the last of them is being performed
}

// toldStep is a step of a script, with what has followed from it.
type toldStep struct {
	id      int      // in the run's journal. A heal has the id of the first of the many steps that it brings
	server  string   // empty for a heal
	event   string   // what the server is given, as in "n1 times out"
	got     *message // nil unless the step is a delivery
	cause   int      // the number in the story of the step that has sent that message
	effects []*effect
	sent    []*message
	isFault bool
	isTick  bool
	refuses bool // the server rejects a request, of a client or of another server

	before, after lineCounts
}

// effect is something that a server does in a step. If it does the same for several subjects, one phrase names them all.
type effect struct {
	singular, plural string   // with %s for the subjects; plural is empty if there are none
	numbers          []int    // the subjects, if they are entries or steps
	names            []string // or if they are servers
}

func (e *effect) String() string {
	switch {
	case len(e.names) > 0:
		receivers := slices.Compact(slices.Sorted(slices.Values(e.names)))
		phrase := strings.Replace(e.singular, "%s", prose.List(receivers), 1)
		if len(receivers) < len(e.names) {
			phrase += fmt.Sprintf(", in %d messages", len(e.names))
		}
		return phrase
	case len(e.numbers) == 1:
		return fmt.Sprintf(e.singular, ranges(e.numbers))
	case len(e.numbers) > 1:
		return fmt.Sprintf(e.plural, ranges(e.numbers))
	}
	return e.singular
}

// ranges writes numbers as in "3-7 and 9". It keeps their order, since a wrong order may be the bug.
func ranges(numbers []int) string {
	var parts []string
	for len(numbers) > 0 {
		n := 1
		for n < len(numbers) && numbers[n] == numbers[n-1]+1 {
			n++
		}
		parts, numbers = append(parts, span(numbers[0], numbers[n-1])), numbers[n:]
	}
	return prose.List(parts)
}

func span[N int | uint64](first, last N) string {
	if first == last {
		return fmt.Sprint(first)
	}
	return fmt.Sprintf("%d-%d", first, last)
}

// current returns the step that is being performed. Outside a script, it returns one that nobody reads.
func (n *narration) current() *toldStep {
	if !n.telling {
		return new(toldStep)
	}
	return &n.story[len(n.story)-1]
}

// effect returns the step's effect with some words, which it adds if it is new.
func (s *toldStep) effect(singular, plural string) *effect {
	if i := slices.IndexFunc(s.effects, func(e *effect) bool { return e.singular == singular }); i >= 0 {
		return s.effects[i]
	}
	s.effects = append(s.effects, &effect{singular: singular, plural: plural})
	return s.effects[len(s.effects)-1]
}

// tell adds to the sentence of the current step. The server is its subject.
func (n *narration) tell(format string, args ...any) {
	step := n.current()
	step.effects = append(step.effects, &effect{singular: fmt.Sprintf(format, args...)})
}

// tellFault is tell for the end of a process.
func (n *narration) tellFault(format string, args ...any) {
	n.tell(format, args...)
	n.current().isFault = true
}

func (n *narration) tellApplied(index int64) {
	e := n.current().effect("applies entry %s", "applies entries %s")
	e.numbers = append(e.numbers, int(index))
}

func (n *narration) tellConfirmed(write *call) {
	if write.Times > 1 { // its step does not tell it from the others
		e := n.current().effect("confirms the write of the value %s", "confirms the writes of the values %s")
		e.numbers = append(e.numbers, write.Value)
		return
	}
	e := n.current().effect("confirms the write of step %s", "confirms the writes of steps %s")
	e.numbers = append(e.numbers, n.numberOf(write.ID))
}

func (n *narration) tellSent(m *message) {
	if !n.telling { // a search sends millions of messages, and needs no words for them
		return
	}
	step := n.current()
	e := step.effect("sends %s its "+m.noun()+m.details(), "")
	e.names, step.sent = append(e.names, m.to), append(step.sent, m)
	step.refuses = step.refuses || m.isRejection()
}

// numberOf returns the number in the story of a step in the journal.
func (n *narration) numberOf(id int) int {
	return sort.Search(len(n.story), func(i int) bool { return n.story[i].id > id })
}

// narrate adds a step to the story if it applies.
func (r *run) narrate(step script.Step, m *message, perform func() bool) (applied bool) {
	told := toldStep{id: len(r.steps) + 1, server: step.Server, event: eventOf(step), isTick: step.Do == script.Tick, before: r.record.lineCounts()}
	if m != nil {
		told.got, told.cause = m, r.numberOf(m.name.Cause)
		told.event = fmt.Sprintf("%s gets %s's %s of step %d", m.to, m.from, m.noun(), told.cause)
		if m.name.Nth > 0 { // that step has sent several
			told.event += m.details()
		}
		if m.arrived {
			told.event += " again"
		}
	}
	r.story, r.telling = append(r.story, told), true
	wasOverdue := r.isOverdue(step)
	if applied = perform(); applied {
		r.current().nameTrigger(step, wasOverdue)
	}
	r.current().after, r.telling = r.record.lineCounts(), false
	if !applied {
		r.story = r.story[:len(r.story)-1]
	}
	return applied
}

// isOverdue reports whether a step gives a server something else when it has long wanted a tick.
func (r *run) isOverdue(step script.Step) bool {
	isInput := step.Do == script.Deliver || step.Calls() == 1
	return isInput && r.elapsed-r.servers[step.Server].life.wake > r.timeouts(0.25)
}

// nameTrigger keeps a step that was performed from blaming the wrong cause for its messages. "Times out" suggests an election. And a
// Raft with timers of its own fires the overdue ones before it takes a line, so a step may have their messages beside its own.
func (s *toldStep) nameTrigger(step script.Step, wasOverdue bool) {
	if len(s.sent) == 0 {
		return
	}
	first, last := s.sent[0], s.sent[len(s.sent)-1]
	switch {
	case step.Do == script.TimeOut && !slices.ContainsFunc(s.sent, only(ask, preAsk)):
		s.event = s.server + " wakes at a timer"
	case wasOverdue && first.name.Kind != last.name.Kind:
		s.event = strings.Replace(s.event, s.server, s.server+", whose timers are overdue,", 1)
	}
}

// isIdle reports whether the step is a tick from which nothing has followed.
func (s *toldStep) isIdle() bool { return s.isTick && len(s.effects) == 0 }

// eventOf says what a server is given in any step but a delivery.
func eventOf(step script.Step) string {
	var what string
	switch step.Do {
	case script.Heal:
		return "the network is healed, and clients call all servers"
	case script.Tick:
		what = "gets a tick"
	case script.TimeOut:
		what = "times out"
	case script.Read:
		what = fmt.Sprintf("is asked to read key %d", step.Key)
	case script.Write:
		what = fmt.Sprintf("is asked to write %d to key %d", step.Value, step.Key)
		if step.Times > 1 {
			what = fmt.Sprintf("is asked for a burst of %d writes, of the values %s to key %d and the next keys",
				step.Times, span(step.Value, step.Value+step.Times-1), step.Key)
		}
	case script.CAS:
		what = fmt.Sprintf("is asked to change key %d from %d to %d", step.Key, step.Old, step.Value)
	case script.Transfer, script.SetVoters:
		what = "is asked to " + commandText(step)
	case script.Restart:
		what = "is killed"
	case script.CutPower:
		what = "is about to lose power"
	}
	return step.Server + " " + what
}

func (s *toldStep) sentence() string {
	var effects, shapes []string
	for _, e := range s.effects {
		effects, shapes = append(effects, e.String()), append(shapes, shapeOf(e.String()))
	}
	folded := fold(effects, shapes, func(first, last, period int) string {
		return "does so " + prose.Plural((last-first+1)/period, "more time")
	})
	return strings.Join(append([]string{s.event}, folded...), "; ")
}

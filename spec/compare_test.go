package spec_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tracecheck/tracecheck/adapters/native"
	"github.com/tracecheck/tracecheck/internal/dev/explore"
	"github.com/tracecheck/tracecheck/internal/dev/rafttest"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// comparison compares the steps that the machine allows with those of Raft.tla, one occasion at a time.
//
// Both begin in the same state. If on every occasion they allow the same steps, and these lead to the same values, then
// they have the same set of states.
type comparison struct {
	*rafttest.Cluster
	t        *testing.T
	module   *module
	machines []*spec.Book // one for each reading
	limits   limits

	occasions []rafttest.Occasion
	seen      map[uint64]bool

	allowed, refused int                 // lines, by the machine
	mixed, early     int                 // lines that it allows although it should not; see compare_gaps_test.go
	needed           map[*spec.Rule]bool // without one of these, the machine would allow a line that the module does not
	reported         map[string]bool     // the kinds of differences so far
}

func newComparison(t *testing.T, config string, needed map[*spec.Rule]bool) *comparison {
	c := &comparison{t: t, module: newModule(t, config), seen: map[uint64]bool{}, needed: needed, reported: map[string]bool{}}
	c.Cluster = c.module.Cluster
	c.limits = c.module.limits
	for reading := range spec.MessagesMissing + 1 {
		c.machines = append(c.machines, spec.Open(c.Group, reading))
	}
	return c
}

// add notes an occasion, unless it differs from an earlier one only in values that no step of the comparison reads.
func (c *comparison) add(on rafttest.Occasion) {
	if key := keyOf(on); !c.seen[key] {
		c.seen[key] = true
		c.occasions = append(c.occasions, on)
	}
}

// addAll notes the occasions of a state.
func (c *comparison) addAll(s explore.State) {
	for _, name := range c.Names {
		c.add(rafttest.Occasion{State: s, Server: name})
	}
	for _, m := range rafttest.Items(value.Domain(s.Get("messages"))) {
		c.add(rafttest.Occasion{State: s, Server: rafttest.Field(m, "to"), Message: m})
	}
}

// run compares on so many occasions at most, spread evenly over all.
func (c *comparison) run(most int) {
	every := (len(c.occasions) + most - 1) / most
	for i := every - 1; i < len(c.occasions); i += every {
		on := c.module.isolate(c.occasions[i])
		c.machineAllowsSteps(on)
		c.moduleHasLines(on)
	}
}

// machineAllowsSteps: the machine accepts the lines of each step of the module in every reading, and then holds the
// values that the module has.
func (c *comparison) machineAllowsSteps(on rafttest.Occasion) {
	was := spec.Exact(*c.Read(on.State, on.Server))
	for _, s := range on.Steps(c.module.Model) {
		if _, handles := rafttest.Received(s); handles == on.Message.None() {
			continue
		}
		is := spec.Exact(*c.Read(s.To, on.Server))
		for _, lines := range styles(c.Lines(s)) {
			for reading, m := range c.machines {
				if rule, why := play(m, &was, lines); rule != nil {
					c.report(on, lines, s.Action, "the machine refuses %s in reading %d: %s %s", s, reading, rule.ID, why)
				} else if variable := m.Differs(&is); variable != "" && reading == int(spec.NothingMissing) {
					c.report(on, lines, s.Action, "after %s, the machine has another %s", s, variable)
				}
			}
		}
	}
}

// styles returns the ways to write a step. Some recorders show a message and what comes of it on one line.
func styles(lines []spec.Action) [][]spec.Action {
	if len(lines) != 2 || lines[0].Kind != spec.Receive || lines[1].Kind > spec.BecomeFollower && lines[1].Kind != spec.Send {
		return [][]spec.Action{lines}
	}
	joined := slices.Clone(lines)
	joined[0].After = lines[1].After
	if lines[1].Kind != spec.Send {
		joined = joined[:1]
	}
	return [][]spec.Action{lines, joined}
}

// moduleHasLines: of all lines that a server could write next, the machine accepts only those of the module.
func (c *comparison) moduleHasLines(on rafttest.Occasion) {
	m, server := c.machines[spec.NothingMissing], c.Read(on.State, on.Server)
	was := spec.Exact(*server)
	var before []spec.Action
	var received spec.Message
	if !on.Message.None() {
		before = append(before, c.Arrival(server, on.Message))
		received = before[0].Message
	}
	possible := c.module.lines(on)
	for _, g := range c.limits.grammars(server, &received) {
		g.each(func(a *spec.Action, isWhole bool) bool {
			lines := append(before, *a)
			rule, _ := play(m, &was, lines)
			switch {
			case rule != nil:
				c.refused++
				if !c.needed[rule] {
					other, _ := play(m, &was, lines, rule)
					c.needed[rule] = other == nil
				}
			case !isWhole || restsOnOtherServer(m, a) || comesBackEmpty(m, a, server):
			case possible[c.module.lineOf(a)]:
				c.allowed++
			case mixesSteps(a, server, c.Group, &received, possible):
				c.mixed++
			case changesAlone(a, server, c.Group):
				c.early++
			default:
				c.report(on, lines, a.Name(), "the machine allows a line that the module does not have")
			}
			return rule == nil
		})
	}
}

// restsOnOtherServer reports whether the machine has accepted an acknowledgement only because it does not know the
// leader's log. It was told of one server.
func restsOnOtherServer(m *spec.Book, a *spec.Action) bool {
	tally, _ := m.Decided(spec.AckMatchesLog)
	return a.Message.Type == spec.AppendEntriesResponse && tally.Assumed > 0
}

// comesBackEmpty reports whether the machine has accepted that a removed server was wiped, and has named that assumption. This step
// is in RaftTrace.tla and not in Raft.tla, so TestWholeBehaviours compares it.
func comesBackEmpty(m *spec.Book, a *spec.Action, v *rafttest.Server) bool {
	isRemoved := !m.Group.ConfigOf(v.Config).IsVoter(v.ID)
	return a.StartsEmpty() && isRemoved && slices.Contains(m.Unproved, "wiped-server")
}

// play replays lines of a server that the machine knows exactly. It returns the first rule that they break, or nil.
func play(m *spec.Book, was *spec.Exact, lines []spec.Action, leftOut ...*spec.Rule) (rule *spec.Rule, why string) {
	m.Know(was, leftOut...)
	for i, a := range lines {
		if a.Kind == spec.Receive {
			m.KnowSent(&a)
		}
		a.Ref = spec.Ref(2 + i)
		m.Step(&a)
		if len(m.Breaches) > 0 {
			return m.Breaches[0].Rule, m.Breaches[0].Message
		}
		if b := brokenInvariant(m); b != nil && !slices.Contains(leftOut, b.Rule) {
			return b.Rule, b.Message
		}
	}
	return nil, ""
}

// brokenInvariant shows the facts of one line to the invariants.
func brokenInvariant(m *spec.Book) *spec.Breach {
	var tally spec.Tally
	for i := range m.Facts {
		for _, inv := range invariants.All {
			if !slices.Contains(inv.Facts, m.Facts[i].Kind) {
				continue
			}
			if b := inv.New().Observe(m, &m.Facts[i], &tally); b != nil {
				return b
			}
		}
	}
	return nil
}

// report fails the test. It describes the first difference of each kind.
func (c *comparison) report(on rafttest.Occasion, lines []spec.Action, name, format string, args ...any) {
	server := c.Read(on.State, on.Server)
	kind := fmt.Sprint(format, name, server.Role, lines[0].Message.Type, cmp.Compare(lines[0].Message.Term, server.CurrentTerm))
	if c.reported[kind] {
		return
	}
	c.reported[kind] = true
	var text strings.Builder
	e := native.NewEncoder(&text, c.Groups)
	for _, a := range slices.Concat([]spec.Action{{Server: server.ID, After: server.State}}, lines) {
		_ = e.Encode(&a) // a Builder has no errors
	}
	trace := text.String()
	c.t.Errorf("%s\nlog %s, votes %v, matchIndex %v\n{%s", fmt.Sprintf(format, args...), value.Apply(on.State.Get("log"), on.Server).Whole(),
		server.Granted.Members(), server.Match, trace[strings.Index(trace, `"action"`):])
}

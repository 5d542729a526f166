package kraftcheck

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// A limit returns how many records of a log a server can hold, given what it does later.
type limit func(log []record) int

func unlimited(log []record) int { return len(log) }

// fetch lets server i copy its leader's log up to a limit, if it follows one that still leads.
func (f *Follower) fetch(i int, within limit) {
	l := f.number("leader", i)
	if !f.holds("Fetches", i, l) {
		return
	}
	own, offered := f.logIn(f.state, i), f.logIn(f.state, l)
	offered = offered[:within(offered)]
	gains := cmp.Or(cmp.Compare(lastEpoch(offered), lastEpoch(own)), cmp.Compare(len(offered), len(own))) > 0
	if !gains && within(own) == len(own) {
		return // it may yet win an election with records that this leader would truncate
	}
	for f.try("Truncate", i, l) { // each round drops at least one record
	}
	if len(f.logIn(f.state, i)) < len(offered) {
		f.take("CopyRecords", i, l, len(offered))
	}
	if !f.try("ReportEndOffset", i, l) {
		f.try("ReportAsObserver", i, l)
	}
}

// commitUntil lets leader l commit until a condition on it holds, because the input shows that. If need be, its followers
// exceed their limits. The module then refuses the later vote that contradicts the commit, and not the commit.
func (f *Follower) commitUntil(condition string, l int) {
	f.try("AdvanceHighWatermark", l)
	for _, i := range f.servers {
		if f.number("leader", i) == l && !f.holds(condition, l) {
			f.fetch(i, unlimited)
			f.try("AdvanceHighWatermark", l)
		}
	}
}

// restart starts a server again. It loses the unflushed records that exceed its limit.
func (f *Follower) restart(i, version int, within limit) {
	next := f.successors("Restart", i, version)
	if len(next) == 0 {
		f.take("Restart", i, version) // for the refusal
		return
	}
	length := func(s []value.Value) int { return len(f.logIn(s, i)) }
	slices.SortFunc(next, func(a, b []value.Value) int { return length(a) - length(b) })
	unflushed := within(f.logIn(f.state, i)) - length(next[0])
	f.enter("Restart", next[max(0, unflushed)])
}

// mentions says until which step of the input each epoch is needed.
type mentions struct {
	last map[uint64]int
	open []int // the epochs that have begun, and are still needed
}

// forget drops what no step from now on can depend on, so that an election costs the same however many came before it.
// Call it whenever an epoch may have begun.
func (f *Follower) forget(m *mentions, now int, epoch uint64, server int) {
	if f.Keep || slices.Contains(m.open, int(epoch)) {
		return
	}
	m.open = append(slices.DeleteFunc(m.open, func(e int) bool { return m.last[uint64(e)] < now }), int(epoch))
	f.take("ForgetHistory", m.open)
	for k := len(f.logIn(f.state, server)); k > 0; k-- {
		f.try("ForgetRecord", k, m.open)
	}
}

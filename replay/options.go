package replay

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/clients"
	"github.com/tracecheck/tracecheck/spec/consumers"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/own"
	"github.com/tracecheck/tracecheck/spec/quality"
	"github.com/tracecheck/tracecheck/spec/replicas"
	"github.com/tracecheck/tracecheck/spec/transactions"
)

// This file has the options of a check, and the rules among which they choose.

// Options says what to look for and how much to list.
type Options struct {
	Only []string // ids or names of the rules to report; empty is all
	Skip []string // ids or names of rules not to report

	// MaxFindings limits how many findings are listed; the rest are only counted. Violations, inconclusive findings and
	// flaws of the trace each have their own limit, so damage cannot hide a violation. 0 means no limit. Repeats are
	// always folded.
	MaxFindings int

	// Live also returns repeats and findings beyond the limit. Someone who watches a running system wants to know that
	// it happened again.
	Live bool

	// Once runs only the first reading, to see whether there are any findings. If [Checker.Undecided] is true at the
	// end, read the trace again without Once. This makes clean traces faster and faulty ones slower.
	Once bool

	// MayMix: the name of a group is that of a test, which may run several clusters. So the search for mixed clusters
	// goes on although the trace names its groups.
	MayMix bool

	// Lean halves the memory of a long trace: only the first reading compares entries that are more than 8,192 apart in the
	// log. Unless the lines are numbered, what it finds there is inconclusive.
	Lean bool

	// OwnSituations counts situations only in the traces of a test's recorder. That saves a tenth of the time on all others.
	OwnSituations bool

	// Module also takes each line as a step of Raft.tla, or each state as steps of Core.tla. That is far slower,
	// and a saved state does not continue it.
	Module bool

	// SecondOpinion has Core.tla judge each whole run of states, up to so many states and entries in all. It adds no finding,
	// and a saved state does not continue it.
	SecondOpinion uint64 `state:"-"`

	// ModuleCache saves compiling Core.tla for each trace. It may be nil.
	ModuleCache *ModuleCache `state:"-"`
}

// Rules returns every rule of replay: the guards of the machines and the safety
// invariants, in the order of their ids.
func Rules() []*spec.Rule {
	rules := slices.Concat(spec.Rules, quality.Rules, kraft.WithRecords, replicas.Rules, transactions.Rules,
		consumers.Rules, clients.Rules, own.Rules, msgcheck.Alarms)
	rules = append(rules, msgcheck.StaleRequestRefused, clients.Linearizable)
	for _, inv := range invariants.All {
		rules = append(rules, &inv.Rule)
	}
	slices.SortFunc(rules, func(a, b *spec.Rule) int { return cmp.Compare(a.ID, b.ID) })
	return rules
}

// Hides reports whether the options leave a rule out. It is for rules that are decided without a [Checker].
func Hides(o Options, r *spec.Rule) bool { return o.hides(r) }

// hides reports whether Only or Skip excludes a rule.
func (o *Options) hides(r *spec.Rule) bool {
	return len(o.Only) > 0 && !namesRule(o.Only, r) || namesRule(o.Skip, r)
}

func namesRule(list []string, r *spec.Rule) bool {
	return slices.Contains(list, r.ID) || slices.Contains(list, r.Name)
}

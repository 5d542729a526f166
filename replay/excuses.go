package replay

import (
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// An adapter may read a line as legal because of a habit that a later line disproves; see [conventions.Excuse]. The machine has gone on
// by then, so this file writes the breach of the earlier line.

// breachOfExcused has the rule that each such step breaks, and the words for its line.
var breachOfExcused = [...]struct {
	rule   *spec.Rule
	what   string
	fields []spec.Field
}{
	conventions.UnwrittenEntry: {spec.AckMatchesLog, "acknowledges entries", []spec.Field{spec.FieldLastIndex, spec.FieldMessageIndex, spec.FieldMessageResult}},
	conventions.RivalVote:      {spec.OneVotePerTerm, "grants", []spec.Field{spec.FieldPeer, spec.FieldMessageResult}},
	conventions.KeptRole:       {spec.RoleGraph, "restarts as Leader", []spec.Field{spec.FieldRole}},
	conventions.UnwrittenCopy:  {spec.AppendNeedsRequest, "appends", []spec.Field{spec.FieldLastIndex, spec.FieldEntryIndex}},
	conventions.UnprovenCommit: {spec.CommitQuorum, "commits", []spec.Field{spec.FieldCommit}},
	conventions.KeptLead:       {spec.RoleGraph, "keeps its role", []spec.Field{spec.FieldRole}},
	conventions.StaleVote:      {spec.UpToDate, "grants", []spec.Field{spec.FieldVote, spec.FieldLastIndex}},
	conventions.UnshownVotes:   {spec.ElectionQuorum, "becomes leader", []spec.Field{spec.FieldRole}},
	conventions.UncausedTerm:   {spec.TermHasCause, "enters that term", []spec.Field{spec.FieldTerm}},
	conventions.UnaskedVote:    {spec.GrantAnswersRequest, "votes", []spec.Field{spec.FieldVote, spec.FieldTerm}},
	conventions.NeedlessCut:    {spec.TruncateNeedsConflict, "truncates", []spec.Field{spec.FieldEntryIndex}},
}

// listRefuted lists the lines whose excuse the line of a has refuted.
func (c *Checker) listRefuted(t *trial, a *spec.Action) {
	for _, e := range conventions.TakeRefuted(&t.group.Recording) {
		kind, server, at := breachOfExcused[e.Step], spec.ID(e.Server), spec.Ref(e.Line)
		hadMajority := e.Step == conventions.UnshownVotes && !t.mayLogOnEntry // the machine counts votes that the adapter does not
		if hadMajority || c.countIfHidden(kind.rule) {
			continue
		}
		f := &Finding{Term: e.Term, strength: certain, Breach: spec.Breach{
			Rule: kind.rule, Group: t.index, Server: server, Ref: at, Line: e.Text, Message: e.Why, Fields: kind.fields,
			Why: []spec.Evidence{
				{Ref: a.Ref, Server: t.group.NameOf(a.Server), What: e.Refutation},
				{Ref: at, Server: t.group.NameOf(server), What: kind.what},
			},
		}}
		if c.gaps > 0 || t.lines.hasNumberGap { // a refutation needs every line
			f.Doubt("a line that is missing or could not be read explains it")
			f.strength = inDoubt
		}
		if e.Step == conventions.UnwrittenEntry && server == a.Server {
			t.unwrittenAt = a.Ref
		}
		f.Open = !c.Stands(f)
		t.count(f.Rule, f.strength)
		c.list(f)
		c.noteFaulty(t, f)
	}
}

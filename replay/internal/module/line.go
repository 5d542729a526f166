package module

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/tla/value"
)

// Line takes the steps that explain a line. If there are none it returns a breach without a rule, and follows no further.
// The breach is doubtful if lines are missing before it.
func (f *Follower) Line(a *spec.Action) *spec.Breach {
	if f.ended {
		return nil
	}
	a = f.withBackupTerms(a)
	f.line, f.failed = a, nil
	followsGap := a.Flags&(spec.LinesLost|spec.OwnLinesLost|spec.Unsent|spec.SentElsewhere) != 0 || a.Flags&spec.Restarted != 0 && !a.KeptDisk
	if followsGap || f.group.Split { // another group may have some of its lines
		f.Lose()
	}
	r := &refusal{doubt: f.cannotFollow(a)}
	if r.doubt == "" {
		r = f.explain(&f.servers[a.Server], a)
	}
	switch {
	case r == nil:
		f.Steps++
		return nil
	case r.doubt != "":
		f.ended, f.Doubt = true, spec.Doubt{Ref: a.Ref, Why: r.doubt}
		return nil
	}
	f.ended = true
	if f.lacksLines {
		f.Doubt = spec.Doubt{Ref: a.Ref, Why: "it has no step for that line, but lines may be missing before it"}
	}
	return f.breach(r, a)
}

// LacksLines reports whether lines may be missing, which would excuse a refusal.
func (f *Follower) LacksLines() bool { return f.lacksLines }

// Lose says that lines are missing before the next one.
func (f *Follower) Lose() { f.lacksLines = true }

// cannotFollow says why the module can say nothing about a line, or returns "".
func (f *Follower) cannotFollow(a *spec.Action) string {
	p := &f.group.Profile
	switch {
	case f.group.Protocol != nil || a.Own != nil:
		return "these lines are no steps of Raft"
	case f.group.Plain && !f.shows(spec.ShowsSends|spec.ShowsReceives):
		return Name + " needs a line for each message at both ends, and Core.tla a whole run of states under our header; see tracecheck help recorders"
	case !f.shows(spec.ShowsSends | spec.ShowsReceives):
		return Name + " needs a line for each message at both ends, and the trace does not promise that"
	case p.SignedCommits || p.UncheckedConfigs || p.VoteAnswersUnsent:
		return Name + " does not describe the profile " + p.Name
	case f.group.Servers() > maxServers:
		return "the trace has too many servers for " + Name
	}
	return ""
}

func (f *Follower) explain(s *server, a *spec.Action) *refusal {
	if f.engine == nil {
		f.engine = compile(&f.group.Profile)
		f.state = f.model.Initial()[0]
	}
	if !s.acted {
		s.acted, s.anyConfig = true, true
		if r := f.begins(s, a); r != nil {
			return r
		}
	} else if a.Flags&spec.Restarted != 0 {
		f.restart(s, &a.Before)
	}
	if r := f.reach(s, &a.Before); r != nil {
		return r
	}
	if a.Kind == spec.Send && a.Message.From != s.id || a.Kind == spec.Receive && a.Message.To != s.id {
		f.failed = nil
		return f.refuse("the message is that of another server")
	}
	if a.Message.Type == spec.TimeoutNow && a.Message.Has&spec.MsgTerm == 0 { // it changes nothing
		return f.reach(s, &a.After)
	}
	if a.Kind == spec.Send {
		return f.sends(s, a)
	}
	if r := f.step(s, a); r != nil {
		return r
	}
	after := &a.After
	if f.showsLogBeforeAppend(s, a) {
		after = only(after, ^(spec.HasLastIndex | spec.HasLastTerm))
	}
	if r := f.reach(s, after); r != nil {
		return r
	}
	f.stores(s, a)
	return nil
}

// showsLogBeforeAppend reports whether a leader's line shows its log without the entries that it appends on that line.
func (f *Follower) showsLogBeforeAppend(s *server, a *spec.Action) bool {
	c := &a.After
	appends := (a.Kind == spec.ClientRequest || a.Kind == spec.ChangeConfiguration) && a.Flags&spec.Tentative == 0
	if !appends || c.Has&spec.HasLastIndex == 0 || len(a.Entries) == 0 || a.Entries[0].Index != c.LastIndex+1 {
		return false
	}
	return f.take(s, "ShowLogBeforeAppend", number(c.LastIndex), number(cmp.Or(c.LastTerm, f.termAt(s, c.LastIndex))), number(uint64(len(a.Entries))))
}

// step takes the step that a line names. Those that only show values are left to [Follower.reach].
func (f *Follower) step(s *server, a *spec.Action) *refusal {
	switch a.Kind {
	case spec.Observe:
		if _, again := s.reads[a.ReadID]; a.ReadID != 0 && !again {
			s.reads[a.ReadID] = f.state[f.variables["acknowledged"]]
		}
		return f.writes(s, a)
	case spec.Restart:
		f.restart(s, &a.After)
	case spec.Timeout:
		return f.timeout(s, &a.After)
	case spec.BecomePreCandidate:
		return f.becomePreCandidate(s, &a.After)
	case spec.BecomeLeader:
		return f.becomeLeader(s, &a.After)
	case spec.BecomeFollower:
		if a.After.Has&spec.HasRole == 0 {
			after := a.After
			after.Has, after.Role = after.Has|spec.HasRole, spec.Follower
			return f.reach(s, &after)
		}
	case spec.ClientRequest, spec.ChangeConfiguration:
		return f.propose(s, a)
	case spec.AdvanceCommitIndex:
		if a.Index != 0 && a.After.Has&spec.HasCommit == 0 {
			return first(func() *refusal { return f.reach(s, &a.After) }, func() *refusal { return f.showCommit(s, a.Index) })
		}
	case spec.Receive:
		return f.receives(s, a)
	case spec.InstallSnapshot:
		return f.install(s, a)
	case spec.Apply, spec.Acknowledge, spec.Read, spec.TakeSnapshot, spec.CompactLog:
		return f.usesCommitted(s, a)
	case spec.Stop, spec.ApplyConfiguration, spec.TransferLeadership, spec.DropMessage, spec.DuplicateMessage:
		// These change no variable, or only one that the next line shows.
	default:
		return &refusal{doubt: Name + " has no step for " + a.Name()}
	}
	return nil
}

// first returns the first refusal of some steps, and takes none after it.
func first(steps ...func() *refusal) *refusal {
	for _, step := range steps {
		if r := step(); r != nil {
			return r
		}
	}
	return nil
}

func (f *Follower) timeout(s *server, after *spec.State) *refusal {
	term := f.term(s) + 1
	if after.Has&spec.HasTerm != 0 {
		term = after.CurrentTerm
	}
	if revealed := s.revealed; revealed != 0 && revealed == f.term(s) && (term == revealed || after.Has&spec.HasTerm == 0) {
		s.revealed = 0
		return nil
	}
	f.reachLog(s, after, term-1)
	if s.restoring&spec.HasTerm != 0 && term <= f.term(s) {
		f.forget(s, &spec.State{Has: spec.HasTerm, CurrentTerm: term - 1})
	}
	s.restoring &^= spec.HasTerm | spec.HasVote
	if !f.campaign(s, term, after.Has&spec.HasVote == 0 || after.VotedFor != spec.Nil) {
		return f.refuse("it cannot begin an election in term %d", term)
	}
	return nil
}

func (f *Follower) becomePreCandidate(s *server, after *spec.State) *refusal {
	if r := f.reach(s, only(after, spec.HasTerm|spec.HasLastIndex|spec.HasLastTerm)); r != nil {
		return r
	}
	f.leaves(s)
	if !f.group.Profile.RolesAnnounced {
		f.stepDown(s)
	}
	if !f.take(s, "BecomePreCandidate") {
		return f.refuse("it cannot begin a pre-vote")
	}
	return nil
}

func (f *Follower) becomeLeader(s *server, after *spec.State) *refusal {
	if after.Has&spec.HasTerm != 0 {
		f.revealsCampaign(s, after.CurrentTerm)
	}
	if after.Has&spec.HasConfig != 0 {
		f.reachConfig(s, after)
	}
	return f.lead(s)
}

// only returns a part of a claim.
func only(c *spec.State, fields spec.StateFields) *spec.State {
	part := *c
	part.Has &= fields
	return &part
}

// propose lets a leader append the entries of a line.
func (f *Follower) propose(s *server, a *spec.Action) *refusal {
	if r := first(func() *refusal { return f.reach(s, only(&a.After, spec.HasTerm|spec.HasRole)) }, func() *refusal { return f.lead(s) }); r != nil {
		return r
	}
	if a.Flags&spec.Tentative != 0 { // later lines show whether the log has grown
		return nil
	}
	entries := slices.Clone(a.Entries)
	if len(entries) == 0 {
		entries = []spec.Entry{{}}
		if a.After.Has&spec.HasLastIndex != 0 {
			entries[0].Index = a.After.LastIndex
		}
	}
	for i := range entries {
		e := &entries[i]
		e.Index = cmp.Or(e.Index, f.last(s)+1)
		if a.Kind == spec.ChangeConfiguration && e.Kind == spec.UnknownEntry {
			e.Kind = spec.Configuration
		}
		if e.Kind == spec.Configuration && e.Config == 0 && !f.group.Profile.ConfigOnApply {
			if e.Config = a.After.Config; e.Config != 0 && f.take(s, "ShowConfig", f.config(e.Config)) {
				f.untold[position{e.Index, f.term(s)}] = e.Config
			}
		}
		if r := first(func() *refusal { return f.appends(s, e) }, func() *refusal { return f.holds(s, e) }); r != nil {
			return r
		}
	}
	return nil
}

// appends lets the log of a leader grow up to an entry, unless it is that long.
func (f *Follower) appends(s *server, e *spec.Entry) *refusal {
	switch {
	case e.Index <= f.last(s):
		return nil
	case !f.grow(s, e.Index-1):
	case e.Kind != spec.Configuration || e.Config == 0 && f.group.Profile.ConfigOnApply:
		if f.grow(s, e.Index) {
			return nil
		}
	case e.Config == 0:
		return &refusal{doubt: "the line does not show the voters of its configuration"}
	case f.change(s, f.config(e.Config)):
		return nil
	}
	return f.refuse("it cannot append entry %d", e.Index)
}

// mostUnseen is how many entries a leader may append without a line. It bounds the work for a damaged number.
const mostUnseen = 1 << 14

// grow lets a leader append commands until its log ends at an index.
func (f *Follower) grow(s *server, index uint64) bool {
	for index <= f.last(s)+mostUnseen && f.last(s) < index && f.take(s, "ClientRequest", value.String("command")) {
	}
	return f.last(s) >= index
}

// change lets a leader append a configuration. The order of the sets in a line may say nothing.
func (f *Follower) change(s *server, c value.Value) bool {
	if f.group.Profile.ConfigOnApply {
		return f.take(s, "ProposeConfiguration", c)
	}
	f.commitAll(s)
	sets, _ := value.Contents(c)
	sets = slices.Clone(sets)
	slices.Reverse(sets)
	turned := value.Tuple(sets...)
	return f.take(s, "ProposeConfiguration", c) || f.take(s, "ProposeConfiguration", turned)
}

// writes explains a line that shows entries in the log of s.
func (f *Follower) writes(s *server, a *spec.Action) *refusal {
	if len(a.Entries) == 0 || a.Flags&spec.Tentative != 0 {
		return nil
	}
	last := &a.Entries[len(a.Entries)-1]
	has := func() bool {
		return f.last(s) >= last.Index && (last.Term == 0 || f.termAt(s, last.Index) == last.Term)
	}
	mayBeOwn := f.is(s, spec.Leader) && last.Term <= f.term(s)
	if !has() && !mayBeOwn && !f.bootstrap(s, last.Index, last.Term, a.Entries) && !f.handleRequests(s, f.latestTerm(), has) {
		f.failed = nil
		return f.refuse("no request that it has received brings entry %d@%d", last.Index, last.Term)
	}
	for i := range a.Entries {
		if e := &a.Entries[i]; e.Index != 0 {
			if r := first(func() *refusal { return f.appends(s, e) }, func() *refusal { return f.holds(s, e) }); r != nil {
				return r
			}
		}
	}
	return nil
}

// latestTerm returns the highest term that the server of this line may have entered by its end.
func (f *Follower) latestTerm() uint64 {
	if f.line.After.Has&spec.HasTerm != 0 {
		return f.line.After.CurrentTerm
	}
	return spec.Any
}

// holds checks that the log of s has an entry as a line shows it.
func (f *Follower) holds(s *server, e *spec.Entry) *refusal {
	term := cmp.Or(e.Term, f.termAt(s, e.Index))
	if !f.take(s, "ShowEntry", number(e.Index), number(term)) {
		return f.refuse("its log does not have entry %d@%d", e.Index, term)
	}
	return f.sameContents(e, f.entry(s, e.Index))
}

// sameContents compares an entry of a line with that of the module.
func (f *Follower) sameContents(e *spec.Entry, entry value.Value) *refusal {
	at, config := position{e.Index, numberOf(field(entry, "term"))}, field(entry, "config")
	if _, known := f.hashes[at]; e.HasHash && !known {
		f.hashes[at] = e.Hash
	}
	if e.Kind == spec.Command && !(f.line.Kind == spec.Apply && f.group.Profile.ConfigOnApply) { // a state machine may turn a change down
		f.commands[at] = true
	}
	differs := e.HasHash && f.hashes[at] != e.Hash || e.Term != 0 && e.Term != at.term
	switch {
	case at.term <= f.group.Profile.BootstrapTerm && length(config) == 0: // no line may have shown what it holds
	case f.untold[at] != 0: // a command and a change of learners are the same to the module
		differs = differs || e.Config != 0 && !value.Identical(value.Range(f.config(f.untold[at])), value.Range(f.config(e.Config)))
	case e.Config != 0 && length(config) == 0 && !f.commands[at] && f.group.Profile.ConfigOnApply:
		return &refusal{doubt: "no line has shown the leader append this configuration"}
	case e.Config != 0:
		differs = differs || e.Kind != spec.Configuration || !value.Identical(value.Range(config), value.Range(f.config(e.Config)))
	case e.Kind != spec.UnknownEntry && !f.group.Profile.ConfigOnApply:
		differs = differs || (e.Kind == spec.Configuration) != (length(config) > 0)
	case e.Kind == spec.Configuration:
		differs = differs || f.commands[at]
	}
	if differs {
		f.failed = nil
		return f.refuse("entry %d@%d holds something else", at.index, at.term)
	}
	return nil
}

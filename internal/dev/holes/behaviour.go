package holes

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/dev/core"
	"github.com/tracecheck/tracecheck/spec"
)

// This file is a differential test of two judges of Raft steps: the reference machine of package spec ("the machine"), which checks users'
// traces, and the proved specification Core.tla ("the core"). Both judge each step of a random [Walk], and must agree. isStricter and
// isLiberty list the cases in which they differ on purpose.

// Behaviour is a walk in which Core.tla has decided which steps stay. The machine must accept those. Each other step is one that
// the core would take if some guards were out, and the machine must reject it.
type Behaviour struct {
	*Walk

	// Difference is the first step about which the two disagree for no known reason; "" if there is none.
	Difference string

	// Outcomes counts the steps that both have accepted, those that are not compared, and those that both have rejected, by rule.
	Outcomes map[string]int

	core core.Refinement
}

// SettingOfCore returns the setting in which behaviours of the core are drawn under a profile.
func SettingOfCore(profile string) Setting { return Parse(profile + " abc starts-empty").Setting }

// DrawForCore returns a random script that has only steps which the core can judge.
func DrawForCore(profile string, seed uint64) Script {
	r := rand.New(rand.NewPCG(seed, 3))
	s := Script{SettingOfCore(profile), drawMoves(r)}
	s.ShowsWrites = r.IntN(5) == 0
	s.Moves = slices.DeleteFunc(s.Moves, func(m Move) bool { // the core has no empty disks, and no state machine
		return m.Kind == Wipe || m.Kind == Slip && strings.HasPrefix(slips[m.N].name, "applies-")
	})
	for i := range s.Moves {
		// In the core, an answer or a request for a vote binds its sender at once. The machine waits until it arrives, since
		// nobody can rely on it before. So only the requests of leaders stay in the network, although any message may come again.
		m := &s.Moves[i]
		m.Options = m.Options&^SlowAnswers | FastVoteRequests
	}
	return s
}

// Behave takes the moves of a script, from an initial state of the core.
func Behave(s Script, initial core.Refinement) *Behaviour {
	b := &Behaviour{Walk: newWalk(s.Setting), Outcomes: make(map[string]int), core: initial}
	b.referee = b.decide
	b.run(s.Moves)
	return b
}

func (b *Behaviour) decide(from int, breach *spec.Breach) bool {
	next := b.core
	refusedAt, refusal := b.followFrom(&next, from)
	machineIsFirst := breach != nil && (refusal == nil || breach.Ref < refusedAt)
	switch {
	case refusal == nil && breach == nil:
		b.core = next
		b.Outcomes["accepted"]++
		return true
	case breach != nil && breach.Ref == refusedAt && isGuard(breach):
		b.Outcomes[breach.Rule.ID]++
	case machineIsFirst && b.isStricter(breach), !machineIsFirst && b.isLiberty(int(refusedAt)-1):
		b.Outcomes["not compared"]++
	case machineIsFirst:
		b.Difference = fmt.Sprintf("line %d: the core allows what breaks %s: %s", breach.Ref, breach.Rule.ID, breach.Message)
	default:
		b.Difference = fmt.Sprintf("line %d: %v, and the machine accepts it", refusedAt, refusal)
	}
	b.hasEnded = b.Difference != ""
	return false
}

// before returns the state of the server of a line before it.
func (b *Behaviour) before(line int) server {
	for _, s := range slices.Backward(b.truths[:line]) {
		if s.id == b.lines[line].Server {
			return s.server
		}
	}
	return server{}
}

// isStricter reports whether a breach is about something that Raft demands and the proof does not need.
func (b *Behaviour) isStricter(breach *spec.Breach) bool {
	line := int(breach.Ref) - 1
	was, is := b.before(line), b.truths[line]
	if is.slipping { // the core has no network, so it asks for no message that explains a step
		return true
	}
	switch breach.Rule {
	case spec.OneVotePerTerm, spec.VoteKept: // the core has a candidate's own vote only once it is stored
		return was.vote == was.id
	case spec.RestartKeepsLog: // the core counts only the copies of a leader's own entries, as long as no later leader lacks them
		return len(was.log) > len(is.log) && was.log[len(is.log)].Term < is.term
	case spec.ElectionQuorum: // in the core, the votes for a candidate outlive its crash
		return b.hasStoodBefore(line)
	}
	return false
}

// hasStoodBefore reports whether the server of a line has begun the election of its term twice.
func (b *Behaviour) hasStoodBefore(line int) bool {
	is, count := b.truths[line], 0
	for _, a := range b.lines[:line] {
		if a.Kind == spec.Timeout && a.Server == is.id && a.After.CurrentTerm == is.term {
			count++
		}
	}
	return count > 1
}

// isLiberty reports whether the machine allows the step on a line on purpose, although the core lacks it.
func (b *Behaviour) isLiberty(line int) bool {
	a, was := &b.lines[line], b.before(line)
	config := b.group.ConfigOf(was.configOf(b.inForce(&was)))
	counts := a.Kind == spec.BecomeLeader || a.Kind == spec.AdvanceCommitIndex
	if counts && b.mayKeepVoters(&was, config) || b.remembersCommit(line) {
		return true
	}
	switch a.Kind {
	case spec.Send: // it may repeat its own vote when its log has outgrown the request
		return a.Message.Type == spec.RequestVoteResponse && a.Message.To == was.id && was.vote == was.id
	case spec.Restart:
		// Nobody has seen the win of an only voter, a server that is no voter may be wiped, and a leader may crash between
		// writing an entry and the line for it.
		hasAppended := was.role == spec.Leader && int(a.After.LastIndex) > len(was.log)
		isWiped := a.After.LastIndex == 0 && slices.Contains(b.book.Unproved, "wiped-server")
		return config.Quorum(spec.SetOf(was.id)) || isWiped || hasAppended
	case spec.ChangeConfiguration:
		// The state machine may turn a change down. And a leader may know from its disk that an earlier change is committed.
		last := was.configOf(was.log)
		isCommitted := was.configOf(prefix(was.log, int(b.book.MaxCommit))) == last
		return b.profile.ConfigOnApply || isCommitted && was.configOf(was.committed) != last
	}
	return false
}

// mayKeepVoters reports whether the voters in force may still be the latest, although the log has changes that are not applied.
func (b *Behaviour) mayKeepVoters(was *server, inForce *spec.Config) bool {
	// A change back to the voters in force makes them the last ones in the log, so the machine does not take them for outdated.
	changesBack := func(e spec.Entry) bool { return e.Config != 0 && haveSameSets(b.group.ConfigOf(e.Config), inForce) }
	// The state machine may have turned down a committed change that nobody has used.
	mayBeVoid := func(e spec.Entry) bool {
		uses := func(a spec.Action) bool { return a.After.Config == e.Config }
		return e.Config != 0 && e.Index <= b.book.MaxCommit && !slices.ContainsFunc(b.lines, uses)
	}
	unapplied := was.log[len(b.inForce(was)):]
	return slices.ContainsFunc(unapplied, changesBack) || slices.ContainsFunc(unapplied, mayBeVoid)
}

// remembersCommit reports whether a line shows what its server had committed before a restart, or before its commit index fell.
func (b *Behaviour) remembersCommit(line int) bool {
	a := &b.lines[line]
	commit := int(max(a.After.CommitIndex, a.Message.Commit))
	hadCommitted := func(s truth) bool { return s.id == a.Server && len(s.committed) >= commit }
	return commit > len(b.before(line).committed) && slices.ContainsFunc(b.truths[:line], hadCommitted)
}

func haveSameSets(a, b *spec.Config) bool {
	lacks := func(voters spec.Set) bool { return !slices.Contains(b.Quorums, voters) }
	return len(a.Quorums) == len(b.Quorums) && !slices.ContainsFunc(a.Quorums, lacks)
}

package replay

import (
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/spec"
)

// A trace that shows almost nothing breaks no rule, but it must not pass for that. It passes only if it answers at least one of four
// questions: were the elections, the replication, the servers' data, or the replies to clients correct? This file decides that from
// the topics of the rules that the trace had enough values to check.

// decisions are the rules that had all their values in the input at least once.
type decisions []*spec.Rule

func decidedIn(coverage []Coverage) (d decisions) {
	for _, c := range coverage {
		if c.Verified+c.Broken > 0 {
			d = append(d, c.Rule)
		}
	}
	return d
}

// about reports whether a rule about any of the topics was decided.
func (d decisions) about(topics ruletopic.Set) bool {
	return slices.ContainsFunc(d, func(r *spec.Rule) bool { return r.Topics.HasAny(topics) })
}

// aboutEach reports whether each of the topics has a rule that was decided.
func (d decisions) aboutEach(topics ...ruletopic.Set) bool {
	return !slices.ContainsFunc(topics, func(topic ruletopic.Set) bool { return !d.about(topic) })
}

// answersQuestion reports whether the trace was enough for one of the four. Rules that the options leave out count too.
func (s *Summary) answersQuestion(groups []*trial) bool {
	d := decidedIn(s.allCoverage)
	ofProtocol := d.showElection(groups) || d.showPartInElection(groups) || d.showReplication()
	beyondLog := d.about(ruletopic.Data|ruletopic.Acknowledgements|ruletopic.Reads) || s.Records()
	ofOwnSpecification := slices.ContainsFunc(groups, (*trial).hasUserSpec) // it asks questions of its own
	return ofProtocol || beyondLog || ofOwnSpecification
}

// showElection reports whether an election was checked: by its votes, or by how most servers went through it.
// A mere list of the leaders shows neither.
func (d decisions) showElection(groups []*trial) bool {
	byVotes := d.aboutEach(ruletopic.Leaders, ruletopic.Votes)
	byTransitions := d.about(ruletopic.Transitions) && slices.ContainsFunc(groups, func(t *trial) bool {
		return majoritySawElection(t.first.Elections, t.lines.serversWithLines, t.group.Servers())
	})
	return byVotes || byTransitions
}

// showsElectionInLogs reports whether an election was checked with the logs of most servers. These may be more than the servers
// that take steps, because a follower may log nothing about an election.
func (s *Summary) showsElectionInLogs(logs int) bool {
	isChecked := func(a Aspect) bool { return a.Topic == TopicElections && a.Checked }
	return slices.ContainsFunc(s.Aspects, isChecked) && majoritySawElection(s.Elections, logs, s.Servers)
}

// majoritySawElection reports whether a server has won an election, and the input shows most of the servers.
func majoritySawElection(elections uint64, shown, servers int) bool {
	return elections > 0 && shown > 1 && 2*shown > servers
}

// showPartInElection reports whether a server is shown to have done its part. The log of one server shows no whole
// election, so no single topic is enough here. Each part needs several together.
func (d decisions) showPartInElection(groups []*trial) bool {
	voted := d.aboutEach(ruletopic.Terms, ruletopic.Grants)
	showsVotes := d.about(ruletopic.SingleVote|ruletopic.KeptVotes) || slices.ContainsFunc(groups, (*trial).hasMessagesWithoutOwnVotes)
	campaigned := showsVotes && d.aboutEach(ruletopic.Terms, ruletopic.Campaigns, ruletopic.Roles)
	followed := d.aboutEach(ruletopic.Terms, ruletopic.Leaders, ruletopic.Following)

	// A list of leaders and starts shows too little, so a restart counts only if the log, the vote or the role was checked too.
	const ownState = ruletopic.Contents | ruletopic.KeptVotes | ruletopic.Roles
	restarted := d.aboutEach(ruletopic.Leaders, ruletopic.Restarts, ruletopic.SingleVote, ownState)

	tookPart := voted || campaigned || followed
	return tookPart || restarted
}

// hasMessagesWithoutOwnVotes reports whether messages have arrived while it is open whether a Timeout votes. A split vote then has no vote to check.
func (t *trial) hasMessagesWithoutOwnVotes() bool {
	receipts := t.lines.tallies[sentRule]
	return receipts.Verified+receipts.Assumed > 0 && conventions.IsOpen(t.group.Conventions, conventions.SelfVote)
}

// showReplication does not count the end of a log, which a production log shows at each start.
func (d decisions) showReplication() bool {
	changedUnderLeader := d.aboutEach(ruletopic.Leaders, ruletopic.Overwrites)
	keptCommitted := d.aboutEach(ruletopic.Contents, ruletopic.CommitBounds)
	return d.about(ruletopic.Replication) || changedUnderLeader || keptCommitted
}

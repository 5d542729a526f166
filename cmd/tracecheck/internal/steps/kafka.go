package steps

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tracecheck/tracecheck/internal/hidden"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/kraft"
	"github.com/tracecheck/tracecheck/spec/metadata"
)

// This file gives each of Kafka's actions its name in KRaft.tla, where it has one, and its subject.

type replica = hidden.Replica[kraft.State, spec.Set]

var valuesOfReplica = hidden.ReplicaOf.(func(*kraft.Machine, spec.ID, *kraft.Action) replica)

// replicaOf is [serverOf] for Kafka.
func replicaOf(book *spec.Book, id spec.ID, a *kraft.Action) replica {
	if m, isKafka := cmp.Or(book, &noBook).Protocol.(*kraft.Machine); isKafka {
		return valuesOfReplica(m, id, a)
	}
	return replica{}
}

// kafkaAction is an action with its server's values before and after it.
type kafkaAction struct {
	*kraft.Action
	book      *spec.Book
	was, now  replica
	snapshots map[spec.ID]logPlace
}

// actionsOfKinds has the kinds that are always the same action. Those that only show values are Observe.
var actionsOfKinds = map[kraft.Kind]string{
	kraft.LeadersHigh: "AdvanceHighWatermark", kraft.FollowersHigh: "LearnHighWatermark", kraft.Truncated: "Truncate",
	kraft.FollowerAppended: "CopyRecords", kraft.LeaderChangeHeld: "BecomeLeader", kraft.BatchHeld: "AppendData", kraft.RecordHeld: "AppendData",
	kraft.LogBegins: "Observe", kraft.SnapshotHeld: "Observe", kraft.SnapshotRecordHeld: "Observe", kraft.EpochListed: "Observe",
	kraft.QuorumStateHeld: "Observe", kraft.DirectoryHeld: "Observe",
}

func (a kafkaAction) describe(s *step) {
	g := a.book.Group
	s.Action = actionsOfKinds[a.Kind]
	switch v := &a.Vote; a.Kind {
	case kraft.Transition:
		s.Action, s.Text = a.nameOfTransition(), a.changes()
	case kraft.Attempt: // only the transition after it takes effect
		s.Action, s.Text = "AttemptTransition", "to "+roleOf(&a.To)+when(a.To.HasEpoch, " in epoch ", a.To.Epoch)
	case kraft.VoteDecided, kraft.VoteSent:
		s.Text = fmt.Sprintf("candidate=%s epoch=%d preVote=%t granted=%t", g.NameOf(v.Candidate.ID), v.Epoch, v.Pre, v.Granted)
	case kraft.LeadersHigh, kraft.FollowersHigh:
		s.Text = fmt.Sprint("highWatermark ", a.Offset)
	case kraft.Truncated, kraft.SnapshotLoaded, kraft.LeaderAppended, kraft.FollowerAppended:
		s.Text = fmt.Sprint("endOffset ", a.Offset)
	case kraft.TopicReplayed, kraft.TopicApplied, kraft.StrayFound:
		s.Text = when(a.Record.Type == metadata.RemoveTopic, "delete ") + "topic " + a.topic()
	case kraft.DirectoryHeld:
		s.Text, s.IsWholeFile = "has a directory of topic "+a.topic(), true
	case kraft.QuorumStateHeld:
		s.IsWholeFile = true
		s.Text = "quorum-state has " + a.fields() + when(v.Candidate.ID != spec.Nil, ", votedFor ", g.NameOf(v.Candidate.ID))
	case kraft.EpochListed:
		s.Text, s.Minor = "leader-epoch-checkpoint has "+a.fields(), true
	case kraft.FetchFell:
		s.Text = fmt.Sprintf("%s fetches from offset %d, after %d", g.NameOf(a.Peer), a.Offset, a.Base)
	case kraft.ReplicaDescribed:
		s.Text = fmt.Sprintf("the log of %s ends at %d", g.NameOf(v.Candidate.ID), a.Base)
	default:
		a.describeLog(s)
	}
}

// describeLog describes a part of a metadata log. Any other action gets its fields.
func (a kafkaAction) describeLog(s *step) {
	switch g := a.book.Group; a.Kind {
	case kraft.LogBegins:
		s.Text, s.Minor, s.IsWholeFile = fmt.Sprint("its log begins at offset ", a.Offset), a.Offset == 0, true
	case kraft.SnapshotHeld:
		s.Text, s.Minor = "has a snapshot of all records before this offset", a.Offset == 0
		s.InLog = logPlace{Kind: aside, Epoch: a.Epoch, Offset: a.Offset}
		a.snapshots[s.Server] = s.InLog
	case kraft.SnapshotRecordHeld: // a snapshot repeats the log, so only a topic that was not known is news
		s.Text, s.Minor = "in a snapshot: "+subjectOf(a.Record, a.topic()), a.was.Topic == a.now.Topic
		s.InLog = a.snapshots[s.Server]
	case kraft.LeaderChangeHeld:
		s.Text = fmt.Sprint("epoch ", a.Epoch) + when(a.Change.Known, ", elected by ", setText(g, a.Change.Granting), " of ", setText(g, a.Change.Voters))
		s.InLog = a.at(record, a.Base)
		s.InLog.Leader = cmp.Or(a.Change.Leader, s.InLog.Leader)
	case kraft.VotersHeld:
		a.describeVoters(s, a.Offset)
	case kraft.BatchHeld:
		a.describeBatch(s)
	case kraft.RecordHeld:
		s.Text, s.InLog = subjectOf(a.Record, a.topic()), a.at(record, max(a.Record.Offset, a.now.LastBatch))
	default:
		s.Text = a.fields()
	}
}

func (a kafkaAction) describeBatch(s *step) {
	switch {
	case a.Lists:
		a.describeVoters(s, a.Base)
	case a.Control:
		s.Action, s.Text, s.InLog = "Write", "a control record", a.at(record, a.Base)
	default:
		s.InLog = a.at(batch, a.Base)
		s.InLog.End, s.InLog.Checksum = a.Offset, a.Content
	}
}

func (a kafkaAction) describeVoters(s *step, offset uint64) {
	s.Text, s.InLog = cmp.Or(a.voters(), "a list of voters"), a.at(record, offset)
	switch {
	case a.was.Voters.Len() == 0, !a.Set.Known: // it may be either of the others
		s.Action = "Write"
	case a.was.Voters == a.now.Voters:
		s.Action = "RepeatVoters"
	default:
		s.Action = "ChangeVoters"
	}
}

func (a kafkaAction) at(kind placeKind, offset uint64) logPlace {
	p := logPlace{Kind: kind, Epoch: a.now.LastEpoch, Offset: offset, IsDisputed: a.now.IsDisputed}
	p.Leader = p.leaderBy(a.book)
	return p
}

func (a kafkaAction) topic() string {
	return cmp.Or(a.now.Topic, a.was.Topic, a.Record.Name, a.Record.Topic.String())
}

func (a kafkaAction) voters() string {
	voters := a.Voters.Set
	for _, key := range a.Set.Keys {
		voters.Add(key.ID)
	}
	return when(voters.Len() > 0, "voters ", setText(a.book.Group, voters))
}

func (a kafkaAction) fields() string {
	return join(", ",
		when(a.Peer != spec.Nil, "peer ", a.book.Name(a.Peer)),
		when(a.HasEpoch || a.Epoch > 0, "epoch ", a.Epoch),
		when(a.Leader != spec.Nil, "leader ", a.book.Name(a.Leader)),
		when(a.HasOffset || a.Offset > 0, "offset ", a.Offset),
		a.voters(),
	)
}

var actionsOfRoles = map[kraft.Name]string{
	kraft.Candidate: "BecomeCandidate", kraft.Leader: "BecomeLeader", kraft.Resigned: "Resign", kraft.Follower: "Follow",
	kraft.Prospective: "BecomeProspective", kraft.Voted: "GrantVote",
}

// nameOfTransition returns Transition if no single action fits. So it does after a resignation, which LeaveEpoch and LearnEpoch end alike.
func (a kafkaAction) nameOfTransition() string {
	from, to := &a.From, &a.To
	switch {
	case from.Name == kraft.Null:
		return "Restart"
	case to.Epoch < from.Epoch && to.HasEpoch:
	case from.Name == to.Name && to.Vote.ID != spec.Nil && to.Vote.ID != from.Vote.ID:
		return "GrantVote"
	case to.Name != kraft.Unattached:
		return cmp.Or(actionsOfRoles[to.Name], "Transition")
	case from.Name == kraft.Unknown, from.Name == kraft.Resigned:
	case to.Epoch > from.Epoch:
		return "LearnEpoch"
	case from.Name == kraft.Prospective:
		return "GiveUp"
	}
	return "Transition"
}

// changes lists what a transition has changed.
func (a kafkaAction) changes() (text string) {
	was := &a.was.State
	if was.Name != a.From.Name || was.Epoch != a.From.Epoch { // lines are missing, or the process is new
		was = &a.From
	}
	before, after := a.valuesOf(was), a.valuesOf(&a.now.State)
	for i, name := range [...]string{"role", "epoch", "leader", "votedFor"} {
		text = join(", ", text, difference(name, before[i], before[i], after[i]))
	}
	return text
}

func (a kafkaAction) valuesOf(s *kraft.State) [4]string {
	return [...]string{
		when(s.Name > kraft.Null, roleOf(s)),
		when(s.HasEpoch, s.Epoch),
		when(s.HasLeader, a.book.Name(s.Leader)),
		when(s.HasVote, a.book.Name(s.Vote.ID)),
	}
}

func roleOf(s *kraft.State) string { return strings.ToLower(s.Name.String()) }

package kraft_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	secondWins   = "2: is Leader(localVoterNode=VoterNode(voterKey=ReplicaKey(id=2)), epoch=1, epochStartOffset=0) from CandidateState(localId=2, epoch=1)"
	firstFollows = "1: is FollowerState(epoch=1, leader=2, votedKey=Optional[ReplicaKey(id=1)]) from CandidateState(localId=1, epoch=1)"
	firstStands  = "1: is CandidateState(localId=1, epoch=1) from ProspectiveState(epoch=0)"
	firstAgain   = "1: is CandidateState(localId=1, epoch=1) from null"
	firstWins    = "1: is Leader(localId=1, epoch=1, epochStartOffset=9) from CandidateState(localId=1, epoch=1)"
	firstFounds  = "1: is Leader(localId=1, epoch=1, epochStartOffset=0) from CandidateState(localId=1, epoch=1)"
)

// changeAfterTruncation has 2 remove 3 at offset 18, and 1 truncate its log.
var changeAfterTruncation = []string{
	"2: is Leader(localId=2, epoch=2, epochStartOffset=10) from CandidateState(localId=2, epoch=2, voteStates={1=UNRECORDED, 2=GRANTED, 3=GRANTED})",
	"2: Latest set of voters is [1, 2] at offset 18",
	"1: is FollowerState(epoch=2, leader=2, voters=[1, 2, 3]) from ResignedState(localId=1, epoch=1, voters=[1, 2, 3])",
	"1: Truncated to offset 10 from Fetch response from leader 2",
}

// timesOut returns those lines, some more, and a transition in which 1 shows its high watermark and its voters.
func timesOut(high, voters string, before ...string) []string {
	return slices.Concat(changeAfterTruncation, before, []string{"1: is UnattachedState(epoch=3, voters=[" + voters + "]) from " +
		"FollowerState(epoch=2, leader=2, voters=[1, 2, 3], highWatermark=Optional[LogOffsetMetadata(offset=" + high + ")])"})
}

func commitsWith(voters string) string {
	return "1: High watermark set to LogOffsetMetadata(offset=12, metadata=Optional.empty) for the first time for epoch 1 based on indexOfHw " + voters
}

func endOf(id string) string {
	return "ReplicaState(nodeId=" + id + ", endOffset=Optional[LogOffsetMetadata(offset=12, metadata=Optional.empty)])"
}

func TestHazards(t *testing.T) {
	for name, c := range map[string]struct{ lines, hazards []string }{
		"a loser restarts as a candidate":  {[]string{firstStands, secondWins, firstFollows, firstAgain}, []string{"candidate-again"}},
		"it never heard of the winner":     {[]string{firstStands, secondWins, firstAgain}, nil},
		"it restarts as a follower":        {[]string{firstFollows, "1: is FollowerState(epoch=1, leader=2) from null"}, nil},
		"it restarts in a later epoch":     {[]string{firstFollows, "1: is CandidateState(localId=1, epoch=2) from null"}, nil},
		"a follower misses a change":       {timesOut("19", "1, 2, 3"), []string{"missed-voters"}},
		"it may not have the record":       {timesOut("18", "1, 2, 3"), nil},
		"it uses the new voters":           {timesOut("19", "1, 2"), nil},
		"it has read a later change":       {timesOut("25", "1, 2, 3", "1: Latest set of voters is [1, 2, 3] at offset 20"), nil},
		"the only voter commits":           {[]string{firstWins, commitsWith("0 and voters [" + endOf("1") + "]")}, []string{"commit-before-flush"}},
		"one of two voters commits":        {[]string{firstWins, commitsWith("1 and voters [" + endOf("1") + ", " + endOf("2") + "]")}, nil},
		"a removed leader counts one copy": {[]string{firstWins, commitsWith("0 and voters [" + endOf("2") + "]")}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := play(t, c.lines)
			require.Empty(t, s.Findings)
			var names []string
			for _, h := range s.Hazards {
				names = append(names, h.Name)
			}
			assert.Equal(t, c.hazards, names)
		})
	}
}

func TestCauses(t *testing.T) {
	const (
		proved    = "restarted as a candidate of epoch 1"
		possible  = "It may also be a fault of Kafka 4"
		founded   = "--standalone"
		forgotten = "forgot its vote"
		unflushed = "before it has flushed"
		missed    = "so it has won with the former voters"
		mayMiss   = "can miss a change of voters"
	)
	among := func(id, voters string) string {
		return id + ": is UnattachedState(epoch=0, leaderId=OptionalInt.empty, votedKey=Optional.empty, voters=[" + voters + "]) from null"
	}
	stands := func(id string) string {
		return id + ": is ProspectiveState(epoch=0) from UnattachedState(epoch=0)"
	}
	secondStands := "2: is CandidateState(localId=2, epoch=1) from ProspectiveState(epoch=0)"
	bothWin := []string{stands("1"), stands("2"), firstStands, secondStands, secondWins, firstFounds}
	loses := []string{
		firstWins, commitsWith("0 and voters [" + endOf("1") + "]"), "1: is ResignedState(localId=1, epoch=1, voters=[1]) from null",
		"1: is CandidateState(localId=1, epoch=2) from ResignedState(localId=1, epoch=1, voters=[1])",
		"1: is Leader(localId=1, epoch=2, epochStartOffset=10) from CandidateState(localId=1, epoch=2)",
	}
	winsFourth := func(id, start string) string {
		return id + ": is Leader(localId=" + id + ", epoch=4, epochStartOffset=" + start + ") from CandidateState(localId=" + id + ", epoch=4)"
	}
	withOldVoters := append(timesOut("19", "1, 2, 3"), "1: is CandidateState(localId=1, epoch=4) from UnattachedState(epoch=3)", winsFourth("1", "19"))
	deposed := "1: is FollowerState(epoch=2, leader=2, voters=[1]) from Leader(localId=1, epoch=1, epochStartOffset=0)"
	leadsAlone := []string{"1: Latest set of voters is [1] at offset 5", stands("1"), firstStands, firstFounds, deposed}
	for name, c := range map[string]struct {
		rule          string
		lines, causes []string
	}{
		"the loser wins after its restart": {"I01", []string{secondWins, firstFollows, firstAgain, firstWins}, []string{proved}},
		"it restarts twice":                {"I01", []string{firstFollows, firstAgain, "2: is FollowerState(epoch=2, leader=3) from null", firstAgain, firstWins}, []string{proved}},
		"the winner's line comes last":     {"I01", []string{firstAgain, firstWins, secondWins}, []string{founded, possible}},
		"each is its own quorum":           {"I01", append([]string{among("1", "1"), among("2", "2")}, bothWin...), []string{founded}},
		"both have the same voters":        {"I01", append([]string{among("1", "1, 2, 3"), among("2", "1, 2, 3")}, bothWin...), []string{forgotten}},
		"a leader has missed a change":     {"I01", append(withOldVoters, "3: In the new epoch 4, the leader is 2."), []string{missed}},
		"their voters differ by two":       {"I01", append([]string{among("1", "1, 2, 3, 4, 5"), among("2", "1, 2, 3")}, bothWin...), []string{forgotten, mayMiss}},
		"the only voter is deposed":        {"K31", append([]string{among("1", "1")}, leadsAlone...), []string{founded}},
		"it was one of three before":       {"K31", append([]string{among("1", "1, 2, 3")}, leadsAlone...), []string{mayMiss}},
		"the only voter loses a commit":    {"I04", loses, []string{unflushed}},
	} {
		t.Run(name, func(t *testing.T) {
			findings := play(t, c.lines).Findings
			require.NotEmpty(t, findings)
			require.Equal(t, c.rule, findings[0].Rule.ID, findings[0].Message)
			for _, cause := range []string{proved, possible, founded, forgotten, unflushed, missed, mayMiss} {
				if slices.Contains(c.causes, cause) {
					assert.Contains(t, findings[0].Help, cause)
				} else {
					assert.NotContains(t, findings[0].Help, cause)
				}
			}
		})
	}
}

// TestCausesOnDisks: the help of K23 depends on where and how two logs differ.
func TestCausesOnDisks(t *testing.T) {
	begins := func(node int) string { return fmt.Sprintf("node %d: log begins at offset 0", node) }
	batch := func(node, offset, crc int, control bool) string {
		return fmt.Sprintf("node %d: baseOffset: %d lastOffset: %[2]d count: 1 partitionLeaderEpoch: 1 isControl: %t crc: %d isvalid: true", node, offset, control, crc)
	}
	elects := func(node, offset, leader int, voters string) string {
		list := `[{"voterId":` + strings.ReplaceAll(voters, " ", `},{"voterId":`) + `}]`
		return batch(node, offset, 10+leader, true) + fmt.Sprintf(` LeaderChange: {"leaderId":%d,"voters":%s,"grantingVoters":%[2]s}`, leader, list)
	}
	founds := func(node int, voters string) string { // a dynamic quorum has two more records in its first batch
		return strings.Replace(elects(node, 0, node, voters), "lastOffset: 0 count: 1", "lastOffset: 2 count: 3", 1)
	}
	causes := []string{"--standalone", "forgot its vote", "fault of Kafka 4", "controller.quorum.voters was changed"}
	for name, c := range map[string]struct {
		lines []string
		cause string
	}{
		"one has founded its own quorum":  {[]string{begins(1), founds(1, "1"), begins(2), founds(2, "1 2 3")}, causes[0]},
		"static voters were edited":       {[]string{begins(1), elects(1, 0, 1, "1"), begins(2), elects(2, 0, 2, "1 2 3")}, causes[3]},
		"both began with the same voters": {[]string{begins(1), elects(1, 0, 1, "1 2 3"), begins(2), elects(2, 0, 2, "1 2 3")}, causes[1]},
		"a second leader continues the epoch": {
			[]string{begins(1), elects(1, 0, 2, "1 2"), elects(1, 1, 1, "1"), begins(2), elects(2, 0, 2, "1 2"), batch(2, 1, 99, false)}, causes[2],
		},
		"nothing shows a second leader": {
			[]string{begins(1), elects(1, 0, 2, "1 2"), batch(1, 1, 98, false), begins(2), elects(2, 0, 2, "1 2"), batch(2, 1, 99, false)}, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var rules []string
			for _, f := range play(t, c.lines).Findings {
				if rules = append(rules, f.Rule.ID); f.Rule.ID == "K23" || f.Rule.ID == "I01" {
					for _, cause := range causes {
						assert.Equal(t, cause == c.cause, strings.Contains(f.Help, cause), "%s: %s", f.Rule.ID, f.Help)
					}
				}
			}
			assert.Contains(t, rules, "K23")
		})
	}
}

package holes

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
)

// closed are shrunk walks that the machine once accepted to the end. Each now ends with the move that a rule rejects.
var closed = []struct{ hole, rule, script string }{
	{"a deposed leader commits by a request that it has not handled", "C01",
		"hashicorp abcde; Campaign c ae; Campaign a bd; Write a be; Replicate a c slow=c queued; Write c stops-short; Slip c a commits"},
	{"the same, with an entry of an earlier term", "C04",
		"raft abcde; Campaign a bc; Write a; Campaign a bce; Campaign e cd; Write e cd; Replicate e a slow=a queued; Slip a b commits"},
	{"a second restart brings back a log that the first has ruled out", "P03",
		"hashicorp abc; Campaign a b; Write a; Campaign b c; Write b a slow=a slow-answers; Campaign a; Campaign a c stops-short; Crash a; Deliver b; Crash a 1"},
	{"a log that only a restart has shown excuses any later loss", "P03",
		"hashicorp abcde; Campaign e; Campaign c bd; Slip c b restarts-with-more; Campaign e ad; Write e bc; Crash c 2"},
	{"a candidate restarts, and acts as the former leader of its term", "V11", "raft abc; Campaign c; Crash c; Slip c a tells"},

	{"the voters of a newcomer that has started anew excuse a wiped voter", "P02", "raft abc; Campaign d ab; Wipe e alone; Wipe e; Wipe b"},
	{"an entry without a line hides the voters", "V07", "raft abc hides-voters; Campaign a b; Slip a b restarts-with-more; Campaign a"},
	{"a start with other voters counts as a change without a line", "V07",
		"raft ab hides-voters; Write c d; Wipe d alone; Change a b 1; Slip a b restarts-with-more; Campaign a"},
	{"bootstrapped entries from a leader hide the voters", "V07",
		"hashicorp abc hides-voters; Campaign a ce; Write a c; Wipe e; Write a e by-snapshot; Replicate a b; Campaign e"},

	{"a restart applies a change that nobody has committed", "M04", "etcd-raft abc starts-empty; Campaign a bcde; Change a 4; Slip a b applies-at-restart"},
	{"a restart reveals a commit by voters that were two changes behind", "C03",
		"etcd-raft abc; Campaign a b; Change a 4; Change a b 5 stops-short; Slip a b restarts-committed"},

	{"a vote that was lost before a win stands in for one that is lost after it", "P02",
		"implied abc; Campaign d abc stops-short; Wipe a; Slip d a wins; Wipe b"},
	{"a voter loses its vote, gives it to a winner, and moves on before the first candidate wins too", "P01",
		"implied abcde; Write a; Write b d; Campaign a be slow=e slow-requests; Crash b 4 loses-vote; Campaign d bc; Campaign b; Deliver a"},
	{"a restart reveals a commit whose copy is lost", "C01",
		"implied abcde; Campaign a de; Write a cd stops-short; Wipe c; Slip a b restarts-committed"},
	{"a copy is lost after a restart has revealed its commit", "P03",
		"implied abcde; Campaign b cd; Write b cd stops-short; Slip b e restarts-committed; Crash c 1"},
	{"a follower commits an entry that a later leader has replaced", "C04",
		"implied abc; Campaign c b; Write c; Campaign b a; Write b a; Campaign c; Slip c d commits"},
	{"a follower in an old term commits an entry that only a later leader has committed", "C04",
		"implied abcde; Change e bd 4; Campaign b ac; Change d d 2; Slip c e acknowledges-unstored; Campaign e ac; Change d bc 1; Slip d e commits-by-voters-of-peer"},

	{"a queued request hides the uncommitted change of a deposed leader", "M01",
		"raft cde abc; Change a ce 4; Change b 3; Replicate a c; Change e 2 joint; Campaign c b; Write b a slow=a queued; Change e 2"},
	{"a queued request lets a deposed leader truncate its log", "I02",
		"raft abcde; Campaign d be; Write d ab; Campaign b ce; Write b de slow=d queued; Campaign e b; Write d; Slip d c truncates"},
	{"a restart reveals a commit, and the next one loses the leader's copy", "P03",
		"raft abc; Campaign a c; Write e b stops-short; Slip a c restarts-committed; Crash a 1"},
	{"the same, for the only voter", "P03", "raft ab; Wipe d alone; Campaign d; Write b; Slip d c restarts-committed; Crash d 1"},
	{"a deposed leader reveals a commit, and loses its copy", "P03",
		"paper abc; Campaign a cd; Write c b stops-short; Campaign b; Slip a b tells; Slip a e commits; Crash a 3"},
	{"an entry that only a restart shows hides a second founding", "M07",
		"raft abc; Wipe d alone; Write d; Slip d e restarts-with-more; Replicate d; Write c b; Campaign b c"},
	{"the same, where a leader may leave a joint configuration without a line", "M07",
		"etcd-raft ab; Wipe c alone; Replicate a b; Slip a d restarts-with-more; Campaign a b; Write b c; Campaign c"},
	{"a wiped candidate wins with the votes for its lost log", "V17",
		"raft abc; Campaign c b; Write e be; Campaign e ac slow=ac slow-answers; Wipe e; Heartbeat c e; Slip e b asks-unstored; Deliver d 15; Deliver c 8"},
	{"the only voter forgets its win, and votes for another server", "V01",
		"etcd-raft ab; Campaign a b; Change a b 1; Write e bc; Campaign b ac; Campaign b; Crash b loses-vote; Campaign c b stops-short"},
}

func TestClosedHoles(t *testing.T) {
	for _, row := range closed {
		t.Run(row.hole, func(t *testing.T) {
			s := Parse(row.script)
			w, rule := newWalk(s.Setting), ""
			w.referee = func(_ int, breach *spec.Breach) bool {
				if breach != nil && len(w.Moves) == len(s.Moves) {
					rule = breach.Rule.ID
				}
				return breach == nil
			}
			w.run(s.Moves)
			assert.Equal(t, row.rule, rule)
		})
	}
}

// TestAssumptionsOfWalks has shrunk walks whose reports once lacked the assumption that they need.
func TestAssumptionsOfWalks(t *testing.T) {
	for assumption, script := range map[string]string{
		"bootstrap":    "hashicorp abc; Wipe c alone; Write c stops-short; Slip b a commits; Campaign c",
		"wiped-server": "raft abc; Campaign a d; Crash d; Crash d loses-term",
	} {
		assert.Contains(t, Run(Parse(script)).book.Unproved, assumption, script)
	}
}

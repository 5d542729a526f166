package spec

import (
	"cmp"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestClaims: of all values that a line could show after a step, replay allows only those of
// raft.tla, and those that come of steps without a line. See unseen for these.
func TestClaims(t *testing.T) {
	for _, m := range Models {
		if m.TLC.Distinct > 20000 {
			continue
		}
		x := Explorer{Model: m, Variant: Letter}
		x.Explore()
		occasions := slices.SortedFunc(maps.Keys(x.steps), func(a, b occasion) int {
			return cmp.Or(cmp.Compare(a.member, b.member), cmp.Compare(a.letter, b.letter))
		})
		each := 1 + len(occasions)/100
		if *Large {
			each = 1
		}
		for i := 0; i < len(occasions); i += each {
			if occasions[i].letter != 0 {
				x.tryClaims(t, occasions[i], Observe)
				continue
			}
			for _, k := range []Kind{Timeout, BecomeLeader, ClientRequest, AdvanceCommitIndex} {
				x.tryClaims(t, occasions[i], k)
			}
			if m.Faults {
				x.tryClaims(t, occasions[i], Restart)
			}
		}
	}
}

// tryClaims replays a line of a kind with all values that it could show.
func (x *Explorer) tryClaims(t *testing.T, on occasion, k Kind) {
	n := turn{Explorer: x, from: x.members.at[on.member], msg: x.letters.at[on.letter]}
	u := unseen{Explorer: x, line: k, letter: on.letter, may: map[State]bool{}}
	u.become(n.from)
	x.everyState(func(c State) {
		if k == Restart && n.from.role == Leader && c.LastIndex > n.from.last() {
			return // a known gap: entries that a leader appended unseen before a crash may have any older term
		}
		lines := []Action{stepLine(k, c)}
		if on.letter != 0 {
			if c.Role != n.from.role || c.CurrentTerm != n.from.currentTerm {
				lines[0].Kind = BecomeFollower
			}
			lines = slices.Insert(lines, 0, Action{Kind: Receive, Before: n.from.shown(), Message: n.msg.Message})
		}
		_, ok := n.play(n.from, lines...)
		if ok = ok && !x.m.quiet; ok && !u.may[c] {
			assert.Fail(t, "a wrong line is allowed", "%s: %s %+v\nfrom  %+v\nshows %+v", x.Name, k, n.msg.Message, n.from.shown(), c)
		}
	})
}

// everyState goes through all values that a line can show, and some beyond the model.
func (x *Explorer) everyState(do func(State)) {
	c := State{Has: fullState}
	for c.CurrentTerm = 1; c.CurrentTerm <= x.MaxTerm+1; c.CurrentTerm++ {
		for _, c.Role = range []Role{Follower, Candidate, Leader} {
			for c.VotedFor = 0; int(c.VotedFor) <= x.Servers; c.VotedFor++ {
				for c.LastIndex = 0; c.LastIndex <= x.MaxLog; c.LastIndex++ {
					for c.LastTerm = min(c.LastIndex, 1); c.LastTerm <= x.MaxTerm*min(c.LastIndex, 1); c.LastTerm++ {
						for c.CommitIndex = 0; c.CommitIndex <= x.MaxLog+1; c.CommitIndex++ {
							do(c)
						}
					}
				}
			}
		}
	}
}

// unseen finds what a server may show on a line: raft.tla's steps, and others that replay lets
// it take without a line of their own.
type unseen struct {
	*Explorer
	line   Kind   // of the line that shows it
	letter uint32 // the message that has arrived; 0 is none
	may    map[State]bool
	met    []member
}

// become adds what v shows, and whatever it may become unseen.
func (u *unseen) become(v member) {
	if slices.Contains(u.met, v) {
		return
	}
	u.met = append(u.met, v)
	u.may[v.shown()] = true

	down, votes := v, v
	down.role = Follower
	u.become(down)
	if votes.votedFor = v.id; v.role == Candidate && v.votedFor == Nil {
		u.become(votes) // for itself, without a request
	}
	if v.last() > u.MaxLog || v.currentTerm > u.MaxTerm {
		return
	}
	for _, t := range u.stepsOn(occasion{u.members.add(v), 0}) {
		if slices.Contains([]Kind{BecomeLeader, ClientRequest, AdvanceCommitIndex, u.line}, kinds[t.name]) {
			u.after(&v, &t)
		}
	}
	if u.letter != 0 {
		u.commitsAtOnce(v, &u.letters.at[u.letter].Message)
		for _, t := range u.stepsOn(occasion{u.members.add(v), u.letter}) {
			u.after(&v, &t)
		}
	}
}

// after adds what comes of a step. The server may commit less than it could, and never takes
// a commit back. After a restart it may still know its old commit index.
func (u *unseen) after(was *member, t *step) {
	v := u.members.at[t.after]
	lowest, highest := was.commitIndex, max(was.commitIndex, v.commitIndex)
	if t.name == "Restart" {
		lowest = 0
	}
	for v.commitIndex = lowest; v.commitIndex <= highest; v.commitIndex++ {
		u.become(v)
		if stood := v; t.name == "Restart" { // it may have crashed between a Timeout and the line for it
			stood.currentTerm, stood.votedFor = v.currentTerm+1, v.id
			u.may[stood.shown()] = true
		}
	}
}

// commitsAtOnce adds a follower that commits what a request tells before it stores the entries.
func (u *unseen) commitsAtOnce(v member, msg *Message) {
	if msg.Type == AppendEntriesRequest && msg.Term == v.currentTerm && v.role == Follower {
		v.commitIndex = max(v.commitIndex, min(msg.Commit, msg.LogIndex, v.last()))
		u.become(v)
	}
}

package plain

import (
	"cmp"
	"fmt"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// What a line means depends on the earlier lines of all servers, such as who leads. So if each server has its own file, one decoder reads
// them all, in their merged order. The decoder of a file only keeps what it knows about that file, and hands its lines on.

// Member implements [adapters.Member].
func (d *decoder) Member(server string) {
	d.member, d.writers.file = true, server
	if d.joint, _ = d.groups.Shared.(*decoder); d.joint == nil {
		d.joint = newDecoder(d.groups, d.mapping, d.format)
		d.joint.member = true
	}
	d.groups.Shared = d.joint
	d.joint.heads.signs.add(d.heads.signs)
	if d.firstLines != nil {
		d.joint.heads.Lines, d.firstLines = append(d.joint.heads.Lines, d.firstLines), nil
	}
}

// Scout returns a decoder of the same file that fills other groups. A merge reads ahead with it, to find the order of the lines.
func (d *decoder) Scout(groups *spec.Groups) adapters.Decoder {
	scout := newDecoder(groups, d.mapping, d.format)
	scout.writers = d.writers
	scout.Member(d.writers.file)
	scout.joint.isScout = true
	scout.joint.heads.signs = d.Heads().signs
	return scout
}

// decodeJointly has the decoder of all files read a line of this one.
func (d *decoder) decodeJointly(rec *ingest.Record, a *spec.Action) adapters.Outcome {
	j := d.joint
	d.groups.Shared = j // a saved state lacks it
	j.writers, j.counter, j.tick = d.writers, d.counter, d.tick
	j.headers = d.headers
	out := j.Decode(rec, a)
	d.headers = j.headers
	d.writers, d.counter, d.tick = j.writers, j.counter, j.tick
	return out
}

// beginTermForMerge makes the step of an announcement begin its term, if it is a scout's. The merge would otherwise hold back the voters'
// lines until the candidate's next one.
func (d *decoder) beginTermForMerge() {
	if d.isScout && d.s.timedOut {
		d.head.Kind, d.head.After = spec.BecomePreCandidate, inTerm(d.s.term+1)
	}
}

// showValuesToMerge adds the commit index and the end of a log on the line of a scout, which may have left them out of its steps. Whether
// they are the server's or those of its message, some leader must have had them first.
func (d *decoder) showValuesToMerge() {
	if !d.isScout {
		return
	}
	l, c := d.l, inRole(cmp.Or(d.l.role, d.s.role, spec.Follower))
	setTerm(&c, d.s.term)
	d.showsBareCommit(&c)
	d.showsEnd(&c, l.first(names.OwnLastIndex, names.LastIndex), l.first(names.OwnLastTerm, names.LastTerm))
	d.add(spec.Observe).After = c
}

// leavesElectionToOwnFile reports whether the line of another server must not begin the election of s. During a pre-vote, s may have further
// lines in its old term, which its clock puts later.
func (d *decoder) leavesElectionToOwnFile(s *server) bool {
	return !d.knowsOrder() && (d.c.hasPreVotes || s.timeouts.mayPreVote && d.l.namesAction())
}

// implyVoteRequest adds the request of a candidate whose election is left to its own file, if the current server may vote for it and no line shows the request.
func (d *decoder) implyVoteRequest(s *server) {
	l := d.l
	answersIt := l.event.Step == names.RequestVote && l.event.Response && d.named(names.To) == s
	mayVote := l.grantsVote() || answersIt || d.named(names.Vote) == s
	showsRequest := l.event.Receives && l.hasPeer() && (d.termIsSure() || l.result == spec.Holds)
	d.testHiddenOffer(s)
	if mayVote && !showsRequest && s.askedOthers <= s.term && !d.isScout {
		a := d.add(spec.Receive)
		a.Flags, a.Message = spec.Ahead, spec.Message{Type: spec.RequestVoteRequest, Has: spec.MsgTerm, From: s.id, To: d.s.id, Term: s.term + 1}
	}
}

// endProvenAnnouncement is for a server that gives up an election which another file has shown. With pre-votes, that file may show a later attempt.
func (d *decoder) endProvenAnnouncement() {
	s := d.s
	if !d.c.hasPreVotes || !d.l.hasTerm() {
		d.beginElection(s, true)
		d.addFor(s, spec.Observe, spec.Durable, inTerm(s.term)) // its request has arrived
		return
	}
	s.timedOut = false
	d.raise(d.attempt(s), fmt.Sprintf("%s is still in term %d, although another file shows its request of term %d", d.c.NameOf(s.id), s.term, s.term+1))
}

// attempt names the doubts about the election that s has announced. A further Timeout in the old term settles them.
func (d *decoder) attempt(s *server) string {
	return fmt.Sprint("Timeout of ", d.c.NameOf(s.id), " in term ", s.term)
}

// Heads is what the first lines in the files of all servers have shown. Those of one file may show too little, and all need one reader.
type Heads struct {
	Lines [][][]byte `state:"-"` // of each file that has a whole state among them, until a reader of our own format has looked at them

	StatesAreEvents bool       // in any file
	NeedStates      bool       // one has a value that events would lose
	StatesAreLoose  bool       // the reader of states has had a line that is an event by its keys, as with its state under "after"
	NestedSigns     uint16     // by which package recording decides the next field
	NestedAreEvents spec.Truth // once all files so far have been seen

	signs   signs // of pre-votes without a mark
	areOurs bool  // see [decoder.yield]
}

func (d *decoder) Heads() *Heads { return &cmp.Or(d.joint, d).heads }

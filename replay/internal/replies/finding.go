package replies

import (
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/spec"
)

// finding explains a reply that none of the states of its term agrees with.
func (t *term) finding(r *msgcheck.Agreement, book *spec.Book) msgcheck.Finding {
	from, to := book.Name(r.From), book.Name(r.To)
	f := msgcheck.Finding{Term: r.Term, Breach: &spec.Breach{
		Group: book.Group.Index, Server: r.From, Ref: r.Ref, Line: slices.Clone(r.Line), Fields: []spec.Field{spec.FieldMessageResult},
		Step: fmt.Sprintf("reply(%s → %s, term %d)", from, to, r.Term),
	}}
	state := spec.Evidence{Ref: t.last, Server: from}
	reply := spec.Evidence{Ref: r.Ref, Server: from, Peer: to, Sends: true}
	if r.IsVote {
		t.explainVote(&f, &state, r, book)
		reply.What = fmt.Sprintf("grants its vote of term %d", r.Term)
	} else {
		t.explainAcknowledgement(&f, &state, r, book)
		reply.What = fmt.Sprintf("acknowledges the log up to %d", conventions.Written(book.Group.Conventions, r.Match))
	}
	f.Why = []spec.Evidence{state, reply}
	if t.last == 0 {
		f.Why, f.Unless = f.Why[1:], fmt.Sprintf("a state of %s is missing, since it has none in term %d; write one after every step", from, r.Term)
	}
	if book.Group.Recording.CallsBeside {
		f.Unless = "the states and the calls are of different runs; write both into one file, or else add --separate"
	}
	return f
}

func (t *term) explainVote(f *msgcheck.Finding, state *spec.Evidence, r *msgcheck.Agreement, book *spec.Book) {
	f.Rule = spec.OneVotePerTerm
	f.Message = fmt.Sprintf("server %s granted %s its vote of term %d; ", state.Server, book.Name(r.To), r.Term)
	f.Help = "a server checks votedFor and sets it before it grants a vote; a pre-vote that is not marked as one would also look like this"
	if t.voteAt == 0 {
		f.Message += "none of its states in that term has a vote, so it can grant another"
		f.Allowed = "a state with votedFor " + book.Name(r.To)
		state.What = fmt.Sprintf("has no vote in its last state of term %d", r.Term)
		return
	}
	other := book.Name(t.votes.Members()[0])
	f.Message += "its state has a vote for " + other
	f.Allowed = "a rejection"
	state.Ref, state.What = t.voteAt, fmt.Sprintf("shows votedFor %s in term %d", other, r.Term)
}

func (t *term) explainAcknowledgement(f *msgcheck.Finding, state *spec.Evidence, r *msgcheck.Agreement, book *spec.Book) {
	leaders, _ := book.Lineage.Branch(book.Lineage.Find(r.Term), r.Match)
	f.Rule = spec.AckMatchesLog
	f.Message = fmt.Sprintf("server %s accepted a request of leader %s up to entry %s; none of its states in term %d has that entry",
		state.Server, book.Name(r.To), book.TipText(leaders), r.Term)
	f.Allowed = "a rejection, until its log matches the leader's up to there"
	f.Help = "a follower compares prevLogIndex and prevLogTerm with its log, also for a heartbeat, and appends the entries before it answers"
	state.What = fmt.Sprintf("lacks %s in its last state of term %d", book.TipText(leaders), r.Term)
	if r.IsHeartbeat {
		f.Unless = "neither server relies on a request without entries: the leader does not count its reply, and the follower commits nothing by it"
	}
}

package rpc

import (
	"strings"

	"github.com/tracecheck/tracecheck/spec"
)

// A result may be a code of the implementation's own, such as Err=1. Two replies show which code agrees: that to the first
// entries of an empty log, and those to a candidate that goes on to lead. Any other code stays unknown, for there may be
// more than one way to agree.

// code is what has been learned about the result of one kind of reply.
type code struct {
	agrees string // as it is written; empty until it is known
	varies bool   // a reply has had another one
}

// ballot is what the replies to a candidate have had, until the code of a vote is known.
type ballot struct {
	term        uint64
	code        string // empty if they differ
	within, key string // where it was
}

type candidate struct {
	group uint32
	id    spec.ID
}

// codeKeys are the keys under which a reply may have such a code.
var codeKeys = append(words("info reason"), statusKeys...)

// learn takes a call whose keys have been read, and fills in the result of its reply if its code is known to agree.
func (d *decoder) learn(within string, c *spec.Call) {
	sender := candidate{d.group.Index, c.Request.From}
	if c.Request.Type == spec.AppendEntriesRequest {
		d.learnVote(sender, c.Request.Term)
	}
	f := d.reply.named(codeKeys...)
	unread := c.Reply.Type != spec.NoMessage && c.Reply.Has&spec.MsgSuccess == 0
	if f == nil || !unread || d.reply.hasTruthValue() || !d.has(&d.reply, replyTerm) {
		return
	}
	inTerm := c.Reply.Term <= c.Request.Term
	var known *code
	switch c.Request.Type {
	case spec.RequestVoteRequest:
		known = &d.voteCode
		d.noteBallot(sender, ballot{c.Request.Term, f.value.Raw, within, f.path})
	case spec.AppendEntriesRequest:
		known = &d.appendCode
		if known.agrees == "" && c.Reply.Term == c.Request.Term && beginsLog(&c.Request) && !d.seen(success) {
			known.agrees = strings.Clone(f.value.Raw)
			d.noteCode(success, within, f.path, known.agrees)
		}
	default:
		return
	}
	// A zero that never varies may only say that the call had no error.
	known.varies = known.varies || known.agrees != "" && f.value.Raw != known.agrees
	if f.value.Raw == known.agrees && inTerm && (known.varies || !isZero(f.value)) {
		c.Reply.Success = true
		c.Reply.Has |= spec.MsgSuccess
	}
}

// beginsLog reports whether a request has the first entries of a log, which fit every follower.
func beginsLog(m *spec.Message) bool {
	const position = spec.MsgLogIndex | spec.MsgLogTerm
	return m.Has&position == position && int64(m.LogIndex) <= 0 && m.LogTerm == 0 && m.Entries > 0
}

func (d *decoder) noteBallot(sender candidate, b ballot) {
	if d.voteCode.agrees != "" {
		return
	}
	before := d.ballots[sender]
	if before.term > b.term {
		return
	}
	if before.term == b.term && before.code != b.code {
		b.code = ""
	}
	if d.ballots == nil {
		d.ballots = make(map[candidate]ballot)
	}
	d.ballots[sender] = ballot{b.term, strings.Clone(b.code), strings.Clone(b.within), strings.Clone(b.key)}
}

// learnVote takes the request of a leader. If all replies to its vote requests had one code, that grants a vote.
func (d *decoder) learnVote(leader candidate, term uint64) {
	if b := d.ballots[leader]; b.term == term && b.code != "" && !d.seen(voteGranted) {
		d.voteCode.agrees = b.code
		d.ballots = nil
		d.noteCode(voteGranted, b.within, b.key, b.code)
	}
}

// noteCode tells the report what was learned.
func (d *decoder) noteCode(result *key, within, path, code string) {
	d.readings = append(d.readings, reading{
		key: result.name, field: result.field, within: strings.Clone(within), path: strings.Clone(path), code: strings.Trim(code, `"`),
	})
	d.unreported = true
}

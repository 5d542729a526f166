package plain

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/adapters/internal/jsonline"
	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/spec"
)

// A program may log a pre-vote under the names of an election. Its states then look like those of an election whose lines precede their
// steps, until later lines differ. This file looks for those among the first lines of each file, and then adds the marks.

// signs are the lines that tell the two apart.
type signs struct {
	hasSecondTimeout bool // after one that has left a follower, the election has had a Timeout of its own
	hasMarks         bool // a message has said whether it is of a pre-vote, so the others are not
	hasOpenGrant     bool // a grant has lacked its vote
	hasOwnVote       bool // a Timeout has shown that, so a candidate without it is in a pre-vote

	asked   []attempt // by a Timeout that has left no candidate
	stood   []attempt // as candidate or leader
	granted []attempt // without a vote on that line, or on the next handler of its server
}

// attempt is a server that asks for votes, and the term on the line. A grant may hide the server.
type attempt struct {
	server string
	term   uint64
}

func (s *signs) add(o signs) {
	s.hasSecondTimeout, s.hasOpenGrant = s.hasSecondTimeout || o.hasSecondTimeout, s.hasOpenGrant || o.hasOpenGrant
	s.asked, s.granted = append(s.asked, o.asked...), append(s.granted, o.granted...)
	s.stood, s.hasMarks, s.hasOwnVote = append(s.stood, o.stood...), s.hasMarks || o.hasMarks, s.hasOwnVote || o.hasOwnVote
}

// showPreVotes demands the asker's line too, since a faulty voter may forget a real vote.
func (s *signs) showPreVotes() bool {
	for _, grant := range s.granted {
		isAsker := func(a attempt) bool { // a voter may lag behind
			return a.server == grant.server && a.term >= grant.term || grant.server == "" && a.term == grant.term
		}
		if slices.ContainsFunc(s.asked, isAsker) && !slices.Contains(s.stood, grant) {
			return true
		}
	}
	return s.hasSecondTimeout && s.hasOpenGrant
}

// preVoter is what the last line of a server has left open.
type preVoter struct {
	granted   string // its term and its vote, if it grants a vote to a server that it has not voted for
	asker     string // that server
	announced uint64 // the next term, if a Timeout has left it a follower
	isTimeout bool   // it is that Timeout
	began     uint64 // that term, if it is a second Timeout which shows the candidate
}

// LookAhead looks for the signs among the first lines of a file.
func (d *decoder) LookAhead(head [][]byte) {
	const mostLines = 64
	head = head[:min(len(head), mostLines)]
	isOfElection := func(text []byte) bool {
		return bytes.Contains(text, []byte("Timeout")) || bytes.Contains(text, []byte("RequestVote"))
	}
	if !slices.ContainsFunc(head, isOfElection) { // that saves parsing the lines
		return
	}
	servers := map[string]*preVoter{}
	for _, text := range head {
		o := unmapped().Parse(string(text))
		l, isValid := &o.Fields, o.Syntax == jsonline.Valid
		d.Heads().signs.hasMarks = d.Heads().signs.hasMarks || isValid && l.hasMark()
		if isValid && !l.pre && l.has(names.Vote) && l.hasAny(names.OwnTerm, names.Term) {
			name := cmp.Or(l.text(names.Server), d.writers.file)
			if servers[name] == nil {
				servers[name] = new(preVoter)
			}
			d.Heads().signs.follow(servers[name], name, l)
		}
		o.Release()
	}
}

// follow takes the next line of a server, of which p has the earlier ones.
func (s *signs) follow(p *preVoter, server string, l *line) {
	was, term := *p, l.recordedTerm()
	shown := fmt.Sprint(term, " ", l.text(names.Vote))
	isTimeout, votesForItself := l.event.Step == names.Timeout && l.namesAction(), l.text(names.Vote) == server
	if s.hasOwnVote = s.hasOwnVote || isTimeout && votesForItself; s.hasOwnVote && l.role == spec.Candidate && !votesForItself {
		l.role = spec.Follower
	}
	if *p = (preVoter{}); l.role >= spec.Candidate && !slices.Contains(s.stood, attempt{server, term}) {
		s.stood = append(s.stood, attempt{server, term})
	}
	switch {
	case isTimeout && (l.role == spec.Follower || l.role == spec.PreCandidate):
		s.asked = append(s.asked, attempt{server, term})
		if l.role == spec.Follower { // a program that names the role may still log its real votes on entry
			p.announced, p.isTimeout = term+1, true
		}
	case l.event.Step == names.BecomeLeader && was.isTimeout: // no other line can be its election
		if at := slices.Index(s.asked, attempt{server, was.announced - 1}); at >= 0 {
			s.asked = slices.Delete(s.asked, at, at+1)
		}
	case isTimeout && term == was.announced:
		p.began = term
	case l.namesStepOfSpec() && l.grantsWithoutVote():
		s.hasOpenGrant, p.granted, p.asker = true, shown, l.text(l.first(names.Candidate, names.From))
	}
	if l.role == spec.Follower && was.announced == term+1 { // the pre-vote may still go on
		p.announced = was.announced
	}
	if was.granted == shown && l.namesStepOfSpec() {
		s.granted = append(s.granted, attempt{was.asker, term})
	}
	s.hasSecondTimeout = s.hasSecondTimeout || was.began == term && l.role >= spec.Candidate // on entry, it would have left that term
}

// markPreVote gives the current line the mark that such a program omits.
func (d *decoder) markPreVote() {
	l, s, e := d.l, d.s, &d.l.event
	isOfElection := e.Step == names.Timeout || e.Step == names.RequestVote
	d.heads.signs.hasMarks = d.heads.signs.hasMarks || l.hasMark()
	if e.Step == names.Timeout && l.namesAction() && !l.pre {
		d.followPreCandidate()
	}
	isUnmarked := isOfElection && !d.heads.signs.hasMarks && !l.pre
	showsOnlyState := l.has(names.Vote) && !l.has(names.MessageTerm)
	if !isUnmarked || !showsOnlyState || !d.isAction() {
		return
	}
	defer d.doubtGrant()
	if !d.heads.signs.showPreVotes() { // a handler that shows its votes in time needs no further sign
		asker := d.named(l.first(names.Candidate, names.From))
		cannotAskForVotes := d.knowsOrder() && asker.stood < max(l.recordedTerm(), 1)
		l.pre = (d.c.showsVotesInTime || cannotAskForVotes) && l.grantsWithoutVote() && asker.asksAfter(l.recordedTerm())
		return
	}
	switch term := l.recordedTerm(); {
	case e.Step == names.Timeout:
		if l.pre = l.role == spec.Follower && term <= max(s.term, 1); l.pre || l.role == spec.PreCandidate {
			s.timeouts.askedAbout = term + 1
		}
	case l.grantsVote() && !e.Response && !l.grantsWithoutVote(): // the vote that it shows may be of the election before
		l.pre = term == s.term && d.named(names.Vote).id == s.vote && (term < d.c.serverOf(s.vote).timeouts.askedAbout || !d.knowsOrder())
	case l.grantsWithoutVote():
		l.pre = d.mayGrantPreVote(d.named(l.first(names.Candidate, names.From)), term)
	case e.Receives == e.Response && (e.Response || !l.grantsVote()): // it asks, or gets an answer
		l.pre = (l.role == spec.Follower || l.role == spec.PreCandidate) && s.timeouts.askedAbout == term+1
	}
}

// followPreCandidate takes a Timeout. That of a pre-candidate stands for the election too, until a second one has shown the candidate.
func (d *decoder) followPreCandidate() {
	l, s, term := d.l, d.s, d.l.recordedTerm()
	switch {
	case l.role == spec.PreCandidate && (d.c.hasSecondTimeouts || !s.timedOut): // on entry, an earlier one would have shown a follower
		l.pre, s.timeouts.askedAbout = d.c.hasSecondTimeouts, term+1
	case l.role == spec.Candidate && s.role == spec.PreCandidate && term == s.timeouts.askedAbout && !d.c.hasSecondTimeouts:
		d.c.hasSecondTimeouts, d.c.timeoutPrecedes, d.use.announces = true, false, spec.Unknown
		d.dropAnnouncements()
	}
}

// doubtGrant makes a grant without its vote likely, if it was read as a vote although its asker may be in a pre-vote.
func (d *decoder) doubtGrant() {
	l := d.l
	if l.pre || !l.grantsWithoutVote() {
		return
	}
	key, term := l.first(names.Candidate, names.From), l.recordedTerm()
	mayAsk := func(a attempt) bool { return a.server == l.text(key) && a.term >= term }
	if d.named(key).asksAfter(term) || !d.knowsOrder() && slices.ContainsFunc(d.heads.signs.asked, mayAsk) {
		g := d.eventAsRead()
		g.Text = `a grant without "preVote":true is a vote, even if its state lacks that`
		d.guess(g)
	}
}

// asksAfter reports whether s is in a pre-vote about a term above another.
func (s *server) asksAfter(term uint64) bool {
	return s.role == spec.PreCandidate && term <= s.term || s.timeouts.askedAbout > max(s.term, term)
}

func (l *line) hasMark() bool { return (l.pre || l.has(names.PreVote)) && l.event.IsMessage() }

// mayGrantPreVote reports whether a server in a term may say yes to a pre-vote of another. It must not have voted in the term asked about.
func (d *decoder) mayGrantPreVote(asker *server, term uint64) bool {
	asked := asker.timeouts.askedAbout
	mayComeLater := !d.knowsOrder() && asker.stood != max(term, 1)
	hasFreeVote := term == asked && asked != 0 && isNobody(d.l.text(names.Vote))
	return term < asked || hasFreeVote || asker.id == spec.Nil || mayComeLater
}

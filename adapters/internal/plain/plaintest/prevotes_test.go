package plaintest

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/check"
)

// This file draws elections in which a Timeout begins a pre-vote, and the election itself has no line.

type elector struct {
	name, role, vote string
	term             int
}

type ballot struct {
	from, to                   *elector
	term                       int
	isPre, isAnswer, isGranted bool
}

type poll struct {
	*rand.Rand
	servers  []*elector
	inFlight []ballot
	text     strings.Builder

	showsRole, showsVote, showsSends, showsAnswers, showsUpdates bool

	forgetsOwnVote bool // the fault: a server votes for a rival, although its own request has arrived
	arrived        map[*elector]int
	hasFault       bool
	hasLeader      bool
}

func (p *poll) log(action string, s *elector, keys object) {
	o := object{"action": action, "server": s.name, "currentTerm": s.term}
	if p.showsRole {
		o["role"] = s.role
	}
	if p.showsVote {
		o["votedFor"] = s.vote
	}
	maps.Copy(o, keys)
	o["time"] = time.UnixMilli(18e11 + int64(p.text.Len())).UTC()
	if err := json.NewEncoder(&p.text).Encode(o); err != nil {
		panic(err)
	}
}

func (p *poll) ask(s *elector, term int) {
	for _, to := range p.servers {
		if to == s {
			continue
		}
		p.inFlight = append(p.inFlight, ballot{from: s, to: to, term: term, isPre: term > s.term})
		if p.showsSends {
			p.log("RequestVote", s, object{"to": to.name, "messageTerm": term, "preVote": term > s.term})
		}
	}
}

func (p *poll) handleRequest(b ballot) {
	s := b.to
	answer := ballot{from: s, to: b.from, term: b.term, isPre: b.isPre, isAnswer: true, isGranted: b.term > s.term}
	if !b.isPre {
		p.arrived[b.from] = b.term
		if b.term > s.term {
			s.term, s.role, s.vote = b.term, "Follower", ""
			if p.showsUpdates {
				p.log("UpdateTerm", s, object{"from": b.from.name, "messageTerm": b.term})
			}
		}
		forgets := p.forgetsOwnVote && b.term == s.term && p.arrived[s] == s.term
		p.hasFault = p.hasFault || forgets
		if answer.isGranted = b.term == s.term && s.vote == "" || forgets; answer.isGranted {
			s.vote = b.from.name
		}
	}
	p.log("HandleRequestVoteRequest", s, object{"from": b.from.name, "messageTerm": b.term, "preVote": b.isPre, "voteGranted": answer.isGranted})
	if answer.isGranted { // refusals are lost
		p.inFlight = append(p.inFlight, answer)
	}
}

// handleGrant takes a vote or a pre-vote. Of three servers, one is enough.
func (p *poll) handleGrant(b ballot) {
	s := b.to
	if p.showsAnswers {
		p.log("HandleRequestVoteResponse", s, object{"from": b.from.name, "messageTerm": b.term, "preVote": b.isPre, "voteGranted": true})
	}
	switch {
	case s.role == "PreCandidate" && b.term == s.term+1:
		s.term, s.role, s.vote = b.term, "Candidate", s.name
		p.ask(s, s.term)
	case s.role == "Candidate" && b.term == s.term && !b.isPre:
		s.role, p.hasLeader = "Leader", true
		p.log("BecomeLeader", s, nil)
	}
}

// drawPoll takes the habits of the log and its first term from the bits of the seed.
func drawPoll(seed uint64, forgetsOwnVote bool) *poll {
	p := &poll{
		Rand: rand.New(rand.NewPCG(seed, 0)), forgetsOwnVote: forgetsOwnVote, arrived: map[*elector]int{},
		showsRole: seed&2 != 0, showsVote: seed&4 != 0, showsSends: seed&8 != 0, showsAnswers: seed&16 != 0, showsUpdates: seed&32 != 0,
	}
	for _, name := range voters {
		p.servers = append(p.servers, &elector{name: name, role: "Follower", term: int(seed & 1)})
	}
	for n := 0; !p.hasFault && (n < 80 || !p.hasLeader || forgetsOwnVote); n++ {
		if len(p.inFlight) == 0 || p.IntN(6) == 0 {
			if s := p.servers[p.IntN(len(p.servers))]; s.role != "Leader" {
				s.role = "PreCandidate"
				p.log("Timeout", s, nil)
				p.ask(s, s.term+1)
			}
			continue
		}
		i := p.IntN(len(p.inFlight))
		b := p.inFlight[i]
		if p.inFlight = slices.Delete(p.inFlight, i, i+1); b.isAnswer {
			p.handleGrant(b)
		} else {
			p.handleRequest(b)
		}
	}
	return p
}

func TestElectionsWithPreVotes(t *testing.T) {
	for seed := range uint64(64) {
		for _, isFaulty := range []bool{false, true} {
			text := drawPoll(seed, isFaulty).text.String()
			for _, o := range []check.Options{{}, wholeRun} {
				got, detail := outcome(judge(t, text, o))
				require.Equal(t, !isFaulty, got == "conforms", "seed %d, whole run %t: %s %s\n%s", seed, o.WholeRun, got, detail, text)
			}
		}
	}
}

// TestPreVotesInSeveralFiles: the merge must not hold back a vote until the next line of its candidate.
func TestPreVotesInSeveralFiles(t *testing.T) {
	for seed := range uint64(32) {
		for _, isFaulty := range []bool{false, true} {
			files := map[string]string{}
			for line := range strings.Lines(drawPoll(2*seed, isFaulty).text.String()) {
				files[gjson.Get(line, "server").Str] += line
			}
			got, detail := outcome(checkRun(t, writeLogs(t, files), wholeRun))
			require.Equal(t, !isFaulty, got == "conforms", "seed %d: %s %s", seed, got, detail)
		}
	}
}

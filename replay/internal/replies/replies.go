// Package replies compares what a server has answered with its states. In a whole run, each granted vote and each accepted
// request must agree with some state of that server in that term.
//
// That needs no order of lines, since a state may be written before or after its reply. But the state may also be missing for a
// good reason: the test has killed its server, or the file ends. So a reply is judged late, and only if neither can explain it.
package replies

import (
	"cmp"
	"slices"

	"github.com/tracecheck/tracecheck/replay/internal/msgcheck"
	"github.com/tracecheck/tracecheck/spec"
)

// Comparison has the states and the open replies of one Raft group.
type Comparison struct {
	servers []*server // by id
	highest uint64    // the highest term of any state
	found   []msgcheck.Finding

	Acknowledgements spec.Tally

	// HasPreVotes: a grant seems to be a pre-vote that is not marked as one, so any other may be one too.
	HasPreVotes bool
}

// server has the states of one.
type server struct {
	terms   []*term // ascending; at most maxTerms
	current uint64  // the term of its last state
	last    spec.Ref
	open    []msgcheck.Agreement // the replies that no state has shown yet, oldest first
	kills   []kill               // at most maxTerms
	from    uint64               // the terms before this one are forgotten
}

// term is what the states of a server have shown in one term.
type term struct {
	number     uint64
	last       spec.Ref
	votes      spec.Set
	voteAt     spec.Ref // the first state with a vote
	ends       []end    // the longest log for each term in which one has ended
	campaigns  bool     // a state is that of a candidate or a leader
	hidesVotes bool     // a state lacks the vote
	hidesLogs  bool     // likewise
}

type end struct{ index, term uint64 }

// kill is the end of an instance. It may have answered after its last state, in any term that had begun by its restart.
type kill struct {
	lastState spec.Ref
	from, to  uint64
}

// Limits of memory, for each server.
const (
	maxTerms = 1 << 10
	maxOpen  = 1 << 10
)

func (c *Comparison) server(id spec.ID) *server {
	for int(id) >= len(c.servers) {
		c.servers = append(c.servers, &server{})
	}
	return c.servers[id]
}

func (s *server) search(number uint64) (at int, found bool) {
	if last := len(s.terms) - 1; last >= 0 && s.terms[last].number == number {
		return last, true
	}
	return slices.BinarySearchFunc(s.terms, number, func(t *term, n uint64) int { return cmp.Compare(t.number, n) })
}

// From says that the states up to a term are not known.
func (c *Comparison) From(id spec.ID, term uint64) { c.server(id).from = term + 1 }

// State takes a state that the machine has just replayed into its book.
func (c *Comparison) State(a *spec.Action, book *spec.Book) {
	s, shown := c.server(a.Server), &a.After
	if a.Kind == spec.Restart && s.last != 0 {
		s.kills = append(s.kills, kill{s.last, min(s.current, shown.CurrentTerm), c.highest})
	}
	if shown.Has&spec.HasTerm == 0 {
		return
	}
	at, found := s.search(shown.CurrentTerm)
	if !found {
		s.terms = slices.Insert(s.terms, at, &term{number: shown.CurrentTerm})
	}
	s.terms[at].add(a)
	s.current, s.last, c.highest = shown.CurrentTerm, a.Ref, max(c.highest, shown.CurrentTerm)
	if len(s.terms) > maxTerms {
		s.from, s.terms = max(s.from, s.terms[0].number+1), s.terms[1:]
	}
	if len(s.kills) > maxTerms {
		s.from, s.kills = max(s.from, s.kills[0].to+1), s.kills[1:]
	}
	for len(s.open) > 0 && c.settles(&s.open[0], book) {
		s.open = s.open[1:]
	}
}

func (t *term) add(a *spec.Action) {
	c := &a.After
	t.last = a.Ref
	t.campaigns = t.campaigns || c.Role >= spec.Candidate
	if c.VotedFor != spec.Nil {
		t.votes.Add(c.VotedFor)
		t.voteAt = cmp.Or(t.voteAt, a.Ref)
	}
	if isState := a.Flags&spec.Durable == 0 && c.Has&spec.HasRole != 0; !isState {
		return
	}
	t.hidesVotes = t.hidesVotes || c.Has&spec.HasVote == 0
	t.hidesLogs = t.hidesLogs || c.Has&spec.HasLastIndex == 0
	if at := slices.IndexFunc(t.ends, func(e end) bool { return e.term == c.LastTerm }); at >= 0 {
		t.ends[at].index = max(t.ends[at].index, c.LastIndex)
	} else {
		t.ends = append(t.ends, end{c.LastIndex, c.LastTerm})
	}
}

// Reply takes a reply that agrees to a request.
func (c *Comparison) Reply(r msgcheck.Agreement, book *spec.Book) {
	s := c.server(r.From)
	if c.settles(&r, book) {
		return
	}
	if len(s.open) == maxOpen {
		c.judge(&s.open[0], book)
		s.open = s.open[1:]
	}
	r.Line = slices.Clone(r.Line)
	s.open = append(s.open, r)
}

// TakesForPreVote reports whether a grant seems to be a pre-vote: so far no state shows that vote, or its receiver campaigning.
func (c *Comparison) TakesForPreVote(r *msgcheck.Agreement) bool {
	asker := c.server(r.To).in(r.Term)
	isShown := asker.campaigns || asker.votes.Has(r.To) || c.server(r.From).in(r.Term).votes.Has(r.To)
	seemsOne := r.MayBePreVote && !isShown
	c.HasPreVotes = c.HasPreVotes || seemsOne
	return seemsOne
}

// End judges the replies that are still open.
func (c *Comparison) End(book *spec.Book) {
	for _, s := range c.servers {
		for i := range s.open {
			c.judge(&s.open[i], book)
		}
		s.open = nil
	}
}

// Take returns the findings that it has not returned before.
func (c *Comparison) Take() []msgcheck.Finding {
	found := c.found
	c.found = nil
	return found
}

// settles judges a reply if no later state can change the result, and reports whether it did.
func (c *Comparison) settles(r *msgcheck.Agreement, book *spec.Book) bool {
	s := c.server(r.From)
	t := s.in(r.Term)
	isDue := t.agrees(r, &book.Lineage) != spec.Fails || s.current > r.Term || t.hasOtherVote(r)
	if isDue {
		c.judge(r, book)
	}
	return isDue
}

var withoutStates term

// in returns the states of a term, which must not be changed.
func (s *server) in(number uint64) *term {
	if at, found := s.search(number); found {
		return s.terms[at]
	}
	return &withoutStates
}

func (t *term) hasOtherVote(r *msgcheck.Agreement) bool {
	return r.IsVote && t.voteAt != 0 && !t.votes.Has(r.To)
}

// agrees reports whether one of the states shows what a reply says.
func (t *term) agrees(r *msgcheck.Agreement, logs *spec.Lineage) spec.Truth {
	switch {
	case r.IsVote && t.votes.Has(r.To), !r.IsVote && r.Match == 0:
		return spec.Holds
	case r.IsVote && t.hidesVotes, !r.IsVote && t.hidesLogs:
		return spec.Unknown
	case r.IsVote:
		return spec.Fails
	}
	leaders, _ := logs.Branch(logs.Find(r.Term), r.Match)
	truth := spec.Fails
	for _, e := range t.ends {
		truth = truth.Or(logs.Same(spec.Tip{Index: e.index, Run: logs.Find(e.term)}, leaders, r.Match))
	}
	return truth
}

// mayLackState reports whether the state behind a reply may have gone unrecorded.
func (s *server) mayLackState(r *msgcheck.Agreement) bool {
	mayBeOfKilled := slices.ContainsFunc(s.kills, func(k kill) bool { return k.from <= r.Term && r.Term <= k.to && k.lastState < r.Ref })
	goesOn := s.last > r.Ref || s.current > r.Term || s.in(r.Term).hasOtherVote(r)
	return mayBeOfKilled || !goesOn || r.Term < s.from
}

func (c *Comparison) judge(r *msgcheck.Agreement, book *spec.Book) {
	s := c.server(r.From)
	c.TakesForPreVote(r)
	switch truth := s.in(r.Term).agrees(r, &book.Lineage); {
	case truth == spec.Fails && !s.mayLackState(r):
		c.found = append(c.found, s.in(r.Term).finding(r, book))
	case r.IsVote: // the message check has counted it
	case truth == spec.Holds:
		c.Acknowledgements.Verified++
	default:
		c.Acknowledgements.Assumed++
	}
}

package invariants

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/spec"
)

// These tests give facts to one invariant, without the guards of the machine. So they reach what only missing or reordered lines bring
// about. All use the same logs:
//
//	1@1 ─ 2@1 ─ 3@1 ─ 4@3
//	  └── 2@2 ─ 3@2               … ─ 9@7, whose predecessors are unknown

const a, b, c, d spec.ID = 1, 2, 3, 4

func newBook() *spec.Book {
	g := new(spec.Groups).Get("", spec.Profile{}, 0)
	for _, name := range "abcd" {
		g.Server([]byte{byte(name)})
	}
	book := spec.Open(g, spec.NothingMissing)
	for _, terms := range [][]uint64{{1, 1, 1, 3}, {1, 2, 2}} {
		var last spec.Tip
		for _, term := range terms {
			last, _ = book.Lineage.Extend(last, term, 0)
		}
	}
	book.Lineage.Saw(9, 7, 0)
	book.Step(&spec.Action{Server: a, Ref: 1})
	return book
}

// entry returns index@term. Term 0 is unknown.
func entry(index, term uint64) spec.Tip {
	return spec.Tip{Index: index, Run: newBook().Lineage.Find(term)}
}

// judge returns a word for each fact: "holds", "broken", "undecided", or "-" if the fact was compared with nothing.
func judge(book *spec.Book, inv *Invariant, facts ...spec.Fact) string {
	check := inv.New()
	var words []string
	for _, f := range facts {
		var tally spec.Tally
		word := "-"
		switch breach := check.Observe(book, &f, &tally); {
		case breach != nil:
			word = "broken"
		case tally.Assumed > 0:
			word = "undecided"
		case tally.Verified > 0:
			word = "holds"
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

// expecting returns the assertion that an invariant judges some facts as wanted.
func expecting(t *testing.T, inv *Invariant) func(why, want string, facts ...spec.Fact) {
	return func(why, want string, facts ...spec.Fact) {
		t.Helper()
		assert.Equal(t, want, judge(newBook(), inv, facts...), why)
	}
}

func committed(e spec.Tip, term uint64) spec.Fact {
	return spec.Fact{Kind: spec.Committed, Server: a, Term: term, Tip: e, Index: e.Index}
}

func TestFactsOfVotes(t *testing.T) {
	expect := expecting(t, VoteOnce)
	votes := func(candidate spec.ID, term uint64) spec.Fact {
		return spec.Fact{Kind: spec.Voted, Server: a, Peer: candidate, Term: term}
	}
	stores := func(candidate spec.ID, term uint64) spec.Fact {
		return spec.Fact{Kind: spec.Persisted, Server: a, Peer: candidate, Term: term}
	}
	restarts := spec.Fact{Kind: spec.Incarnated, Server: a}
	// A fact is early if merged logs may show it ahead of the voter's own older lines.
	early := func(f spec.Fact) spec.Fact {
		f.Early = true
		return f
	}

	expect("storing a vote again is no news", "holds -", stores(b, 5), stores(b, 5))
	expect("a stored vote must not change", "holds broken", stores(b, 5), stores(c, 5))
	expect("a vote for the same candidate in the next term binds anew", "holds holds broken", stores(b, 5), stores(b, 6), stores(c, 6))
	expect("a server that has stored no vote is free", "holds holds", stores(spec.Nil, 5), votes(b, 5))
	expect("a vote must be the stored one", "holds broken", stores(b, 5), votes(c, 5))
	expect("a vote of term 0 that has arrived outlasts a crash too", "holds - - broken", stores(b, 0), votes(b, 0), restarts, votes(c, 0))
	expect("a crash may come before the write", "holds - holds", stores(b, 5), restarts, votes(c, 5))
	expect("a vote that has arrived outlives a crash", "holds - broken", votes(b, 5), restarts, stores(spec.Nil, 5))
	expect("so does one that was stored first", "holds - - broken", stores(b, 5), votes(b, 5), restarts, votes(c, 5))
	expect("term 0 is a term like any other", "holds broken", stores(b, 0), stores(c, 0))
	expect("a late vote of an old term does not displace newer ones", "holds holds holds holds holds broken",
		votes(b, 5), votes(b, 6), votes(b, 7), votes(b, 8), votes(b, 1), votes(c, 5))

	expect("the write may be older than an early vote", "holds holds", early(votes(b, 5)), stores(spec.Nil, 5))
	expect("a crash that loses the write may precede an early vote", "holds holds", stores(b, 5), early(votes(c, 5)))
	expect("two votes that have arrived conflict in any order", "holds broken", early(votes(b, 5)), votes(c, 5))
	expect("an early restart may be older than the vote", "holds - holds", votes(b, 5), early(restarts), stores(spec.Nil, 5))
	expect("the voter's own line puts the vote in its place", "holds - broken", early(votes(b, 5)), votes(b, 5), stores(spec.Nil, 5))
	expect("a second early copy does not", "holds - holds", early(votes(b, 5)), early(votes(b, 5)), stores(spec.Nil, 5))
	expect("nor does the line of another vote", "holds holds - - holds", stores(b, 4), early(votes(c, 5)), votes(b, 4), restarts, stores(spec.Nil, 5))
	expect("a rival vote stays early too, and is not reported again", "holds broken - holds holds holds holds",
		early(votes(b, 5)), early(votes(c, 5)), votes(b, 5), votes(b, 6), votes(b, 7), votes(b, 8), stores(b, 5))
}

func TestFactsOfLeaders(t *testing.T) {
	expect := expecting(t, LeaderCompleteness)
	wins := func(term uint64, log spec.Tip) spec.Fact {
		return spec.Fact{Kind: spec.Elected, Server: b, Term: term, Tip: log, Known: true}
	}
	winsWithLength := func(term, length uint64) spec.Fact {
		return spec.Fact{Kind: spec.Elected, Server: b, Term: term, Index: length + 1}
	}
	sends := func(term uint64, e spec.Tip) spec.Fact {
		return spec.Fact{Kind: spec.Sent, Server: b, Term: term, Tip: e, Index: e.Index}
	}
	second, secondByIndex := committed(entry(2, 1), 1), committed(entry(2, 0), 1)

	expect("the line of a commit may follow a later election", "holds broken", wins(2, entry(1, 1)), second)
	expect("that is fine if the winner has the entry", "holds holds", wins(3, entry(3, 1)), second)
	expect("a leader is elected without what it commits later", "holds -", wins(1, entry(0, 0)), second)
	expect("elections may show in any order", "holds holds broken", wins(2, entry(1, 1)), wins(1, entry(0, 0)), second)
	expect("an earlier leader does not hide a later one", "holds holds broken", wins(1, entry(0, 0)), wins(2, entry(1, 1)), second)

	expect("a log that is too short lacks the entry, and is reported once", "- broken -", secondByIndex, winsWithLength(2, 1), winsWithLength(2, 1))
	expect("a log that reaches the commit index may have it", "- holds", secondByIndex, winsWithLength(2, 2))
	expect("the length of each leader's log is kept for late commits", "- - broken", winsWithLength(1, 0), winsWithLength(2, 1), secondByIndex)
	expect("but not for the commits of its own term", "- -", winsWithLength(1, 0), secondByIndex)

	expect("a leader must not send a rival of a committed entry, and is reported once", "- broken -", second, sends(2, entry(2, 2)), sends(2, entry(2, 2)))
	expect("an entry beyond the commit index has no rival", "- -", second, sends(3, entry(4, 3)))
	expect("an entry of unknown term cannot be compared", "- -", second, sends(3, entry(2, 0)))
}

// TestFactsOfCommitsInAnyOrder: the short list of commits knows the highest one before each term, as the list of all would.
func TestFactsOfCommitsInAnyOrder(t *testing.T) {
	const terms = 6
	draw := rand.New(rand.NewPCG(1, 0))
	for range 100 {
		var kept []commitOf
		var highest [terms + 1]uint64 // before each term
		for range 8 {
			f := committed(spec.Tip{Index: 1 + draw.Uint64N(9)}, draw.Uint64N(terms))
			kept = keepCommit(kept, &f)
			for term := f.Term + 1; term <= terms; term++ {
				highest[term] = max(highest[term], f.Index)
			}
		}
		var got [terms + 1]uint64
		for term := range got {
			if k := before(kept, uint64(term)); k != nil {
				got[term] = k.tip.Index
			}
		}
		require.Equal(t, highest, got)
	}
}

func TestFactsOfCommittedEntries(t *testing.T) {
	expect := expecting(t, StateMachineSafety)
	expect("a follower that lags does not shorten what is committed", "holds holds broken",
		committed(entry(4, 3), 3), committed(entry(1, 1), 3), committed(entry(2, 2), 3))
	expect("no line has shown that term 7 reaches back to entry 8", "holds undecided", committed(entry(9, 7), 7), committed(entry(8, 7), 7))
}

// TestFactsOfFalseAcknowledgements: leader a has committed 2@1 in term 1, and then b shows that it never had some entry.
func TestFactsOfFalseAcknowledgements(t *testing.T) {
	commit := committed(entry(2, 1), 1)
	commit.Leader, commit.Quorum = true, spec.Holds
	for why, test := range map[string]struct {
		counted spec.Set
		lacked  spec.Tip
		want    string
	}{
		"the majority has needed b":                     {spec.SetOf(a, b), entry(2, 1), "holds broken"},
		"a and c are a majority without it":             {spec.SetOf(a, b, c), entry(2, 1), "holds -"},
		"former voters have committed it, and not b":    {spec.SetOf(a, d), entry(2, 1), "holds -"},
		"b lacks only an entry after the committed one": {spec.SetOf(a, b), entry(3, 1), "holds -"},
		"b lacks the entry of another leader":           {spec.SetOf(a, b), entry(2, 2), "holds -"},
	} {
		book := newBook()
		book.Counted = spec.Counted{By: test.counted, Config: &spec.Config{Quorums: []spec.Set{spec.SetOf(a, b, c)}}}
		lacks := spec.Fact{Kind: spec.Disowned, Server: b, Term: 1, Tip: test.lacked, Index: test.lacked.Index}
		assert.Equal(t, test.want, judge(book, CommitSafety, commit, lacks), why)
	}

	commit.Final, commit.Quorum = true, spec.Unknown
	expecting(t, CommitSafety)("handing entries to the application is no new decision", "-", commit)
}

package format1

import f "github.com/tracecheck/tracecheck/checkpoint/freeze"

func mark(ref *f.Node) *f.Node { return f.Struct("spec.Mark", f.Fields{"Ref": ref}) }

// server keeps the term, the vote, the indexes and what is proven to be on the disk. All else is possible,
// until [receive] adds the log and the requests.
func server(old *f.Node) *f.Node {
	bound := func(n, ref *f.Node) *f.Node { return f.Struct("spec.Bound", f.Fields{"N": n, "By": mark(ref)}) }
	open := func() *f.Node { return f.Struct("spec.Range", f.Fields{"Hi": bound(f.Number(anyNumber), nil)}) }
	anyLog := func() *f.Node { return f.Struct("spec.Logs", f.Fields{"any": f.Bool(true)}) }
	standing, durable := old.Get("Standing"), old.Get("durable")
	known, id := standing.Get("Known").N, standing.Get("VotedFor").N
	term, vote := open(), f.Struct("spec.Votes", f.Fields{"Any": f.Bool(true)})
	if known&hasTerm != 0 {
		term.Fields["Lo"] = bound(standing.Get("CurrentTerm"), old.Get("last").Items[lastTerm].Get("ref"))
		if known&hasVote != 0 && id != 0 && id < 64 {
			vote.Fields = f.Fields{"Of": f.Struct("spec.Set", f.Fields{"low": f.Number(1 << id)}), "By": mark(old.Get("last").Items[lastVote].Get("ref"))}
		}
	}
	atLeast := func(field string, has uint64, ref *f.Node) *f.Node {
		r := open()
		if known&has != 0 {
			r.Fields["Lo"] = bound(standing.Get(field), ref)
		}
		return r
	}
	var ballots []*f.Node
	for _, v := range durable.Get("votes").Items {
		ballots = append(ballots, f.Struct("spec.ballot", f.Fields{"term": v.Get("term"), "candidate": v.Get("candidate"), "by": mark(v.Get("ref"))}))
	}
	s := f.Struct("spec.server", f.Fields{
		"id": old.Get("ID"), "acted": old.Get("acted"), "term": term, "vote": vote,
		"commit": atLeast("CommitIndex", hasCommit, old.Get("last").Items[lastCommit].Get("ref")), "applied": atLeast("Applied", hasApplied, nil),
		"roles": f.Number(everyRole), "logs": anyLog(), "anyRequest": f.Bool(true), "anyAnswer": f.Bool(true),
		"snapshot": f.Struct("spec.snapshot", f.Fields{"covers": open()}),
		"disk": f.Struct("spec.disk", f.Fields{
			"term": bound(durable.Get("term"), durable.Get("termRef")), "votes": f.Array(ballots...), "logs": anyLog(),
		}),
	})
	role := standing.Get("Role").N
	sawAllVotes := role == candidate && old.Get("VotesComplete").N != 0
	sawAllAcks := role == leader && old.Get("MatchComplete").N != 0 && old.Get("blind").N == 0
	termsShown := known&hasTerm != 0 && old.Get("inbox", "termless").N == 0
	fewServers := old.Get("offered", "votes", "high").Text == ""
	if known&hasRole != 0 && (sawAllVotes || sawAllAcks) && termsShown && fewServers {
		answered(s, old, role)
	}
	return s
}

// answered carries over the votes and acknowledgements of a candidate or leader, if all were seen.
func answered(s, old *f.Node, role uint64) {
	bound := func(n uint64) *f.Node { return f.Struct("spec.Bound", f.Fields{"N": f.Number(n)}) }
	id, term, offered := int(old.Get("ID").N), old.Get("Standing", "CurrentTerm").N, old.Get("offered")
	granted, most := old.Get("VotesGranted"), make([]uint64, max(old.Get("MatchIndex").Len, offered.Get("match").Len, id+1))
	for i, n := range old.Get("MatchIndex").List() {
		most[i] = n.N
	}
	if offered.Get("term").N == term { // what was sent may have arrived without a line
		granted.Get("low").N |= offered.Get("votes", "low").N
		for i, n := range offered.Get("match").List() {
			most[i] = max(most[i], n.N)
		}
	}
	most[id] = anyNumber // its own log is not known
	var match []*f.Node
	for _, n := range most {
		match = append(match, f.Struct("spec.Range", f.Fields{"Hi": bound(n)}))
	}
	s.Fields["answers"] = f.Struct("spec.answers", f.Fields{"answered": f.Number(term), "granted": granted, "match": f.Slice(match...)})
	s.Fields["anyAnswer"], s.Fields["role"], s.Fields["roles"] = f.Bool(false), f.Number(role), f.Number(1<<role|1<<follower)
	s.Fields["configs"] = f.Array(f.Number(old.Get("Config").N), f.Number(old.Get("Config").N))
	s.Get("term").Fields["Hi"] = bound(max(term, old.Get("inbox", "highestTerm").N))
	s.Fields["heard"] = bound(max(term, old.Get("inbox", "highestTerm").N))
}

package format1

import (
	"slices"

	f "github.com/tracecheck/tracecheck/checkpoint/freeze"
)

// More numbers of release aa094fc.
const (
	showsLastIndex = 1 << 3 // spec.Facts
	showsSends     = 1 << 8
	showsReceives  = 1 << 9
	receiveKind    = 15      // spec.Kind
	placeAndCount  = 0b01110 // spec.MessageFields: prevLogIndex, prevLogTerm and the number of entries
	maxLogs        = 8
	maxRequests    = 8
)

// arrival says which messages a reading takes as having arrived.
type arrival int

const (
	received       arrival = iota // those whose receipt has a line
	sentOrReceived                // also those that were only sent, since the line of the receipt may be missing
)

// receive gives the servers of a converted machine their logs, and the requests that they may still handle.
func receive(machine, old *f.Node, arrived arrival) {
	const needed = showsLastIndex | showsReceives
	if old.Get("Group", "Shows").N&needed != needed {
		return
	}
	servers := machine.Get("servers").List()
	for i, was := range old.Get("servers").List() {
		if was.To != nil && sawAllRequests(was) {
			r := receiver{Node: was.To, machine: old, arrived: arrived}
			r.carryOver(servers[i].To)
		}
	}
}

// sawAllRequests reports whether the old machine knew the log of a server, and all that can still change it.
func sawAllRequests(old *f.Node) bool {
	const needed = hasRole | hasTerm | hasLastIndex
	in := old.Get("inbox")
	switch {
	case old.Get("Standing", "Known").N&needed != needed:
		return false
	case in.Get("complete").N == 0, in.Get("termless").N != 0, in.Get("early").N != 0:
		return false
	case in.Get("reach").N == anyNumber: // a request did not show its entries
		return false
	}
	return in.Get("snapshot", "Type").N == 0 || in.Get("snapshot", "LogIndex").N <= old.Get("Snapshot").N
}

// receiver is a server of the old machine, as one reading sees it.
type receiver struct {
	*f.Node
	machine *f.Node
	arrived arrival
}

func (r receiver) term() uint64   { return r.Get("Standing", "CurrentTerm").N }
func (r receiver) logEnd() uint64 { return r.Get("Standing", "Log", "Index").N }

// hasAll reports whether the log certainly holds all that the leader of a term has sent, up to an index.
func (r receiver) hasAll(term, index uint64) bool {
	run := r.Get("Standing", "Log", "Run").N
	return index <= r.logEnd() && run != 0 && r.machine.Get("Lineage", "runs").List()[run].Get("Term").N == term
}

func (r receiver) carryOver(s *f.Node) {
	in := r.Get("inbox")
	heard, mayCommit := in.Get("highestTerm").N, in.Get("leaderCommit").N

	// Up to these terms, a request may have arrived that is not in the inbox.
	var appendsAbove, votesAbove uint64

	appends, forgotten := kept(in.Get("appends"))
	appends = slices.DeleteFunc(appends, func(m *f.Node) bool {
		return m.Get("Term").N < r.term() || r.hasAll(m.Get("Term").N, end(m))
	})
	if len(appends) > maxRequests || forgotten && !r.hasAll(max(heard, r.term()), in.Get("reach").N) {
		appendsAbove = max(heard, r.term())
	}
	votes, forgotten := kept(in.Get("votes"))
	if forgotten {
		votesAbove = max(heard, r.term()) + 1 // a pre-vote asks about the next term
	}
	logs := r.logs(appends, appendsAbove != 0)

	if r.arrived == sentOrReceived {
		coming := in.Get("coming")
		heard = max(heard, r.machine.Get("MaxTerm").N)
		mayCommit = max(mayCommit, coming.Get("commit").N)
		votesAbove = heard + 1
		if term := coming.Get("term").N; term >= r.term() && !r.hasAll(term, coming.Get("reach").N) {
			appendsAbove, logs = heard, r.logs(nil, true)
		}
	}

	s.Fields["logs"] = logs
	s.Fields["requests"] = r.inbox(appends[max(0, len(appends)-maxRequests):], appendsAbove)
	s.Fields["asked"] = r.inbox(votes, votesAbove)
	s.Fields["heard"] = f.Struct("spec.Bound", f.Fields{"N": f.Number(max(heard, s.Get("heard", "N").N))})
	s.Fields["mayCommit"] = f.Struct("spec.Bound", f.Fields{"N": f.Number(mayCommit)})
	s.Fields["anyRequest"] = f.Bool(false)
}

// logs returns the log that was shown last, and one for each request that the server may have handled since.
// If unknown is set, there are more requests than these.
func (r receiver) logs(appends []*f.Node, unknown bool) *f.Node {
	shown := f.Struct("spec.Log", f.Fields{"End": f.Number(r.logEnd())})
	if tip := r.Get("Standing", "Log"); tip.Get("Run").N != 0 {
		shown.Fields["Base"] = tip.Copy(map[*f.Node]*f.Node{})
	}
	followsSince := r.Get("Standing", "Role").N == follower && r.Get("inbox", "logTerm").N == r.term()
	if !followsSince || r.Get("Standing", "VotedFor").N == r.Get("ID").N {
		shown.Fields["Led"] = f.Number(anyNumber)
	}

	list := []*f.Node{shown}
	if unknown || r.Get("inbox", "nEntries").N != r.Get("inbox", "logSeen").N {
		for _, m := range appends {
			least := m.Get("LogIndex").N + 1
			list = append(list, f.Struct("spec.Log", f.Fields{"End": f.Number(end(m)), "Least": f.Number(min(least, end(m)))}))
		}
		if unknown || len(list) > maxLogs {
			return f.Struct("spec.Logs", f.Fields{"any": f.Bool(true)})
		}
	}
	return f.Struct("spec.Logs", f.Fields{
		"of": f.Array(list...), "n": f.Number(uint64(len(list))), "by": mark(f.Number(r.Get("last").Items[lastLog].Get("ref").N)),
	})
}

func (r receiver) inbox(requests []*f.Node, above uint64) *f.Node {
	var list []*f.Node
	for _, m := range requests {
		message := f.Struct("spec.Message", f.Fields{"To": f.Number(r.Get("ID").N), "Transfer": f.Bool(m.Get("Transfer").N != 0)})
		for _, name := range []string{"Type", "From", "Has", "Term", "LogIndex", "LogTerm", "Entries", "Commit"} {
			message.Fields[name] = f.Number(m.Get(name).N)
		}
		by := mark(f.Number(m.Get("Ref").N))
		id := r.Get("ID").N
		by.Fields["deed"] = f.Number(m.Get("From").N | id<<16 | id<<32 | receiveKind<<48 | m.Get("Type").N<<56)
		list = append(list, f.Struct("spec.request", f.Fields{
			"Message": message, "by": by, "vague": f.Bool(m.Get("Has").N&placeAndCount != placeAndCount && m.Get("Entries").N > 0),
			"log": f.Struct("spec.Tip", f.Fields{"Index": f.Number(end(m))}),
		}))
	}
	return f.Struct("spec.inbox", f.Fields{"of": f.Slice(list...), "above": f.Number(above)})
}

// end returns the index of the last entry that a request brings.
func end(request *f.Node) uint64 { return request.Get("LogIndex").N + request.Get("Entries").N }

// kept returns the requests of a ring, oldest first, and whether it has overwritten older ones.
func kept(ring *f.Node) (requests []*f.Node, forgotten bool) {
	slots, n := ring.Get("slots").List(), int(ring.Get("n").N)
	if n <= len(slots) {
		return slots[:n], false
	}
	oldest := n % len(slots)
	return slices.Concat(slots[oldest:], slots[:oldest]), true
}

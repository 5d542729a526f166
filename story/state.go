package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/health"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/limit"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
	"github.com/tracecheck/tracecheck/story/internal/present"
)

// State is how a cluster stands at the end of its logs. It has only what they show.
type State struct {
	Leader string // empty if there is none, or if the lines leave that open
	Term   uint64 // of that leader; 0 if the lines show none

	// Leaderless is the line after which no leader is seen. It is not known if there is one, or if the lines leave that open.
	Leaderless Place

	Stopped bool // all servers were told to stop

	Away []Absence // the members that are not seen to come back

	// Members is 0 if the lines may not name all. Spare is how many more may fail, and below 0 if the majority is gone.
	// All members count as voters, unless a line says otherwise.
	Members, Spare int

	Rivals []Standing   // those that lead at the same time; usually nil
	Adrift []Standing   // other servers whose own logs end without a leader; they need not be members
	Groups []GroupState // nil unless there are several, and then in place of Leader and Leaderless

	// OthersSealed says that other servers than Leader have won elections, but were never unsealed, and so have served no client.
	OthersSealed bool

	Full bool // a database has reached its quota, and no line clears that alarm

	Troubles []string // a sentence for each alarm that no line clears, and each cause of trouble that goes on

	Text string // all of that in whole sentences

	// Worst says in a few words what is worst about it. It is empty if nothing is wrong.
	Worst string

	// Health is what follows from the logs. Members, Spare and Worst repeat parts of it.
	Health *health.Health
}

// Lacks reports whether a server is known to take no part at the end.
func (s *State) Lacks(server string) bool {
	return slices.ContainsFunc(s.Away, func(a Absence) bool { return a.Server == server }) ||
		slices.ContainsFunc(s.Adrift, func(x Standing) bool { return x.Server == server })
}

// StateSoFar returns how the cluster stands after the lines so far, without any text. It is nil if they do not show that.
func (w *Watch) StateSoFar() *State { return w.StateAfter(0) }

// StateAfter is [Watch.StateSoFar] once the logs have been silent for some time. Complaints that should have been repeated by then
// no longer count.
func (w *Watch) StateAfter(nanoseconds int64) *State {
	if found := find.StateAfter(w.recorder(), limit.Span(nanoseconds)); found != nil {
		state := untold(found)
		for _, group := range state.Health.Groups {
			for k := range group.Alarms { // no summary follows that would give the steps
				group.Alarms[k].Repair = spec.RepairQuota
			}
		}
		return state
	}
	return nil
}

func untold(found *find.State) *State {
	s := &State{
		Leaderless: found.Leaderless, Stopped: found.Stopped, Away: found.Away, Rivals: found.Rivals, Adrift: found.Adrift, Groups: found.Groups,
		OthersSealed: found.OthersSealed, Full: found.Full.Known(), Health: healthOf(found),
	}
	a := s.Health.Weakest()
	if a.Leader.Leader != "" {
		s.Leader, s.Term = found.Leader, found.Term
	}
	if a.Counted > 0 {
		s.Members, s.Spare = max(a.Counted, len(a.Members)), a.Spare
	}
	return s
}

// stateOf tells how the cluster stands at the end.
func (s *Story) stateOf(found *find.State) *State {
	end := untold(found)
	if end.Stopped {
		end.Text = "At the end, all servers were told to stop."
		return end
	}
	end.Troubles = s.lastingTroubles(found)
	sentences := slices.Concat([]string{s.lastLeader(end)}, end.Troubles, s.missing(end), s.lostMajority(found, end))
	if found.EndedLogs != nil {
		sentences = append(sentences, "The "+endedLogs(found.EndedLogs)+".")
	}
	if question := whoIsWho(found); question != "" && end.Health.Word() == health.Unknown {
		sentences = append(sentences, "The "+question+".")
	}
	if found.OnlyLeader {
		sentences = append(sentences, "All other servers seen were removed.")
	}
	if found.Apart != "" {
		sentences = slices.Insert(sentences, 1, phrase.Sentence("%s may still lead a cluster of its own.", s.nameAtEnd(found.Apart)))
	}
	end.Text, end.Worst = strings.Join(sentences, " "), cmp.Or(end.Health.Worst(), s.oddity(found))
	return end
}

// lastLeader says who leads at the end, or since when nobody does.
func (s *Story) lastLeader(end *State) string {
	switch {
	case end.Groups != nil:
		return s.leadersOfGroups(end.Groups)
	case end.Rivals != nil && s.found.State.RestsOn == nil:
		return "At the end, " + s.allStand(end.Rivals) + ": these servers do not act as one cluster."
	case end.Leaderless.Known():
		return s.noLeader(end.Leaderless)
	case end.Leader != "":
		return "At the end, " + s.nameAtEnd(end.Leader) + " leads" + s.inTerm(end.Term) + "."
	}
	l := &s.found.Leaders
	if unseen := s.found.State.Unseen; unseen != "" {
		why := ", whose log is not among these,"
		if slices.Contains(s.found.State.EndedLogs, unseen) {
			why = ""
		}
		return strings.TrimSuffix(s.noLeader(l.LastOutage), ".") + ", but " + phrase.Subject(unseen) + why + " may lead."
	}
	if s.found.State.RestsOn != nil {
		return "Who leads at the end depends on whether " + end.Health.Weakest().Guesses[0] + "."
	}
	if s.found.State.Follower != "" {
		return "No line names the leader, but most servers go on without missing one."
	}
	if l.Last == "" {
		return "These lines do not show who leads at the end."
	}
	return "The last leader seen is " + s.nameAtEnd(l.Last) + s.inTerm(l.LastTerm) + ", but the lines do not show that it still leads at the end."
}

// leadersOfGroups says how many of several groups have a leader at the end.
func (s *Story) leadersOfGroups(groups []GroupState) string {
	var leaders, sentences []string
	for _, g := range groups {
		if g.Leader != "" {
			leaders = append(leaders, phrase.Subject(g.Leader))
		}
	}
	led, leaderless := len(leaders), leaderlessGroups(groups)
	some := func(n int) string {
		if n == len(groups) {
			return "the " + prose.Plural(n, "group") + " seen"
		}
		return fmt.Sprintf("%s of %s", prose.Thousands(n), prose.Plural(len(groups), "group"))
	}
	slices.Sort(leaders)
	if leaders = slices.Compact(leaders); led > 0 {
		sentences = append(sentences, "At the end, "+phrase.Listed(leaders)+prose.Choose(len(leaders), " leads ", " lead ")+some(led)+".")
	}
	if n := len(leaderless); n > maxGroupsNamed {
		sentences = append(sentences, "No leader is seen at the end in "+some(n)+".")
	} else if n > 0 {
		sentences = append(sentences, "No leader is seen at the end in "+prose.List(leaderless)+".")
	}
	if open := len(groups) - led - len(leaderless); open > 0 && sentences != nil {
		sentences = append(sentences, "The lines do not show who leads the "+prose.Choose(open, "other.", "others."))
	} else if open > 0 {
		sentences = append(sentences, "The lines do not show who leads "+some(open)+" at the end.")
	}
	return strings.Join(sentences, " ")
}

// How many groups and troubles the state names.
const maxGroupsNamed, maxOngoing = 3, 2

func leaderlessGroups(groups []GroupState) (names []string) {
	for _, g := range groups {
		if g.Leaderless.Known() {
			names = append(names, cmp.Or(g.Group, unnamedGroup))
		}
	}
	return names
}

// lastingTroubles returns [State.Troubles]. The rest of the summary has the details.
func (s *Story) lastingTroubles(found *find.State) (all []string) {
	if found.Full.Known() {
		all = append(all, phrase.Sentence("%s rejected writes%s because its database was full, and no line shows that this alarm was cleared.",
			phrase.Subject(found.FullAt), phrase.ClockAt("at", found.Full, Place{})))
	}
	if found.MayBeFull {
		all = append(all, "The lines show steps to repair the full database; `etcdctl alarm list` shows whether its alarm is still set.")
	}
	for _, m := range found.Ongoing[:min(len(found.Ongoing), maxOngoing)] {
		if m.Complaint.Kind == spec.Lags {
			all = append(all, phrase.Sentence("%s is still behind.", s.Name(m.Server)))
		} else {
			all = append(all, phrase.Sentence("%s still reports the trouble that began%s.", s.Name(m.Server), phrase.ClockAt("at", m.Place, Place{})))
		}
	}
	return slices.Compact(all)
}

// oddity says in a few words what is amiss at the end, although no member is seen to be missing. It is usually empty.
func (s *Story) oddity(end *find.State) string {
	switch {
	case end.Unseen != "":
		return "these logs show no leader at the end"
	case len(end.Adrift) > 0 && end.Adrift[0].Stance == present.Seeking:
		return phrase.Subject(end.Adrift[0].Server) + " runs without a leader at the end"
	case end.Ongoing != nil:
		return s.Name(end.Ongoing[0].Server) + " still reports trouble at the end"
	}
	return ""
}

var absenceWords = map[IncidentKind]string{
	Down: "has been down", Shutdown: "has been stopped", Paused: "has stood still", CutOff: "has been cut off",
	Unreachable: "has been out of reach", Suspended: "has run without its Raft", Misconfigured: "has been kept out by a wrong setting",
}

// missing says which servers take no part at the end.
func (s *Story) missing(end *State) (all []string) {
	for _, a := range end.Away[:min(len(end.Away), phrase.MaxListed)] {
		words := absenceWords[a.Kind]
		if a.Kind == Suspended && s.found.System.StartsSealed() {
			words = "has been sealed"
		}
		all = append(all, phrase.Sentence("%s %s%s.", s.nameAtEnd(a.Server), words, phrase.ClockAt("since", a.Since, Place{})))
	}
	all = append(all, end.Health.Weakest().Weaknesses()...)
	for _, x := range end.Adrift[:min(len(end.Adrift), phrase.MaxListed)] {
		all = append(all, phrase.Capital(s.stands(x))+".")
	}
	return all
}

// lostMajority names the servers that a stranded one has lost, unless the other sentences do.
func (s *Story) lostMajority(found *find.State, end *State) []string {
	switch {
	case found.Stranded == nil, end.Spare < 0 && len(found.Stranded.Lost) <= len(end.Away):
		return nil
	case end.Spare < 0:
		return []string{"It gets no answer from " + phrase.Listed(found.Stranded.Lost) + "."}
	}
	pointer := s.found.System.Survivors()
	if end.Health.Next().Text != "" { // that has it too
		pointer = ""
	}
	return []string{fmt.Sprintf("It gets no answer from %s, so the majority may be gone%s.", phrase.Listed(found.Stranded.Lost), pointer)}
}

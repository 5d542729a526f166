package replay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/internal/ruletopic"
	"github.com/tracecheck/tracecheck/invariants"
	"github.com/tracecheck/tracecheck/spec"
)

// This file writes the "checked" and "not checked" lines of a summary. They say what a pass covers: the elections, the entries,
// the servers' data and the replies to clients.

// Aspect is one thing that a reader may take a pass to promise, and whether the input allowed us to check it.
type Aspect struct {
	Topic   string `json:"topic"` // one word, such as [TopicData]
	Checked bool   `json:"checked"`

	// Text follows the words "checked" or "not checked": "elections of 3 servers", "what clients were told".
	Text string `json:"text"`

	// Needs is the input that would allow the check: "a history of their operations". It is empty if the aspect was
	// checked, or if no input would help.
	Needs string `json:"needs,omitempty"`
}

// The topics of every replicated system. A check of another kind may name its own.
const (
	TopicElections = "elections"
	TopicEntries   = "entries" // the replicated log
	TopicData      = "data"    // what the servers made of the entries
	TopicClients   = "clients"
)

// Cover records what was checked of a topic. It replaces what was recorded for that topic before, except that a topic
// which some input has covered stays checked. Two inputs that cover one topic are both named.
func (s *Summary) Cover(a Aspect) {
	i := slices.IndexFunc(s.Aspects, func(known Aspect) bool { return known.Topic == a.Topic })
	switch {
	case i < 0:
		s.Aspects = append(s.Aspects, a)
	case !s.Aspects[i].Checked:
		s.Aspects[i] = a
	case a.Checked && a.Text != s.Aspects[i].Text:
		s.Aspects[i].Text += "; " + a.Text
	}
}

// coverTopics derives the aspects of a built-in protocol from the rules that were decided. A topic that has been covered
// already is left alone, since whoever did that knows more.
func (s *Summary) coverTopics(groups []*trial) {
	all := []Aspect{s.elections(), s.entries(slices.ContainsFunc(groups, (*trial).showsFollowerLogs)), s.data(groups), s.clients()}
	isOfSteps := !slices.ContainsFunc(groups, func(t *trial) bool { return t.hasOnlyCalls })
	if isOfSteps && s.isOwnRecording() && s.MaxCommit > 0 {
		all = append(all, s.majorities())
	}
	for _, a := range all {
		if !slices.ContainsFunc(s.Aspects, func(known Aspect) bool { return known.Topic == a.Topic }) {
			s.Aspects = append(s.Aspects, a)
		}
	}
	s.coverRecords(groups)
	order := []string{TopicElections, TopicEntries, TopicData, TopicClients}
	rank := func(a Aspect) uint { return uint(slices.Index(order, a.Topic)) } // other topics go last
	slices.SortStableFunc(s.Aspects, func(a, b Aspect) int { return cmp.Compare(rank(a), rank(b)) })
}

// isOwnRecording reports whether the author of the Raft has chosen the lines, unlike those of a production system's log.
func (s *Summary) isOwnRecording() bool { return s.Unseen != nil }

// checked reports whether a rule about any of the topics was decided. Rules that the options leave out do not count.
func (s *Summary) checked(topics ruletopic.Set) bool { return decidedIn(s.Coverage).about(topics) }

func (s *Summary) elections() Aspect {
	if !s.checked(ruletopic.Leaders | ruletopic.SingleVote) {
		return Aspect{Topic: TopicElections, Text: "elections"}
	}
	what := "elections"
	if s.Restarts > 0 && s.checked(ruletopic.Restarts) {
		what += " and restarts"
	}
	servers := fmt.Sprintf("%d servers", s.Servers)
	if s.Servers == 1 {
		servers = "1 server"
	}
	return Aspect{Topic: TopicElections, Checked: true, Text: what + " of " + servers}
}

// entries says how much of the replication was checked. The last indexes that a production system prints at an election or a start
// do not count. An empty case ends in "not checked".
func (s *Summary) entries(showsFollowerLogs bool) Aspect {
	switch {
	case s.isOwnRecording() && s.Unseen.way == viaCalls: // only RPCs were recorded; [Summary.coverCalls] replaces the answer
	case s.isOwnRecording() && !(showsFollowerLogs && s.Unseen.shown.has(everyStep)): // then a missing line explains any commit
		if s.keepsCommits() {
			return Aspect{Topic: TopicEntries, Checked: true, Text: "that each new leader has the committed entries"}
		}
	case !showsFollowerLogs: // a leader's commit index alone says nothing of replication
	case s.checked(ruletopic.Commits):
		return Aspect{Topic: TopicEntries, Checked: true, Text: "replication and commits"}
	case s.checked(ruletopic.Batches):
		return Aspect{Topic: TopicEntries, Checked: true, Text: "the batches that several logs have"}
	}
	return Aspect{Topic: TopicEntries, Text: "the replication of entries"}
}

// tallyOf returns how often a rule was decided. That is never if the options leave it out.
func (s *Summary) tallyOf(r *spec.Rule) Coverage {
	if at := slices.IndexFunc(s.Coverage, func(c Coverage) bool { return c.Rule == r }); at >= 0 {
		return s.Coverage[at]
	}
	return Coverage{}
}

// keepsCommits reports whether Leader Completeness was decided for each leader, and there was a commit that one could have lacked.
func (s *Summary) keepsCommits() bool {
	c := s.tallyOf(&invariants.LeaderCompleteness.Rule)
	couldHaveFailed := s.MaxCommit > 0 && s.Elections > 1
	isDecidedForEach := c.Assumed == 0 && c.Verified >= s.Elections
	return couldHaveFailed && isDecidedForEach
}

func (s *Summary) majorities() Aspect {
	c := s.tallyOf(spec.CommitQuorum)
	isCounted := s.Unseen.shown.has(everyStep) && c.Verified > 0 && c.Assumed == 0
	return Aspect{Topic: votersGap.Topic, Checked: isCounted, Text: "the majorities of commits"}
}

func (s *Summary) data(groups []*trial) Aspect {
	if s.checked(ruletopic.Data) {
		return Aspect{Topic: TopicData, Checked: true, Text: "the hashes of their state machines"}
	}
	isCompared := func(t *trial) bool { return t.appliedEntries.compared && !t.hasOnlyCalls }
	if slices.ContainsFunc(groups, isCompared) && s.tallyOf(&invariants.StateMachineSafety.Rule).Verified > 0 {
		return Aspect{Topic: TopicData, Checked: true, Text: "that the servers apply the same entries"}
	}
	if s.Account != nil && s.Account.Compared > 0 {
		return Aspect{Topic: TopicData, Checked: true, Text: "the copies of partitions on several brokers"}
	}
	return Aspect{Topic: TopicData, Text: "whether the servers hold the same data"}
}

func (s *Summary) clients() Aspect {
	switch {
	case s.Account != nil && s.Account.Clients != nil:
		return Aspect{Topic: TopicClients, Checked: true, Text: "what clients were told"}
	case s.checked(ruletopic.Acknowledgements) && s.checked(ruletopic.Reads):
		return Aspect{Topic: TopicClients, Checked: true, Text: "acknowledgements and reads"}
	}
	return Aspect{Topic: TopicClients, Text: "what clients were told"}
}

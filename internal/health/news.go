package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tracecheck/tracecheck/internal/advice"
	"github.com/tracecheck/tracecheck/internal/census"
	"github.com/tracecheck/tracecheck/internal/prose"
)

// News decides which changes of the health of a running cluster are worth a line. The zero value has reported nothing.
type News struct {
	reported situation

	// What was seen last, and since when. An outage does not begin again when more is known of it, so the phase has its own time.
	seen       situation
	seenSince  time.Time
	phase      Word
	phaseSince time.Time

	leftAt time.Time // since when the reported word has not been seen
}

// A situation is the facts of [Health.Line] for which an operator would act differently. The leader is none: elections have their own lines.
type situation struct {
	word      Word
	mayBeDown bool
	troubled  string // the members in trouble
	spare     int
	service   string // such as Kafka's offline partitions
	others    int    // how many alarms and troubles there are. Their texts have numbers that keep changing
}

const (
	// settleTime is how long the lines of several servers take to show all of one change.
	settleTime = 2 * time.Second
	// doubtTime is how long the health must stay unknown. Logs often leave it open for a moment, while a server starts or stops.
	doubtTime = 15 * time.Second
	// askedElection is how long a quorum that is asked may be without a leader in an ordinary election.
	askedElection = 6 * time.Second
)

// See takes the health at some time, and reports whether to print it. A situation is printed once, after it has lasted long enough.
func (n *News) See(h *Health, now time.Time) bool {
	s := h.situation()
	if s != n.seen {
		n.seen, n.seenSince = s, now
	}
	if s.phase() != n.phase {
		if n.phase == n.reported.phase() {
			n.leftAt = now
		}
		n.phase, n.phaseSince = s.phase(), now
	}
	since := n.seenSince
	if s.phase() != n.reported.phase() {
		since = n.phaseSince
	}
	isFirst := !n.HasReported()
	// Worse healths may take turns, as for a member in a crash loop, and none may last. A down cluster still waits for an election.
	isWorse := Compare(s.word, n.reported.word) < 0 || s.word == Unknown && n.reported.word == Degraded
	isOutdated := isWorse && s.word != Down && s.phase() != n.reported.phase() && now.Sub(n.leftAt) >= doubtTime
	switch {
	case s == n.reported:
		return false
	case isFirst && h != nil && h.Groups[0].Source == Answers: // the user waits for the first answer
	case now.Sub(since) < h.patience() && !isOutdated:
		return false
	}
	n.reported = s
	return true
}

// HasReported reports whether [News.See] has ever returned true.
func (n *News) HasReported() bool { return n.reported.word != "" }

// Situation returns a text that changes exactly if the health is worth another line.
func (h *Health) Situation() string { return fmt.Sprint(h.situation()) }

// phase returns the word, with all outages as one.
func (s situation) phase() Word {
	if s.mayBeDown {
		return Down
	}
	return s.word
}

func (h *Health) situation() situation {
	if h == nil {
		return situation{word: Unknown}
	}
	a := h.Weakest()
	s := situation{word: h.Word(), mayBeDown: h.mayBeDown(), service: strings.Join(a.partitionClauses(), "\n")}
	troubled := a.voters(failing...)
	switch a.Word {
	case Unknown:
		return s
	case Down: // who is left without a leader changes with each campaign
		troubled = a.voters(Silent, Absent, Full)
	}
	s.troubled = strings.Join(slices.Sorted(slices.Values(troubled)), "\n")
	s.spare, s.others = a.Spare, len(a.Alarms)+len(a.Troubles)+len(a.Rivals)+len(a.strayCutsByPeer())
	return s
}

// patience returns how long the health must last before it is printed. A cluster takes no writes during an ordinary election either.
func (h *Health) patience() time.Duration {
	if h == nil {
		return doubtTime
	}
	a := h.Weakest()
	isCertain := a.Word == Works || a.Spare < 0
	switch {
	case a.Alarms != nil, a.Source == Answers && isCertain:
		return 0
	case a.Source == Answers:
		return askedElection
	case a.Census.IsDown(): // no election of the quorum ends that
	case a.Word == Down && !isCertain, h.mayBeDown():
		return a.System.Election()
	case a.Word == Unknown:
		return doubtTime
	}
	return settleTime
}

// mayBeDown reports whether the only servers in sight have no leader. They may also be the ones that are cut off.
func (h *Health) mayBeDown() bool {
	a := h.Weakest()
	return a.Word == Unknown && a.Guesses == nil && (a.Outage != nil || a.hasNoLeader())
}

// Line says in one line how a running cluster stands, with the word first.
func (h *Health) Line() string {
	const unknown = "The health of the cluster is unknown."
	if h == nil {
		return unknown + " The lines do not show who leads. " + strings.TrimSuffix(HowToDecide(h), ".")
	}
	a, opening := h.Weakest(), h.subject()+" is "+string(h.Word())+"."
	switch {
	case h.Word() == Works:
		opening = h.subject() + " works."
	case h.mayBeDown():
		opening = "The cluster may be down."
	case h.Word() == Unknown:
		opening = unknown
	}
	sentences := []string{opening, strings.ReplaceAll(h.Text(), atTheEnd, "") + a.margin() + a.caveat() + census.Scope(a.Census)}
	troubled := slices.DeleteFunc(slices.Clone(a.Members), func(m Member) bool { return !slices.Contains(failing, m.Condition) })
	for _, clause := range slices.Concat(a.whyUnknown(), Addresses(troubled)) {
		sentences = append(sentences, asSentence(clause))
	}
	return strings.TrimRight(strings.Join(append(sentences, HowToDecide(h)), " "), ". ")
}

// HowToDecide says in a sentence which evidence would decide a health that logs leave unknown. It is empty for any other.
func HowToDecide(h *Health) string {
	g := Group{Source: Logs, LacksLogs: true}
	if h != nil {
		g = h.Weakest().Group
	}
	ask := "ask the running cluster"
	if addresses := advice.Addresses(g.System); addresses != nil {
		ask = "pass the cluster's address (" + strings.Join(addresses, " or ") + ")"
	}
	switch {
	case h.Word() != Unknown, g.Source != Logs:
		return ""
	case g.LacksLogs:
		return "To find out, pass the whole logs of all servers, or " + ask + "."
	}
	return "To find out, " + ask + "."
}

// whyUnknown returns clauses about what the evidence lacks, if that leaves the health unknown.
func (a *Assessment) whyUnknown() []string {
	switch unseen := a.voters(Unseen); {
	case a.Word != Unknown:
		return nil
	case a.Guesses != nil:
		return []string{"the answer depends on whether " + prose.List(a.Guesses)}
	case a.Gaps != nil:
		return a.Gaps
	case unseen != nil:
		return []string{"no line shows how " + prose.List(unseen) + prose.Choose(len(unseen), " stands", " stand")}
	case a.List == Partial:
		return []string{"the evidence may not name all voters"}
	}
	return nil
}

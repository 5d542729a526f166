package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/ruletopic"
)

// This file reports the fields of Raft's RPCs that were not found in a recording of calls, and what could not be checked without
// them.

// Gap is a key of Figure 2 that was not read.
type Gap struct {
	Key   string // such as "prevLogTerm"
	Topic string // that of its [Aspect], such as "logs"
	Cost  string // what was not checked without it, such as "whether the logs match"

	// Partly: the rules had something to check all the same.
	Partly bool
}

// votersGap is the gap of a trace that contradicts the voters in its header.
var votersGap = Gap{Key: "voters", Topic: "majorities", Cost: "the majorities of elections and commits"}

// noteGaps names the keys that were not read, and how the header can supply them.
func (t *trial) noteGaps(s *Summary) {
	var missing []string
	for _, g := range t.messageCheck.Gaps() {
		if gap := (Gap{g.Key, g.Topic, g.Cost, g.Partly}); !slices.Contains(s.Gaps, gap) && len(s.Gaps) < 2*maxNotes {
			s.Gaps = append(s.Gaps, gap)
		}
		s.unread = s.unread || g.Blind // without the results of replies, hardly anything is checked
		if g.Seldom {                  // the key was found, so naming it would not help
			s.note("keys", vagueReplies(g.Cost))
			continue
		}
		missing = append(missing, g.Key)
	}
	if missing == nil {
		return
	}
	text := fmt.Sprintf(`not found: %s; the header can name a key, as in "keys":{"%s":"YourKey"}, and so can rpcrecorder's Key`,
		strings.Join(missing, ", "), missing[0])
	if slices.Contains(missing, "voteGranted") || slices.Contains(missing, "success") {
		text += `. A result may also be "!Rejected", "Status=2", or "true" if a server never answers a request that it rejects`
	}
	namesRequests := slices.ContainsFunc(t.group.Keys, func(reading string) bool { return strings.HasPrefix(reading, "inReplyTo") })
	switch {
	case !slices.Contains(missing, "matchIndex"): // the advice below is only about that key
	case namesRequests:
		text += ". It is needed for those replies whose id belongs to no request, or to several"
	default:
		text += `. If a reply names its request instead, name "requestId" and "inReplyTo"`
	}
	if unread := t.group.Unread; len(unread) > 0 {
		text += ". These fields were not read: " + strings.Join(unread[:min(len(unread), 12)], ", ")
	}
	s.note("keys", text)
}

// vagueReplies is the note about a gap whose key was found, but did not settle every reply.
func vagueReplies(cost string) string {
	return "some replies do not show whether they agree, or to what, so " + cost + " was not checked"
}

// coverCalls says what was checked in a trace of calls, where that is not what the rules alone suggest.
func (s *Summary) coverCalls() {
	lacks := func(topic string) bool {
		return slices.ContainsFunc(s.Gaps, func(g Gap) bool { return g.Topic == topic && !g.Partly })
	}
	logs := s.checked(ruletopic.Contents) && !lacks("logs")
	commits := s.checked(ruletopic.CommitQuorum) && !lacks("commits")
	switch {
	case logs && commits:
		s.Cover(Aspect{Topic: TopicEntries, Checked: true, Text: "the logs of the leaders, and the majorities of commits"})
	case logs:
		s.Cover(Aspect{Topic: TopicEntries, Checked: true, Text: "the logs of the leaders"})
	case commits:
		s.Cover(Aspect{Topic: TopicEntries, Checked: true, Text: "the majorities of commits"})
	default:
		s.Cover(Aspect{Topic: TopicEntries, Text: "the replication of entries"})
	}
	s.coverGaps()
}

// coverGaps adds one "not checked" line for each topic that has gaps, with all the keys that it needs.
func (s *Summary) coverGaps() {
	for i, g := range s.Gaps {
		var keys []string
		for _, other := range s.Gaps {
			if other.Topic == g.Topic && !slices.Contains(keys, other.Key) {
				keys = append(keys, other.Key)
			}
		}
		if slices.ContainsFunc(s.Notes, func(n Note) bool { return n.Text == vagueReplies(g.Cost) }) {
			keys = []string{"replies that show what they agree to"}
		}
		isFirstOfTopic := slices.IndexFunc(s.Gaps, func(other Gap) bool { return other.Topic == g.Topic }) == i
		if isFirstOfTopic {
			s.Cover(Aspect{Topic: g.Topic, Text: g.Cost, Needs: strings.Join(keys, " and ")})
		}
	}
	if slices.ContainsFunc(s.Notes, func(n Note) bool { return n.Topic == "voters" }) {
		s.Cover(Aspect{Topic: votersGap.Topic, Text: votersGap.Cost, Needs: "every call among fixed voters"})
	}
}

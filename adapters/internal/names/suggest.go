package names

import (
	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// suggestions are the last resort of [EventOf], for a log message that fits no known phrase. Each pattern looks for a few telling words,
// as in "we are the leader from now on". The first match counts, so the denials ("cannot become leader") come before what they deny.
// The patterns are matched against the words of the message, in lower case and with one space between them.
var suggestions = []struct {
	pattern lazy.Regexp
	event   Event
}{
	{lazy.MustCompile(`\bpre ?(vot|candida|elect|campaign)`), Event{Step: BecomePreCandidate}},
	{lazy.MustCompile(`\b(not?|cannot|unable|n t|fail\w*|abort\w*|cancel\w*) (to )?(step|bec[ao]m)`), Event{Step: Dismiss}},
	{lazy.MustCompile(`\bstep\w* (down|back)|\b(to|as|now) (a )?follower$|\b(bec[ao]m\w+|up as|switch\w* to) (a )?follower\b`), Event{Step: BecomeFollower}},
	{lazy.MustCompile(`\b(not?|cannot|unable|n t|fail\w*|error|den[iy]\w*|reject\w*|refus\w+|ignor\w+|skip\w*|abort\w*|stale|lost|already|timer)\b|(granted|success)( to| for)? false$`),
		Event{Step: Dismiss}},

	{lazy.MustCompile(`\b(bec[ao]m\w+|up as|am( now)?) (the |a )?(new )?leader\b|\bwon (the )?election`), Event{Step: BecomeLeader}},
	{lazy.MustCompile(`\b(now|elected|as|is|are) (the )?(new )?leader\b|\bleader (\w+ )?elected|\bwon\b|\b(acquir|gain|assum)\w* leadership`),
		Event{Step: BecomeLeader, Impersonal: true}},
	{lazy.MustCompile(`\b(bec[ao]m\w+|up as) (a )?candidate\b`), Event{Step: Timeout}},
	{lazy.MustCompile(`\b(start|beg[ia]n|initiat|trigger|call)\w* (\w+ ){0,2}(election|campaign)$|\belection (start|beg[ia]n)`),
		Event{Step: Timeout}},
	{lazy.MustCompile(`\b(receiv|got)\w* .*\bvote|\bvote.* from\b`), Event{Step: RequestVote, Receives: true}},
	{lazy.MustCompile(`\bgrant.*\bvot|\bvot.*\bgrant|\bvot(ed|ing) for\b|\bcast.*\bvote`), Event{Step: RequestVote, Result: spec.Holds}},

	{lazy.MustCompile(`\b(config\w*|member\w*|peer|server|voter|learner)\b.*\b(chang|added|remov)|\b(chang|add|remov)\w* (config|member|peer|server|voter)`),
		Event{Step: Reconfigure}},
	{lazy.MustCompile(`\bsnapshot`), Event{Step: InstallSnapshot, Receives: true}},
	{lazy.MustCompile(`\b(request ?vote|append ?entries|heartbeat|sen[dt]|repl(y|ied)|response|wait)`), Event{Step: Dismiss}},
	{lazy.MustCompile(`\btruncat`), Event{Step: Truncate}},
	{lazy.MustCompile(`\bappl(y|ied|ying|ies)\b`), Event{Step: Apply}},
	{lazy.MustCompile(`\bcommit`), Event{Step: AdvanceCommit}},
	{lazy.MustCompile(`\bappend|\bpropos`), Event{Step: Append}},
	{lazy.MustCompile(`^(\w+ ){0,2}` + starts + `( \w+){0,2}$|` + starts + `.*` + whatStarts + `|` + whatStarts + `.*` + starts), Event{Step: Restart}},
}

// An application starts many things. So a longer sentence is about a restart only if it names the server, or what that loads.
const (
	starts     = `\b(restart|recover|restor|start|boot|load|init)\w*`
	whatStarts = `\b(raft|node|server|replica|member|peer|broker|instance|process|service|cluster|run|test|simul|follower|state|term|vot|log|wal|disk|stor|persist)`
)

// suggestedBy returns the step that some words of a sentence suggest.
func suggestedBy(words string) Event {
	for _, s := range suggestions {
		if s.pattern().MatchString(words) {
			return s.event
		}
	}
	return Event{}
}

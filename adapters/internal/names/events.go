package names

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/ingest/lazy"
	"github.com/tracecheck/tracecheck/spec"
)

// This file works out which step of Raft a program means by the name of an event, or by a log message, in its own words. It splits the text
// into words, reduces them to stems (stems.go), and looks those up among the phrases of each step (steps.go).

var (
	// values matches what a logger fills in: "{Term}", "term=3", "[n1]", "com.acme.raft.".
	values = lazy.MustCompile(`\{[^}]*\}|\[[^\]]*\]|\S+=\S*|^\S*raft\.`)
	// circumstances matches the end of a clause that says why, where or with whom.
	circumstances = lazy.MustCompile(`(?i)[ _](up[ _]to|to|for|from|with|at|in|by|after|because|since|due|on)([ _].*|$)`)
	newRole       = lazy.MustCompile(`(?i)(?:to|>|→)[ _]*(follower|candidate|leader)`)
	// denial matches the words that may turn a sentence into its opposite.
	denial  = lazy.MustCompile(`(?i)fail|reject|refus|den[iy]|abort|cancel|ignor|skip|drop|error|lost|timed|already|\b(no|not|cannot|err)\b|n't|(\d|granted|success)[:?] false$`)
	clauses = lazy.MustCompile(`[^,;:()]+`)
	// bareNoun matches a clause that has only a noun before its circumstances, as "leader: polishing" and "leader for shard moved" do.
	bareNoun = lazy.MustCompile(`(?i)^\W*(leader|follower|candidate|term|election|timeout|commit|vote|snapshot|log|start)(\W*$| (to|for|from|with|at|in|by|on) )`)

	// The next ones are matched against the words of a name, in lower case and with one space between them.

	// accusation matches a program's own report of a broken rule. acquittal matches the words that take it back, as in "no violation".
	accusation = lazy.MustCompile(`violat|split brain|(invariant|assert|safety).* (fail|broke)`)
	acquittal  = lazy.MustCompile(`\b(no|without|zero|prevent|avoid|check|checking)\b`)
	// undelivered matches a failure of the network, as in "failed to send vote request". No server has refused anything then.
	undelivered = lazy.MustCompile(`^(\w+ )?(fail\w*|error|unable|cannot|can t|could not|couldn t)( to| while| when| in| on)? (send|receiv|deliver)|` +
		`^(\w+ )?send\w* .*(failed|error)$`)
	aboutPeer = lazy.MustCompile(`\b(peer|rpc)\b`)
)

// EventOf reads the name of an event. It tries three ways, of which only the first can be sure (certainty.go):
//
//   - every word fits one phrase, as in "became_leader";
//   - one clause of a sentence does, as in "lease expired, stepping down in favour of b";
//   - some words suggest a step, as in "we are the leader from now on".
func EventOf(name string) Event {
	text := values().ReplaceAllString(name, "")
	plain := strings.Join(split(text), " ")
	if accusation().MatchString(plain) && !acquittal().MatchString(plain) {
		return Event{Step: Accuse}
	}
	e := eventOfWords(text)
	isWhole := e != Event{} // a word such as "sent" is left for another key to complete
	if !isWhole {
		e = eventOfSentence(text, plain)
	}
	if e.Step.Topic() != NoTopic && (!isWhole || e.Impersonal || !accountsFor(e, name)) {
		e.Certainty = Likely
	}
	if e.IsMessage() && undelivered().MatchString(plain) { // any other step is what the server does about the failure
		return Event{Step: Dismiss}
	}
	timesOutOrRestarts := e.Step.Topic() == OfProcess || e.Step == Timeout && strings.HasSuffix(plain, "rpc timeout")
	if timesOutOrRestarts && aboutPeer().MatchString(plain) { // "peer recovered" is not about the server itself
		return Event{Step: Dismiss}
	}
	e.NoOp = slices.Contains(words().stemsOf(text), "noop")
	e.Resigns = Simple(name) == "resign"
	e.Reads = name == "Read" || name == "ClientRead"
	e.OfSpec = actionsOfSpec()[strings.ToLower(name)]
	if e.OfSpec || strings.EqualFold(name, e.String()) {
		e.Certainty = Stated
	}
	return e
}

// actionsOfSpec has the names of the actions of the specification, in lower case.
var actionsOfSpec = sync.OnceValue(func() map[string]bool {
	all := map[string]bool{"snapshot": true}
	for _, kind := range []spec.Kind{spec.Observe, spec.Timeout, spec.ClientRequest} {
		all[strings.ToLower(kind.String())] = true
	}
	for t := spec.RequestVoteRequest; t < spec.NumMessageTypes; t++ {
		all[strings.ToLower(spec.ActionName(spec.Send, t))] = true
		all[strings.ToLower(spec.ActionName(spec.Receive, t))] = true
	}
	return all
})

// eventOfSentence suggests a step for a name in which some words fit no phrase. plain has its words. The last clause that names a step
// counts, since the earlier ones give the reason. If a denial follows it, the patterns must decide.
func eventOfSentence(name, plain string) Event {
	for _, clause := range slices.Backward(clauses().FindAllString(name, -1)) {
		e := cmp.Or(eventOfWords(clause), eventOfWords(circumstances().ReplaceAllString(clause, "")))
		isAboutSteps := e.Step.Topic() > OfState && e.Step != ChangeRole && !bareNoun().MatchString(clause)
		isDenied := e.Result != spec.Fails && denial().MatchString(name[strings.Index(name, clause):])
		if isAboutSteps && !isDenied {
			return e
		}
	}
	return suggestedBy(plain)
}

// eventOfWords reads a name in which every word counts.
func eventOfWords(name string) Event {
	v, simple := words(), Simple(name)
	all := v.stemsOf(name)
	has := func(stems ...string) bool {
		return slices.ContainsFunc(stems, func(stem string) bool { return slices.Contains(all, stem) })
	}
	whole := v.phrase(all)
	onlyRoles := len(without(all, "change", "become", "state", "term", "follower", "candidate", "leader")) == 0
	switch {
	case has("drop") && !has("conflict", "leader", "follower", "log"): // the network has lost or copied a message
		return Event{Step: Ignore}
	case onlyRoles && newRole().MatchString(name):
		return v.phrase(append([]string{"become"}, v.stemsOf(newRole().FindStringSubmatch(name)[1])...))
	case whole.Step == AppendEntries && strings.Contains(simple, "appended"), simple == "appendrecords":
		return Event{Step: Append}
	case whole.Step != Unknown && !whole.IsMessage():
		isNews := strings.Contains(simple, "newleader") || slices.Contains(split(name), "is")
		whole.Impersonal = whole.Step == BecomeLeader && isNews && !has("become")
		return whole
	case has("dismiss") && !has("yes", "down", "truncate"):
		return Event{Step: Dismiss}
	}
	return messageOfWords(name, all)
}

// messageOfWords reads a name that may have words for the direction and the result of a message. all are its stems.
func messageOfWords(name string, all []string) Event {
	has := func(stem string) bool { return slices.Contains(all, stem) }
	rest := without(all, "send", "receive", "respond", "response", "request", "ack", "result", "yes", "no")
	e := Event{
		Step:     words().phrase(rest).Step,
		Sends:    has("send") || has("respond"),
		Receives: has("receive"),
		Request:  has("request"),
		Response: has("response") || has("respond") || has("ack") || has("result"),
	}
	spelt := split(name)
	isCast := e.Step == RequestVote && (slices.Contains(spelt, "voted") || slices.Contains(spelt, "cast"))
	if has("yes") || has("no") || isCast {
		e.Result = spec.Is(!has("no"))
	}
	switch {
	case e.Step == Append && slices.Contains(spelt, "appended") && e.Result == spec.Unknown: // "request_appended" is a client's
		return Event{Step: Append}
	case e.Step == Append, slices.Equal(rest, []string{"entries"}), len(rest) == 0 && has("ack"):
		e.Step = AppendEntries
	case e.Step == Snapshot:
		e.Step = InstallSnapshot
	case e.IsMessage():
	case e.Result == spec.Fails && (e.Step != Unknown || has("log")):
		return Event{Step: Dismiss}
	case has("timeout") && has("reset"), has("next"), has("match"): // timers and a leader's bookkeeping
		return Event{Step: Dismiss}
	case len(rest) > 0:
		e = words().phrase(without(all, "send", "receive", "yes"))
		mayBeOfPeer := has("send") || has("receive") && e.Step == BecomeLeader // "sent step down", "received election won"
		if mayBeOfPeer && e.Step.Topic() != NoTopic {
			e.Certainty = Likely
		}
	}
	return e
}

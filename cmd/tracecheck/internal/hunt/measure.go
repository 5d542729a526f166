package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
)

// Before its first fault, a hunt checks that it can read the servers' messages, and measures their election timeout. The waits of
// the faults that follow are multiples of that timeout.

// firstPatience is how long the hunt waits for an election while it does not know the election timeout.
const firstPatience = 30 * time.Second

// minTimeout keeps the scenes slower than the scheduler of a busy machine.
const minTimeout = 100 * time.Millisecond

// awaitFirstLeader waits for the first AppendEntries, and sends writes meanwhile. If a write succeeds first, there is a leader whose
// messages the hunt does not recognise, so it gives up.
func (r *run) awaitFirstLeader() {
	const pause = 2 * time.Second
	r.doing = "waiting for the first leader"
	for end := r.now() + firstPatience; !r.until(pause, func() bool { return r.leader != "" }) && !r.stopped; {
		switch overdue := r.now() >= end; {
		case r.lastWrite > 0 && r.count > 0:
			r.cannotRead("a write has succeeded, but no message was recognised as AppendEntries")
		case overdue && r.count == 0:
			r.giveUp("no leader within %v, on a whole network: the servers sent each other no message", firstPatience)
		case overdue:
			r.cannotRead(fmt.Sprintf("no leader within %v, on a whole network: no message was recognised as AppendEntries", firstPatience))
		}
		for _, name := range r.names {
			r.call(name, write, r.newKey())
		}
	}
}

// cannotRead gives up, and shows one message of each type that was not recognised.
func (r *run) cannotRead(why string) {
	const shown = 4
	var types, examples []string
	for _, m := range r.since(0, only(spec.NoMessage)) {
		if !slices.Contains(types, m.name.Kind) && len(types) < shown {
			types, examples = append(types, m.name.Kind), append(examples, child.Shortened(m.body))
		}
	}
	if types != nil {
		why += fmt.Sprintf(`. The hunt cannot read %s. Name the kinds and keys of your messages, as in `+
			`--header '{"kinds":{"AppendEntriesRequest":%q},"keys":{"term":"YourKey"}}'`, prose.List(examples), types[len(types)-1])
	}
	r.giveUp("%s", why)
}

// measureTimeout waits until all follow one leader, cuts all links, and takes the longest time until a server asks for votes.
// A follower may wait far longer than a candidate.
func (r *run) measureTimeout() {
	const settledAnswers, enoughSamples = 2, 5
	r.awaitFirstLeader()
	r.doing = "measuring the election timeout"
	r.until(firstPatience/6, func() bool {
		return !slices.ContainsFunc(r.followers(), func(s *server) bool { return s.answers < settledAnswers })
	})
	patience := firstPatience
	if r.since(0, only(ask, preAsk)) == nil && r.since(0, only(spec.NoMessage)) != nil {
		patience /= 4 // the first election has probably not been recognised
	}
	r.impose("cut all links, to measure the election timeout", only())
	cut, asked := r.now(), map[string]time.Duration{}
	var longest, ofLeader time.Duration // the leader has to step down first, so it counts only if nobody else asks
	samples := 0
	r.wanted = func(m *message) bool {
		waited := r.now() - max(asked[m.from], cut)
		if m.is(ask, preAsk) && m.from == r.leader {
			ofLeader = cmp.Or(ofLeader, waited)
		} else if m.is(ask, preAsk) {
			if asked[m.from] = r.now(); waited > longest/20 { // otherwise it is the same round, to the next voter
				longest, samples = max(longest, waited), samples+1
			}
		}
		return false
	}
	r.until(patience, func() bool {
		allHaveAsked := len(asked) >= len(r.followers())
		return allHaveAsked && samples >= enoughSamples || longest+ofLeader > 0 && r.now()-cut > 4*max(longest, ofLeader, time.Second)
	})
	if r.wanted = nil; longest+ofLeader == 0 {
		r.cannotRead(fmt.Sprintf("no server asked for votes within %v after all links were cut", patience))
		return
	}
	r.timeout = max(cmp.Or(longest, ofLeader), minTimeout)
}

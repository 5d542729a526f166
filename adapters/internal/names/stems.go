package names

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// This file reduces the name of an event to a sorted set of stems, so that [EventOf] can look it up however it is worded. A stem is the
// one word that stands for a group of synonyms. "BecameLeader" and "node_promoted_to_leader" both become "become leader".

// stems has one group of synonyms on each line, with the stem first. The lines that begin with "-" list filler words, which are dropped.
// The words after a "|" only come close, so a name with one of them is never sure: to start an election timer is not to time out.
const stems = `
- a an the to as at of for in on is has have with and my i new raft kraft node server rpc msg message event index indices offset high machine
- sm fsm local reached fired expired elapsed cast suffix graceful gracefully handler decision decided info now its own current successfully triggered into back
- disk storage persistent hard kv resolve replica | from by was peer inject
log wal
quorum majority
remove delete
send sent sending tx out outbound outgoing broadcast broadcasting enqueue
receive received receiving recv recvd rcv rx handle handled handling deliver delivered delivery got process processed inbound incoming counted
respond responded responding replied replying
response resp reply res rsp answer
request req args requested requesting
yes grant granted granting accept accepted ok success succeeded
no deny denied denying reject rejected rejecting refuse refused fail failed failure nack mismatch not inconsistent inconsistency diverge divergence already
dismiss stale ignored ignoring skip skipped discard discarded redirect redirected forward forwarded backoff backtrack decrement blocked deferred retry
drop dropped dropping duplicate duplicated dup delay delayed undeliverable reorder
run sim simulation simulator scenario test cluster trace meta metadata header setup
start started starting begin began begins init initial initialized initialize boot booted bootstrap startup
end ended done finish finished complete completed final
restart restarted restarting reboot rebooted
recover recovered recovery revive restore restored online | recovering restoring
stop stopped stopping crash crashed kill killed shutdown shutting offline halt
become became becomes becoming promote demote return
change changed transition transitioned update updated convert converted revert fallback set
advance advanced advancing bump bumped increment increase raise adopt adopted
state role status dump
discover discovered learn learned recognized seen detected saw see found recognised known
higher newer greater larger
won win wins elected elect
election candidacy
timeout | timer timers
step stepped stepping steps
resign resigned resigning resignation
leader leadership
term epoch
vote votes voted voting
append appended appending
entries records
entry record
propose proposed proposal submit submitted produce
command cmd put op
commit committed committing watermark hwm hw
apply applied applying execute
truncate truncated truncating truncation rollback
conflict conflicting
overwrite overwritten
store stored
persist persisted save saved fsync flush sync
replicate replicated replication
heartbeat heartbeats hb
ack acked acknowledged
install installed
take taken took created
compact compacted compaction
config configuration membership
observe observed`

type vocabulary struct {
	stems   map[string]string
	loose   map[string]bool  // the words that only come close to their stem
	phrases map[string]Event // by their sorted stems
}

var words = sync.OnceValue(func() *vocabulary {
	v := &vocabulary{stems: make(map[string]string), loose: make(map[string]bool), phrases: make(map[string]Event)}
	for line := range strings.Lines(stems) {
		exact, near, _ := strings.Cut(line, "|")
		same := strings.Fields(exact)
		for i, word := range append(same, strings.Fields(near)...) {
			v.stems[word], v.loose[word] = same[0], i >= len(same)
		}
	}
	for step, row := range steps {
		v.add(row.name+","+row.sure, Event{Step: Step(step)})
		v.add(row.likely, Event{Step: Step(step), Certainty: Likely})
	}
	return v
})

// add enters a list of phrases. A phrase keeps its first meaning.
func (v *vocabulary) add(list string, means Event) {
	for phrase := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' }) {
		for _, word := range split(phrase) {
			v.stems[word] = cmp.Or(v.stems[word], word)
		}
		key := strings.Join(v.stemsOf(phrase), " ")
		v.phrases[key] = cmp.Or(v.phrases[key], means)
	}
}

// compounds rewrites the words that belong together. In prose, "leader elected" is a passive, which any server may log.
var compounds = strings.NewReplacer("no_op", "noop", "no-op", "noop", "NoOp", "Noop", "NO_OP", "NOOP",
	"timed out", "timeout", "timed_out", "timeout", "TimedOut", "Timeout", "TIMED_OUT", "TIMEOUT",
	"TimeoutNow", "Timeoutnow", "timeoutNow", "timeoutnow", "timeout_now", "timeoutnow", "TIMEOUT_NOW", "TIMEOUTNOW",
	"eader elected", "eader was elected", "eader Elected", "eader was elected", "EADER ELECTED", "EADER WAS ELECTED")

var acronym = lazy.MustCompile(`(\p{Lu})(\p{Lu}\p{Ll})`)

var word = lazy.MustCompile(`\p{Lu}?[\p{Ll}\d]+|[\p{Lu}\d]+(?:\P{L}|$)|\pL`)

// split returns the words of a name in lower case, without those that have digits, such as the name of a server.
func split(name string) (all []string) {
	for _, w := range word().FindAllString(acronym().ReplaceAllString(compounds.Replace(name), "$1 $2"), -1) {
		if !strings.ContainsAny(w, "0123456789") {
			all = append(all, Simple(w))
		}
	}
	return all
}

// stemsOf returns the sorted stems of a name. An unknown word is its own stem.
func (v *vocabulary) stemsOf(name string) (all []string) {
	for _, w := range split(name) {
		parts := v.unglue(w)
		if parts == nil {
			parts = []string{w}
		}
		all = append(all, parts...)
	}
	slices.Sort(all)
	return without(slices.Compact(all), "-")
}

// unglue returns the stems of a word such as "becomeleader", or nil if it is not made of known words.
func (v *vocabulary) unglue(w string) []string {
	const shortest, longest = 3, 40
	if stem, ok := v.stems[w]; ok {
		return []string{stem}
	}
	for _, ending := range []string{"s", "ed", "ing"} {
		root, has := strings.CutSuffix(w, ending)
		if stem := cmp.Or(v.stems[root], v.stems[root+"e"]); has && len(root) >= shortest && stem != "" {
			return []string{stem}
		}
	}
	for n := len(w) - shortest; n >= shortest && len(w) <= longest; n-- {
		if stem, ok := v.stems[w[:n]]; ok {
			if rest := v.unglue(w[n:]); rest != nil {
				return append(rest, stem)
			}
		}
	}
	return nil
}

func without(all []string, some ...string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(some, s) })
}

// phrase looks up some stems, if need be without the nouns that a name may add.
func (v *vocabulary) phrase(all []string) Event {
	for _, nouns := range [...][]string{nil, {"entry", "entries"}, {"log"}, {"term", "state"}} {
		all = without(all, nouns...)
		if e, ok := v.phrases[strings.Join(all, " ")]; ok {
			return e
		}
	}
	return Event{}
}

// Words returns the words of a name in lower case, as "received" and "at" for receivedAt.
func Words(name string) []string { return split(name) }

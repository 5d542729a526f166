package kraftcheck

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/spec"
)

// walk is a random behaviour of KRaft.tla, with the lines that it writes.
type walk struct {
	*Follower
	*rand.Rand
	events  []Event
	changes map[uint64]string // the LeaderChange of each epoch, for [disksOf]
}

func (w *walk) say(e Event) {
	e.Source.Ref = spec.Ref(len(w.events) + 1)
	w.events = append(w.events, e)
}

func (w *walk) transition(action string, i int, args ...any) bool {
	next := w.successors(action, append([]any{i}, args...)...)
	if len(next) == 0 {
		return false
	}
	w.state = next[w.IntN(len(next))]
	role, _ := w.in(w.state, "role", i).Text()
	e := Event{Action: "Transition", Server: i, To: &State{Role: role, Epoch: uint64(w.number("epoch", i)), Leader: new(w.number("leader", i))}}
	if action == "Restart" {
		e.Action, e.Founder = "Start", &i
	}
	w.say(e)
	return true
}

// campaign lets c ask some servers for their votes, and lead for a while if it wins.
func (w *walk) campaign(c int) {
	w.transition("Restart", c, 3)
	w.transition("BecomeCandidate", c)
	r := Request{Candidate: c, Epoch: uint64(w.number("epoch", c)), LastEpoch: lastEpoch(w.logIn(w.state, c))}
	granting := fmt.Sprint(c)
	for _, i := range w.some() {
		if w.transition("LearnEpoch", i, r.Epoch) && w.try("Grant", i, c, r.Epoch, -1, false) {
			w.say(Event{Action: "Grant", Server: i, Request: &r})
			granting += fmt.Sprint(i)
		}
	}
	if !w.transition("BecomeLeader", c) {
		return
	}
	w.changes[r.Epoch] = fmt.Sprintf("L%d:%s:12345", r.Epoch, granting)
	w.take("AppendLeaderChange", c)
	w.take("AppendData", c)
	for _, i := range w.some() {
		if w.transition("Follow", i, r.Epoch, c) && w.IntN(3) > 0 {
			missing := w.IntN(2)
			w.fetch(i, func(log []record) int { return len(log) - missing })
		}
	}
	if w.try("AdvanceHighWatermark", c) {
		w.say(Event{Action: "FirstCommit", Server: c})
	}
}

func (w *walk) some() (servers []int) {
	for _, n := range w.Perm(len(w.servers))[w.IntN(3):] {
		servers = append(servers, w.servers[n])
	}
	return servers
}

func (w *walk) disks() (logs []string) {
	for _, i := range w.servers {
		var words []string
		log := w.logIn(w.state, i)
		for n, r := range log {
			if r.epoch > lastEpoch(log[:n]) {
				words = append(words, w.changes[r.epoch])
			} else {
				words = append(words, fmt.Sprint("D", r.epoch))
			}
		}
		logs = append(logs, strings.Join(words, " "))
	}
	return logs
}

// TestWalks: the proposal explains both the lines and the disks that a random behaviour of five voters leaves.
func TestWalks(t *testing.T) {
	seeds, five := uint64(200), []int{1, 2, 3, 4, 5}
	if testing.Short() {
		seeds = 3
	}
	walker, f := New(t.Context()), New(t.Context())
	for seed := range seeds {
		w := walk{Follower: walker, Rand: rand.New(rand.NewPCG(seed, 0)), changes: map[uint64]string{}}
		w.begin(five, five, nil)
		for _, i := range five {
			w.transition("Restart", i, 3)
		}
		for range 25 {
			w.campaign(1 + w.IntN(5))
		}
		assert.NotEmpty(t, w.changes)
		f.Refusal = nil
		f.Lines(w.events)
		assert.Empty(t, outcome(f), "the lines of seed %d", seed)
		f.Refusal = nil
		f.Disks(disksOf(w.disks()...))
		assert.Empty(t, outcome(f), "the disks of seed %d: %q", seed, w.disks())
	}
}

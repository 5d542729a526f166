package hunt

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
)

// clients read, write and compare-and-set registers. Each value is written once, so that a read shows which write it saw.
type clients struct {
	calls     map[string]*call // by the name of the client that waits
	free      []int            // the clients that are between two calls
	lastID    int              // of all requests
	lastValue int              // that any of them writes
	highest   int              // of the clients

	openWrites int // those whose outcome is unknown, and all changes of the voters, since these get no answer

	busy      bool // clients call at random, beside those of a scene
	calling   bool // the timer for their next call is set
	key       int  // the current one
	keyCalls  int
	latest    [keys]int  // the value that each was last seen to have
	differs   [keys]bool // its last read has found another
	unread    [keys]bool // no read has begun and succeeded since its last successful write
	writtenAt [keys]int  // lastID when that write succeeded
	lastWrite int        // the id of the latest write that has succeeded
	lastKey   int        // of the last write that has succeeded
	tried     [keys]bool // a write was sent. Even one that was rejected may have taken effect
	lastError string     // the latest answer that was no success
	lastCall  *call
}

func newClients() clients { return clients{calls: map[string]*call{}} }

// call is one operation of a client. It waits for its answer until the run ends, since a late "ok" is a promise too.
type call struct {
	script.Step
	client, id int
	value      any // for the history: nil, the value, or [old, new]
	done       bool
}

const read, write = script.Read, script.Write

const (
	callsPerTimeout = 8
	maxCallsPerSec  = 25
	callsPerKey     = 20          // in a row
	keys            = script.Keys // they are used in turn, so that snapshots do not grow
	inFlight        = 8           // calls of a burst at a time
	oddsOfOldKey    = 0.15        // that a call reads any key that has a value, which may have come through a snapshot
)

// keepBusy lets clients call at random, until busy is cleared.
func (r *run) keepBusy() {
	if r.busy = true; r.calling {
		return
	}
	r.calling = true
	pause := max(r.timeouts(1.0/callsPerTimeout), time.Second/maxCallsPerSec)
	r.after(time.Duration(r.rand.ExpFloat64()*float64(pause)), func() {
		if r.calling = false; r.busy {
			node := pick(r, r.names)
			r.callAny(pick(r, []string{node, cmp.Or(r.leader, node)}))
			r.keepBusy()
		}
	})
}

// callAny begins a random operation.
func (r *run) callAny(node string) {
	if r.keyCalls++; r.keyCalls > callsPerKey {
		r.newKey()
	}
	if old := r.rand.IntN(keys); r.latest[old] != 0 && r.happens(oddsOfOldKey) {
		r.call(node, read, old)
		return
	}
	r.call(node, pick(r, []script.Verb{read, read, write, write, script.CAS}), r.key)
}

func (c *clients) newKey() int {
	c.key, c.keyCalls = (c.key+1)%keys, 0
	return c.key
}

// spareWrittenKeys turns to a key that was never written, if there is one, so that further calls hide no loss.
func (c *clients) spareWrittenKeys() {
	for range keys {
		if !c.tried[c.newKey()] {
			return
		}
	}
}

// call begins an operation. Clients reach every server that runs, whatever the network between the servers does.
func (r *run) call(node string, f script.Verb, key int) *call {
	r.flush()
	step := script.Step{Do: f, Server: cmp.Or(node, r.names[0]), Key: key}
	if f != read {
		r.lastValue++
		step.Value = r.lastValue
	}
	if f == script.CAS {
		step.Old = r.latest[key]
	}
	r.lastCall = &call{done: true}
	r.send(step, nil)
	return r.lastCall
}

// invoke performs the step of a client.
func (r *run) invoke(step script.Step) {
	r.lastID++
	r.lastValue = max(r.lastValue, step.Value)
	c := &call{Step: step, client: r.freeClient(), id: r.lastID}
	body := fmt.Appendf(nil, `{"type":%q,"msg_id":%d,"key":%d`, c.Do, c.id, c.Key)
	switch c.Do {
	case write:
		c.value, body = c.Value, fmt.Appendf(body, `,"value":%d`, c.Value)
	case script.CAS:
		c.value, body = []int{c.Old, c.Value}, fmt.Appendf(body, `,"from":%d,"to":%d`, c.Old, c.Value)
	}
	r.calls[c.name()], r.lastCall = c, c
	if c.Do != read {
		r.openWrites++
	}
	r.tried[c.Key] = r.tried[c.Key] || c.Do == write
	r.recordCall(c, "invoke")
	r.give(r.servers[c.Server].life, r.envelope(c.name(), c.Server, append(body, '}')))
}

func (c *call) name() string { return fmt.Sprint("c", c.client) }

func (c *clients) freeClient() int {
	if len(c.free) == 0 {
		c.highest++
		return c.highest
	}
	client := c.free[0]
	c.free = c.free[1:]
	return client
}

// Maelstrom's codes of the errors after which an operation has certainly had no effect.
var definite = []int64{1, 10, 11, 12, 14, keyDoesNotExist, 21, 22, 30}

const keyDoesNotExist = 20

// answered takes a message to a client.
func (r *run) answered(client string, body gjson.Result) {
	c := r.calls[client]
	if c == nil || body.Get("in_reply_to").Int() != int64(c.id) {
		return
	}
	kind, code := body.Get("type").Str, body.Get("code").Int()
	switch {
	case kind == string(c.Do)+"_ok":
		r.succeeded(c, body.Get("value"))
	case kind == "error" && code == keyDoesNotExist && c.Do == read:
		r.succeeded(c, gjson.Result{})
	case kind == "error" && slices.Contains(definite, code):
		r.lastError = child.Shortened(body.Raw)
		r.tell("answers step %d with error %d", r.numberOf(c.ID), code)
		r.current().refuses = true
		r.complete(c, "fail")
	default:
		r.lastError = child.Shortened(body.Raw)
		r.complete(c, "info")
	}
}

func (r *run) succeeded(c *call, value gjson.Result) {
	r.operations++
	if c.Do == read {
		c.value = json.RawMessage(cmp.Or(value.Raw, "null"))
		r.unread[c.Key] = r.unread[c.Key] && c.id <= r.writtenAt[c.Key]
		r.differs[c.Key] = value.Int() != int64(r.latest[c.Key])
		r.tell("answers the read of step %d with %s", r.numberOf(c.ID), c.value)
	} else {
		r.latest[c.Key], r.lastWrite = c.Value, max(r.lastWrite, c.id)
		r.unread[c.Key], r.writtenAt[c.Key], r.lastKey = true, r.lastID, c.Key
		r.tellConfirmed(c)
	}
	r.complete(c, "ok")
}

// complete ends an operation. A client that does not know its result makes no further call.
func (r *run) complete(c *call, result string) {
	c.done = true
	delete(r.calls, c.name())
	if result != "info" {
		r.free = append(r.free, c.client)
		if c.Do != read {
			r.openWrites--
		}
	}
	r.recordCall(c, result)
}

// abandonCalls ends those that were never answered.
func (r *run) abandonCalls() {
	for _, c := range slices.SortedFunc(maps.Values(r.calls), func(a, b *call) int { return a.id - b.id }) {
		r.complete(c, "info")
	}
}

func (r *run) recordCall(c *call, kind string) {
	at := r.now() + time.Duration(r.record.history.lines) // no two lines have the same time, even while the virtual clock stands still
	r.record.add(&r.record.history, encode(struct {
		Process int    `json:"process"`
		Type    string `json:"type"`
		F       string `json:"f"`
		Value   [2]any `json:"value"`
		Node    string `json:"node"`
		Time    int64  `json:"time"`
	}{c.client, kind, string(c.Do), [2]any{c.Key, c.value}, c.Server, int64(at)}))
}

// do makes calls one after the other, and waits a moment for each.
func (r *run) do(node string, key int, fs ...script.Verb) {
	for _, f := range fs {
		c := r.call(node, f, key)
		r.until(r.timeouts(0.5), func() bool { return c.done })
	}
}

// callEach sends the leader a call for each of some keys, a few at a time. It stops if they are not answered.
func (r *run) callEach(f script.Verb, keys []int) {
	var open []*call
	awaitFewerThan := func(n int) bool {
		return r.until(r.timeouts(2), func() bool {
			open = slices.DeleteFunc(open, func(c *call) bool { return c.done })
			return len(open) < n
		})
	}
	for _, key := range keys {
		if !awaitFewerThan(inFlight) {
			return
		}
		open = append(open, r.call(r.leader, f, key))
	}
	awaitFewerThan(1)
}

// readBack reads each key that was written since it was last read, which shows lost writes. It reports whether it could.
func (r *run) readBack() bool {
	var written []int
	for key, unread := range r.unread {
		if unread {
			written = append(written, key)
		}
	}
	r.callEach(read, written)
	r.callEach(read, slices.DeleteFunc(written, func(key int) bool { return !r.differs[key] })) // one read cannot prove a loss
	return !slices.Contains(r.unread[:], true)
}

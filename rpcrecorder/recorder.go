// Package rpcrecorder checks any Raft in a Go test from its RPCs alone. Users are meant to call it. It needs one line in the
// place that all calls pass:
//
//	rec := rpcrecorder.New(t, 0, 1, 2) // the voters
//	…
//	ok := peer.Call(method, args, reply)
//	rec.Call(me, to, args, reply)
//
// [Recorder.State] adds the servers' states, which show much more. When the test ends, it fails if Raft does not allow what the servers said. The requests and replies are your own
// structs: their fields are matched with Figure 2 of the paper in any spelling. See docs/recorders.md.
package rpcrecorder

import (
	"fmt"
	"io"
	"maps"
	"os"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/tracecheck/tracecheck/internal/testtrace"
)

// Recorder writes the calls of one cluster. Its methods may be called at the same time. A nil Recorder records nothing,
// so the hook may stay in code that also runs outside of tests.
type Recorder struct {
	mu   sync.Mutex // held while a line is written
	w    io.Writer
	err  error
	test testing.TB // nil unless it was made by [New]
}

// New begins the trace of a cluster, and has it checked when the test ends. Each call begins another cluster.
//
// The voters are named as in [Recorder.Call]; a single slice stands for its elements. Leave them out if they change
// during the test. Majorities are then not checked.
func New(t testing.TB, voters ...any) *Recorder {
	t.Helper()
	r := NewWriter(testtrace.New(t), voters...)
	r.test = t
	return r
}

// NewWriter begins a trace that is written to w, for `tracecheck check`. Each line is one call of w.Write.
func NewWriter(w io.Writer, voters ...any) *Recorder {
	var list any = voters
	if len(voters) == 1 && reflect.ValueOf(voters[0]).Kind() == reflect.Slice {
		list = voters[0]
	}
	r := &Recorder{w: w}
	line := []byte(`{"tracecheck":1,"complete":true,"voters":[`)
	for i, voter := range reflect.ValueOf(list).Seq2() {
		if i.Int() > 0 {
			line = append(line, ',')
		}
		line = appendName(line, voter.Interface())
	}
	line = append(line, ']')
	if reflect.ValueOf(list).Len() > 0 { // states are checked as a whole run, which needs the voters
		line = append(line, `,"wholeRun":true`...)
	}
	r.writeHeader(append(line, '}'))
	return r
}

// Key names a field that tracecheck has not found by itself: Key("prevLogIndex", "Before"). A result may also be
// "!Rejected", "Status=2", or "true" if every reply agrees. Call it before the first call is recorded.
func (r *Recorder) Key(figure2, own string) {
	if r == nil {
		return
	}
	line := appendValue([]byte(`{"tracecheck":1,"keys":`), reflect.ValueOf(map[string]string{figure2: own}), 0)
	r.writeHeader(append(line, '}'))
}

// Profile says how your Raft differs from the paper, as "profile" does in the header of a trace: Profile("etcd-raft"), or
// Profile(map[string]any{"configOnApply": true}). Call it before anything is recorded.
func (r *Recorder) Profile(profile any) {
	if r != nil {
		r.writeHeader(append(appendValue([]byte(`{"tracecheck":1,"profile":`), reflect.ValueOf(profile), 0), '}'))
	}
}

// Call records a call when it has returned, before the caller acts on the reply. Record every call. If it failed, reply
// is nil or still has its zero value.
//
// If your replies are messages of their own, record each message when it is sent, as args with a nil reply.
func (r *Recorder) Call(from, to, args, reply any) {
	if r != nil {
		line := append(beginLine(from, to, args), `,"reply":`...)
		r.record(append(appendValue(line, reflect.ValueOf(reply), 0), '}'))
	}
}

// Dropped records a message that the test's network has thrown away, in place of [Recorder.Call]. Its receiver must never
// see it. That lets a finding rest on what a server cannot have known.
func (r *Recorder) Dropped(from, to, message any) {
	if r != nil {
		r.record(append(beginLine(from, to, message), `,"delivered":false}`...))
	}
}

func beginLine(from, to, args any) []byte {
	line := appendName([]byte(`{"from":`), from)
	line = appendName(append(line, `,"to":`...), to)
	line = appendString(append(line, `,"call":`...), typeName(args))
	return appendValue(append(line, `,"request":`...), reflect.ValueOf(args), 0)
}

// Restart records that a server has started again from its disk. Call it before the new instance takes part, and record
// nothing of the old one after it. The next state of that server is the one that it has loaded.
func (r *Recorder) Restart(server any) {
	if r != nil {
		r.record(append(appendName([]byte(`{"restart":`), server), '}'))
	}
}

// Applied records that a server has applied a command, which must be the same on every server that applies that index.
func (r *Recorder) Applied(server any, index uint64, command any) {
	if r != nil {
		line := fmt.Appendf(appendName([]byte(`{"server":`), server), `,"applied":{"index":%d,"entry":`, index)
		r.record(append(appendValue(line, reflect.ValueOf(command), 0), "}}"...))
	}
}

// State records the state of a server, with the keys role, term, votedFor, commitIndex, and either log or lastLogIndex and lastLogTerm.
// Call it when the server starts and after every step, under its lock and before the step's messages can arrive. Never call it on a timer.
//
// The role must be a string or have a String method. Otherwise the test fails. docs/recorders.md has the keys for snapshots,
// changing voters and asynchronous writes.
func (r *Recorder) State(server any, state map[string]any) {
	if r == nil {
		return
	}
	line := map[string]any{"server": fmt.Sprint(server)}
	maps.Copy(line, state)
	role := state["role"]
	if named, ok := role.(fmt.Stringer); ok {
		line["role"] = named.String()
	} else if role != nil && reflect.Indirect(reflect.ValueOf(role)).Kind() != reflect.String {
		// The line is still written, so that the trace does not pass as a shorter run.
		defer r.fail(fmt.Errorf(`the role %v has no name; pass "follower", "candidate" or "leader", or give %T a String method`, role, role))
	}
	r.record(appendValue(nil, reflect.ValueOf(line), 0))
}

// Run runs the tests of a package, and then prints what their traces have left unchecked, and which situations never
// occurred in any of them. It returns the exit status, which is 1 if one of the required situations is among those.
// They are named as for `tracecheck check --require-situations`.
//
//	func TestMain(m *testing.M) { os.Exit(rpcrecorder.Run(m, "figure-8")) }
//
// It also covers the recorders for etcd's and hashicorp's raft.
func Run(m *testing.M, required ...string) int {
	status := m.Run()
	if err := testtrace.SumUp(os.Stdout, required); err != nil {
		fmt.Println("tracecheck:", err)
		return max(status, 1)
	}
	return status
}

// Err returns the first write error, or the first role without a name. Recording stops after it.
func (r *Recorder) Err() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.err
}

// fail stops the recording, and fails its test.
func (r *Recorder) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		return
	}
	r.err = err
	if r.test != nil {
		r.test.Errorf("tracecheck: %v", err)
	}
}

// record writes an object with the time as its first key, so that the files of several processes can be merged.
func (r *Recorder) record(object []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err == nil {
		_, r.err = fmt.Fprintf(r.w, "{\"time\":%d,%s\n", time.Now().UnixNano(), object[1:])
	}
}

func (r *Recorder) writeHeader(line []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err == nil {
		_, r.err = r.w.Write(append(line, '\n'))
	}
}

// typeName returns the name of a request's struct. It tells a pre-vote from a vote with the same fields.
func typeName(args any) string {
	t := reflect.TypeOf(args)
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == nil {
		return ""
	}
	return t.Name()
}

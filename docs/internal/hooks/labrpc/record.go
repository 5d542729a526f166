package labrpc

// This file records the Raft lab of MIT's 6.5840 for tracecheck. It writes traces/TEST.ndjson for each test, line by line, so the
// trace outlives a tester that dies. Save it as labrpc/record.go in a copy of the lab; tracecheck help recorders has the other steps.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// trace is the recording of one test.
type trace struct {
	*os.File
	servers map[int]*instance // the latest instance of each
	ended   bool
}

// instance is a server from its start until the tester kills it.
type instance struct {
	trace  *trace
	me     int
	self   interface{} // the name of its end towards itself
	killed bool
	mutex  *Mutex // nil unless its state is watched
}

var (
	recording sync.Mutex // guards all of these, and orders the lines
	traces    = map[*testing.T]*trace{}
	runs      = map[string]int{} // by the name of a test
	instances = map[*ClientEnd]*instance{}
	receivers = map[*ClientEnd]int{}
)

type object map[string]interface{}

// Record begins a new instance of server me. The tester calls it before Make.
func Record(t *testing.T, ends []*ClientEnd, me int) {
	recording.Lock()
	defer recording.Unlock()
	if traces[t] == nil {
		runs[t.Name()]++
		must(os.MkdirAll("traces", 0o755))
		file, err := os.Create(fmt.Sprintf("traces/%s-%d.ndjson", t.Name(), runs[t.Name()]))
		must(err)
		voters := make([]int, len(ends))
		for i := range voters {
			voters[i] = i
		}
		traces[t] = &trace{File: file, servers: map[int]*instance{}}
		write(traces[t], object{"tracecheck": 1, "voters": voters, "wholeRun": true})
		write(traces[t], object{"testResult": "started"}) // it stays the last one if the tester dies
		// This shows that applied entries have lines, even if the applier never delivers one.
		write(traces[t], object{"server": me, "applied": object{"index": 0}})
		t.Cleanup(func() { recordResult(t) })
	}
	if old := traces[t].servers[me]; old != nil {
		old.killed = true
	}
	in := &instance{trace: traces[t], me: me, self: ends[me].endname}
	in.trace.servers[me] = in
	for to, end := range ends {
		instances[end], receivers[end] = in, to
	}
	write(in.trace, object{"restart": me})
}

func recordResult(t *testing.T) {
	result := "passed"
	// A test that panics is marked as failed only after its cleanup.
	if t.Failed() || bytes.Contains(debug.Stack(), []byte("\npanic(")) {
		result = "failed"
	}
	recording.Lock()
	defer recording.Unlock()
	traces[t].ended = true
	write(traces[t], object{"testResult": result})
}

// DeleteServer sets the instance aside before the tester copies its disk. It may run on, but it is no longer the server.
func (rn *Network) DeleteServer(servername interface{}) {
	recording.Lock()
	rn.mu.Lock()
	for _, in := range instances {
		in.killed = in.killed || rn.connections[in.self] == servername
	}
	rn.mu.Unlock()
	recording.Unlock()
	rn.deleteServer(servername)
}

// Call records a call. Those of a killed instance fail.
func (e *ClientEnd) Call(method string, args, reply interface{}) bool {
	recording.Lock()
	in, to := instances[e], receivers[e]
	recording.Unlock()
	if in == nil {
		return e.call(method, args, reply)
	}
	request, err := json.Marshal(args) // now, since its entries may share their memory with the log
	must(err)
	if in.mutexOf(in.me).awaitState(); !in.lives() {
		time.Sleep(100 * time.Millisecond)
		return false
	}
	answered := e.call(method, args, reply)
	if answered { // an event loop may answer before it releases its lock
		in.mutexOf(to).awaitState()
	}

	recording.Lock()
	defer recording.Unlock()
	line := object{"from": in.me, "to": to, "call": method, "request": json.RawMessage(request), "reply": reply}
	if answered = answered && !in.killed; !answered {
		line["reply"] = nil
		reflect.ValueOf(reply).Elem().Set(reflect.Zero(reflect.TypeOf(reply).Elem()))
	}
	write(in.trace, line)
	return answered
}

// mutexOf returns the lock of a server in the same test, or nil if that is not watched.
func (in *instance) mutexOf(server int) *Mutex {
	recording.Lock()
	defer recording.Unlock()
	if other := in.trace.servers[server]; other != nil {
		return other.mutex
	}
	return nil
}

func (in *instance) lives() bool {
	recording.Lock()
	defer recording.Unlock()
	return !in.killed
}

// Applied records an entry that a server has applied.
func Applied(t *testing.T, server, index int, command interface{}) {
	recording.Lock()
	defer recording.Unlock()
	write(traces[t], object{"server": server, "applied": object{"index": index, "entry": fmt.Sprint(command)}})
}

// State is what a server shows after each step. VotedFor is -1 or a nil pointer if it has not voted. The indexes count as those in
// its requests do. LastApplied is the last index that was applied, and not the next one. It is optional, and so is Log, which is only for
// tests without snapshots: the entries from index 1, each with its Term and its Command.
type State struct {
	Leader, Candidate                                                        bool
	Term, VotedFor, CommitIndex, LastApplied, LastLogIndex, LastLogTerm, Log interface{}
}

// Mutex stands in for the lock of a Raft. Whatever happens under that lock is a step.
type Mutex struct {
	sync.RWMutex
	turns  int32 // odd while it is held
	record func()

	// The lock named recording guards these.
	owner    *instance
	holders  int        // more than one only for readers
	takenAt  time.Time  // by the latest of them
	takenBy  [2]uintptr // its caller is there too, since many wrap Lock in a method
	reported bool       // a line says that it is blocked
}

// lockPatience is how long a lock may be held before a line says so.
const lockPatience = 2 * time.Second

// Watch records the state now, and then whenever the lock is released. Call it in Make, after readPersist and before any goroutine.
func (m *Mutex) Watch(peers []*ClientEnd, state func() State) {
	recording.Lock()
	in, last := instances[peers[0]], ""
	in.mutex, m.owner = m, in
	recording.Unlock()
	m.record = func() {
		s, role := state(), "follower"
		if s.Leader {
			role = "leader"
		} else if s.Candidate {
			role = "candidate"
		}
		values := object{
			"server": in.me, "role": role, "term": s.Term, "votedFor": s.VotedFor,
			"commitIndex": s.CommitIndex, "lastLogIndex": s.LastLogIndex, "lastLogTerm": s.LastLogTerm,
		}
		if s.LastApplied != nil {
			values["lastApplied"] = s.LastApplied
		}
		if s.Log != nil {
			values["log"] = s.Log
		}
		line, err := json.Marshal(values)
		must(err)
		recording.Lock()
		defer recording.Unlock()
		if string(line) != last && !in.killed {
			last = string(line)
			write(in.trace, values)
		}
	}
	m.record()
	go func() {
		for m.reportIfBlocked() {
			time.Sleep(lockPatience / 10)
		}
	}()
}

// reportIfBlocked writes its line at once, because a deadlock often hangs the tester too. It returns false once the instance has ended.
func (m *Mutex) reportIfBlocked() bool {
	recording.Lock()
	defer recording.Unlock()
	if m.owner.killed || m.owner.trace.ended {
		return false
	}
	if m.holders > 0 && !m.reported && time.Since(m.takenAt) >= lockPatience {
		m.reported = true
		write(m.owner.trace, object{"blocked": m.owner.me, "lockedAt": placeOf(m.takenBy[:])})
	}
	return true
}

func placeOf(callers []uintptr) string {
	frames := runtime.CallersFrames(callers)
	frame, _ := frames.Next()
	place := fmt.Sprintf("%s:%d in %s", filepath.Base(frame.File), frame.Line, filepath.Base(frame.Function))
	if caller, _ := frames.Next(); filepath.Dir(caller.File) == filepath.Dir(frame.File) {
		place += fmt.Sprintf(", called from %s:%d", filepath.Base(caller.File), caller.Line)
	}
	return place
}

func (m *Mutex) noteTaken() {
	var callers [2]uintptr
	runtime.Callers(3, callers[:])
	recording.Lock()
	defer recording.Unlock()
	m.holders++
	m.takenAt, m.takenBy = time.Now(), callers
}

func (m *Mutex) noteReleased() {
	recording.Lock()
	defer recording.Unlock()
	m.holders--
	if m.reported && m.holders == 0 {
		m.reported = false
		write(m.owner.trace, object{"unblocked": m.owner.me})
	}
}

// RLock is no step, but it can block the server too.
func (m *Mutex) RLock() {
	m.RWMutex.RLock()
	m.noteTaken()
}

// RUnlock undoes RLock.
func (m *Mutex) RUnlock() {
	m.noteReleased()
	m.RWMutex.RUnlock()
}

// Lock begins a step.
func (m *Mutex) Lock() {
	m.RWMutex.Lock()
	m.noteTaken()
	atomic.AddInt32(&m.turns, 1)
}

// Unlock ends a step.
func (m *Mutex) Unlock() {
	if m.record != nil {
		m.record()
	}
	atomic.AddInt32(&m.turns, 1)
	m.noteReleased()
	m.RWMutex.Unlock()
}

// awaitState holds a request or a reply back until the step that has sent it is recorded. It gives up, since its own caller may have the lock.
func (m *Mutex) awaitState() {
	if m == nil {
		return
	}
	turn := atomic.LoadInt32(&m.turns)
	for tries := 0; turn%2 != 0 && atomic.LoadInt32(&m.turns) == turn && tries < 200; tries++ {
		time.Sleep(100 * time.Microsecond)
	}
}

// write adds the time, which shows whether an election timer has fired too early. It is monotonic, since the lines are in order.
func write(to *trace, line object) {
	if line["tracecheck"] == nil {
		line["time"] = recordingBegan.UnixNano() + int64(time.Since(recordingBegan))
	}
	must(json.NewEncoder(to).Encode(line))
}

var recordingBegan = time.Now()

func must(err error) {
	if err != nil {
		panic(err)
	}
}

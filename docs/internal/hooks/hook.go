// Package hooks has the hook that records a Raft for tracecheck. Paste this file into your own package, and change this clause.
//
//	hook := NewHook("trace.ndjson", "a", "b", "c") // once for each test, with the voters
//	hook.State(me, map[string]any{"role": "leader", "term": 2, "votedFor": "a", "commitIndex": 1, "log": entries})
//	returned := hook.Call(me, peer, request)       // before a call
//	returned(reply)                                // after it, with nil if it has failed
//
// Write the state after every step, under the server's lock and before the step's messages can arrive. Never write it on a timer.
// Record nothing of an instance that the test has killed. See tracecheck help recorders.
package hooks

import (
	"encoding/json"
	"fmt"
	"os"
	"sync"
)

// Hook writes one trace. Its methods may be called at the same time.
type Hook struct {
	file *os.File
	last sync.Map // the last state of each server
}

// NewHook begins a trace. Without voters, it adds to one that another process has begun.
func NewHook(path string, voters ...any) *Hook {
	h := &Hook{file: must(os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644))}
	if len(voters) > 0 {
		must(0, h.file.Truncate(0))
		h.write(map[string]any{"tracecheck": 1, "voters": voters, "wholeRun": true})
	}
	return h
}

// State records the state of a server, unless it is unchanged.
func (h *Hook) State(server any, state map[string]any) {
	state["server"] = server
	line := must(json.Marshal(state))
	if last, _ := h.last.Swap(server, string(line)); last != string(line) {
		h.write(json.RawMessage(line))
	}
}

// Restart records that a server has started again. Its next state is the one that it has loaded from its disk.
func (h *Hook) Restart(server any) {
	h.last.Delete(server)
	h.write(map[string]any{"restart": server})
}

// Call takes a request before it is sent. Give the reply to the result, before the caller acts on it.
func (h *Hook) Call(from, to, request any) (returned func(reply any)) {
	line := message(from, to, request)
	return func(reply any) {
		line["reply"] = reply
		h.write(line)
	}
}

// Send records a request or a reply that is a message of its own, when it is sent.
func (h *Hook) Send(from, to, body any) { h.write(message(from, to, body)) }

// Applied records that a server has applied a command.
func (h *Hook) Applied(server, index, command any) {
	h.write(map[string]any{"server": server, "applied": map[string]any{"index": index, "entry": command}})
}

func message(from, to, body any) map[string]any {
	return map[string]any{"from": from, "to": to, "call": fmt.Sprintf("%T", body), "request": json.RawMessage(must(json.Marshal(body)))}
}

func (h *Hook) write(line any) { must(h.file.Write(append(must(json.Marshal(line)), '\n'))) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

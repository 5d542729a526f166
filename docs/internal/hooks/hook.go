// Package hooks has the hook that records a Raft for tracecheck. Paste this file into your own package, and change this clause.
//
//	hook := NewHook("trace.ndjson", "a", "b", "c") // once for each test, with the voters
//	hook := NewServerHook("traces", me, voters)    // or at each start, if a server is a process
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
	"path/filepath"
	"reflect"
	"regexp"
	"sort"
	"sync"
	"time"
)

// Hook writes one trace. Its methods may be called at the same time.
type Hook struct {
	mu   sync.Mutex // keeps the lines in the order of their times
	file *os.File
	last sync.Map // the last state of each server
}

// NewHook begins a trace. The voters may be one slice. Without voters, it adds to a trace that another process has begun.
func NewHook(path string, voters ...any) *Hook {
	h := &Hook{}
	if len(voters) == 1 && h.encode(voters[0])[0] == '[' {
		return NewHookWithHeader(path, map[string]any{"voters": voters[0]})
	}
	if len(voters) > 0 {
		return NewHookWithHeader(path, map[string]any{"voters": voters})
	}
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	h.must(err)
	h.file = file
	h.endTornLine()
	return h
}

// NewHookWithHeader begins a trace whose header has "voters" and further keys, such as "profile".
func NewHookWithHeader(path string, keys map[string]any) *Hook {
	h, header := NewHook(path), map[string]any{"wholeRun": true}
	for key, value := range keys {
		header[key] = value
	}
	h.must(os.WriteFile(path, []byte(fmt.Sprintf("{\"tracecheck\":1,%s\n", h.encode(header)[1:])), 0o644))
	return h
}

// NewServerHook opens the file of one server, and records a restart if that has lines. Each run needs an empty folder, and one
// machine's clock. voters is a slice, and further keys of the header, such as "profile", may follow.
func NewServerHook(folder string, server, voters any, keys ...map[string]any) *Hook {
	new(Hook).must(os.MkdirAll(folder, 0o755))
	path := filepath.Join(folder, regexp.MustCompile(`[^\pL\d.-]`).ReplaceAllString(fmt.Sprint(server), "_")+".ndjson")
	if file, err := os.Stat(path); err == nil && file.Size() > 0 {
		h := NewHook(path)
		h.Restart(server)
		return h
	}
	header := map[string]any{"voters": voters, "conventions": map[string]any{"inOrder": true}}
	for _, more := range keys {
		for key, value := range more {
			header[key] = value
		}
	}
	return NewHookWithHeader(path, header)
}

// State records the state of a server, unless it is unchanged. The fields of an entry must be exported.
func (h *Hook) State(server any, state map[string]any) {
	values := map[string]any{"server": server}
	for key, value := range state {
		values[key] = value
	}
	if role, ok := state["role"]; ok {
		values["role"] = h.roleName(role)
	}
	if reflect.ValueOf(state["log"]).Kind() == reflect.Map {
		values["log"] = h.listEntries(state["log"])
	}
	line := h.encode(values)
	if last, _ := h.last.Swap(server, string(line)); last != string(line) {
		h.write(line)
	}
}

// Restart records that a server has started again. Its next state is the one that it has loaded from its disk.
func (h *Hook) Restart(server any) {
	h.last.Delete(server)
	h.write(map[string]any{"restart": server})
}

// Call takes a request before it is sent. Give the reply to the result, before the caller acts on it.
func (h *Hook) Call(from, to, request any) (returned func(reply any)) {
	return h.NamedCall(from, to, fmt.Sprintf("%T", request), request)
}

// NamedCall is Call for a request whose type does not say what it is, such as a "PreVote" in the struct of a vote.
func (h *Hook) NamedCall(from, to any, name string, request any) (returned func(reply any)) {
	line := h.message(from, to, name, request)
	return func(reply any) {
		line["reply"] = reply
		h.write(line)
	}
}

// Send records a request or a reply that is a message of its own, when it is sent.
func (h *Hook) Send(from, to, body any) { h.NamedSend(from, to, fmt.Sprintf("%T", body), body) }

// NamedSend is Send with a name, as in NamedCall.
func (h *Hook) NamedSend(from, to any, name string, body any) {
	h.write(h.message(from, to, name, body))
}

// Applied records that a server has applied a command.
func (h *Hook) Applied(server, index, command any) {
	h.write(map[string]any{"server": server, "applied": map[string]any{"index": index, "entry": command}})
}

// The helpers are methods, so that they take no name from your package.

// endTornLine begins a new line, if a process was killed while it wrote the last one.
func (h *Hook) endTornLine() {
	info, err := h.file.Stat()
	h.must(err)
	last := make([]byte, 1)
	if n, _ := h.file.ReadAt(last, info.Size()-1); n == 1 && last[0] != '\n' {
		_, err = h.file.WriteString("\n")
		h.must(err)
	}
}

func (h *Hook) roleName(role any) any {
	if named, ok := role.(fmt.Stringer); ok {
		return named.String()
	}
	if h.encode(role)[0] != '"' {
		panic(fmt.Sprintf(`tracecheck: the role %v has no name; pass "follower", "candidate" or "leader", or give %T a String method`, role, role))
	}
	return role
}

// listEntries turns a map from indexes to entries into a list.
func (h *Hook) listEntries(log any) []any {
	var entries map[int]map[string]json.RawMessage
	h.must(json.Unmarshal(h.encode(log), &entries))
	var indexes []int
	for index := range entries {
		indexes = append(indexes, index)
	}
	sort.Ints(indexes)
	list := []any{}
	for _, index := range indexes {
		entries[index]["index"] = h.encode(index)
		list = append(list, entries[index])
	}
	return list
}

func (h *Hook) message(from, to any, name string, body any) map[string]any {
	return map[string]any{"from": from, "to": to, "call": name, "request": h.encode(body)}
}

func (h *Hook) write(line any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, err := fmt.Fprintf(h.file, "{\"time\":%d,%s\n", time.Now().UnixNano(), h.encode(line)[1:])
	h.must(err)
}

func (h *Hook) encode(value any) json.RawMessage {
	text, err := json.Marshal(value)
	h.must(err)
	return text
}

func (*Hook) must(err error) {
	if err != nil {
		panic(fmt.Errorf("tracecheck: %w", err))
	}
}

package huntserver

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
)

// This file is the state machine that the Raft under test replicates: a map of integer registers with read, write and compare-and-set, as
// in Maelstrom's lin-kv workload. A client's request becomes a command for the Raft, and is answered when that command is applied.

// operation is the request of a client, as it goes into the log. No two are equal.
type operation struct {
	body
	Client string `json:"client"`
}

// Maelstrom's codes of errors. Each promises that the operation has had no effect, and never will.
const (
	unavailable        = 11
	keyDoesNotExist    = 20
	preconditionFailed = 22
)

// serve takes the request of a client.
func (n *Node) serve(e *envelope) {
	op := operation{e.Body, e.Src}
	command, submit := encode(op), n.server.Propose
	if op.Type == "read" && n.server.Read != nil {
		submit = n.server.Read
	}
	n.mu.Lock()
	n.waiting[string(command)] = true
	n.mu.Unlock()

	if !submit(command) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.answer(op, body{Type: "error", Code: unavailable})
	}
}

// answer does nothing unless the client waits at this server. The caller holds the lock.
func (n *Node) answer(op operation, result body) {
	if command := string(encode(op)); n.waiting[command] {
		delete(n.waiting, command)
		result.InReplyTo = op.ID
		n.send(op.Client, result)
	}
}

// Apply applies a committed entry to the registers, and answers its client if that waits at this server. The hunt compares the
// entry and the state after it with those of the other servers. An entry of the library's own, such as a no-op, changes nothing,
// and may also be left out.
func (n *Node) Apply(index uint64, command []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var op operation
	entry := fmt.Sprintf("%d bytes, CRC %08x", len(command), crc32.ChecksumIEEE(command))
	if json.Unmarshal(command, &op) == nil && op.Client != "" {
		entry = op.String()
		defer n.answer(op, n.execute(op))
	}
	n.print(map[string]any{"applied": map[string]any{"index": index, "entry": entry, "state": fmt.Sprintf("%x", n.stateHash())}})
}

// Read answers a command that [Server.Read] was given, from the registers as they are now.
func (n *Node) Read(command []byte) {
	var op operation
	if decode(command, &op); op.Type != "read" {
		panic(fmt.Sprintf("huntserver: Read was given %s, which belongs to Apply", op))
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.answer(op, n.execute(op))
}

// Snapshot returns the registers.
func (n *Node) Snapshot() []byte {
	n.mu.Lock()
	defer n.mu.Unlock()
	return encode(n.registers)
}

// Restore replaces the registers by what [Node.Snapshot] has returned. An empty snapshot clears them.
func (n *Node) Restore(snapshot []byte) {
	registers := map[int]int{}
	if len(snapshot) > 0 {
		decode(snapshot, &registers)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.registers = registers
}

func (op operation) String() string {
	switch op.Type {
	case "write":
		return fmt.Sprintf("write %d to key %d (request %d)", op.Value, op.Key, op.ID)
	case "cas":
		return fmt.Sprintf("change key %d from %d to %d (request %d)", op.Key, op.From, op.To, op.ID)
	}
	return fmt.Sprintf("read key %d (request %d)", op.Key, op.ID)
}

func (n *Node) execute(op operation) (result body) {
	value, exists := n.registers[op.Key]
	switch {
	case op.Type == "write":
		n.registers[op.Key] = op.Value
	case !exists:
		return body{Type: "error", Code: keyDoesNotExist}
	case op.Type == "read":
		result.Value = value // the hunt never writes 0, which would be left out
	case value != op.From:
		return body{Type: "error", Code: preconditionFailed}
	default:
		n.registers[op.Key] = op.To
	}
	result.Type = op.Type + "_ok"
	return result
}

// stateHash is a sum, so it does not depend on the order of the keys.
func (n *Node) stateHash() (sum uint64) {
	for key, value := range n.registers {
		sum += rand.NewPCG(uint64(key), uint64(value)).Uint64()
	}
	return sum
}

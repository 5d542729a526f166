// Package labrpc has the recorder for the Raft lab of MIT's 6.5840, in record.go. This file stands in for the course's network, with the
// few names that the recorder uses, so that it can be compiled and tested here.
package labrpc

import "sync"

// ClientEnd is the way from one server to another.
type ClientEnd struct {
	endname interface{}
	handle  func(args, reply interface{}) bool
}

func (e *ClientEnd) call(_ string, args, reply interface{}) bool { return e.handle(args, reply) }

// Network knows to which server each end leads.
type Network struct {
	mu          sync.Mutex
	connections map[interface{}]interface{}
}

func (rn *Network) deleteServer(interface{}) {}

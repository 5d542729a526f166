package names

import (
	"slices"
	"strings"
)

// An entry may have further fields beside its command. This file tells by their names whether all copies must agree in them.

// Use is what the name of a field says about it.
type Use uint8

const (
	UnknownUse Use = iota
	OfCommand      // it is a part of the command, as "args" is
	OfServer       // each server sets it by itself, as "receivedAt"
)

var (
	namesOfCommand = strings.Fields("command cmd op operation data payload key k value val v values arg args argument arguments params parameters body")
	wordsOfServer  = strings.Fields(`committed commited applied persisted stored durable flushed synced
		time timestamp ts date created received appended
		ack acks acked acknowledged acknowledgements acknowledgments replicated replicas replication copies confirmations votes`)
)

// UseOf returns the use of a field.
func UseOf(name string) Use {
	words := Words(name)
	isOfServer := func(word string) bool { return slices.Contains(wordsOfServer, strings.TrimSuffix(word, "at")) } // as in receivedat
	switch {
	case slices.Contains(namesOfCommand, Simple(name)):
		return OfCommand
	case len(words) > 1 && slices.Contains(namesOfCommand, words[len(words)-1]): // "storedValue" is a value, but "valueStored" a flag
	case slices.ContainsFunc(words, isOfServer), slices.Index(words, "at") > 0:
		return OfServer
	}
	return UnknownUse
}

package names

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/ingest/lazy"
)

// A step is sure only if a listed phrase accounts for every word of its name. Any other word may change the meaning, as in "ready to
// become leader", and so may a number or the name of a server, as in "follower n2 stepped down". This file lists the places in which a
// phrase may have such a value.

const (
	// writerSlot matches the server that a sentence begins with: "[n1] …", "Node 1 …" or "n1 …".
	writerSlot = `^\[?(?:(?i:node|server|replica)[ :#]+([\w-]*\d+)|([A-Za-z][A-Za-z_-]*\d+))\]?:? `
	termSlot   = `(?i:\b(?:term|epoch):? #?(\d+)(?: ?(?:->|→|to) ?(\d+))?\b)`
	indexSlot  = `(?i:\b(?:index|indices|idx|entry|up to|advanced to|committed|applied):? (?:to |from )?#?(-?\d+)(?: ?(?:->|→|to) ?(\d+))?\b)`
	peerSlot   = ` (?:node |server |replica |peer |candidate )?#?([\w.:-]*\d)\b`
)

// The places in a sentence at which a phrase has a value. The last group that matches is that value.
var (
	WriterIn   = lazy.MustCompile(writerSlot)
	TermIn     = lazy.MustCompile(termSlot)
	IndexIn    = lazy.MustCompile(indexSlot)
	ReceiverIn = lazy.MustCompile(`(?i)\b(?:for|to)` + peerSlot)
	SenderIn   = lazy.MustCompile(`(?i)\bfrom` + peerSlot)
)

var (
	// slotsOfAll are those that any phrase may have, with the names of a template and of a logger, and the role or the store that is left.
	slotsOfAll = lazy.MustCompile(writerSlot + `|` + termSlot + `|` + indexSlot +
		`|\{\w*\}|^\S*raft\.|(?i:^\[raft\]|from[ _]*(?:follower|candidate|leader|disk|storage))`)
	assignment = lazy.MustCompile(`(\w+)=\S*`)
)

// accountsFor reports whether the phrase that e was read by leaves nothing of a name unexplained. That phrase has all its stems.
func accountsFor(e Event, name string) bool {
	rest := slotsOfAll().ReplaceAllString(name, " ")
	for _, pair := range assignment().FindAllStringSubmatch(rest, -1) {
		if KeyOf(pair[1]) != NoKey {
			rest = strings.Replace(rest, pair[0], " ", 1)
		}
	}
	if e.IsMessage() {
		rest = ReceiverIn().ReplaceAllString(rest, " ")
	}
	if e.Receives {
		rest = SenderIn().ReplaceAllString(rest, " ")
	}
	isLoose := func(word string) bool { return words().loose[word] }
	return !strings.ContainsAny(rest, "0123456789={[?") && !slices.ContainsFunc(split(rest), isLoose)
}

package replay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// This file detects names in a trace that refer to no server.

// An unknownName is a name that refers to no server. People who instrument a Raft make two mistakes with names. They
// write "no vote" as 0, -1 or "none", which looks like a vote for a server. Or they give a server two names, such as
// n1 on its own lines and 10.0.0.1 as a peer.
//
// Either makes a healthy cluster look faulty. A name is known if it has lines or appears in a configuration. A
// joining server may have neither at first, so unknown names are reported only at the end of the trace.
type unknownName struct {
	id     spec.ID
	first  spec.Ref // the line that named it first
	votes  int      // how often it was voted for
	peers  int      // how often it was the other end of a message
	blank  bool     // its name is a word for "none"
	proven bool     // it cannot be a real vote: it is in term 0, or the voter shows another one in that term
}

// blanks are ways to write "none", in lower case.
var blanks = []string{"0", "-1", "none", "nil", "<nil>", "null", "undefined", "-", "n/a", "00000000-0000-0000-0000-000000000000"}

// enoughPeers is how many messages to or from an unknown name rule out a coincidence.
const enoughPeers = 3

// dropPeerlessMessage handles a message without a peer. Only the server's state is used, and the message counts as a missing
// line.
func (l *lines) dropPeerlessMessage(w *writer, a *spec.Action) {
	a.Kind = spec.Observe
	a.Message = spec.Message{}
	l.lost = true
	w.gap = true
	l.allowsFastPath = false
}

// isServer reports whether a name is known to be that of a server.
func (l *lines) isServer(w *writer, id spec.ID) bool {
	w.known = w.known || w.hasLines || l.group.Configured(id)
	return w.known
}

// checkVoteName checks the name in a vote. If the servers are declared, a word like "none" means no vote. Otherwise the vote
// is unknown, because a server may have that name.
func (l *lines) checkVoteName(w *writer, a *spec.Action, claim *spec.State) {
	term := w.at.term
	if claim.Has&spec.HasTerm != 0 {
		term = claim.CurrentTerm
	}
	if claim.Has&spec.HasVote == 0 || claim.VotedFor == spec.Nil {
		return
	}
	other := l.writer(claim.VotedFor)
	if other.known || l.isServer(other, claim.VotedFor) {
		// It "voted for 0" and now votes for a real server in the same term. So 0 meant no vote.
		if w.blank != nil && w.blankTerm == term {
			w.blank.proven = true
		}
		return
	}
	declared := l.group.Declared()
	blank := slices.Contains(blanks, strings.ToLower(l.group.NameOf(claim.VotedFor)))
	// Believe the name if a message has used it, or if it looks real and there is no list of servers to check it against.
	if other.named || !blank && !declared {
		return
	}
	u := l.unknownName(other, claim.VotedFor, a)
	u.votes++
	u.blank = blank
	votedAlready := w.at.vote != "" && w.at.term == term
	if declared || term == 0 || votedAlready {
		u.proven = true
	}
	if blank && declared {
		claim.VotedFor = spec.Nil
		return
	}
	// Hide the vote from the machine. A real vote in the same term may still prove that it meant none.
	w.blank = u
	w.blankTerm = term
	claim.Has &^= spec.HasVote
	claim.VotedFor = spec.Nil
}

// notePeer notes the other end of a message.
func (l *lines) notePeer(a *spec.Action, id spec.ID) {
	if id == spec.Nil || id == a.Server {
		return
	}
	other := l.writer(id)
	other.named = true
	if !other.known && !l.isServer(other, id) {
		l.unknownName(other, id, a).peers++
	}
}

func (l *lines) unknownName(other *writer, id spec.ID, a *spec.Action) *unknownName {
	if other.unknownName == nil {
		other.unknownName = &unknownName{id: id, first: a.Ref}
		l.unknownNames = append(l.unknownNames, other.unknownName)
	}
	return other.unknownName
}

// isMistake reports whether an unknown name is certainly a mistake in the trace.
func (l *lines) isMistake(u *unknownName) bool {
	if l.isServer(l.writers[u.id], u.id) {
		return false
	}
	if u.peers == 0 { // it only ever appears as a vote, which must be an impossible one
		return u.proven && (u.blank || l.group.Shows&spec.ShowsConfig != 0)
	}
	// It must take the place of a declared server in messages.
	return u.peers >= enoughPeers && l.group.Declared() && l.neverAddressed() != spec.Nil
}

// neverAddressed returns a declared server that acts and that no message names. Its peers must have another name for it. In the
// file of a single server, no peer has lines that could name it.
func (l *lines) neverAddressed() spec.ID {
	if l.serversWithLines < 2 {
		return spec.Nil
	}
	for id, w := range l.writers {
		if w.hasLines && !w.named && l.group.Configured(spec.ID(id)) {
			return spec.ID(id)
		}
	}
	return spec.Nil
}

// misnamed reports whether servers have several names, so that no vote and no message proves anything.
func (l *lines) misnamed() bool {
	return slices.ContainsFunc(l.unknownNames, func(u *unknownName) bool { return !u.blank && l.isMistake(u) })
}

// countUnknownNames counts the names that refer to no server.
func (l *lines) countUnknownNames() (n int) {
	for _, u := range l.unknownNames {
		if l.isMistake(u) {
			n++
		}
	}
	return n
}

// reportUnknownNames returns a flaw for each name that stands for no server.
func (l *lines) reportUnknownNames() (flaws []*spec.Breach) {
	for _, u := range l.unknownNames {
		if !l.isMistake(u) {
			continue
		}
		name := l.group.NameOf(u.id)
		b := &spec.Breach{Rule: quality.UnknownServer, Group: l.group.Index, Server: u.id, Ref: u.first}
		switch {
		case u.blank && u.peers == 0:
			b.Message = fmt.Sprintf("votedFor is %s on %d lines, and no server has that name", name, u.votes)
			b.Help = "write null for no vote; if that server exists, add it to the voters in the header"
		case u.peers == 0:
			b.Message = fmt.Sprintf("server %s gets a vote, but is not one of the declared servers %s", name, l.declaredNames())
		default:
			b.Message = fmt.Sprintf("server %s sends or receives %d messages, but is not one of the declared servers %s; server %s is declared, but no message names it",
				name, u.peers, l.declaredNames(), l.group.NameOf(l.neverAddressed()))
		}
		if b.Help == "" {
			b.Help = "use the same name for a server in all keys; does one key count from 0 and another from 1?"
		}
		flaws = append(flaws, b)
	}
	return flaws
}

// declaredNames lists the servers that a configuration names.
func (l *lines) declaredNames() string {
	var names []string
	for id := range l.group.Servers() {
		if id := spec.ID(id + 1); l.group.Configured(id) {
			names = append(names, l.group.NameOf(id))
		}
	}
	return strings.Join(names, ", ")
}

package etcdserver

import (
	"time"

	"github.com/tracecheck/tracecheck/spec"
)

// Notes for the story. The first group of each pattern is the member that wrote the line.

// refuses decodes a refused vote. The line shows the ends of both logs, which may be the reason. The member has
// already entered the candidate's term.
func refuses(d *decoder, m [][]byte, n *spec.Note) {
	n.Kind, n.Peer, n.Term = spec.Refuses, d.member(m[4]), number(m[7])
	term, index := number(m[2]), number(m[3])
	switch last := number(m[5]); {
	case last < term:
		n.Kind, n.Has, n.Of, n.ByTerm = spec.LogIsOlder, last, term, true
	case last == term && number(m[6]) < index:
		n.Kind, n.Has, n.Of = spec.LogIsOlder, number(m[6]), index
	}
}

// hearsLeader decodes a vote request that is ignored because the leader's lease still holds. The term is the voter's,
// not the candidate's.
func hearsLeader(d *decoder, m [][]byte, n *spec.Note) {
	n.Kind, n.Peer, n.Term = spec.HearsLeader, d.member(m[2]), number(m[3])
}

func losesQuorum(_ *decoder, _ [][]byte, n *spec.Note) { n.Kind = spec.QuorumLost }

func handsOver(d *decoder, m [][]byte, n *spec.Note) { n.Kind, n.Peer = spec.HandsOver, d.member(m[2]) }

func askedToLead(d *decoder, m [][]byte, n *spec.Note) {
	n.Kind, n.Peer = spec.AskedToLead, d.member(m[2])
}

// isRefused decodes a candidate's tally with rejections.
func isRefused(_ *decoder, m [][]byte, n *spec.Note) {
	n.Kind = spec.Trouble
	n.Text = "campaigned, and got " + counted(m[2], "vote") + " and " + counted(m[3], "rejection")
}

func counted(n []byte, noun string) string {
	if string(n) == "1" {
		return "1 " + noun
	}
	return string(n) + " " + noun + "s"
}

// refusesPreVote has no term: the line shows that of the voter, and nobody campaigns yet.
func refusesPreVote(d *decoder, m [][]byte, n *spec.Note) {
	refuses(d, m, n)
	n.Term = 0
}

func dropsLeader(d *decoder, m [][]byte, n *spec.Note) {
	n.Kind, n.Peer = spec.DropsLeader, d.member(m[2])
	n.Within = int64(1500 * time.Millisecond) // a leader checks its quorum once in each election timeout, which is 1 s
}

func dropsRequests(_ *decoder, _ [][]byte, n *spec.Note) {
	n.Kind, n.Text = spec.Says, "dropped requests because it had no leader"
}

// hearsOldLeader decodes a stale message that shows who led an earlier term.
func hearsOldLeader(d *decoder, m [][]byte, n *spec.Note) {
	n.Kind, n.Peer, n.Term = spec.LeadsTerm, d.member(m[2]), number(m[3])
}

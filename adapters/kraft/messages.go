package kraft

import (
	"bytes"

	"github.com/tracecheck/tracecheck/spec/kraft"
)

// At TRACE Kafka prints every request and response whole. Most of what they say the lines
// about states say as well; beyond that a message tells who led an epoch when it was sent,
// and the answer to a vote request whom the server has voted for.

// message reads a line about a request or a response. It returns false for one that says
// neither, and for one that is cut, since nothing follows from its absence.
func (d *decoder) message(b []byte, a *kraft.Action) bool {
	switch {
	case !bytes.HasPrefix(b, []byte("Received inbound message ")) && !bytes.HasPrefix(b, []byte("Sent outbound request: ")) &&
		!bytes.HasPrefix(b, []byte("Sent response ")):
	case bytes.Contains(b, []byte("VoteResponseData(")):
		d.granted(b, a)
	case bytes.Contains(b, []byte("QuorumEpochRequestData(")): // of Begin and of End
		d.namedLeader(b, "PartitionData(", a)
	case bytes.Contains(b, []byte("FetchResponseData(")):
		d.namedLeader(b, "LeaderIdAndEpoch(", a)
	}
	return a.Kind != kraft.Nothing
}

// namedLeader reads who leads which epoch, in the first structure of a name. An id of -1 is
// nobody.
func (d *decoder) namedLeader(b []byte, name string, a *kraft.Action) {
	i := bytes.Index(b, []byte(name))
	if i < 0 {
		return
	}
	_, in, _, ok := body(b[i:])
	if !ok {
		return
	}
	leader, _ := field(in, "leaderId")
	told, _ := field(in, "leaderEpoch")
	_, some := number(leader)
	epoch, whole := number(told)
	if some && whole {
		a.Kind, a.Leader, a.Epoch, a.HasEpoch = kraft.LeaderSeen, d.id(leader), epoch, true
	}
}

// granted reads the answer that grants a vote, which stands with the request that it answers.
func (d *decoder) granted(b []byte, a *kraft.Action) {
	answer, request, both := bytes.Cut(b, []byte(" to inbound request "))
	if !both || !bytes.Contains(answer, []byte("voteGranted=true")) {
		return
	}
	if i := bytes.Index(request, []byte("VoteRequestData(")); i >= 0 {
		var of kraft.Action
		text := append(bytes.Clone(request[i+len("VoteRequestData("):]), " is granted"...)
		if d.vote(text, &of) && !of.Vote.Pre {
			a.Kind, a.Vote = kraft.VoteSent, of.Vote
		}
	}
}

package recording

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/spec"
)

// A program may log a pre-vote under the names of an election. This file finds that among the first states, which then stay states (route.go).

// followPreVotes takes one of the first states.
func (o *opening) followPreVotes(l *line, text []byte) {
	if gjson.GetBytes(text, "preVote").Bool() {
		return
	}
	term, server, vote := l.numbers[keyTerm], l.text(keyServer), l.text(keyVote)
	o.hasFollowerTimeout = o.hasFollowerTimeout || l.hasOwnTerm && l.role == spec.Follower && l.hasOnlyLabel("Timeout")
	shown := fmt.Sprint(term, " ", vote)
	o.hasIdleGrant = o.hasIdleGrant || o.granted[server] == shown && l.isStepOfSpec
	delete(o.granted, server)
	asker := cmp.Or(gjson.GetBytes(text, "from").String(), gjson.GetBytes(text, "msource").String())
	grants := gjson.GetBytes(text, "voteGranted").Bool() || gjson.GetBytes(text, "mvoteGranted").Bool()
	if grants && l.isStepOfSpec && cmp.Or(asker, vote) != vote {
		if o.granted == nil {
			o.granted = make(map[string]string)
		}
		o.granted[strings.Clone(server)] = shown
	}
}

// hasUnmarkedPreVotes reports whether a Timeout has left a follower, and a grant has had no effect. As events, a pre-vote would be
// taken for an election whose lines precede their steps.
func (o *opening) hasUnmarkedPreVotes() bool {
	return o.hasFollowerTimeout && o.hasIdleGrant && !o.lacksEffect
}

package etcdserver

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestExceptionHidesNoRejectedVote(t *testing.T) {
	tally := func(rejections string) string {
		return "a1 has received 1 MsgVoteResp votes and " + rejections + " vote rejections"
	}
	r := rows[slices.IndexFunc(rows, func(r row) bool { return string(r.key) == " vote rejections" })]
	for _, text := range []string{tally("0"), tally("1"), tally("10"), tally("0") + " " + tally("2"), tally("0") + " " + tally("0")} {
		assert.Equal(t, r.pattern().MatchString(text), r.hasKey([]byte(text)), text)
	}
}

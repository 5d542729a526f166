package recording_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/replay"
)

// These synthetic runs have more states than the reader remembers.
func TestEarlyTimeInLongRun(t *testing.T) {
	state := func(time, last, commit int) string {
		return fmt.Sprintf(`{"time":%d,"server":"a","role":"leader","term":1,"votedFor":"a","commitIndex":%d,"log":[{"index":%d,"term":1}]}`+"\n", time, commit, last)
	}
	var run strings.Builder
	for i := 1; i <= 300; i++ {
		run.WriteString(state(i, i, 0))
	}
	verdictAfter := func(line string) replay.Verdict { return checkText(t, elected+run.String()+line, "").Summary.Verdict }
	assert.Equal(t, replay.Inconclusive, verdictAfter(state(5, 5, 0)), "an old state is sent again")
	assert.Equal(t, replay.Conforms, verdictAfter(state(5, 301, 0)), "the clock steps back")
	assert.Equal(t, replay.Violation, verdictAfter(state(5, 300, 300)), "that excuses no commit of a minority")
}

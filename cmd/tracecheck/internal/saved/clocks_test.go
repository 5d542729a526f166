package saved

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
	"github.com/tracecheck/tracecheck/spec"
)

// etcdSays is a synthetic line of the only log.
func etcdSays(text string) []writtenLine {
	const form = `{"level":"info","ts":"2026-01-01T00:00:00.000Z","logger":"raft","caller":"raft/raft.go:1","msg":"aaaaaaaaaaaaaaaa %s"}`
	return []writtenLine{{text: fmt.Appendf(nil, form, text)}}
}

func after(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// TestClocksGoOn: a server campaigns in vain and falls silent. A restart resets neither the outage nor the silence.
func TestClocksGoOn(t *testing.T) {
	warmUp(t)
	synctest.Test(t, func(t *testing.T) {
		w, began := newWatcher(t, &recording{logs: []string{"a.log"}}), time.Now()
		silences := func() int { return strings.Count(strings.Join(w.told, ""), "silent ") }
		w.write(etcdSays("became candidate at term 2"))
		w.start()
		after(50 * time.Second)
		w.stop()
		w.start()
		after(5 * time.Second)
		var since time.Time
		w.drivers[0].Leaders(func(_ *spec.Group, l check.Leadership) { since = l.Since })
		require.WithinDuration(t, began, since, time.Second)
		require.WithinDuration(t, began, w.drivers[0].Condition().LastLine, time.Second)
		require.Zero(t, silences())

		after(10 * time.Second)
		require.Equal(t, 1, silences())
		w.write(etcdSays("became candidate at term 3"))
		after(2 * time.Minute)
		require.Contains(t, w.told[len(w.told)-1], check.SilenceEnds)
		after(15 * time.Second)
		require.Equal(t, 2, silences(), "it is twice as long as the first by now")
		w.stop()
	})
}

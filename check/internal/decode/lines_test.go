package decode

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// follows is a synthetic line of hashicorp/raft in some second.
func follows(second int) string {
	return fmt.Sprintf(`2026-03-01T10:00:%02d.000Z [INFO]  raft: entering follower state: follower="Node at a:1 [Follower]" leader-address= leader-id=`, second)
}

// decoded returns a decoder that has read some lines, and the rules about the log that they have broken.
func decoded(lines ...string) (d Decoder, broken []string) {
	adapter := &Choice{Adapter: Named("hashicorp")}
	d = New(adapter, &spec.Groups{}, "", "", nil)
	for i, line := range lines {
		if out := d.Decode(&ingest.Record{Data: []byte(line), Ref: ingest.MakeRef(0, uint64(i+1))}, new(spec.Action)); out.Warn != nil {
			broken = append(broken, out.Warn.ID)
		}
	}
	return d, broken
}

func TestStatedGap(t *testing.T) {
	_, broken := decoded(follows(1), "[...]", follows(9), "systemd-journald[1]: Suppressed 5 messages from db.service")
	assert.Equal(t, []string{adapters.RecordsMissing.ID, adapters.RecordsMissing.ID}, broken)
}

func TestDisordered(t *testing.T) {
	const start = "==> Starting Nomad agent..."
	for name, c := range map[string]struct {
		lines []string
		want  bool
	}{
		"in order":                    {[]string{start, follows(1), start, follows(9)}, false},
		"the clock is set back":       {[]string{follows(1), follows(40), follows(35)}, false},
		"an older piece follows":      {[]string{follows(30), follows(40), follows(1)}, true},
		"lines are sent again":        {[]string{start, follows(1), follows(9), follows(1)}, false},
		"a start is among the copies": {[]string{start, follows(1), follows(9), start, follows(1)}, true},
	} {
		d, _ := decoded(c.lines...)
		assert.Equal(t, c.want, d.Disordered(), name)
	}
}

func TestJudge(t *testing.T) {
	understood := func(text string) int { return Recogniser{}.Understood(bytes.Split([]byte(text), []byte("\n"))) }
	assert.Zero(t, understood("2026-03-01T10:00:00Z INFO shipped by the agent"))
	assert.Greater(t, understood(follows(1)+"\n"+follows(2)), understood(follows(1)))
}

// TestHardlyRead: the log of one server of a cluster must be understood by itself.
func TestHardlyRead(t *testing.T) {
	for unknown, flaws := range map[int]int{3: 0, 20: 1} {
		d := New(&Choice{Adapter: Named("hashicorp")}, &spec.Groups{}, "n1", "", nil)
		d.Decode(&ingest.Record{Data: []byte(follows(1))}, new(spec.Action))
		for i := range unknown {
			d.Decode(&ingest.Record{Data: fmt.Appendf(nil, "2026-03-01T10:00:02.%03dZ [INFO]  raft: a new sentence", i)}, new(spec.Action))
		}
		assert.Len(t, d.flaws(), flaws)
	}
}

func TestTermFallsWithinSecond(t *testing.T) {
	const start = "2026-03-01 10:00:00.000000 I | etcdmain: etcd Version: 3.4.23"
	inTerm := func(term int) string {
		return fmt.Sprintf("raft2026/03/01 10:00:00 INFO: a1 became follower at term %d", term)
	}
	for name, c := range map[string]struct {
		lines []string
		want  bool
	}{
		"an old copy starts": {[]string{inTerm(5), start, inTerm(2), inTerm(3)}, false},
		"shuffled":           {[]string{start, inTerm(5), inTerm(2)}, true},
	} {
		d := New(&Choice{Adapter: Named("etcd-server")}, &spec.Groups{}, "", "", nil)
		for i, line := range c.lines {
			d.Decode(&ingest.Record{Data: []byte(line), Ref: ingest.MakeRef(0, uint64(i+1))}, new(spec.Action))
		}
		assert.Equal(t, c.want, d.Misleads(), name)
	}
}

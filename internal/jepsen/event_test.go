package jepsen

import (
	"testing"

	"github.com/stretchr/testify/require"
)

var swaps = []string{
	`{:index 5, :time 6000000, :type :ok, :process 1, :f :cas, :value [6 7]}`,
	`#jepsen.history.Op{:index 5, :time 6000000, :type :ok, :process 1, :f :cas, :value [6 7]}`,
	`[{ :type :ok :process 1 :f :cas :value (6 7)}`,
	` {"type":"ok","process":1,"f":"cas","value":[6,7]},`,
	`{"type":":ok","process":"1","f":":cas","value":[6,7]}]`,
	"1\t:ok\t:cas\t[6 7]",
	"INFO  jepsen.util - 1\t:ok\t:cas\t[6 7]\t[:retried 2]\r",
	"2031-03-04 08:00:01,123{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1   :ok     :cas    [6 7]",
}

func TestForms(t *testing.T) {
	for _, line := range swaps {
		e, err := Parse([]byte(line))
		require.NoError(t, err, line)
		require.Equal(t, []string{"1", "ok", "cas", "[6,7]"}, []string{e.Process, e.Type, e.F, e.Value.Raw}, line)
	}
}

func TestBrokenLines(t *testing.T) {
	for line, want := range map[string]error{
		`{:type :ok, :process 1, :f :cas, :value [6`: ErrCut,
		"1\t:ok\t:cas\t[6 ":                          ErrCut,
		"1\t:ok\t:cas":                               ErrCut,
		`{"type":"done","process":1,"f":"cas"}`:      ErrIncomplete,
		"INFO jepsen.core - Run complete":            ErrNoEvent,
	} {
		_, err := Parse([]byte(line))
		require.ErrorIs(t, err, want, line)
	}
}

func FuzzParse(f *testing.F) {
	for _, line := range swaps {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		if e, err := Parse(line); err == nil {
			require.NotEmpty(t, e.Process)
			require.Contains(t, []string{"invoke", "ok", "fail", "info"}, e.Type)
		}
	})
}

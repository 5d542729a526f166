package report

import (
	"io"
	"strings"

	"github.com/tracecheck/tracecheck/replay"
)

// Overall writes one line about several traces, such as
// "118 traces: 116 conform, 1 violation, 1 empty".
func Overall(out io.Writer, rs []*Report) error {
	_, err := Fprintf(out, "%s\n", overall(rs))
	return err
}

func overall(rs []*Report) string {
	count := map[string]uint64{}
	for _, r := range rs {
		count[r.verdict()]++
	}
	var parts []string
	for _, kind := range []struct{ verdict, one, more string }{
		{string(replay.Conforms), "conforms", "conform"},
		{string(replay.Violation), "violation", "violations"},
		{string(replay.Alarm), "alarm", "alarms"},
		{string(replay.Loss), "loss", "losses"},
		{string(replay.Inconclusive), "inconclusive", "inconclusive"},
		{string(replay.DamagedInput), "damaged", "damaged"},
		{"flawed", "flawed", "flawed"},
		{"empty", "empty", "empty"},
	} {
		switch n := count[kind.verdict]; n {
		case 0:
		case 1:
			parts = append(parts, "1 "+kind.one)
		default:
			parts = append(parts, thousands(n)+" "+kind.more)
		}
	}
	return plural(uint64(len(rs)), "trace") + ": " + strings.Join(parts, ", ")
}

// verdict returns the verdict as text reports show it. It adds "empty", and "flawed" for a conforming trace that fails
// --strict.
func (r *Report) verdict() string {
	switch {
	case r.Empty():
		return "empty"
	case r.Summary.Verdict == replay.Conforms && r.ExitCode() != 0:
		return "flawed"
	}
	return string(r.Summary.Verdict)
}

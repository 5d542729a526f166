package rpc

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/tracecheck/tracecheck/adapters"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
)

// TestDecode shows how each line of the traces in testdata is read. Each block is a trace of its own.
func TestDecode(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, td *datadriven.TestData) string {
			groups := &spec.Groups{}
			d := Adapter.New(groups)
			var out strings.Builder
			for line := range strings.Lines(td.Input) {
				var a spec.Action
				o := d.Decode(&ingest.Record{Data: []byte(strings.TrimSpace(line))}, &a)
				fmt.Fprintln(&out, outcome(groups, &a, o))
				for _, m := range o.Mistakes {
					fmt.Fprintln(&out, " ", m.Text)
				}
			}
			return out.String()
		})
	})
}

func outcome(groups *spec.Groups, a *spec.Action, o adapters.Outcome) string {
	if o.Verdict != adapters.Checked {
		return fmt.Sprintf("%s: %s", map[adapters.Verdict]string{
			adapters.Ignored: "ignored", adapters.Unrecognised: "unrecognised", adapters.Damaged: "damaged",
		}[o.Verdict], o.Why)
	}
	text := Describe(groups.List[a.Group], a.Own.(*spec.Call))
	if a.Flags&spec.LinesLost != 0 {
		text += " (after a lost call)"
	}
	return text
}

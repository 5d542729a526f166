package check

import (
	"cmp"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"
)

// TestPlan runs the conversations of testdata/plan.txt. There, `file NAME` writes a log, and
// `plan NAME…` says which of the logs are one trace. Each line of the answer is a trace.
// Arguments of plan are separate, and server=(NAME=FILE).
func TestPlan(t *testing.T) {
	var dir string
	datadriven.RunTest(t, "testdata/plan.txt", func(t *testing.T, td *datadriven.TestData) string {
		if dir == "" {
			dir = t.TempDir()
		}
		t.Chdir(dir)
		if td.Cmd == "file" {
			require.NoError(t, os.WriteFile(td.CmdArgs[0].Key, []byte(td.Input+"\n"), 0o644))
			return ""
		}
		var o Options
		var paths []string
		for _, arg := range td.CmdArgs {
			switch arg.Key {
			case "separate":
				o.Separate = true
			case "server":
				name, path, _ := strings.Cut(arg.Vals[0], "=")
				if o.Servers == nil {
					o.Servers = make(map[string]string)
				}
				o.Servers[path] = name
			default:
				paths = append(paths, arg.Key)
			}
		}
		return planned(paths, o)
	})
}

// planned says what becomes of the files.
func planned(paths []string, o Options) string {
	jobs, note, err := Plan(paths, o)
	if err != nil {
		return "error: " + err.Error()
	}
	var out strings.Builder
	for _, j := range jobs {
		trace, err := j.Open(nil, nil)
		switch {
		case err != nil:
			out.WriteString(j.Title() + " cannot be read")
		default:
			out.WriteString(cmp.Or(NewDriver(trace, Options{}).Report.Files, trace.Name))
		}
		if err == nil {
			trace.Close()
		}
		out.WriteByte('\n')
	}
	if note != "" {
		out.WriteString("because " + note + "\n")
	}
	return out.String()
}

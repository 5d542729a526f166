package wrap

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest/internal/shape"
)

const ownLine = "2026-03-01T10:00:00.5Z [INFO] agent: all is well"

var knownPrefixes = []string{
	"n1 | ", "\x1b[36mn1-1  | \x1b[0m", "[pod/db-0/db] ", "n1: ", "n1-1  | 2026-03-01T10:00:00.123456789Z ",
	"2026-03-01T10:00:00.123456789Z stderr F ", "Mar  1 10:00:00 n1 db[7]: ", "2026-03-01T10:00:00+01:00 n1 db: ",
}

// cutsAlike requires that Cut gives what Peel gives, and returns how many lines it has cut.
func cutsAlike(t *testing.T, prefix string, more ...[]byte) (cut int) {
	head := [][]byte{[]byte(prefix + ownLine), []byte(prefix + ownLine)}
	form := Detect(head, Fields{}, true)
	cutting, peeling := form.Stack(), form.Stack()
	for _, line := range append(head, more...) {
		want := peeling.Peel(line)
		if text, time, ok := cutting.Cut(line); !ok {
			cutting.Peel(line)
		} else if cut++; bytes.Equal(text, shape.Uncoloured(text)) {
			require.Equal(t, []string{string(peeling.Timed(want)), string(want.Time), want.Aside}, []string{string(text), string(time), ""}, "%q", line)
		}
		require.Equal(t, peeling.Origin(), cutting.Origin(), "%q", line)
	}
	return cut
}

// TestCut changes each byte of a known prefix in turn.
func TestCut(t *testing.T) {
	for _, prefix := range knownPrefixes {
		require.Equal(t, 1, cutsAlike(t, prefix), "%q", prefix)
		for at := range len(prefix) + 1 {
			for _, c := range []byte("9:P \xfe") {
				line := []byte(prefix + ownLine)
				line[at] = c
				cutsAlike(t, prefix, line, line, []byte(prefix+ownLine), []byte(prefix+"no time"), []byte(prefix+ownLine+"#012more"))
			}
		}
	}
}

func TestCutLearnsNoHalfColourCode(t *testing.T) {
	cutsAlike(t, "n1 | ", []byte("n2 | \x1b"+ownLine), []byte("n2 | \x1b[0m"+ownLine))
}

func FuzzCut(f *testing.F) {
	for i, prefix := range knownPrefixes {
		f.Add(uint8(i), []byte(prefix+"no time at all\n"+prefix+"\n\tat no.Prefix\n"+prefix+ownLine))
	}
	f.Fuzz(func(t *testing.T, prefix uint8, text []byte) {
		lines := bytes.Split(text, []byte("\n"))
		cutsAlike(t, knownPrefixes[int(prefix)%len(knownPrefixes)], append(lines, lines...)...)
	})
}

package check

import (
	"bytes"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check/internal/drive"
	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/internal/cpu"
)

// BenchmarkStory measures what the story adds to a check. It checks each trace with and
// without it in turn, and compares the CPU time of the two.
func BenchmarkStory(b *testing.B) {
	eachTrace(b, func(b *testing.B, src *ingest.Source) {
		var data bytes.Buffer
		var rec ingest.Record
		for src.Next(&rec) && src.Lines() < 60_000 {
			data.Write(rec.Data)
			data.WriteByte('\n')
		}
		with, without := math.Inf(1), math.Inf(1)
		for range 15 { // the fastest of each is the one that nothing else has slowed down
			with = min(with, checked(b, data.Bytes(), true))
			without = min(without, checked(b, data.Bytes(), false))
		}
		b.ReportMetric(100*(with/without-1), "%story")
	})
}

// checked returns the CPU time of a check, in seconds.
func checked(b *testing.B, data []byte, told bool) float64 {
	src, err := ingest.NewReader(bytes.NewReader(data), "trace", 0)
	require.NoError(b, err)
	t, err := NewTrace(src, nil)
	require.NoError(b, err)
	d := NewDriver(t, Options{})
	if !told {
		drive.DropStory(d)
	}
	before := cpu.Time()
	require.NoError(b, d.Run())
	return (cpu.Time() - before).Seconds()
}

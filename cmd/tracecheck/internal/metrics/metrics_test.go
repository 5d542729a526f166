package metrics

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/check"
)

// TestLastLineTime: a line moves the time of the last line, also if the numbers are only updated later.
func TestLastLineTime(t *testing.T) {
	d := check.NewKeyed(&check.Choice{Adapter: check.Adapters()[0]}, "", check.Options{})
	var m Trace
	look := func() time.Time {
		m.asked.Store(true)
		m.refresh(d.Driver)
		return m.now.Load().read
	}
	m.Publish(&Snapshot{})
	require.Zero(t, look())
	d.Report.Lines.Checked++
	require.NotZero(t, look())
}

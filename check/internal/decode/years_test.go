package decode

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tracecheck/tracecheck/ingest"
)

func TestInYearNear(t *testing.T) {
	read := func(text string) ingest.Stamp {
		stamp, ok := new(ingest.Stamps).Read([]byte(text + " host"))
		require.True(t, ok, text)
		return stamp
	}
	for _, c := range []struct{ before, line, want string }{
		{"2027-12-31T23:59:00Z", "Jan  1 00:01:00", "2028-01-01"},
		{"2027-12-31T23:59:00Z", "Jan  1 00:00:00", "2028-01-01"},
		{"Dec 31 23:59:59", "Jan  1 00:00:00", "1971-01-01"},
		{"Jan  1 00:00:05", "Jan  1 00:00:00", "1970-01-01"},
		{"2028-02-28T23:59:00Z", "Feb 29 00:01:00", "2028-02-29"},
		{"2028-02-29T23:58:00Z", "Feb 29 23:59:00", "2028-02-29"},
		{"2028-02-29T23:59:00Z", "Mar  1 00:01:00", "2028-03-01"},
		{"2028-02-28T09:00:00Z", "Mar  1 09:00:00", "2028-03-01"},
		{"2028-02-29T08:00:00Z", "Mar  1 09:00:00", "2028-03-01"},
		{"2028-02-29T08:00:00Z", "Mar  1 09:00:00.000000229", "2028-03-01"},
		{"2028-03-01T10:00:00Z", "Feb 29 09:00:00", "2028-02-29"},
		{"2028-03-01T10:00:00Z", "I0229 09:00:00.123456", "2028-02-29"},
		{"2027-02-28T09:00:00Z", "Mar  1 09:00:00", "2027-03-01"},
	} {
		got := InYearNear(read(c.line), read(c.before).Time)
		require.Equal(t, c.want, time.Unix(0, got.Time).UTC().Format(time.DateOnly), c)
	}
}

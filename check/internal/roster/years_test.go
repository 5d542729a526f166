package roster

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/ingest"
)

// TestDates: a log without a year is in 1970, and may go on into 1971.
func TestDates(t *testing.T) {
	at := func(day string) int64 {
		when, err := time.Parse(time.DateOnly, day)
		assert.NoError(t, err)
		return when.UnixNano()
	}
	for name, test := range map[string]struct{ logs, want []string }{
		"one joins late":          {[]string{"1970-01-20 1970-08-28", "1970-08-28 1970-08-28"}, []string{"1970-01-20", "1970-08-28"}},
		"one joins in a new year": {[]string{"1970-01-02 1970-01-05", "1970-12-30 1971-01-05"}, []string{"1971-01-02", "1970-12-30"}},
		"the longer one does":     {[]string{"1970-01-02 1970-03-05", "1970-12-30 1971-01-05"}, []string{"1971-01-02", "1970-12-30"}},
		"one is replaced":         {[]string{"1970-04-11 1970-04-11", "1970-04-11 1971-01-06", "1970-08-24 1971-01-06"}, []string{"1970-04-11", "1970-04-11", "1970-08-24"}},
		"a dated one is long":     {[]string{"2025-04-11 2026-06-05", "1970-04-11 1970-04-12", "1970-06-01 1970-06-05"}, []string{"2025-04-11", "2025-04-11", "2026-06-01"}},
	} {
		var servers []*Server
		var want []int64
		for i, log := range test.logs {
			from, to, _ := strings.Cut(log, " ")
			servers = append(servers, &Server{sum: survey{first: ingest.Stamp{Time: at(from)}, last: at(to)}})
			want = append(want, at(test.want[i]))
		}
		assert.Equal(t, want, Dates(servers), name)
	}
}

func TestPiecesAcrossNewYear(t *testing.T) {
	const day = int64(24 * time.Hour)
	var sum survey
	for _, first := range []int64{361 * day, 63 * day, 198 * day} {
		sum.absorb(&survey{first: ingest.Stamp{Time: first}, last: first + day, yearless: first + day}, false)
	}
	assert.Equal(t, []int64{361 * day, (365 + 199) * day}, []int64{(&Server{sum: sum}).Date(), sum.last})
}

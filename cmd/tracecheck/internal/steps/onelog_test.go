package steps

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// TestLongLog: a log that overflows the memory for rows tells the same story, however far the second replica lags in the input.
func TestLongLog(t *testing.T) {
	const length, period = 3 * mostRows, mostRows / 2
	var want []string
	for offset := 0; offset < length; offset += period {
		want = append(want, fmt.Sprint(offset, " a record"), fmt.Sprint(offset+1, " 4,095 no-ops"))
	}
	for _, lag := range []int{0, 100, length} {
		var got []string
		log := newOneLog()
		take := func(rows []*row) {
			for _, r := range rows {
				got = append(got, fmt.Sprint(r.InLog.Offset, " ", r.Text))
			}
		}
		add := func(server spec.ID, at logPlace) {
			log.add(&row{step: step{Pos: report.Position{Unit: "offset"}, Server: server, Text: "a record", InLog: at}})
			take(log.overflow())
		}
		for i := range length + lag {
			for server, offset := range []int{i, i - lag} {
				if offset < 0 || offset >= length {
					continue
				}
				add(spec.ID(server+1), logPlace{Kind: batch, Epoch: 1, Offset: uint64(offset), End: uint64(offset + 1)})
				if offset%period == 0 {
					add(spec.ID(server+1), logPlace{Kind: record, Epoch: 1, Offset: uint64(offset)})
				}
			}
		}
		assert.Less(t, len(log.rows), mostRows)
		take(log.flush(true))
		assert.Equal(t, want, got, "lag %d", lag)
	}
}

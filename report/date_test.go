package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestADayLongAfterNewYear(t *testing.T) {
	for year, want := range map[int]string{1971: "10 March", 2027: "10 March 2027"} {
		require.Equal(t, want, day(time.Date(year, time.March, 10, 0, 0, 0, 0, time.UTC).UnixNano()))
	}
}

package decode

import (
	"math"
	"time"

	"github.com/tracecheck/tracecheck/ingest"
)

// InYearNear gives a time without a year the year that brings it nearest to another time, such as that of the line before it.
// If that has no year either, New Year leads from 1970 to 1971.
func InYearNear(stamp ingest.Stamp, other int64) ingest.Stamp {
	const year = int64(8766 * time.Hour)
	if stamp.HasYear() || stamp.Time == 0 || other-stamp.Time < year/2 {
		return stamp
	}
	stamp.Time %= int64(365 * 24 * time.Hour) // an earlier call may have moved it to 1971
	return stamp.InYear(1970 + int(math.Round(float64(other-stamp.Time)/float64(year))))
}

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
	years := int(math.Round(float64(other-stamp.Time) / float64(year)))
	date := time.Unix(0, stamp.Time).UTC().AddDate(years, 0, 0)
	// 1970 has no 29 February, so that was read as 1 March.
	eve := date.AddDate(0, 0, -1)
	if isNearer := date.UnixNano()-other > int64(12*time.Hour); isNearer && eve.Month() == time.February && eve.Day() == 29 {
		date = eve
	}
	stamp.Time = date.UnixNano()
	return stamp
}

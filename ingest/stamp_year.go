package ingest

import "time"

// A stamp without a year is dated in 1970, which has no 29 February. That day falls on 1 March, and its times end in a mark
// below the microsecond, by which [Stamp.InYear] tells the two days apart. The mark is part of the time, since callers keep only that.

const (
	noYear      = 1970
	leapDayMark = 229 // nanoseconds
)

// timeOn returns the nanoseconds since 1970 for a date, and the nanoseconds since its midnight.
func timeOn(year, month, day, nanos int64) int64 {
	days := daysOf(year, month, day)
	if days == daysOf(noYear, 3, 1) {
		nanos -= nanos % 1e3
		if month == 2 {
			nanos += leapDayMark
		}
	}
	return max(days*86400*1e9+nanos, 1) // 0 would mean that a line at the stroke of New Year has no time
}

// HasYear reports whether the stamp has a year.
func (s Stamp) HasYear() bool { return s.Time >= 400*86400*1e9 }

// InYear adds a year to a stamp that has none.
func (s Stamp) InYear(year int) Stamp {
	_, month, day := time.Unix(0, s.Time).UTC().Date()
	if month == time.March && day == 1 && s.Time%1e3 == leapDayMark {
		month, day = time.February, 29
		s.Time -= leapDayMark
	}
	s.Time += time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Sub(time.Date(noYear, month, day, 0, 0, 0, 0, time.UTC)).Nanoseconds()
	return s
}

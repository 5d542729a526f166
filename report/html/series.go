package html

import "encoding/json"

// series is a value that changes during the run: a server's term and role, or the commit index. It may change in
// every line, so each point is stored as four differences from the point before. data.js adds them up again.
type series struct {
	differences []int64
	last        [4]int64
}

// add appends a point. Its time is in µs since the start of the page.
func (s *series) add(time int64, event, value uint64, role int64) {
	point := [4]int64{time, int64(event), int64(value), role}
	for k := range point {
		s.differences = append(s.differences, point[k]-s.last[k])
	}
	s.last = point
}

// MarshalJSON implements [json.Marshaler].
func (s series) MarshalJSON() ([]byte, error) { return json.Marshal(s.differences) }

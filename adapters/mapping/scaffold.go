package mapping

import "github.com/tracecheck/tracecheck/internal/ownlog/draft"

// Scaffold returns a valid starter mapping for the lines of one log, with a row for each kind of them.
func Scaffold(lines [][]byte) []byte {
	var d draft.Draft
	for _, line := range lines {
		d.See(line)
	}
	d.Finish()
	return []byte(d.String())
}

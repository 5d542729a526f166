// Package skipped names the lines that skimming has passed over, so that an output can fetch the few that it shows.
package skipped

// WhyUnread is why a decoder ignores a line of which its user wants only the text. Nobody searches that for alarms and troubles.
const WhyUnread = "not read"

// WhyHeader is why the header of our own format is no step.
const WhyHeader = "header"

// Run is lines that follow each other in one log.
type Run struct {
	Log   int    // its number among the logs of the trace
	After uint64 // how many lines of that log come before
	Lines uint64
}

// Cut returns up to n first lines of a run, and the others.
func (r Run) Cut(n uint64) (first, rest Run) {
	n = min(n, r.Lines)
	return Run{r.Log, r.After, n}, Run{r.Log, r.After + n, r.Lines - n}
}

// Time is all that is left of a skipped line that shows its writer to be running.
type Time struct {
	Line uint64 // its number in the file
	At   int64  // in ns since 1970, as the line has it
}

// Line is a line that is read again.
type Line struct {
	Source string // the name of its file
	Number uint64
	Time   int64 // by which it is merged with other logs, in ns; 0 if there are none
	Text   []byte
}

// Trace is where the lines come from.
type Trace interface {
	// Current returns the log of the line that is being checked, and its time as in [Line].
	Current() (log int, time int64)

	// Fetch returns the lines of each run, with at most so many bytes of each text. It reads each log once.
	Fetch(runs []Run, longest int) ([][]Line, error)
}

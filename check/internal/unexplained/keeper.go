package unexplained

// Keeper picks the lines that a tally needs from those that skimming skips: warnings and errors, what may continue them, and a sample
// of the rest.
type Keeper struct {
	maySample bool
	allowance allowance

	levels       levels
	afterWarning bool
	sampler      sampler
}

// Keeper returns a new one for the tally's log.
func (t *Tally) Keeper() *Keeper { return &Keeper{maySample: t.MaySample} }

// Keep implements [ingest.Keeper].
func (k *Keeper) Keep(line []byte, first bool) bool {
	level, _ := k.levels.of(line)
	mayContinue := level == noLevel && (first || k.afterWarning)
	k.allowance.refill()
	if level == warning && k.maySample {
		k.afterWarning = k.allowance.take()
		return k.afterWarning
	}
	k.afterWarning = level > calm
	return k.afterWarning || mayContinue || k.sampler.picks()
}

// An allowance limits how many warnings are kept. An application may log most of its lines as warnings, and to group them all would
// take longer than the check. It is a token bucket that each line refills. So a log with few warnings loses none, however long it
// is, and a message that begins late in a flood is still found if it is repeated.
type allowance struct {
	spent uint64 // in lines
}

const (
	burstOfWarnings = 2000
	linesPerWarning = 31 // a prime, so that it keeps no step with a log that repeats itself
)

func (a *allowance) refill() { a.spent -= min(a.spent, 1) }

func (a *allowance) take() bool {
	if a.spent >= burstOfWarnings*linesPerWarning {
		return false
	}
	a.spent += linesPerWarning
	return true
}

// mayLack reports whether skimming may have skipped some lines of a level.
func (t *Tally) mayLack(l level) bool {
	return l == warning && t.MaySample && t.keptWarnings >= burstOfWarnings
}

package huntserver

import (
	"sync/atomic"
	"time"
)

// Overdue stands in for the real clock of the watchdog: a server has worked for too long once it sets this.
var Overdue atomic.Bool

func init() { hasWorkedTooLong = func(time.Time) bool { return Overdue.Load() } }

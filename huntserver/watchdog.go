package huntserver

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// watchdog notices that the virtual clock has stopped, and finds the goroutine to blame. That clock belongs to a bubble of
// [testing/synctest], and cannot move while a goroutine in the bubble waits for a mutex or a socket. The watchdog runs outside the
// bubble, on the real clock, and reads the stacks of all goroutines.
type watchdog struct {
	progress atomic.Uint64 // is odd while the server works on a line
}

func (w *watchdog) beginLine() { w.progress.Add(1) }
func (w *watchdog) endLine()   { w.progress.Add(1) }

// longestWork is how long a goroutine may run without a pause. It is less than the hunt waits for a server.
const longestWork = 12 * time.Second

// hasWorkedTooLong reports whether longestWork has passed. The tests replace it, so that a busy machine cannot fail them.
var hasWorkedTooLong = func(since time.Time) bool { return time.Since(since) > longestWork }

// watch calls report once, if the server has been stuck on one line at two looks in a row, or has worked on it for too long.
func (w *watchdog) watch(report func(why string)) {
	var before uint64
	var wasStuck bool
	var since time.Time // when the current line was first seen
	for range time.Tick(time.Second) {
		now, why := w.progress.Load(), ""
		if now == before && now%2 == 1 {
			stacks := make([]byte, 16<<20)
			why = whyStuck(string(stacks[:runtime.Stack(stacks, true)]), hasWorkedTooLong(since))
		} else {
			since = time.Now()
		}
		if why != "" && wasStuck {
			report(why)
			return
		}
		before, wasStuck = now, why != ""
	}
}

var (
	// stateInBubble matches the heading of a stack, as in "goroutine 7 [sync.Mutex.Lock, synctest bubble 1]:".
	stateInBubble = regexp.MustCompile(`^goroutine \d+ \[([^,\]]+).*synctest bubble`)

	// call matches a function in a stack, and its file and line.
	call = regexp.MustCompile(`(?m)^(\S+)\(.*\)\n\t(\S+)`)
)

// whyStuck explains which goroutine holds up the clock. It returns "" if none does, or if one is at work and not overdue.
func whyStuck(stacks string, isOverdue bool) (why string) {
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		heading := stateInBubble.FindStringSubmatch(stack)
		switch {
		case heading == nil, strings.HasSuffix(heading[1], "(durable)"):
		case slices.Contains([]string{"running", "runnable", "syscall"}, heading[1]):
			if !isOverdue {
				return ""
			}
			return fmt.Sprintf("a goroutine has run for %v without a pause, now in %s. Time stands still while it runs, so a loop that polls "+
				"the time or a variable never ends. Let it sleep or wait for a channel, or pass --clock real", longestWork, placeOf(stack))
		case strings.Contains(heading[1], "Mutex"):
			why = fmt.Sprintf("a goroutine waits for a mutex in %s. Either its holder waits for a timer or a reply, which cannot come before "+
				"the mutex is free, or this is a deadlock. Use a channel in place of that mutex, or pass --clock real", placeOf(stack))
		case why == "":
			why = fmt.Sprintf("a goroutine waits (%s) in %s for something that Start has not created, such as a socket or a global channel. "+
				"Create such a channel in Start, or pass --clock real", heading[1], placeOf(stack))
		}
	}
	return why
}

// placeOf returns the innermost call of a stack that does not belong to the runtime.
func placeOf(stack string) string {
	for _, c := range call.FindAllStringSubmatch(stack, -1) {
		isOfRuntime := func(prefix string) bool { return strings.HasPrefix(c[1], prefix) }
		if !slices.ContainsFunc([]string{"runtime.", "sync.", "sync/", "time.", "internal/"}, isOfRuntime) {
			return fmt.Sprintf("%s (%s)", c[1], c[2])
		}
	}
	return "the runtime"
}

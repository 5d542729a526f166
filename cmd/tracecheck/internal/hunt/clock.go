package hunt

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/child"
	"github.com/tracecheck/tracecheck/cmd/tracecheck/internal/script"
)

// This file keeps the time of a run. On the virtual clock the hunt tells each server what time it is, so a run does not wait for
// timeouts, and can be replayed.

// clock is real, unless the servers have accepted the virtual one. Then one server works at a time: it gets a line with the
// time, prints what follows from it, and ends with {"idle":T}, where T is when it wants its next tick.
type clock struct {
	virtual bool
	elapsed time.Duration // on the virtual clock, in whole microseconds
	working *life         // nil while all are idle
}

// latency is how long a message takes. It is not 0, so that time passes even if two servers answer each other for ever.
const latency = time.Millisecond

// idlePatience is how long a server may work on one line, in real time.
const idlePatience = 20 * time.Second

// longestSleep stands in for the time of a server that wants no tick.
const longestSleep = time.Hour

func (r *run) now() time.Duration {
	if r.virtual {
		return r.elapsed
	}
	return time.Since(r.began)
}

// chooseClock is called when all servers have answered init.
func (r *run) chooseClock() {
	refusing := slices.DeleteFunc(slices.Clone(r.names), func(name string) bool { return r.servers[name].life.virtual })
	switch {
	case len(refusing) == len(r.names) && r.isFirst(): // the program does not know the virtual clock, so the hunt stays on the real one
	case len(refusing) > 0 && r.hunt.script != nil:
		r.giveUp(`a script needs the virtual clock, but the init_ok of %s lacks "clock":"virtual"`, refusing[0])
	case len(refusing) > 0:
		r.fail("%s did not accept the virtual clock, although other servers did; --clock real offers it to none", refusing[0])
	default:
		r.virtual = true
		for _, name := range r.names {
			r.servers[name].volume = volume{} // its start was a time on the real clock
			r.tick(r.servers[name].life, r.newSeed())
		}
	}
}

// give hands a line to a server. On the virtual clock it returns when the server has done all that follows from it.
func (r *run) give(l *life, line []byte) {
	if !r.virtual {
		l.put(line)
		return
	}
	r.working = l
	r.hearHeld(l)
	l.put(append(fmt.Appendf(nil, `{"now":%d,`, r.elapsed.Microseconds()), line[1:]...))
	if !r.listen(idlePatience, func() bool { return r.working != l }) {
		r.fail(`%s has accepted the virtual clock, but did not say within %v that it is idle. After each line it must print {"idle":T} and flush, `+
			"or else use --clock real. It was given %s%s", l.server.name, idlePatience, child.Shortened(strings.TrimSpace(string(line))), l.server.lastWords())
	}
}

// idle takes the line with which a server ends its work.
func (r *run) idle(l *life, until gjson.Result) {
	switch {
	case r.working != l:
		r.fail(`%s said that it is idle, but its init_ok lacks "clock":"virtual"`, l.server.name)
	case until.Type != gjson.Number:
		r.fail(`%s printed {"idle":%s}, where the time of its next tick belongs, in microseconds`, l.server.name, child.Shortened(until.Raw))
	}
	latest := float64((r.elapsed + longestSleep).Microseconds())
	l.wake = max(time.Duration(math.Ceil(min(max(until.Num, 0), latest)))*time.Microsecond, l.earliestWake)
	r.working = nil
}

// tick moves the clock to the next timer of a server. The timers of others may then be late, as if those were paused.
func (r *run) tick(l *life, seed uint32) {
	r.elapsed = max(r.elapsed, l.wake)
	l.earliestWake = r.elapsed + latency
	r.give(l, r.envelope(initClient, l.server.name, fmt.Appendf(nil, `{"type":"tick","seed":%d}`, seed)))
}

// timeOut gives a server ticks until it sends a message. A Raft that counts its ticks needs many.
func (r *run) timeOut(l *life) {
	sent, end := r.count, max(r.elapsed, l.wake)+r.timeouts(2)
	for r.count == sent && l.wake <= end && !l.isKilled() && !r.stopped {
		r.tick(l, 0)
	}
}

// nextDue returns the server with the earliest timer, or nil if all are paused.
func (r *run) nextDue() (next *server) {
	for _, name := range r.names {
		if s := r.servers[name]; !s.paused && !s.frozen && (next == nil || s.life.wake < next.life.wake) {
			next = s
		}
	}
	return next
}

// advance gives the next tick, or else lets the virtual time pass until a moment.
func (r *run) advance(moment time.Duration) {
	if s := r.nextDue(); s != nil && s.life.wake < moment {
		r.perform(script.Step{Do: script.Tick, Server: s.name}, nil)
		return
	}
	r.elapsed = max(r.elapsed, moment)
}

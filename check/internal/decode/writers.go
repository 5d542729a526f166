package decode

import "github.com/tracecheck/tracecheck/spec"

// Timed is a [Decoder], or an input that embeds one. Users can reach the exported methods of those, so this has none.
type Timed interface{ timesSoFar() *Times }

func (l *Decoder) timesSoFar() *Times { return l.times }

// HasOneWriter reports whether all steps of a log so far are from one server, which may have been replaced under its own name.
func HasOneWriter(log Timed, groups *spec.Groups) bool {
	times := log.timesSoFar()
	if times == nil || times.joined { // two that ran at the same time only share their name
		return false
	}
	nameOf := func(w writer) string { return groups.List[w.group].NamesOf(w.server).Name }
	for w := range times.newest {
		if w.server != spec.Nil && (nameOf(w) == "" || nameOf(w) != nameOf(times.last)) {
			return false
		}
	}
	return true
}

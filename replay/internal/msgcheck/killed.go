package msgcheck

import "github.com/tracecheck/tracecheck/spec"

// A test often kills a server only by cutting it off, and starts a new instance under the same name. If the old one is answered after
// all, its vote requests show a term and a log that the new one has never had.

// mayBeKilledInstance puts that cause first in the help of a finding that rests on a vote request of its own server.
func (w *Checker) mayBeKilledInstance(f *Finding) {
	isFromHook := f.Line != nil && !w.deliveries // a test's own network knows its instances
	if isFromHook && w.orRestart(f.Server, 0, spec.Ref(spec.Any), "restarted") != "" {
		f.Help = sprintf("%s. If the test has killed server %s, the old instance may still run and send requests; then let its calls fail, "+
			"and record no line of it", f.Help, w.name(f.Server))
	}
}

package replay

import "github.com/tracecheck/tracecheck/spec"

// Sent reports whether an earlier line has sent the message that an action receives. It is unknown if that line need not
// be in the trace. Ask before [Checker.Step].
func (c *Checker) Sent(a *spec.Action) spec.Truth {
	if int(a.Group) >= len(c.trials) || c.trials[a.Group] == nil {
		return spec.Unknown
	}
	l, m := &c.trials[a.Group].lines, &a.Message
	senderHasLines := int(m.From) < len(l.writers) && l.writers[m.From].acts
	switch {
	case l.sent.has(m.Fingerprint()):
		return spec.Holds
	case !senderHasLines || l.writers[m.From].silent || !l.knowsSent(m):
		return spec.Unknown
	}
	return spec.Fails
}

package plain

import (
	"fmt"

	"github.com/tracecheck/tracecheck/adapters/internal/names"
	"github.com/tracecheck/tracecheck/internal/conventions"
	"github.com/tracecheck/tracecheck/spec"
)

// A leader may log each ClientRequest of a batch before it writes them all. One that loses its entries writes the same lines, so
// a later log of that leader must show them.

// queueRequest takes the log out of the state c of such a request, since it lacks the entry before this index.
func (d *decoder) queueRequest(c *spec.State, index uint64) {
	d.l.setText(names.Log, "")
	d.excuse(c, logEnd)
	d.s.queued = spec.Entry{Index: index - 1, Term: d.s.term}
	d.raise(d.queuedRequests(), fmt.Sprintf("%s takes entry %d beside a log that lacks the one before it, and no later line shows that", d.c.NameOf(d.s.id), index))
}

// queuedRequests names that doubt.
func (d *decoder) queuedRequests() string {
	return d.ownAction(fmt.Sprint("requests of term ", d.s.queued.Term))
}

// confirmQueued takes a later state c of that server, which shows the end of its log.
func (d *decoder) confirmQueued(c *spec.State) {
	if s := d.s; s.queued.Index != 0 && !lacks(*c, s.queued) {
		conventions.Settle(&d.c.Recording, d.queuedRequests())
		s.queued = spec.Entry{}
	}
}

package drive

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tracecheck/tracecheck/ingest"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/spec/quality"
)

// If each server has its own producer, or a shipper collects their logs, the records of a key keep only the order of each
// server. They cannot wait for each other as followed files do, because the same records must lead to the same state. So
// they get the flags of live logs that are late; see [order.Merge.Release].
//
// The flags leave rules undecided, so a key gets none while its order is provably one in which things could have happened:
// its lines show both ends of each message, and each receipt has come after its send.

// arrivals is what the order of the records of a key has shown.
type arrivals struct {
	overtaken bool      // a record has come after a younger one of another server
	trusted   bool      // an earlier release began the key, and its state has relied on the order; that lasts until overtaken
	early     []receipt // those that still wait for their sends, oldest first
	front     int64     // the latest time of a line that was looked at

	proved  map[string]int64 // by server: the time of the latest receipt that has proved something about its disk
	excused bool             // a restart has come after such a receipt and is older, so it was not compared with what was proved

	terms map[uint32]*begunTerms // by group; see unbegun.go

	writers      map[string]spec.ID // of the first group, by the origin that envelopes name
	sharesOrigin bool               // several servers have one origin, such as their host, so its lines are not the log of one process
}

// seeWriter takes a step from an origin, which may be empty.
func (r *arrivals) seeWriter(origin string, a *spec.Action) {
	if origin == "" || a.Group != 0 || len(r.writers) > maxHeaders {
		return
	}
	if r.writers == nil {
		r.writers = map[string]spec.ID{}
	}
	r.writers[origin] = cmp.Or(r.writers[origin], a.Server)
	r.sharesOrigin = r.sharesOrigin || r.writers[origin] != a.Server
}

// receipt is a message that has arrived before any line has sent it.
type receipt struct {
	fingerprint uint64
	group       uint32
	sender      spec.ID
	ref         spec.Ref
	waited      int    // how many lines its sender has written since
	flaw        string // what to report if the send never comes; empty if it may be older than the trace
}

const (
	maxEarly = 64
	// patienceInLines is after how many further lines of its sender a send counts as missing, and not as late.
	patienceInLines = 1024
)

// place flags an action whose place among the lines of other servers is in doubt.
func (r *records) place(rec *ingest.Record, a *spec.Action) {
	const bothEnds = spec.ShowsSends | spec.ShowsReceives
	g := r.trace.Groups.List[a.Group]
	showsOrder := g.Shows&bothEnds == bothEnds && !r.trace.adapter.Printed
	r.arrivals.meet(a)
	if r.arrivals.overtaken {
		g.Recording.CallsApart = true
	}
	if showsOrder && a.Kind == spec.Receive {
		r.awaitSend(rec, a, g)
	}
	inDoubt := !showsOrder && !r.arrivals.trusted || r.arrivals.overtaken || len(r.arrivals.early) > 0
	if inDoubt {
		a.Flags |= spec.Ahead
	}
	if g.WholeRun && (g.OfStates || g.Plain) {
		r.arrivals.followTerms(a, g)
	}
	if inDoubt && a.Kind == spec.Receive && a.Message.From != a.Server {
		a.Flags |= spec.Unplaced // the replay takes that back if it has seen the send
	}
	// An answer that was logged before it was on disk may be sent again after a restart, and the receipt be of that one.
	mayRepeat := a.Kind == spec.Restart && g.Profile.AsksBeforeVoting
	isProof := a.Kind == spec.Receive && a.Message.Success
	if showsOrder && !mayRepeat && !isProof {
		return
	}
	at := r.driver.clock.read()
	late := at != 0 && at < r.arrivals.front
	r.arrivals.front = max(r.arrivals.front, at)
	r.arrivals.overtaken = r.arrivals.overtaken || late && !showsOrder
	if showsOrder && at != 0 && a.Own == nil {
		r.placeOnDisk(a, g, at)
	} else if late && a.Own != nil || mayRepeat && (late || at == 0 && inDoubt) {
		a.Flags |= spec.Unplaced
	}
}

// placeOnDisk takes a restart, or a receipt that proves something about a disk. The place of a restart is in doubt only if a
// younger proof about the same server has counted.
func (r *records) placeOnDisk(a *spec.Action, g *spec.Group, at int64) {
	switch {
	case a.Kind == spec.Restart && at < r.arrivals.proved[g.NameOf(a.Server)]:
		a.Flags |= spec.Unplaced
		r.arrivals.excused = true
	case a.Kind == spec.Receive && r.driver.Checker.Sent(a) == spec.Holds:
		if r.arrivals.proved == nil {
			r.arrivals.proved = map[string]int64{}
		}
		sender := g.NameOf(a.Message.From)
		r.arrivals.proved[sender] = max(r.arrivals.proved[sender], at)
	}
}

// left says what was not compared because records came late, if a fault may hide there.
func (r *arrivals) left(groups *spec.Groups) string {
	const advice = "; check the servers' logs as files"
	isRebuilt := func(g *spec.Group) bool { return g.Name != g.BaseName() || g.Guessed() && g.Family != g }
	switch unbegun := r.unbegunTerm(groups); {
	case unbegun != "":
		return unbegun + advice
	case r.excused:
		return "a restart came after younger records of other servers, so it is not known whether its server kept what it had promised" + advice
	case r.overtaken && slices.ContainsFunc(groups.List, isRebuilt):
		return "the cluster seems to be built again, but records came late, so a server may only have lost its data" + advice
	}
	return ""
}

// meet shows a line to the receipts that wait for its server.
func (r *arrivals) meet(a *spec.Action) {
	r.early = slices.DeleteFunc(r.early, func(e receipt) bool {
		sends := a.Kind == spec.Send && a.Group == e.group && a.Message.Fingerprint() == e.fingerprint
		if sends {
			a.Flags |= spec.Arrived
			r.overtaken = true
		}
		return sends
	})
	for i := range r.early {
		if e := &r.early[i]; e.group == a.Group && e.sender == a.Server {
			e.waited++
		}
	}
}

// awaitSend remembers a receipt, unless a line has sent its message.
func (r *records) awaitSend(rec *ingest.Record, a *spec.Action, g *spec.Group) {
	m := &a.Message
	sent := r.driver.Checker.Sent(a)
	if sent == spec.Holds || m.From == spec.Nil || len(r.arrivals.early) == maxEarly {
		return
	}
	e := receipt{fingerprint: m.Fingerprint(), group: a.Group, sender: m.From, ref: rec.Ref}
	if sent == spec.Fails {
		e.flaw = fmt.Sprintf("server %s received a %s, but no line shows server %s sending it", g.NameOf(a.Server), m.Type, g.NameOf(m.From))
	}
	r.arrivals.early = append(r.arrivals.early, e)
}

// reportUnsent gives up on the sends that have not come within so many lines of their servers. They are missing, unless
// records are known to come late.
func (k *Keyed) reportUnsent(patience int) error {
	r := k.records.arrivals
	for i := 0; i < len(r.early); {
		e := r.early[i]
		if e.waited < patience {
			i++
			continue
		}
		r.early = slices.Delete(r.early, i, i+1)
		mayBeLate := r.overtaken && e.waited < patienceInLines || e.waited == 0
		if e.flaw == "" || mayBeLate {
			continue
		}
		if err := k.quality(&ingest.Record{Ref: e.ref}, quality.MessageSent, e.flaw); err != nil {
			return err
		}
	}
	return nil
}

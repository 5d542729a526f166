package live

import (
	"slices"

	"github.com/tracecheck/tracecheck/check/internal/decode"
	"github.com/tracecheck/tracecheck/ingest"
)

// A feed has many lines at hand only if it is behind. It then skims them as those of a file, for each log that the loop
// allows. No line waits for one that is yet to be written.

// skims says how the logs of a feed are skimmed, by their prefixes. It never changes once the feed has it.
type skims map[string]ingest.Skim

// allowSkimming tells a feed which of its logs need not deliver every line, if that has changed.
func (c *liveCheck) allowSkimming(f *feed) {
	if !slices.ContainsFunc(f.order, func(g *liveLog) bool { return g.skimmedFor != c.skimsFor(g) }) {
		return
	}
	allowed := skims{}
	for _, g := range f.order {
		g.skimmedFor = c.skimsFor(g)
		if how := g.skimming(); how.Words != nil {
			allowed[g.prefix] = how
		}
	}
	f.skims.Store(&allowed)
}

// skimsFor returns the trace for which a log may be skimmed, or nil if every line is needed.
func (c *liveCheck) skimsFor(g *liveLog) *liveTrace {
	mayBeSortedAgain := c.mayCheckAgain(g) || g.borrowed
	isInSavedState := g.feed.line < max(g.aloneHas, g.clusterHas)
	if t := g.onlyTrace(); t != nil && !t.NeedsEveryLine() && !mayBeSortedAgain && !isInSavedState {
		return t
	}
	return nil
}

// onlyTrace returns the trace that takes the lines of a log. It returns nil if two do, or if the lines are compared with the
// other logs of their server.
func (g *liveLog) onlyTrace() *liveTrace {
	switch {
	case g.cluster == nil:
		return g.alone
	case g.alone == nil && len(g.queue.logs) == 1:
		return g.cluster
	}
	return nil
}

func (g *liveLog) skimming() ingest.Skim {
	switch t := g.skimmedFor; {
	case t == nil:
		return ingest.Skim{}
	case t.merged != nil:
		return t.merged.Skimming(g.queue.server)
	default:
		return t.single.Skimming(decode.TimeOfLife)
	}
}

// skimmer skims the logs of one source on the goroutine of its feed.
type skimmer struct {
	feed    *feed
	source  *ingest.Source
	dealer  *ingest.Dealer // nil unless the logs have prefixes
	deliver func(prefix string, rec *ingest.Record)

	allowed *skims
	thinner *ingest.Thinner // nil before anything is allowed
	logs    map[string]*ingest.ThinLog
}

// add takes the line that was read last.
func (k *skimmer) add(prefix string, rec *ingest.Record) {
	if allowed := k.feed.skims.Load(); allowed != k.allowed {
		k.begin(allowed)
	}
	if log := k.logs[prefix]; log != nil {
		log.Add(rec)
	} else {
		k.deliver(prefix, rec)
	}
}

func (k *skimmer) begin(allowed *skims) {
	k.flush()
	k.allowed, k.thinner, k.logs = allowed, k.source.Thinner(k.dealer), map[string]*ingest.ThinLog{}
	for prefix, how := range *allowed {
		k.logs[prefix] = k.thinner.Log(how, func(rec *ingest.Record) { k.deliver(prefix, rec) })
	}
}

// sweep takes the quiet lines that have arrived after that one.
func (k *skimmer) sweep() {
	if k.thinner != nil {
		k.thinner.Sweep()
	}
}

// flush delivers the last line of each run.
func (k *skimmer) flush() {
	if k.thinner != nil {
		k.thinner.Flush()
	}
}

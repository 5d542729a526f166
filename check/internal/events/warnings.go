package events

import (
	"fmt"

	"github.com/tracecheck/tracecheck/check/internal/unexplained"
	"github.com/tracecheck/tracecheck/report"
	"github.com/tracecheck/tracecheck/spec"
)

// Warnings picks the unexplained messages of live logs that are news.
type Warnings struct {
	opened uint64          // how many messages the logs had had at the last call
	told   map[uint64]bool // by their keys
}

// maxToldWarnings bounds the memory of an endless run. After that many, a message may be told again.
const maxToldWarnings = 4096

// Tell passes on the notable messages that it has not passed on before. No incident is known yet when its first symptoms
// are logged, so these wait for the report.
func (n *Warnings) Tell(logs []unexplained.Log, place func(spec.Ref) report.Position, tell func(key uint64, e Event)) {
	var opened uint64
	for _, l := range logs {
		opened += l.Opened()
	}
	if opened == n.opened {
		return
	}
	n.opened = opened
	for _, m := range unexplained.Rank(logs, func(int64) bool { return true }) {
		if m.Ordinary || n.told[m.Key] {
			continue
		}
		if n.told == nil || len(n.told) == maxToldWarnings {
			n.told = make(map[uint64]bool)
		}
		n.told[m.Key] = true
		e := Event{Kind: Unexplained, Text: "unexplained: " + m.Sentence(), At: place(m.Ref), Time: Time(m.Time)}
		if len(m.Servers) == 1 {
			e.Name = m.Servers[0]
		}
		tell(m.Key, e)
	}
}

// Warnings publishes the new unexplained messages of the trace's logs.
func (p *Publisher) Warnings(logs []unexplained.Log) {
	p.saved.WarningNews.Tell(logs, p.trace.Place, func(key uint64, e Event) {
		p.saved.Warnings++
		e.Server = p.serverCalled(e.Name)
		p.deliver(e, p.keysOfLogs(fmt.Sprint(e.Kind, key))...)
	})
}

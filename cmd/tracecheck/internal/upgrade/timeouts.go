package upgrade

import "github.com/tracecheck/tracecheck/checkpoint/freeze"

// openFirstTimeout leaves open whether a Timeout has led to term 1, if that term has had no vote and no leader. Up to 2195d052 it always had.
func openFirstTimeout(cluster *freeze.Node) {
	for _, said := range cluster.Get("said").To.Get().Items {
		if said.Get("term").N == 1 {
			return
		}
	}
	var candidates []*freeze.Node
	for _, s := range cluster.Get("servers").List() {
		if s.Get("led").N == 1 {
			return
		}
		if s.Get("stood").N == 1 {
			candidates = append(candidates, s.To)
		}
	}
	for _, s := range candidates {
		cluster.Fields["first"] = freeze.Struct("internal/ownlog/plain.firstTimeout", freeze.Fields{"title": freeze.String(s.Get("stoodBy").Text)})
		if s.Get("term").N == 1 {
			s.Fields["timedOut"] = freeze.Bool(true)
			s.Fields["timeouts"] = freeze.Struct("internal/ownlog/plain.timeouts", freeze.Fields{"began": s.Get("stood"), "mayHaveBegun": freeze.Bool(true)})
		}
	}
}

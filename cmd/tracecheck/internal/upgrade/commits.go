package upgrade

import "github.com/tracecheck/tracecheck/checkpoint/freeze"

// commitIndexesByTerm begins the list of commit indexes with the only one that was kept.
func commitIndexesByTerm(check *freeze.Node) {
	if highest := check.Take("highest"); highest.Get("tip", "Index").N != 0 {
		check.Fields["indexes"] = freeze.Slice(highest)
	}
}

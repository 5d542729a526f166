package upgrade

import "github.com/tracecheck/tracecheck/checkpoint/freeze"

// formerVotersOfChange migrates a spec.server in an old checkpoint; see [Steps]. It copies the voters from before the last membership
// change into the record of that change, which lacked them before release d7822ec8.
func formerVotersOfChange(s *freeze.Node) {
	change := s.Fields["lastConfigEntry"]
	if change != nil && isSet(s, "formerConfig") && !isSet(change, "before") {
		change.Fields["before"] = freeze.Number(s.Get("formerConfig").N)
	}
}

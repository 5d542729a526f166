package adapters

import "github.com/tracecheck/tracecheck/spec"

// patroni has all its other messages in its mapping.
var patroni = system{
	name:     "Patroni",
	adapters: []string{"patroni"},
	words:    []string{"patroni"},

	troubles: []message{
		{
			text: "system ID mismatch, node",
			kind: spec.Misconfigured, cause: spec.OtherCluster,
			means:    "has the data of another cluster",
			versions: "2.1 to 4.1",
			built:    `2026-03-02 10:00:00,000 CRITICAL: system ID mismatch, node n2 belongs to a different cluster: 7351 != 7468`,
		},
	},

	ordinary: []string{
		"Retry got exception",
		"Loop time exceeded",
		"Postgresql is not running",
	},
}

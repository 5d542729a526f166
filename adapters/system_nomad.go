package adapters

import "github.com/tracecheck/tracecheck/spec"

// nomad says all else as Consul does.
var nomad = system{
	name:     "Nomad",
	adapters: []string{"hashicorp"},
	words:    []string{"nomad"},

	life: []message{
		{
			text:     "==> Starting Nomad agent",
			kind:     spec.ProcessStarts,
			means:    "Nomad",
			versions: "1.11",
			recorded: `==> Starting Nomad agent...`,
		},
	},

	ordinary: []string{
		"Error when computing next state",
		"failed to dequeue evaluation",
		"failed retrieving server health",
		"multiplex_v2 conn accept failed",
		"joiner: join failed",
		"mTLS is not configured",
	},
}

package systems

import "github.com/tracecheck/tracecheck/spec"

// Nomad says all else as Consul does.
var Nomad = &System{
	Name:     "Nomad",
	Adapters: []string{"hashicorp"},
	Words:    []string{"nomad"},
	LogsJSON: true,
	Manual:   "https://developer.hashicorp.com/nomad/docs/manage/outage-recovery",

	Data:  hashicorpData,
	Disks: hashicorpDisks,
	Collector: &Collector{
		Scheme: "nomad", API: "HTTP API", Port: "4646", Written: "index", TokenHeader: "X-Nomad-Token",
		Unasked: "the contents of jobs and variables, ACLs and the other tables", Otherwise: "a snapshot of each server",
		Variables: Variables{
			Address: "NOMAD_ADDR", CA: "NOMAD_CACERT", CAFolder: "NOMAD_CAPATH",
			Cert: "NOMAD_CLIENT_CERT", Key: "NOMAD_CLIENT_KEY", ServerName: "NOMAD_TLS_SERVER_NAME",
			Token: "NOMAD_TOKEN", HTTPAuth: "NOMAD_HTTP_AUTH",
		},
	},
	Recovery: nomadRecovery,

	MissesFollowers: true,

	Life: []Message{
		{
			Text:     "==> Starting Nomad agent",
			Kind:     spec.ProcessStarts,
			Means:    "Nomad",
			Versions: "1.11",
			Recorded: `==> Starting Nomad agent...`,
		},
	},

	Ordinary: []string{
		"Error when computing next state",
		"failed to dequeue evaluation",
		"failed retrieving server health",
		"multiplex_v2 conn accept failed",
		"joiner: join failed",
		"mTLS is not configured",
	},
}

package adapters

import "github.com/tracecheck/tracecheck/spec"

// consul has the messages that Nomad shares with it, too.
var consul = system{
	name:     "Consul",
	adapters: []string{"hashicorp"},
	words:    []string{"consul"},

	life: []message{
		{
			text:     "==> Starting Consul agent",
			kind:     spec.ProcessStarts,
			means:    "Consul",
			versions: "1.7",
			recorded: `==> Starting Consul agent...`,
		},
		{
			text:     "Caught signal",
			pattern:  `Caught signal:? +(?P<signal>terminated|interrupt)`,
			kind:     spec.ShutsDown,
			means:    "${signal}",
			versions: unverified,
			built:    `==> Caught signal: terminated`,
		},
		{
			text:     "agent: Caught",
			pattern:  `Caught: signal=(?P<signal>terminated|interrupt)`,
			kind:     spec.ShutsDown,
			means:    "${signal}",
			versions: "1.7",
			recorded: `2026-12-26T12:42:37.810Z [INFO]  agent: Caught: signal=terminated`,
		},
		{
			text: "Requesting shutdown", anyCase: true,
			pattern:  `(?:agent: |"@message":")[Rr]equesting shutdown`,
			kind:     spec.ShutsDown,
			versions: "1.7",
			recorded: `2026-12-26T12:42:37.815Z [INFO]  agent: Requesting shutdown`,
		},
		{
			text:     "found peers.json file",
			kind:     spec.Forced,
			means:    "peers.json",
			versions: "1.7",
			recorded: `2026-12-26T12:39:21.325Z [INFO]  agent.server: found peers.json file, recovering Raft configuration...`,
		},
	},

	troubles: []message{
		{
			text:     "New leader elected: ",
			pattern:  `New leader elected: (?:payload=)?"?(?P<node>[^\s"]+)`,
			kind:     spec.Says,
			means:    "heard that ${node} was elected leader",
			versions: "1.7",
			recorded: `2026-12-26T12:40:01.129Z [INFO]  agent.server: New leader elected: payload=n1`,
		},
		{
			text:     "No cluster leader",
			kind:     spec.Leaderless,
			means:    "knew no leader",
			versions: "1.7",
			recorded: `2026-12-26T12:40:32.335Z [ERROR] agent: Coordinate update error: error="No cluster leader"`,
		},
		{
			text:     "failed to establish leadership",
			kind:     spec.Trouble,
			means:    "was elected, and could not start working as leader",
			next:     "read the error in that line; another server may be able to lead",
			symptom:  true,
			versions: unverified,
			built:    `2026-03-02T10:00:00.000Z [ERROR] agent.server: failed to establish leadership: error="error generating CA root certificate"`,
		},
		{
			text:     "conflicting node ID",
			kind:     spec.Trouble,
			means:    "has met two nodes with the same id",
			next:     "compare the ids of these nodes: a copied data folder or machine image has the old one",
			versions: unverified,
			built:    `2026-03-02T10:00:00.000Z [WARN]  agent.server.memberlist.lan: memberlist: ignoring alive message for 'n2': Member 'n2' has conflicting node ID '7e4323c8-827e-3316-6f89-130fab306c19' with this agent's ID`,
		},
		{
			text:     "are both in bootstrap mode",
			kind:     spec.Trouble,
			means:    "is in bootstrap mode, and so is another server",
			next:     "check their settings: at most one server may bootstrap, or all use bootstrap_expect",
			versions: unverified,
			built:    `2026-03-02T10:00:00.000Z [ERROR] consul: 'n1' and 'n2' are both in bootstrap mode. Only one node should be in bootstrap mode, not adding Raft peer.`,
		},
	},

	deaths: []message{
		{
			text:     "Error starting agent",
			pattern:  `(?P<error>Error starting agent.*)`,
			kind:     spec.Dies,
			means:    "${error}",
			versions: unverified,
			built:    `==> Error starting agent: listen tcp 10.0.0.1:8300: bind: address already in use`,
		},
	},

	ordinary: []string{
		"error getting server health",
		"couldn't join",
		"Join cluster failed, will retry",
		"multiplex conn accept failed",
		"Coordinate update error",
		"Batch update failed",
		"rpc error making call: EOF",
		"rpc error making call: stream closed",
	},
}

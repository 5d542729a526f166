package systems

import "github.com/tracecheck/tracecheck/spec"

// Consul has the messages that Nomad shares with it, too.
var Consul = &System{
	Name:     "Consul",
	Adapters: []string{"hashicorp"},
	Words:    []string{"consul"},
	LogsJSON: true,
	Manual:   "https://developer.hashicorp.com/consul/tutorials/operate-consul/recovery-outage",

	OfClients: []string{"  Server: false", " agent.client: ", " agent.client.serf.", `"@module":"agent.client`},

	Data:  hashicorpData,
	Disks: hashicorpDisks,
	Collector: &Collector{
		Scheme: "consul", API: "HTTP API", Port: "8500", TLSPort: "8501", Written: "index", TokenHeader: "X-Consul-Token",
		Unasked: "services, ACLs, configuration entries and the other tables", Otherwise: "a snapshot of each server",
		Variables: Variables{
			Address: "CONSUL_HTTP_ADDR", UseTLS: "CONSUL_HTTP_SSL", CA: "CONSUL_CACERT", CAFolder: "CONSUL_CAPATH",
			Cert: "CONSUL_CLIENT_CERT", Key: "CONSUL_CLIENT_KEY", ServerName: "CONSUL_TLS_SERVER_NAME",
			Token: "CONSUL_HTTP_TOKEN", TokenFile: "CONSUL_HTTP_TOKEN_FILE", HTTPAuth: "CONSUL_HTTP_AUTH",
		},
	},
	Recovery: consulRecovery,

	MissesFollowers: true,

	Life: []Message{
		{
			Text:     "==> Starting Consul agent",
			Unless:   `Starting Consul agent RPC`, // old versions print that too, in the same start
			Kind:     spec.ProcessStarts,
			Means:    "Consul",
			Versions: "1.7",
			Recorded: `==> Starting Consul agent...`,
		},
		{
			Text:     "Caught signal",
			Pattern:  `Caught signal:? +(?P<signal>terminated|interrupt)`,
			Kind:     spec.ShutsDown,
			Means:    "${signal}",
			Versions: "1.0, Nomad 0.7 to 2.0",
			Built:    `==> Caught signal: terminated`,
		},
		{
			Text:     "agent: Caught",
			Pattern:  `Caught: signal=(?P<signal>terminated|interrupt)`,
			Kind:     spec.ShutsDown,
			Means:    "${signal}",
			Versions: "1.7",
			Recorded: `2026-12-26T12:42:37.810Z [INFO]  agent: Caught: signal=terminated`,
		},
		{ // the only sign of an orderly end at the level WARN
			Text:     "serf.lan: serf: Shutdown without a Leave",
			Kind:     spec.ShutsDown,
			Versions: "1.7",
			Recorded: `2026-12-27T11:00:10.948Z [WARN]  agent.server.serf.lan: serf: Shutdown without a Leave`,
		},
		{
			Text: "Requesting shutdown", AnyCase: true,
			Pattern:  `(?:agent: |"@message":")[Rr]equesting shutdown`,
			Kind:     spec.ShutsDown,
			Versions: "1.7",
			Recorded: `2026-12-26T12:42:37.815Z [INFO]  agent: Requesting shutdown`,
		},
		{
			Text:     "found peers.json file",
			Kind:     spec.Forced,
			Means:    "peers.json",
			Versions: "1.7",
			Recorded: `2026-12-26T12:39:21.325Z [INFO]  agent.server: found peers.json file, recovering Raft configuration...`,
		},
	},

	Troubles: []Message{
		{
			Text:     "New leader elected: ",
			Pattern:  `New leader elected: (?:payload=)?"?(?P<node>[^\s"]+)`,
			Kind:     spec.Says,
			Means:    "heard that ${node} was elected leader",
			Versions: "1.7",
			Recorded: `2026-12-26T12:40:01.129Z [INFO]  agent.server: New leader elected: payload=n1`,
		},
		{
			Text:     "No cluster leader",
			Kind:     spec.Leaderless,
			Means:    "knew no leader",
			Versions: "1.7",
			Recorded: `2026-12-26T12:40:32.335Z [ERROR] agent: Coordinate update error: error="No cluster leader"`,
		},
		{
			Text:     "failed to establish leadership",
			Kind:     spec.Trouble,
			Means:    "was elected, and could not start working as leader",
			Next:     "read the error in that line; another server may be able to lead",
			Symptom:  true,
			Versions: "1.22, Nomad 2.0",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] agent.server: failed to establish leadership: error="error generating CA root certificate"`,
		},
		{
			Text:     "conflicting node ID",
			Kind:     spec.Trouble,
			Means:    "has met two nodes with the same id",
			Next:     "compare the ids of these nodes: a copied data directory or machine image has the old one",
			Versions: "1.22",
			Built:    `2026-03-02T10:00:00.000Z [WARN]  agent.server.memberlist.lan: memberlist: ignoring alive message for 'n2': Member 'n2' has conflicting node ID '7e4323c8-827e-3316-6f89-130fab306c19' with this agent's ID`,
		},
		{
			Text:     "Only one node should be in bootstrap mode",
			Or:       []string{"only one server should be in bootstrap mode"},
			Kind:     spec.Trouble,
			Means:    "has met two servers in bootstrap mode",
			Next:     "check their settings: at most one server may bootstrap, or all use bootstrap_expect",
			Versions: "1.0 to 1.22, Nomad 2.0",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] consul: 'n1' and 'n2' are both in bootstrap mode. Only one node should be in bootstrap mode, not adding Raft peer.`,
		},
		// The state machines skip these entries on purpose, so they are no alarm.
		{
			Text:     "ignoring unknown message type",
			Pattern:  `ignoring unknown message type(?: \(\d+\))?, upgrade to newer version`,
			Kind:     spec.Trouble,
			Means:    "skipped a committed entry that its version does not know, so it lacks what newer servers have",
			Next:     compareVersions,
			Versions: "1.0 to 1.22, Nomad 0.7 to 2.0",
			Built:    `2026-03-02T10:00:00.000Z [WARN]  nomad.fsm: ignoring unknown message type, upgrade to newer version: msg_type=71`,
		},
		{
			Text:     "ignoring enterprise message as part of downgrade to CE",
			Or:       []string{"dropping tenanted "},
			Pattern:  `as part of downgrade to CE|dropping tenanted [\w ]*request`,
			Kind:     spec.Trouble,
			Means:    "dropped committed data that only Consul Enterprise can hold",
			Next:     "if you still need what is outside the default namespace and partition, save a snapshot while an Enterprise server leads",
			Versions: "1.22",
			Built:    `2026-03-02T10:00:00.000Z [WARN]  agent.server.fsm: dropping tenanted KV request`,
		},
	},

	Deaths: []Message{
		{
			Text:     "Error starting agent",
			Pattern:  `(?P<error>Error starting agent.*)`,
			Kind:     spec.Dies,
			Means:    "${error}",
			Versions: "1.22, Nomad 2.0",
			Built:    `==> Error starting agent: listen tcp 10.0.0.1:8300: bind: address already in use`,
		},
	},

	// A server that cannot apply a committed entry stops, so that its data do not come to differ.
	Errors: []Message{
		{
			Text:     "panic: failed to apply request: ",
			Or:       []string{"panic: failed to decode request: "},
			Next:     "it cannot apply a committed entry, and will meet it again at each start: " + compareVersions,
			Versions: "1.0 to 1.22, Nomad 0.7 to 2.0",
			Built:    `panic: failed to apply request: []byte{0x47, 0x84}`,
		},
		{
			Text:     "Unrecognized msg type",
			Or:       []string{"Unrecognized snapshot type"},
			Next:     "the snapshot has records that this server does not know: " + compareVersions,
			Versions: "1.22, Nomad 2.0",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] agent.server.raft: failed to restore snapshot: error="Unrecognized msg type 41"`,
		},
	},

	Ordinary: []string{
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

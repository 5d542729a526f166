package systems

import "github.com/tracecheck/tracecheck/spec"

// Vault is also OpenBao. Its process may run while it is sealed, and its Raft then does not.
var Vault = &System{
	Name:     "Vault",
	Adapters: []string{"hashicorp"},
	Words:    []string{"vault", "openbao"},
	LogsJSON: true,
	Manual:   "https://developer.hashicorp.com/vault/docs/concepts/integrated-storage",

	Data: hashicorpData,
	Status: &Status{
		Unit:   "entry",
		Files:  `(?i)^(.*[-_.])?vault[-_.].*peers([-_.].*)?\.(json|txt)(\.\w+)?$`,
		Begins: `^\s*\{\s*"request_id"[^\[]*"servers"\s*:\s*\[`,
		Within: `^\s*"protocol_version"\s*:\s*"\\u0003"`,
	},
	Disks:    hashicorpDisks,
	Recovery: vaultRecovery,

	MissesFollowers: true,

	Life: []Message{
		{
			Text:     "proxy environment",
			Pattern:  `\] +proxy environment: http_proxy=|"@message":"proxy environment"`,
			Kind:     spec.ProcessStarts,
			Means:    "Vault",
			Versions: "2.0",
			Recorded: `2026-12-26T13:12:06.284Z [INFO]  proxy environment: http_proxy="" https_proxy="" no_proxy=""`,
		},
		{
			Text:     " shutdown triggered",
			Pattern:  `==> (?:Vault|OpenBao) shutdown triggered`,
			Kind:     spec.ShutsDown,
			Versions: "2.0",
			Recorded: `==> Vault shutdown triggered`,
		},
		{
			Text:     "marked as sealed",
			Kind:     spec.Suspends,
			Means:    "sealed",
			Versions: "2.0",
			Recorded: `2026-12-26T12:36:45.656Z [INFO]  core: marked as sealed`,
		},
		{
			Text:     "vault is unsealed",
			Kind:     spec.Resumes,
			Versions: "2.0",
			Recorded: `2026-12-26T13:12:22.071Z [INFO]  core: vault is unsealed`,
		},
		{
			Text:     "security barrier not initialized",
			Kind:     spec.FindsNoData,
			Versions: "2.0",
			Recorded: `2026-12-26T13:12:06.310Z [INFO]  core: security barrier not initialized`,
		},
		{
			Text:     "raft recovery initiated",
			Kind:     spec.Forced,
			Means:    "peers.json",
			Versions: "2.0",
			Recorded: `2026-12-25T23:29:28.459Z [INFO]  storage.raft: raft recovery initiated: recovery_file=peers.json`,
		},
	},

	Troubles: []Message{
		// After a star, it is the answer of another server.
		{
			Text:     "Vault is sealed",
			Pattern:  `(?:[^* ]|[^*] )Vault is sealed`,
			Kind:     spec.Suspends,
			Means:    "sealed",
			Next:     "find out why nobody has unsealed it; with auto-unseal, check that it reaches its key service",
			Versions: "1.21",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] core: failed to handle request: error="Vault is sealed"`,
		},
		{
			Text:     " join raft cluster",
			Pattern:  `failed to (?:retry )?join raft cluster`,
			Kind:     spec.Trouble,
			Means:    "could not join the cluster",
			Next:     "check the addresses and certificates under retry_join, and whether the leader is initialised and unsealed",
			Symptom:  true,
			Versions: "2.0",
			Recorded: `2026-12-26T13:12:06.319Z [ERROR] core: failed to retry join raft cluster: retry=2s err="failed to get raft challenge"`,
		},
		{
			Text:     "error while restoring raft snapshot",
			Kind:     spec.Trouble,
			Means:    "could not restore the snapshot that it was given",
			Next:     "read the error in that line, and check which data the cluster holds now: the request may have been answered before it failed",
			Versions: "1.21",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] core: error while restoring raft snapshot: error="leadership lost while committing log"`,
		},
	},

	// Vault prints these first, and then what it has logged since its start.
	Deaths: []Message{
		{
			Text:    "Error initializing listener",
			Pattern: `^(?P<error>Error initializing listener.*)`,
			Kind:    spec.Dies, BeforeStart: true,
			Means:    "${error}",
			Versions: "1.21 to 2.0",
			Recorded: `Error initializing listener of type tcp: listen tcp 127.0.0.1:8200: bind: address already in use`,
		},
		{
			Text:    "Error initializing core",
			Pattern: `(?P<error>Error initializing core.*)`,
			Kind:    spec.Dies, BeforeStart: true,
			Means:    "${error}",
			Versions: "1.21",
			Built:    `Error initializing core: Failed to lock memory: cannot allocate memory`,
		},
		{
			Text:    "Error initializing storage",
			Pattern: `(?P<error>Error initializing storage.*)`,
			Kind:    spec.Dies, BeforeStart: true,
			Means:    "${error}",
			Versions: "1.21",
			Built:    `Error initializing storage of type raft: failed to create fsm: failed to open bolt file: open /vault/data/vault.db: permission denied`,
		},
	},

	Errors: []Message{
		{
			Text:     "error proto unmarshaling log data",
			Next:     "it cannot read a committed entry: copy its data directory, and find out whether the other servers stop at it too",
			Versions: "1.21",
			Built:    `panic: error proto unmarshaling log data`,
		},
	},

	Ordinary: []string{
		"cluster listener is already started",
		"no TLS config found for ALPN",
		"failed to get raft challenge",
		"clearing leader advertisement failed",
		"unlocking HA lock failed",
		"stepping down from active operation",
		"forward request error",
		"error during forwarded RPC request",
	},
}

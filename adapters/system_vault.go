package adapters

import "github.com/tracecheck/tracecheck/spec"

// vault is also OpenBao. Its process may run while it is sealed, and its Raft then does not.
var vault = system{
	name:     "Vault",
	adapters: []string{"hashicorp"},
	words:    []string{"vault", "openbao"},

	life: []message{
		{
			text:     "proxy environment",
			pattern:  `\] +proxy environment: http_proxy=|"@message":"proxy environment"`,
			kind:     spec.ProcessStarts,
			means:    "Vault",
			versions: "2.0",
			recorded: `2026-12-26T13:12:06.284Z [INFO]  proxy environment: http_proxy="" https_proxy="" no_proxy=""`,
		},
		{
			text:     " shutdown triggered",
			pattern:  `==> (?:Vault|OpenBao) shutdown triggered`,
			kind:     spec.ShutsDown,
			versions: "2.0",
			recorded: `==> Vault shutdown triggered`,
		},
		{
			text:     "marked as sealed",
			kind:     spec.Suspends,
			means:    "sealed",
			versions: "2.0",
			recorded: `2026-12-26T12:36:45.656Z [INFO]  core: marked as sealed`,
		},
		{
			text:     "vault is unsealed",
			kind:     spec.Resumes,
			versions: "2.0",
			recorded: `2026-12-26T13:12:22.071Z [INFO]  core: vault is unsealed`,
		},
		{
			text:     "security barrier not initialized",
			kind:     spec.FindsNoData,
			versions: "2.0",
			recorded: `2026-12-26T13:12:06.310Z [INFO]  core: security barrier not initialized`,
		},
		{
			text:     "raft recovery initiated",
			kind:     spec.Forced,
			means:    "peers.json",
			versions: "2.0",
			recorded: `2026-12-25T23:29:28.459Z [INFO]  storage.raft: raft recovery initiated: recovery_file=peers.json`,
		},
	},

	troubles: []message{
		// After a star, it is the answer of another server.
		{
			text:     "Vault is sealed",
			pattern:  `(?:[^* ]|[^*] )Vault is sealed`,
			kind:     spec.Suspends,
			means:    "sealed",
			next:     "find out why nobody has unsealed it; with auto-unseal, check that it reaches its key service",
			versions: "1.21",
			built:    `2026-03-02T10:00:00.000Z [ERROR] core: failed to handle request: error="Vault is sealed"`,
		},
		{
			text:     " join raft cluster",
			pattern:  `failed to (?:retry )?join raft cluster`,
			kind:     spec.Trouble,
			means:    "could not join the cluster",
			next:     "check the addresses and certificates under retry_join, and whether the leader is initialised and unsealed",
			symptom:  true,
			versions: "2.0",
			recorded: `2026-12-26T13:12:06.319Z [ERROR] core: failed to retry join raft cluster: retry=2s err="failed to get raft challenge"`,
		},
		{
			text:     "error while restoring raft snapshot",
			kind:     spec.Trouble,
			means:    "could not restore the snapshot that it was given",
			next:     "read the error in that line, and check which data the cluster holds now: the request may have been answered before it failed",
			versions: "1.21",
			built:    `2026-03-02T10:00:00.000Z [ERROR] core: error while restoring raft snapshot: error="leadership lost while committing log"`,
		},
	},

	// Vault prints these first, and then what it has logged since its start.
	deaths: []message{
		{
			text:    "Error initializing listener",
			pattern: `^(?P<error>Error initializing listener.*)`,
			kind:    spec.Dies, beforeStart: true,
			means:    "${error}",
			versions: "1.21 to 2.0",
			recorded: `Error initializing listener of type tcp: listen tcp 127.0.0.1:8200: bind: address already in use`,
		},
		{
			text:    "Error initializing core",
			pattern: `(?P<error>Error initializing core.*)`,
			kind:    spec.Dies, beforeStart: true,
			means:    "${error}",
			versions: "1.21",
			built:    `Error initializing core: Failed to lock memory: cannot allocate memory`,
		},
		{
			text:    "Error initializing storage",
			pattern: `(?P<error>Error initializing storage.*)`,
			kind:    spec.Dies, beforeStart: true,
			means:    "${error}",
			versions: "1.21",
			built:    `Error initializing storage of type raft: failed to create fsm: failed to open bolt file: open /vault/data/vault.db: permission denied`,
		},
	},

	errors: []message{
		{
			text:     "error proto unmarshaling log data",
			next:     "it cannot read a committed entry: copy its data folder, and find out whether the other servers stop at it too",
			versions: "1.21",
			built:    `panic: error proto unmarshaling log data`,
		},
	},

	ordinary: []string{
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

package systems

import "github.com/tracecheck/tracecheck/spec"

// The programs on hashicorp/raft share the layout of their disks, which need not show which program has written them.
var (
	hashicorpData  = &Data{Name: "hashicorp-data", Needs: "the data directories of at least two servers of Consul, Nomad or Vault"}
	hashicorpDisks = &Disks{Name: "hashicorp/raft", Entry: "entry", Term: "term", RepeatsVote: true}
)

// HashicorpRaft is hashicorp/raft, with the gossip libraries memberlist and serf that run beside it in Consul and Nomad.
var HashicorpRaft = &System{
	Name:     "hashicorp/raft",
	Library:  true,
	Adapters: []string{"hashicorp"},
	LogsJSON: true,

	Data:     hashicorpData,
	Disks:    hashicorpDisks,
	Recovery: libraryRecovery,

	MissesFollowers: true,

	Alarms: []Message{
		// Without the panic, it is what a leader says before it sends a snapshot.
		{
			Text: "panic: log not found",
			Rule: LogLost, Repair: spec.RepairMember,
			Means:    "an entry is missing from the log of this server",
			Versions: "0.1 to 1.7",
			Built:    `panic: log not found`,
		},
		// raft-wal repairs a torn write without this error.
		{
			Text:    ": WAL is corrupt",
			Pattern: `WAL is corrupt\b(?:: [^"\r\n]*)?`,
			Rule:    LogDamaged, Repair: spec.RepairMember,
			Means:    "the log of this server cannot be read from its disk",
			Versions: "raft-wal 0.4, Vault 2.0",
			Recorded: `Error initializing storage of type raft: fail to open write-ahead-log: WAL is corrupt: segment header ID 77 doesn't match metadata 0`,
		},
		// The verifier of raft-wal, which Consul and Vault can switch on.
		{
			Text: "verification checksum FAILED: storage corruption",
			Rule: LogDamaged, Repair: spec.RepairMember,
			Means:    "entries on the disk of this server differ from the leader's",
			Versions: "Consul 1.22, Vault 1.21",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] agent.server.raft.logstore.verifier: verification checksum FAILED: storage corruption: rangeStart=90 rangeEnd=180 leaderChecksum=0b6a2c41 readChecksum=77d01e52`,
		},
		{
			Text: "verification checksum FAILED: in-flight corruption",
			Rule: DataDiffer, Repair: spec.RepairDiverged,
			Means:    "this server received other entries than the leader sent",
			Versions: "Consul 1.22, Vault 1.21",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] agent.server.raft.logstore.verifier: verification checksum FAILED: in-flight corruption: rangeStart=90 rangeEnd=180 leaderChecksum=0b6a2c41 followerWriteChecksum=77d01e52`,
		},
	},

	Life: []Message{
		{
			Text: "initial configuration", AnyCase: true,
			Pattern:  `index(?:=0\)?:? (?:servers=)?|":0,"servers":)"?\[\]`,
			Kind:     spec.FindsNoData,
			Versions: "1.0 to 1.7",
			Recorded: `2026-12-25T22:06:03.515Z [INFO]  nomad.raft: initial configuration: index=0 servers=[]`,
		},
		{
			Text: "restored user snapshot", AnyCase: true,
			Kind:     spec.Restored,
			Means:    "snapshot restore",
			Versions: "1.0 to 1.7",
			Recorded: `{"@level":"info","@message":"restored user snapshot","@module":"agent.server.raft","@timestamp":"2026-12-26T12:41:32.252698Z","index":1}`,
		},
		{
			Text:     "command=RemoveServer",
			Pattern:  `server-id=(?P<peer>\S+).* servers=(?P<voters>.*)`,
			Kind:     spec.Removes,
			Versions: "1.1 to 1.7",
			Recorded: `2026-12-25T22:06:31.751Z [INFO]  nomad.raft: updating configuration: command=RemoveServer server-id=4de05a1d-51e2-1462-296a-fb272e35f8e6 server-addr= servers="[{Suffrage:Voter ID:749a37ef-39e8-5961-a7fb-aa8cb5b48219 Address:127.0.0.13:4647} {Suffrage:Voter ID:972ab788-e795-bc4d-2d08-0e4bd6bea93c Address:127.0.0.12:4647}]"`,
		},
		{
			Text:     `"@message":"updating configuration"`,
			Pattern:  `"command":(?:3|"RemoveServer"),.*"server-id":"(?P<peer>[^"]+)","servers":(?P<voters>.*)`,
			Kind:     spec.Removes,
			Versions: "1.1 to 1.7",
			Recorded: `{"@level":"info","@message":"updating configuration","@module":"agent.server.raft","@timestamp":"2026-12-26T12:55:02.765077Z","command":3,"server-addr":"","server-id":"8cce7dd0-4966-d134-7635-5349434ef140","servers":"[{Suffrage:Voter ID:303a32f8-fe91-c5b6-12a3-41289e33380f Address:127.0.0.12:8300} {Suffrage:Voter ID:9c7aad5b-5aba-f9b4-ad90-bac8c766f00f Address:127.0.0.11:8300}]"}`,
		},
		{
			Text:     "command=Add",
			Pattern:  `command=Add\w+ server-id=(?P<peer>\S+)(?:.* servers=(?P<voters>.*\]))?`,
			Kind:     spec.Adds,
			Versions: "1.1 to 1.7",
			Recorded: `2026-12-26T13:12:19.518Z [INFO]  storage.raft: updating configuration: command=AddNonvoter server-id=n2 server-addr=127.0.0.12:8201 servers="[{Suffrage:Voter ID:n1 Address:127.0.0.11:8201} {Suffrage:Nonvoter ID:n2 Address:127.0.0.12:8201}]"`,
		},
		{
			Text:     `"@message":"updating configuration"`,
			Pattern:  `"command":(?:[01]|"Add\w+"),.*"server-id":"(?P<peer>[^"]+)"(?:,"servers":(?P<voters>.*\]))?`,
			Kind:     spec.Adds,
			Versions: "1.1 to 1.7",
			Recorded: `{"@level":"info","@message":"updating configuration","@module":"storage.raft","@timestamp":"2026-12-26T12:41:15.708391Z","command":1,"server-addr":"127.0.0.12:8201","server-id":"n2","servers":"[{Suffrage:Voter ID:n1 Address:127.0.0.11:8201} {Suffrage:Nonvoter ID:n2 Address:127.0.0.12:8201}]"}`,
		},
	},

	Troubles: []Message{
		{
			Text: "failed to load any existing snapshots",
			Kind: spec.Trouble, Repair: spec.RepairMember,
			Means:    "could not start, because none of its snapshots can be loaded",
			Next:     "read the errors before this line, and copy its data directory",
			Versions: "0.1 to 1.7",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] agent: Error starting agent: error="Failed to start Consul server: Failed to start Raft: failed to load any existing snapshots"`,
		},
		{
			Text:     "pipelining replication",
			Pattern:  `peer(?:[= ]"?\{\w+ \S+ |.*?"Address":")(?P<peer>[^\s}"]+)"?\}`,
			Kind:     spec.Replicates,
			Versions: "0.1 to 1.7",
			Recorded: `2026-12-26T12:36:29.692Z [INFO]  storage.raft: pipelining replication: peer="{Voter n1 127.0.0.11:8201}"`,
		},
		{
			Text: "failed to send snapshot to", AnyCase: true,
			Kind:     spec.Trouble,
			Means:    "could not send its snapshot to a follower",
			Next:     catchUp,
			Symptom:  true,
			Versions: "0.1 to 1.7",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] raft: failed to send snapshot to: peer="{Voter n2 10.0.0.2:8300}" error="EOF"`,
		},
		{
			Text:     "timed out enqueuing operation",
			Kind:     spec.Trouble,
			Means:    "could not take writes as fast as they came",
			Next:     relieve,
			Symptom:  true,
			Versions: "0.1 to 1.7",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] agent.server.kvs: Raft apply failed: error="timed out enqueuing operation"`,
		},
		{
			Text:     "EventMemberFailed",
			Pattern:  `EventMemberFailed: (?P<peer>\S+)`,
			Kind:     spec.CannotReach,
			Versions: "Consul 1.7",
			Recorded: `2026-12-26T12:40:47.645Z [INFO]  agent.server.serf.lan: serf: EventMemberFailed: n1 127.0.0.11`,
		},
		{
			Text:     "has failed, no acks received",
			Pattern:  `Suspect (?P<peer>\S+) has failed, no acks received`,
			Kind:     spec.CannotReach,
			Versions: "Consul 1.7, Nomad 1.11",
			Recorded: `2026-12-25T21:34:14.819Z [INFO]  nomad: memberlist: Suspect n1.global has failed, no acks received`,
		},
		{
			Text:     "No installed keys could decrypt",
			Kind:     spec.Trouble,
			Means:    "could not decrypt the gossip of another node",
			Next:     "compare the gossip keys of all nodes; a keyring in the data directory overrides the setting",
			Versions: "Consul 1.7",
			Recorded: "\t* Failed to join 127.0.0.12: No installed keys could decrypt the message",
		},
		{
			Text:     "Conflicting address for",
			Pattern:  `Conflicting address for (?P<node>\S+?)\.? Mine`,
			Kind:     spec.Trouble,
			Means:    "has met the name ${node} at two addresses",
			Next:     "find out whether two nodes have that name, or one node has a new address",
			Versions: "memberlist 0.5",
			Built:    `2026-03-02T10:00:00.000Z [ERROR] agent.server.memberlist.lan: memberlist: Conflicting address for n2.dc1. Mine: 10.0.0.2:8301 Theirs: 10.0.0.3:8301 Old state: 0`,
		},
	},

	Ordinary: []string{
		"Election timeout reached",
		"heartbeat timeout reached",
		"Heartbeat timeout from",
		"aborting election",
		"rejecting vote request",
		"rejecting pre-vote request",
		"duplicate requestVote from",
		"appendEntries rejected, sending older logs",
		"failed to get previous log",
		"failed to get log: index",
		"failed to get log: log not found",
		"previous log term mis-match",
		"skipping application of old log",
		"peer has newer term",
		"failed to contact",
		"failed to appendEntries to",
		"failed to heartbeat to",
		"failed to pipeline appendEntries",
		"unable to get address for se",
		"failed to flush response",
		`failed to decode incoming command: error="read tcp`,
		"failed to decode incoming command: read tcp",
		"Raft RPC layer closed",
		"transport shutdown",
		"node is not the leader",
		"leadership lost",
		"yamux: ",
		"memberlist: Refuting ",
		"memberlist: Failed to send ",
		"memberlist: Failed fallback ",
		"memberlist: Was able to connect to",
		"serf: Shutdown without a Leave",
		"serf: Failed to re-join",
	},
}

package systems

// The programs on hashicorp/raft recover in the same way, and differ in their tools and in what else they store.

var (
	consulRecovery = &Recovery{Tasks: consulTasks, Repairs: []Repair{replaceIf(majorityHolds)}}
	nomadRecovery  = &Recovery{Tasks: nomadTasks, Repairs: []Repair{replaceIf(majorityHolds)}}
	vaultRecovery  = &Recovery{
		Page: "https://developer.hashicorp.com/vault/tutorials/raft/raft-lost-quorum", StartsSealed: true,
		Tasks: vaultTasks, Repairs: []Repair{replaceIf(majorityHolds)},
	}
	libraryRecovery = &Recovery{Page: "https://pkg.go.dev/github.com/hashicorp/raft#RecoverCluster", Tasks: libraryTasks}
)

var (
	consulFolder = folder{
		own:    `directory "raft"`,
		beside: "Leave the rest: it has the gossip keys, the agent's tokens and its local services.",
	}
	nomadFolder = folder{
		own:    `directory "server/raft"`,
		beside: `Leave the rest: "server/keystore" has the keys of the variables, and a client keeps its allocations and volumes there.`,
	}
	vaultFolder = folder{
		own:    `directory "raft" and file "vault.db"`,
		beside: "Leave the rest: it may have the id of the server.",
	}
	libraryFolder = folder{
		own:    "log and snapshots of Raft",
		beside: "Leave the rest: the program may keep other data there.",
	}
)

var (
	consulClient = always(pointAt("consul", "CONSUL_HTTP_ADDR"))
	consulRejoin = always(consulFolder.emptied("OTHERS"), noBootstrap, startAndJoin+awaitVoter)
	consulTasks  = map[Task][]Step{
		Replace: join(consulClient, always(removePeer("consul", "-id=MEMBER")), consulRejoin),
		Force:   join(forceWithPeers(""), consulRejoin),
		RestoreBackup: join(always(chooseServer+consulFolder.emptied("that server"), startAlone), consulClient,
			restoreWithACLs("consul", "CONSUL_HTTP_TOKEN", "snapshot restore"), consulRejoin),
		DropLog: dropLog, DropState: dropSnapshots, AllowForce: peersInfo,
	}
)

var (
	nomadClient = always(pointAt("nomad", "NOMAD_ADDR"))
	nomadRejoin = always(nomadFolder.emptied("OTHERS"), noBootstrap, startAndJoin+awaitVoter)
	nomadTasks  = map[Task][]Step{
		Replace: join(nomadClient, always(removePeer("nomad", "-peer-id=MEMBER")), nomadRejoin),
		Force:   join(always(bringKeystore("NAME")), forceWithPeers(""), nomadRejoin),
		RestoreBackup: join(always(chooseServer+nomadFolder.emptied("that server"), bringKeystore("that server"), startAlone), nomadClient,
			restoreWithACLs("nomad", "NOMAD_TOKEN", "operator snapshot restore"), nomadRejoin),
		DropLog: dropLog, DropState: dropSnapshots, AllowForce: peersInfo,
	}
)

var (
	vaultClient = always(pointAt("vault", "VAULT_ADDR"))
	vaultRejoin = always(vaultFolder.emptied("OTHERS"), startAndJoin+"Unseal it. "+awaitVoter)
	vaultTasks  = map[Task][]Step{
		Replace: join(vaultClient, always(removePeer("vault", "MEMBER")), vaultRejoin),
		Force:   join(forceWithPeers("Unseal it. "), vaultRejoin),
		RestoreBackup: join(always(chooseServer+vaultFolder.emptied("that server"), "Start that server."), vaultClient, always(
			"Initialise it: `vault operator init`. Unseal it with the keys that this prints. Wait until it leads.",
			"Restore the backup: `VAULT_TOKEN=ROOT-TOKEN vault operator raft snapshot restore -force DATABASE`.",
			"Unless it unseals automatically, wait until it has sealed itself. Restart it. Unseal it with the keys of the old cluster. Wait until it leads.",
		), vaultRejoin),
		DropLog: dropLog,
	}
)

var (
	libraryRejoin = always(libraryFolder.emptied("OTHERS"), "Start OTHER so that it joins the running servers, and makes no cluster of its own. "+awaitVoter)
	libraryTasks  = map[Task][]Step{
		Replace: join(always("Remove OTHER, whose id is MEMBER, with the program's own command for that."), libraryRejoin),
		Force: join(always("If the program does not read a file peers.json, as Consul, Nomad and Vault do, follow its own manual in place of the next two steps."),
			forceWithPeers(""), libraryRejoin),
		RestoreBackup: join(always(chooseServer+libraryFolder.emptied("that server"),
			"Start it as a cluster of its own, and restore DATABASE into it, as its manual says."), libraryRejoin),
		DropLog: dropLog, DropState: dropSnapshots, MendFreelist: mendFreelist,
	}
)

const (
	chooseServer = "Choose one server. "
	startAlone   = "Start that server with -bootstrap-expect=1, for this start only. Wait until it leads."
	noBootstrap  = "Take any bootstrap_expect = 1 or bootstrap = true out of the configuration of OTHERS: with that, an empty server makes a cluster of its own."
	startAndJoin = "Start OTHER with a retry_join that names a running server. "
	awaitVoter   = "Wait until it is a voter."
)

var (
	dropLog       = always(`Move the log of NAME out of its directory "raft": the file raft.db, and any directory wal.`)
	dropSnapshots = always(`Move the directory snapshots of NAME out of its directory "raft". Its log has every entry.`)
	peersInfo     = always("On NAME, make the file peers.info, without which the server deletes peers.json unread: `touch RAFT-DIR/peers.info`.")
)

// mendFreelist builds the list too, since older servers cannot open a file without one.
var mendFreelist = always("If you can install the tool go.etcd.io/bbolt/cmd/bbolt, repair raft.db of NAME in place of all further steps. " +
	"Set the file aside: `mv RAFT-DIR/raft.db RAFT-DIR/damaged.db`. " +
	"Drop its list of free pages: `bbolt surgery freelist abandon RAFT-DIR/damaged.db --output RAFT-DIR/bare.db`. " +
	"Build a new list: `bbolt surgery freelist rebuild RAFT-DIR/bare.db --output RAFT-DIR/raft.db`. " +
	"Give raft.db the owner of damaged.db. Compare the disks again.")

// restoreWithACLs restores a backup into an empty server, which knows none of the old tokens until then.
func restoreWithACLs(tool, variable, restore string) []Step {
	return always(
		"If ACLs are enabled, get a token for the empty server: `"+variable+"= "+tool+" acl bootstrap`. "+
			"Use it for the next step: `export "+variable+"=SECRET-ID`.",
		"Restore the backup: `"+tool+" "+restore+" DATABASE`. From then on, use your old token again.",
	)
}

// removePeer has a condition because autopilot may have removed the server already.
func removePeer(tool, id string) string {
	return "If `" + tool + " operator raft list-peers` shows OTHER, remove it: `" + tool + " operator raft remove-peer " + id + "`."
}

func forceWithPeers(open string) []Step {
	return always(
		"If the address of NAME has changed, put the new one into the next command. On NAME, make it the only voter: `printf '%s\\n' PEERS > RAFT-DIR/peers.json`.",
		"Start NAME. "+open+"Wait until it leads. All entries in its log then count as committed.",
	)
}

func bringKeystore(whose string) string {
	return `If any old server has files in "server/keystore", copy them all into that directory of ` + whose + ". " +
		"Before 1.9, Nomad keeps the keys of its variables there, and in no log or backup."
}

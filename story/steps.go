package story

import (
	"slices"
	"strings"

	"github.com/tracecheck/tracecheck/internal/prose"
	"github.com/tracecheck/tracecheck/spec"
	"github.com/tracecheck/tracecheck/story/internal/find"
	"github.com/tracecheck/tracecheck/story/internal/phrase"
)

// tellStep returns the text of a next step about a server and its peers, and whether it changes something.
func tellStep(step find.Step, system find.System, server, peers string) (text string, changes bool) {
	switch {
	case step.Repair != spec.NoRepair:
		repair := step.Mend(server, system)
		return repair.Text, repair.Changes
	case step.Stated != "" || step.Task == find.NoTask:
		return step.Stated, false
	}
	return strings.NewReplacer(
		"{server}", server, "{peers}", peers, "{survivors}", system.Survivors(), "{manual}", system.Manual(),
		"{voters}", prose.Plural(step.Voters, "voter"), "{faults}", prose.Plural((int(step.Voters)-1)/2, "further fault"),
	).Replace(taskWords[step.Task]), false
}

// tellStepIn is [tellStep] for trouble in an analysis that is no incident.
func tellStepIn(c *find.Analysis, step find.Step) (text string, changes bool) {
	var server string
	var peers []string
	for _, m := range step.About {
		server = actorIn(c, step.About[0])
		if m.Kind == Troubled && !slices.Contains(peers, othersIn(c, m)) {
			peers = append(peers, othersIn(c, m))
		}
	}
	return tellStep(step, c.System, server, phrase.Listed(peers))
}

const causesOfPause = "look for a long garbage collection, swapping, a frozen VM or a blocked disk on "

var taskWords = [find.Tasks]string{
	// After an accident.
	find.WhyDataWasGone: "find out why its data was gone. It has been removed and added again since, which is the cure",
	find.WhyRepaired:    "find out what happened to its data. It takes part again, so it needs no repair",
	find.FindOldData:    "find out whether the old data directory still exists, for example on a volume that is not mounted, and whether there is a backup",
	find.CompareIDs:     "compare the ids of all servers: a copied data directory or machine image has the id of its original",
	find.CopyAllNow: "copy the data directories of all servers now, since further writes may replace entries{survivors}. " +
		"If nobody restored a backup, the disk has lost what was written to it",
	find.CheckWhatIsStored: "check that the program stores its term, its vote and its log before it sends a message, and loads them when it starts. " +
		"If it does, find out whether {server} was started with the same files",
	find.CopyBothClusters: "copy the data directories of all servers of both clusters, and keep their backups. " +
		"Then find out which data each server now holds{survivors}",
	find.CopyOldMembers: "copy the data directories of the old members before anybody starts or empties them{survivors}",
	find.WhichCluster:   "find out which of the two clusters the clients use, and copy the data directories of all servers{survivors}",
	find.WhichServers:   "find out which servers the clients use, and copy the data directories of all servers{survivors}",
	find.CompareMembers: "check that all servers now list the same members and the same leader, " +
		"and copy their data directories before you change anything else",
	find.AgeOfSnapshot:    "find out when the snapshot was taken, and which clients wrote after that. Keep any copy of the old data directories",
	find.WhyRestoredAlone: "find out what the restore was meant to do. It is for all members together, and cannot fix a single one{manual}",
	find.KeepSnapshots: "keep all snapshots, and take a new one of each member before any is restarted or replaced. " +
		"Find out which clients have written since{manual}",
	find.KeepRolledBack: "find out whether clients wrote without waiting for a majority, and keep what the server saved of these writes",
	find.WhyBootstrap: "find out whether {server} is set to bootstrap a cluster, and which clients used it. " +
		"Copy the data directories of all servers{survivors}",
	find.FindFormerID: "look at the list of members: if the former id of {server} is still there, it counts as a voter that never answers",

	// About a process.
	find.WhoStoppedIt: "if nobody meant to stop it, find out who did: its supervisor, a deployment, the journal of its host",
	find.WhyCrashed:   "find out why the process ended: its exit status, the OOM killer, the journal of its host",
	find.WhyKilled: "find out why the process ended: the OOM killer, a failed probe, the journal of its host. " +
		"The status 137 or 9 stands for SIGKILL",
	find.WhyEnded:      "find out why {server} ended: its exit status, its supervisor, the journal of its host",
	find.AskSupervisor: "the collector dropped lines of this log, and a shutdown message may be among them: ask the supervisor of {server}",
	find.GetEarlierLog: "an earlier part of the log of {server} would show whether it was told to stop",
	find.MendError:     "fix what the error names before you restart it; the lines around it may say more",
	find.WhyPaused:     causesOfPause + "{server}",
	find.WhyPausedOrCutOff: causesOfPause + "{server}. Look at its network too: " +
		"a leader of older releases of Kafka is just as silent when it is cut off",
	find.Unseal: "Vault takes no part while it is sealed, and it is sealed after each start: ask vault status. " +
		"With auto-unseal, check that it reaches its key service",
	find.WhyNoRaft:    "read the lines after its start: they may say what it waited for",
	find.WhySuspended: "find out who or what put it into that state; the lines before may say",
	find.MeasureDisk:  "find out what else writes to the disk of {server}, and measure how long its fsync takes",

	// About members and settings.
	find.CountVoters: "count the voters that are left: two survive no fault, and three or four survive one",
	find.WhyRemoved:  "with {voters}, the cluster survives no further fault. Find out why it was removed",
	find.MindVoters:  "with {voters}, the cluster survives {faults}",
	find.CheckReturn: "check that it has caught up and has a vote again. If nobody meant to remove it, read why the leader did",
	find.CompareID:   "if it is meant to be a member, compare its id with the list of members: one that is added again has a new id",
	find.RejoinEmpty: "its data directory has the id that was removed, so {server} can never join with it: a member that is added again " +
		"needs an empty one. Find out who removed it, and whether it is meant to be a member",
	find.FindNewcomer: "find out whether {server} runs at the address with which it was added. " +
		"If it has a vote, it counts for the majority all the same",
	find.CheckName:         "check that name in the list of peers, and in DNS. In Kubernetes, a pod that is not running has no name",
	find.CheckCertificates: "check the certificates of both ends: their dates, their names, and who signed them",
	find.FindListener:      "find the process that listens on that port, which may be an older one of the same server",
	find.CompareClusterIDs: "compare the cluster ids: one server was set up anew, or has the data directory of another cluster",
	find.CheckVoters:       "check the list of voters in its configuration, and how its storage was formatted",
	find.CompareSettings:   "compare its configuration with that of the other servers",

	// About a server that others miss.
	find.CompareAddress: "compare the address on which {server} listens with the one that the others have for it, " +
		"and look for a firewall that rejects connections",
	find.WhyRefused: "nothing listened on the port of {server}: find out whether its process ran, and why it ended",
	find.WhyNoRoute: "the host of {server} was down, or a route or a firewall was in the way",
	find.WhyClosed:  "the connection to {server} was closed: find out whether its process ended, and why",
	find.FirewallOrFreeze: "{server} did not answer, and did not miss the others: look for a firewall that drops connections to it. " +
		"If there is none, its process or its host may have been frozen",
	find.GetItsLog:      "the log of {server} from that time would show whether it was down, stood still or was cut off",
	find.PauseOrNetwork: "these logs cannot tell a pause of {server} from a broken network: look at both",
	find.CheckNetwork:   "look at the network of {server}: its links, its routes and its firewall",
	find.CheckFirewall:  "look for a firewall that drops connections to {server}",
	find.CheckLink:      "look at the link between {server} and {peers}: its routes and its firewall",
	find.CheckAllLinks:  "look at what all links have in common: a switch, the routes, a change of the firewall",

	// About trouble that no incident explains.
	find.CheckLostPeer: "look at the network and the load of {peers}: it lost others, and another lost it",
	find.WhyPeersRefused: "nothing listened on the port of {peers}: find out whether a process ran there, why it ended, " +
		"and on which address it listens",
	find.WhyNoRouteToPeers: "no host answered for {peers}: find out whether it was down or has another address by now, " +
		"and look at routes and firewalls",
	find.WhyPeersPaused: causesOfPause + "{peers}",
	find.WhetherPeersRan: "find out whether {peers} ran at these addresses, and reached each other. " +
		"If they did, look at the network and the load of {server}",
	find.WhetherPeerRan: "find out whether {peers} ran at that address, and whether other servers reached it. " +
		"If they did, look at the network of {server}",
	find.WhyMajorityLost: "look at the network, the disk and the garbage collection of {server}, and at whether the others ran",
	find.WhetherMajorityRan: "find out whether a majority of the voters ran, and whether {server} reached them. " +
		"The logs of all servers from that time would show it",
	find.WhyLeaderUnheard: "find out why {server} did not hear the leader: look at its network and its load, " +
		"and at whether it is still a member",
	find.WhyNoneElected: "find out why no server with a longer log was elected, and why {server} has fallen behind",
	find.WhyOverdue:     "look at the disk, the CPU and the garbage collection of {server}",
	find.WhyBehind:      "find out why {server} does not catch up: its disk, its link to the leader, a snapshot that fails",
	find.ReadBeforeTrouble: "read what came before the first of these lines. " +
		"The logs of the other servers would show whether they ran and had a leader",
	find.ReadBeforeStorm: "read what came just before the first of these elections: tracecheck timeline takes --from and --to",
}

package adapters

import (
	"time"

	"github.com/tracecheck/tracecheck/spec"
)

// problems are the messages of single systems about trouble.
var problems = []trouble{
	// etcd, also inside k3s, Kubernetes and others
	troubleKind(spec.SlowDisk, "slow fdatasync", `"took":"(?P<took>[^"]+)"`).saying("waited {took} for its disk to write the log"),
	troubleKind(spec.SlowDisk, "sync duration of", `sync duration of (?P<took>\S+), expected less than`).saying("waited {took} for its disk to write the log"),
	troubleKind(spec.Overdue, "likely from slow disk", `"exceeded-duration":"(?P<took>[^"]+)"`).saying("sent heartbeats {took} too late: it is overloaded, probably by a slow disk"),
	troubleKind(spec.Overdue, "send out heartbeat on time", `timeout for (?P<took>[^,) ]+)`).saying("sent heartbeats {took} too late: it is overloaded, probably by a slow disk"),
	setting(spec.OtherCluster, "cluster ID mismatch", `cluster ID mismatch: (?:peer|remote)\[(?P<peer>\w+)\]`, "and {peer} belong to different clusters: one of them was rebuilt, or has the data of another cluster"),
	setting(spec.OtherCluster, "luster ID mismatch", `"remote-peer-id":"(?P<peer>\w+)"`, "and {peer} belong to different clusters: one of them was rebuilt, or has the data of another cluster"),
	setting(spec.OtherCluster, "luster ID mismatch", ``, "hears from a member of another cluster: one of them was rebuilt, or has the data of another cluster"),
	setting(spec.NoCause, "member count is unequal", ``, "starts with a member list that differs from the cluster's"),
	setting(spec.NoCause, "unmatched member while checking PeerURLs", ``, "starts with a member list that differs from the cluster's"),
	troubleText("database space exceeded", ``, "accepts no writes, because its database is full").then(compactEtcd),
	troubleText(`"alarm":"NOSPACE"`, ``, "accepts no writes, because its database is full").then(compactEtcd),
	troubleText("clock drift", `"remote-peer-id":"(?P<peer>\w+)","clock-drift":"(?P<took>[^"]+)"`, "and {peer} have clocks that differ by {took}").then(syncClocks),
	troubleText("the clock difference against peer", `against peer (?P<peer>\w+) is too high \[(?P<took>\S+)`, "and {peer} have clocks that differ by {took}").then(syncClocks),
	troubleKind(unreachable, "detected unhealthy status", `"remote-peer-id":"(?P<peer>\w+)"`),
	troubleKind(unreachable, "lost TCP streaming connection", `"remote-peer-id":"(?P<peer>\w+)"`),
	troubleKind(unreachable, "peer became inactive", `"peer-id":"(?P<peer>\w+)"`).watched(time.Second),
	troubleKind(unreachable, "health check for peer", `health check for peer (?P<peer>\w+) could not connect`),
	troubleKind(unreachable, "lost the TCP streaming connection with peer", `with peer (?P<peer>\w+)`),
	troubleKind(unreachable, "became inactive", `(?:peer|connection with) (?P<peer>[0-9a-f]+) became inactive`).watched(time.Second),
	troubleKind(unreachable, "error posting to", `error posting to (?P<peer>[0-9a-f]+):`),
	troubleKind(unreachable, "failed to reach the peer URL", `"remote-member-id":"(?P<peer>\w+)"`).watched(2 * time.Second),
	troubleKind(unreachable, "failed to reach the peerURL", `of member (?P<peer>[0-9a-f]+)`).watched(2 * time.Second),
	troubleKind(spec.Reaches, "peer became active", `"peer-id":"(?P<peer>\w+)"`),
	troubleKind(spec.Reaches, "became active", `(?:peer|connection with) (?P<peer>[0-9a-f]+) became active`),
	setting(spec.BadTLS, "rejected connection on peer endpoint", `"error":"(?P<error>[^"]*(?:tls|x509): (?:[^"\\]|\\.)*)"`, "and its peers could not connect: ${error}"),
	troubleKind(unreachable, " on stream M", `failed to (?:dial|read) (?P<peer>[0-9a-f]+) on stream`),
	troubleText("sending buffer is full", `"remote-peer-id":"(?P<peer>\w+)"`, "dropped messages for {peer}, which is slow or unreachable"),
	troubleKind(spec.Leaderless, "/health false; no leader", ``).saying("knew no leader"),
	troubleText("failed to publish local member", ``, "could not finish starting, because the cluster did not commit its registration"),
	troubleText("response took too long, retrying", ``, "waited for the leader before it could answer reads"),
	troubleText("possibly due to previous leader failure", ``, "had requests that timed out, possibly because the leader had failed"),
	troubleText("possibly due to connection lost", ``, "had requests that timed out, possibly because of a lost connection"),
	troubleText("etcdserver: request timed out", ``, "had requests that timed out: the cluster did not commit them in time"),
	troubleText("Failed to test data store", ``, "could not reach its data store"),
	troubleKind(spec.Leaderless, "etcdserver: no leader", ``).saying("knew no leader"),
	troubleText("etcdserver: leader changed", ``, "had requests that failed because the leader changed"),
	troubleText("apply request took too long", `"took":"(?P<took>[^"]+)"`, "took {took} for a request").then(relieve),
	troubleText("took too long (", `took too long \((?P<took>[^)]+)\) to execute`, "took {took} for a request").then(relieve),

	troubleText("found conflict at index", `found conflict at index (?P<index>\d+)`, "replaced its log from entry ${index} on, because it differed from the leader's"),

	// Consul, Nomad, Vault
	mentions("New leader elected: ", `New leader elected: (?:payload=)?"?(?P<node>[^\s"]+)`, "heard that ${node} was elected leader"),
	troubleKind(spec.Leaderless, "No cluster leader", ``).saying("knew no leader"),
	troubleText("failed to load any existing snapshots", ``, "could not start, because none of its snapshots can be loaded").then(replaceData),
	troubleText("failed to establish leadership", ``, "was elected, and could not start working as leader").then("read the error in that line; another server may be able to lead"),
	troubleKind(unreachable, "EventMemberFailed", `EventMemberFailed: (?P<peer>\S+)`),
	troubleKind(unreachable, "has failed, no acks received", `Suspect (?P<peer>\S+) has failed, no acks received`),
	troubleKind(spec.Replicates, "pipelining replication", `peer="?\{\w+ \S+ (?P<peer>[^\s}]+)\}`),
	// After a star, it is the answer of another server.
	troubleText("Vault is sealed", `(?:[^* ]|[^*] )Vault is sealed`, "is sealed, and takes no part").then("unseal it; with auto-unseal, check that it reaches its key service"),
	troubleText("join raft cluster", `failed to (?:retry )?join raft cluster`, "could not join the cluster").then("check the addresses and certificates under retry_join, and whether the leader is initialised and unsealed"),
	troubleText("No installed keys could decrypt", ``, "could not decrypt the gossip of another node").then("give all nodes the same gossip key; a keyring in the data folder overrides the setting"),
	troubleText("conflicting node ID", ``, "has met two nodes with the same id").then("give each node an id of its own: a copied data folder or machine image has the old one"),
	troubleText("Conflicting address for", `Conflicting address for (?P<node>\S+?)\.? Mine`, "has met the name ${node} at two addresses").then("give each node a name of its own, or remove the old one with force-leave"),
	troubleText("are both in bootstrap mode", ``, "is in bootstrap mode, and so is another server").then("let at most one server bootstrap, or use bootstrap_expect on all"),
	troubleText("ailed to send snapshot to", ``, "could not send its snapshot to a follower").then(catchUp),
	troubleText("timed out enqueuing operation", ``, "could not take writes as fast as they came").then(relieve),

	// Apache Kafka
	setting(spec.OtherCluster, "INCONSISTENT_CLUSTER_ID", ``, "and another node belong to different clusters"),
	mentions("Unable to send a heartbeat because", ``, "could not send its heartbeat to the controller in time"),
	troubleText("unable to register with the controller quorum", ``, "shut down because it could not register with the controllers").then("check the controllers in its configuration, and whether they had a leader"),
	troubleText("with StaleBrokerEpochException", ``, "refused a request from a broker with an outdated registration").then("find out whether that broker restarted, or two brokers have one id"),
	troubleText("Insufficient remaining votes", `rejected by \[(?P<ids>[\d, ]+)\]`, "was refused votes by these voters: ${ids}"),
	troubleKind(unreachable, "Node may not be available", `Connection to node (?P<peer>\d+) `),
	troubleKind(unreachable, "due to request timeout", `Disconnecting from node (?P<peer>\d+) due to request timeout`),

	// NATS JetStream
	mentions("new metadata leader", `new metadata leader: (?P<node>\S+)`, "heard that ${node} was elected meta leader"),
	mentions("Self is new JetStream cluster metadata leader", ``, "was elected meta leader"),
	troubleKind(spec.Leaderless, "cluster no metadata leader", ``).saying("knew no meta leader"),
	troubleText("not current with the meta leader", ``, "was behind the meta leader"),
	troubleKind(spec.Leaderless, "has NO quorum", `(?:stream|consumer) '(?P<what>[^']+)' has NO quorum`).saying("has no quorum for ${what}"),
	troubleText("' stalled", `Catchup for stream '(?P<stream>[^']+)' stalled`, "could not catch up with the stream ${stream}").then(catchUp),
	troubleText("catchup failed, too many retries", ``, "gave up catching up with a stream").then(catchUp),
	troubleText("not established contact with a meta leader", ``, "knew no meta leader"),
	troubleText("resources, will be DISABLED", `JetStream out of (?P<what>(?:\w+ )?resources)`, "switched JetStream off: it is out of ${what}").then("free that resource or raise its limit, and start the server again"),
	troubleText("Readloop processing time", `Readloop processing time: (?P<took>\S+)`, "took {took} for one read: it is overloaded").then(relieve),
	troubleText("Resetting stream cluster state", `state for '(?P<stream>[^']+)'`, "dropped its copy of the stream ${stream}, to fetch it again").then("compare the last sequence of that stream on all its replicas"),

	// MongoDB
	setting(spec.OtherCluster, "replica set IDs do not match", ``, "and another member belong to different replica sets: one of them was initiated by itself"),
	troubleText("does not have a valid entry for the current node", ``, "is not in the configuration that it has stored").then(checkMember),
	troubleText("too stale to catch up", ``, "is too far behind to catch up from the oplog").then("copy its data again (initial sync), and enlarge the oplog"),

	// ZooKeeper
	troubleKind(unreachable, "Cannot open channel to", `at election address /?(?P<peer>[^\s/]+)`),
	troubleKind(unreachable, "Unexpected exception, tries=", `connecting to /?(?P<peer>[^\s/]+)`),
	troubleKind(spec.SlowDisk, "fsync-ing the write ahead log", ` took (?P<took>\d+ ?ms)`).saying("waited {took} for its disk to write the log"),
	troubleKind(spec.Overdue, "Detected pause in JVM", `approximately (?P<took>\d+ ?ms)`).saying("stood still for {took}"),
	troubleKind(spec.Leaderless, "Notification time out", ``).saying("looked for a leader, and got no answer"),
	troubleText("Exception when following the leader", ``, "lost the connection to its leader").then("read the leader's log of that time, and look at the disk and the garbage collection of both"),
	troubleText("Not sufficient followers synced", ``, "stepped down because it heard from no majority").then(lostQuorum),

	// braft
	troubleKind(unreachable, " _consecutive_error_times=", `ail to issue RPC to (?P<peer>\S+) `),
	troubleKind(unreachable, "VoteResponse from ", `VoteResponse from (?P<peer>\S+) error: `),
	troubleText("alive nodes don't satisfy quorum", ``, "stepped down because it heard from no majority").then(lostQuorum),

	// Redpanda and ScyllaDB
	troubleText("Reactor stalled for", `Reactor stalled for (?P<took>\d+ ms)`, "stalled for {took}").then(relieve),
	troubleKind(unreachable, "sending heartbeats to node", `heartbeats to node \{?(?:id: \{)?(?P<peer>\d+)`),
	troubleKind(unreachable, "Closing unresponsive connection", `connection to (?P<peer>\d+)`),
	troubleText("has restarted, now UP", `Node (?P<node>\S+) has restarted, now UP`, "saw that ${node} restarted"),
	troubleKind(unreachable, " is now DOWN", `(?:InetAddress|Node) (?P<peer>\S+) is now DOWN`),
	troubleKind(spec.Leaderless, "there is no raft quorum", `total voters count:? (?P<all>\d+), alive voters count:? (?P<alive>\d+)`).saying("has no quorum: ${alive} of ${all} voters are alive"),

	// RabbitMQ
	troubleText("Quorum queue recovery: configured member", `member of queue '(?P<queue>[^']+)'`,
		"has no log of the queue ${queue}, of which it is a member, and begins a new one: its log is lost, or it was down when the queue was made").then("check whether its data folder was replaced, and the queue with rabbitmq-queues quorum_status"),
	troubleText("running_partitioned_network", ``, "was cut off from other nodes, and runs on by itself").then(checkLinks),
	troubleKind(unreachable, " down: net_tick_timeout", `node (?P<peer>\S+) down: net_tick_timeout`),
	troubleKind(unreachable, " down: connection_closed", `node (?P<peer>\S+) down: connection_closed`),
	troubleText("Waiting for Mnesia tables", ``, "waits for the nodes that were stopped after it").then(startOthers),
	troubleKind(unreachable, " not responding **", `Node '?(?P<peer>[^\s']+)'? not responding`),
	troubleText("Partial partition d", ``, "found a partition in which only some nodes have lost each other").then(checkLinks),
	troubleText("Cluster minority", ``, "paused, because it reached no majority of the nodes").then(checkLinks),
	troubleText("resource limit alarm set", `(?P<what>memory|disk) resource limit alarm set`, "blocked its publishers, because it is short of ${what}").then("free that resource, or raise its limit"),
	troubleText("Invalid challenge reply", ``, "refused a node or a tool with another Erlang cookie").then("give all nodes and tools the same Erlang cookie"),
	setting(spec.OtherCluster, "thinks it's clustered with", ``, "and another node disagree on whether they are one cluster: one of them was reset or removed"),

	// CockroachDB
	troubleText("lost quorum (down:", `request to r(?P<range>\d+).*lost quorum \(down: (?P<down>[^;]*?)\)(?:;|$)`, "has no quorum for range ${range} (down: ${down})"),
	troubleText("lacks a quorum of live replicas", `live replicas \((?P<alive>\d+)/(?P<all>\d+)\)`, "has ranges without a quorum: ${alive} of ${all} replicas are alive"),
	troubleText("raftState", `"term":(?P<term>\d+).*"lead":"0","raftState"`, "has a range in which nobody leads (term ${term})"),
	troubleText("first range unavailable", ``, "could not reach the first range, which it needs to find the others"),
	troubleText("disk stall detected", ``, "stopped, because its disk did not answer").then(checkDisk),
	troubleKind(spec.SlowDisk, "disk slowness detected", `exceeded (?P<took>[\d.]+\w+)`).saying("waited {took} for its disk"),
	troubleText("slow heartbeat took", `slow heartbeat took (?P<took>[\d.]+\w+)`, "took {took} to renew its liveness").then(relieve),
	troubleText("failed node liveness heartbeat", ``, "could not renew its liveness, and so may lose its leases").then(relieve),
	troubleText("clock synchronization error", ``, "stopped, because its clock differs from those of the others").then(syncClocks),
	troubleText("have been waiting", `have been waiting (?P<took>[\d.]+s) for proposing`, "has a range that accepts no writes: a command waited for {took}"),

	// dragonboat
	troubleKind(unreachable, "became unreachable, affected", `transport: (?P<peer>\S+) became unreachable`),

	// SOFAJRaft
	troubleKind(unreachable, "Fail to issue RPC to", `Fail to issue RPC to (?P<peer>[^,\s]+)`),
	troubleKind(unreachable, "Channel in TRANSIENT_FAILURE", `state: (?P<peer>\S+[^.\s])`),
}

// systemErrors are those of the operating system, in lines that say nothing more.
var systemErrors = []trouble{
	troubleText("o space left on device", ``, "could not write: its disk is full").then(freeDisk),
	troubleText("ead-only file system", ``, "could not write: its file system is read-only").then(checkDisk),
	troubleText("nput/output error", ``, "got an I/O error from a device").then(checkDisk),
	troubleText("oo many open files", ``, "had too many open files").then(raiseFiles),
}

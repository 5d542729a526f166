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
	troubleText("database space exceeded", ``, "accepts no writes, because its database is full"),
	troubleText(`"alarm":"NOSPACE"`, ``, "accepts no writes, because its database is full"),
	troubleText("clock drift", `"remote-peer-id":"(?P<peer>\w+)","clock-drift":"(?P<took>[^"]+)"`, "and {peer} have clocks that differ by {took}"),
	troubleText("the clock difference against peer", `against peer (?P<peer>\w+) is too high \[(?P<took>\S+)`, "and {peer} have clocks that differ by {took}"),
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
	troubleText("apply request took too long", `"took":"(?P<took>[^"]+)"`, "took {took} for a request"),
	troubleText("took too long (", `took too long \((?P<took>[^)]+)\) to execute`, "took {took} for a request"),

	troubleText("found conflict at index", `found conflict at index (?P<index>\d+)`, "replaced its log from entry ${index} on, because it differed from the leader's"),

	// Consul, Nomad, Vault
	mentions("New leader elected: ", `New leader elected: (?:payload=)?"?(?P<node>[^\s"]+)`, "heard that ${node} was elected leader"),
	troubleKind(spec.Leaderless, "No cluster leader", ``).saying("knew no leader"),
	troubleText("failed to load any existing snapshots", ``, "could not start, because none of its snapshots can be loaded"),
	troubleText("failed to establish leadership", ``, "was elected, and could not start working as leader"),
	troubleKind(unreachable, "EventMemberFailed", `EventMemberFailed: (?P<peer>\S+)`),
	troubleKind(unreachable, "has failed, no acks received", `Suspect (?P<peer>\S+) has failed, no acks received`),
	troubleKind(spec.Replicates, "pipelining replication", `peer="?\{\w+ \S+ (?P<peer>[^\s}]+)\}`),
	troubleText("Vault is sealed", ``, "is sealed, and takes no part"),
	troubleText("join raft cluster", `failed to (?:retry )?join raft cluster`, "could not join the cluster"),

	// Apache Kafka
	setting(spec.OtherCluster, "INCONSISTENT_CLUSTER_ID", ``, "and another node belong to different clusters"),
	mentions("Unable to send a heartbeat because", ``, "could not send its heartbeat to the controller in time"),
	troubleText("unable to register with the controller quorum", ``, "shut down because it could not register with the controllers"),
	troubleText("with StaleBrokerEpochException", ``, "refused a request from a broker with an outdated registration"),
	troubleKind(unreachable, "Node may not be available", `Connection to node (?P<peer>\d+) `),
	troubleKind(unreachable, "due to request timeout", `Disconnecting from node (?P<peer>\d+) due to request timeout`),

	// NATS JetStream
	mentions("new metadata leader", `new metadata leader: (?P<node>\S+)`, "heard that ${node} was elected meta leader"),
	mentions("Self is new JetStream cluster metadata leader", ``, "was elected meta leader"),
	troubleKind(spec.Leaderless, "cluster no metadata leader", ``).saying("knew no meta leader"),
	troubleText("not current with the meta leader", ``, "was behind the meta leader"),
	troubleKind(spec.Leaderless, "has NO quorum", `(?:stream|consumer) '(?P<what>[^']+)' has NO quorum`).saying("has no quorum for ${what}"),
	troubleText("' stalled", `Catchup for stream '(?P<stream>[^']+)' stalled`, "could not catch up with the stream ${stream}"),
	troubleText("catchup failed, too many retries", ``, "gave up catching up with a stream"),
	troubleText("not established contact with a meta leader", ``, "knew no meta leader"),
	troubleText("resources, will be DISABLED", `JetStream out of (?P<what>(?:\w+ )?resources)`, "switched JetStream off: it is out of ${what}"),
	troubleText("Readloop processing time", `Readloop processing time: (?P<took>\S+)`, "took {took} for one read: it is overloaded"),

	// Redpanda and ScyllaDB
	troubleText("Reactor stalled for", `Reactor stalled for (?P<took>\d+ ms)`, "stalled for {took}"),
	troubleKind(unreachable, "sending heartbeats to node", `heartbeats to node \{?(?:id: \{)?(?P<peer>\d+)`),
	troubleKind(unreachable, "Closing unresponsive connection", `connection to (?P<peer>\d+)`),
	troubleText("has restarted, now UP", `Node (?P<node>\S+) has restarted, now UP`, "saw that ${node} restarted"),
	troubleKind(unreachable, " is now DOWN", `(?:InetAddress|Node) (?P<peer>\S+) is now DOWN`),
	troubleKind(spec.Leaderless, "there is no raft quorum", `total voters count:? (?P<all>\d+), alive voters count:? (?P<alive>\d+)`).saying("has no quorum: ${alive} of ${all} voters are alive"),

	// RabbitMQ
	troubleText("Quorum queue recovery: configured member", `member of queue '(?P<queue>[^']+)'`,
		"has no log of the queue ${queue}, of which it is a member, and begins a new one: its log is lost, or it was down when the queue was made"),
	troubleText("running_partitioned_network", ``, "was cut off from other nodes, and runs on by itself"),
	troubleKind(unreachable, " down: net_tick_timeout", `node (?P<peer>\S+) down: net_tick_timeout`),
	troubleKind(unreachable, " down: connection_closed", `node (?P<peer>\S+) down: connection_closed`),
	troubleText("Waiting for Mnesia tables", ``, "waits for the nodes that were stopped after it"),

	// CockroachDB
	troubleText("lost quorum (down:", `request to r(?P<range>\d+).*lost quorum \(down: (?P<down>[^;]*?)\)(?:;|$)`, "has no quorum for range ${range} (down: ${down})"),
	troubleText("lacks a quorum of live replicas", `live replicas \((?P<alive>\d+)/(?P<all>\d+)\)`, "has ranges without a quorum: ${alive} of ${all} replicas are alive"),
	troubleText("raftState", `"term":(?P<term>\d+).*"lead":"0","raftState"`, "has a range in which nobody leads (term ${term})"),
	troubleText("first range unavailable", ``, "could not reach the first range, which it needs to find the others"),
	troubleText("disk stall detected", ``, "stopped, because its disk did not answer"),
	troubleKind(spec.SlowDisk, "disk slowness detected", `exceeded (?P<took>[\d.]+\w+)`).saying("waited {took} for its disk"),
	troubleText("slow heartbeat took", `slow heartbeat took (?P<took>[\d.]+\w+)`, "took {took} to renew its liveness"),
	troubleText("failed node liveness heartbeat", ``, "could not renew its liveness, and so may lose its leases"),
	troubleText("clock synchronization error", ``, "stopped, because its clock differs from those of the others"),
	troubleText("have been waiting", `have been waiting (?P<took>[\d.]+s) for proposing`, "has a range that accepts no writes: a command waited for {took}"),

	// dragonboat
	troubleKind(unreachable, "became unreachable, affected", `transport: (?P<peer>\S+) became unreachable`),

	// SOFAJRaft
	troubleKind(unreachable, "Fail to issue RPC to", `Fail to issue RPC to (?P<peer>[^,\s]+)`),
	troubleKind(unreachable, "Channel in TRANSIENT_FAILURE", `state: (?P<peer>\S+[^.\s])`),

	// the operating system and the network
	troubleText("no space left on device", ``, "could not write: its disk is full"),
	troubleText("too many open files", ``, "had too many open files"),
}
